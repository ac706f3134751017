package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// pollInterval is the cause in which a client doesn't poll within max.poll.interval.ms, and so leaves its group.
var pollInterval = lossCause{
	Rule: diagnose.Rule{
		Class: diagnose.PollInterval,
		Corroboration: []string{
			"LeaveGroup requests at the coordinator, with no other group that lost members",
			"last-poll-seconds-ago or time-between-poll-max of the client reached max.poll.interval.ms",
			"the member came back",
		},
		Provides: batchSpecs(),
		Source:   "KIP-62; Java ConsumerCoordinator.maybeLeaveGroup; measured: drop 14.0 s after the last commit for 12 s (2.0 s of it the others' rejoin), no error 25 on classic groups",
	},
	timer:           pollTimer,
	usual:           true,
	rejoinsByItself: true,
	recurs:          true,
	causedByBatch:   true,
	defaultReason:   "how long it hadn't polled isn't visible",
	cause:           describeSlowBatch,
	describeCheck:   describePollCheck,
	lookAlike: func(l *loss) string {
		switch {
		case l.expiredAtSyncDeadline() && l.mayBeCausedBy(diagnose.JoinSyncRace) && !l.history.hasPollTimeoutAfterCommit():
			return "a member that never finished joining"
		case l.outlastedBatchUnderKIP848() && l.rejoin == nil && l.mayBeCausedBy(diagnose.ProcessGone):
			return "a slow consumer that died"
		}

		return ""
	},
	missing: func(l *loss) []string {
		missing := noteLeaveUnknown(l)
		library, _ := l.findLibrary()

		if library == "" && l.rebalanceTimeout() == defaultRebalance && l.exceededPollLimit() != diagnose.Yes {
			missing = append(missing, "whether its client has a max.poll.interval.ms at all: 60 s is also the fixed rebalance timeout of franz-go, Sarama and Connect")
		}
		if library == "" && l.silence.known && l.silence.longest < l.rebalanceTimeout()-pollSlack {
			missing = append(missing, "its client library: only librdkafka commits after its last poll")
		}

		return append(missing, noteRejoinUnknown(l)...)
	},
}

// polledAt estimates the member's last poll: one max.poll.interval.ms before it left, or stopped its heartbeats.
func (l *loss) polledAt() time.Time {
	if l.isStatic() || l.sentNoLeave() || l.reactionToPollTimeout() == clients.PollTimerSilent {
		return l.droppedBy.Add(-l.pollLimit() - l.sessionTimeout())
	}
	return l.droppedBy.Add(-l.pollLimit())
}

func describeSlowBatch(l *loss, n int) clause {
	return clause{itOrThey(n), l.fillPlaceholders("exceeded max.poll.interval.ms ({poll})")}
}

// noteLeaveUnknown returns a note for the finding's list of missing evidence, if it is unknown whether the member sent
// LeaveGroup.
func noteLeaveUnknown(l *loss) []string {
	if l.leave.answer != diagnose.Unknown || l.leave.why == "" {
		return nil
	}
	return []string{l.describeMissingLog() + "whether it sent LeaveGroup is open (" + l.leave.why + ")"}
}

// noteRejoinUnknown returns the note "whether it will rejoin" for a finding's list of missing evidence. The note
// applies while an evicted member isn't back in its group, and only its return could show that its process survived.
// Otherwise the result is nil.
func noteRejoinUnknown(l *loss) []string {
	if !l.awaitsRejoin() {
		return nil
	}
	return []string{"whether it will rejoin"}
}

// awaitsRejoin reports whether it is still open if the member's process survived, so that the finding should wait for
// the member to rejoin. A poll timeout in the member's log also shows that the process survived, provided that Kafka
// shows the loss too.
func (l *loss) awaitsRejoin() bool {
	return l.rejoin == nil && (l.isFromLogOnly() || !l.logsPollLimit())
}

// cantHavePolledLate reports whether a poll timeout is impossible: the member's library has no max.poll.interval.ms, or
// the member went before that time can have run out.
func (l *loss) cantHavePolledLate() bool { return l.lacksPollLimit() || l.pollDeadline().isTooEarly() }

// leavesAtPollLimit reports whether the member can be expected to send LeaveGroup when max.poll.interval.ms runs out.
// It can't if its library has no such setting, or if it is a static member, which only stops its heartbeats.
func (l *loss) leavesAtPollLimit() bool { return !l.lacksPollLimit() && !l.isStatic() }

