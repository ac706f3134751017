package sessions

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// takeover is a span in which a broker led other brokers' partitions beside its own.
type takeover struct {
	// from is the last scrape before it, and zero if it began before the samples.
	from time.Time
	// to is the first scrape after it, and zero while it lasts.
	to time.Time
}

// isOngoing reports whether the broker still leads the other brokers' partitions.
func (t takeover) isOngoing() bool { return t.to.IsZero() }

// covers reports whether a counter's increase came during the takeover, or at most slack later.
func (t takeover) covers(step facts.Step, slack time.Duration) bool {
	return step.At.After(t.from) && (t.isOngoing() || !step.At.After(t.to.Add(slack)))
}

// listTakeovers lists the spans in which the broker led more partitions than its own, oldest first.
func listTakeovers(broker *facts.Broker) []takeover {
	leaderCounts := broker.Gauge(diagnose.SignalLeaders)
	ownLeaders := countOwnLeaders(broker, leaderCounts)
	if ownLeaders <= 0 {
		return nil
	}

	var takeovers []takeover
	var previousScrape time.Time
	inTakeover := false

	for _, count := range leaderCounts {
		leadsMore := count.V > ownLeaders
		switch {
		case leadsMore && !inTakeover:
			takeovers = append(takeovers, takeover{from: previousScrape})
		case !leadsMore && inTakeover:
			takeovers[len(takeovers)-1].to = count.T
		}

		inTakeover = leadsMore
		previousScrape = count.T
	}

	if !inTakeover || servesOthersConsumers(broker) {
		return takeovers
	}

	// The last scrape shows a takeover, and Kafka shows none. If every scrape does, the metric counts topics that the
	// bot may not see. Else Kafka knows of the takeover's end before the next scrape.
	if len(takeovers) == 1 && takeovers[0].from.IsZero() {
		return nil
	}
	takeovers[len(takeovers)-1].to = broker.Facts.At()

	return takeovers
}

// countOwnLeaders returns how many partitions the broker leads when no other broker is away, or 0 if that isn't known.
func countOwnLeaders(broker *facts.Broker, leaderCounts facts.Chain) float64 {
	switch {
	case servesOthersConsumers(broker):
		return findLeastPositive(leaderCounts)
	case broker.Leading != nil && broker.Awaited != nil:
		return float64(*broker.Leading + *broker.Awaited)
	case awaitsLeaders(broker):
		return 0
	default:
		return broker.Leaders.Now
	}
}

// servesOthersConsumers reports whether some of the broker's consumers will leave with the next preferred election.
func servesOthersConsumers(broker *facts.Broker) bool {
	preferred := broker.Demand.PreferredConsumers
	return preferred != nil && *preferred < broker.Demand.Consumers
}

// findLeastPositive returns the lowest value above 0, or 0 without one.
func findLeastPositive(samples facts.Chain) float64 {
	least := 0.0
	for _, sample := range samples {
		if sample.V > 0 && (least == 0 || sample.V < least) {
			least = sample.V
		}
	}
	return least
}

// takeoverShare is the share of an episode's errors that must come during takeovers for these to be its cause.
const takeoverShare = 0.9

// findCausingTakeover returns the last of the takeovers that account for the errors, or nil if they don't.
func findCausingTakeover(broker *facts.Broker, errors []facts.Step) *takeover {
	if !fitsOwnConsumers(broker) {
		return nil
	}

	takeovers := listTakeovers(broker)
	slack := maxErrorDelay(broker)

	var last *takeover
	errorsInTakeovers := 0.0

	for _, step := range errors {
		i := slices.IndexFunc(takeovers, func(t takeover) bool { return t.covers(step, slack) })
		if i >= 0 {
			last = &takeovers[i]
			errorsInTakeovers += step.N
		}
	}

	if errorsInTakeovers < takeoverShare*facts.Total(errors) {
		return nil
	}

	return last
}

// wasFilledByTakeover reports whether the cache had room until the broker took over other partitions, whose consumers
// have left again. Their sessions stay, and so do their connections and full fetches in the metrics for some minutes.
func wasFilledByTakeover(broker *facts.Broker, cache cacheState) bool {
	limits := broker.Facts.Limits
	takeovers := listTakeovers(broker)

	if slices.ContainsFunc(takeovers, takeover.isOngoing) {
		return false
	}
	if !isDemandCounted(broker) || cache.isDemandNearCapacity(limits) {
		return false
	}

	return slices.ContainsFunc(takeovers, func(t takeover) bool {
		sessionsBefore := findPeakSessions(broker, broker.Start, t.from)
		sessionsDuring := findPeakSessions(broker, t.from, t.to)

		hadRoom := sessionsBefore >= 0 && sessionsBefore < limits.NearShare*cache.capacity
		return hadRoom && sessionsDuring >= limits.FullShare*cache.capacity
	})
}
