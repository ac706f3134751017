package timeline

import (
	"slices"
	"time"
)

// Retry topics hold their records on purpose.

// hiddenDelayTimeout is how long records may wait for a delay that isn't known. Longer delays exist,
// so what waits beyond it is reported, and wakes nobody.
const hiddenDelayTimeout = time.Hour + MinStallTimeout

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
		ownerStalls := slices.ContainsFunc(partitions, func(other Partition) bool {
			return other.Owner == partition.Owner && !other.HiddenDelay && other.Stalled()
		})

		if isPastMaxLag || ownerStalls {
			partitions[i].HiddenDelay = false
		}
	}
}
