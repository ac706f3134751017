package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// UsualRebalance is how long a rebalance may take before it is news: a deploy's takes seconds.
const UsualRebalance = 30 * time.Second

const (
	// RepeatsWithin is how far back rebalances count as a repetition.
	RepeatsWithin = 10 * time.Minute
	// minRepeats is more than the follow-up rebalances of a cooperative assignor or of Kafka Streams.
	minRepeats = 6
	// minRepeatSpan outlasts a burst of them, as while topics are created.
	minRepeatSpan = time.Minute
)

// Repetition is a run of rebalances that have changed neither the members nor their partitions. A deploy changes the
// former and a new topic the latter, so here a client keeps asking for them.
type Repetition struct {
	Span
	Count int
}

// FindRepetition returns the rebalances that keep repeating now, as the source with most of them shows them.
func (m Membership) FindRepetition(now time.Time) (_ Repetition, found bool) {
	recorded, isRecorded := findRepetition(m.records, now)
	described, isDescribed := findRepetition(m.snapshots, now)

	if isDescribed && (!isRecorded || described.Count > recorded.Count) {
		return described, true
	}

	return recorded, isRecorded
}

// FindRecordedRepetition is [Membership.FindRepetition] for collectors, which have no timeline yet.
func FindRecordedRepetition(records []diagnose.GroupRecord, now time.Time) (_ Repetition, found bool) {
	return findRepetition(listRecords(records), now)
}

// FindDescribedRepetition is [FindRecordedRepetition] for snapshots.
func FindDescribedRepetition(snapshots []diagnose.GroupSnapshot, now time.Time) (_ Repetition, found bool) {
	listings := make([]Listing, len(snapshots))
	for i, snapshot := range snapshots {
		listings[i] = ListSnapshot(snapshot)
	}

	return findRepetition(listings, now)
}

// findRepetition goes back through the listings of one source for as long as nothing changes.
func findRepetition(listings []Listing, now time.Time) (run Repetition, found bool) {
	var settled *Listing

	for i := len(listings) - 1; i > 0; i-- {
		before, after := &listings[i-1], &listings[i]
		if after.IsSettled() {
			settled = after
		}

		keptMembers := len(after.IDs) > 0 && slices.Equal(before.IDs, after.IDs)
		if !keptMembers || now.Sub(after.At()) > RepeatsWithin {
			break
		}

		// A snapshot of a rebalance shows no partitions.
		if settled != nil && before.IsSettled() && !slices.EqualFunc(before.Members, settled.Members, holdSamePartitions) {
			break
		}

		if raisesGeneration(before, after) || beginsRebalance(before, after) {
			run.Count++
			run.From = after.At()
			if run.To.IsZero() {
				run.To = after.At()
			}
		}
	}

	keepsComing := run.Count >= minRepeats && run.To.Sub(run.From) >= minRepeatSpan
	return run, keepsComing && now.Sub(run.To) <= MinStallTimeout
}

// holdSamePartitions allows for assignors that list the partitions in any order.
func holdSamePartitions(a, b diagnose.RecordMember) bool {
	if slices.Equal(a.Partitions, b.Partitions) {
		return true
	}

	if len(a.Partitions) != len(b.Partitions) {
		return false
	}

	wasHeld := make(map[diagnose.TopicPartition]bool, len(a.Partitions))
	for _, partition := range a.Partitions {
		wasHeld[partition] = true
	}

	return !slices.ContainsFunc(b.Partitions, func(partition diagnose.TopicPartition) bool { return !wasHeld[partition] })
}

// FindRebalanceStart returns when a snapshot first showed the rebalance that goes on now. It is zero without one.
func (m Membership) FindRebalanceStart() (since time.Time) {
	for _, listed := range slices.Backward(m.Listings) {
		if listed.IsSettled() && !since.IsZero() {
			break
		}
		if !listed.IsSettled() {
			since = listed.From
		}
	}

	return since
}

// MeasureLongestRebalance returns for how long snapshots showed the longest rebalance that began after a moment.
func (m Membership) MeasureLongestRebalance(after time.Time) (longest time.Duration) {
	var since time.Time

	for _, listed := range m.Listings {
		switch {
		case listed.IsSettled():
			since = time.Time{}
		case since.IsZero():
			since = listed.From
		}

		if since.After(after) {
			longest = max(longest, listed.Until.Sub(since))
		}
	}

	return longest
}
