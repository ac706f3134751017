package sessions

import (
	"math"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// This file has the facts that several classes provide. A playbook puts them into its advice.

// cacheFacts are the facts that the rules of a cache that is too small share.
func cacheFacts() []diagnose.FactSpec {
	return []diagnose.FactSpec{
		{Name: "slots", Unit: diagnose.UnitCount, Meaning: "configured session slots", Optional: true},
		{Name: "capacity", Unit: diagnose.UnitCount, Meaning: "sessions the cache can hold"},
		{Name: "sessions", Unit: diagnose.UnitCount, Meaning: "sessions in the cache", Optional: true},
		{Name: "demand_consumers", Unit: diagnose.UnitCount, Meaning: "consumers in groups that need a session here", Optional: true},
		{Name: "demand_followers", Unit: diagnose.UnitCount, Meaning: "replica fetchers that need a session here", Optional: true},
		{Name: "too_small", Unit: diagnose.UnitText, Meaning: "yes, where more clients were counted than the cache holds", Optional: true},
		{Name: "connections", Unit: diagnose.UnitCount, Meaning: "client connections, the upper bound of the demand", Optional: true},
		{Name: "partitions_per_session", Unit: diagnose.UnitCount, Meaning: "cached partitions per session", Optional: true},
		{Name: "new_connections_per_second", Unit: diagnose.UnitCount, Meaning: "client connections opened here in a second: at most so many short-lived clients arrive", Optional: true},
		{Name: "counted_only", Unit: diagnose.UnitText, Meaning: "yes, where the cluster has no broker metrics, so that only the clients were counted", Optional: true},
		{Name: "top_clients", Unit: diagnose.UnitText, Meaning: "the client ids with most consumers here, and their numbers", Optional: true},
	}
}

// sizeFactValues fills in those of cacheFacts that don't depend on the demand.
func sizeFactValues(broker *facts.Broker, cache cacheState) []diagnose.Fact {
	var values []diagnose.Fact
	if broker.SlotCount >= 0 {
		values = append(values, diagnose.FactCount("slots", float64(broker.SlotCount)))
	}

	values = append(values, diagnose.FactCount("capacity", cache.capacity))
	if cache.sessions >= 0 {
		values = append(values, diagnose.FactCount("sessions", cache.sessions))
	}

	return values
}

// cacheFactValues fills in cacheFacts.
func cacheFactValues(broker *facts.Broker, cache cacheState) []diagnose.Fact {
	values := sizeFactValues(broker, cache)

	if cache.demand.hasLow() {
		values = append(values,
			diagnose.FactCount("demand_consumers", float64(countConsumers(broker))),
			diagnose.FactCount("demand_followers", float64(broker.Demand.Followers)),
		)
	}
	if cache.isTooSmall() {
		values = append(values, diagnose.FactYes("too_small", true))
	}
	if cache.demand.hasHigh() {
		values = append(values, diagnose.FactCount("connections", float64(cache.demand.high)))
	}

	partitions, known := broker.Now(diagnose.SignalCachedPartitions)
	if known && cache.sessions > 0 {
		values = append(values, diagnose.FactCount("partitions_per_session", roundCount(partitions/cache.sessions)))
	}

	// Where groups need few of the slots, their size is not the problem.
	if takers := listSlotTakers(broker); len(takers) > 0 {
		values = append(values, diagnose.FactText("top_clients", nameTopClients(takers)))
	}

	return append(values, measureConnectionRate(broker)...)
}

// roundCount rounds a number that isn't negative to the nearest whole one.
func roundCount(n float64) float64 { return float64(int(n + 0.5)) }

// countFactValues are the evictions of the span, and its errors where they are exported.
func countFactValues(broker *facts.Broker, cache cacheState) []diagnose.Fact {
	evictions := diagnose.FactCount("evictions", facts.Total(cache.evictions))
	if !exportsErrors(broker) {
		return []diagnose.Fact{evictions}
	}
	return []diagnose.Fact{diagnose.FactCount("errors", facts.Total(cache.errors)), evictions}
}

// measureConnectionRate returns the fact of how many client connections were opened per second. That is an upper bound
// on the arrival of short-lived clients. There is no fact after a restart, when all clients reconnect.
func measureConnectionRate(broker *facts.Broker) []diagnose.Fact {
	connections := broker.Counter(diagnose.SignalConnectionsMade)
	if hasRecentRestart(broker.Facts) || !connections.Covers(broker.Facts.CacheFrom()) {
		return nil
	}

	// A card shows hundredths, so the rate is rounded up to those. The tolerance keeps an exact one as it is.
	const tolerance = 1e-9
	opened := countInWindow(broker, diagnose.SignalConnectionsMade)
	hundredths := math.Ceil(100*opened/broker.Facts.CacheWindow().Seconds() - tolerance)

	return []diagnose.Fact{diagnose.FactCount("new_connections_per_second", hundredths/100)}
}
