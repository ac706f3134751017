package facts

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Broker is what follows from one broker's evidence. Counters are worked
// out on demand by signal.
type Broker struct {
	*diagnose.Broker
	Facts   *Facts
	Scrapes scrapes
	// Start is the present process's start; zero when unknown. estimated says
	// that it was inferred from counters that fell, since no start time is
	// exported: it is then the first scrape of the new process.
	Start     time.Time
	Estimated bool
	Leaders   leadership
	// SlotCount is the configured number, capacity what the cache can hold; -1
	// when unknown.
	SlotCount, Capacity int
	counters            map[diagnose.Signal]Counter
	// Evicted are the errors that follow from evictions, worked out on demand.
	Evicted map[time.Time]float64
}

// NewBroker works out what follows from one broker's evidence.
func NewBroker(f *Facts, b *diagnose.Broker) *Broker {
	x := &Broker{Broker: b, Facts: f, SlotCount: -1, Capacity: -1, counters: map[diagnose.Signal]Counter{}}
	x.Scrapes = brokerScrapes(f, b)
	if n := len(x.Scrapes.Starts); n > 0 {
		x.Start = x.Scrapes.Starts[n-1]
	} else if at, ok := x.fallback(); ok {
		x.Start = at
		x.Estimated = true
		x.Scrapes.Starts = []time.Time{at}
	}

	x.Leaders = newLeadership(x)
	x.setCapacity()

	return x
}

// brokerScrapes collects the scrape times of all signals and the process
// starts.
func brokerScrapes(f *Facts, b *diagnose.Broker) scrapes {
	var sc scrapes
	for _, m := range b.Signals {
		for _, s := range m.Series {
			sc.Times = union(sc.Times, s.Samples)
		}
	}

	sc.Every = time.Duration(f.Evidence.Metrics.ScrapeSeconds * float64(time.Second))
	if sc.Every <= 0 {
		sc.Every = MedianGap(sc.Times)
	}

	for _, ch := range Chains(b.Signals[diagnose.SignalProcessStart]) {
		for i, s := range ch {
			if repeated := i > 0 && s.V == ch[i-1].V; !repeated && s.V > 0 && s.V < diagnose.MaxUnixMilli/1000 {
				sc.Starts = append(sc.Starts, time.UnixMilli(int64(s.V*1000)).UTC())
			}
		}
	}

	slices.SortFunc(sc.Starts, time.Time.Compare)
	sc.Starts = slices.CompactFunc(sc.Starts, func(a, b time.Time) bool { return a.Sub(b).Abs() < startJitter })

	return sc
}

// union merges the times of samples into times; both are in order. Series of
// one target share their times, so that mostly nothing is added.
func union(times []time.Time, samples []diagnose.Sample) []time.Time {
	// A series that was born later has the last of the times.
	if slices.EqualFunc(times[max(0, len(times)-len(samples)):], samples, func(t time.Time, s diagnose.Sample) bool { return t.Equal(s.T) }) {
		return times
	}

	var out []time.Time
	i := 0
	for k, s := range samples {
		for i < len(times) && times[i].Before(s.T) {
			if out != nil {
				out = append(out, times[i])
			}
			i++
		}

		if (i < len(times) && times[i].Equal(s.T)) || (k > 0 && samples[k-1].T.Equal(s.T)) {
			continue
		}
		if out == nil {
			out = append(make([]time.Time, 0, len(times)+len(samples)), times[:i]...)
		}

		out = append(out, s.T)
	}

	if out == nil {
		return times
	}

	return append(out, times[i:]...)
}

// startJitter is how far two readings of one process start may differ: some
// exporters compute it from the uptime.
const startJitter = 5 * time.Second

// MedianGap is the usual time between two moments, 0 for fewer than two.
func MedianGap(times []time.Time) time.Duration {
	if len(times) < 2 {
		return 0
	}

	gaps := make([]time.Duration, 0, len(times)-1)
	for i := 1; i < len(times); i++ {
		gaps = append(gaps, times[i].Sub(times[i-1]))
	}

	slices.Sort(gaps)
	return gaps[len(gaps)/2]
}

