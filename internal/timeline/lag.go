package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// FarBehind is the delay from which lag that doesn't shrink is an outage.
const FarBehind = time.Hour

// CountLag returns the one figure that cards give as a group's lag. It leaves out transaction
// markers, and topics that the group no longer reads.
func (t *Timeline) CountLag() (records int64, known bool) {
	if last, read := history.LastLag(t.group); len(t.Partitions) == 0 && read {
		return last.Total, true
	}
	for _, p := range t.Partitions {
		records += p.Lag
	}
	return records + t.group.Progress.Rest.Waiting, len(t.Partitions) > 0
}

// MeasureWait returns the age of the oldest unread record, or else how long the lag took to arrive. It is 0 without lag,
// and where the age is unknown.
func (t *Timeline) MeasureWait() (age time.Duration) {
	lag, _ := t.CountLag()
	var in float64
	for _, p := range t.Partitions {
		if in += p.In.PerMinute; p.Lag > 0 && !p.Arrived.IsZero() {
			age = max(age, t.now.Sub(p.Arrived))
		}
	}

	if age < time.Second && in > 0 {
		age = max(time.Second, Minutes(float64(lag-t.group.Progress.Rest.Waiting)/in))
	}

	backdated := in > 0 && age > FarBehind+10*Minutes(float64(lag)/in) // producers set the timestamps
	if lag == 0 || age < time.Second || backdated {
		return 0
	}

	return age
}

// withComparableLag leaves out the sums of lag that lack more or fewer partitions than the last: that difference is no progress.
func withComparableLag(g *diagnose.Group) *diagnose.Group {
	same := *g
	same.Lag = slices.DeleteFunc(slices.Clone(g.Lag), func(p diagnose.LagPoint) bool { return p.Hidden != g.Lag[len(g.Lag)-1].Hidden })
	return &same
}

// SumLag makes one partition of a group's total lag over time. It stands in where commits
// have no history by partition.
func (t *Timeline) SumLag() (Partition, bool) {
	g := withComparableLag(t.group)
	now := t.now
	n := len(g.Lag)

	if !g.LagReading.Usable() || n == 0 || now.Sub(g.Lag[n-1].At) > FreshLag {
		return Partition{}, false
	}

	p := Partition{of: t}
	if g.Lag[n-1].EndTotal == 0 { // a share group has lag, and no offsets that it comes from
		return Partition{Lag: g.Lag[n-1].Total, Arrived: now, of: t}, true
	}

	var pauses []time.Duration
	for i, x := range g.Lag {
		if i == 0 || x.CommittedTotal != p.Committed {
			switch {
			case i == 0:
			case p.Still.Equal(g.Lag[i-1].At): // from one sample to the next: that is their interval, and no pause of the group
				pauses = append(pauses, 0)
			default:
				pauses = append(pauses, x.At.Sub(p.Still))
			}

			p.Still = x.At
		}

		p.Committed = x.CommittedTotal
		p.End = x.CommittedTotal + x.Total
		p.Lag = x.Total
		p.Ends = append(p.Ends, diagnose.Sample{T: x.At, V: float64(p.End)})
		p.Commits = append(p.Commits, diagnose.Sample{T: x.At, V: float64(p.Committed)})
	}

	p.Pause = median(pauses)
	p.measureRates(g.Lag[n-1].At)
	if p.Lag > MarkerLag {
		p.dateLag(time.Time{}, now)
	}

	return p, true
}

// HasRestedThrough reports whether the samples show lag before a run, and the same offsets after it.
func (t *Timeline) HasRestedThrough(r Run) bool {
	last, _ := history.LastLag(t.group)
	return slices.ContainsFunc(t.group.Lag, func(p diagnose.LagPoint) bool {
		return p.At.Before(r.From) && last.At.After(r.To) && p.Total > int64(max(1, len(t.Partitions))) && p.CommittedTotal == last.CommittedTotal
	})
}

// hasOffsets reports whether any offset of the group is known.
func hasOffsets(g *diagnose.Group) bool {
	return slices.ContainsFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.Committed >= 0 }) ||
		slices.ContainsFunc(g.Lag, func(p diagnose.LagPoint) bool { return p.CommittedTotal > 0 })
}
