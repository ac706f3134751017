package groups

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/rhythm"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// lateCommitSpan is how long after a rebalance a commit may still be the former owner's: Kafka accepts one for
// any partition, and kafka-go sends the last ones of an assignment in the next generation.
const lateCommitSpan = 2 * time.Second

// measureSilence measures the member's silence and narrows the moment of its drop.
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

// noteLastCommit records the member's last commit and its commit interval, if it committed.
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
	l.silence.commitInterval = rhythm.FindLongestInterval(requests)
}

// discountIdleTime shortens the certain part of the silence by the time in which the member had nothing to commit.
// That doesn't apply to a member that commits regardless.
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

// hasBusySilence reports whether the member's last commit is known, and it wasn't merely idle after it.
func (l *loss) hasBusySilence() bool { return l.silence.known && !l.silence.idle }

// commitsRegardless reports whether the member went on committing without a new offset, as Java's auto-commit does.
func (l *loss) commitsRegardless() bool {
	return l.silence.commitInterval > 0 && l.timeWithoutProgress() > l.silence.commitInterval
}

// droppedAfterLogWasRead reports whether the member may have committed between the read of __consumer_offsets
// and its drop, so that its silence is unknown. That is unlikely if it had long been silent and the drop came
// within a second.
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

// listCommitTimes returns when the member sent its last commit requests.
func (l *loss) listCommitTimes() []time.Time {
	return l.history.commits.ListRequestTimes(l.member.ID, l.droppedBy)
}

// usualCommitInterval is the member's usual time between two requests. The group's shrinks with its size, so it stands
// in only where the member's own requests are too few, or may have been thinned out unnoticed.
func (l *loss) usualCommitInterval() time.Duration {
	requests := l.listCommitTimes()
	if !l.history.commits.IsSelection() || len(requests) < rhythm.MinRequests {
		return l.history.usualCommitInterval
	}

	return facts.MedianGap(requests)
}

// sumUpSurvivors sums up the commits of those that stayed when a classic member was dropped. Every loss of a record
// asks, so the answer is cached.
func (l *loss) sumUpSurvivors() diagnose.SurvivorCommits {
	past := l.history

	sum, known := past.survivorCommits[l.record]
	if !known {
		sum = past.commits.SumUpSurvivors(l.dropRecord(), past.compareRecords(l.record).stayed)
		past.survivorCommits[l.record] = sum
	}

	return sum
}

// narrowDropTime narrows when the member was dropped. Its record is written once the survivors have rejoined, so
// the drop lies at most their rejoin time before that.
func (l *loss) narrowDropTime() {
	if l.record < 0 {
		return
	}

	recorded := l.dropRecord().From
	if l.dropRecord().KIP848 {
		recorded = l.history.commits.DateDeparture(l.member.ID, recorded)
	}

	l.droppedBy = moment.Earlier(l.droppedBy, recorded)
	l.silence.rejoinTime = l.estimateRejoinTime(recorded)

	if l.silence.rejoinTime >= 0 {
		l.droppedAfter = moment.Later(l.droppedAfter, recorded.Add(-l.silence.rejoinTime))
	}

	l.droppedAfter = moment.Earlier(l.droppedAfter, l.droppedBy)
}

// estimateRejoinTime is the longest that the survivors can have taken to rejoin: their commit interval plus a
// heartbeat, at most the rebalance timeout. It is 0 under KIP-848, and negative if unknown.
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

	// The survivors' commits count from a while before the member fell silent.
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

		longestInterval = max(rhythm.FindLongestPause(survivors, from), recorded.Sub(survivors.FirstSilent))
	}

	estimate := longestInterval + l.heartbeatInterval()
	if limit >= 0 {
		return min(estimate, limit)
	}

	return estimate
}

// hadNoRecordsToCommit reports whether the next owners of its partitions first committed the same offsets as the
// member had. Records that were seen to wait outweigh that: an owner may commit a new partition before it fetches it.
func (l *loss) hadNoRecordsToCommit() bool {
	return l.silence.waited != diagnose.Yes && l.history.commits.NextOwnersReadNothing(l.member.ID, l.droppedBy)
}

