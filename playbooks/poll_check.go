package playbooks

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/clientlib"
)

// A poll timeout is easily taken for a session timeout, and a longer session doesn't cure it. So while one is open,
// the first step is the check that tells them apart, whichever class leads.

// The ids of that step, and of those that follow a Yes. No built-in playbook holds them.
const (
	pollCheckID    = "rule-out-a-poll-timeout"
	lateConsumerID = "dump-the-late-consumer"
	shorterPollsID = "shorten-the-polls"
)

func isPollCheckStep(id string) bool {
	return id == pollCheckID || id == lateConsumerID || id == shorterPollsID
}

// isPollTimeoutOpen reports whether the lost member may have had a poll timeout, although another class leads.
func (v values) isPollTimeoutOpen() bool {
	return v["poll_timeout_open"].text == "yes" && clientlib.Lookup(libraryOf(v)).MayHavePollTimer()
}

// findPollCheck returns the step that tells a poll timeout from the finding's class.
func (b *playbook) findPollCheck(d diagnose.Diagnosis) (Step, bool) {
	facts := factsOf(d)
	hasOwnCheck := b.Class == diagnose.PollInterval || b.Class == diagnose.PollIntervalStatic
	isHarmless := Urgency(d.Primary()) == diagnose.NothingToDo

	if !facts.isPollTimeoutOpen() || hasOwnCheck || isHarmless || !b.takesSharedStep(pollCheckID) {
		return Step{}, false
	}

	return b.fillInserted(definePollCheck(clientlib.Lookup(libraryOf(facts)), facts), facts, d.Connection)
}

// fillInserted fills a step that no file holds.
func (b *playbook) fillInserted(def StepDef, facts values, conn diagnose.Connection) (Step, bool) {
	compiles := true
	st := compileStep(&def, func(string, error) { compiles = false })
	filled, applies := st.in(libraryOf(facts), facts.kip848()).fill(facts, b, conn)

	return filled, applies && compiles
}

// takePollCheckAnswer closes the poll timeout after a No, if the library is sure to log one.
func (v values) takePollCheckAnswer(answer diagnose.Answer) {
	if answer == diagnose.No && clientlib.Lookup(libraryOf(v)).Log.PollTimeout.OwnTimer {
		delete(v, "poll_timeout_open")
	}
}

// listPollTimeoutSteps returns what takes the place of a class's steps after a Yes. They advise no value, because the
// finding has none of the measurements of a poll timeout.
func (b *playbook) listPollTimeoutSteps(d diagnose.Diagnosis, situation Situation) []Step {
	facts := factsOf(d)
	facts.takePresent(situation.Now)

	var steps []Step
	for _, def := range definePollTimeoutSteps() {
		if filled, applies := b.fillInserted(def, facts, d.Connection); applies {
			steps = append(steps, filled)
		}
	}

	return steps
}

const loggedPollTimeout = "the consumer logged a poll timeout"

func definePollTimeoutSteps() []StepDef {
	notTheSession := &Avoid{
		Text:   "Don't raise `session.timeout.ms`.",
		Why:    "It cures no poll timeout.",
		Remedy: "raise session.timeout.ms",
	}

	dump := StepDef{
		ID:     lateConsumerID,
		Safety: Look,
		Remedy: "dump-threads",
		When:   "has(away_seconds)",
		If:     loggedPollTimeout,
		Title:  "Take {stack_dump} of `{who}`{on_host}",
		Tells:  "It rejoins only when it polls again.",
		Text:   "If it waits for a database or service, get that fixed. If its process has ended, start it.",
		Avoid:  notTheSession,
		Verify: &Check{Read: "The members of the group.", Shows: "It is back.", Wait: 5 * time.Minute},
	}

	shorten := StepDef{
		ID:     shorterPollsID,
		Safety: ChangeClient,
		If:     loggedPollTimeout,
		Title:  "Give a call that blocked a timeout; without one, {poll_timeout_fix}",
		Tells:  "Give me that log line for exact values.",
		Text: "The lines before it show what the consumer did. A batch should take at most half of `max.poll.interval.ms`. " +
			"If it logged a session timeout in the same seconds, its whole process froze: check its GC log and CPU limit instead.",
		Avoid:  notTheSession,
		Verify: &Check{Read: "The group's membership.", Shows: "No member is evicted.", Wait: 30 * time.Minute},
	}

	return []StepDef{dump, shorten}
}

func definePollCheck(profile clientlib.Profile, facts values) StepDef {
	log := "the consumer's log"
	if _, isNamed := facts["who"]; isNamed {
		log = "the log of `{who}`"
	}

	return StepDef{
		ID:     pollCheckID,
		Safety: Look,
		If:     "it may have been a poll timeout",
		Title:  "Search " + log + "{on_host} for `{poll_timeout_line}`{poll_log_needs}",
		Unless: "has(poll_timeout_logged)",
		Asks: &QuestionDef{
			Question: "Did it log that?",
			Yes:      loggedPollTimeout,
			No:       "the consumer logged no poll timeout",
		},
		Text: "If it's there, {poll_timeout_fix}. Give me that line for exact steps. " +
			describePollLineLimits(profile) + "If it isn't there, go on.",
		Avoid: &Avoid{
			Text:   "Don't raise `session.timeout.ms` yet.",
			Why:    "It cures no poll timeout.",
			Remedy: "raise session.timeout.ms",
		},
		Verify: &Check{Read: "The log of this client.", Shows: "You know which of the two it was.", Wait: 10 * time.Minute},
	}
}

// describePollLineLimits says when a library's line, or its absence, proves nothing.
func describePollLineLimits(profile clientlib.Profile) string {
	text := "It proves nothing after a freeze, or in a failed commit's stock text. "

	for _, other := range listProfiles(clientlib.Profile.MayHavePollTimer) {
		line := other.Log.PollTimeout
		mayBeIt := !profile.IsKnown() || profile.Library == other.Library

		if mayBeIt && !line.OwnTimer {
			text += other.Name + " logs only `" + line.Words + "`, as it does at a shutdown, and nothing for a static member. "
		}
	}

	return text
}
