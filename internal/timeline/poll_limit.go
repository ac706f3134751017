package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// Whoever sets max.poll.interval.ms says how long a batch may take, and Kafka holds the consumer to that.

const (
	// defaultPollLimit says nothing about a consumer's batches, as nobody chose it.
	defaultPollLimit = 5 * time.Minute
	// longestPollLimit is the longest that is taken at its word. A longer one mostly turns the timer off, and a
	// hang would go unreported for that long. A group with longer batches needs a max_lag.
	longestPollLimit = 15 * time.Minute
)

// markDeclaredBatches gives a resting partition the poll limit that its owner chose, if that owner may be in one batch.
func markDeclaredBatches(partitions []Partition, group *diagnose.Group) {
	for i, partition := range partitions {
		if partition.WaitingSince.IsZero() || partition.Owner == "" {
			continue
		}

		// A consumer sends its poll limit as its rebalance timeout.
		owner, _ := history.FindMember(group, partition.Owner)
		limit := time.Duration(owner.RebalanceTimeoutMS) * time.Millisecond
		if limit <= MinStallTimeout || limit == defaultPollLimit || limit > longestPollLimit {
			continue
		}

		// Records that have outlasted an earlier owner are no slow batch.
		joined, _ := history.FindJoin(group, partition.Owner)
		outlastedEarlierOwner := joined.Sub(partition.WaitingSince) > SmoothPause

		if !outlastedEarlierOwner && !partition.hasOwnerPolledSinceRest(partitions) {
			partitions[i].DeclaredBatch = limit
		}
	}
}

// hasOwnerPolledSinceRest reports whether the owner has committed anywhere since the partition came to rest.
func (p Partition) hasOwnerPolledSinceRest(partitions []Partition) bool {
	return slices.ContainsFunc(partitions, func(other Partition) bool {
		return other.Owner == p.Owner && latest(other.Still, other.CommitAt).Sub(p.RestingSince) > SmoothPause
	})
}

// OutlastsUsualBatch reports whether the partition has rested for half of the poll limit that its owner chose, and for
// its stall timeout. Such a limit leaves a margin, so the batch is unusually long by then.
func (p Partition) OutlastsUsualBatch() bool {
	return p.DeclaredBatch > 0 && p.Stalled() && p.timeline.now.Sub(p.WaitingSince) >= max(p.DeclaredBatch/2, LongestBatch)
}
