package facts

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func TestCounterBornAtZero(t *testing.T) {
	series := synthetic.Series
	step := func(from, at int, n float64) Step {
		return Step{From: synthetic.AtSecond(from), At: synthetic.AtSecond(at), N: n}
	}

	always := series("", 0, 1, 10, 2, 20, 3, 30, 4, 40, 5, 50, 6, 60, 7)
	steady := every10(0, 60, -1000)
	restarted := every10(0, 60, -1000, 25)

	tests := []struct {
		name    string
		signal  diagnose.Signal
		series  []diagnose.Series
		witness diagnose.Series
		scrapes scrapes
		steps   []Step
		raw     float64
		atLeast bool
	}{
		{
			name: "an error counter has counted before the dropped scrape", signal: diagnose.SignalErrors70,
			series: []diagnose.Series{series("", 50, 0, 60, 0)}, witness: always, scrapes: steady,
			steps: []Step{step(30, 40, 1)}, raw: 1, atLeast: true,
		},
		{
			name: "later requests come on top", signal: diagnose.SignalLeaveRequests,
			series: []diagnose.Series{series("", 50, 0, 60, 3)}, witness: always, scrapes: steady,
			steps: []Step{step(30, 40, 1), step(50, 60, 3)}, raw: 4, atLeast: true,
		},
		{
			name: "a counter is born again after a restart", signal: diagnose.SignalErrors70,
			series: []diagnose.Series{series("", 0, 9, 10, 9, 40, 0, 50, 0)}, witness: always, scrapes: restarted,
			steps: []Step{step(25, 40, 1)}, raw: 1, atLeast: true,
		},
		{
			name: "a birth in the former process isn't part of the raw value", signal: diagnose.SignalErrors70,
			series: []diagnose.Series{series("", 20, 0)}, witness: always, scrapes: restarted,
			steps: []Step{step(0, 10, 1)}, atLeast: true,
		},
		{
			name: "a birth with a value is exact", signal: diagnose.SignalErrors70,
			series: []diagnose.Series{series("", 50, 20, 60, 20)}, witness: always, scrapes: steady,
			steps: []Step{step(40, 50, 20)}, raw: 20,
		},
		{
			name: "evictions exist before their first event", signal: diagnose.SignalEvictions,
			series: []diagnose.Series{series("", 50, 0, 60, 0)}, witness: always, scrapes: steady,
		},
		{
			name: "all counters show up a scrape after the gauges", signal: diagnose.SignalErrors70,
			series: []diagnose.Series{series("", 10, 0, 60, 0)}, witness: series("", 10, 0, 60, 5), scrapes: steady,
		},
		{
			name: "a renamed target begins at 0 again", signal: diagnose.SignalErrors70,
			series: []diagnose.Series{series("a", 0, 0, 20, 0), series("b", 40, 0, 60, 0)}, witness: always, scrapes: steady,
		},
		{
			name: "an exporter lists the error before and after a restart", signal: diagnose.SignalErrors70,
			series: []diagnose.Series{series("", 0, 0, 20, 0, 30, 0, 60, 0)}, witness: always, scrapes: restarted,
		},
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			signals := map[diagnose.Signal]diagnose.Metric{
				tt.signal:                synthetic.OkMetric(tt.series...),
				diagnose.SignalErrorsAny: synthetic.OkMetric(tt.witness),
			}
			b := NewBroker(&Facts{Evidence: &diagnose.Evidence{}}, &diagnose.Broker{Signals: signals})
			b.Scrapes = tt.scrapes

			c := b.Counter(tt.signal)

			if !slices.Equal(c.Steps, tt.steps) || c.Raw != tt.raw || c.AtLeast != tt.atLeast {
				t.Errorf("got steps %v, raw %v and at least %v, want %v, %v and %v",
					c.Steps, c.Raw, c.AtLeast, tt.steps, tt.raw, tt.atLeast)
			}
		})
	}
}
