package basics

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// bottleneck is what a broker's requests wait for. Playbooks match its values.
type bottleneck string

const (
	atHandlers  bottleneck = "request handlers"
	atDisk      bottleneck = "the disk"
	atFollowers bottleneck = "followers"
	atNetwork   bottleneck = "network threads"
	atGC        bottleneck = "garbage collection"
	atMachine   bottleneck = "its machine"
)

// produceStages are the parts of a Produce request's time. Fetch times say little: they
// include the wait for new records.
var produceStages = []struct {
	at           bottleneck
	median, tail diagnose.Signal
}{
	{atHandlers, diagnose.SignalProduceQueueP50, diagnose.SignalProduceQueueP99},
	{atDisk, diagnose.SignalProduceLocalP50, diagnose.SignalProduceLocalP99},
	{atFollowers, diagnose.SignalProduceRemoteP50, diagnose.SignalProduceRemoteP99},
	{atNetwork, diagnose.SignalProduceResponseP50, diagnose.SignalProduceResponseP99},
}

const (
	// A healthy write takes milliseconds, or tens of them between regions.
	slowMedianMS = 250
	// slowAppendMS is an append that holds its handler long enough to be why others queue.
	slowAppendMS = 100
	// Shares of the time. Kafka's documentation wants handlers to be idle for 30 % of it.
	saturatedHandlers, busyHandlers, idleHandlers = 0.9, 0.7, 0.3
	stallingGC, busyGC                            = 0.25, 0.1
)

// strain is one measurement of a bottleneck.
type strain struct {
	at     bottleneck
	signal diagnose.Signal
	words  string
	// mild ones only answer an alert on load.
	mild bool
}

// load is a broker's last minute, or its last three scrapes.
type load struct {
	*facts.Broker
	from time.Time
}

// measureLoad returns the broker's load over the last minute. It reports false for a broker that isn't scraped, or
// has only just started.
func measureLoad(b *facts.Broker) (load, bool) {
	from := b.Scrapes.Before(b.Scrapes.Last().Add(b.Scrapes.Every/2 - max(time.Minute, 2*b.Scrapes.Every)))
	age, known := b.Age()
	return load{b, from}, b.Fresh() && !from.IsZero() && from.After(b.Start) && (!known || age >= health.RestartTime)
}

// listStrains lists the bottlenecks that the broker's metrics show: causes before their effects, and mild ones last.
func (l load) listStrains() []strain {
	var found, mild []strain
	add := func(s strain, ok bool) {
		switch {
		case ok && s.mild:
			mild = append(mild, s)
		case ok:
			found = append(found, s)
		}
	}

	gc := l.measurePauses()
	add(strain{atGC, diagnose.SignalBrokerGC, "garbage collection takes " + say.Percent(gc) + " of the time", gc < stallingGC}, gc >= busyGC)
	median, slow := l.findSlowStage(false)
	add(median, slow)
	busy, _ := l.measureHandlers()

	if tail, ok := l.findSlowStage(true); !slow {
		// Where few requests get through, the median takes minutes to move (measured).
		tail.mild = busy < saturatedHandlers || tail.at == atFollowers
		add(tail, ok)
	}

	add(strain{atHandlers, diagnose.SignalHandlerIdle, "request handlers are " + say.Percent(busy) + " busy", busy < saturatedHandlers}, busy >= busyHandlers)
	return append(found, mild...)
}

// listSlowness turns the fencings and the slow p99 that health measured into strains.
func listSlowness(slow health.Slowness) []strain {
	var out []strain
	if n := len(slow.Fencings); n > 0 {
		last := slow.Fencings[n-1]
		words := fmt.Sprintf("it lost the leadership of %s by %s, without a restart", say.Plural(last.N, "partition", "partitions"), say.Clock(last.At))
		out = append(out, strain{at: atMachine, signal: diagnose.SignalLeaders, words: words})
	}

	for _, stage := range produceStages {
		if stage.tail == slow.Tail {
			words := fmt.Sprintf("for %s, the slowest 1 %% of Produce requests have waited %s ms or more for %s", say.Span(health.TailMemory), say.Count(slow.TailMS), stage.at)
			out = append(out, strain{at: stage.at, signal: stage.tail, words: words})
		}
	}

	return out
}

func (l load) countWrites() float64 {
	return l.Counter(diagnose.SignalProduceRequests).Increase(l.from, l.Scrapes.Last())
}

