package groups

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// lateCommitSpan is for how long after a rebalance a commit may still come from the partition's former owner. Kafka
// accepts a member's commit for any partition, and kafka-go sends the last commits of an old assignment in the next
// generation.
const lateCommitSpan = 2 * time.Second

// measureSilence measures the time from the lost member's last offset commit to its drop from the group, which hints at
// the timeout that evicted it, and stores the result in l.silence. On the way it narrows down when the drop was. It
// needs the records of __consumer_offsets, and leaves the time unknown without them.
func (l *loss) measureSilence() {
	l.silence = silence{commit: -1, survivorCommit: -1, rejoinTime: -1}
	if !l.history.hasRecords() {
		return
	}

	l.noteLastCommit()
	if l.droppedAfterLogWasRead() {
		l.silence.known = false
		return
	}

	l.narrowDropTime()
	if l.silence.known {
		l.silence.shortest = max(0, l.droppedAfter.Sub(l.silence.lastCommit))
		l.silence.longest = max(0, l.droppedBy.Sub(l.silence.lastCommit))
	}

	l.discountIdleTime()
	if l.hadNoRecordsToCommit() && !l.commitsRegardless() {
		l.silence.idle = true
	}

	l.findSurvivorCommits()
	l.standstill = l.measureStandstill()
}

// noteLastCommit records when the lost member last committed offsets and at what interval it committed, which helps to
// date when it stopped working. It records nothing if the member never committed, or if its last commit came so soon
// after its join that it may be from the partition's former owner.
func (l *loss) noteLastCommit() {
	requests := l.listCommitTimes()
	if len(requests) == 0 {
		return
	}

	last := requests[len(requests)-1]
	mayBeFormerOwners := l.survivors > 0 && last.Sub(l.joined) < lateCommitSpan
	if mayBeFormerOwners {
		return
	}

	l.silence.known = true
	l.silence.commit = l.history.commits.FindCommitAt(l.member.ID, last)
	l.silence.lastCommit = last
	l.silence.commitInterval = timeline.FindLongestInterval(requests)
}

// discountIdleTime keeps an idle member from looking stuck. Many consumers commit only when there are new records, so
// time without records is taken off the member's time without a commit (silence.shortest). If that was most of the
// time, the silence is marked as idle. A member that commits even without new records needs no such correction.
func (l *loss) discountIdleTime() {
	groupTimeline := timeline.Of(l.history.facts, l.history.group)
	silent := &l.silence
	silent.waited, silent.waitedSince = groupTimeline.FindWaiting(l.member.Partitions, l.droppedBy)

	if len(l.member.Partitions) == 0 && l.lastListing >= 0 && !l.history.listings[l.lastListing].HasAssignment() {
		silent.waited = diagnose.Unknown // nobody's partitions are known
	}

	if !silent.known || silent.waited == diagnose.Unknown || l.commitsRegardless() {
		return
	}

	if silent.waited == diagnose.No {
		silent.idle = true
		silent.shortest = 0
		return
	}

	silent.shortest = min(silent.shortest, max(0, l.droppedAfter.Sub(silent.waitedSince)))

	recordsCameLate := l.droppedBy.Sub(silent.waitedSince) < l.sessionTimeout()/2
	if silent.longest > l.sessionTimeout() && recordsCameLate {
		silent.idle = true
	}
}

// hasBusySilence reports whether the member stopped committing although it had work: its last commit is known, and it
// wasn't simply without new records afterwards.
func (l *loss) hasBusySilence() bool { return l.silence.known && !l.silence.idle }

// commitsRegardless reports whether the lost member had kept committing the same offsets for longer than its commit
// interval, as Java's auto-commit does when no records arrive. If such a member stops committing, a lack of new records
// doesn't explain that.
func (l *loss) commitsRegardless() bool {
	return l.silence.commitInterval > 0 && l.timeWithoutProgress() > l.silence.commitInterval
}

// droppedAfterLogWasRead reports whether the member was dropped only after the bot had read __consumer_offsets. The
// member may have committed in between, so the time since its last commit is unknown. The exception is a member that
// had missed three commits already, and was dropped within a second of the read.
func (l *loss) droppedAfterLogWasRead() bool {
	readAt := l.history.group.History.AsOf
	if l.record >= 0 || readAt.IsZero() || !readAt.Before(l.droppedBy) {
		return false
	}

	interval := l.silence.commitInterval
	wasLongSilent := l.silence.known && interval > 0 && readAt.Sub(l.silence.lastCommit) > 3*interval

	return !wasLongSilent || l.droppedBy.Sub(readAt) > clockSkew
}