// surelyLeavesAtPollLimit reports whether the member's client library is known to send LeaveGroup when
// max.poll.interval.ms runs out. If a log says that such a member's session expired, a poll timeout can't be the cause.
func (l *loss) surelyLeavesAtPollLimit() bool {
	return l.reactionToPollTimeout() == clients.PollTimerLeaves && !l.mayStaySilentAtPollLimit()
}

// outlastedBatchUnderKIP848 reports whether a KIP-848 member had unread records for a whole max.poll.interval.ms before
// its drop, and finished no batch in that time. That points to a poll timeout. The usual signs of one fail under
// KIP-848: the member returns with its old id, just like a process that froze, and librdkafka doesn't leave but lets
// its session run out.
func (l *loss) outlastedBatchUnderKIP848() bool {
	if l.history.isClassic() || l.isStatic() {
		return false
	}
	if l.lacksPollLimit() || l.rebalanceTimeout() == 0 || l.wentInDeploy() {
		return false
	}

	if !l.silence.known {
		polled := l.droppedBy.Add(exactWithin - l.rebalanceTimeout())
		return l.silence.waited == diagnose.Yes && l.silence.waitedSince.Before(polled) && l.wasListedBy(polled)
	}

	mayBeSameProcess := l.rejoin == nil || l.rejoin.sameID

	return l.mayHaveCommittedInBatch() && !l.leftRightAfterCommit() && mayBeSameProcess
}

// matchesPollLimit reports whether the timing points to a poll timeout: the member was dropped one max.poll.interval.ms
// after its last commit, and its session timeout doesn't explain that moment. It is false for a static member, and for
// a member without a known commit.
func (l *loss) matchesPollLimit() bool {
	poll := l.pollDeadline()
	if !poll.isDue() || !l.silence.known || l.isStatic() {
		return false
	}

	fitsAnyMoment := poll.Length() > max(l.pollLimit(), time.Minute)
	if fitsAnyMoment && !l.outlivedSession() {
		return false
	}

	// A member that commits seldom may have frozen at any time, so its drop can fall near the poll deadline by chance.
	// A match to within seconds is no chance.
	isExact := poll.Length() <= exactWithin && l.droppedBy.Sub(l.droppedAfter) <= exactWithin
	differsFromSession := l.pollLimit() > cmp.Or(l.sessionTimeout(), defaultSession)+exactWithin

	return l.wentAfterSessionDeadline() || (isExact && differsFromSession && !l.wasSilentForSession())
}

// leftAtBothDeadlines reports whether the member left over a poll timeout, although its timing fits its session timeout
// just as well, as when both are 30 s. Only a poll timeout makes a client send LeaveGroup, so that request decides. The
// broker counts such requests for all its groups together. So the request must be known to be this member's, or the
// same must have happened at the client's previous or next loss.
func (l *loss) leftAtBothDeadlines() bool {
	if !l.mayHaveLeftAtBothDeadlines() || l.sentNoLeave() || l.wentInDeploy() {
		return false
	}

	happenedAgain := func(other *loss) bool {
		isSameClient := other.rejoinedAs(l) || l.rejoinedAs(other)

		return isSameClient && other.mayHaveLeftAtBothDeadlines()
	}

	return l.sentLeave() || (l.declaredPollLimit() > 0 && slices.ContainsFunc(l.listAdjacentLosses(), happenedAgain))
}

func (l *loss) mayHaveLeftAtBothDeadlines() bool {
	mayHaveLeft := l.leave.n > 0 && l.leavesAtPollLimit() && !l.silence.idle
	areAlike := (l.pollLimit() - l.sessionTimeout()).Abs() <= exactWithin

	return mayHaveLeft && areAlike && l.pollDeadline().isDue() && !l.sessionDeadline().isTooEarly()
}

// mayHavePolledLateWithoutLeaving reports whether a poll timeout is possible although no LeaveGroup request was
// counted. That is so if the member's silence matches max.poll.interval.ms, or if its software may send no LeaveGroup.
// It isn't if a rebalance that waited for the member explains the silence.
func (l *loss) mayHavePolledLateWithoutLeaving() bool {
	if !l.leavesAtPollLimit() || l.blockedRebalance() || l.rebalanceDeadline().isDue() {
		return false
	}

	return l.matchesPollLimit() || (l.mayStaySilentAtPollLimit() && !l.pollDeadline().isMissed())
}

// defaultPollLimit is max.poll.interval.ms in every library that has it.
const defaultPollLimit = 5 * time.Minute

