package timeline

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Whoever sets max.poll.interval.ms says how long a batch may take, and Kafka holds the consumer to that.

const (
	// defaultPollLimit says nothing about a consumer's batches, as nobody chose it.
	defaultPollLimit = 5 * time.Minute
	// LongestPollLimit is the longest that is taken at its word. A longer one mostly turns the timer off, and a
	// hang would go unreported for that long. A group with longer batches needs a max_lag.
	LongestPollLimit = 15 * time.Minute
)

// markDeclaredBatches gives a resting partition the poll limit that its owner chose, if that owner may be in one batch.
func (t *Timeline) markDeclaredBatches(partitions []Partition) {
	if t.group.StoppedWith > 0 { // long batches don't begin in several groups at once
		return
	}

	// A consumer sends its poll limit as its rebalance timeout.
	limits := map[string]time.Duration{}
	record, _ := diagnose.LastRecord(t.group)

	for _, member := range record.Members {
		limits[member.ID] = time.Duration(member.RebalanceTimeoutMS) * time.Millisecond
	}

	lastCommits := map[string]time.Time{}
	for _, partition := range partitions {
		lastCommits[partition.Owner] = Later(lastCommits[partition.Owner], Later(partition.Still, partition.CommitAt))
	}

	for i, partition := range partitions {
		if partition.WaitingSince.IsZero() || partition.Owner == "" {
			continue
		}

		limit := limits[partition.Owner]
		if limit <= MinStallTimeout || limit == defaultPollLimit || limit > LongestPollLimit {
			continue
		}

		// Records that have outlasted an earlier owner are no slow batch.
		joined, _ := t.FindFirstListed(partition.Owner)
		outlastedEarlierOwner := joined.Sub(partition.WaitingSince) > SmoothPause
		hasPolledSince := lastCommits[partition.Owner].Sub(partition.RestingSince) > SmoothPause

		if !outlastedEarlierOwner && !hasPolledSince {
			partitions[i].DeclaredBatch = limit
		}
	}
}

// OutlastsUsualBatch reports whether the partition has rested for half of the poll limit that its owner chose, and for
// its stall timeout. Such a limit leaves a margin, so the batch is unusually long by then.
func (p Partition) OutlastsUsualBatch() bool {
	return p.DeclaredBatch > 0 && p.Stalled() && p.timeline.now.Sub(p.WaitingSince) >= max(p.DeclaredBatch/2, LongestBatch)
}
