package sessions

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// cacheState describes a broker's fetch session cache over a span of the window: how full it is, how many clients need
// it, and what it evicted.
type cacheState struct {
	from, to time.Time
	// sampled is the part of the span for which errors and evictions were counted.
	sampled time.Duration

	// capacity is the number of sessions that it can hold, -1 when unknown. Without the slots setting it may be an estimate.
	capacity float64
	// sessions is the highest number of the span, since an evicted session is replaced at once. It is -1 when unknown.
	sessions float64
	// demand is the number of clients that need a session.
	demand bound
	// fullFetchShare is the share of the consumer fetches that are full, -1 when unknown.
	fullFetchShare float64

	// errors are the session errors that no restart explains.
	errors    []facts.Step
	evictions []facts.Step

	// takeover is set if the errors came with other brokers' partitions.
	takeover *takeover
	// willOverflow says that a restart has just emptied the cache, and that its clients won't fit when they are back.
	willOverflow bool
}

// measureCache measures the cache as it is now. It leaves out an episode that is over, and what a restart has cured.
func measureCache(broker *facts.Broker) cacheState {
	now := broker.Facts.At()
	lastEpisode := findLastEpisode(broker)

	if lastEpisode.over {
		cache := measureSpan(broker, timeline.Later(lastEpisode.end(), broker.Start), now)
		if cache.demand.hasHigh() {
			// The peak of connections includes the clients that caused the episode, so only the present ones count.
			cache.demand.high = broker.Demand.Connections
		}
		return cache
	}

	from := timeline.Later(lastEpisode.previousEnd, broker.Facts.CacheFrom())
	if outlastsRestart(broker, lastEpisode) {
		cache := measureSpan(broker, from, now)
		cache.willOverflow = isRefilling(broker)
		return cache
	}

	cache := measureSpan(broker, timeline.Later(from, broker.Start), now)
	if len(cache.errors) > 0 || !exportsErrors(broker) {
		cache.takeover = lastEpisode.takeover
	}

	return cache
}

// measureSpan measures the cache in (from, to].
func measureSpan(broker *facts.Broker, from, to time.Time) cacheState {
	processFrom := timeline.Later(from, broker.Scrapes.StartBy(to))
	sustainedErrors := facts.Counter{Steps: listSustainedErrors(broker)}

	cache := cacheState{
		from:           from,
		to:             to,
		sampled:        measureSampledSpan(broker, from, to, diagnose.SignalErrors70, diagnose.SignalEvictions),
		capacity:       float64(broker.Capacity),
		sessions:       findPeakSessions(broker, processFrom, to),
		demand:         boundDemand(broker),
		fullFetchShare: estimateFullFetchShare(broker),
		errors:         sustainedErrors.Within(from, to),
		evictions:      broker.Counter(diagnose.SignalEvictions).Within(from, to),
	}

	// After a restart the exporter answers before the broker has made its cache, which then is empty and not unknown.
	if cache.sessions < 0 && isRefilling(broker) && len(broker.Gauge(diagnose.SignalSessions)) > 0 {
		cache.sessions = 0
	}

	if broker.SlotCount < 0 && cache.evictsAtSteadyFill(broker, processFrom) {
		cache.capacity = cache.sessions
	}

	// Unless the client libraries were read, the demand may count consumers that use no sessions.
	cache.willOverflow = isRefilling(broker) && cache.isTooSmall() && broker.SoftwareReading.Usable()

	return cache
}

// evictsAtSteadyFill reports whether the broker's present process evicted sessions in use, and their number had stayed
// at its peak for a whole wave by then. A broker evicts only to make room, so that number is the cache's size.
func (c cacheState) evictsAtSteadyFill(broker *facts.Broker, processFrom time.Time) bool {
	limits := broker.Facts.Limits
	if c.sessions <= 0 || !c.evictsSessionsInUse(limits) || !c.lastEviction().After(processFrom) {
		return false
	}

	lastWave := timeline.Span{From: c.lastEviction().Add(-broker.Facts.Wave()), To: c.lastEviction()}
	hadRoom := func(sample diagnose.Sample) bool {
		return lastWave.Holds(sample.T) && sample.V < limits.FullShare*c.sessions
	}

	return !slices.ContainsFunc(broker.Gauge(diagnose.SignalSessions), hadRoom)
}

