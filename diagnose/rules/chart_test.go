package rules

import (
	"path/filepath"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/evidencetest"
)

func TestChart(t *testing.T) {
	for name, want := range map[string]string{
		"restart-burst/over":            "20 at 2026-11-30T02:22:00Z, none at 2026-11-30T02:30:00Z. The broker started at 2026-11-30T02:20:20Z.",
		"cache-thrash/waves":            "About 32 from 2026-11-30T02:10:00Z to 2026-11-30T02:30:00Z.",
		"lag-stable-group/grows":        "10,000 at 2026-11-30T02:20:00Z, 40,000 at 2026-11-30T02:30:00Z.",
		"lag-stable-group/near-falling": "",
		"quiet/broker":                  "",
	} {
		dir := filepath.Join("..", "testdata", "corpus", filepath.FromSlash(name))
		c := evidencetest.WithEvidence(t, evidencetest.LoadMeta(t, dir))
		l := diagnose.DefaultLimits()
		got := Chart(c.Ev, Classify(c.Ev, l), l)
		if got == nil {
			got = &diagnose.Chart{}
		}
		if got.Words != want || len(got.Values) > diagnose.MaxChart {
			t.Errorf("%s: %q, want %q; %d values", name, got.Words, want, len(got.Values))
		}
	}
}

// The threshold is drawn where the alert measures what is drawn.
func TestChartLimit(t *testing.T) {
	c := evidencetest.WithEvidence(t, evidencetest.LoadMeta(t, filepath.Join("..", "testdata", "corpus", "lag-stable-group", "grows")))
	l, threshold := diagnose.DefaultLimits(), 15000.0
	for value, want := range map[float64]bool{39000: true, 300: false} {
		c.Ev.Alert.Threshold, c.Ev.Alert.Value = &threshold, &value
		if got := Chart(c.Ev, Classify(c.Ev, l), l); got == nil || (got.Limit != nil) != want {
			t.Errorf("the alert measured %v: %+v", value, got)
		}
	}
}
