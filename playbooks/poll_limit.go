package playbooks

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// librdkafka refuses to start with a session.timeout.ms above its max.poll.interval.ms, and other clients leave their
// group after a pause beyond that limit. So a step that raises the session takes the poll limit along. The step is
// recognised by the setting that it gives a value, so that this holds for overlays too.

// raisedPollLimit names the value of max.poll.interval.ms that goes with a longer session.
const raisedPollLimit = "raised_poll_limit_ms"

// What is added to such a step, under Java's names.
const (
	pollLimitTitle   = " and `max.poll.interval.ms={raised_poll_limit_ms}` (now {poll_limit_seconds})"
	pollLimitText    = " Also set `max.poll.interval.ms={raised_poll_limit_ms}` (now {poll_limit_seconds})."
	pollLimitCommand = "\nmax.poll.interval.ms={raised_poll_limit_ms}"
	pollLimitReason  = " The new `max.poll.interval.ms` is the session plus today's {poll_limit_seconds} for a batch."

	librdkafkaRefuses  = " librdkafka doesn't start if it is shorter than the session."
	mayLackPollLimit   = " A client without that setting needs only the session timeout."
	unknownPollLimit   = " If `max.poll.interval.ms` is lower, raise it too, or librdkafka won't start."
	kafkaPythonRefuses = " Before 3.0, kafka-python starts only with a `request_timeout_ms` above its session timeout."
)

// fitPollLimitToSession adds to a step that raises session.timeout.ms what the client needs to accept that. The step
// is in the library's words already. It returns the facts with the value that the additions name.
func (st step) fitPollLimitToSession(facts values) (step, values) {
	lib := libraryOf(facts)
	if facts.kip848() || !sendsPollLimit(lib) {
		return st, facts
	}

	words := wordings[lib]
	_, setsBoth := st.findAssignedValue(words.nameSetting(diagnose.SettingPollInterval))
	sessionSetting := words.nameSetting(diagnose.SettingSessionTimeout)
	sessionMS, raises := st.computeRaisedSession(sessionSetting, facts)
	if setsBoth || !raises {
		return st, facts
	}

	_, isInTitle := st.title.findAssignedValue(sessionSetting)
	limit, isLimitKnown := facts["poll_limit_seconds"]
	mayBeLibrdkafka := lib == "" || lib == diagnose.LibraryLibrdkafka

	switch {
	case isLimitKnown && sessionMS > limit.number*1000:
		facts = maps.Clone(facts)
		facts[raisedPollLimit] = number(diagnose.UnitMillis, sessionMS+math.Round(limit.number*1000))
		st = st.addPollLimit(lib)
	case isLimitKnown || !mayBeLibrdkafka:
	case isInTitle: // the card shows tells, and not the text
		st.tells = words.extend(st.tells, unknownPollLimit)
	default:
		st.text = words.extend(st.text, unknownPollLimit)
	}

	if lib == diagnose.LibraryKafkaPython {
		st.text = words.extend(st.text, kafkaPythonRefuses)
	}

	return st, facts
}

// sendsPollLimit reports whether a library may have a max.poll.interval.ms that the coordinator learns. aiokafka's is
// in no record.
func sendsPollLimit(lib diagnose.Library) bool {
	return lib.HasPollLimit() && lib != diagnose.LibraryAiokafka
}

// computeRaisedSession returns the session timeout that a step sets. raises is false if it sets none above today's.
func (st step) computeRaisedSession(setting string, facts values) (ms float64, raises bool) {
	name, found := st.findAssignedValue(setting)
	if !found {
		return 0, false
	}

	computed := maps.Clone(facts)
	for _, c := range st.compute {
		if _, err := c.work(computed); err != nil {
			return 0, false
		}
	}

	ms = computed[name].number

	return ms, ms > facts["session_timeout_seconds"].number*1000
}

// addPollLimit puts the raised poll limit wherever the step sets the session timeout.
func (st step) addPollLimit(lib diagnose.Library) step {
	words := wordings[lib]
	sessionSetting := words.nameSetting(diagnose.SettingSessionTimeout)

	if _, isInTitle := st.title.findAssignedValue(sessionSetting); isInTitle {
		st.title = words.extend(st.title, pollLimitTitle)
	} else {
		st.text = words.extend(st.text, pollLimitText)
	}

	st.text = words.extend(st.text, pollLimitReason)
	switch lib {
	case "":
		st.text = words.extend(st.text, librdkafkaRefuses+mayLackPollLimit)
	case diagnose.LibraryLibrdkafka:
		st.text = words.extend(st.text, librdkafkaRefuses)
	default:
	}

	if st.command.skeleton() == sessionSetting+"="+hole {
		st.command = words.extend(st.command, pollLimitCommand)
	}

	return st
}

// findAssignedValue returns the name of the value that a step gives a setting, in its title, command or text.
func (st step) findAssignedValue(setting string) (name string, found bool) {
	return slices.Concat(st.title, st.command, st.text).findAssignedValue(setting)
}

// findAssignedValue returns the name of the placeholder in "setting={name}".
func (t template) findAssignedValue(setting string) (name string, found bool) {
	for i := 1; i < len(t); i++ {
		if t[i].name != "" && strings.HasSuffix(t[i-1].text, setting+"=") {
			return t[i].name, true
		}
	}

	return "", false
}

// nameSetting returns what a library calls a setting of Java's.
func (w wording) nameSetting(setting string) string { return cmp.Or(w.terms[setting], setting) }

// extend appends one of this file's texts to a template, in the library's words.
func (w wording) extend(t template, text string) template {
	if len(t) == 0 {
		text = strings.TrimSpace(text)
	}

	addition, err := parseTemplate(text)
	if err != nil {
		panic(err) // the texts are constants
	}

	return slices.Concat(t, w.in(addition))
}
