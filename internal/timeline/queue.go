package timeline

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// markQueued finds partitions that wait their turn. Clients work through what they fetched
// from one partition, up to 1 MB, before the next. A consumer that keeps up anywhere
// fetches from all of its partitions, so it has no such excuse.
func markQueued(all []Partition, g *diagnose.Group, now time.Time) {
	busy := map[string]bool{}
	for _, p := range all {
		recent := p.Patience() / 2
		if !p.Arrived.IsZero() && p.Still.Sub(p.Arrived) >= recent {
			recent = p.Patience() // it was far behind at its last commit, so it polls full batches
		}

		// Without a pace, little lag may just be the end of a backlog.
		if p.Owner != "" && now.Sub(p.Still) < recent && (p.Out.Known() || p.hasBacklog(now)) {
			was, seen := busy[p.Owner]
			busy[p.Owner] = (was || !seen) && p.hasBacklog(now)
		}
	}

	for i, p := range all {
		if !p.Rests.IsZero() { // its turn can't have come before its owner first fetched
			joined, _ := history.FindJoin(g, p.Owner)
			p.Rests = latest(p.Rests, joined)
		}
		all[i].Queued = (busy[p.Owner] || p.ownerWorksElsewhere(all, now)) && !p.missedItsTurn(all, g.History.Commits, now)
	}
}

// missedItsTurn says that its owner has worked through a whole fetch from its leader without it: another
// partition there was read beyond the moment that this one began to rest, then a third, then that one again.
func (p Partition) missedItsTurn(all []Partition, commits []diagnose.Commit, now time.Time) bool {
	if p.Rests.IsZero() || now.Sub(p.Rests) < MinPatience/2 {
		return false
	}

	return slices.ContainsFunc(all, func(x Partition) bool {
		if x.Owner != p.Owner || x.Leader != p.Leader || !x.Still.After(p.Rests) {
			return false
		}

		endThen := x.findHighestEnd(p.Rests.Add(SmoothPause), now)
		i := slices.IndexFunc(commits, func(c diagnose.Commit) bool {
			return c.TopicPartition == x.TopicPartition && c.Offset > endThen && c.At.After(p.Rests)
		})

		return i >= 0 && slices.ContainsFunc(all, func(third Partition) bool {
			return third.Owner == p.Owner && third.TopicPartition != x.TopicPartition && movedBetween(commits, third.TopicPartition, commits[i].At, x.Still)
		})
	})
}

// findHighestEnd returns where the log ended at a moment, at most. It counts back from the next sample at the lower of the
// rates before and after that one, since a burst may have come just before the moment.
func (p Partition) findHighestEnd(at, now time.Time) int64 {
	i := slices.IndexFunc(p.Ends, func(e diagnose.Sample) bool { return !e.T.Before(at) })
	if i < 0 || p.misdated() {
		return p.End
	}

	next := p.Ends[i]
	if i == 0 || !now.After(next.T) {
		return int64(next.V)
	}

	before := (next.V - p.Ends[i-1].V) / next.T.Sub(p.Ends[i-1].T).Seconds()
	after := (float64(p.End) - next.V) / now.Sub(next.T).Seconds()

	return int64(next.V - min(before, after)*next.T.Sub(at).Seconds())
}

// movedBetween says that a partition's offset changed from one commit to the next, both within a span.
func movedBetween(commits []diagnose.Commit, of diagnose.TopicPartition, from, to time.Time) bool {
	offset := int64(-1)
	for _, c := range commits {
		if c.TopicPartition != of || c.At.Before(from) || !c.At.Before(to) {
			continue
		}
		if offset >= 0 && c.Offset != offset {
			return true
		}

		offset = c.Offset
	}

	return false
}

// HasLongQueue says that a partition would have stalled, if its consumer didn't work off another.
func (t *Timeline) HasLongQueue() bool {
	return slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.isLongQueued(t.now) })
}