// mayBeAiokafka reports whether the member's library is aiokafka, or is unknown and behaves like it: aiokafka sends
// its session timeout as its rebalance timeout, and stays a member for longer than that without progress.
func (l *loss) mayBeAiokafka() bool {
	if library, _ := l.findLibrary(); library != "" {
		return library == diagnose.LibraryAiokafka
	}

	hasEqualTimeouts := l.sessionTimeout() > 0 && l.rebalanceTimeout() == l.sessionTimeout()
	if !hasEqualTimeouts {
		return false
	}

	return l.timeWithoutProgress() > l.sessionTimeout() || (!l.isStatic() && l.outlivedSession())
}

// polledUntilSilent reports whether an aiokafka member can't have had a poll timeout, although its max.poll.interval.ms
// is unknown. It committed new offsets right up to its last commit, so it was still polling, and it was dropped one
// session timeout later.
func (l *loss) polledUntilSilent() bool {
	return l.wasSilentForSession() && l.mayBeAiokafka() && l.timeWithoutProgress() <= l.silence.commitInterval
}

// stalledEquallyTwice reports whether an aiokafka client was lost twice in a row, each time after equally long without
// progress, and rejoined quickly in between. aiokafka doesn't send its max.poll.interval.ms to Kafka, so this
// repetition stands in for a comparison with that limit. A deploy or a batch job wouldn't repeat so exactly.
func (l *loss) stalledEquallyTwice() bool {
	if !l.mayBeAiokafka() || l.sentNoLeave() {
		return false
	}

	stall := l.timeWithoutProgress()
	if stall <= 2*l.sessionTimeout() {
		return false
	}

	rejoinedQuicklyAs := func(first, next *loss) bool {
		return first.rejoin != nil && first.rejoinedAs(next) && first.rejoin.at.Sub(first.droppedBy) < stall
	}

	return slices.ContainsFunc(l.listAdjacentLosses(), func(other *loss) bool {
		areInARow := rejoinedQuicklyAs(l, other) || rejoinedQuicklyAs(other, l)

		return areInARow && (other.timeWithoutProgress()-stall).Abs() <= l.silence.commitInterval+clockSkew
	})
}

// pollLimit is the member's max.poll.interval.ms, or 0 if that isn't known. Most clients send it to Kafka as their
// rebalance timeout, but aiokafka doesn't. For aiokafka the result is the default of 5 minutes if the member was
// dropped that long after its last poll, and otherwise 0.
func (l *loss) pollLimit() time.Duration {
	switch {
	case l.defaultPollDeadline().isDue():
		return defaultPollLimit
	case l.mayBeAiokafka():
		return 0
	}
	return l.rebalanceTimeout()
}

// mayHaveLeftAtPollLimit reports whether the member may have left over a poll timeout: the timing allows that, and the
// coordinator counted a LeaveGroup request that may be the member's. A client that leaves forgets its member id, so its
// return must then not be mistaken for a new process.
func (l *loss) mayHaveLeftAtPollLimit() bool {
	mayHaveSentLeave := l.history.isClassic() && l.leave.n > 0 && l.leavesAtPollLimit()
	if !mayHaveSentLeave || l.rebalanceTimeout() == 0 {
		return false
	}

	poll := l.pollDeadline()

	return poll.isDue() || (l.silence.known && !poll.isTooEarly())
}

// mayStillBeInBatch reports whether the member may have left over a poll timeout, and may still be working on its
// batch. Such a consumer rejoins only when the batch ends, however long that takes. So a long absence is no sign that
// it died.
func (l *loss) mayStillBeInBatch() bool {
	if l.matchesPollLimit() {
		return true
	}

	isPastSession := min(l.pollLimit(), l.silence.shortest) > l.sessionTimeout()+exactWithin
	mayHaveLeft := l.leavesAtPollLimit() && !l.sentNoLeave()

	return l.hasBusySilence() && isPastSession && mayHaveLeft && !l.pollDeadline().isTooEarly()
}

// hasPollTimeoutAfterCommit reports whether any of the group's members had a poll timeout after it had committed. Such
// a member had certainly finished joining, so its trouble wasn't a missing SyncGroup.
func (s *groupHistory) hasPollTimeoutAfterCommit() bool {
	return slices.ContainsFunc(slices.Concat(s.earlier, s.losses), func(l *loss) bool {
		return l.silence.known && l.decision.is(diagnose.PollInterval)
	})
}

// wasListedBy reports whether the lost member had already joined its group at the given time, going by the first member
// list that shows it. A member of the oldest list that the bot has is taken to have been there all along.
func (l *loss) wasListedBy(at time.Time) bool {
	first := l.findFirstListing()
	return first <= 0 || !l.history.listings[first].From.After(at)
}
