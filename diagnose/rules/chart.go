package rules

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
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

// markChange marks the change that came just before the trouble. The caption already tells of a broker's start.
func markChange(c *diagnose.Chart, d diagnose.Diagnosis) *diagnose.Chart {
	if c == nil || d.Changes == nil || len(d.Changes.JustBefore) == 0 {
		return c
	}

	change := d.Changes.JustBefore[0]
	step := c.StepLength()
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
		if b == nil {
			return nil
		}

		return chartSessionErrors(b, about.Family == diagnose.FamilySustainedThrash)
	}

	if g := f.SubjectGroup(about.Subject); g != nil {
		return chartLag(f, g)
	}

	return nil
}

// minChart is the fewest values that make a chart.
const minChart = 5

// chartLag shows a group that falls behind, none that keeps up or catches up.
func chartLag(f *facts.Facts, g *diagnose.Group) *diagnose.Chart {
	first, samples := diagnose.FirstLag(g)
	last, _ := diagnose.LastLag(g)
	if samples < minChart || last.Total-first.Total < f.Limits.LagGrowthRecords {
		return nil
	}

	end := last.At
	span := end.Sub(first.At)
	step := max(1, int(math.Ceil(span.Minutes()/diagnose.MaxChart)))
	c := diagnose.Chart{Title: "Consumer lag", Unit: "records", Step: step}

	for i := min(diagnose.MaxChart, int(span.Minutes())/step+1) - 1; i >= 0; i-- {
		until := end.Add(-time.Duration(i*step) * time.Minute)
		c.Values = append(c.Values, float64(diagnose.FindLag(g, until).Total))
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
