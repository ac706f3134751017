package coverage

import (
	"slices"
	"testing"
	"time"
)

// A bot that can't reach one broker of three misses some partitions of every group, and a third of the coordinators.
func TestMostlyLostCountsWholeGroups(t *testing.T) {
	now := time.Unix(1e9, 0)
	lost := func(n int, r Reason) []Gap {
		return slices.Repeat([]Gap{{Reason: r, Since: now.Add(-LostAfter), Sampled: r == Partitions}}, n)
	}
	for coordinators, want := range map[int]bool{1: false, 2: true} {
		c := Cluster{At: now, Groups: Census{Unseen: slices.Concat(lost(10*coordinators, Unreachable), lost(30-10*coordinators, Partitions))}}
		if c.IsMostlyLost() != want || c.CountUnexplained() != 30 {
			t.Errorf("without %d of 3 brokers: mostly lost is %t, and %d of 30 groups are named", coordinators, c.IsMostlyLost(), c.CountUnexplained())
		}
	}
}
