package rules

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A broker that no longer answers can't say why. What stood out when it was last read may.

// maxLastReadings bounds what one summary tells.
const maxLastReadings = 2

// lastReading is something that stood out.
type lastReading struct {
	broker int32
	at     time.Time
	diagnose.Citation
	// dir is set where it is about a disk.
	dir string
}

// addLastReadings adds to each finding about brokers that don't answer what stood out last, and returns that as observations.
func addLastReadings(f *facts.Facts, found []diagnose.Finding) (out []diagnose.Observation) {
	for i := range found {
		c := &found[i]
		for n, r := range listLastReadings(f, *c) {
			text := say.Upper(r.Value) + "."
			out = append(out, diagnose.Observation{Kind: diagnose.ObservedLastReading, Subject: facts.OfBroker(r.broker), Since: r.at, Text: text})
			if r.Restated = n < maxLastReadings; r.Restated {
				c.Summary += " " + text
			}

			c.Citations = append(c.Citations, r.Citation)
			if _, named := c.Fact("dir"); r.dir != "" && !named && c.Class == diagnose.KafkaUnreachable {
				c.Facts = append(c.Facts, diagnose.FactText("dir", r.dir), diagnose.FactText("broker", fmt.Sprint(r.broker)))
			}
		}
	}

	return out
}

func listLastReadings(f *facts.Facts, c diagnose.Finding) (all []lastReading) {
	b := f.Evidence.Basics
	addDisks := func(path string, disks []diagnose.Disk) {
		for i, d := range disks {
			if words, standsOut := describeLastDisk(d); standsOut {
				all = append(all, lastReading{d.Broker, d.AsOf, facts.Cite(fmt.Sprintf("%s[%d]", path, i), words, d.Reading), d.Dir})
			}
		}
	}

	switch c.Class {
	case diagnose.KafkaUnreachable:
		addDisks("basics.disks", b.Disks)
		for _, broker := range f.Brokers {
			all = append(all, listLastMetrics(broker)...)
		}
	case diagnose.BrokerDown:
		for i, a := range b.Absent {
			if c.Subject == facts.OfBroker(a.ID) || strings.HasPrefix(c.Subject, "cluster") {
				addDisks(fmt.Sprintf("basics.absent[%d].disks", i), a.Disks)
				all = append(all, listLastMetrics(f.Broker(a.ID))...)
			}
		}
	case diagnose.BrokerUnresponsive, diagnose.AdvertisedAddress:
		all = listLastMetrics(f.SubjectBroker(c.Subject))
	default:
	}

	return all
}

// describeLastDisk tells a disk that was about to be full. Where its pace is unknown, less room is enough.
func describeLastDisk(d diagnose.Disk) (words string, standsOut bool) {
	const scarce, scarceAtAnyPace, soon = 0.1, 0.25, time.Hour
	if d.Failed {
		return fmt.Sprintf("at my last reading, at %s, %s of broker %d was offline", say.Clock(d.AsOf), d.Dir, d.Broker), true
	}

	if d.Total <= 0 || d.Usable < 0 {
		return "", false
	}

	free := float64(d.Usable) / float64(d.Total)
	words = fmt.Sprintf("at my last reading, at %s, the disk of broker %d had %s free (%s)", say.Clock(d.AsOf), d.Broker, say.Percent(free), say.Bytes(float64(d.Usable)))
	if left, filling := health.FullIn(d); filling && left <= soon {
		return words + ", and was filling fast enough to be full by " + say.Clock(d.AsOf.Add(left)), true
	}

	return words, free < scarce || (d.Before == nil && free < scarceAtAnyPace)
}

// lastMetrics are compared with their own past. Under its floor, none stops a broker.
var lastMetrics = []struct {
	signal    diagnose.Signal
	isCounter bool
	// scale turns a value, or a counter's rate a second, into the unit of the words.
	scale, floor float64
	words        string
}{
	{diagnose.SignalBrokerGC, true, 100, 20, "spent %s %% of its time in garbage collection"},
	{diagnose.SignalProduceLocalP99, false, 1, 500, "took %s ms to append its slowest writes"},
	{diagnose.SignalProduceQueueP99, false, 1, 500, "kept its slowest writes queued for %s ms"},
	{diagnose.SignalConnectionsMade, true, 1, 20, "got %s new connections a second"},
	{diagnose.SignalProduceRequests, true, 1, 500, "got %s Produce requests a second"},
}

// listLastMetrics compares the last minute of a broker that is no longer scraped with the minutes before. The broker may be nil.
func listLastMetrics(b *facts.Broker) (all []lastReading) {
	const rise, leastPast = 4, 3 * time.Minute
	if b == nil || b.Fresh() || len(b.Scrapes.Times) == 0 {
		return nil
	}

	first := timeline.Later(b.Scrapes.Times[0], b.Start)
	last := b.Scrapes.Times[len(b.Scrapes.Times)-1]
	split := last.Add(-max(time.Minute, b.Scrapes.Every))

	if split.Sub(first) < leastPast {
		return nil
	}

	for _, m := range lastMetrics {
		measure := func(from, to time.Time) (value float64, known bool) {
			if m.isCounter {
				c := b.Counter(m.signal)
				return m.scale * c.Increase(from, to) / to.Sub(from).Seconds(), c.Known
			}

			median, known := findMedian(b.Gauge(m.signal), from, to)
			return m.scale * median, known
		}

		was, knewBefore := measure(first, split)
		if is, known := measure(split, last); known && knewBefore && is >= max(m.floor, rise*was) {
			words := fmt.Sprintf("at its last scrape, at %s, broker %d "+m.words+", up from %s", say.Clock(last), b.ID, say.Count(is), say.Count(was))
			all = append(all, lastReading{broker: b.ID, at: last, Citation: b.Cite(m.signal, words)})
		}
	}

	return all
}

func findMedian(samples []diagnose.Sample, after, until time.Time) (_ float64, found bool) {
	var values []float64
	for _, s := range samples {
		if s.T.After(after) && !s.T.After(until) {
			values = append(values, s.V)
		}
	}

	if len(values) == 0 {
		return 0, false
	}

	slices.Sort(values)
	return values[len(values)/2], true
}