// fallback finds the last moment at which a counter of the broker fell, and with
// it the sessions or the leaders: the sign of a new process where no start time is
// exported. Counters alone also start again with a proxy or a collector of metrics.
func (b *Broker) fallback() (time.Time, bool) {
	var at time.Time
	for _, s := range []diagnose.Signal{diagnose.SignalErrorsAny, diagnose.SignalFetchRequests, diagnose.SignalEvictions} {
		for _, ch := range Chains(b.Signals[s]) {
			for i := 1; i < len(ch); i++ {
				if ch[i].V < ch[i-1].V && ch[i].T.After(at) && !b.wentOn(ch[i-1].T, ch[i].T) {
					// Just before the scrape, so that its values count from zero.
					at = ch[i].T.Add(-time.Millisecond)
				}
			}
		}
	}

	return at, !at.IsZero()
}

// wentOn says that the process lived on between two scrapes: what it holds in
// memory is as it was. A new one has an empty session cache and leads nothing at
// first. Where neither is visible, or there was nothing, nobody can tell.
func (b *Broker) wentOn(before, after time.Time) bool {
	// A new process can't have been idle for longer than it has run; on 3.9 a controller beside it counts as well.
	if slices.ContainsFunc(b.Gauge(diagnose.SignalHandlerIdle), func(s diagnose.Sample) bool { return s.T.Equal(after) && s.V > 2*float64(after.Sub(before)) }) {
		return true
	}

	told := false
	for _, s := range []diagnose.Signal{diagnose.SignalSessions, diagnose.SignalLeaders} {
		was := 0.0
		now := 0.0
		for _, v := range b.Gauge(s) {
			if !v.T.After(before) {
				was = v.V
			}
			if now = v.V; !v.T.Before(after) {
				break
			}
		}

		if was <= 0 {
			continue
		}
		if now < inMemory*was {
			return false
		}

		told = true
	}

	return told
}

// inMemory is the share of the sessions, or leaders, that a scrape without a
// restart keeps: clients close a few sessions, elections move a few leaders.
const inMemory = 0.9

// setCapacity works out C = 8·⌊slots/8⌋ for the sharded cache of 3.8 and newer
// (KAFKA-9401), C = slots before. When the version is unknown, a multiple of 8
// gives the same number either way.
func (b *Broker) setCapacity() {
	n, err := strconv.Atoi(b.Slots.Value)
	if !b.Slots.Usable() || err != nil || n < 0 {
		return
	}

	b.SlotCount = n
	sharded := b.Facts.Evidence.Cluster.ShardedCache
	switch {
	case n%Shards == 0, sharded != nil && !*sharded:
		b.Capacity = n
	case sharded != nil:
		b.Capacity = n / Shards * Shards
	}
}

// Shards is the number of shards of the fetch session cache from 3.8 on.
const Shards = 8

// Subject is "broker 3".
func (b *Broker) Subject() string { return OfBroker(b.ID) }

// Path leads to a field or signal of the broker.
func (b *Broker) Path(rest string) string {
	return "brokers[" + strconv.Itoa(int(b.ID)) + "]." + rest
}

// Cite cites a signal.
func (b *Broker) Cite(s diagnose.Signal, value string) diagnose.Citation {
	return Cite(b.Path(string(s)), value, b.Signals[s].Reading)
}

// Counter follows a counter signal of the broker.
func (b *Broker) Counter(s diagnose.Signal) Counter {
	if c, ok := b.counters[s]; ok {
		return c
	}

	m, asked := b.Signals[s]
	c := newCounter(m, b.Scrapes, asked && s.MBean().Lazy() && b.errorsVisible())
	if s.MBean().Lazy() {
		c = c.addHiddenEvents(m, b.Signals[diagnose.SignalErrorsAny], b.Scrapes)
	}

	b.counters[s] = c
	return c
}

