package timeline

import (
	"slices"
	"time"
)

// Span is a stretch of time.
type Span struct{ From, To time.Time }

// Holds reports whether a moment lies within the span.
func (s Span) Holds(at time.Time) bool { return !at.Before(s.From) && !at.After(s.To) }

// Length is the time from the span's beginning to its end.
func (s Span) Length() time.Duration { return s.To.Sub(s.From) }

// fromSeconds makes a duration of the evidence's whole seconds.
func fromSeconds(seconds int) time.Duration { return time.Duration(seconds) * time.Second }

// Minutes makes a duration of a number of minutes, of a year at most.
func Minutes(minutes float64) time.Duration {
	const year = 365 * 24 * 60
	return time.Duration(min(minutes, year) * float64(time.Minute))
}

// median sorts the durations and returns the one in the middle, 0 without any. Of two in the middle it takes the
// shorter, so that one outage doesn't become a schedule.
func median(durations []time.Duration) time.Duration {
	if len(durations) == 0 {
		return 0
	}

	slices.Sort(durations)
	return durations[(len(durations)-1)/2]
}
