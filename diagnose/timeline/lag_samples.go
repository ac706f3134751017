package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The watcher samples the sums of a group's offsets. This file picks the samples that can be compared.

// withComparableLag returns a copy of the group without the samples that lack more or fewer partitions than the last
// one: that difference is no progress.
func withComparableLag(group *diagnose.Group) *diagnose.Group {
	filtered := *group
	filtered.Lag = slices.DeleteFunc(slices.Clone(group.Lag), func(sample diagnose.LagPoint) bool {
		return sample.Hidden != group.Lag[len(group.Lag)-1].Hidden
	})
	return &filtered
}

// listContinuousLag returns the newest samples that sum the same partitions, with no offset reset between them.
func listContinuousLag(samples []diagnose.LagPoint) []diagnose.LagPoint {
	// A check may read the lag at the very moment at which the watcher does.
	samples = slices.CompactFunc(slices.Clone(samples), func(a, b diagnose.LagPoint) bool { return a.At.Equal(b.At) })

	first := max(0, len(samples)-1)
	for first > 0 && areContinuous(samples[first-1], samples[first]) {
		first--
	}
	return samples[first:]
}

// areContinuous reports whether the difference between two samples is only what was written and read.
func areContinuous(older, newer diagnose.LagPoint) bool {
	sumSamePartitions := older.Hidden == newer.Hidden && older.EndTotal != 0
	wentBack := older.EndTotal > newer.EndTotal || older.CommittedTotal > newer.CommittedTotal

	return sumSamePartitions && !wentBack && older.At.Before(newer.At)
}

// isWellBefore reports whether a sample is far enough before those picked so far, newest first, to give a rate.
func isWellBefore(sample diagnose.LagPoint, picked []diagnose.LagPoint) bool {
	return len(picked) == 0 || picked[len(picked)-1].At.Sub(sample.At) >= shortestShift
}

// measureRatesBetween returns the group's rates from one sample to a later one.
func measureRatesBetween(from, to diagnose.LagPoint) Rates {
	seconds := to.At.Sub(from.At).Seconds()

	return Rates{
		Written: float64(to.EndTotal-from.EndTotal) / seconds,
		Read:    float64(to.CommittedTotal-from.CommittedTotal) / seconds,
	}
}

// FindSampledCommit returns the last sample that shows a commit after a moment, and zero without any.
func FindSampledCommit(group *diagnose.Group, since time.Time) time.Time {
	for i := len(group.Lag) - 1; i > 0 && group.Lag[i-1].At.After(since); i-- {
		before, after := group.Lag[i-1], group.Lag[i]
		isComparable := before.Hidden == after.Hidden && after.At.Sub(before.At) < MinStallTimeout
		if isComparable && after.CommittedTotal > before.CommittedTotal {
			return after.At
		}
	}
	return time.Time{}
}

// CountCommitted returns how many records the group has committed between the two samples around a span, and their times.
// It is zero if there are no such samples.
func (t *Timeline) CountCommitted(span Span) (records int64, sampled Span) {
	next := slices.IndexFunc(t.group.Lag, func(sample diagnose.LagPoint) bool { return !sample.At.Before(span.To) })
	if next <= 0 {
		return 0, Span{}
	}

	before, after := diagnose.FindLag(t.group, span.From), t.group.Lag[next]
	if !areContinuous(before, after) {
		return 0, Span{}
	}
	return after.CommittedTotal - before.CommittedTotal, Span{From: before.At, To: after.At}
}