// CounterWhere follows some of the series of a counter signal.
func (b *Broker) CounterWhere(s diagnose.Signal, keep func(diagnose.Series) bool) Counter {
	m := b.Signals[s]
	m.Series = slices.DeleteFunc(slices.Clone(m.Series), func(x diagnose.Series) bool { return !keep(x) })
	return newCounter(m, b.Scrapes, false)
}

// errorsVisible says that error counting is visible: some error counter of the
// broker is still being scraped. One that ended says nothing about now, except
// while a process that has just started leads nothing: nobody has called it yet,
// and counters are born at the first answer.
func (b *Broker) errorsVisible() bool {
	for _, ch := range Chains(b.Signals[diagnose.SignalErrorsAny]) {
		end := ch[len(ch)-1].T
		if b.Scrapes.Last().Sub(end) <= b.tolerance() || (end.Before(b.Start) && b.uncalled()) {
			return b.Signals[diagnose.SignalErrorsAny].Usable()
		}
	}
	return false
}

// uncalled says that the process started within the grace, is scraped, and leads
// nothing.
func (b *Broker) uncalled() bool {
	leaders, known := b.Now(diagnose.SignalLeaders)
	return known && leaders == 0 && b.Young()
}

// Gauge returns the samples of a gauge signal; the longest chain if several
// stand side by side.
func (b *Broker) Gauge(s diagnose.Signal) Chain {
	m := b.Signals[s]
	if !m.Usable() {
		return nil
	}

	var out Chain
	for _, ch := range Chains(m) {
		if len(out) == 0 || ch[len(ch)-1].T.After(out[len(out)-1].T) {
			out = ch
		}
	}

	return out
}

// Now returns the latest value of a gauge, if it is fresh.
func (b *Broker) Now(s diagnose.Signal) (float64, bool) {
	ch := b.Gauge(s)
	if len(ch) == 0 || b.ageAtQuery(ch[len(ch)-1].T) > b.tolerance() {
		return 0, false
	}
	return ch[len(ch)-1].V, true
}

// Peak returns the highest value of a gauge from a moment on.
func (b *Broker) Peak(s diagnose.Signal, from time.Time) (float64, bool) {
	best := 0.0
	ok := false
	for _, v := range b.Gauge(s) {
		if !v.T.Before(from) && (!ok || v.V > best) {
			best = v.V
			ok = true
		}
	}

	return best, ok
}

// ageAtQuery is how old a scrape was when Prometheus was asked. The other sources may have taken a minute more.
func (b *Broker) ageAtQuery(scraped time.Time) time.Duration {
	queried := cmp.Or(b.Facts.Evidence.Metrics.AsOf, b.Facts.At())

	return queried.Sub(scraped)
}

// tolerance is how old the last scrape may be: three scrapes, at least a
// minute.
func (b *Broker) tolerance() time.Duration { return max(3*b.Scrapes.Every, time.Minute) }

// Fresh says that the broker was scraped just now. A broker that is no longer
// scraped is not healthy, it is not visible.
func (b *Broker) Fresh() bool {
	return len(b.Scrapes.Times) > 0 && b.ageAtQuery(b.Scrapes.Last()) <= b.tolerance()
}

// Age is how long the present process has run; ok is false when unknown.
func (b *Broker) Age() (time.Duration, bool) {
	if b.Start.IsZero() {
		return 0, false
	}
	return b.Facts.At().Sub(b.Start), true
}

// Young says that the broker was restarted within the grace of a restart.
func (b *Broker) Young() bool {
	age, ok := b.Age()
	return ok && age <= b.Facts.Grace()
}

