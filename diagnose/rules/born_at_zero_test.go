package rules

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// subtractFirstSamples shows the counters that were born during a recording as Google's managed Prometheus
// would: each loses its first sample, whose value is subtracted until a reset. It returns false if that
// hides a series altogether, which then shows only at the next scrape.
func subtractFirstSamples(e diagnose.Evidence) (diagnose.Evidence, bool) {
	e = evidencetest.Clone(e)
	for _, b := range e.Brokers {
		witnesses := b.Signals[diagnose.SignalErrorsAny].Series
		if len(witnesses) == 0 {
			continue
		}
		firstScrape := witnesses[0].Samples[0].T

		for signal, m := range b.Signals {
			for i, s := range m.Series {
				if !signal.MBean().Lazy() || !s.Samples[0].T.After(firstScrape) {
					continue
				}
				if len(s.Samples) == 1 {
					return e, false
				}
				m.Series[i].Samples = subtractFirstSample(s.Samples)
			}
		}
	}
	return e, true
}

func subtractFirstSample(samples []diagnose.Sample) []diagnose.Sample {
	var shown []diagnose.Sample
	var subtracted float64
	for i, s := range samples {
		if i == 0 {
			subtracted = s.V
			continue
		}

		if s.V < samples[i-1].V {
			subtracted = 0
		}
		shown = append(shown, diagnose.Sample{T: s.T, V: s.V - subtracted})
	}
	return shown
}

func TestCountersBornAtZeroKeepTheCause(t *testing.T) {
	compared := 0
	for _, c := range evidencetest.ListCorpus(t) {
		isRelevant := c.Primary == diagnose.PollInterval || c.Primary == diagnose.RestartBurst
		if !isRelevant || missedCases[c.Name].why != "" || !sample.Has(c.Name, 3) {
			continue
		}

		shown, complete := subtractFirstSamples(evidencetest.WithEvidence(t, c).Ev)
		if !complete {
			continue
		}
		compared++

		if got := Classify(shown, diagnose.DefaultLimits()).Findings[0]; got.Class != c.Primary {
			t.Errorf("%s: got %s (%s), want %s", c.Name, got.Class, got.Confidence, c.Primary)
		}
	}

	if compared == 0 {
		t.Error("no case was compared")
	}
}

func TestBurstBornAtZeroHasNoCount(t *testing.T) {
	recorded := evidencetest.LoadMeta(t, evidencetest.Path("corpus", "restart-burst", "over"))
	shown, _ := subtractFirstSamples(evidencetest.WithEvidence(t, recorded).Ev)

	got := Classify(shown, diagnose.DefaultLimits()).Findings[0]

	if !strings.Contains(got.Summary, "doesn't show how many") {
		t.Errorf("a lower bound reads as a count: %s", got.Summary)
	}
}
