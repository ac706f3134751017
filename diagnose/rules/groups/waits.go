package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// stillness measures the standstill before the record that dropped the member.
func (l *loss) stillness() standstill {
	if l.rec < 1 || !l.s.classic() {
		return standstill{}
	}
	end := settledAt(l.s.g.History, l.rec)
	x := standstill{}
	for _, m := range l.s.change(l.rec).stayed {
		if len(m.Partitions) == 0 {
			continue // it commits nothing
		}
		// A slow survivor commits right before it rejoins, so every instant counts.
		reqs := l.s.requests(m.ID, time.Time{}, end.Add(-time.Nanosecond))
		if len(reqs) < minRhythm {
			return standstill{}
		}
		x.rhythm = max(x.rhythm, l.longestGap(reqs, time.Time{}))
		x.since = facts.Latest(x.since, l.commitAt(reqs[len(reqs)-1]))
	}
	x.length = end.Sub(x.since)
	x.known = !x.since.IsZero() && x.length > 3*x.rhythm
	return x
}

// lastWords is how long after a rebalance began its members may commit: up to the
// next heartbeat, which tells them, and the poll and commit after it.
func (l *loss) lastWords() time.Duration {
	return l.heartbeat() + max(l.still.rhythm, l.sil.rhythm) + pollSlack
}

// heldByRecords says that the member worked until the others stopped, and that
// they stood still for its rebalance timeout, longer than its session lasts.
func (l *loss) heldByRecords() bool {
	x, reb := l.still, l.rebalance()
	if !x.known || !l.sil.known || reb == 0 || l.session() == 0 {
		return false
	}
	stoppedWithOthers := x.since.Sub(l.sil.last) <= l.lastWords()
	lastedRebalanceTimeout := x.length >= reb-l.lastWords() && x.length <= reb+x.rhythm+syncSlack
	return stoppedWithOthers && lastedRebalanceTimeout && x.length > l.session()+l.lastWords()
}

// rebalanceFirst says that the rebalance began before the member's session can
// have run out: somebody else joined with it, or heartbeats were answered with
// REBALANCE_IN_PROGRESS by then. A rebalance that its own loss began is later.
func (l *loss) rebalanceFirst() bool {
	if l.rec < 1 {
		return false
	}
	before := idSet(l.s.g.History.Records[l.rec-1].Members)
	for _, m := range l.s.g.History.Records[l.rec].Members {
		if !before[m.ID] && !sameClient(l.m, m) {
			return true
		}
	}
	b := l.s.coordinator()
	if b == nil || l.s.busyErrors {
		return false
	}
	return slices.ContainsFunc(b.Counter(diagnose.SignalHeartbeat27).Steps, func(s facts.Step) bool {
		return !s.From.Before(l.sil.last) && !s.At.After(l.sil.last.Add(l.silentAtLeast()))
	})
}
