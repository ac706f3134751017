package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

const (
	// ShortestTrend is the shortest span whose growth is judged.
	ShortestTrend = 2 * time.Minute
	// LastingTrend is the span that shows it to last.
	LastingTrend = 5 * time.Minute
	// readTime is how long before the end of a collection its lag may have been read, so that
	// the sample from one window before lies just outside the window.
	readTime = 15 * time.Second
	// FreshLag is how old the last sample may be.
	FreshLag = 5 * time.Minute
)

// Trend is a group's total lag over a window.
type Trend struct {
	First, Last  diagnose.LagPoint
	Peak, Growth int64
	Hidden       int
	Span         time.Duration
	// Climb is the growth over the newest samples that each rose, 0 for fewer than three. It tells real growth from
	// the saw-tooth between two commits.
	Climb int64
	// Moves says that the last progress came between two samples without a gap.
	Moves bool
}

// MeasureTrend sums up the samples of a window, and reports whether the last one is recent.
func MeasureTrend(g *diagnose.Group, from, now time.Time) (t Trend, isRecent bool) {
	seen := false
	rising := 0
	foot := int64(0)

	for _, p := range g.Lag {
		if p.At.Before(from.Add(-readTime)) || p.At.After(now) {
			continue
		}

		if !seen {
			t.First = p
			foot = p.Total
			seen = true
		}

		if p.Total > t.Last.Total {
			rising++
		} else {
			rising = 1
			foot = p.Total
		}

		if !t.Last.At.IsZero() && p.CommittedTotal != t.Last.CommittedTotal {
			t.Moves = p.At.Sub(t.Last.At) <= ShortestTrend
		}

		t.Last = p
		t.Peak = max(t.Peak, p.Total)
		t.Hidden = max(t.Hidden, p.Hidden)
	}

	if rising >= 3 {
		t.Climb = t.Last.Total - foot
	}

	t.Span = t.Last.At.Sub(t.First.At)
	t.Growth = t.Last.Total - t.First.Total

	return t, seen && now.Sub(t.Last.At) <= FreshLag
}

// MeasureRates returns the records written and committed a second. They are unknown if an offset went back, or no time passed.
func (t Trend) MeasureRates() (written, read float64, known bool) {
	if t.Span <= 0 || t.Last.EndTotal < max(1, t.First.EndTotal) || t.Last.CommittedTotal < t.First.CommittedTotal {
		return 0, 0, false
	}
	r := measureRatesBetween(t.First, t.Last)
	return r.Written, r.Read, true
}

// RisesSteadily tells a slow consumer from a burst: no one step made most of the lag's growth.
func RisesSteadily(g *diagnose.Group) bool {
	if len(g.Lag) < 3 {
		return false
	}
	last := g.Lag[len(g.Lag)-3:]
	before := last[1].Total - last[0].Total
	after := last[2].Total - last[1].Total
	return before > 0 && after > 0 && 3*before > after
}

// KeepsGrowing reports whether the lag has risen through the last three samples while the group committed, and by no one
// step for the most part. A burst and a pause don't do that. It is unknown where the samples are too few or far apart.
func (t *Timeline) KeepsGrowing() diagnose.Answer {
	const steps = 3
	var points []diagnose.LagPoint
	for _, p := range slices.Backward(withComparableLag(t.group).Lag) {
		if n := len(points); n == 0 || (n <= steps && points[n-1].At.Sub(p.At) >= shortestShift) {
			points = append(points, p)
		}
	}

	if len(points) <= steps || points[0].At.Sub(points[steps].At) > steps*2*sampleInterval {
		return diagnose.Unknown
	}

	for i, p := range points[:steps] {
		if step := p.Total - points[i+1].Total; step <= 0 || p.CommittedTotal == points[i+1].CommittedTotal || 3*step > 2*(points[0].Total-points[steps].Total) {
			return diagnose.No
		}
	}

	return diagnose.Yes
}

// hasFallenBehindSince reports whether, at some time after a moment, the lag has grown over OutageWait while the group
// committed and records came in both halves of it. A burst and a stop don't do that.
func (t *Timeline) hasFallenBehindSince(at time.Time) bool {
	g := withComparableLag(t.group)
	return slices.ContainsFunc(g.Lag, func(last diagnose.LagPoint) bool {
		if !last.At.After(at) {
			return false
		}

		first := history.FindLag(g, last.At.Add(-OutageWait))
		middle := history.FindLag(g, last.At.Add(-OutageWait/2))
		isAtWork := func(from, to diagnose.LagPoint) bool {
			return to.CommittedTotal > from.CommittedTotal && 4*(to.EndTotal-from.EndTotal) >= last.EndTotal-first.EndTotal
		}
		read := last.CommittedTotal - first.CommittedTotal

		return isAtWork(first, middle) && isAtWork(middle, last) && float64(last.EndTotal-first.EndTotal) > levelFactor*float64(read)
	})
}

// MeasureShortfall returns by how many records a minute an overdue backlog grows, if from commit to commit the group has twice in
// a row read under half of what came; else 0. Rates over rare commits reach further back, to when it may have been fast.
func (t *Timeline) MeasureShortfall() float64 {
	const steps = 2
	samples := listComparable(t.group.Lag)
	var moved []diagnose.LagPoint // newest first

	for i := len(samples) - 1; i > 0 && len(moved) <= steps; i-- {
		p := samples[i]
		n := len(moved)
		if p.CommittedTotal > samples[i-1].CommittedTotal && (n == 0 || moved[n-1].At.Sub(p.At) >= shortestShift) {
			moved = append(moved, p)
		}
	}

	if len(moved) <= steps || t.MeasureWait() < OutageWait {
		return 0
	}

	for i := range steps {
		if r := measureRatesBetween(moved[i+1], moved[i]); r.Written < 2*r.Read {
			return 0
		}
	}

	r := measureRatesBetween(moved[steps], moved[0])
	return (r.Written - r.Read) * time.Minute.Seconds()
}