func (l *loss) commitAt(i int) time.Time { return l.history.commits.TimeOf(i) }

// listCommitTimes returns the times of the last offset commits that the member sent before it was dropped from its
// group, one for each request. The gaps between them show how often the member usually committed.
func (l *loss) listCommitTimes() []time.Time {
	return l.history.commits.ListRequestTimes(l.member.ID, l.droppedBy)
}

// usualCommitInterval is the median time between two commit requests of the member. If the member has too few requests,
// the interval of the whole group stands in, although that is shorter the more members the group has. The group's
// interval is also used unless the evidence has a summary of its commits, since some of the member's commits may then
// be missing unnoticed.
func (l *loss) usualCommitInterval() time.Duration {
	requests := l.listCommitTimes()
	if !l.history.commits.IsSelection() || len(requests) < timeline.MinRequests {
		return l.history.usualCommitInterval
	}

	return facts.MedianGap(requests)
}

// sumUpSurvivors summarises how the remaining members of a classic group committed before the rebalance that dropped
// this member, such as how often they committed and when they stopped. Their pause helps to tell how long that
// rebalance lasted. The result is cached, since it is the same for all members that one group record drops.
func (l *loss) sumUpSurvivors() diagnose.SurvivorCommits {
	past := l.history

	sum, known := past.survivorCommits[l.record]
	if !known {
		sum = past.commits.SumUpSurvivors(l.dropRecord(), past.compareRecords(l.record).stayed)
		past.survivorCommits[l.record] = sum
	}

	return sum
}

// narrowDropTime narrows down when the member was dropped (droppedAfter and droppedBy), using the first group record
// without the member. The coordinator writes that record only once the other members have rejoined. So the drop came
// before the record, by at most the time that the others need to rejoin.
func (l *loss) narrowDropTime() {
	if l.record < 0 {
		return
	}

	recorded := l.dropRecord().From
	if l.dropRecord().KIP848 {
		recorded = l.history.commits.DateDeparture(l.member.ID, recorded)
	}

	l.droppedBy = timeline.Earlier(l.droppedBy, recorded)
	l.silence.rejoinTime = l.estimateRejoinTime(recorded)

	// If a snapshot already lacked the member before the earliest estimated time, the estimate is wrong and is ignored. For
	// example, the remaining pods are shutting down too, and so rejoin late.
	earliest := recorded.Add(-l.silence.rejoinTime)
	if l.silence.rejoinTime >= 0 && !earliest.After(l.droppedBy) {
		l.droppedAfter = timeline.Later(l.droppedAfter, earliest)
	}

	l.droppedAfter = timeline.Earlier(l.droppedAfter, l.droppedBy)
}

// estimateRejoinTime is the longest that the other members can have taken to rejoin after this member's drop: their
// commit interval plus a heartbeat interval, and at most the rebalance timeout. It is 0 under KIP-848, and negative if
// unknown.
func (l *loss) estimateRejoinTime(recorded time.Time) time.Duration {
	if l.dropRecord().KIP848 {
		return 0
	}

	stayed := l.history.compareRecords(l.record).stayed
	if len(stayed) == 0 {
		return 0 // an empty group's record is written at once
	}

	limit := time.Duration(-1)
	if l.rebalanceTimeout() > 0 {
		limit = l.rebalanceTimeout()
	}

	// Only those commits of the other members count that came from about one session before this member fell silent.
	fellSilent := l.silence.lastCommit
	if fellSilent.IsZero() {
		fellSilent = recorded.Add(-2 * max(l.rebalanceTimeout(), l.sessionTimeout()))
	}
	from := fellSilent.Add(-max(l.sessionTimeout(), 10*time.Second))

	// Members without partitions have nothing to process, and poll all the time.
	var longestInterval time.Duration
	if survivors := l.sumUpSurvivors(); survivors.Members > 0 {
		if !survivors.FirstSilent.After(from) {
			return limit
		}

		longestInterval = max(timeline.FindLongestPause(survivors, from), recorded.Sub(survivors.FirstSilent))
	}

	estimate := longestInterval + l.heartbeatInterval()
	if limit >= 0 {
		return min(estimate, limit)
	}

	return estimate
}

