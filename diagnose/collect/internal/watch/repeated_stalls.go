package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// showsRepeatedStalls reports whether the samples of the last minutes show steady writes, and a lag that keeps leaping up
// and falling back. Samples are too rare to time such stalls, which a diagnosis does.
func (r *watchedGroup) showsRepeatedStalls() bool {
	const judged, spread, leastWait = 15 * time.Minute, 5 * time.Minute, 10 * time.Second
	var points []lagSample
	for p := range r.lag.all() {
		if r.lag.last.at().Sub(p.at()) <= judged {
			points = append(points, p)
		}
	}

	if len(points) < 2*timeline.StallsAddUp {
		return false
	}

	measureWrites := func(from, to lagSample) float64 { return float64(to.end-from.end) / to.at().Sub(from.at()).Seconds() }
	mean := measureWrites(points[0], r.lag.last)
	lags := make([]int64, len(points))

	for i, p := range points {
		if lags[i] = p.total(); i > 0 && 4*measureWrites(points[i-1], p) < mean {
			return false
		}
	}

	slices.Sort(lags)
	high := max(timeline.FewRecords, 4*lags[len(lags)/4], int64(mean*leastWait.Seconds()))
	var leaps []time.Time

	for i, p := range points[1:] {
		if p.total() >= high && points[i].total() < high {
			leaps = append(leaps, p.at())
		}
	}

	return len(leaps) > 1 && leaps[len(leaps)-1].Sub(leaps[0]) >= spread
}
