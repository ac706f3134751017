package topicwatch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	// MinFall is how long writes must stay low before an answer tells it.
	MinFall = 3 * time.Minute
	// NewLevelAfter is how long a fall is news.
	NewLevelAfter = 2 * time.Hour
	// LeastRate is in records a second. Below it, chance alone halves a minute's count.
	LeastRate = 0.2
	// minSpan is the shortest time over which a rate is taken.
	minSpan = 45 * time.Second
	// A level is judged over levelSpan and at least levelSpans rates.
	levelSpan, levelSpans = 10 * time.Minute, 3
	// steady is the least share of its median that a level's rates have.
	steady = 0.6
	// longestRamp lets a rolling deploy of producers count as sudden.
	longestRamp = 5 * time.Minute
	// A topic that was low for lowShare of the pastSpan before a fall, and for leastLow, is low by nature.
	pastSpan, leastLow, lowShare = 2 * time.Hour, 5 * time.Minute, 0.2
)

// Fall is a sudden drop of a topic's writes, which have stayed low since.
type Fall struct {
	At time.Time
	// Before and After are in records a second. After is that of the last 10 minutes at most.
	Before, After float64
	// WasRaised says that the level before was itself new, as in a backfill or after a shop has opened.
	WasRaised bool
}

// IsDeep reports whether writes are under a quarter of what they were.
func (f Fall) IsDeep() bool { return 4*f.After < f.Before }

// stretch is the time between two samples.
type stretch struct {
	from, to time.Time
	records  float64
}

func (s stretch) length() time.Duration { return s.to.Sub(s.from) }

func (s stretch) rate() float64 { return s.records / s.length().Seconds() }

// listSpans joins samples that are too close. It begins anew where the sum falls, as when a topic is created again.
func listSpans(ends []diagnose.Sample) (spans []stretch) {
	for i, from := 1, 0; i < len(ends); i++ {
		s := stretch{ends[from].T, ends[i].T, ends[i].V - ends[from].V}
		switch n := len(spans); {
		case ends[i].V < ends[i-1].V:
			spans = nil
			from = i
		case s.length() >= minSpan:
			spans = append(spans, s)
			from = i
		case i == len(ends)-1 && n > 0:
			spans[n-1].to, spans[n-1].records = s.to, spans[n-1].records+s.records
		}
	}

	return spans
}

// join is the one span that some make together.
func join(spans []stretch) stretch {
	all := stretch{from: spans[0].from, to: spans[len(spans)-1].to}
	for _, s := range spans {
		all.records += s.records
	}
	return all
}

// takeLast returns the last spans that cover a length, and at least n of them, as far as there are any.
func takeLast(spans []stretch, length time.Duration, n int) []stretch {
	i := len(spans)
	for i > 0 && (len(spans)-i < n || spans[len(spans)-1].to.Sub(spans[i].from) < length) {
		i--
	}
	return spans[i:]
}

func sortRates(spans []stretch) []float64 {
	rates := make([]float64, len(spans))
	for i, s := range spans {
		rates[i] = s.rate()
	}
	slices.Sort(rates)
	return rates
}

// MeasureRate returns the records a second between the samples from one moment to another, if those are far enough apart.
func MeasureRate(ends []diagnose.Sample, from, to time.Time) (rate float64, known bool) {
	spans := listSpans(slices.DeleteFunc(slices.Clone(ends), func(s diagnose.Sample) bool { return s.T.Before(from) || s.T.After(to) }))
	if len(spans) == 0 {
		return 0, false
	}
	return join(spans).rate(), true
}

// MayHaveFallen reports whether a few coarse samples are worth more: the last rate is far below an earlier one.
func MayHaveFallen(ends []diagnose.Sample) bool {
	spans := listSpans(ends)
	if len(spans) < 2 {
		return false
	}
	top := slices.Max(sortRates(spans))
	return top >= LeastRate/2 && 2*spans[len(spans)-1].rate() <= top
}

// FindFall returns the oldest fall that still holds at the last of a topic's summed end offsets. Writes were steady, fell
// to a third or less within minutes, and have not been near the old level since.
func FindFall(ends []diagnose.Sample) (Fall, bool) {
	return findFallAfter(listSpans(ends), time.Time{})
}

func findFallAfter(spans []stretch, earliest time.Time) (Fall, bool) {
	for low := levelSpans + 1; low < len(spans); low++ {
		now := spans[len(spans)-1].to
		if spans[low].to.Before(earliest) {
			continue
		}

		for ramp := low - 1; ramp >= levelSpans && (ramp == low-1 || spans[low].from.Sub(spans[ramp].from) <= longestRamp); ramp-- {
			f, fell := measureFall(spans[:ramp], spans[ramp:low], spans[low:])
			if age := now.Sub(f.At); fell && age >= MinFall && age < NewLevelAfter && f.At.After(earliest) {
				return f, true
			}
		}
	}

	return Fall{}, false
}

// measureFall compares the rates on both sides of a ramp. A longer ramp needs a deeper fall, or any wave would have one.
func measureFall(past, ramp, after []stretch) (Fall, bool) {
	apart := 2.0
	if len(ramp) > 1 {
		apart = 6
	}

	last := past[len(past)-1].rate()
	top := 0.0
	if last < steady*LeastRate {
		return Fall{}, false
	}

	for _, s := range after {
		if top = max(top, s.rate()); apart*top > last {
			return Fall{}, false
		}
	}

	lasted := join(after).length()
	if len(after) > 2 { // the first may hold the end of the ramp
		ramp = append(slices.Clip(ramp), after[0])
		after = after[1:]
	}

	rates := sortRates(takeLast(past, levelSpan, levelSpans))
	f := Fall{Before: rates[len(rates)/2], After: join(takeLast(after, levelSpan, 1)).rate()}
	bottom := rates[0]

	if len(rates) >= 2*levelSpans { // one odd minute must not hide a fall
		bottom = min(last, rates[1])
	}
	if f.Before < LeastRate || bottom < steady*f.Before || bottom < apart*top || 3*f.After > f.Before || lasted < 2*minSpan {
		return Fall{}, false
	}

	// The ramp's records tell how much of it was at the old level.
	r := join(ramp)
	share := min(1, max(0, (r.rate()-f.After)/(f.Before-f.After)))
	f.At = r.from.Add(time.Duration(share * float64(r.length()))).Truncate(time.Second)
	var recurs bool
	f.WasRaised, recurs = f.compareWithPast(past)

	return f, !recurs
}

// compareWithPast reports whether writes were as low for much of the hours before: only until they rose, or again and again.
func (f Fall) compareWithPast(past []stretch) (wasRaised, recurs bool) {
	past = takeLast(past, pastSpan, 1)
	var low, lowAgain time.Duration
	wasHigh := false

	for _, s := range past {
		switch {
		case s.rate() > max(2*f.After, f.Before/4):
			wasHigh = true
		case wasHigh:
			lowAgain += s.length()
		default:
			low += s.length()
		}
	}

	much := max(leastLow, time.Duration(lowShare*float64(join(past).length())))
	return low+lowAgain >= much, lowAgain >= much
}
