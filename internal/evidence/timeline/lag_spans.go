package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// MeasureLagGrowthSince returns by how many records the lag has grown since a moment, 0 when that is unknown.
func (t *Timeline) MeasureLagGrowthSince(since time.Time) int64 {
	samples := t.group.Lag
	first := slices.IndexFunc(samples, func(p diagnose.LagPoint) bool { return !p.At.Before(since) })
	if first < 0 || !t.group.LagReading.Usable() {
		return 0
	}

	return samples[len(samples)-1].Total - samples[first].Total
}

// FindLowestLag returns the lowest lag from one moment to another, and the number of samples in that time.
func (t *Timeline) FindLowestLag(from, to time.Time) (lowest int64, samples int) {
	for _, sample := range t.group.Lag {
		if sample.At.Before(from) || sample.At.After(to) {
			continue
		}

		if samples == 0 || sample.Total < lowest {
			lowest = sample.Total
		}

		samples++
	}

	return lowest, samples
}

// MeasureUnreadShare returns which share of the records that were written before a moment added to the lag, and over
// which span that was measured. The span reaches back one sample, and further as far as the longest allows. It is 0
// if nothing was written, or no sample follows the moment.
func (t *Timeline) MeasureUnreadShare(before time.Time, longest time.Duration) (share float64, span time.Duration) {
	samples := t.group.Lag
	next := slices.IndexFunc(samples, func(p diagnose.LagPoint) bool { return p.At.After(before) })
	if !t.group.LagReading.Usable() || next < 2 {
		return 0, 0
	}

	first := samples[next-2]
	last := samples[next-1]
	if last.EndTotal <= first.EndTotal {
		return 0, 0
	}

	for _, earlier := range slices.Backward(samples[:next-2]) {
		if last.At.Sub(earlier.At) > longest || earlier.EndTotal >= last.EndTotal {
			break
		}
		first = earlier
	}

	return float64(last.Total-first.Total) / float64(last.EndTotal-first.EndTotal), last.At.Sub(first.At)
}

// MeasureSeriesTrend is [MeasureTrend] for an exporter's series of a group's lag.
func MeasureSeriesTrend(series []diagnose.Sample, from, now time.Time) (_ Trend, isRecent bool) {
	var group diagnose.Group
	for _, sample := range series {
		group.Lag = append(group.Lag, diagnose.LagPoint{At: sample.T, Total: int64(sample.V)})
	}
	return MeasureTrend(&group, from, now)
}
