package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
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
	// rareCommits is how far apart a member's commits must be for one of them to be taken as the time of a poll. If
	// commits are more frequent, one of them is close to any moment by chance.
	rareCommits = 25 * time.Second
)

// declaredPollLimit returns the member's max.poll.interval.ms, which most clients send to Kafka as their rebalance
// timeout, or 0 if it isn't known. aiokafka sends its session timeout there instead. So for an unknown library the
// result is 0 if the two timeouts are equal.
func (l *loss) declaredPollLimit() time.Duration {
	profile := l.profile()
	mayBeSession := !profile.IsKnown() && l.rebalanceTimeout() == l.sessionTimeout()
	if mayBeSession || !profile.MaySendPollLimit() || l.isWorker() {
		return 0
	}

	return l.rebalanceTimeout()
}

// mayHaveOtherPollLimit reports whether the member's rebalance timeout can't be trusted to be its max.poll.interval.ms.
// Most clients send the same value for both, but aiokafka sends its session timeout. So there is doubt if the library
// is unknown, and the rebalance timeout is no longer than the session timeout.
func (l *loss) mayHaveOtherPollLimit() bool {
	return !l.profile().IsKnown() && l.rebalanceTimeout() > 0 && l.rebalanceTimeout() <= l.sessionTimeout()
}

// wasYoungerThanPollLimit reports whether the member went from its group less than max.poll.interval.ms after it had
// joined. That rules out a poll timeout. The result is false if the limit or the time of the join is unknown.
func (l *loss) wasYoungerThanPollLimit() bool {
	limit := l.declaredPollLimit()
	joined := l.findLastJoin()

	return limit > 0 && !joined.IsZero() && l.droppedBy.Sub(joined) < limit-joinDuration
}

// returnedWithoutPollTimeout reports whether the member came back under its old id, so that its process survived, and
// can't have had a poll timeout. For example, its library has no max.poll.interval.ms, or it had joined less than that
// long before its drop.
func (l *loss) returnedWithoutPollTimeout() bool {
	if !l.returnedUnderItsID() {
		return false
	}

	return l.lacksPollLimit() || l.wasYoungerThanPollLimit() || l.fetchedWithinPollLimit()
}

// findLastJoin returns when the member last joined the group before this loss. A KIP-848 member keeps its id through an
// eviction, so that may be its return from an earlier eviction, and not its first join.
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
			joined = timeline.Later(joined, before.rejoin.at)
		}
	}

	return joined
}

// findLastAbsence returns the last moment at which the group was seen without the member, before the member joined. It
// is zero if the first member list already has the member. Snapshots still show this when the group records from before
// the join are too old to be read.
func (l *loss) findLastAbsence() time.Time {
	first := l.findFirstListing()
	if first <= 0 {
		return time.Time{}
	}

	return l.history.listings[first-1].Until
}

// fetchedWithinPollLimit reports whether the member committed records that were produced less than max.poll.interval.ms
// before its drop. It can have got them only from a poll, so it did poll in time, whatever its library.
func (l *loss) fetchedWithinPollLimit() bool {
	limit := l.declaredPollLimit()
	if limit == 0 || !l.silence.known {
		return false
	}

	span := timeline.Span{From: l.droppedBy.Add(clockSkew - limit), To: l.silence.lastCommit}

	return timeline.Of(l.history.facts, l.history.group).ReadNewRecords(l.member.Partitions, span)
}

// tooSoonAfterCommitForPollLimit reports whether the member was dropped less than max.poll.interval.ms after its last
// commit. Most consumers commit when they poll, so that speaks against a poll timeout. It is no proof, since a consumer
// may also commit in the middle of a long batch.
func (l *loss) tooSoonAfterCommitForPollLimit() bool {
	hasLimit := l.rebalanceTimeout() > 0 && !l.mayBeAiokafka()

	return l.silence.known && hasLimit && l.silence.longest < l.rebalanceTimeout()-l.commitAfterPoll()
}

// outlastedShortPollLimit reports whether the member had a poll timeout with a max.poll.interval.ms that is shorter
// than its session timeout, such as 10 s. It went just when that limit ran out. Such a member leaves so soon after its
// last commit that it would otherwise pass for a normal close.
func (l *loss) outlastedShortPollLimit() bool {
	limit := l.declaredPollLimit()
	if limit == 0 || !l.leftRightAfterCommit() {
		return false
	}
	if l.sentNoLeave() || l.wentInDeploy() {
		return false
	}

	// An unknown library's short rebalance timeout may be no poll limit at all. It counts as one only if no rebalance
	// was waiting for the member.
	if !l.profile().IsKnown() && !l.beganItsRebalance() {
		return false
	}

	return l.silence.longest >= limit && l.pollDeadline().isDue()
}

// leftInFirstBatch reports whether the member seems to have had a poll timeout on its very first batch: it never
// committed, and went from the group one max.poll.interval.ms after it had got its partitions, or its first records.
func (l *loss) leftInFirstBatch() bool {
	if l.declaredPollLimit() == 0 || !l.leavesAtPollLimit() || !l.neverCommitted() {
		return false
	}
	if l.sentNoLeave() || l.silence.waited == diagnose.No {
		return false
	}

	hadSynced := l.sentLeave() || diagnose.HasLed(l.history.group, l.member.ID)
	if !hadSynced || len(l.member.Partitions) == 0 {
		return false
	}

	// A tool that commits nothing may happen to run for exactly the default of 5 minutes. But such a tool sets no limit
	// shorter than its session, and doesn't come back.
	cameBack := l.rejoinedFromSameHost() && l.profile().IsKnown() && !l.history.readerKind().ByHand
	if !l.wentWithinSession() && !cameBack {
		return false
	}

	return l.pollDeadline().isDue()
}

// neverCommitted reports whether __consumer_offsets was read without a gap since the member joined, and has no commit
// of the member.
func (l *loss) neverCommitted() bool {
	joined := l.joined
	if joined.IsZero() && l.history.hasFirstRecord() { // it founded the group
		joined = l.history.firstRecordAt()
	}

	completeFrom := l.history.group.History.CompleteFrom
	isCompleteSinceJoin := !completeFrom.IsZero() && !completeFrom.After(joined)

	return isCompleteSinceJoin && l.history.hasRecords() && l.silence.commit < 0
}

// mayHaveCommittedInBatch reports whether the member may have had a poll timeout although it kept committing, as a
// consumer does that commits after each record of one long batch. During its last max.poll.interval.ms it must have
// worked only on records that were there before, and have finished fewer than the 500 that one poll returns by default.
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

	// A consumer that held up a rebalance commits its old offsets again as it closes. Such a commit shows no progress
	// in a batch.
	if l.blockedRebalance() && l.timeWithoutProgress() >= limit-exactWithin {
		return false
	}

	span := timeline.Span{From: l.droppedBy.Add(-limit), To: l.silence.lastCommit}
	work := timeline.Of(l.history.facts, l.history.group).MeasureWork(l.member.Partitions, span)

	return work.HadBacklog && work.Records < largestBatch
}

// exceededPollLimitWhileCommitting reports whether the member had a poll timeout although it kept committing from
// within one long batch. The drop must have come one max.poll.interval.ms after a commit that may mark the poll. If the
// member commits too often for that to be told, it is enough that the drop came too soon after its last commit for an
// expired session.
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

	// A classic member must poll to take part in a rebalance, so a later rebalance shows a later poll.
	polledSince := l.history.isClassic() && l.assignedAt().After(lastPoll)

	return commitsOften && !polledSince && l.sessionDeadline().isTooEarly()
}
