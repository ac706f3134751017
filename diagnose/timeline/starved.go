package timeline

import (
	"slices"
	"time"
)

// A group that still commits has not stalled, and may yet read next to nothing. This file tells when records have
// waited too long in such a group.

const (
	// OutageWait is how long a record may wait while next to nothing is read.
	OutageWait = 5 * time.Minute
	// warningWait is OutageWait less the minute that an alert takes, so that people have heard of an outage when it
	// is one.
	warningWait = OutageWait - time.Minute
	// starvedShare is the share of both the arrivals and the earlier pace under which reads are next to nothing.
	starvedShare = 0.1
)

// ListStarved returns the partitions whose oldest record has waited too long, although their consumers commit. Since it
// came, the partition or the whole group has read under a tenth of both its arrivals and its earlier pace.
func (t *Timeline) ListStarved() (starved []Partition) {
	flows, groupFlow := t.measureFlows()
	earlierPace := t.measureEarlierPace()

	for i, partition := range t.Partitions {
		flow := flows[i]
		allowed := t.allowRecordWait(partition, warningWait)

		isPaceKnown := flow.known && !partition.AwaitsPace()
		if !isPaceKnown || !t.hasRecordWaited(partition, allowed) {
			continue
		}

		// The partition's part of the group's earlier pace goes by its part of the writes.
		ownEarlierPace := earlierPace * flow.in / groupFlow.in
		readsTrickle := flow.out > 0 && flow.isStarved(ownEarlierPace)

		switch {
		case t.hasQueuedTooLong(partition, allowed),
			groupFlow.isStarved(earlierPace),
			readsTrickle && !t.CatchesUp():
			starved = append(starved, partition)
		}
	}

	return starved
}

// hasRecordWaited reports whether the oldest record of a partition that members read has waited for some time.
// Consumers that are back get one fresh start.
func (t *Timeline) hasRecordWaited(partition Partition, wait time.Duration) bool {
	isReadByMembers := partition.Owner != "" || partition.Held
	if !isReadByMembers || !partition.hasDatedLag() {
		return false
	}

	return t.now.Sub(t.AfterFreshStart(partition.Arrived)) >= wait
}

// allowRecordWait adds to a wait what a partition's delay and rare commits explain. Rare commits explain nothing if its
// owner has long since committed other partitions, and passes this one over.
func (t *Timeline) allowRecordWait(partition Partition, wait time.Duration) time.Duration {
	isPassedOver := !partition.HiddenDelay && len(partition.listOwnersMoves(MinStallTimeout)) > 0
	if isPassedOver {
		return partition.Delay + wait
	}

	return max(partition.Delay+wait, partition.LongestPause(), partition.DeclaredBatch)
}

// hasQueuedTooLong reports whether a partition waits for its turn in a group that doesn't catch up. While the lag falls the
// partition gets [LongestQueue], unless the group has slowed down: between two bursts any pace makes the lag fall.
func (t *Timeline) hasQueuedTooLong(partition Partition, allowed time.Duration) bool {
	waited := t.now.Sub(partition.WaitingSince)
	if !partition.Queued || t.Rebalancing || waited < allowed || t.CatchesUp() {
		return false
	}

	_, read := t.measurePace()
	readsUnderHalf := (read > 0 && read < t.measureEarlierPace()/2) || t.hasSlowedDown()
	return !t.lagFalls() || (readsUnderHalf && waited >= OutageWait)
}

// IsOverdue reports whether nothing of a partition was read for almost OutageWait, or a record has waited for that long
// and the group or its owner isn't catching up. A partition that waits for its turn in a catch-up isn't overdue.
func (t *Timeline) IsOverdue() bool {
	return slices.ContainsFunc(t.Partitions, t.isPartitionOverdue)
}

// isPartitionOverdue is IsOverdue for one partition.
func (t *Timeline) isPartitionOverdue(partition Partition) bool {
	isLeftBehind := partition.isLeftBehind()
	if partition.Lag <= 0 || (partition.WaitsInCatchUp() && !isLeftBehind) {
		return false
	}

	hasWaited := func(since time.Time, wait time.Duration) bool {
		return !since.IsZero() && t.now.Sub(since) >= t.allowRecordWait(partition, wait)
	}

	unreadSince := Earlier(partition.WaitingSince, Later(partition.Still, partition.Arrived))
	if hasWaited(unreadSince, warningWait) && !partition.LagMayBeMarkers() {
		return true
	}

	if !hasWaited(partition.Arrived, OutageWait) {
		return false
	}

	pace := t.paces()[partition.Owner]
	return pace.in > pace.out || !t.CatchesUp() || isLeftBehind
}

// flow is the records a minute that were written and read.
type flow struct {
	in, out float64
	known   bool
}

// isStarved reports whether reads are next to nothing, against both the writes and an earlier pace.
func (f flow) isStarved(earlierPace float64) bool { return f.out < starvedShare*min(f.in, earlierPace) }

// measureFlows returns the flow of each partition in the last OutageWait, and their sum.
func (t *Timeline) measureFlows() (flows []flow, sum flow) {
	for _, partition := range t.Partitions {
		measured := partition.measureFlow(t.now)
		flows = append(flows, measured)

		sum.in += partition.Scale(measured.in)
		sum.out += partition.Scale(measured.out)
		sum.known = true
	}

	// Without the offsets topic no partition's commits have a past. The watcher's samples still show the group's flow.
	if t.group.Progress.Since.IsZero() {
		total, _ := t.SumLag()
		sum = total.measureFlow(t.now)

		for i := range flows {
			flows[i].known = sum.known
		}
	}

	return flows, sum
}

func (p Partition) measureFlow(now time.Time) flow {
	written := p.ArrivalOver(OutageWait, now)
	read := measureRate(p.Commits, p.Committed, now, OutageWait)
	if p.Dropped || !written.Known() || !read.Known() {
		return flow{}
	}

	measured := flow{in: written.PerMinute, out: read.PerMinute, known: true}

	// The unread records may have come at once, just before the span. They count as spread over their wait.
	if age := now.Sub(p.Arrived); p.Lag > 0 && age >= OutageWait {
		measured.in = max(measured.in, float64(p.Lag)/age.Minutes())
	}

	return measured
}
