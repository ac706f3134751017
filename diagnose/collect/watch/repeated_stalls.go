package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// showsRepeatedStalls reports whether the samples of the last minutes show steady writes, and a lag that keeps leaping
// up and falling back. Samples are too rare to time such stalls, which a diagnosis does.
func (g *watchedGroup) showsRepeatedStalls() bool {
	const (
		// window is how far back the samples are judged.
		window = 15 * time.Minute
		// minSpread is the least time from the first leap to the last.
		minSpread = 5 * time.Minute
		// minWait is for how long writes must have piled up in a leap.
		minWait = 10 * time.Second
	)

	var samples []lagSample
	for sample := range g.lag.all() {
		if g.lag.last.at().Sub(sample.at()) <= window {
			samples = append(samples, sample)
		}
	}

	if len(samples) < 2*timeline.StallsAddUp {
		return false
	}

	// Writes that come in bursts make the lag leap without any stall.
	meanWrites := measureWritesPerSecond(samples[0], g.lag.last)
	for i := 1; i < len(samples); i++ {
		if 4*measureWritesPerSecond(samples[i-1], samples[i]) < meanWrites {
			return false
		}
	}

	lags := make([]int64, len(samples))
	for i, sample := range samples {
		lags[i] = sample.total()
	}

	slices.Sort(lags)
	lowerQuartile := lags[len(lags)/4]
	highLag := max(timeline.FewRecords, 4*lowerQuartile, int64(meanWrites*minWait.Seconds()))

	var leaps []time.Time
	for i := 1; i < len(samples); i++ {
		if samples[i].total() >= highLag && samples[i-1].total() < highLag {
			leaps = append(leaps, samples[i].at())
		}
	}

	return len(leaps) > 1 && leaps[len(leaps)-1].Sub(leaps[0]) >= minSpread
}

func measureWritesPerSecond(from, to lagSample) float64 {
	return float64(to.end-from.end) / to.at().Sub(from.at()).Seconds()
}
