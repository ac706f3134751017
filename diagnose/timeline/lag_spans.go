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

// MeasureSeriesTrend is [MeasureTrend] for an exporter's series of a group's lag.
func MeasureSeriesTrend(series []diagnose.Sample, from, now time.Time) (_ Trend, isRecent bool) {
	var group diagnose.Group
	for _, sample := range series {
		group.Lag = append(group.Lag, diagnose.LagPoint{At: sample.T, Total: int64(sample.V)})
	}
	return MeasureTrend(&group, from, now)
}
