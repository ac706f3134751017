package playbooks

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// A consumer's timeouts limit each other, so a step that raises one takes the others along. The step is recognised by
// the setting that it gives a value, so that this holds for overlays too.

// joinMarginMS is how much longer than the coordinator a client waits for a JoinGroup. Java's client adds the same.
const joinMarginMS = 5000

// longerTimeout is a step that raises a timeout, while its other settings are added.
type longerTimeout struct {
	step    step
	facts   values
	profile clients.Profile
	// setting is the library's name of the timeout, and ms its new value.
	setting string
	ms      float64
}

// completeLongerTimeout adds to a step that raises a timeout what the client and the bot need with it. The step is in
// the library's words already. It returns the facts with the values that the additions name.
func (st step) completeLongerTimeout(facts values) (step, values) {
	profile := clients.ProfileOf(libraryOf(facts))
	words := profile.Words

	if t, raises := st.findLongerTimeout(words.Name(clients.SessionTimeout), "session_timeout_seconds", facts); raises {
		if !facts.kip848() { // there the session is the group's setting, and no request waits for it
			t.addPollLimit()
			t.addRebalanceTimeout()
			t.addRequestTimeout()
		}

		t.addMaxLag()
		t.putUnderPollCheck()

		return t.step, t.facts
	}

	for _, setting := range []string{words.RebalanceTimeout, words.Name(clients.PollLimit)} {
		t, raises := st.findLongerTimeout(setting, "rebalance_timeout_seconds", facts)
		if !raises {
			continue
		}

		if setting == words.RebalanceTimeout {
			t.addRequestTimeout()
		}

		t.addMaxLag()
		t.putUnderHangCheck()

		return t.step, t.facts
	}

	return st, facts
}

// doubleUnknownLimit says in words to double the poll limit, where a step's diff has no number to set it to.
func (st step) doubleUnknownLimit(facts values, diagnosis diagnose.Diagnosis) step {
	const advised = "poll_limit_needed_ms"

	setsLimit := func(line diffLine) bool { return slices.Contains(line.code.names(), advised) }
	if facts.has(advised) || !slices.ContainsFunc(st.diff, setsLimit) || !readLatePoll(facts, diagnosis).isLimitUnknown() {
		return st
	}

	profile := clients.ProfileOf(libraryOf(facts))
	t := longerTimeout{step: st, facts: facts, profile: profile, setting: profile.Words.Name(clients.PollLimit)}
	t.putUnderHangCheck()

	st = t.step
	isCommandOfDiff := st.command.skeleton() == st.diff.joinAddedSettings().skeleton()
	st.diff = slices.DeleteFunc(slices.Clone(st.diff), setsLimit)
	st.tells = slices.Concat(extend(nil, "Double `"+t.setting+"`."), template{{text: " "}}, st.tells)

	if isCommandOfDiff {
		st.command = st.diff.joinAddedSettings()
	}

	return st
}

// findLongerTimeout reports whether a step gives a setting a value above the one in a fact.
func (st step) findLongerTimeout(setting, presentFact string, facts values) (*longerTimeout, bool) {
	t := &longerTimeout{step: st, facts: maps.Clone(facts), profile: clients.ProfileOf(libraryOf(facts)), setting: setting}
	if facts.kip848() && presentFact == "session_timeout_seconds" {
		t.setting = facts.protocol().nameSetting(clients.SessionTimeout)
		t.profile = anyLibrary // a group's setting is written in no library's syntax
	}

	name, found := t.findAssignedValue(slices.Concat(st.title, st.diff.joinAddedSettings(), st.command, st.text), t.setting)
	if !found {
		return nil, false
	}

	computed := maps.Clone(facts)
	for _, c := range st.compute {
		if _, err := c.evaluate(computed); err != nil {
			return nil, false
		}
	}

	t.ms = computed[name].Number

	return t, t.ms > facts[presentFact].Number*1000
}

