package rules

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/history"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// Chart returns the series behind a diagnosis: session errors of a
// broker, or the lag of a group that falls behind, or the value of an alert without a cause.
// It is nil where there is none.
func Chart(e diagnose.Evidence, d diagnose.Diagnosis, l diagnose.Limits) *diagnose.Chart {
	e = e.Sorted()
	if d.Primary().Class == diagnose.UnexplainedAlert {
		return markChange(chartAlert(e), d)
	}
	return markChange(chartCause(facts.New(&e, l), d.Primary()), d)
}

// markChange marks the change that came just before the trouble. A broker's start has its own mark.
func markChange(c *diagnose.Chart, d diagnose.Diagnosis) *diagnose.Chart {
	if c == nil || d.Changes == nil || len(d.Changes.JustBefore) == 0 {
		return c
	}

	change := d.Changes.JustBefore[0]
	step := time.Duration(c.Step) * time.Minute
	isDated := change.To.Sub(change.From) <= max(2*step, 5*time.Minute)

	if back := max(0, d.At.Sub(change.To)); isDated && back < c.Span() && (c.Restart == nil || change.Kind != diagnose.ChangeStarted) {
		c.Change = new(len(c.Values) - 1 - int(back/step))
		c.Words += " The change just before it came at about " + say.Clock(change.To) + "."
	}

	return c
}

// chartAlert shows the alert's value since the last gap in its history.
func chartAlert(e diagnose.Evidence) *diagnose.Chart {
	a := e.Alert
	n := len(e.Alert.History)
	if n < 2 || a.Value == nil || e.Trigger == nil {
		return nil
	}

	step := a.History[n-1].T.Sub(a.History[n-2].T)
	from := n - 2
	for from > 0 && n-from < diagnose.MaxChart-1 && a.History[from].T.Sub(a.History[from-1].T) == step {
		from--
	}

	c := diagnose.Chart{Title: "The alert's value", Unit: "value", Step: max(1, int(step.Minutes())), Limit: a.Threshold}
	for _, s := range a.History[from:] {
		c.Values = append(c.Values, s.V)
	}

	c.Values = append(c.Values, *a.Value)
	c.Words = fmt.Sprintf("It was %s at %s, and is %s now.", formatValue(c.Values[0]), say.Clock(a.History[from].T), formatValue(*a.Value))

	return &c
}

func chartCause(f *facts.Facts, about diagnose.Finding) *diagnose.Chart {
	if !about.Class.Decides() {
		return nil
	}

	switch about.Family { //nolint:exhaustive // the others are about lost members and lag
	case diagnose.FamilyRestartBurst, diagnose.FamilySustainedThrash:
		b := f.SubjectBroker(about.Subject)
		step := 1
		if b == nil {
			return nil
		}

		if about.Family == diagnose.FamilySustainedThrash {
			step = f.Limits.WaveSeconds / 60 // evictions come in waves, which would look like many bursts
		}

		return chartSessionErrors(f, b, max(1, step))
	}

	if g := f.SubjectGroup(about.Subject); g != nil {
		return chartLag(f, g)
	}

	return nil
}

// chartSessionErrors counts session errors a minute; evictions where there are no errors.
func chartSessionErrors(f *facts.Facts, b *facts.Broker, minutes int) *diagnose.Chart {
	steps := diagnose.MaxChart / minutes
	length := time.Duration(minutes) * time.Minute
	for _, x := range []struct {
		title, unit, noun string
		of                []diagnose.Signal
	}{
		{"Fetch session errors a minute", "fetch session errors", "error", []diagnose.Signal{diagnose.SignalErrors70, diagnose.SignalErrors71, diagnose.SignalErrors106}},
		{"Evicted sessions a minute", "evicted sessions", "eviction", []diagnose.Signal{diagnose.SignalEvictions}},
	} {
		c := diagnose.Chart{Title: x.title + ", " + b.Subject(), Unit: x.unit, Step: minutes, Values: make([]float64, steps)}
		known := 0
		for _, s := range x.of {
			n := b.Counter(s)
			if !n.Known {
				continue
			}

			since := moment.Earlier(n.Since, b.Scrapes.Times[0]) // what the process before counted shows, too
			known = max(known, int(f.At().Sub(since)/length)+1)
			for _, step := range n.Steps {
				if i := steps - 1 - int(f.At().Sub(step.At)/length); i >= 0 && i < steps {
					c.Values[i] += step.N / float64(minutes)
				}
			}
		}

		c.Values = c.Values[steps-min(known, steps):]
		if len(c.Values) < minErrorChart || slices.Max(c.Values) == 0 {
			continue
		}

		c.Limit = findChartThreshold(f, c)
		c.Words = describeErrors(c, x.noun, f.At())
		if back := f.At().Sub(b.Start); !b.Start.IsZero() && back >= 0 && back < c.Span() {
			c.Restart = new(len(c.Values) - 1 - int(back/length))
			c.Words = "The broker restarted at " + say.Clock(b.Start) + ". " + c.Words
		}

		return &c
	}

	return nil
}