// hadNoRecordsToCommit reports whether the member was idle, because the next owners of its partitions first committed
// the very offsets that it had left. That doesn't count if unread records were seen, since a new owner may commit
// before it has fetched anything.
func (l *loss) hadNoRecordsToCommit() bool {
	return l.silence.waited != diagnose.Yes && l.history.commits.NextOwnersReadNothing(l.member.ID, l.droppedBy)
}

// silentSince returns when the member last showed a sign of life. That is its last commit, or its join if it never
// committed. If neither is known, it is taken to be one session timeout before the drop.
func (l *loss) silentSince() time.Time {
	switch {
	case l.silence.known:
		return l.silence.lastCommit
	case l.stall.isUnusual(): // the time before the first unread record arrived doesn't count, since the member was idle
		return timeline.Later(l.stall.start.From, l.stall.Waiting.From.Add(-coarseInterval))
	case !l.joined.IsZero():
		return l.joined
	default:
		return l.droppedAfter.Add(-max(l.sessionTimeout(), 10*time.Second))
	}
}

// lastActive returns when the lost member was last known to be at work. Under the classic protocol, that is its last
// commit or the end of its last rebalance, whichever is later. Under other protocols, or if that rebalance isn't known,
// it is the last commit. Without a known commit, [loss.silentSince] then estimates the time, for example from the
// member's join.
func (l *loss) lastActive() time.Time {
	if at := l.assignedAt(); l.history.isClassic() && !at.IsZero() {
		return timeline.Later(at, l.silence.lastCommit)
	}
	return l.silentSince()
}

// findSurvivorCommits looks for another member that kept committing offsets from the lost member's last sign of life
// until its drop. If there is one, the coordinator was healthy during that time, and isn't to blame for the loss. The
// result, with one such commit as evidence, is stored in l.silence.
func (l *loss) findSurvivorCommits() {
	if l.lastListing < 0 || l.sessionTimeout() <= 0 {
		return
	}

	members := l.history.listings[l.lastListing].IDs
	silent := timeline.Span{From: l.silentSince(), To: l.droppedAfter}

	commit, found := l.history.commits.FindSteadyCommit(l.member.ID, members, silent, l.droppedBy, l.minSilenceToExpire())
	if found {
		l.silence.survivorCommit = commit
		l.silence.survivorsCommitted = true
	}
}

// leftAfterJoining reports whether a classic member never committed, and was dropped sooner after a rebalance than
// either of its timeouts allows.
func (l *loss) leftAfterJoining() bool {
	assigned := l.assignedAt()
	if !l.history.isClassic() || l.silence.commit >= 0 || assigned.IsZero() {
		return false
	}

	return l.droppedBy.Sub(assigned) < min(l.minSilenceToExpire(), l.rebalanceTimeout()-pollSlack)
}

// leftRightAfterCommit reports whether the member was dropped too soon after its last commit for its session to have
// expired. It then left by itself, or was removed.
func (l *loss) leftRightAfterCommit() bool {
	return l.silence.known && l.sessionTimeout() > 0 && l.silence.longest < l.minSilenceToExpire()
}

// leftBetweenCommits reports whether the member went before its next commit was due, so that its commits don't show how
// it went. For example, a member that commits once a minute looks the same whether it closed or its session of 45 s
// expired. The answer is false if the coordinator's counters show an eviction.
func (l *loss) leftBetweenCommits() bool {
	noCommitWasDue := l.silence.known && l.silence.longest <= l.silence.commitInterval

	return noCommitWasDue && !l.sentNoLeave() && !l.usedOldID()
}

// missedCommits reports whether the member was silent for more than three of its commit intervals while it had
// records to commit.
func (l *loss) missedCommits() bool {
	interval := l.silence.commitInterval

	return l.hasBusySilence() && interval > 0 && l.silence.shortest > 3*interval
}

