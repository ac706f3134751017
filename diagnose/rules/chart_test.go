package rules

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func TestChart(t *testing.T) {
	for name, want := range map[string]string{
		"restart-burst/over":            "The broker restarted at 2026-11-30T02:20:20Z. The peak was 20 errors a minute at 2026-11-30T02:22:00Z; none in the last minute.",
		"cache-thrash/waves":            "About 32 errors a minute since 2026-11-30T02:10:00Z.",
		"lag-stable-group/grows":        "Lag rose from 10,000 to 40,000 since 2026-11-30T02:21:00Z.",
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

func TestChartMarksTheRestart(t *testing.T) {
	for name, want := range map[string]bool{"restart-burst/over": true, "cache-thrash/after-restart": true, "cache-thrash/waves": false} {
		c := evidencetest.WithEvidence(t, evidencetest.LoadMeta(t, filepath.Join("..", "testdata", "corpus", filepath.FromSlash(name))))
		l := diagnose.DefaultLimits()
		got := Chart(c.Ev, Classify(c.Ev, l), l)
		if got.Restart != nil != want {
			t.Fatalf("%s: restart %v", name, got.Restart)
		}
		if name == "restart-burst/over" && got.MinutesAgo(*got.Restart) != 9 {
			t.Errorf("it started 9 min 40 s before the end, and is marked %d min before", got.MinutesAgo(*got.Restart))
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

func TestChartMarksTheChangeJustBefore(t *testing.T) {
	c := evidencetest.WithEvidence(t, evidencetest.LoadMeta(t, filepath.Join("..", "testdata", "corpus", "lag-stable-group", "grows")))
	l := diagnose.DefaultLimits()
	d := Classify(c.Ev, l)
	for ago, isMarked := range map[int]bool{4: true, 90: false} {
		at := d.At.Add(-time.Duration(ago) * time.Minute)
		d.Changes = &diagnose.ChangeReport{JustBefore: []diagnose.Change{{From: at.Add(-time.Minute), To: at}}}
		if got := Chart(c.Ev, d, l); (got.Change != nil) != isMarked || isMarked && got.MinutesAgo(*got.Change) != ago {
			t.Errorf("a change %d minutes ago: %+v", ago, got)
		}
	}
}
