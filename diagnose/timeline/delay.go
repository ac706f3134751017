package timeline

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// Retry topics hold their records on purpose.

// hiddenDelayTimeout is how long records may wait for a delay that isn't known. Longer delays exist,
// so what waits beyond it is reported, and wakes nobody.
const hiddenDelayTimeout = time.Hour + MinStallTimeout

// markDelays notes which partitions are of retry topics, or of a group that was seen to hold each record.
func markDelays(partitions []Partition, group *diagnose.Group) {
	if group.Kind == diagnose.ReaderConsumer {
		return
	}

	hidesDelay := map[string]bool{}

	for i, partition := range partitions {
		if partition.Owner == "" {
			continue
		}

		if _, known := hidesDelay[partition.Topic]; !known {
			hidesDelay[partition.Topic] = clients.HidesRetryDelay(group, partition.Topic)
		}

		partitions[i].Delay = cmp.Or(clients.RetryDelay(partition.Topic), fromSeconds(group.Schedule.DelaySeconds))
		partitions[i].HiddenDelay = hidesDelay[partition.Topic]
	}
}

// AllowWait is the partition's stall timeout, made longer for a hidden delay. Such a delay only puts off a verdict, and
// proves no health.
func (p Partition) AllowWait() time.Duration {
	if p.HiddenDelay {
		return max(p.StallTimeout(), hiddenDelayTimeout)
	}
	return p.StallTimeout()
}

// ruleOutHiddenDelays takes the excuse of a hidden delay from a partition that is past the group's max_lag, or whose
// owner lets a partition without such a delay stall too.
func (t *Timeline) ruleOutHiddenDelays(partitions []Partition) {
	for i, partition := range partitions {
		if !partition.HiddenDelay || partition.RestingSince.IsZero() {
			continue
		}

		isPastMaxLag := t.MaxLag != 0 && t.now.Sub(partition.RestingSince) > t.MaxLag
		ownerStalls := slices.ContainsFunc(t.index.byOwner[partition.Owner], func(other *Partition) bool {
			return !other.HiddenDelay && other.Stalled()
		})

		if isPastMaxLag || ownerStalls {
			partitions[i].HiddenDelay = false
		}
	}
}