// outlastsRestart reports whether an episode of the former process goes on, because the restart changed nothing about
// its cause.
func outlastsRestart(broker *facts.Broker, lastEpisode episode) bool {
	if !lastEpisode.beganBefore(broker.Start) || lastEpisode.takeover != nil {
		return false
	}

	limits := broker.Facts.Limits
	sinceRestart := measureSpan(broker, broker.Start, broker.Facts.At())
	sessionsBefore := findPeakSessions(broker, lastEpisode.previousEnd, broker.Start)

	hasSameSlots := sessionsBefore >= limits.FullShare*sinceRestart.capacity
	isStillSmall := sinceRestart.isTooSmall() || hasSameSlots

	return isStillSmall && (isRefilling(broker) || sinceRestart.isFull(limits))
}

// findPeakSessions returns the most sessions that a scrape in [from, to] showed, or -1 if there was none.
func findPeakSessions(broker *facts.Broker, from, to time.Time) float64 {
	peak := -1.0
	for _, sample := range broker.Gauge(diagnose.SignalSessions) {
		if !sample.T.Before(from) && !sample.T.After(to) {
			peak = max(peak, sample.V)
		}
	}
	return peak
}

// describeSpan says for how long errors and evictions were counted.
func (c cacheState) describeSpan() string { return say.Span(c.sampled) }

// describeWatchedSpan words the part of the span for which a counter's history is known.
func (c cacheState) describeWatchedSpan(broker *facts.Broker, signal diagnose.Signal) string {
	if c.from.After(timeline.Later(broker.Facts.CacheFrom(), broker.Start)) {
		return "the " + c.describeSpan() + " since " + say.Clock(c.to.Add(-c.sampled))
	}
	return broker.SeenFor(signal)
}

// lastEviction returns the last scrape that showed an eviction. There must be one.
func (c cacheState) lastEviction() time.Time { return c.evictions[len(c.evictions)-1].At }

// secondWaveDue returns by when the scrapes would show a second wave of evictions. There must be a first.
func (c cacheState) secondWaveDue(broker *facts.Broker) time.Time {
	return c.evictions[0].At.Add(broker.Facts.Wave() + 2*broker.Scrapes.Every)
}

// isFillKnown reports whether the cache has slots, and the number of sessions in them is known.
func (c cacheState) isFillKnown() bool { return c.capacity > 0 && c.sessions >= 0 }

// hasRoom reports whether the cache has free slots, and not just because a restart has emptied it.
func (c cacheState) hasRoom(limits diagnose.Limits) bool {
	return c.isFillKnown() && !c.isFull(limits) && !c.willOverflow
}

// isFull reports whether the cache counts as full.
func (c cacheState) isFull(limits diagnose.Limits) bool {
	return c.capacity > 0 && c.sessions >= limits.FullShare*c.capacity
}

// fewShare is the share of the slots whose eviction says nothing about the others.
const fewShare = 0.01

// isFew reports whether so many evictions or errors are too few to outweigh what else the cache shows.
func (c cacheState) isFew(steps []facts.Step) bool {
	return facts.Total(steps) <= max(1, fewShare*c.capacity)
}

// isCalm reports whether the cache had few evictions and few errors, or none.
func (c cacheState) isCalm() bool { return c.isFew(c.errors) && c.isFew(c.evictions) }

// evictsSessionsInUse reports whether a good part of the evicted clients noticed it.
func (c cacheState) evictsSessionsInUse(limits diagnose.Limits) bool {
	evictions := facts.Total(c.evictions)
	return evictions > 0 && facts.Total(c.errors) >= limits.LiveRatio*evictions
}

// hasRecentRestart reports whether any broker started in the window, or within a restart's grace before it.
func hasRecentRestart(f *facts.Facts) bool {
	return slices.ContainsFunc(f.Brokers, func(broker *facts.Broker) bool {
		age, known := broker.Age()
		return known && age <= f.Grace()+f.CacheWindow()
	})
}
