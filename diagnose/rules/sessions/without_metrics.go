package sessions

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Without broker metrics, Kafka itself still tells the slots and the consumers in groups. That count can show that a
// cache is too small. It never shows that one is large enough.

// orByCount makes a class's Judge go by the count of clients where the cluster has no broker metrics. A Prometheus that
// only fails for now leaves the class open, so that a measured cause doesn't give way to a guess.
func orByCount(class diagnose.Class, judge func(*facts.Facts) []diagnose.Outcome) func(*facts.Facts) []diagnose.Outcome {
	return func(f *facts.Facts) []diagnose.Outcome {
		outcomes := judge(f)

		lacksMetrics := f.Evidence.RunsWithoutBrokerMetrics() || f.Evidence.Metrics.Status == diagnose.StatusEmpty
		if !lacksMetrics || f.NotApacheKafka() {
			return outcomes
		}

		for i, outcome := range outcomes {
			broker := f.SubjectBroker(outcome.Subject)
			if broker != nil && classifyByCount(broker) == class {
				outcomes[i] = describeCount(broker, class)
			}
		}

		return outcomes
	}
}

// classifyByCount returns the class that the count of a broker's clients points to. Consumers that only came with
// another broker's partitions will leave again.
func classifyByCount(broker *facts.Broker) diagnose.Class {
	if broker.Capacity <= 0 || !isDemandCounted(broker) {
		return diagnose.Undecided
	}

	clients := countLastingConsumers(broker) + broker.Demand.Followers

	switch {
	case clients > broker.Capacity && broker.Facts.Evidence.ErrorName == diagnose.FetchSessionIDNotFound:
		return thrash
	case clients > broker.Capacity:
		return saturated
	case float64(clients) >= broker.Facts.Limits.NearShare*float64(broker.Capacity):
		return nearLimit
	default:
		return diagnose.Undecided
	}
}

// countLastingConsumers counts the consumers that fetch from the broker now, and will after a preferred election.
func countLastingConsumers(broker *facts.Broker) int {
	return min(broker.Demand.Consumers, countOwnConsumers(broker))
}

// statesByCount end the headline of each class.
var statesByCount = map[diagnose.Class]string{thrash: "thrashing", saturated: "full", nearLimit: "nearly full"}

// describeCount words a cache that is judged by the count alone.
func describeCount(broker *facts.Broker, class diagnose.Class) diagnose.Outcome {
	cache := cacheState{capacity: float64(broker.Capacity), sessions: -1, fullFetchShare: -1, demand: boundDemand(broker)}
	isLikely := holdsForIdentifiedClients(broker, class)

	verb := "is probably"
	blindSpot := "Without broker metrics I can't see the cache itself."
	missing := []string{"the broker's fetch sessions, evictions and errors"}

	if !isLikely {
		verb = "may be"
		blindSpot = "Those on librdkafka or Sarama need none, and without broker metrics I can't see their libraries."
		missing = append(missing, "the consumers' libraries: Java and franz-go use sessions, and librdkafka and Sarama don't")
	}

	count := fmt.Sprintf("It has %s slots for at least %s clients. ", say.Count(cache.capacity), say.Count(cache.demand.low))

	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Subject:   broker.Subject(),
		Headline:  fmt.Sprintf("Broker %d's fetch session cache %s %s", broker.ID, verb, statesByCount[class]),
		Past:      fmt.Sprintf("Broker %d's fetch session cache may have been %s", broker.ID, statesByCount[class]),
		Summary:   count + blindSpot + describeSlotTakers(broker),
		Possible:  !isLikely,
		Citations: citeDemand(broker, cache),
		Missing:   missing,
		Blind:     []diagnose.Need{diagnose.NeedBrokerMetrics},
		Decides:   "the broker's NumIncrementalFetchSessions against its slots",
		Facts:     append(cacheFactValues(broker, cache), diagnose.FactYes("counted_only", true)),
	}

	if class == thrash {
		outcome.Alternatives = []diagnose.Alternative{
			{Class: diagnose.RestartBurst, Because: "if each consumer got the error only once, after a broker's restart"},
		}
	}
	if class == nearLimit {
		outcome.Facts = append(outcome.Facts, overflowFact(cache, true))
	}

	return outcome
}

// holdsForIdentifiedClients reports whether the clients that are known to use sessions are enough for a class.
func holdsForIdentifiedClients(broker *facts.Broker, class diagnose.Class) bool {
	unidentified := broker.Demand.Unidentified
	if unidentified == nil {
		return false
	}

	clients := countLastingConsumers(broker) - *unidentified + broker.Demand.Followers
	if class == nearLimit {
		return float64(clients) >= broker.Facts.Limits.NearShare*float64(broker.Capacity)
	}

	return clients > broker.Capacity
}
