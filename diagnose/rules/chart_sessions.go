package rules

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	// errorChartReach is how far back a chart of session errors and its caption look.
	errorChartReach = diagnose.MaxChart * time.Minute
	// minErrorChart is the fewest values of such a chart, since a burst shows in two.
	minErrorChart = 2
	// chartedWaves is how many of the last waves have to fit. With more, the steps would be too long to part them.
	chartedWaves = 3
)

// sessionEvents are a broker's session errors or evictions within errorChartReach.
type sessionEvents struct {
	title, noun string
	// increases are in the order of time.
	increases []facts.Step
	// since is the moment from which they are known.
	since time.Time
}

// chartSessionErrors plots a broker's session errors scrape by scrape, or its evictions where there are no errors.
func chartSessionErrors(b *facts.Broker, inWaves bool) *diagnose.Chart {
	events := listSessionEvents(b, "Fetch session errors", "error", diagnose.SignalErrors70, diagnose.SignalErrors71, diagnose.SignalErrors106)
	if len(events.increases) == 0 {
		events = listSessionEvents(b, "Evicted sessions", "eviction", diagnose.SignalEvictions)
	}
	if len(events.increases) == 0 {
		return nil
	}

	from := events.increases[0].At
	captionMinutes := 1

	if inWaves {
		wave := time.Duration(b.Facts.Limits.WaveSeconds) * time.Second
		last := events.increases[len(events.increases)-1].At

		from = timeline.Later(from, last.Add(-chartedWaves*wave))
		captionMinutes = max(1, int(wave.Minutes()))
	}

	chart := events.plotScrapes(b, from)
	if len(chart.Values) < minErrorChart {
		return nil
	}

	now := b.Facts.At()
	rates := events.averageByMinutes(now, captionMinutes)
	chart.Words = describeErrors(rates, events.noun, now)

	if perMinute := findChartThreshold(b.Facts, rates); perMinute != nil {
		chart.Limit = new(*perMinute * chart.StepLength().Minutes())
	}
	if age := now.Sub(b.Start); age >= 0 && age < rates.Span() {
		chart.Words = "The broker restarted at " + say.Clock(b.Start) + ". " + chart.Words
	}
	if back := b.Scrapes.Last().Sub(b.Start); back >= 0 && back < chart.Span() {
		chart.Restart = new(len(chart.Values) - 1 - int(back/chart.StepLength()))
	}

	return &chart
}

func listSessionEvents(b *facts.Broker, title, noun string, signals ...diagnose.Signal) sessionEvents {
	now := b.Facts.At()
	events := sessionEvents{title: title, noun: noun, since: now}

	for _, signal := range signals {
		counter := b.Counter(signal)
		if !counter.Known {
			continue
		}

		since := timeline.Earlier(counter.Since, b.Scrapes.Times[0]) // what the process before counted shows too
		events.since = timeline.Earlier(events.since, since)
		events.increases = append(events.increases, counter.Within(now.Add(-errorChartReach), now)...)
	}

	slices.SortFunc(events.increases, func(x, y facts.Step) int { return x.At.Compare(y.At) })

	return events
}

// plotScrapes counts the events up to the last scrape, in the shortest steps that reach back to a moment.
func (e sessionEvents) plotScrapes(b *facts.Broker, from time.Time) diagnose.Chart {
	interval := max(time.Second, b.Scrapes.Every.Round(time.Second))
	step := chooseStep(interval, b.Scrapes.Last().Sub(from))
	seconds := int(step.Seconds())

	// Steps end between two scrapes, so that one that is a little early or late stays in its step.
	end := b.Scrapes.Last().Add(interval / 2)

	return diagnose.Chart{
		Title:       e.title + ", " + b.Subject(),
		Unit:        fmt.Sprintf("%ss per %d s", e.noun, seconds),
		Step:        int(math.Ceil(step.Minutes())),
		StepSeconds: seconds,
		Values:      e.countBySteps(end, step, diagnose.MaxChart),
	}
}

// chooseStep returns the shortest round step with which a chart holds a span and the calm before it. A step is a whole
// number of scrapes, or else a steady rate would look like waves.
func chooseStep(interval, span time.Duration) (step time.Duration) {
	const calmSteps = 2

	for _, round := range []time.Duration{5 * time.Second, 10 * time.Second, 15 * time.Second, 30 * time.Second, time.Minute} {
		step = (round + interval - 1).Truncate(interval)
		if span <= (diagnose.MaxChart-calmSteps)*step {
			break
		}
	}

	return step
}

// averageByMinutes returns the events a minute, in steps of some minutes. The caption is written from these.
func (e sessionEvents) averageByMinutes(end time.Time, minutes int) diagnose.Chart {
	rates := diagnose.Chart{Step: minutes}
	steps := (diagnose.MaxChart + minutes - 1) / minutes

	for _, count := range e.countBySteps(end, rates.StepLength(), steps) {
		rates.Values = append(rates.Values, count/float64(minutes))
	}

	return rates
}

// countBySteps counts the events in the last steps before an end. It leaves out the steps of which nothing is known.
func (e sessionEvents) countBySteps(end time.Time, step time.Duration, most int) []float64 {
	known := int(max(0, end.Sub(e.since))/step) + 1
	counts := make([]float64, min(known, most))

	for _, increase := range e.increases {
		if i := len(counts) - 1 - int(end.Sub(increase.At)/step); i >= 0 && i < len(counts) {
			counts[i] += increase.N
		}
	}

	return counts
}

// describeErrors gives the peak of a burst, or describes waves.
func describeErrors(c diagnose.Chart, noun string, end time.Time) string {
	count := func(n float64) string { return say.Plural(n, noun, noun+"s") }
	at := func(i int) string { return say.Clock(end.Add(-c.Ago(i))) }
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

func countOrNone(n float64) string {
	if n == 0 {
		return "none"
	}
	return say.Count(n)
}
