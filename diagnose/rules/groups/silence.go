package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// lateCommitSpan is how long after a rebalance a commit may still be the former owner's: Kafka accepts one for
// any partition, and kafka-go sends the last ones of an assignment in the next generation.
const lateCommitSpan = 2 * time.Second

// listCommitRequests are the distinct commit requests of a member in (from, to], by the
// index of one commit each.
func (s *groupHistory) listCommitRequests(id string, from, to time.Time) []int {
	return s.commits.ListRequests(id, from, to)
}

// measureSilence measures the member's silence and narrows the moment of its drop.
func (l *loss) measureSilence() {
	l.silence = silence{commit: -1, survivorCommit: -1, rejoinTime: -1}
	if !l.history.hasRecords() {
		return
	}

	own := l.history.listCommitRequests(l.member.ID, time.Time{}, l.droppedBy)
	if len(own) > 0 && (l.survivors <= 0 || l.commitAt(own[len(own)-1]).Sub(l.joined) >= lateCommitSpan) {
		l.silence.known = true
		l.silence.commit = own[len(own)-1]
		l.silence.lastCommit = l.commitAt(l.silence.commit)
		l.silence.commitInterval = l.longestCommitInterval(own, time.Time{})
	}

	if l.droppedAfterLogWasRead() {
		l.silence.known = false
		return
	}

	l.narrowDropTime()
	l.silence.idle = l.hadNoRecordsToCommit()
	if l.silence.known {
		l.silence.shortest = max(0, l.droppedAfter.Sub(l.silence.lastCommit))
		l.silence.longest = max(0, l.droppedBy.Sub(l.silence.lastCommit))
	}

	l.discountIdleTime()
	l.findSurvivorCommits()
	l.standstill = l.measureStandstill()
}

// discountIdleTime takes from the silence that is certain the time in which the member had nothing to commit, unless it
// commits regardless.
func (l *loss) discountIdleTime() {
	x := &l.silence
	x.waited, x.waitedSince = timeline.Of(l.history.facts, l.history.group).FindWaiting(l.member.Partitions, l.droppedBy)
	if len(l.member.Partitions) == 0 && l.lastListing >= 0 && !l.history.listings[l.lastListing].HasAssignment() {
		x.waited = diagnose.Unknown // nobody's partitions are known
	}

	switch {
	case !x.known || x.waited == diagnose.Unknown || l.commitsRegardless():
	case x.waited == diagnose.No:
		x.idle = true
		x.shortest = 0
	default:
		x.shortest = min(x.shortest, max(0, l.droppedAfter.Sub(x.waitedSince)))
		x.idle = x.idle || (x.longest > l.sessionTimeout() && l.droppedBy.Sub(x.waitedSince) < l.sessionTimeout()/2)
	}
}

// commitsRegardless reports whether the member went on committing without a new offset, as Java's auto-commit does.
func (l *loss) commitsRegardless() bool {
	return l.silence.commitInterval > 0 && l.timeWithoutProgress() > l.silence.commitInterval
}

// droppedAfterLogWasRead reports whether the member may have committed between the read of __consumer_offsets
// and its drop, so that its silence is unknown. That is unlikely if it had long been silent and the drop came
// within a second.
func (l *loss) droppedAfterLogWasRead() bool {
	asOf := l.history.group.History.AsOf
	if l.record >= 0 || asOf.IsZero() || !asOf.Before(l.droppedBy) {
		return false
	}
	silent := l.silence.known && l.silence.commitInterval > 0 && asOf.Sub(l.silence.lastCommit) > 3*l.silence.commitInterval
	return !silent || l.droppedBy.Sub(asOf) > clockSkew
}

// longestCommitInterval is the longest time between the last dozen commit requests. If end is set, the time from
// the last request to it counts too.
func (l *loss) longestCommitInterval(reqs []int, end time.Time) time.Duration {
	reqs = reqs[max(0, len(reqs)-intervalRequests):]
	var gap time.Duration
	for i := 1; i < len(reqs); i++ {
		gap = max(gap, l.commitAt(reqs[i]).Sub(l.commitAt(reqs[i-1])))
	}

	if len(reqs) < minCommitRequests && end.IsZero() {
		return 0
	}
	if !end.IsZero() && len(reqs) > 0 {
		gap = max(gap, end.Sub(l.commitAt(reqs[len(reqs)-1])))
	}

	return gap
}

