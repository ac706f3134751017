package sessions

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// cache describes a broker's fetch session cache over a span of the window: how full it is, how many clients need it,
// and what it evicted.
type cache struct {
	from, to time.Time
	// capacity and sessions are -1 when unknown. sessions is the highest number of the
	// span: a session that was just evicted is replaced at once.
	capacity, sessions float64
	demand             bound
	// share of the consumer fetches that are full, -1 when unknown.
	share float64
	// errors are the session errors that no restart explains.
	errors, evictions []facts.Step
	// takeover is set if the errors came with other brokers' partitions.
	takeover *takeover
	// willOverflow says that a restart has just emptied the cache, and that its clients won't fit when they are back.
	willOverflow bool
}

// measureCache measures the cache as it is now. It leaves out an episode that is over, and what a restart has cured.
func measureCache(b *facts.Broker) cache {
	last := findLastEpisode(b)
	if last.over {
		c := measureSpan(b, facts.Latest(last.end(), b.Start), b.Facts.At())
		if c.demand.high >= 0 {
			c.demand.high = b.Demand.Connections // the peak is of the clients that caused it
		}
		return c
	}

	from := facts.Latest(last.from, b.Facts.CacheFrom())
	if outlastsRestart(b, last) {
		c := measureSpan(b, from, b.Facts.At())
		c.willOverflow = isRefilling(b)
		return c
	}

	c := measureSpan(b, facts.Latest(from, b.Start), b.Facts.At())
	if len(c.errors) > 0 || !countsErrors(b) {
		c.takeover = last.takeover
	}

	return c
}

// measureSpan measures the cache in (from, to].
func measureSpan(b *facts.Broker, from, to time.Time) cache {
	c := cache{
		from:      from,
		to:        to,
		capacity:  float64(b.Capacity),
		sessions:  findPeakSessions(b, facts.Latest(from, b.Scrapes.StartBy(to)), to),
		demand:    boundDemand(b),
		share:     estimateFullFetchShare(b),
		errors:    facts.Counter{Steps: listSustainedErrors(b)}.Within(from, to),
		evictions: b.Counter(diagnose.SignalEvictions).Within(from, to),
	}

	if c.sessions < 0 && isRefilling(b) && len(b.Gauge(diagnose.SignalSessions)) > 0 {
		c.sessions = 0 // the exporter answers before the broker has made its cache
	}

	// Without the census of libraries, the count may be of consumers that use no sessions.
	c.willOverflow = isRefilling(b) && c.isTooSmall() && b.SoftwareReading.Usable()
	return c
}

// outlastsRestart reports whether an episode of the former process goes on, because the restart changed nothing about its cause.
func outlastsRestart(b *facts.Broker, last episode) bool {
	if !last.beganBefore(b.Start) || last.takeover != nil {
		return false
	}

	now := measureSpan(b, b.Start, b.Facts.At())
	hasSameSlots := findPeakSessions(b, last.from, b.Start) >= b.Facts.Limits.FullShare*now.capacity
	isStillSmall := now.isTooSmall() || hasSameSlots

	return isStillSmall && (isRefilling(b) || now.isFull(b.Facts.Limits))
}

// findPeakSessions returns the most sessions that a scrape in [from, to] showed, or -1 if there was none.
func findPeakSessions(b *facts.Broker, from, to time.Time) float64 {
	peak := -1.0
	for _, s := range b.Gauge(diagnose.SignalSessions) {
		if !s.T.Before(from) && !s.T.After(to) {
			peak = max(peak, s.V)
		}
	}
	return peak
}

// span is the length of the span in words.
func (c cache) span() string { return say.Span(c.to.Sub(c.from)) }

// describeWatchedSpan words the part of the span for which a counter's course is known.
func (c cache) describeWatchedSpan(b *facts.Broker, s diagnose.Signal) string {
	if c.from.After(facts.Latest(b.Facts.CacheFrom(), b.Start)) {
		return "the " + c.span() + " since " + say.Clock(c.from)
	}
	return b.SeenFor(s)
}

// isFull reports whether the cache counts as full.
func (c cache) isFull(l diagnose.Limits) bool {
	return c.capacity > 0 && c.sessions >= l.FullShare*c.capacity
}

// fewShare is the share of the slots whose eviction says nothing about the others.
const fewShare = 0.01

// isFew reports whether so many evictions or errors are too few to outweigh what else the cache shows.
func (c cache) isFew(steps []facts.Step) bool {
	return facts.Total(steps) <= max(1, fewShare*c.capacity)
}

// isCalm reports whether the cache had few evictions and few errors, or none.
func (c cache) isCalm() bool { return c.isFew(c.errors) && c.isFew(c.evictions) }

// evictsSessionsInUse reports whether a good part of the evicted clients noticed it.
func (c cache) evictsSessionsInUse(l diagnose.Limits) bool {
	evictions := facts.Total(c.evictions)
	return evictions > 0 && facts.Total(c.errors) >= l.LiveRatio*evictions
}

// listMissingCounters lists those of the counters that the broker's metrics lack.
func listMissingCounters(b *facts.Broker, signals ...diagnose.Signal) []string {
	var out []string
	for _, s := range signals {
		if !b.Counter(s).Known {
			out = append(out, string(s))
		}
	}
	return out
}

// sumByWave sums a counter's increases by 120 s period, counted from the first increase. Periods without one are left
// out.
func sumByWave(b *facts.Broker, steps []facts.Step) map[time.Duration]float64 {
	out := map[time.Duration]float64{}
	for _, s := range steps {
		out[s.At.Sub(steps[0].At)/b.Facts.Wave()] += s.N
	}
	return out
}

// hasRecentRestart says that some broker's process started in the cache window or
// shortly before: within the grace of a restart.
func hasRecentRestart(f *facts.Facts) bool {
	return slices.ContainsFunc(f.Brokers, func(b *facts.Broker) bool {
		age, ok := b.Age()
		return ok && age <= f.Grace()+f.CacheWindow()
	})
}
