package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	// ShortestTrend is the shortest span over which the lag's growth is judged.
	ShortestTrend = 2 * time.Minute
	// LastingTrend is the span that shows the growth to last.
	LastingTrend = 5 * time.Minute
	// readTime is how long before the end of a collection its lag may have been read. The sample from one window
	// earlier then lies just outside the window, and still counts.
	readTime = 15 * time.Second
	// FreshLag is how old the last sample may be.
	FreshLag = 5 * time.Minute
)

// Trend is a group's total lag over a window.
type Trend struct {
	// First and Last are the window's oldest and newest samples.
	First, Last diagnose.LagPoint
	// Peak is the highest lag, and Growth the difference from First to Last.
	Peak, Growth int64
	// Hidden is the most partitions that a sample lacks.
	Hidden int
	// Span is the time from First to Last.
	Span time.Duration
	// Climb is the growth over the newest samples that each rose, 0 for fewer than three. It tells real growth from
	// the saw-tooth between two commits.
	Climb int64
	// Moves says that the last progress came between two samples without a gap.
	Moves bool
}

// MeasureTrend sums up the samples of a window, and reports whether the last one is recent.
func MeasureTrend(group *diagnose.Group, from, now time.Time) (trend Trend, isRecent bool) {
	hasSamples := false

	// The climb is the newest samples of which each is higher than the one before.
	var climbSamples int
	var lagBeforeClimb int64

	for _, sample := range group.Lag {
		if sample.At.Before(from.Add(-readTime)) || sample.At.After(now) {
			continue
		}

		if !hasSamples {
			trend.First = sample
			lagBeforeClimb = sample.Total
			hasSamples = true
		}

		previous := trend.Last
		if sample.Total > previous.Total {
			climbSamples++
		} else {
			climbSamples = 1
			lagBeforeClimb = sample.Total
		}

		if !previous.At.IsZero() && sample.CommittedTotal != previous.CommittedTotal {
			trend.Moves = sample.At.Sub(previous.At) <= ShortestTrend
		}

		trend.Last = sample
		trend.Peak = max(trend.Peak, sample.Total)
		trend.Hidden = max(trend.Hidden, sample.Hidden)
	}

	if climbSamples >= 3 {
		trend.Climb = trend.Last.Total - lagBeforeClimb
	}
	trend.Span = trend.Last.At.Sub(trend.First.At)
	trend.Growth = trend.Last.Total - trend.First.Total

	return trend, hasSamples && now.Sub(trend.Last.At) <= FreshLag
}

// MeasureRates returns the records written and committed a second. They are unknown without end offsets, if an offset
// went back, or if no time passed.
func (t Trend) MeasureRates() (written, read float64, known bool) {
	wentBack := t.Last.EndTotal < t.First.EndTotal || t.Last.CommittedTotal < t.First.CommittedTotal
	if t.Span <= 0 || t.Last.EndTotal <= 0 || wentBack {
		return 0, 0, false
	}

	rates := measureRatesBetween(t.First, t.Last)
	return rates.Written, rates.Read, true
}

// RisesSteadily tells a slow consumer from a burst: the lag rose through the last three samples, and the last step
// didn't make most of that growth.
func RisesSteadily(group *diagnose.Group) bool {
	if len(group.Lag) < 3 {
		return false
	}

	samples := group.Lag[len(group.Lag)-3:]
	earlierRise := samples[1].Total - samples[0].Total
	lastRise := samples[2].Total - samples[1].Total

	return earlierRise > 0 && lastRise > 0 && 3*earlierRise > lastRise
}

// KeepsGrowing reports whether the lag has risen in each of the last three steps between samples while the group
// committed, and by no one step for the most part. A burst and a pause don't do that. It is unknown where the samples
// are too few or far apart.
func (t *Timeline) KeepsGrowing() diagnose.Answer {
	const steps = 3

	var samples []diagnose.LagPoint // newest first
	for _, sample := range slices.Backward(withComparableLag(t.group).Lag) {
		if len(samples) <= steps && isWellBefore(sample, samples) {
			samples = append(samples, sample)
		}
	}

	if len(samples) <= steps || samples[0].At.Sub(samples[steps].At) > steps*2*sampleInterval {
		return diagnose.Unknown
	}

	growth := samples[0].Total - samples[steps].Total
	for i := range steps {
		newer := samples[i]
		older := samples[i+1]

		rise := newer.Total - older.Total
		hasCommitted := newer.CommittedTotal != older.CommittedTotal
		isMostOfGrowth := 3*rise > 2*growth

		if rise <= 0 || !hasCommitted || isMostOfGrowth {
			return diagnose.No
		}
	}

	return diagnose.Yes
}
