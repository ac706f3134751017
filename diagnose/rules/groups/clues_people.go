package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
)

// peopleClues come from what people did and said: a restart, and their answers to the question about the consumer's log.
var peopleClues = []clue{
	{
		says:      "it was stopped in a restart that followed the group's trouble",
		seen:      (*loss).wasRestarted,
		voidsRest: true,
		only:      []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says: "somebody found a poll timeout in its log",
		seen: func(l *loss) bool { return l.answer == eviction.SignPollTimeout },
		only: pollTimeouts,
	},
	{
		says:     "somebody found no poll timeout in its log",
		seen:     func(l *loss) bool { return l.answer != "" && l.answer != eviction.SignPollTimeout },
		assumes:  logsItsPollTimeouts,
		unlikely: pollTimeouts,
	},
	{
		says: "somebody found a rejected SyncGroup in its log",
		seen: func(l *loss) bool { return l.findAnsweredTimer() == diagnose.JoinSyncRace },
		fits: []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says: "somebody found a gap, failed requests or a restart in its log",
		seen: func(l *loss) bool { return l.findAnsweredTimer() == diagnose.SessionTimeout },
		fits: []diagnose.Class{diagnose.SessionTimeout},
	},
}

// findAnsweredTimer returns the kind of timeout that a person says they found in the consumer's log, such as a poll
// timeout, or "".
//
// It ignores an answer that a stuck rebalance explains just as well. A member that holds up a rebalance leaves gaps,
// failed requests and restarts in its log, like one whose session expired. And a leader that sends no assignment has
// its SyncGroup rejected, like a member that was only late with it.
func (l *loss) findAnsweredTimer() diagnose.Class {
	timer := l.answer.Trigger()

	switch {
	case timer == "", timer == diagnose.PollInterval:
		return timer
	case l.sawLeaderStall():
		return ""
	case timer == diagnose.SessionTimeout && (l.heldUpRebalanceForLong() || l.blockedRebalance() || l.wentAtRebalanceDeadline()):
		return ""
	default:
		return timer
	}
}

// yieldsToAnswer reports whether a clue must be ignored because it speaks against the timeout that a person has found
// in the consumer's log. This applies to clues that make a cause only unlikely. They rest on an assumption about how
// clients behave, and what the person has read counts for more.
func (c *clue) yieldsToAnswer(timer diagnose.Class) bool {
	return timer != "" && slices.ContainsFunc(c.unlikely, func(class diagnose.Class) bool { return class.Trigger() == timer })
}

// forgetContradictedAnswer discards a person's answer about the log if a measurement excludes the timeout that it
// points to. People read the wrong pod's log at 3 a.m., so the measurement wins, and the card says so.
func (l *loss) forgetContradictedAnswer() {
	answer := l.answer
	timer := l.findAnsweredTimer()
	if timer == "" {
		return
	}

	l.answer = ""
	measured := weighClues(l.matchClues())

	// A rare cause is excluded when no clue points to it. That is no contradiction, since the answer is such a clue.
	named := measured.assessmentOf(timer)
	lackedClue := named.rare && named.because == named.defaultReason
	isLeft := func(a assessment) bool { return a.Class.Trigger() == timer && a.fit != excluded }

	if lackedClue || slices.ContainsFunc(measured.assessments, isLeft) {
		l.answer = answer
		return
	}

	l.overruled = named
}

// describeOverruledAnswer returns a sentence for the case that a person has told the bot what a lost consumer's log
// shows, and the finding still names another cause. The sentence says why: the answer contradicts the measurements, or
// also fits a consumer that holds up a rebalance. The result is "" if no answer was overruled.
func (lost lossScope) describeOverruledAnswer() string {
	i := slices.IndexFunc(lost, func(l *loss) bool { return l.overruled.lossCause != nil })
	isFollowed := slices.ContainsFunc(lost, func(l *loss) bool { return l.answer != "" })
	isSetAside := func(l *loss) bool { return l.answer.Trigger() != "" && l.findAnsweredTimer() == "" }

	switch {
	case slices.ContainsFunc(lost, isSetAside):
		return "What the log shows also fits a consumer that holds up a rebalance, so I keep that cause."
	case i < 0, isFollowed:
		return ""
	}

	l := lost[i]

	return "The answer about its log doesn't fit what I measured: " + l.explainAssessment(l.overruled) + "."
}