const (
	// intervalRequests is how many of a member's last commit requests give its commit interval.
	intervalRequests = 12
	// minCommitRequests is the number of requests below which the interval is unknown.
	minCommitRequests = 3
)

func (l *loss) commitAt(i int) time.Time { return l.history.commits.TimeOf(i) }

// listCommitTimes returns when a member sent its commit requests, up to this loss.
func (l *loss) listCommitTimes(id string) (times []time.Time) {
	for _, i := range l.history.listCommitRequests(id, time.Time{}, l.droppedBy) {
		times = append(times, l.commitAt(i))
	}
	return times
}

// narrowDropTime narrows when the member was dropped. Its record is written once the survivors have rejoined, so
// the drop lies at most their rejoin time before that.
func (l *loss) narrowDropTime() {
	if l.record < 0 {
		return
	}

	end := l.dropRecord().From
	l.droppedBy = facts.Earliest(l.droppedBy, end)
	l.silence.rejoinTime = l.estimateRejoinTime(end)

	if l.silence.rejoinTime >= 0 {
		l.droppedAfter = facts.Latest(l.droppedAfter, end.Add(-l.silence.rejoinTime))
	}

	l.droppedAfter = facts.Earliest(l.droppedAfter, l.droppedBy)
}

// estimateRejoinTime is the longest that the survivors can have taken to rejoin: their commit interval plus a
// heartbeat, at most the rebalance timeout. It is 0 under KIP-848, and negative if unknown.
func (l *loss) estimateRejoinTime(end time.Time) time.Duration {
	if l.dropRecord().KIP848 {
		return 0
	}

	limit := time.Duration(-1)
	if l.rebalanceTimeout() > 0 {
		limit = l.rebalanceTimeout()
	}

	stayed := l.history.compareRecords(l.record).stayed
	if len(stayed) == 0 {
		return 0 // an empty group is written down at once
	}

	var gap time.Duration
	for _, m := range stayed {
		if len(m.Partitions) == 0 {
			continue // nothing to process: it polls all the time
		}

		from := l.silence.lastCommit
		if from.IsZero() {
			from = end.Add(-2 * max(l.rebalanceTimeout(), l.sessionTimeout()))
		}

		reqs := l.history.listCommitRequests(m.ID, from.Add(-max(l.sessionTimeout(), 10*time.Second)), end)
		if len(reqs) == 0 {
			return limit
		}

		gap = max(gap, l.longestCommitInterval(reqs, end))
	}

	gap += l.heartbeatInterval()
	if limit >= 0 {
		return min(gap, limit)
	}

	return gap
}

// hadNoRecordsToCommit reports whether the next owners of its partitions first committed the same offsets as the
// member had.
func (l *loss) hadNoRecordsToCommit() bool {
	// Some clients commit their position as soon as they have a partition.
	return l.history.commits.NextOwnersReadNothing(l.member.ID, l.droppedBy.Add(pollSlack))
}

// silentSince is the last sign of life of the member: its last commit, or its
// join if it never committed. Where neither is known, the drop less a session
// timeout stands for it.
func (l *loss) silentSince() time.Time {
	switch {
	case l.silence.known:
		return l.silence.lastCommit
	case !l.joined.IsZero():
		return l.joined
	default:
		return l.droppedAfter.Add(-max(l.sessionTimeout(), 10*time.Second))
	}
}

// lastActive is silentSince, or the last rebalance that a classic member took part in if that is later.
func (l *loss) lastActive() time.Time {
	if at := l.assignedAt(); l.history.isClassic() && !at.IsZero() {
		return facts.Latest(at, l.silence.lastCommit)
	}
	return l.silentSince()
}

