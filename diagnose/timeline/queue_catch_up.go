package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A queued partition looks just like a blocked one until its turn comes. While the group's lag falls, the partition is
// taken to be only behind, but not for as long as a backlog of hours would take.

// LongestQueue is how long a partition may wait for its turn under one owner.
const LongestQueue = 15 * time.Minute

// trendSpans are the times over which samples show what a group does now. The short one shows a fix soon after a restart,
// and the long one bridges a batch.
var trendSpans = []time.Duration{time.Minute, 3 * time.Minute}

// WaitsInCatchUp reports whether the partition waits for its turn while the group works its lag off.
func (p Partition) WaitsInCatchUp() bool { return p.AwaitsTurn() && p.timeline.worksLagOff() }

// isLeftBehind reports whether the owner of a partition at rest goes on committing its other partitions, and has read
// them to their ends. No backlog is then ahead of this one, even if the group's lag falls, as it does at each rare commit.
func (p Partition) isLeftBehind() bool {
	wasReadToEnd := func(other *Partition) bool {
		return other.hasDatedLag() && !other.Still.IsZero() && other.Still.Sub(other.Arrived) <= SmoothPause
	}
	mayBeAhead := func(other *Partition) bool {
		return other.TopicPartition != p.TopicPartition && other.Lag > 0 && !wasReadToEnd(other)
	}

	hasMovedOn := slices.ContainsFunc(p.listOwnersMoves(MinStallTimeout/2), wasReadToEnd)

	return hasMovedOn && !slices.ContainsFunc(p.timeline.index.byOwner[p.Owner], mayBeAhead)
}

// LagFalls reports whether the group has less lag than a minute ago, or than three minutes ago.
func (t *Timeline) LagFalls() bool {
	group := withComparableLag(t.group)
	last, isSampled := diagnose.LastLag(group)
	if !isSampled || t.now.Sub(last.At) > MinStallTimeout {
		return false
	}

	hasFallenOver := func(span time.Duration) bool {
		earlier := diagnose.FindLag(group, last.At.Add(-span))
		return areContinuous(earlier, last) && earlier.Total > last.Total && earlier.CommittedTotal < last.CommittedTotal
	}

	return slices.ContainsFunc(trendSpans, hasFallenOver)
}

// hasOutwaitedQueue reports whether a partition has rested for LongestQueue since its owner joined.
func (t *Timeline) hasOutwaitedQueue(partition Partition) bool {
	return partition.hasRestedFor(LongestQueue) && !t.hasJoinedWithin(partition.Owner, LongestQueue)
}

// hasJoinedWithin reports whether the records or the snapshots show that a member has joined in the last span.
func (t *Timeline) hasJoinedWithin(id string, span time.Duration) bool {
	var joined time.Time
	if at, isExact := t.FindFirstListed(id); isExact {
		joined = at
	}

	snapshots := t.Membership.snapshots
	if first := slices.IndexFunc(snapshots, func(snapshot Listing) bool { return snapshot.Has(id) }); first > 0 {
		joined = EarliestKnown(joined, snapshots[first].From)
	}

	return t.now.Sub(joined) < span
}

// MovesUndated reports whether the offset of a backlog has just moved, although no commit dates that. Without
// __consumer_offsets only the watcher dates an offset, and only if its last sample had the same one. So the answer holds
// only in a group of which the watcher has dated another partition.
func (p Partition) MovesUndated() bool {
	isUndated := p.Still.IsZero() && p.Committed >= 0 && p.timeline.group.Progress.Since.IsZero()
	return isUndated && p.hasBacklog(p.timeline.now)
}

// findLastMove returns when a partition's offset last moved, zero if that is unknown. The group's lag must bear an
// undated move out, once a new owner has had the time to lower it.
func (t *Timeline) findLastMove(partition Partition) time.Time {
	if partition.MovesUndated() && (t.lagFalls() || t.hasJoinedWithin(partition.Owner, MinStallTimeout)) {
		return t.now
	}

	return partition.Still
}
