package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A group that is behind reads as fast as it can. So when it then reads less, its consumers have slowed down, whatever
// they read while they kept up.

// steadySteps is how many steps between samples must show each of the two rates. The timing of commits can distort one.
const steadySteps = 2

// findSlowdown returns the rates before and after reads fell during a climb of the lag, and about when they did.
func findSlowdown(climb []diagnose.LagPoint) (s Shift) {
	var points []diagnose.LagPoint // newest first
	var reads []float64
	for _, p := range slices.Backward(climb) {
		if n := len(points); n == 0 {
			points = append(points, p)
		} else if points[n-1].At.Sub(p.At) >= shortestShift {
			points, reads = append(points, p), append(reads, measureRatesBetween(p, points[n-1]).Read)
		}
	}

	// The step in which it happened has some of both rates.
	for turn := steadySteps; turn+steadySteps < len(reads) && slices.Min(reads[:turn]) > 0; turn++ {
		before := measureRatesBetween(points[turn+1+steadySteps], points[turn+1])
		now := measureRatesBetween(points[turn], points[0])
		isSlower := ShiftFactor*slices.Max(reads[:turn]) <= slices.Min(reads[turn+1:turn+1+steadySteps])

		if isSlower && before.Written > before.Read && levelFactor*now.Written >= before.Written && before.Read > s.Before.Read {
			fastShare := min(1, max(0, (reads[turn]-now.Read)/(before.Read-now.Read)))
			at := points[turn+1].At.Add(time.Duration(fastShare * float64(points[turn].At.Sub(points[turn+1].At))))
			s = Shift{ReadsFell: true, Before: before, Now: now, Began: at}
		} else if s.ReadsFell {
			break
		}
	}

	return s
}
