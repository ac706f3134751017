package facts

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// addHiddenEvents counts one event for each series of a lazy counter that was born at 0.
//
// Kafka creates such a counter at its first event, so it never is 0. But Google's managed Prometheus
// drops a new counter's first sample, and subtracts that value from all later ones.
//
// A series that appears together with the broker's other counters proves nothing: the scrapes have
// begun, the exporter has changed, or it lists every error. So the witness, which is another
// counter of the broker, must have been seen earlier in the same process.
func (c Counter) addHiddenEvents(m, witness diagnose.Metric, sc scrapes) Counter {
	if !c.Known {
		return c
	}

	for _, chain := range Chains(m) {
		for _, birth := range listBirthsAtZero(chain, sc) {
			start := sc.StartBy(birth)
			if !hasSampleBetween(witness, start, birth) {
				continue
			}

			// The events came before the scrape whose sample was dropped.
			dropped := sc.Before(birth)
			step := Step{From: timeline.Later(dropped.Add(-sc.Every), start), At: dropped, N: 1}
			if birth.After(chain[0].T) {
				// A collector that remembers the series from before the restart drops no sample.
				step.At = birth
			}

			c.Steps = merge(append(c.Steps, step))
			c.AtLeast = true
			if start.Equal(sc.StartBy(c.Last)) {
				c.Raw++
			}
		}
	}

	return c
}

// listBirthsAtZero returns the times of those samples that are 0 and the first of their process.
func listBirthsAtZero(chain Chain, sc scrapes) []time.Time {
	var births []time.Time
	for i, sample := range chain {
		if sample.V != 0 {
			continue
		}

		if i == 0 {
			births = append(births, sample.T)
		} else if _, restarted := sc.StartIn(chain[i-1].T, sample.T); restarted {
			births = append(births, sample.T)
		}
	}

	return births
}

// hasSampleBetween reports whether the metric has a sample after from and before to.
func hasSampleBetween(m diagnose.Metric, from, to time.Time) bool {
	isBetween := func(s diagnose.Sample) bool { return s.T.After(from) && s.T.Before(to) }
	return slices.ContainsFunc(m.Series, func(s diagnose.Series) bool { return slices.ContainsFunc(s.Samples, isBetween) })
}