// findSlowStage returns the stage in which Produce requests wait longest, by the median or with tail by the p99, and
// whether all stages together are slow. A slow disk wins, since it makes the others queue.
func (l load) findSlowStage(tail bool) (strain, bool) {
	var worst strain
	var longest, sustained float64
	limit := float64(slowMedianMS)
	slowAppend := float64(slowAppendMS)
	which := "median"

	if tail {
		limit = health.SlowTailMS
		slowAppend = slowMedianMS
		which = "p99"
	}

	for _, stage := range produceStages {
		signal := stage.median
		if tail {
			signal = stage.tail
		}

		ms := l.readSustained(signal)
		if busy, known := l.measureHandlers(); known && busy < idleHandlers && stage.at == atHandlers && !tail {
			continue // the percentile remembers a queue that has gone
		}

		sustained += ms
		if ms > longest || (stage.at == atDisk && ms >= slowAppend) {
			longest = max(longest, ms)
			worst = strain{stage.at, signal, fmt.Sprintf("Produce requests wait %s ms for %s (%s %s)", say.Count(ms), stage.at, which, signal.MBean().Name), tail}
		}
	}

	return worst, sustained >= limit && l.countWrites() >= health.MinWrites
}

// readSustained returns what a gauge has reached in at least half of the scrapes, and in the last.
func (l load) readSustained(signal diagnose.Signal) float64 {
	var values []float64
	for _, s := range l.Gauge(signal) {
		if !s.T.Before(l.from) {
			values = append(values, s.V)
		}
	}

	if len(values) == 0 {
		return 0
	}

	last := values[len(values)-1]
	slices.Sort(values)

	return min(last, values[len(values)/2])
}

// measureHandlers returns the share of the time that request handlers were busy.
func (l load) measureHandlers() (float64, bool) {
	all := l.Gauge(diagnose.SignalHandlerIdle)
	i := slices.IndexFunc(all, func(s diagnose.Sample) bool { return !s.T.Before(l.from) })

	// A selector of the site's own may give the ratio instead of the count.
	if i < 0 || i == len(all)-1 || all[i].V < float64(time.Second) {
		return 0, false
	}

	first := all[i]
	last := all[len(all)-1]
	idle := (last.V - first.V) / float64(last.T.Sub(first.T))

	if idle < 0 {
		return 0, false
	}

	// On 3.9 the idle handlers of a controller in the same process add 1 (measured).
	if !l.Estimated && !l.Start.IsZero() && last.V/float64(last.T.Sub(l.Start)) > 1.05 {
		idle--
	}

	return min(1, max(0, 1-idle)), true
}

// measurePauses returns the share of the time that garbage collection paused the broker. The concurrent cycles of
// ZGC, Shenandoah and CMS don't pause it.
func (l load) measurePauses() float64 {
	c := l.CounterWhere(diagnose.SignalBrokerGC, func(s diagnose.Series) bool {
		gc := s.Labels["gc"]
		return !strings.HasSuffix(gc, "Cycles") && gc != "ConcurrentMarkSweep"
	})
	return min(1, c.Increase(l.from, c.Last)/c.Last.Sub(l.from).Seconds())
}

// ListUnmeasured names what could be wrong with the brokers or the topic asked about without showing.
func ListUnmeasured(f *facts.Facts) []string {
	load := []diagnose.Signal{diagnose.SignalHandlerIdle, diagnose.SignalProduceRequests}
	for _, stage := range produceStages {
		load = append(load, stage.median)
	}

	var out []string
	if w := f.Evidence.Basics.Activity.Writes; !w.OK() && w.Known() != diagnose.StatusSkipped {
		out = append(out, "the topic's last write: "+w.Error)
	}

	for _, b := range f.BrokersAsked() {
		lacks := func(signals ...diagnose.Signal) bool {
			// Older recordings have asked for none of them.
			return slices.ContainsFunc(signals, func(s diagnose.Signal) bool { return b.Signals[s].Known() != diagnose.StatusSkipped }) &&
				slices.ContainsFunc(signals, func(s diagnose.Signal) bool { return !b.Signals[s].Usable() })
		}

		if lacks(load...) {
			out = append(out, "how long Produce requests wait")
		}
		if lacks(diagnose.SignalISRShrinks, diagnose.SignalISRExpands) {
			out = append(out, "whether ISRs shrink and expand")
		}
	}

	return out
}
