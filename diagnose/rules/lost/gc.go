package lost

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// gcKind tells a JVM's series apart. Micrometer and OpenTelemetry split a collector's time by action or cause, and
// create a series only at its first collection. The JMX exporter does neither.
type gcKind struct{ collector, action, cause string }

// isConcurrent holds for the cycles of ZGC and Shenandoah, G1's concurrent phase and CMS, whose time is no pause.
func (k gcKind) isConcurrent() bool {
	collector := strings.ToLower(k.collector)
	return strings.Contains(collector, "cycle") || strings.Contains(collector, "concurrent")
}

// measureGC returns how long a JVM stood still for garbage collection, between the scrapes that enclose a span.
func measureGC(client *diagnose.Client, span timeline.Span) (spent time.Duration, known bool) {
	byKind := measureCollections(client, span)

	// Two exporters of one JVM each report the whole time. They differ in how they split it.
	byExporter := map[[2]bool]time.Duration{}
	for kind, took := range byKind {
		exporter := [2]bool{kind.action != "", kind.cause != ""}
		byExporter[exporter] += took
		spent = max(spent, byExporter[exporter])
	}

	return spent, len(byKind) > 0
}

// measureCollections returns the time of each kind. It is empty without both scrapes, or after a restart between them.
func measureCollections(client *diagnose.Client, span timeline.Span) map[gcKind]time.Duration {
	metric := client.Signals[diagnose.SignalGC]
	if !metric.Usable() {
		return nil
	}

	scrapes := listScrapes(client)
	earlier := timeline.TimesUntil(scrapes, span.From)
	next := slices.IndexFunc(scrapes, func(at time.Time) bool { return !at.Before(span.To) })
	if len(earlier) == 0 || next < 0 {
		return nil
	}
	before, after := earlier[len(earlier)-1], scrapes[next]

	byKind := map[gcKind]time.Duration{}
	for _, series := range metric.Series {
		kind := gcKind{series.Labels["gc"], series.Labels["action"], series.Labels["cause"]}
		samples := facts.Finite(series.Samples)

		isOfEarlierProcess := len(samples) == 0 || samples[len(samples)-1].T.Before(before.Add(-sameScrape))
		if kind.isConcurrent() || isOfEarlierProcess {
			continue
		}

		if kind.action != "" && samples[0].T.After(before.Add(sameScrape)) {
			if samples[0].T.After(after.Add(sameScrape)) {
				samples = facts.Chain{{T: after}}
			}
			samples = append(facts.Chain{{T: before}}, samples...)
		}

		growth, isKnown := measureGrowth(samples, span)
		if !isKnown {
			return nil
		}
		byKind[kind] = max(byKind[kind], inUnit(growth, time.Second)) // an exporter without rules has two names for each
	}

	return byKind
}
