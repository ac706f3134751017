package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/history"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// Kafka doesn't see a poll, and a commit doesn't prove one: any client may commit in the middle of a batch, by hand
// or on a timer. This file tells when a member must have polled, and when it may have been inside one batch.

// pollTimeouts are the classes whose timer is max.poll.interval.ms.
var pollTimeouts = []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic}

const (
	// largestBatch is the default of max.poll.records, and what most callers of librdkafka ask for.
	largestBatch = 500
	// joinDuration is how long before the end of its first rebalance a client may have polled last.
	joinDuration = 5 * time.Second
	// autoCommitInterval is the default of auto.commit.interval.ms.
	autoCommitInterval = 5 * time.Second
	// rareCommits is how far apart commits must lie for one at a certain moment to mean something. Among frequent
	// commits, one falls on any moment.
	rareCommits = 25 * time.Second
)

// declaredPollLimit is the member's max.poll.interval.ms as its record gives it, or 0. aiokafka sends its session
// timeout instead, so two equal timeouts of an unknown library tell nothing.
func (l *loss) declaredPollLimit() time.Duration {
	profile := l.profile()
	mayBeSession := !profile.IsKnown() && l.rebalanceTimeout() == l.sessionTimeout()
	if mayBeSession || !profile.MaySendPollLimit() || l.isWorker() {
		return 0
	}

	return l.rebalanceTimeout()
}

// mayHaveOtherPollLimit reports whether the member's rebalance timeout is known, and may not be its poll limit.
func (l *loss) mayHaveOtherPollLimit() bool {
	return !l.profile().IsKnown() && l.rebalanceTimeout() > 0 && l.rebalanceTimeout() <= l.sessionTimeout()
}

// wasYoungerThanPollLimit reports whether the member went less than max.poll.interval.ms after it had joined.
func (l *loss) wasYoungerThanPollLimit() bool {
	limit := l.declaredPollLimit()
	joined := l.findLastJoin()

	return limit > 0 && !joined.IsZero() && l.droppedBy.Sub(joined) < limit-joinDuration
}

// returnedWithoutPollTimeout reports whether the same process came back, and measurements exclude that it polled late.
func (l *loss) returnedWithoutPollTimeout() bool {
	if !l.returnedUnderItsID() {
		return false
	}

	return l.lacksPollLimit() || l.wasYoungerThanPollLimit() || l.fetchedWithinPollLimit()
}

// findLastJoin returns when the member joined last. A KIP-848 member keeps its id through an eviction.
func (l *loss) findLastJoin() time.Time {
	joined := l.joined
	if joined.IsZero() {
		joined = l.findLastAbsence()
	}

	if l.history.isClassic() {
		return joined
	}

	for _, before := range slices.Concat(l.listAdjacentEarlier(), l.listAdjacentLosses()) {
		isOwnReturn := before.member.ID == l.member.ID && before.rejoin != nil && before.rejoin.sameID
		if isOwnReturn && before.rejoin.at.Before(l.droppedBy) {
			joined = moment.Later(joined, before.rejoin.at)
		}
	}

	return joined
}

// findLastAbsence returns when the group was last seen before the member came, zero if it never was. Snapshots still
// show that once the records from before its join have left the window.
func (l *loss) findLastAbsence() time.Time {
	first := l.findFirstListing()
	if first <= 0 {
		return time.Time{}
	}

	return l.history.listings[first-1].Until
}

// fetchedWithinPollLimit reports whether the member committed records that were written less than
// max.poll.interval.ms before it went. Only a poll hands out records, whatever the library.
func (l *loss) fetchedWithinPollLimit() bool {
	limit := l.declaredPollLimit()
	if limit == 0 || !l.silence.known {
		return false
	}

	span := timeline.Span{From: l.droppedBy.Add(clockSkew - limit), To: l.silence.lastCommit}

	return timeline.Of(l.history.facts, l.history.group).ReadNewRecords(l.member.Partitions, span)
}

// tooSoonAfterCommitForPollLimit reports whether the member was dropped sooner after its last commit than
// max.poll.interval.ms allows, if that commit came with a poll.
func (l *loss) tooSoonAfterCommitForPollLimit() bool {
	hasLimit := l.rebalanceTimeout() > 0 && !l.mayBeAiokafka()

	return l.silence.known && hasLimit && l.silence.longest < l.rebalanceTimeout()-l.commitAfterPoll()
}

