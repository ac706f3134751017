package diagnose

import (
	"slices"
	"testing"
	"time"
)

// A bot that can't reach one broker of three misses some partitions of every group, and a third of the coordinators.
func TestMostlyLostCountsWholeGroups(t *testing.T) {
	now := time.Unix(1e9, 0)
	lost := func(n int, r GapReason) []CoverageGap {
		return slices.Repeat([]CoverageGap{{Reason: r, Since: now.Add(-CoverageLostAfter), Sampled: r == GapPartitions}}, n)
	}
	for coordinators, want := range map[int]bool{1: false, 2: true} {
		c := Coverage{At: now, Groups: Census{Unseen: slices.Concat(lost(10*coordinators, GapUnreachable), lost(30-10*coordinators, GapPartitions))}}
		if c.IsMostlyLost() != want || c.CountUnexplained() != 30 {
			t.Errorf("without %d of 3 brokers: mostly lost is %t, and %d of 30 groups are named", coordinators, c.IsMostlyLost(), c.CountUnexplained())
		}
	}
}
