package facts

import (
	"math"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// every10 are scrapes from a second to another.
func every10(from, to int, starts ...int) scrapes {
	sc := scrapes{Every: 10 * time.Second}
	for s := from; s <= to; s += 10 {
		sc.Times = append(sc.Times, synthetic.AtSecond(s))
	}
	for _, s := range starts {
		sc.Starts = append(sc.Starts, synthetic.AtSecond(s))
	}
	return sc
}

func TestCounter(t *testing.T) {
	type want struct {
		known      bool
		raw, older float64
		steps      []Step
		silent     time.Duration
	}
	tests := []struct {
		name    string
		metric  diagnose.Metric
		sc      scrapes
		visible bool
		want    want
	}{
		{
			"born beside scraped siblings: the first value counts",
			synthetic.OkMetric(synthetic.Series("", 50, 20, 60, 20)), every10(0, 60, -1000), true,
			want{true, 20, 0, []Step{{synthetic.AtSecond(40), synthetic.AtSecond(50), 20}}, 10 * time.Second},
		},
		{
			"born in the first scrape after the process start",
			synthetic.OkMetric(synthetic.Series("", 10, 20, 20, 20)), every10(10, 20, 5), true,
			want{true, 20, 0, []Step{{synthetic.AtSecond(5), synthetic.AtSecond(10), 20}}, 10 * time.Second},
		},
		{
			"there from the beginning of the range: the value is from before",
			synthetic.OkMetric(synthetic.Series("", 0, 300, 10, 300, 20, 302)), every10(0, 20, -1000), true,
			want{true, 302, 300, []Step{{synthetic.AtSecond(10), synthetic.AtSecond(20), 2}}, 0},
		},
		{
			"absent beside siblings: zero since the process start",
			diagnose.Metric{Reading: diagnose.Reading{Status: diagnose.StatusEmpty}}, every10(0, 60, -1000), true,
			want{true, 0, 0, nil, 1060 * time.Second},
		},
		{
			"absent without siblings: not exported",
			diagnose.Metric{Reading: diagnose.Reading{Status: diagnose.StatusEmpty}}, every10(0, 60, -1000), false,
			want{known: false},
		},
		{
			"a source that failed is not zero",
			diagnose.Metric{Reading: diagnose.Reading{Status: diagnose.StatusTimeout}}, every10(0, 60, -1000), true,
			want{known: false},
		},
		{
			"a value that went down is a new process",
			synthetic.OkMetric(synthetic.Series("", 0, 50, 10, 50, 20, 3, 30, 4)), every10(0, 30), true,
			want{true, 4, 0, []Step{{synthetic.AtSecond(10), synthetic.AtSecond(20), 3}, {synthetic.AtSecond(20), synthetic.AtSecond(30), 1}}, 0},
		},
		{
			"a restart without a drop: the whole new value counts",
			synthetic.OkMetric(synthetic.Series("", 0, 20, 10, 20, 40, 25)), every10(0, 40, -1000, 30), true,
			want{true, 25, 0, []Step{{synthetic.AtSecond(30), synthetic.AtSecond(40), 25}}, 0},
		},
		{
			"a restart that the series did not survive: zero since the start",
			synthetic.OkMetric(synthetic.Series("", 0, 20, 10, 20)), every10(0, 60, -1000, 30), true,
			want{true, 0, 0, nil, 60 * time.Second},
		},
		{
			"a renamed target goes on: nothing happened",
			synthetic.OkMetric(synthetic.Series("a", 0, 300, 10, 300), synthetic.Series("b", 30, 300, 40, 301)), every10(0, 40, -1000), true,
			want{true, 301, 300, []Step{{synthetic.AtSecond(30), synthetic.AtSecond(40), 1}}, 0},
		},
		{
			"a renamed target with a restart: born with a high value",
			synthetic.OkMetric(synthetic.Series("a", 0, 300, 10, 300), synthetic.Series("b", 40, 310)), every10(0, 40, -1000, 30), true,
			want{true, 310, 0, []Step{{synthetic.AtSecond(30), synthetic.AtSecond(40), 310}}, 0},
		},
		{
			"two jobs scrape the same broker: counted once",
			synthetic.OkMetric(synthetic.Series("a", 0, 1, 20, 5), synthetic.Series("b", 5, 1, 25, 5)), every10(0, 20, -1000), true,
			want{true, 5, 1, []Step{{synthetic.AtSecond(0), synthetic.AtSecond(20), 4}}, 0},
		},
		{
			"a gap loses nothing",
			synthetic.OkMetric(synthetic.Series("", 0, 1, 10, 1, 90, 8)), every10(0, 90, -1000), true,
			want{true, 8, 1, []Step{{synthetic.AtSecond(10), synthetic.AtSecond(90), 7}}, 0},
		},
		{
			"NaN and Inf are no values",
			synthetic.OkMetric(synthetic.Series("", 0, 1, 10, math.NaN(), 20, math.Inf(1), 30, 2)), every10(0, 30, -1000), true,
			want{true, 2, 1, []Step{{synthetic.AtSecond(0), synthetic.AtSecond(30), 1}}, 0},
		},
		{
			"label sets add up",
			synthetic.OkMetric(
				diagnose.Series{Labels: map[string]string{"version": "12"}, Samples: synthetic.Series("", 0, 1, 10, 2).Samples},
				diagnose.Series{Labels: map[string]string{"version": "13"}, Samples: synthetic.Series("", 0, 5, 10, 9).Samples},
			), every10(0, 10, -1000), true,
			want{true, 11, 6, []Step{{synthetic.AtSecond(0), synthetic.AtSecond(10), 5}}, 0},
		},
		{
			"nothing was scraped",
			diagnose.Metric{Reading: diagnose.Reading{Status: diagnose.StatusEmpty}}, scrapes{}, true,
			want{known: false},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := newCounter(tt.metric, tt.sc, tt.visible)
			if c.Known != tt.want.known {
				t.Fatalf("known %v, want %v", c.Known, tt.want.known)
			}
			if !c.Known {
				return
			}
			if c.Raw != tt.want.raw || c.Older != tt.want.older {
				t.Errorf("raw %v (older %v), want %v (%v)", c.Raw, c.Older, tt.want.raw, tt.want.older)
			}
			if len(c.Steps) != len(tt.want.steps) {
				t.Fatalf("steps %v, want %v", c.Steps, tt.want.steps)
			}
			for i, s := range c.Steps {
				if w := tt.want.steps[i]; !s.From.Equal(w.From) || !s.At.Equal(w.At) || s.N != w.N || s.N < 0 {
					t.Errorf("step %d is %v, want %v", i, s, w)
				}
			}
			if c.Silent() != tt.want.silent {
				t.Errorf("silent for %v, want %v", c.Silent(), tt.want.silent)
			}
		})
	}
}

