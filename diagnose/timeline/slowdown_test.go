package timeline

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestReadsThatFallWhileAGroupIsBehind(t *testing.T) {
	begin := time.Date(2031, 3, 3, 0, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		keptUp     int
		reads      []int64
		rose       bool
		fellAfter  time.Duration
		onlyMinute []int
	}{
		"after writes rose":         {keptUp: 5, reads: []int64{7, 7, 7, 7, 3, 3, 3}, rose: true, fellAfter: 9 * time.Minute},
		"the rise is out of sight":  {reads: []int64{7, 7, 7, 7, 3, 3, 3}, fellAfter: 4 * time.Minute},
		"by three points":           {reads: []int64{7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 3, 3}, onlyMinute: []int{2, 10, 12}, fellAfter: 10 * time.Minute},
		"a pause is no slowdown":    {reads: []int64{7, 7, 7, 7, 1, 0, 3}},
		"nor are uneven commits":    {reads: []int64{8, 8, 4, 8, 8, 4, 8, 4}},
		"nor is one that has ended": {reads: []int64{7, 7, 7, 3, 3, 3, 7}},
	} {
		p := diagnose.LagPoint{At: begin, EndTotal: 100, CommittedTotal: 100}
		g := &diagnose.Group{}
		for i, read := range append(slices.Repeat([]int64{3}, c.keptUp), c.reads...) {
			written := int64(16)
			if i < c.keptUp {
				written = read
			}
			p.At, p.EndTotal, p.CommittedTotal = p.At.Add(time.Minute), p.EndTotal+60*written, p.CommittedTotal+60*read
			if p.Total = p.EndTotal - p.CommittedTotal; c.onlyMinute == nil || slices.Contains(c.onlyMinute, i+1) {
				g.Lag = append(g.Lag, p)
			}
		}
		g.Progress.Partitions = []diagnose.PartitionProgress{{End: p.EndTotal, Committed: p.CommittedTotal, Still: p.At}}
		s := FindShift(g)
		isDated := cmp.Or(s.Slowed, s.Began).Equal(begin.Add(c.fellAfter)) && s.Before.Read == 7 && s.Now.Read == 3
		if s.WritesRose != c.rose || s.ReadsFell != (c.fellAfter > 0) || s.ReadsFell && !isDated {
			t.Errorf("%s: %+v", name, s)
		}
	}
}