// findAssignedValue returns the name of the placeholder that a text assigns to a setting.
func (t *longerTimeout) findAssignedValue(text template, setting string) (name string, found bool) {
	assignment := t.profile.Words.BeginAssignment(setting)

	for i := 1; i < len(text); i++ {
		if text[i].name != "" && strings.HasSuffix(text[i-1].text, assignment) {
			return text[i].name, true
		}
	}

	return "", false
}

// sets reports whether the step gives a setting a value.
func (t *longerTimeout) sets(setting string) bool {
	_, found := t.findAssignedValue(slices.Concat(t.step.title, t.step.diff.joinAddedSettings(), t.step.command, t.step.text), setting)

	return found
}

func (t *longerTimeout) isInTitle() bool {
	_, found := t.findAssignedValue(t.step.title, t.setting)

	return found
}

func (t *longerTimeout) isInDiff() bool {
	_, found := t.findAssignedValue(t.step.diff.joinAddedSettings(), t.setting)

	return found
}

// isOnCard reports whether the longer timeout is the step's own advice, and no remark in its text.
func (t *longerTimeout) isOnCard() bool { return t.isInTitle() || t.isInDiff() }

// mayPrefixTitle reports whether a condition can be put before the step's title. The step must advise the longer timeout
// itself, and its title must begin with plain words, since their first letter is lowered.
func (t *longerTimeout) mayPrefixTitle() bool {
	return t.isOnCard() && t.step.title[0].name == "" && t.step.title[0].style == richtext.Plain
}

// priorTimeout is what a setting is before the step.
type priorTimeout struct {
	seconds   float64
	isDefault bool
}

func (p priorTimeout) String() string {
	if p.isDefault {
		return "default " + richtext.Seconds(p.seconds)
	}

	return "now " + richtext.Seconds(p.seconds)
}

// addToDiff appends the change of another setting, whose new value is in a fact.
func (t *longerTimeout) addToDiff(setting, fact string, present priorTimeout) {
	words := t.profile.Words
	assign := func(sign richtext.DiffSign, amount segment) diffLine {
		amount.style = richtext.Code
		code := template{{text: words.BeginAssignment(setting)}, amount, {text: words.After}}

		return diffLine{sign: sign, code: code, isSetting: true}
	}

	t.step.diff = slices.Clone(t.step.diff)
	if !present.isDefault { // the client may have set another value, or have no such line
		t.step.diff = append(t.step.diff, assign(richtext.LineRemoved, segment{text: formatWhole(present.seconds * 1000)}))
	}

	added := assign(richtext.LineAdded, segment{name: fact})
	if !t.profile.IsKnown() && setting == string(clients.PollLimit) {
		added.comment = template{{text: richtext.CommentMark + t.describeOtherPollLimits()}}
	}

	t.step.diff = append(t.step.diff, added)
}

// describeOtherPollLimits says what stands for max.poll.interval.ms in the libraries that the client may be.
func (t *longerTimeout) describeOtherPollLimits() string {
	names := t.facts.listOtherNames(func(words clients.Words) string { return words.Name(clients.PollLimit) })
	if names == "" {
		return "or the rebalance timeout"
	}

	return "or " + names + ", or the rebalance timeout"
}

// addSetting puts another setting wherever the step sets its timeout.
func (t *longerTimeout) addSetting(setting, fact string, ms float64, present priorTimeout) {
	t.facts[fact] = number(diagnose.UnitMillis, math.Round(ms))
	assignment := t.profile.Words.Assign(setting, "{"+fact+"}")
	isCommandOfDiff := t.isInDiff() && t.step.command.skeleton() == t.step.diff.joinAddedSettings().skeleton()

	if t.isInDiff() {
		t.addToDiff(setting, fact, present)
	}

	if t.isInTitle() {
		t.step.title = extend(t.step.title, " and `"+assignment+"` ("+present.String()+")")
	} else if !t.isInDiff() {
		t.explain("Also set `" + assignment + "` (" + present.String() + ").")
	}

	if isCommandOfDiff || strings.HasPrefix(t.step.command.skeleton(), t.profile.Words.BeginAssignment(t.setting)) {
		t.step.command = extend(t.step.command, "\n"+assignment)
	}
}

