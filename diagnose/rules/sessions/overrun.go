package sessions

import (
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// overrun is a span with more evictions than consumers can cause, which proves that replica fetchers caused some.
//
// Any client may evict a session that was unused for 120 s. Otherwise a consumer may only evict one that was created
// more than 120 s ago (KIP-227, FetchSessionCacheShard). So whatever consumers evict in a span of up to 120 s was in the
// cache from 120 s before the span's end to its beginning, and they can't evict more sessions than were there then. A
// replica fetcher evicts consumers' sessions of any age.
type overrun struct {
	// from and to bound the span: it is (from, to].
	from, to time.Time
	// evicted is the number of evictions in the span, and evictable the most that consumers can have caused.
	evicted, evictable float64
}

const (
	// scrapeJitter is by how much the time of a sample may be ahead of its values: an exporter reads them after it
	// was asked.
	scrapeJitter = 5 * time.Second
	// overrunShare is what the number of sessions and that of the evictions may differ by, since they are not read in
	// the same instant.
	overrunShare = 0.05
)

// excess is the number of evictions that consumers can't have caused.
func (o overrun) excess() float64 { return o.evicted - o.evictable }

// findOverrun finds the span of up to 120 s in which evictions most exceed what consumers can cause.
func findOverrun(broker *facts.Broker, cache cacheState) (worst overrun, found bool) {
	if cache.capacity <= 0 {
		return overrun{}, false
	}

	steps := cache.evictions
	sessions := broker.Gauge(diagnose.SignalSessions)
	longestSpan := broker.Facts.Wave() - scrapeJitter

	// The span slides over the steps: it reaches from the one at first to the one at i.
	first := 0
	evicted := 0.0

	for i, step := range steps {
		evicted += step.N
		for first < i && step.At.Sub(steps[first].From) > longestSpan {
			evicted -= steps[first].N
			first++
		}

		from := steps[first].From
		if step.At.Sub(from) > longestSpan {
			continue // a gap between scrapes: its evictions cannot be dated
		}
		if isInWaveAfterRestart(broker, step.At) {
			continue // every follower opens new sessions then, as leadership returns
		}

		span := overrun{
			from:      from,
			to:        step.At,
			evicted:   evicted,
			evictable: min(cache.capacity, countEvictableSessions(broker, sessions, from, step.At)),
		}

		tolerance := max(1, overrunShare*span.evictable)
		if span.evicted > span.evictable+tolerance && span.excess() > worst.excess() {
			worst = span
			found = true
		}
	}

	return worst, found
}

// isInWaveAfterRestart reports whether the broker had started under 120 s before a moment, and was seen running before.
func isInWaveAfterRestart(broker *facts.Broker, at time.Time) bool {
	start := broker.Scrapes.StartBy(at)
	return at.Sub(start) < broker.Facts.Wave() && !broker.Scrapes.Before(start).IsZero()
}

// countEvictableSessions returns the most sessions that consumers can evict in (from, to]. They evict only sessions
// that are 120 s old, so it is the lowest count of sessions between 120 s before the span's end and its beginning.
func countEvictableSessions(broker *facts.Broker, sessions facts.Chain, from, to time.Time) float64 {
	createdBy := to.Add(-broker.Facts.Wave())
	if !broker.Estimated && broker.Scrapes.StartBy(to).After(createdBy) {
		return 0 // the whole cache is younger than that
	}

	first, _ := slices.BinarySearchFunc(sessions, createdBy, func(sample diagnose.Sample, at time.Time) int {
		return sample.T.Compare(at)
	})

	lowest := math.Inf(1)
	for _, sample := range sessions[first:] {
		if sample.T.After(from) {
			break
		}
		lowest = min(lowest, sample.V)
	}

	return lowest
}

// isFromOneRestart reports whether an overrun is only what another broker's restart adds to a cache that was crowded
// anyway.
func isFromOneRestart(broker *facts.Broker, cache cacheState, worst overrun) bool {
	span := facts.Step{From: worst.from, At: worst.to}
	cameWithRestart := slices.ContainsFunc(listPeerRestarts(broker), func(restart peerRestart) bool {
		return restart.covers(span, 0)
	})

	wasCrowded := cache.takeover != nil || (cache.isTooSmall() && cameWithRestart)
	return wasCrowded && worst.excess() <= maxEvictionsPerRestart(broker)
}
