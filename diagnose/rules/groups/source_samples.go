package groups

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

func sampleTimes(samples []diagnose.Sample) []time.Time {
	times := make([]time.Time, len(samples))
	for i, sample := range samples {
		times[i] = sample.T
	}
	return times
}

// longestOverlappingGap returns the longest time between two neighbouring entries of the sorted times, among the gaps
// that overlap the span from from to to. A gap counts with its whole length, even if it reaches beyond the span.
func longestOverlappingGap(times []time.Time, from, to time.Time) (longest time.Duration) {
	for i := 1; i < len(times); i++ {
		if times[i].After(from) && times[i-1].Before(to) {
			longest = max(longest, times[i].Sub(times[i-1]))
		}
	}
	return longest
}

// longestPause returns the longest time between from and to in which none of the sorted times lies. For the times of
// commits, that is the longest time without a commit.
func longestPause(times []time.Time, from, to time.Time) (longest time.Duration) {
	previous := from
	for _, t := range times {
		if t.After(previous) && !t.After(to) {
			longest = max(longest, t.Sub(previous))
			previous = t
		}
	}

	return max(longest, to.Sub(previous))
}

// findFirstIncrease returns the time of the first sample between from and to at which a counter had risen. grew is
// false if the counter didn't rise, and known is false if it wasn't sampled in that span at all.
func findFirstIncrease(samples facts.Chain, from, to time.Time) (at time.Time, grew, known bool) {
	for i := 1; i < len(samples); i++ {
		if !samples[i].T.After(from) || samples[i].T.After(to) {
			continue
		}

		known = true
		if samples[i].V > samples[i-1].V {
			return samples[i].T, true, true
		}
	}

	return time.Time{}, false, known
}

// measureCounterGrowth returns how far a counter grew over a span: from the last sample at or before its start, to
// the first at or after its end. known is false without both, or if the counter was reset in between.
func measureCounterGrowth(samples facts.Chain, from, to time.Time) (growth float64, known bool) {
	base := -1
	end := -1
	for i, sample := range samples {
		if !sample.T.After(from) {
			base = i
		}
		if end < 0 && !sample.T.Before(to) {
			end = i
		}
	}

	if base < 0 || end <= base {
		return 0, false
	}

	for i := base + 1; i <= end; i++ {
		if samples[i].V < samples[i-1].V {
			return 0, false
		}
	}

	return samples[end].V - samples[base].V, true
}
