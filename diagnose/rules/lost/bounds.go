package lost

import (
	"math"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Bounds holds a duration that was measured between two uncertain moments.
type Bounds struct{ Min, Max time.Duration }

// between returns the time from a moment in one span to a moment in a later one.
func between(start, end timeline.Span) Bounds {
	return Bounds{Min: max(0, end.From.Sub(start.To)), Max: max(time.Millisecond, end.To.Sub(start.From))}
}

// forever is the upper bound of a time whose start wasn't seen.
const forever = time.Duration(math.MaxInt64)

func (b Bounds) isKnown() bool { return b.Max > 0 }

// Fit says how a measured duration compares with a timer. The zero value means that there was nothing to compare.
type Fit string

// The fits.
const (
	TooShort Fit = "too short"
	// Possible bounds hold the timer, and are too wide to point at it.
	Possible Fit = "possible"
	Due      Fit = "due"
	TooLong  Fit = "too long"
)

// compare says whether a timer that takes between two durations can have run out just then.
func (b Bounds) compare(soonest, latest time.Duration) Fit {
	endsNearTimer := b.Max-latest <= max(latest/4, 2*autoCommit)
	beginsNearTimer := soonest-b.Min <= soonest/5

	switch {
	case !b.isKnown() || latest == 0:
		return ""
	case b.Max < soonest-slack:
		return TooShort
	case b.Min > latest+slack:
		return TooLong
	case endsNearTimer || beginsNearTimer:
		return Due
	default:
		return Possible
	}
}

func overlap(a, b timeline.Span) bool { return !a.From.After(b.To) && !b.From.After(a.To) }

// widen returns a span that begins earlier and ends later.
func widen(span timeline.Span, before, after time.Duration) timeline.Span {
	return timeline.Span{From: span.From.Add(-before), To: span.To.Add(after)}
}

func exactly(at time.Time) timeline.Span { return timeline.Span{From: at, To: at} }