// describeErrors gives the peak of a burst, or describes waves.
func describeErrors(c diagnose.Chart, noun string, end time.Time) string {
	count := func(n float64) string { return say.Plural(n, noun, noun+"s") }
	at := func(i int) string { return say.Clock(end.Add(-time.Duration(c.MinutesAgo(i)) * time.Minute)) }
	last, most := len(c.Values)-1, slices.Max(c.Values)

	if c.Step > 1 {
		return describeWaves(c, count, at)
	}
	if peak := slices.Index(c.Values, most); peak < last {
		return fmt.Sprintf("The peak was %s a minute at %s; %s in the last minute.", count(most), at(peak), countOrNone(c.Values[last]))
	}

	return "I counted " + count(most) + " in the last minute."
}

// stepsBetweenRuns is the quiet, in steps of one wave, after which errors are no longer of the same run.
const stepsBetweenRuns = 2

// describeWaves gives the total of a single wave, or else the mean of the last run of waves.
func describeWaves(c diagnose.Chart, count func(float64) string, endOf func(step int) string) string {
	var first, last int
	var sum float64
	for i, v := range c.Values {
		if v == 0 {
			continue
		}

		if sum == 0 || i-last > stepsBetweenRuns {
			first = i
			sum = 0
		}

		last = i
		sum += v
	}

	// A wave may be cut by the end of a step, and the next one may not have come yet.
	isOneWave := last-first < 2
	goesOn := last >= len(c.Values)-2
	mean := count(math.Ceil(sum / float64(last-first+1)))

	switch {
	case isOneWave:
		return fmt.Sprintf("I counted %s between %s and %s.", count(math.Round(sum*float64(c.Step))), endOf(first-1), endOf(last))
	case goesOn:
		return fmt.Sprintf("About %s a minute since %s.", mean, endOf(first-1))
	default:
		return fmt.Sprintf("About %s a minute from %s to %s, and none since.", mean, endOf(first-1), endOf(last))
	}
}

// minChart is the fewest values that make a chart.
const minChart = 5

// minErrorChart is less, since a restart and its burst show in two.
const minErrorChart = 2

// chartLag shows a group that falls behind, none that keeps up or catches up.
func chartLag(f *facts.Facts, g *diagnose.Group) *diagnose.Chart {
	first, samples := history.FirstLag(g)
	last, _ := history.LastLag(g)
	if samples < minChart || last.Total-first.Total < f.Limits.LagGrowthRecords {
		return nil
	}

	end := last.At
	span := end.Sub(first.At)
	step := max(1, int(math.Ceil(span.Minutes()/diagnose.MaxChart)))
	c := diagnose.Chart{Title: "Consumer lag", Unit: "records", Step: step}

	for i := min(diagnose.MaxChart, int(span.Minutes())/step+1) - 1; i >= 0; i-- {
		until := end.Add(-time.Duration(i*step) * time.Minute)
		c.Values = append(c.Values, float64(history.FindLag(g, until).Total))
	}

	if len(c.Values) < minChart {
		return nil
	}

	c.Limit = findChartThreshold(f, c)
	c.Words = describeLag(c, end)

	return &c
}

// describeLag tells the rise from the last step at which lag was near its lowest.
func describeLag(c diagnose.Chart, end time.Time) string {
	const flat = 0.02 // of the whole rise
	low := slices.Min(c.Values)
	now := c.Values[len(c.Values)-1]
	from := len(c.Values) - 2

	for from > 0 && c.Values[from] > low+flat*(now-low) {
		from--
	}

	return fmt.Sprintf("Lag rose from %s to %s since %s.", say.Count(c.Values[from]), say.Count(now), say.Clock(end.Add(-time.Duration(c.MinutesAgo(from))*time.Minute)))
}

// findChartThreshold returns the alert's threshold if the alert seems to measure what the chart shows, that is, if its value is
// near the chart's last.
func findChartThreshold(f *facts.Facts, c diagnose.Chart) *float64 {
	a := f.Evidence.Alert
	last := c.Values[len(c.Values)-1]
	if a.Threshold == nil || a.Value == nil || *a.Threshold <= 0 || last <= 0 || math.Abs(*a.Value-last) > last/4 {
		return nil
	}
	return a.Threshold
}

func countOrNone(n float64) string {
	if n == 0 {
		return "none"
	}
	return say.Count(n)
}