// ownerWorksElsewhere reports whether its owner has lately moved another offset, with a backlog before it or behind it.
func (p Partition) ownerWorksElsewhere(all []Partition, now time.Time) bool {
	return now.Sub(p.Rests) > MinPatience/2 && !p.ownerKeepsUp(all, now) && slices.ContainsFunc(all, func(x Partition) bool {
		return p.isOwnersOtherMove(x, SmoothPause) && now.Sub(x.Still) < x.Patience()
	})
}

// ownerKeepsUp reports whether its owner has lately read its other partitions as they were written. Such a consumer
// fetches from all of them.
func (p Partition) ownerKeepsUp(all []Partition, now time.Time) bool {
	level := float64(1 + MarkerLag)
	lags := map[time.Time]float64{}
	for _, x := range all {
		if !p.isOwnersOtherMove(x, MinPatience/2) {
			continue
		}

		level += x.findUsualArrival() * (SmoothPause + min(x.Pause, sampleInterval)).Minutes()
		lags[now] += float64(x.Waiting())
		for _, c := range x.Commits {
			i := slices.IndexFunc(x.Ends, func(e diagnose.Sample) bool { return e.T.Equal(c.T) })
			if i >= 0 && x.isRecentLag(x.Ends[i], now) {
				lags[c.T] += x.Ends[i].V - c.V
			}
		}
	}

	return len(lags) > 0 && slices.Max(slices.Collect(maps.Values(lags))) <= level
}

// isRecentLag reports whether the lag at a sample of the log's end says how the owner is doing. An older one does while
// an owner with long batches has read nothing newer: it has only just worked that backlog off, and the next partition's
// turn began then. One that commits every few seconds would show that turn at once.
func (p Partition) isRecentLag(end diagnose.Sample, now time.Time) bool {
	if p.EndsObserved && now.Sub(end.T) <= MinPatience {
		return true
	}

	hasReadNothingNewer := !p.misdated() && float64(p.Committed) <= end.V && end.T.Before(p.Still)
	return hasReadNothingNewer && p.Pause > SmoothPause && now.Sub(p.Still) <= MinPatience
}

// isOwnersOtherMove reports whether its owner has moved x, at least some time after this partition came to rest.
func (p Partition) isOwnersOtherMove(x Partition, after time.Duration) bool {
	return p.Owner != "" && x.Owner == p.Owner && !p.Rests.IsZero() && x.Still.Sub(p.Rests) > after
}

// findUsualArrival returns the records a minute. Where their timestamps are wrong, what is read stands in.
func (p Partition) findUsualArrival() float64 {
	if p.In.PerMinute == 0 && !p.EndsObserved {
		return p.Out.PerMinute
	}
	if !p.Out.Known() {
		return p.In.PerMinute
	}
	return min(p.In.PerMinute, p.Out.PerMinute)
}

// HasDoubtfulQueue reports whether partitions have waited long for their turn, and no larger backlog that shrinks explains that.
func (t *Timeline) HasDoubtfulQueue() bool {
	var queued int64
	for _, p := range t.Partitions {
		if p.isLongQueued(t.now) {
			queued += p.Lag
		}
	}

	lag, _ := t.CountLag()
	return queued > 0 && (2*queued > lag || !t.CatchesUp())
}

func (p Partition) isLongQueued(now time.Time) bool {
	return p.Queued && !p.Rests.IsZero() && now.Sub(p.Rests) >= p.Patience()
}

// FindStop returns when a resting partition's owner stopped. Until it last moved another that has stalled since, with a
// backlog from before this one's rest, this one only waited for its turn.
func (t *Timeline) FindStop(p Partition) time.Time {
	stopped := p.Rests
	for _, x := range t.Partitions {
		hadBacklog := !x.Arrived.IsZero() && x.Arrived.Sub(p.Rests) < SmoothPause
		if p.isOwnersOtherMove(x, SmoothPause) && hadBacklog && x.Resting() {
			stopped = latest(stopped, x.Still)
		}
	}

	return stopped
}