// findSurvivorCommits records whether another member committed all through this one's silence, which shows that
// the coordinator was healthy.
func (l *loss) findSurvivorCommits() {
	from := l.silentSince()
	for _, m := range l.listOtherMembers() {
		reqs := l.history.listCommitRequests(m, from, l.droppedBy)
		if len(reqs) == 0 {
			continue
		}

		gap := l.commitAt(reqs[0]).Sub(from)
		for i := 1; i < len(reqs); i++ {
			gap = max(gap, l.commitAt(reqs[i]).Sub(l.commitAt(reqs[i-1])))
		}

		gap = max(gap, l.droppedAfter.Sub(l.commitAt(reqs[len(reqs)-1])))
		if l.sessionTimeout() > 0 && gap < l.minSilenceToExpire() {
			l.silence.survivorCommit = reqs[len(reqs)-1]
			l.silence.survivorsCommitted = true
			return
		}
	}
}

// listOtherMembers are the ids of the members beside this one in the last listing.
func (l *loss) listOtherMembers() []string {
	if l.lastListing < 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(l.history.listings[l.lastListing].IDs), func(id string) bool { return id == l.member.ID })
}

// leftAfterJoining says that it never committed, and was out sooner after a rebalance than its session can expire.
func (l *loss) leftAfterJoining() bool {
	at := l.assignedAt()
	return l.history.isClassic() && l.silence.commit < 0 && !at.IsZero() && l.droppedBy.Sub(at) < min(l.minSilenceToExpire(), l.rebalanceTimeout()-pollSlack)
}

// leftRightAfterCommit says that the member was dropped sooner after its last commit than
// any timeout allows, so that it must have left or been removed.
func (l *loss) leftRightAfterCommit() bool {
	return l.silence.known && l.sessionTimeout() > 0 && l.silence.longest < l.minSilenceToExpire()
}

// leftBetweenCommits says that its next commit wasn't due yet, so that its silence shows nothing. Of a member that commits less often
// than its session lasts, a close and an eviction then look alike, unless LeaveGroup requests were counted.
func (l *loss) leftBetweenCommits() bool {
	return l.silence.known && l.silence.longest <= l.silence.commitInterval && !l.sentNoLeave() && !l.usedOldID()
}

// missedCommits reports whether the member was silent for more than three of its commit intervals while it had
// records to commit.
func (l *loss) missedCommits() bool {
	return l.silence.known && !l.silence.idle && l.silence.commitInterval > 0 && l.silence.shortest > 3*l.silence.commitInterval
}

// hasReliableSilence reports whether the member's silence can be compared with its timeouts: it missed commits,
// and no slow survivor delayed the record of its drop.
func (l *loss) hasReliableSilence() bool {
	return l.sessionTimeout() > 0 && l.missedCommits() && (l.silence.rejoinTime == 0 || l.silence.survivorsCommitted)
}

// detectionDelay is how much longer than the timer a silence usually is: the last commit is up to an
// interval old, and the survivors learn of the rebalance at their next heartbeat.
func (l *loss) detectionDelay() time.Duration {
	return l.silence.commitInterval + min(l.heartbeatInterval(), defaultHeartbeat) + clockSkew
}

// outlivedSession reports whether the member was silent for so much longer than its session timeout that its
// heartbeats must have gone on. Without a known commit interval that takes two session timeouts.
func (l *loss) outlivedSession() bool {
	if l.sessionTimeout() == 0 || !l.silence.known || l.silence.idle {
		return false
	}
	if l.silence.commitInterval == 0 {
		return l.silence.shortest > 2*l.sessionTimeout()+l.heartbeatInterval()
	}
	return l.missedCommits() && l.silence.shortest > l.sessionTimeout()+l.silence.commitInterval+l.heartbeatInterval()
}

// isLongGone reports whether the member has been gone for longer than a pause explains: two session timeouts,
// and half as long again as its last absence.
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

// exactWithin allows for the watcher's 10 s, and for records that follow the survivors' rejoin.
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

// A member's timeouts, as far as a source shows them. 0 = not known.

// defaultSession is session.timeout.ms of a classic client since Kafka 3.0 (KIP-735),
// and the broker's group.consumer.session.timeout.ms (KIP-848).
const defaultSession = 45 * time.Second

// defaultHeartbeat is heartbeat.interval.ms of a classic client that does not set
// it, defaultGroupBeat the broker's group.consumer.heartbeat.interval.ms (KIP-848).
const (
	defaultHeartbeat = 3 * time.Second
	defaultGroupBeat = 5 * time.Second
)

