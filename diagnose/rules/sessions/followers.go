package sessions

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// When another broker restarts, replica fetchers open new sessions on this one, and evict consumers from a full cache.
// This file tells whether such restarts account for a cache's evictions.

const (
	// shutdownLead is how long before its last scrape a broker hands its leaders over: a controlled shutdown does that
	// first.
	shutdownLead = 30 * time.Second
	// startedTogether is how soon after this broker another one may start, and still find the cache empty. Such a
	// broker evicts nobody, and neither does one that started earlier.
	startedTogether = 10 * time.Second
	// assumedReplicaFetchers stands for their number where the topology was not read: num.replica.fetchers is 1 by
	// default, and a few in larger clusters.
	assumedReplicaFetchers = 4
)

// peerRestart is a restart of another broker, with which replica fetchers open new sessions on this one.
type peerRestart struct {
	peer *facts.Broker

	// from and to bound the evictions that it causes. When the peer stops, others follow its partitions from this
	// broker and open sessions; when the peer starts, it opens its own. Its old sessions hold slots until they were
	// unused for 120 s, and then refused consumers take them.
	from, to time.Time

	// explained is how many evictions it accounts for, and canExplain how many more it could.
	explained, canExplain float64
}

// covers reports whether a counter's increase falls within the restart's span, whose end is moved by slack.
func (r peerRestart) covers(step facts.Step, slack time.Duration) bool {
	return !step.At.Before(r.from) && !step.From.After(r.to.Add(slack))
}

// listPeerRestarts lists the restarts of other brokers that may have caused evictions in the window, oldest first.
func listPeerRestarts(broker *facts.Broker) []peerRestart {
	twoWaves := 2 * broker.Facts.Wave()
	earliestStart := broker.Facts.CacheFrom().Add(-twoWaves)

	var restarts []peerRestart
	for _, peer := range broker.Facts.Brokers {
		if peer == broker {
			continue
		}

		for _, start := range peer.Scrapes.Starts {
			reachesWindow := !start.Before(earliestStart) && !start.After(broker.Facts.At())
			foundCacheEmpty := start.Before(broker.Start.Add(startedTogether))
			if !reachesWindow || foundCacheEmpty {
				continue
			}

			stop := start
			lastScrape := peer.Scrapes.Before(start)
			if !lastScrape.IsZero() && start.Sub(lastScrape) < broker.Facts.Grace() {
				stop = lastScrape
			}

			restarts = append(restarts, peerRestart{
				peer:       peer,
				from:       stop.Add(-shutdownLead),
				to:         start.Add(twoWaves),
				canExplain: maxEvictionsPerRestart(broker),
			})
		}
	}

	slices.SortStableFunc(restarts, func(a, b peerRestart) int { return a.to.Compare(b.to) })
	return restarts
}

// maxEvictionsPerRestart returns the most evictions that one restart of a follower can cause: two for each replica
// fetcher of this broker.
func maxEvictionsPerRestart(broker *facts.Broker) float64 {
	if !boundDemand(broker).hasLow() {
		return 2 * assumedReplicaFetchers
	}
	return float64(2 * broker.Demand.Followers)
}

// findExplainingRestarts returns the restarts of other brokers that together account for all evictions of the span, or
// nil if they don't. A restart evicts up to as many consumers as there are replica fetchers (measured: +4 and +3 at
// each start, on 3.9.2 up to 4 more at a stop, one error each), and the fetchers' old sessions are evicted afterwards.
func findExplainingRestarts(broker *facts.Broker, cache cacheState) []peerRestart {
	restarts := listPeerRestarts(broker)
	if !losesSessionsOnlyAtRestarts(broker, cache, restarts) {
		return nil
	}

	// Each eviction is put down to the newest restart that can still account for it.
	for _, evictions := range cache.evictions {
		unexplained := evictions.N

		for i := range slices.Backward(restarts) {
			restart := &restarts[i]
			if !restart.covers(evictions, broker.Scrapes.Every) {
				continue
			}

			share := min(unexplained, restart.canExplain)
			unexplained -= share
			restart.canExplain -= share
			restart.explained += share
		}

		if unexplained > 0 {
			return nil
		}
	}

	return slices.DeleteFunc(restarts, func(restart peerRestart) bool { return restart.explained == 0 })
}

// losesSessionsOnlyAtRestarts reports whether sessions in use were lost, and all of them in the first wave of a
// restart. That is when the replica fetchers open their new sessions; the second wave takes only their old ones.
func losesSessionsOnlyAtRestarts(broker *facts.Broker, cache cacheState, restarts []peerRestart) bool {
	losses := cache.errors
	if !exportsErrors(broker) {
		// The first eviction stands in for the errors.
		losses = cache.evictions[:min(1, len(cache.evictions))]
	}

	withoutSecondWave := broker.Scrapes.Every - broker.Facts.Wave()
	for _, loss := range losses {
		causedIt := func(restart peerRestart) bool { return restart.covers(loss, withoutSecondWave) }
		if !slices.ContainsFunc(restarts, causedIt) {
			return false
		}
	}

	return len(losses) > 0
}

// underReplicatedSpan reaches from the first scrape that shows under-replicated partitions to the last.
type underReplicatedSpan struct{ from, to time.Time }

// listUnderReplicatedSpans lists the spans in which the broker had under-replicated partitions, except one that began
// before the samples.
func listUnderReplicatedSpans(broker *facts.Broker) []underReplicatedSpan {
	var spans []underReplicatedSpan
	wasReplicated := false

	for _, sample := range broker.Gauge(diagnose.SignalUnderReplicated) {
		switch {
		case sample.V > 0 && wasReplicated:
			spans = append(spans, underReplicatedSpan{from: sample.T, to: sample.T})
		case sample.V > 0 && len(spans) > 0:
			spans[len(spans)-1].to = sample.T
		}

		wasReplicated = sample.V == 0
	}

	return spans
}

// findExplainingUnderReplication returns the window's spans of under-replication if every eviction came during one or
// up to 240 s after it, else nil. They stand in for the restarts of a broker that is down now, whose metrics aren't
// read.
func findExplainingUnderReplication(broker *facts.Broker, cache cacheState) []underReplicatedSpan {
	spans := slices.DeleteFunc(listUnderReplicatedSpans(broker), func(span underReplicatedSpan) bool {
		return span.to.Before(broker.Facts.CacheFrom())
	})

	for _, evictions := range cache.evictions {
		isExplained := slices.ContainsFunc(spans, func(span underReplicatedSpan) bool {
			from := span.from.Add(-shutdownLead)
			to := span.to.Add(2 * broker.Facts.Wave())
			return !evictions.At.Before(from) && !evictions.From.After(to)
		})

		if !isExplained {
			return nil
		}
	}

	return spans
}