// outlastedShortPollLimit reports whether the member left before its session could end, but only after a
// max.poll.interval.ms without a commit. With so short a limit, a poll timeout comes as soon as a close would.
func (l *loss) outlastedShortPollLimit() bool {
	limit := l.declaredPollLimit()
	if limit == 0 || !l.leftRightAfterCommit() {
		return false
	}
	if l.sentNoLeave() || l.wentInDeploy() {
		return false
	}

	// Other libraries' rebalance timeouts can be as short.
	if !l.profile().IsKnown() && !l.beganItsRebalance() {
		return false
	}

	return l.silence.longest >= limit && l.pollDeadline().isDue()
}

// leftInFirstBatch reports whether the member never committed, and went one max.poll.interval.ms after it had got its
// partitions, or its first records.
func (l *loss) leftInFirstBatch() bool {
	if l.declaredPollLimit() == 0 || !l.leavesAtPollLimit() || !l.neverCommitted() {
		return false
	}
	if l.sentNoLeave() || l.silence.waited == diagnose.No {
		return false
	}

	hadSynced := l.sentLeave() || history.HasLed(l.history.group, l.member.ID)
	if !hadSynced || len(l.member.Partitions) == 0 {
		return false
	}

	// A tool that commits nothing may well be run for just the default limit. It sets no short one, and doesn't return.
	cameBack := l.isBackOnItsHost() && l.profile().IsKnown() && !l.history.readerKind().ByHand
	if !l.wentWithinSession() && !cameBack {
		return false
	}

	return l.pollDeadline().isDue()
}

// neverCommitted reports whether the log is complete since the member joined, and has no commit of it.
func (l *loss) neverCommitted() bool {
	joined := l.joined
	if joined.IsZero() && l.history.hasFirstRecord() { // it founded the group
		joined = l.history.firstRecordAt()
	}

	completeFrom := l.history.group.History.CompleteFrom
	isCompleteSinceJoin := !completeFrom.IsZero() && !completeFrom.After(joined)

	return isCompleteSinceJoin && l.history.hasRecords() && l.silence.commit < 0
}

// mayHaveCommittedInBatch reports whether the member's last commits can have come from within one long batch. Through
// its last max.poll.interval.ms it worked on records that were there before, and finished fewer than a batch has.
func (l *loss) mayHaveCommittedInBatch() bool {
	limit := l.declaredPollLimit()
	if limit == 0 || !l.tooSoonAfterCommitForPollLimit() {
		return false
	}

	polledInTime := l.wasYoungerThanPollLimit() || l.fetchedWithinPollLimit()
	if polledInTime {
		return false
	}

	if l.wentInDeploy() && !l.hasLogLine(diagnose.LogPollTimeout, diagnose.LogPollOvershoot) {
		return false
	}

	// A consumer that held up a rebalance repeats its old offsets as it closes. That is no work.
	if l.blockedRebalance() && l.timeWithoutProgress() >= limit-exactWithin {
		return false
	}

	span := timeline.Span{From: l.droppedBy.Add(-limit), To: l.silence.lastCommit}
	work := timeline.Of(l.history.facts, l.history.group).MeasureWork(l.member.Partitions, span)

	return work.HadBacklog && work.Records < largestBatch
}

// exceededPollLimitWhileCommitting reports whether the member may have committed from within a batch, and went at its
// poll deadline. Frequent commits don't date a poll, so with those it is enough that its session can't have run out.
func (l *loss) exceededPollLimitWhileCommitting() bool {
	if !l.mayHaveCommittedInBatch() {
		return false
	}
	if l.pollDeadline().isDue() {
		return true
	}

	lastPoll := l.droppedBy.Add(-l.declaredPollLimit())
	commitsSince := slices.DeleteFunc(slices.Clone(l.listCommitTimes()), lastPoll.After)
	commitsOften := len(commitsSince) > 1 && facts.MedianGap(commitsSince) < rareCommits

	// A classic member takes part in a rebalance by polling.
	polledSince := l.history.isClassic() && l.assignedAt().After(lastPoll)

	return commitsOften && !polledSince && l.sessionDeadline().isTooEarly()
}
