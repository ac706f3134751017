package groups

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// newGCView reads how long the lost member's JVM collected garbage while the member was silent.
func newGCView(l *loss) gcView {
	client := l.pickClient()
	if client == nil {
		return gcView{}
	}

	spent, known := measureGC(client, l.silentSince(), l.droppedBy)
	if !known {
		return l.findEarlierGCView()
	}

	words := say.Seconds(spent) + " of garbage collection while it was silent"

	return gcView{known: true, spent: spent, cite: citeClient(client, diagnose.SignalGC, words)}
}

// findEarlierGCView returns the GC pause of the same client's previous eviction, if that was caused by garbage
// collection and the client is gone again. A JVM answers no scrape while it collects, so the present pause can't be
// measured yet.
func (l *loss) findEarlierGCView() gcView {
	previous := l.findPreviousLoss()
	if previous == nil || previous.client.trouble != collectedGarbage || l.rejoin != nil {
		return gcView{}
	}

	view := previous.gc
	view.cite.Value = say.Seconds(view.spent) + " of garbage collection at its eviction before"

	return view
}

func citeClient(client *diagnose.Client, signal diagnose.Signal, words string) diagnose.Citation {
	return facts.Cite("clients["+client.ClientID+"]."+string(signal), words, client.Signals[signal].Reading)
}

// gcKind identifies one time series of a JVM's garbage collection by its labels. Micrometer and OpenTelemetry split a
// collector's time by action or cause. The JMX exporter doesn't, so those fields are empty for it.
type gcKind struct{ collector, action, cause string }

// gcSplit says by which labels an exporter splits a JVM's GC time. Two exporters of the same JVM are told apart by
// this, so that their times aren't added up.
type gcSplit struct{ byAction, byCause bool }

// measureGC returns how long a client's JVM stood still for garbage collection: from its last scrape at or before
// from, to its first at or after to. That may be one pause or many. known is false without both scrapes, or if the
// process restarted between them.
func measureGC(client *diagnose.Client, from, to time.Time) (spent time.Duration, known bool) {
	byKind := measureCollections(client, from, to)

	return sumCollections(byKind), len(byKind) > 0
}

// measureCollections returns the time that each kind of garbage collection took, over the same span as [measureGC]. It
// is empty if that is unknown.
func measureCollections(client *diagnose.Client, from, to time.Time) map[gcKind]time.Duration {
	metric := client.Signals[diagnose.SignalGC]
	if !metric.Usable() {
		return nil
	}

	before, after, isCovered := findScrapesAround(client, from, to)
	if !isCovered {
		return nil
	}

	byKind := map[gcKind]time.Duration{}
	for _, series := range metric.Series {
		kind := gcKind{collector: series.Labels["gc"], action: series.Labels["action"], cause: series.Labels["cause"]}
		samples := facts.Finite(series.Samples)

		isOfEarlierProcess := len(samples) == 0 || samples[len(samples)-1].T.Before(before.Add(-sameScrape))
		if kind.isConcurrent() || isOfEarlierProcess {
			continue
		}

		// Some exporters create a series only at the first collection of its kind. If an earlier scrape lacks it, its
		// value then was 0.
		if kind.isCreatedAtFirstUse() && samples[0].T.After(before.Add(sameScrape)) {
			samples = startAtZero(samples, before, after)
		}

		growth, isKnown := measureCounterGrowth(samples, from, to)
		if !isKnown {
			return nil
		}

		// The JMX exporter without rules serves each collector under two names.
		byKind[kind] = max(byKind[kind], time.Duration(growth*float64(time.Second)))
	}

	return byKind
}

// isConcurrent reports whether the collector runs beside the application, as the cycles of ZGC and Shenandoah, G1's
// concurrent phase and CMS do. Its time is no pause.
func (k gcKind) isConcurrent() bool {
	collector := strings.ToLower(k.collector)

	return strings.Contains(collector, "cycle") || strings.Contains(collector, "concurrent")
}

// isCreatedAtFirstUse reports whether this metric of a JVM's garbage collection appears only with the first collection
// of its kind, as those of Micrometer and OpenTelemetry do. Such a counter was 0 before its first sample, so that
// sample already counts as GC time.
func (k gcKind) isCreatedAtFirstUse() bool { return k.action != "" }

// startAtZero puts samples of 0 in front of a GC counter that didn't exist yet at the scrape at the time before. Some
// exporters create a counter only with its first collection, whose time would otherwise not show as an increase. It
// adds one sample at before, and another at after if the counter first appeared later than that.
func startAtZero(samples facts.Chain, before, after time.Time) facts.Chain {
	zeros := facts.Chain{{T: before}}
	if samples[0].T.After(after.Add(sameScrape)) {
		zeros = append(zeros, diagnose.Sample{T: after})
	}

	return append(zeros, samples...)
}

// sumCollections adds up the time of all kinds of garbage collection. If two exporters serve the same JVM, each reports
// the whole time, so the larger total is taken.
func sumCollections(byKind map[gcKind]time.Duration) time.Duration {
	bySplit := map[gcSplit]time.Duration{}
	for kind, spent := range byKind {
		split := gcSplit{byAction: kind.action != "", byCause: kind.cause != ""}
		bySplit[split] += spent
	}

	var longest time.Duration
	for _, spent := range bySplit {
		longest = max(longest, spent)
	}

	return longest
}

// sameScrape is how far apart the timestamps of two samples may be for them to count as one scrape. Prometheus gives
// all samples of a scrape the same time, but an agent that pushes metrics dates each by itself.
const sameScrape = time.Second

// findScrapesAround returns the two Prometheus scrapes of a consumer's metrics that enclose a span of time: the last at
// or before from, and the first at or after to. The growth of the GC counters between them covers any pause in that
// span. found is false if either scrape is missing.
func findScrapesAround(client *diagnose.Client, from, to time.Time) (before, after time.Time, found bool) {
	for _, metric := range client.Signals {
		for _, series := range metric.Series {
			for _, sample := range series.Samples {
				if !sample.T.After(from) {
					before = timeline.Later(before, sample.T)
				} else if !sample.T.Before(to) {
					after = timeline.EarliestKnown(after, sample.T)
				}
			}
		}
	}

	return before, after, !before.IsZero() && !after.IsZero()
}

// listScrapes returns the times at which any of a consumer process's own metrics was scraped, oldest first and without
// duplicates. A gap in these times shows when the process didn't deliver its metrics.
func listScrapes(client *diagnose.Client) []time.Time {
	var scrapes []time.Time
	for _, metric := range client.Signals {
		for _, series := range metric.Series {
			scrapes = append(scrapes, sampleTimes(series.Samples)...)
		}
	}

	slices.SortFunc(scrapes, time.Time.Compare)

	return slices.CompactFunc(scrapes, time.Time.Equal)
}
