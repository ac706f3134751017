package facts

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Counter is what one counter did while it was watched, worked out from raw
// samples. Births, resets, renamed scrape targets and gaps are resolved here,
// once:
//
//   - A series that is born while other series of the broker were already
//     scraped counts from zero: Kafka registers an error meter at its first
//     error, so its first value is the whole burst. rate() and increase() give
//     0 for it. If that value is 0, see addHiddenEvents.
//   - A value that went down, or a process start between two samples, is a new
//     process: the new value counts from zero. Nothing is ever negative.
//   - A series that goes on under another target name (instance, pod …) is the
//     same counter.
//   - A gap loses nothing, since the counter is cumulative; what happened in it
//     is dated by its two ends.
type Counter struct {
	// Known is false when the counter could not be seen.
	Known bool
	// Steps are the increases in the order of time.
	Steps []Step
	// Raw is the value since the process start; older is the part of it that
	// was there at the first sample and cannot be dated.
	Raw, Older float64
	// AtLeast says that the counts are lower bounds, because a step of 1 stands
	// for a number of events that Prometheus doesn't show.
	AtLeast bool
	// Since is the moment from which the counter's history is known: the
	// process start where that is known and nothing happened unseen, else the
	// first scrape.
	Since time.Time
	// whole is true when nothing since the process start is unseen, however
	// short ago that was.
	whole bool
	// Last is the last scrape at which it would have shown.
	Last time.Time
}

// Step is one increase: by n, after from and not later than at.
type Step struct {
	From, At time.Time
	N        float64
}

// Total adds the steps up.
func Total(steps []Step) float64 {
	n := 0.0
	for _, s := range steps {
		n += s.N
	}
	return n
}

// Increase sums the steps that were seen in (from, to].
func (c Counter) Increase(from, to time.Time) float64 { return Total(c.Within(from, to)) }

// Within returns the steps seen in (from, to], as a part of those of the counter.
func (c Counter) Within(from, to time.Time) []Step {
	until := func(t time.Time) int {
		return sort.Search(len(c.Steps), func(i int) bool { return c.Steps[i].At.After(t) })
	}
	i := until(from)
	j := max(i, until(to))
	return c.Steps[i:j:j]
}

// Silent is how long the counter is known not to have moved, up to its last
// scrape.
func (c Counter) Silent() time.Duration {
	from := c.Since
	if n := len(c.Steps); n > 0 {
		from = c.Steps[n-1].At
	}
	return max(0, c.Last.Sub(from))
}

// Covers reports whether the counter's history is known from that moment on, or
// for the whole life of the process.
func (c Counter) Covers(from time.Time) bool { return c.Known && (c.whole || !c.Since.After(from)) }

// NoStep reports that a counter is known and did not move from a moment on.
func (c Counter) NoStep(from time.Time) bool {
	return c.Covers(from) && len(c.Within(from, c.Last)) == 0
}

// identityLabels name a scrape target. A series that differs only in them from
// one that ended is the same counter after a rename.
var identityLabels = map[string]bool{
	"instance": true, "pod": true, "kubernetes_pod_name": true, "pod_name": true, "host": true, "hostname": true,
	"node": true, "node_name": true, "job": true, "container": true, "endpoint": true, "replica": true,
	"prometheus": true, "prometheus_replica": true, "uid": true, "pod_ip": true, "ip": true,
}

// Chain is one counter or gauge through all its target names: samples in the
// order of time, without stale duplicates, NaN and Inf.
type Chain []diagnose.Sample

// Chains joins the series of a metric that differ only in the name of their
// scrape target. Where two overlap (the same broker scraped by two jobs), the
// later one takes over after the earlier one's last sample.
func Chains(m diagnose.Metric) []Chain {
	if len(m.Series) == 1 { // the usual case, and rules ask often
		if c := Finite(m.Series[0].Samples); len(c) > 0 {
			return []Chain{c}
		}
		return nil
	}

	bySelf := map[string][]diagnose.Series{}
	var keys []string
	for _, s := range m.Series {
		k := diagnose.LabelKey(s.Labels, identityLabels)
		if _, seen := bySelf[k]; !seen {
			keys = append(keys, k)
		}
		bySelf[k] = append(bySelf[k], s)
	}

	slices.Sort(keys)
	var out []Chain
	for _, k := range keys {
		if c := join(bySelf[k]); len(c) > 0 {
			out = append(out, c)
		}
	}

	return out
}

func join(series []diagnose.Series) Chain {
	if len(series) == 1 {
		return Finite(series[0].Samples)
	}

	parts := make([]Chain, 0, len(series))
	for _, s := range series {
		if c := Finite(s.Samples); len(c) > 0 {
			parts = append(parts, c)
		}
	}

	slices.SortStableFunc(parts, func(a, b Chain) int {
		if d := a[0].T.Compare(b[0].T); d != 0 {
			return d
		}
		return len(b) - len(a)
	})

	var out Chain
	for _, p := range parts {
		for _, s := range p {
			if len(out) == 0 || s.T.After(out[len(out)-1].T) {
				out = append(out, s)
			}
		}
	}

	return out
}