// hasReliableSilence reports whether the time from the member's last commit to its drop is known well enough to compare
// it with the member's timeouts. The member must have missed several commits. And the group record that dates the drop
// must not have been delayed by another member that was slow to rejoin.
func (l *loss) hasReliableSilence() bool {
	wasRecordedPromptly := l.silence.rejoinTime == 0 || l.silence.survivorsCommitted

	return l.sessionTimeout() > 0 && l.missedCommits() && wasRecordedPromptly
}

// detectionDelay is by how much a measured silence may exceed the timeout that ended it. The last commit can be one
// interval older than the member's stop, and the other members learn of the rebalance only at their next heartbeat.
func (l *loss) detectionDelay() time.Duration {
	return l.silence.commitInterval + l.noticeDelay()
}

// outlivedSession reports whether the member was silent for so much longer than its session timeout that its
// heartbeats must have gone on.
func (l *loss) outlivedSession() bool { return l.sessionDeadline().isOutlived() }

// wentAfterSessionDeadline reports whether the member stayed in the group for longer than a session timeout after it
// had stopped working, certainly or probably. Its heartbeats must then have gone on, as they do before a poll timeout.
//
// The drop is dated by the end of the next rebalance, so a slow rebalance can make it seem later than it was. That is
// ruled out if the watcher was running and saw no long rebalance.
func (l *loss) wentAfterSessionDeadline() bool {
	session := l.sessionDeadline()
	if session.isOutlived() {
		return true
	}
	if session.To.IsZero() || !l.droppedBy.After(session.To) {
		return false
	}

	probablyAfter := l.droppedAfter
	if l.history.isClassic() && l.history.facts.watchedSince(l.droppedAfter) {
		probablyAfter = timeline.Later(probablyAfter, l.droppedBy.Add(-l.wait.least-watcherInterval-clockSkew))
	}

	return l.hasReliableSilence() || probablyAfter.After(session.To)
}

// isLongGone reports whether the member has been away for so long that its process is more likely dead than paused.
// That takes more than two session timeouts. If the same consumer came back from an earlier eviction, it also takes
// more than one and a half times as long as that return took.
func (l *loss) isLongGone() bool {
	if l.rejoin != nil || l.isFromLogOnly() {
		return false
	}

	pause := 2 * cmp.Or(l.sessionTimeout(), defaultSession)
	if before := l.findPreviousLoss(); before != nil && before.rejoin != nil && !before.leftRightAfterCommit() {
		pause = max(pause, before.rejoin.at.Sub(before.droppedBy)*3/2)
	}

	return l.timeSinceDrop() > pause
}

// watcherInterval is how often the watcher lists the groups.
const watcherInterval = 10 * time.Second

// exactWithin is how far apart two moments may be and still count as the same. It allows for the watcher's 10 s, and
// for records that are written only after the survivors' rejoin.
const exactWithin = 12 * time.Second

// format words for how long a lost member had gone without a commit when its group dropped it. The time of the drop
// isn't known exactly, so the result is a range such as "40 s to 52 s", or one number if both ends are close.
func (x silence) format() string {
	if x.longest-x.shortest < 1500*time.Millisecond || say.Seconds(x.shortest) == say.Seconds(x.longest) {
		return say.Seconds(x.longest)
	}
	if x.shortest < time.Second {
		return "at most " + say.Seconds(x.longest)
	}
	return fmt.Sprintf("%s to %s", say.Seconds(x.shortest), say.Seconds(x.longest))
}

// describeLastCommit returns the words for when a lost member last committed an offset, such as "45 s before it dropped
// out". If the gap is under 50 ms, the words are "right before it dropped out".
func (x silence) describeLastCommit() string {
	if x.longest < 50*time.Millisecond {
		return "right before it dropped out"
	}
	return x.format() + " before it dropped out"
}

// wasSilentForSession reports whether the member was dropped one session timeout after it stopped working. It asks for
// no missed commits, so it also holds for a member that commits rarely, such as every 20 s with a session timeout of
// 45 s.
func (l *loss) wasSilentForSession() bool { return l.sessionDeadline().isDue() }

// timeWithoutProgress returns how long the lost member had kept committing unchanged offsets: the time from the last
// commit that moved an offset to its very last commit. A client that commits in the background does that while its
// application is stuck or has no records.
func (l *loss) timeWithoutProgress() time.Duration {
	moved := l.history.commits.FindLastMove(l.member.ID, l.droppedBy)
	return max(0, l.silence.lastCommit.Sub(moved))
}