// needReading finds the reading behind one of the broker's needs.
func (b *Broker) needReading(n diagnose.Need) (diagnose.Reading, bool) {
	switch n {
	case diagnose.NeedBrokerMetrics:
		return b.metricsReading(), true
	case diagnose.NeedSlots:
		return FirstUnusable(b.Facts.Evidence.Cluster.Reading, b.Slots.Reading), true
	case diagnose.NeedDemand:
		return b.Demand.Reading, true
	default:
		return diagnose.Reading{}, false
	}
}

// metricsReading is the first reading that stands in the way of the broker's
// metrics.
func (b *Broker) metricsReading() diagnose.Reading {
	if r := FirstUnusable(b.Facts.Evidence.Metrics.Reading, b.Identity); !r.Usable() {
		return r
	}

	for _, s := range []diagnose.Signal{diagnose.SignalErrorsAny, diagnose.SignalErrors70, diagnose.SignalEvictions, diagnose.SignalSessions, diagnose.SignalProcessStart} {
		m := b.Signals[s]
		if !m.Usable() || (len(m.Series) == 0 && (!s.MBean().Lazy() || !b.errorsVisible())) {
			r := m.Reading
			if r.Known() == diagnose.StatusOK || r.Known() == diagnose.StatusEmpty {
				r.Status = diagnose.StatusNotExported
			}
			return r
		}
	}

	if !b.Fresh() {
		return diagnose.Reading{Status: diagnose.StatusPartial, Source: b.Facts.Evidence.Metrics.Source, Error: "the last scrape of " + b.Subject() + " is " + say.Span(b.ageAtQuery(b.Scrapes.Last())) + " old"}
	}

	return b.Facts.Evidence.Metrics.Reading
}

// NotApacheKafka says that the cluster is a Kafka-like system without Apache Kafka's
// session cache.
func (f *Facts) NotApacheKafka() bool {
	fl := f.Evidence.Cluster.Flavour
	return fl != "" && fl != "apache"
}

// Unreadable answers for every fetch-session rule when the broker cannot be
// judged: its metrics were not read, are stale, or it is not Apache Kafka.
func (b *Broker) Unreadable() (diagnose.Outcome, bool) { return b.unreadable(b.errorsVisible()) }

// CacheUnreadable is [Broker.Unreadable] for a rule that can judge by the sessions where no request errors are exported.
func (b *Broker) CacheUnreadable() (diagnose.Outcome, bool) {
	_, hasSessions := b.Now(diagnose.SignalSessions)
	return b.unreadable(hasSessions || b.errorsVisible())
}

func (b *Broker) unreadable(hasSeries bool) (diagnose.Outcome, bool) {
	if b.Facts.NotApacheKafka() {
		return diagnose.Outcome{Answer: diagnose.No, Because: "not applicable: this cluster is " + b.Facts.Evidence.Cluster.Flavour + ", which has no such session cache"}, true
	}

	blind := diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedBrokerMetrics}}
	switch {
	case !b.Facts.Evidence.Metrics.Usable(), !b.Identity.Usable():
		blind.Because = "the metrics of this broker could not be read"
	case !hasSeries:
		blind.Because = "error counters of this broker are not visible"
	case !b.Fresh():
		blind.Because = "the last scrape of this broker is " + say.Span(b.ageAtQuery(b.Scrapes.Last())) + " old"
	default:
		return diagnose.Outcome{}, false
	}

	return blind, true
}

// SeenFor is the span that a counter's silence is known for, in words: the window,
// or what the process or the samples have of it.
func (b *Broker) SeenFor(s diagnose.Signal) string {
	from := timeline.Later(b.Counter(s).Since, b.Start)
	if d := b.Facts.At().Sub(from); !from.IsZero() && d < b.Facts.CacheWindow()-b.Scrapes.Every {
		return "the " + say.Span(d) + " since " + say.Clock(from)
	}
	return say.Span(b.Facts.CacheWindow())
}

// Watched is how long the present process has been seen, in this window: an
// upper bound for what its silence can mean.
func (b *Broker) Watched(c Counter) time.Duration {
	return c.Last.Sub(timeline.Later(c.Since, b.Start))
}
