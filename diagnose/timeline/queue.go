package timeline

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A client works through what it has fetched from one partition, up to 1 MB, before it turns to the next. So with a
// backlog, its other partitions rest although nothing hangs: they are queued. A consumer that keeps up anywhere fetches
// from all of its partitions, and has no such excuse.

// markQueued finds the partitions that wait for their turn.
func (t *Timeline) markQueued(partitions []Partition) {
	isBusy := t.findBusyOwners(partitions)
	keptUp := keptUpCache{}

	for i, partition := range partitions {
		// A partition's turn can't have come before its owner first fetched. This changes only the loop's copy.
		if !partition.RestingSince.IsZero() {
			joined, _ := t.FindFirstListed(partition.Owner)
			partition.RestingSince = Later(partition.RestingSince, joined)
		}

		ownerIsOccupied := isBusy[partition.Owner] || partition.ownerWorksElsewhere(keptUp, t.now)
		partitions[i].Queued = ownerIsOccupied && !t.hasOutwaitedQueue(partitions[i]) && !partition.missedItsTurn(t.now)
	}
}

// findBusyOwners tells, for each member that has lately moved offsets, whether all of those partitions have a backlog.
func (t *Timeline) findBusyOwners(partitions []Partition) map[string]bool {
	isBusy := map[string]bool{}

	for _, partition := range partitions {
		// An owner that was far behind at its last commit polls full batches, which take longer.
		lately := partition.StallTimeout() / 2
		if !partition.Arrived.IsZero() && partition.Still.Sub(partition.Arrived) >= lately {
			lately = partition.StallTimeout()
		}

		if partition.Owner == "" || t.now.Sub(t.findLastMove(partition)) >= lately {
			continue
		}

		// Without a pace, little lag may just be the end of a backlog, and shows nothing either way.
		_, isDecided := isBusy[partition.Owner]
		hasBacklog := partition.hasBacklog(t.now)
		switch {
		case hasBacklog && !isDecided:
			isBusy[partition.Owner] = true
		case !hasBacklog && partition.Out.Known():
			isBusy[partition.Owner] = false
		}
	}

	return isBusy
}

// ownerWorksElsewhere reports whether the owner has lately moved another offset, and has or just had a backlog there.
func (p Partition) ownerWorksElsewhere(keptUp keptUpCache, now time.Time) bool {
	if now.Sub(p.RestingSince) <= MinStallTimeout/2 || keptUp.ownerKeepsUp(p, now) {
		return false
	}

	return slices.ContainsFunc(p.listOwnersMoves(SmoothPause), func(other *Partition) bool {
		return now.Sub(other.Still) < other.StallTimeout()
	})
}

// keptUpCache has what [areKeptUpWith] said of an owner's last moves, by the oldest of them.
type keptUpCache map[*Partition]bool

// ownerKeepsUp reports whether the owner of a resting partition keeps up with its others. Such a consumer fetches
// from all of them.
func (c keptUpCache) ownerKeepsUp(resting Partition, now time.Time) bool {
	moves := resting.listOwnersMoves(MinStallTimeout / 2)
	if len(moves) == 0 {
		return false
	}

	oldest := moves[len(moves)-1]
	if _, known := c[oldest]; !known {
		c[oldest] = areKeptUpWith(moves, now)
	}

	return c[oldest]
}

// areKeptUpWith reports whether some partitions have lately been read as they were written.
func areKeptUpWith(partitions []*Partition, now time.Time) bool {
	// Both are sums over the partitions: the lag that keeping up leaves, and the lag at each recent moment.
	usualLag := float64(1 + MarkerLag)
	lagByTime := map[time.Time]float64{}

	for _, other := range partitions {
		usualWait := SmoothPause + min(other.Pause, sampleInterval)
		usualLag += other.findUsualArrival() * usualWait.Minutes()

		lagByTime[now] += float64(other.Waiting())
		for _, commit := range other.Commits {
			i := slices.IndexFunc(other.Ends, func(end diagnose.Sample) bool { return end.T.Equal(commit.T) })
			if i >= 0 && other.isRecentLag(other.Ends[i], now) {
				lagByTime[commit.T] += other.Ends[i].V - commit.V
			}
		}
	}

	lags := slices.Collect(maps.Values(lagByTime))
	return len(lags) > 0 && slices.Max(lags) <= usualLag
}

// isRecentLag reports whether the lag at a sample of the log's end says how the owner is doing now.
func (p Partition) isRecentLag(end diagnose.Sample, now time.Time) bool {
	if p.EndsObserved && now.Sub(end.T) <= MinStallTimeout {
		return true
	}

	// An older sample does while an owner with long batches has read nothing newer. It has only just worked that
	// backlog off, and the next partition's turn began then. An owner that commits every few seconds would show that
	// turn at once.
	hasReadNothingNewer := !p.isMisdated() && float64(p.Committed) <= end.V && end.T.Before(p.Still)
	hasLongBatches := p.Pause > SmoothPause

	return hasReadNothingNewer && hasLongBatches && now.Sub(p.Still) <= MinStallTimeout
}