// Finite leaves out samples that are no number.
func Finite(samples []diagnose.Sample) Chain {
	bad := func(s diagnose.Sample) bool { return math.IsNaN(s.V) || math.IsInf(s.V, 0) }
	if !slices.ContainsFunc(samples, bad) {
		return samples
	}
	return slices.DeleteFunc(slices.Clone(samples), bad)
}

// scrapes is when a target was scraped and when its process started.
type scrapes struct {
	// Times are all scrapes in the evidence, in order.
	Times []time.Time
	// Starts are the process starts that are known, in order.
	Starts []time.Time
	// Every is the scrape interval, 0 when unknown.
	Every time.Duration
}

// Before returns the last scrape before t; zero if there was none.
func (s scrapes) Before(t time.Time) time.Time {
	i, _ := slices.BinarySearchFunc(s.Times, t, time.Time.Compare)
	if i == 0 {
		return time.Time{}
	}
	return s.Times[i-1]
}

// Last returns the last scrape; zero if there was none.
func (s scrapes) Last() time.Time {
	if len(s.Times) == 0 {
		return time.Time{}
	}
	return s.Times[len(s.Times)-1]
}

// first returns the first scrape; zero if there was none.
func (s scrapes) first() time.Time {
	if len(s.Times) == 0 {
		return time.Time{}
	}
	return s.Times[0]
}

// StartBy returns the latest process start not after t; zero if unknown.
func (s scrapes) StartBy(t time.Time) time.Time {
	var out time.Time
	for _, v := range s.Starts {
		if !v.After(t) {
			out = v
		}
	}
	return out
}

// StartIn returns a process start in (from, to]; ok is false if there is none.
func (s scrapes) StartIn(from, to time.Time) (time.Time, bool) {
	v := s.StartBy(to)
	return v, !v.IsZero() && v.After(from)
}

// newCounter follows a counter through its samples. visible says that an
// absent series means zero: a sibling of the same broker was scraped.
func newCounter(m diagnose.Metric, sc scrapes, visible bool) Counter {
	c := Counter{Last: sc.Last(), Since: sc.first()}
	all := Chains(m)
	c.Known = m.Usable() && (len(all) > 0 || visible) && len(sc.Times) > 0

	if !c.Known {
		return c
	}

	start := sc.StartBy(c.Last)
	for _, ch := range all {
		steps, base := follow(ch, sc)
		if c.Steps == nil {
			c.Steps = steps
		} else {
			c.Steps = append(c.Steps, steps...)
		}

		if end := ch[len(ch)-1]; !end.T.Before(start) {
			c.Raw += end.V
			c.Older += base
		}
	}

	c.Steps = merge(c.Steps)
	if c.whole = !start.IsZero() && c.Older == 0; c.whole && start.Before(c.Since) {
		c.Since = start
	}

	return c
}

// follow turns a chain into steps. base is the part of the present value that
// was there at the first sample and cannot be dated.
func follow(ch Chain, sc scrapes) (steps []Step, base float64) {
	prev := diagnose.Sample{T: sc.Before(ch[0].T)}
	born := !prev.T.IsZero()
	if s, ok := sc.StartIn(sc.first().Add(-sc.Every), ch[0].T); ok && s.After(prev.T) {
		prev.T = s
		born = true
	}

	if !born {
		prev = ch[0]
		base = ch[0].V
	}

	if !slices.ContainsFunc(sc.Starts, prev.T.Before) {
		sc.Starts = nil // spares each sample the search
	}

	for _, cur := range ch {
		if !cur.T.After(prev.T) {
			continue
		}

		from := prev.T
		was := prev.V
		if s, ok := sc.StartIn(prev.T, cur.T); ok {
			from = s
			was = 0
			base = 0
		} else if cur.V < prev.V {
			was = 0
			base = 0
		}

		if n := cur.V - was; n > 0 {
			steps = append(steps, Step{From: from, At: cur.T, N: n})
		}

		prev = cur
	}

	return steps, base
}

// merge orders steps and adds up those of one scrape, in place.
func merge(steps []Step) []Step {
	slices.SortFunc(steps, func(a, b Step) int {
		if d := a.At.Compare(b.At); d != 0 {
			return d
		}
		return a.From.Compare(b.From)
	})

	out := steps[:0]
	for _, s := range steps {
		if k := len(out) - 1; k >= 0 && out[k].At.Equal(s.At) {
			out[k].N += s.N
			continue
		}
		out = append(out, s)
	}

	return out
}
