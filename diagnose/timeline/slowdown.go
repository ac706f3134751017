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
func findSlowdown(climb []diagnose.LagPoint) (slowdown Shift) {
	// Both lists go back in time. reads[i] is the rate of the step from samples[i+1] to samples[i].
	var samples []diagnose.LagPoint
	for _, sample := range slices.Backward(climb) {
		if isWellBefore(sample, samples) {
			samples = append(samples, sample)
		}
	}

	var reads []float64
	for i := 1; i < len(samples); i++ {
		reads = append(reads, measureRatesBetween(samples[i], samples[i-1]).Read)
	}

	// Try each step as the turn, in which reads fell. That step has some of both rates, so it counts for neither.
	for turn := steadySteps; turn+steadySteps < len(reads); turn++ {
		readsAfter := reads[:turn]
		readsBefore := reads[turn+1 : turn+1+steadySteps]
		if slices.Min(readsAfter) <= 0 {
			break // a pause is no slowdown
		}

		turnBegin := samples[turn+1]
		turnEnd := samples[turn]
		before := measureRatesBetween(samples[turn+1+steadySteps], turnBegin)
		now := measureRatesBetween(turnEnd, samples[0])

		isSlower := ShiftFactor*slices.Max(readsAfter) <= slices.Min(readsBefore)
		wasBehind := before.Written > before.Read
		writesHeld := levelFactor*now.Written >= before.Written
		isSlowdown := isSlower && wasBehind && writesHeld

		// An earlier turn replaces the one that was found for as long as the reads before it were faster still.
		if isSlowdown && before.Read > slowdown.Before.Read {
			fastShare := min(1, max(0, (reads[turn]-now.Read)/(before.Read-now.Read)))
			fastFor := time.Duration(fastShare * float64(turnEnd.At.Sub(turnBegin.At)))
			slowdown = Shift{ReadsFell: true, Before: before, Now: now, Began: turnBegin.At.Add(fastFor)}
		} else if slowdown.ReadsFell {
			break
		}
	}

	return slowdown
}
