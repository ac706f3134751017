package playbooks

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/clientlib"
)

// A poll timeout is easily taken for a session timeout, and a longer session doesn't cure it. So while one is open,
// the first step is the check that tells them apart, whichever class leads.

// pollCheckID is that step's id. No built-in playbook holds it.
const pollCheckID = "rule-out-a-poll-timeout"

// isPollTimeoutOpen reports whether the lost member may have had a poll timeout, although another class leads.
func (v values) isPollTimeoutOpen() bool {
	return v["poll_timeout_open"].text == "yes" && clientlib.Lookup(libraryOf(v)).MayHavePollTimer()
}

// findPollCheck returns the step that tells a poll timeout from the finding's class.
func (b *playbook) findPollCheck(d diagnose.Diagnosis) (Step, bool) {
	facts := factsOf(d)
	hasOwnCheck := b.Class == diagnose.PollInterval || b.Class == diagnose.PollIntervalStatic
	isHarmless := Urgency(d.Primary()) == diagnose.NothingToDo
	if !facts.isPollTimeoutOpen() || hasOwnCheck || isHarmless || b.overlay {
		return Step{}, false
	}

	lib := libraryOf(facts)
	def := definePollCheck(clientlib.Lookup(lib), facts)

	compiles := true
	st := compileStep(&def, func(string, error) { compiles = false })
	check, applies := st.in(lib, facts.kip848()).fill(facts, b, d.Connection)

	return check, applies && compiles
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
		Tells:  "If it's there, {poll_timeout_fix}.",
		Text:   "Give me that line for exact steps. " + describePollLineLimits(profile) + "If it isn't there, go on.",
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