func TestCounterWindow(t *testing.T) {
	c := newCounter(synthetic.OkMetric(synthetic.Series("", 0, 1, 10, 2, 20, 2, 30, 7)), every10(0, 30, -1000), true)
	if n := c.Increase(synthetic.AtSecond(10), synthetic.AtSecond(30)); n != 5 {
		t.Errorf("the step at the open end is left out: %v, want 5", n)
	}
	if n := c.Increase(synthetic.AtSecond(0), synthetic.AtSecond(20)); n != 1 {
		t.Errorf("increase %v, want 1", n)
	}
	if c.Covers(synthetic.AtSecond(-1)) {
		t.Error("what happened before the first sample is not known when there was a value already")
	}
	if !c.Covers(synthetic.AtSecond(0)) || c.NoStep(synthetic.AtSecond(0)) || !c.NoStep(synthetic.AtSecond(30)) {
		t.Error("covers from the first scrape on; no step only after the last")
	}
}

func TestUnion(t *testing.T) {
	var times []time.Time
	for _, s := range []diagnose.Series{synthetic.Series("", 10, 0, 30, 0), synthetic.Series("", 10, 1, 30, 1), synthetic.Series("", 0, 1, 20, 1, 20, 2, 40, 1), synthetic.Series("")} {
		times = union(times, s.Samples)
	}
	for i, want := range []int{0, 10, 20, 30, 40} {
		if len(times) != 5 || !times[i].Equal(synthetic.AtSecond(want)) {
			t.Fatalf("times %v", times)
		}
	}
}

func TestLeadership(t *testing.T) {
	f := &Facts{Evidence: &diagnose.Evidence{At: synthetic.AtSecond(100)}, Limits: diagnose.DefaultLimits()}
	build := func(leaders diagnose.Series, starts ...float64) *Broker {
		var p []float64
		for i, s := range starts {
			p = append(p, float64(i*50), float64(synthetic.AtSecond(int(s)).Unix()))
		}
		return NewBroker(f, &diagnose.Broker{ID: 3, Signals: map[diagnose.Signal]diagnose.Metric{
			diagnose.SignalProcessStart: synthetic.OkMetric(synthetic.Series("", p...)), diagnose.SignalLeaders: synthetic.OkMetric(leaders),
		}})
	}
	b := build(synthetic.Series("", 0, 40, 60, 0, 70, 0, 80, 30, 90, 40), -500, 50)
	if !b.Leaders.Back().Equal(synthetic.AtSecond(80)) || b.Leaders.Before != 40 || !b.Leaders.Plateau() || len(b.Leaders.Rises) != 2 {
		t.Errorf("back in two steps: %+v", b.Leaders)
	}
	if b := build(synthetic.Series("", 0, 40, 60, 40), -500, 50); !b.Leaders.Back().Equal(synthetic.AtSecond(60)) {
		t.Errorf("back in the first scrape: %+v", b.Leaders)
	}
	if b := build(synthetic.Series("", 0, 40, 60, 0), -500, 50); b.LeadersBack() || b.Leaders.Plateau() {
		t.Errorf("not back: %+v", b.Leaders)
	}
	if b := build(synthetic.Series("", 0, 40, 60, 35), -500, 50); b.Leaders.Plateau() {
		t.Errorf("35 of 40 is not the plateau: %+v", b.Leaders)
	}
}

func TestCapacity(t *testing.T) {
	yes, no := true, false
	for _, tt := range []struct {
		slots   string
		sharded *bool
		want    int
	}{
		{"1000", nil, 1000}, {"1000", &yes, 1000}, {"7", &yes, 0}, {"7", &no, 7}, {"7", nil, -1},
		{"23", &yes, 16}, {"0", nil, 0}, {"-1", &yes, -1}, {"many", &yes, -1}, {"", &yes, -1},
	} {
		f := &Facts{Evidence: &diagnose.Evidence{Cluster: diagnose.Cluster{ShardedCache: tt.sharded}}}
		b := NewBroker(f, &diagnose.Broker{Slots: diagnose.Setting{Reading: diagnose.Reading{Status: diagnose.StatusOK}, Value: tt.slots}})
		if b.Capacity != tt.want {
			t.Errorf("%q slots: capacity %d, want %d", tt.slots, b.Capacity, tt.want)
		}
	}
}
