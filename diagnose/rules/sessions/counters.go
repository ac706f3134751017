package sessions

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// This file has small questions about a broker's counters. Their increase from one scrape to the next is a step.

// exportsErrors reports whether the broker's exporter has its request errors.
func exportsErrors(broker *facts.Broker) bool { return broker.Counter(diagnose.SignalErrors70).Known }

// listMissingCounters lists those of the counters that the broker's metrics lack.
func listMissingCounters(broker *facts.Broker, signals ...diagnose.Signal) []string {
	var missing []string
	for _, signal := range signals {
		if !broker.Counter(signal).Known {
			missing = append(missing, string(signal))
		}
	}
	return missing
}

// listStepsInWindow returns a counter's steps in the window in which caches are judged.
func listStepsInWindow(broker *facts.Broker, signal diagnose.Signal) []facts.Step {
	return broker.Counter(signal).Within(broker.Facts.CacheFrom(), broker.Facts.At())
}

// countInWindow returns by how much a counter rose in the window in which caches are judged.
func countInWindow(broker *facts.Broker, signal diagnose.Signal) float64 {
	return facts.Total(listStepsInWindow(broker, signal))
}

// measureSampledSpan returns the length of (from, to], without the time before all of these counters were known.
func measureSampledSpan(broker *facts.Broker, from, to time.Time, signals ...diagnose.Signal) time.Duration {
	for _, signal := range signals {
		counter := broker.Counter(signal)
		if !counter.Known || len(broker.Scrapes.Times) == 0 {
			continue
		}

		// The scrapes reach further back than the counter if they saw an earlier process.
		knownSince := timeline.Earlier(counter.Since, broker.Scrapes.Times[0])
		if knownSince.Sub(from) > broker.Scrapes.Every && knownSince.Before(to) {
			from = knownSince
		}
	}

	return to.Sub(from)
}

// measureSampledWindow returns the time in which [countInWindow] can have counted anything.
func measureSampledWindow(broker *facts.Broker, signal diagnose.Signal) time.Duration {
	return measureSampledSpan(broker, broker.Facts.CacheFrom(), broker.Facts.At(), signal)
}

// sumByWave sums steps by 120 s period, counted from the first step. Periods without one are left out.
func sumByWave(broker *facts.Broker, steps []facts.Step) map[time.Duration]float64 {
	sums := map[time.Duration]float64{}
	for _, step := range steps {
		wave := step.At.Sub(steps[0].At) / broker.Facts.Wave()
		sums[wave] += step.N
	}
	return sums
}

// countWaves counts the 120 s periods that have a step.
func countWaves(broker *facts.Broker, steps []facts.Step) int { return len(sumByWave(broker, steps)) }