// findUsualArrival returns the records that come a minute, and at most as many as are read. Where the records'
// timestamps are wrong, what is read stands in.
func (p Partition) findUsualArrival() float64 {
	switch {
	case p.In.PerMinute == 0 && !p.EndsObserved:
		return p.Out.PerMinute
	case !p.Out.Known():
		return p.In.PerMinute
	default:
		return min(p.In.PerMinute, p.Out.PerMinute)
	}
}

// missedItsTurn reports whether the owner has worked through a whole fetch from this partition's leader without it.
// Three moves show that: a sibling on the same leader was read beyond where it ended when this partition came to rest,
// then a third partition was read, and then the sibling again.
func (p Partition) missedItsTurn(now time.Time) bool {
	if p.RestingSince.IsZero() || now.Sub(p.RestingSince) < MinStallTimeout/2 {
		return false
	}

	commitsTo := p.timeline.index.commitsTo

	for _, sibling := range p.listOwnersMoves(0) {
		commits := commitsTo[sibling.TopicPartition]
		if sibling.Leader != p.Leader || len(commits) == 0 {
			continue
		}

		endAtRest := sibling.findHighestEnd(p.RestingSince.Add(SmoothPause), now)
		beyondEnd := slices.IndexFunc(commits, func(commit diagnose.Commit) bool {
			return commit.Offset > endAtRest && commit.At.After(p.RestingSince)
		})
		if beyondEnd < 0 {
			continue
		}

		for _, third := range p.timeline.index.byOwner[p.Owner] {
			if third != sibling && hasMovedBetween(commitsTo[third.TopicPartition], commits[beyondEnd].At, sibling.Still) {
				return true
			}
		}
	}

	return false
}

// findHighestEnd returns where the log ended at a moment, at most. It counts back from the next sample at the lower of
// the rates before and after that sample, since a burst may have come just before the moment.
func (p Partition) findHighestEnd(at, now time.Time) int64 {
	i := slices.IndexFunc(p.Ends, func(end diagnose.Sample) bool { return !end.T.Before(at) })
	if i < 0 || p.isMisdated() {
		return p.End
	}

	next := p.Ends[i]
	if i == 0 || !now.After(next.T) {
		return int64(next.V)
	}

	previous := p.Ends[i-1]
	rateBefore := (next.V - previous.V) / next.T.Sub(previous.T).Seconds()
	rateAfter := (float64(p.End) - next.V) / now.Sub(next.T).Seconds()

	return int64(next.V - min(rateBefore, rateAfter)*next.T.Sub(at).Seconds())
}

// hasMovedBetween reports whether a partition's offset changed from one commit to the next, both in [from, to).
func hasMovedBetween(commits []diagnose.Commit, from, to time.Time) bool {
	previousOffset := int64(-1)

	for _, commit := range commits {
		if commit.At.Before(from) || !commit.At.Before(to) {
			continue
		}

		if previousOffset >= 0 && commit.Offset != previousOffset {
			return true
		}
		previousOffset = commit.Offset
	}

	return false
}

// HasLongQueue reports whether a partition would have stalled, if its consumer didn't work off another.
func (t *Timeline) HasLongQueue() bool {
	return slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.isLongQueued(t.now) })
}

// HasDoubtfulQueue reports whether partitions have waited long for their turn, and no larger backlog that shrinks
// explains that.
func (t *Timeline) HasDoubtfulQueue() bool {
	var queuedLag int64
	for _, partition := range t.Partitions {
		if partition.isLongQueued(t.now) {
			queuedLag += partition.SumAlikeLag()
		}
	}

	lag := t.CountUnread()
	isMostOfLag := 2*queuedLag > lag

	return queuedLag > 0 && (isMostOfLag || !t.CatchesUp())
}

// isLongQueued reports whether the partition has waited for its turn for as long as its stall timeout.
func (p Partition) isLongQueued(now time.Time) bool {
	return p.Queued && !p.RestingSince.IsZero() && now.Sub(p.RestingSince) >= p.StallTimeout()
}

// FindStop returns when a resting partition's owner stopped. That may be after the partition came to rest: it only
// waited for its turn while the owner worked on an older backlog in another partition, which now rests too.
func (t *Timeline) FindStop(partition Partition) time.Time {
	for _, other := range partition.listOwnersMoves(SmoothPause) {
		hadBacklog := !other.Arrived.IsZero() && other.Arrived.Sub(partition.RestingSince) < SmoothPause
		if hadBacklog && other.Resting() {
			return other.Still
		}
	}

	return partition.RestingSince
}
