package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// measureStandstill measures the standstill before the record that dropped the member.
func (l *loss) measureStandstill() standstill {
	if l.record < 1 || !l.history.isClassic() {
		return standstill{}
	}

	end := l.dropRecord().From
	x := standstill{}
	for _, m := range l.history.compareRecords(l.record).stayed {
		if len(m.Partitions) == 0 {
			continue // it commits nothing
		}

		// A slow survivor commits right before it rejoins, so every instant counts.
		reqs := l.history.listCommitRequests(m.ID, time.Time{}, end.Add(-time.Nanosecond))
		if len(reqs) < minCommitRequests {
			return standstill{}
		}

		x.commitInterval = max(x.commitInterval, l.longestCommitInterval(reqs, time.Time{}))
		x.since = facts.Latest(x.since, l.commitAt(reqs[len(reqs)-1]))
	}

	x.length = end.Sub(x.since)
	x.known = !x.since.IsZero() && x.length > 3*x.commitInterval

	return x
}

// lastCommitDelay is how long after a rebalance began its members may commit: up to the
// next heartbeat, which tells them, and the poll and commit after it.
func (l *loss) lastCommitDelay() time.Duration {
	return l.heartbeatInterval() + max(l.standstill.commitInterval, l.silence.commitInterval) + pollSlack
}

// commitsShowBlockedRebalance reports whether the member committed until the others stopped, and they then
// committed nothing for its rebalance timeout, which is longer than its session timeout.
func (l *loss) commitsShowBlockedRebalance() bool {
	x, reb := l.standstill, l.rebalanceTimeout()
	if !x.known || !l.silence.known || reb == 0 || l.sessionTimeout() == 0 {
		return false
	}
	stoppedWithOthers := x.since.Sub(l.silence.lastCommit) <= l.lastCommitDelay()
	lastedRebalanceTimeout := x.length >= reb-l.lastCommitDelay() && x.length <= reb+x.commitInterval+syncSlack
	return stoppedWithOthers && lastedRebalanceTimeout && x.length > l.sessionTimeout()+l.lastCommitDelay()
}

// rebalanceBeganBeforeLoss says that the rebalance began before the member's session can
// have run out: somebody else joined with it, or heartbeats were answered with
// REBALANCE_IN_PROGRESS by then. A rebalance that its own loss began is later.
func (l *loss) rebalanceBeganBeforeLoss() bool {
	if l.record < 1 {
		return false
	}

	for _, m := range l.history.compareRecords(l.record).joined {
		if !sameClient(l.member, m) {
			return true
		}
	}

	b := l.history.coordinator()
	if b == nil || l.history.noisyErrors {
		return false
	}

	return slices.ContainsFunc(b.Counter(diagnose.SignalHeartbeat27).Steps, func(s facts.Step) bool {
		return !s.From.Before(l.silence.lastCommit) && !s.At.After(l.silence.lastCommit.Add(l.minSilenceToExpire()))
	})
}