func (t *longerTimeout) explain(sentence string) { t.step.text = extend(t.step.text, " "+sentence) }

// addPollLimit keeps the poll limit above a longer session. librdkafka doesn't start otherwise, and other libraries
// leave their group after a pause beyond that limit.
func (t *longerTimeout) addPollLimit() {
	setting := t.profile.Words.Name(clients.PollLimit)
	if !t.profile.MaySendPollLimit() || t.sets(setting) {
		return
	}

	mayRefuse := t.facts.mayBeLibrary(func(p clients.Profile) bool { return p.Constraints.SessionWithinPollLimit })
	limit, isKnown := t.facts["poll_limit_seconds"]

	if !isKnown && mayRefuse {
		const warning = " If `max.poll.interval.ms` is lower, raise it too, or librdkafka won't start."
		if t.isOnCard() { // the card shows tells, and not the text
			t.step.tells = extend(t.step.tells, warning)
		} else {
			t.step.text = extend(t.step.text, warning)
		}
	}

	if !isKnown || t.ms <= limit.Number*1000 {
		return
	}

	t.addSetting(setting, "raised_poll_limit_ms", roundUpToTen(t.ms/1000+limit.Number)*1000, priorTimeout{seconds: limit.Number})
	t.explain("The new `" + setting + "` is the session plus today's {poll_limit_seconds} for a batch, rounded up.")

	if mayRefuse {
		t.explain("librdkafka doesn't start if it is shorter than the session.")
	}

	if !t.profile.IsKnown() {
		t.explain("In a client without that setting, give that value to its rebalance timeout.")
	}
}

// addRebalanceTimeout lets a handler that blocks the heartbeats also outlast a rebalance. Otherwise the next
// rebalance would evict the member that the longer session has kept. It also does so where that timeout may have been
// the one that ran out.
func (t *longerTimeout) addRebalanceTimeout() {
	setting := t.profile.Words.RebalanceTimeout
	mayHaveExpired := t.facts["rebalance_timeout_open"].Text == "yes" && !t.profile.MaySendPollLimit()
	needsIt := t.profile.HandlerCanBlockHeartbeats() || mayHaveExpired

	if !t.profile.IsKnown() || !needsIt || t.sets(setting) {
		return
	}

	present, isKnown := t.facts["rebalance_timeout_seconds"]
	followsSession := t.profile.RebalanceTimeout == clients.RebalanceTimeoutSession &&
		present.Number == t.facts["session_timeout_seconds"].Number

	if isKnown && present.Number*1000 < t.ms && !followsSession {
		t.addSetting(setting, "raised_rebalance_timeout_ms", t.ms, priorTimeout{seconds: present.Number})
		t.explain("Without `" + setting + "`, the next rebalance would evict a busy member all the same.")
	}
}

// addRequestTimeout lets the other members wait for a JoinGroup, which the coordinator holds for up to the new timeout.
func (t *longerTimeout) addRequestTimeout() {
	limits := t.profile.Constraints
	setting := t.profile.Words.Name(clients.RequestTimeout)
	neededMS := t.ms + joinMarginMS

	switch {
	case !limits.JoinWithinRequestTimeout || t.sets(setting):
	case !t.profile.IsKnown():
		t.explainRequestTimeoutOfAll(neededMS)
	case limits.OldVersions != "":
		t.explainOldRequestTimeout(neededMS)
	case exceeds(neededMS, t.profile.Defaults.Request):
		t.addSetting(setting, "raised_request_timeout_ms", neededMS, priorTimeout{seconds: t.profile.Defaults.Request.Seconds(), isDefault: true})
		t.explain("With a shorter `" + setting + "`, healthy members give up on a rebalance that waits for this one. Keep a longer one.")
	}
}

