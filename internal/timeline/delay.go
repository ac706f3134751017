package timeline

import (
	"slices"
	"time"
)

// Retry topics hold their records on purpose.

// hiddenDelayPatience is how long records may wait for a delay that isn't known. Longer delays exist,
// so what waits beyond it is reported, and wakes nobody.
const hiddenDelayPatience = time.Hour + MinPatience

// AllowWait is the partition's patience, with a hidden delay. That only puts off a verdict, and proves no health.
func (p Partition) AllowWait() time.Duration {
	if p.HiddenDelay {
		return max(p.Patience(), hiddenDelayPatience)
	}
	return p.Patience()
}

// ruleOutHiddenDelays takes that excuse from a partition that is past the group's max_lag, or whose owner lets an
// ordinary one stall too.
func (t *Timeline) ruleOutHiddenDelays(all []Partition) {
	for i, p := range all {
		if !p.HiddenDelay || p.Rests.IsZero() {
			continue
		}
		ownerStalls := slices.ContainsFunc(all, func(x Partition) bool { return x.Owner == p.Owner && !x.HiddenDelay && x.Stalled() })
		all[i].HiddenDelay = !ownerStalls && (t.MaxLag == 0 || t.now.Sub(p.Rests) <= t.MaxLag)
	}
}
