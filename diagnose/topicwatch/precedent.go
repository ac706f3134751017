package topicwatch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Precedent is what the same time yesterday and last week say of a fall.
type Precedent int

// The precedents.
const (
	// NoHistory: the topic's records don't reach back a day.
	NoHistory Precedent = iota
	// Usual: writes fell then too, or were as low.
	Usual
	Unusual
)

// precedentMinutes are where the days before are sampled, from the time of a fall. They cover a schedule's slack.
var precedentMinutes = []time.Duration{-69, -59, -49, -39, -29, -19, -9, -1, 1, 3, 11, 21, 31, 41, 51, 61, 71}

// ListPrecedentMoments returns the moments whose end offsets [Fall.Compare] needs.
func (f Fall) ListPrecedentMoments() (dayBefore, weekBefore []time.Time) {
	for _, m := range precedentMinutes {
		dayBefore = append(dayBefore, f.At.Add(m*time.Minute-day))
		weekBefore = append(weekBefore, f.At.Add(m*time.Minute-week))
	}
	return dayBefore, weekBefore
}

// Compare judges a fall by the days before. Last week has the last word on the level, as yesterday may have been a Sunday.
func (f Fall) Compare(dayBefore, weekBefore []diagnose.Sample) Precedent {
	yesterday := f.compareWithDay(dayBefore, day)
	lastWeek := f.compareWithDay(weekBefore, week)
	switch {
	case yesterday.fell, lastWeek.fell, lastWeek.wasLow, yesterday.wasLow && (!lastWeek.known || f.WasRaised):
		return Usual
	case !yesterday.known:
		return NoHistory
	}

	return Unusual
}

// IsNews reports whether a fall is worth telling. Only the days before tell the end of a burst from a fault soon after a rise.
func (f Fall) IsNews(p Precedent) bool { return p == Unusual || (p == NoHistory && !f.WasRaised) }

type earlierDay struct{ known, wasLow, fell bool }

func (f Fall) compareWithDay(ends []diagnose.Sample, ago time.Duration) (d earlierDay) {
	spans := listSpans(ends)
	then := f.At.Add(-ago)
	for i, s := range spans {
		if !s.from.Before(then) && s.from.Sub(then) < levelSpan {
			d.known, d.wasLow = true, d.wasLow || s.rate() <= max(2*f.After, f.Before/10)
		}

		d.fell = d.fell || (3*s.rate() <= f.Before && slices.ContainsFunc(spans[max(0, i-2):i], func(b stretch) bool {
			return b.rate() >= LeastRate && 3*s.rate() <= b.rate()
		}))
	}

	return d
}