// explainRequestTimeoutOfAll names the libraries whose default request timeout is too short.
func (t *longerTimeout) explainRequestTimeoutOfAll(neededMS float64) {
	givesUp := func(p clients.Profile) bool {
		return p.Constraints.JoinWithinRequestTimeout && p.Constraints.OldVersions == "" && exceeds(neededMS, p.Defaults.Request)
	}

	var names []string
	for _, other := range t.facts.listPossibleProfiles(givesUp) {
		names = append(names, other.Name)
		assignment := other.Words.Assign(other.Words.Name(clients.RequestTimeout), formatWhole(neededMS))
		t.explain("If it is " + other.Name + ", also set `" + assignment + "` or more, or healthy members fail to join.")
	}

	if len(names) > 0 && t.isOnCard() { // the card shows tells, and not the text
		needs := say.Fitting(len(names), " needs", " need")
		t.step.tells = extend(t.step.tells, " "+say.List(names)+needs+" a longer request timeout too.")
	}
}

// explainOldRequestTimeout is for a library whose version isn't known, and whose old versions need a longer request timeout.
func (t *longerTimeout) explainOldRequestTimeout(neededMS float64) {
	limits := t.profile.Constraints
	words := t.profile.Words
	needs := "`" + words.Assign(words.Name(clients.RequestTimeout), formatWhole(neededMS)) + "` or more"

	switch {
	case !exceeds(neededMS, limits.OldRequestTimeout):
		needs += ", which its default meets"
	case exceeds(neededMS+1, limits.RequestTimeoutBelowIdle):
		needs += ", and starts only with a longer `connections_max_idle_ms`, such as " + formatWhole(neededMS+joinMarginMS)
	}

	t.explain(say.Upper(limits.OldVersions) + ", " + t.profile.Name + " also needs " + needs + ".")
}

// addMaxLag says how to tell the bot that pauses of the new length are normal. It would report each as an outage otherwise.
func (t *longerTimeout) addMaxLag() {
	group, isNamed := t.facts["group"]
	if !isNamed || !exceeds(t.ms, timeline.MinStallTimeout) {
		return
	}

	// A shorter max_lag would make the bot stricter about lag than it is without one.
	minutes := max(math.Ceil(t.ms/60_000), timeline.OutageWait.Minutes())
	t.facts["max_lag_rule"] = literal("{match: " + strconv.Quote(group.Text) + ", max_lag: " + formatWhole(minutes) + "m}")

	t.explain("If such pauses are normal now, add `{max_lag_rule}` to the cluster's `groups` in my configuration, " +
		"or I may report them as outages. Allow more if records queue up behind them. Removing that rule undoes it.")
}

// putUnderPollCheck makes a longer session depend on what the consumer's log shows.
func (t *longerTimeout) putUnderPollCheck() {
	title := slices.Clone(t.step.title)
	isUnanswered := t.facts.isPollTimeoutOpen() && !t.facts.has("poll_timeout_not_logged")

	if !isUnanswered || !t.mayPrefixTitle() {
		return
	}

	const condition = "Unless its log shows a poll timeout"
	if rest, hasCondition := strings.CutPrefix(title[0].text, "If "); hasCondition {
		title[0].text = condition + ", and if " + rest
	} else {
		title[0].text = condition + ", " + say.Lower(strings.TrimPrefix(title[0].text, "As a stopgap, "))
	}

	t.step.title = title
}

func exceeds(ms float64, limit time.Duration) bool { return ms > float64(limit.Milliseconds()) }

func formatWhole(n float64) string { return strconv.FormatFloat(n, 'f', 0, 64) }

// extend appends one of this file's texts to a template.
func extend(t template, text string) template {
	if len(t) == 0 {
		text = strings.TrimSpace(text)
	}

	addition, err := parseTemplate(text)
	if err != nil {
		panic(err) // the texts are made of constants
	}

	return slices.Concat(t, addition)
}