func millis(n int32) time.Duration { return time.Duration(max(0, n)) * time.Millisecond }

// sessionTimeout is how long the coordinator waits for a heartbeat.
func (l *loss) sessionTimeout() time.Duration { return millis(l.member.SessionTimeoutMS) }

// rebalanceTimeout is how long the coordinator waits for the member to rejoin. Java and librdkafka set it to
// max.poll.interval.ms.
func (l *loss) rebalanceTimeout() time.Duration { return millis(l.member.RebalanceTimeoutMS) }

// heartbeatInterval is the heartbeat interval that the rules reckon with: what a KIP-848
// group is set to, else a third of the session timeout, which clients are told not to
// go above (KIP-62).
func (l *loss) heartbeatInterval() time.Duration {
	if n := l.configuredHeartbeat(); n > 0 {
		return n
	}
	return l.sessionTimeout() / 3
}

// configuredHeartbeat is the heartbeat interval where a source shows it: that of a KIP-848
// group is a setting, a classic client's is in no record.
func (l *loss) configuredHeartbeat() time.Duration {
	if l.history.isClassic() {
		return 0
	}
	if n := millis(l.history.serverSetting("consumer.heartbeat.interval.ms")); n < l.sessionTimeout() {
		return n
	}
	return 0
}

// defaultHeartbeatInterval is the default of the group's protocol.
func (l *loss) defaultHeartbeatInterval() time.Duration {
	if l.history.isClassic() {
		return defaultHeartbeat
	}
	return defaultGroupBeat
}

// longestHeartbeat returns the longest heartbeat interval to reckon with, and where that is from: the setting if
// one shows it, else a third of the session timeout (KIP-62) but at least the clients' default.
func (l *loss) longestHeartbeat() (time.Duration, string) {
	third := l.sessionTimeout() / 3
	switch n := l.configuredHeartbeat(); {
	case n > 0:
		return n, "the setting of the group or its broker"
	case l.history.isClassic() && third < defaultHeartbeat && l.sessionTimeout() > defaultHeartbeat:
		return defaultHeartbeat, "assumed: the clients' default"
	default:
		return third, "assumed: at most a third of the session, and " + say.Seconds(l.defaultHeartbeatInterval()) + " by default"
	}
}

// minSilenceToExpire is the shortest silence that lets a session run out: the
// session timeout less one heartbeat interval.
func (l *loss) minSilenceToExpire() time.Duration { return l.sessionTimeout() - l.heartbeatInterval() }

// silenceSureToExpire is the pause that surely expires the session, with the configured or the default heartbeat
// interval: 42 s of 45 s.
func (l *loss) silenceSureToExpire() time.Duration {
	if n := l.configuredHeartbeat(); n > 0 {
		return l.sessionTimeout() - n
	}
	return l.sessionTimeout() - min(l.heartbeatInterval(), l.defaultHeartbeatInterval())
}

// syncSlack is how much later than its rebalance timeout a pending member can
// be dropped: the coordinator's timer (measured 0.02 s).
const syncSlack = time.Second

// pollSlack covers the time between a poll and the commit that it sends.
const pollSlack = 500 * time.Millisecond

// defaultRebalance is the rebalance timeout of franz-go, Sarama and Connect.
const defaultRebalance = 60 * time.Second

// wasSilentForSession reports whether the member was dropped about one session timeout after its last commit.
// Unlike matchesSession it also holds for a session of only two commit intervals.
func (l *loss) wasSilentForSession() bool {
	return l.sessionTimeout() > 0 && l.silence.known && !l.silence.idle && l.silence.commitInterval > 0 && l.silence.commitInterval < l.sessionTimeout() &&
		l.silence.longest >= l.silenceSureToExpire()-clockSkew && l.silence.longest <= l.sessionTimeout()+l.detectionDelay()
}

// timeWithoutProgress is how long the member kept committing the same offsets before it was dropped.
func (l *loss) timeWithoutProgress() time.Duration {
	moved := l.history.commits.FindLastMove(l.member.ID, l.droppedBy)
	return max(0, l.silence.lastCommit.Sub(moved))
}