// silentSince is the last sign of life of the member: its last commit, or its
// join if it never committed. Where neither is known, the drop less a session
// timeout stands for it.
func (l *loss) silentSince() time.Time {
	switch {
	case l.silence.known:
		return l.silence.lastCommit
	case l.stall.isUnusual(): // an idle time before the first unread record is no silence
		return moment.Later(l.stall.start.From, l.stall.Waiting.From.Add(-coarseInterval))
	case !l.joined.IsZero():
		return l.joined
	default:
		return l.droppedAfter.Add(-max(l.sessionTimeout(), 10*time.Second))
	}
}

// lastActive is silentSince, or the last rebalance that a classic member took part in if that is later.
func (l *loss) lastActive() time.Time {
	if at := l.assignedAt(); l.history.isClassic() && !at.IsZero() {
		return moment.Later(at, l.silence.lastCommit)
	}
	return l.silentSince()
}

// findSurvivorCommits records whether another member committed all through this one's silence, which shows that
// the coordinator was healthy.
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

// leftRightAfterCommit says that the member was dropped sooner after its last commit than
// any timeout allows, so that it must have left or been removed.
func (l *loss) leftRightAfterCommit() bool {
	return l.silence.known && l.sessionTimeout() > 0 && l.silence.longest < l.minSilenceToExpire()
}

// leftBetweenCommits reports whether the member's next commit wasn't due yet, so that its silence shows nothing. If it
// commits less often than its session lasts, a close and an eviction then look alike, unless LeaveGroup requests
// were counted.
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

// hasReliableSilence reports whether the member's silence can be compared with its timeouts: it missed commits,
// and no slow survivor delayed the record of its drop.
func (l *loss) hasReliableSilence() bool {
	wasRecordedPromptly := l.silence.rejoinTime == 0 || l.silence.survivorsCommitted

	return l.sessionTimeout() > 0 && l.missedCommits() && wasRecordedPromptly
}

// detectionDelay is how much longer than the timer a silence usually is: the last commit is up to an
// interval old, and the survivors learn of the rebalance at their next heartbeat.
func (l *loss) detectionDelay() time.Duration {
	return l.silence.commitInterval + l.noticeDelay()
}

// outlivedSession reports whether the member was silent for so much longer than its session timeout that its
// heartbeats must have gone on.
func (l *loss) outlivedSession() bool { return l.sessionDeadline().isOutlived() }

// wentAfterSessionDeadline reports whether the member outlived its session, or probably did. A slow survivor delays the
// record of a drop, but the watcher would have seen that rebalance.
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
		probablyAfter = moment.Later(probablyAfter, l.droppedBy.Add(-l.wait.least-watcherInterval-clockSkew))
	}

	return l.hasReliableSilence() || probablyAfter.After(session.To)
}

// isLongGone reports whether the member has been gone for longer than a pause explains: two session timeouts, and
// one and a half times its last absence.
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

// format writes the silence as an interval, or as one number where it is one.
func (x silence) format() string {
	if x.longest-x.shortest < 1500*time.Millisecond || say.Seconds(x.shortest) == say.Seconds(x.longest) {
		return say.Seconds(x.longest)
	}
	if x.shortest < time.Second {
		return "at most " + say.Seconds(x.longest)
	}
	return fmt.Sprintf("%s to %s", say.Seconds(x.shortest), say.Seconds(x.longest))
}

// describeLastCommit says how long before the drop the last commit was.
func (x silence) describeLastCommit() string {
	if x.longest < 50*time.Millisecond {
		return "right before it dropped out"
	}
	return x.format() + " before it dropped out"
}

// wasSilentForSession reports whether the member went at its session's deadline. Unlike matchesSession it also holds for
// a session of only two commit intervals.
func (l *loss) wasSilentForSession() bool { return l.sessionDeadline().isDue() }

// timeWithoutProgress is how long the member kept committing the same offsets before it was dropped.
func (l *loss) timeWithoutProgress() time.Duration {
	moved := l.history.commits.FindLastMove(l.member.ID, l.droppedBy)
	return max(0, l.silence.lastCommit.Sub(moved))
}
