package rules

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func TestChartShowsABurstAsOneSpikeAndThrashingAsWaves(t *testing.T) {
	burst := evidencetest.WithEvidence(t, evidencetest.LoadMeta(t, "../testdata/corpus/restart-burst/over"))

	for name, c := range map[string]struct {
		evidence diagnose.Evidence
		spikes   int
	}{
		"a burst":         {burst.Ev, 1},
		"two waves":       {synthetic.World(thrashing(time.Minute, 2)).Evidence(), 2},
		"the last 10 min": {synthetic.World(thrashing(time.Minute, 9)).Evidence(), 5},
	} {
		limits := diagnose.DefaultLimits()
		values := Chart(c.evidence, Classify(c.evidence, limits), limits).Values

		spikes := 0
		for i := 1; i < len(values); i++ {
			if values[i-1] == 0 && values[i] > 0 {
				spikes++
			}
		}

		if spikes != c.spikes || len(values) > diagnose.MaxChart {
			t.Errorf("%s: %v, want %d spikes", name, values, c.spikes)
		}
	}
}

func TestChartShowsASteadyRateAsFlatAtAnyScrapeInterval(t *testing.T) {
	start := time.Unix(100000, 0)

	for _, seconds := range []int{1, 7, 15, 20, 30, 45, 60, 120} {
		broker := &facts.Broker{Broker: &diagnose.Broker{}}
		broker.Scrapes.Every = time.Duration(seconds) * time.Second
		events := sessionEvents{since: start}

		for i := range 3600 / seconds {
			jitter := time.Duration(i%7) * 20 * time.Millisecond
			at := start.Add(time.Duration(i)*broker.Scrapes.Every + jitter)

			broker.Scrapes.Times = append(broker.Scrapes.Times, at)
			events.increases = append(events.increases, facts.Step{At: at, N: 1})
		}

		chart := events.plotScrapes(broker, broker.Scrapes.Last().Add(-6*time.Minute))
		want := slices.Repeat([]float64{float64(chart.StepSeconds / seconds)}, diagnose.MaxChart)

		if !slices.Equal(chart.Values, want) {
			t.Errorf("a scrape every %d s: %v, want %v", seconds, chart.Values, want)
		}
	}
}
