package sessions

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// describeErrors writes "20 FETCH_SESSION_ID_NOT_FOUND".
func describeErrors(errors float64) string { return say.Plural(errors, notFound, notFound) }

// describeEvictions writes "20 evictions".
func describeEvictions(evictions float64) string {
	return say.Plural(evictions, "eviction", "evictions")
}

// describeSlotsInUse words the cache's fill: "22 of 1,000 session slots in use".
func describeSlotsInUse(broker *facts.Broker, sessions float64) string {
	switch {
	case broker.SlotCount < 0:
		return say.Plural(sessions, "session", "sessions") + " in the cache"
	case mayPredateSlots(broker, sessions):
		return fmt.Sprintf("%s in the cache earlier; it has %s now",
			say.Plural(sessions, "session", "sessions"), say.Plural(broker.SlotCount, "slot", "slots"))
	case broker.Capacity >= 0 && broker.Capacity != broker.SlotCount:
		return fmt.Sprintf("%s of %s sessions in the cache (%s slots in 8 shards)",
			say.Count(sessions), say.Count(broker.Capacity), say.Count(broker.SlotCount))
	default:
		return fmt.Sprintf("%s of %s session slots in use", say.Count(sessions), say.Count(broker.SlotCount))
	}
}

// mayPredateSlots reports whether a number of sessions is from before a restart, which may have changed the slots. The
// setting is read from the running broker, but the sample can be a scrape old.
func mayPredateSlots(broker *facts.Broker, sessions float64) bool {
	limit := broker.Capacity
	if limit < 0 {
		limit = broker.SlotCount
	}

	_, isSampledSinceStart := broker.Peak(diagnose.SignalSessions, broker.Start)
	return sessions > float64(limit) || (sessions > 0 && !isSampledSinceStart)
}

// CiteFullCaches says in one citation which brokers' caches are full, for an alert that no rule explains yet.
func CiteFullCaches(f *facts.Facts) []diagnose.Citation {
	var full []*facts.Broker
	for _, broker := range f.Brokers {
		if measureCache(broker).isFull(f.Limits) {
			full = append(full, broker)
		}
	}

	if len(full) == 0 {
		return nil
	}

	busiest := slices.MaxFunc(full, func(a, b *facts.Broker) int { return boundDemand(a).low - boundDemand(b).low })

	where := busiest.Subject()
	if len(full) > 1 {
		where = say.Count(len(full)) + " brokers"
	}

	load := describeSlotsInUse(busiest, measureCache(busiest).sessions)
	if clients := boundDemand(busiest).low; clients > busiest.Capacity {
		load = fmt.Sprintf("about %s clients for %s slots", say.Count(clients), say.Count(busiest.Capacity))
	}

	words := "the fetch session cache is full on " + where + ": " + load
	return []diagnose.Citation{busiest.Cite(diagnose.SignalSessions, words)}
}

// citeStart cites when the broker's process started.
func citeStart(broker *facts.Broker) diagnose.Citation {
	return broker.Cite(diagnose.SignalProcessStart, broker.Subject()+" started "+say.Clock(broker.Start))
}

// citeSlots cites the setting for the number of slots.
func citeSlots(broker *facts.Broker) diagnose.Citation {
	words := "max.incremental.fetch.session.cache.slots = " + broker.Slots.Value
	return facts.Cite(broker.Path("slots"), words, broker.Slots.Reading)
}

// citeCache cites the observations that the classes of a small cache share: fill, slots, demand and full fetches.
func citeCache(broker *facts.Broker, cache cacheState) []diagnose.Citation {
	fill := broker.Cite(diagnose.SignalSessions, describeSlotsInUse(broker, cache.sessions))
	return append([]diagnose.Citation{fill}, citeDemand(broker, cache)...)
}

// citeDemand cites the slots, and what shows how many clients need one.
func citeDemand(broker *facts.Broker, cache cacheState) []diagnose.Citation {
	var citations []diagnose.Citation
	if broker.SlotCount >= 0 {
		citations = append(citations, citeSlots(broker))
	}

	if cache.demand.hasLow() {
		citations = append(citations, facts.Cite(broker.Path("demand"), describeDemand(broker), broker.Demand.Reading))
	}
	if clients := broker.Demand.ByClient; len(clients) > 0 {
		words := "most consumers by client id: " + nameTopClients(clients)
		citations = append(citations, facts.Cite(broker.Path("demand.by_client"), words, broker.Demand.Reading))
	}
	if cache.fullFetchShare >= 0 {
		citations = append(citations, citeFullFetches(broker, cache))
	}

	return citations
}

func citeFullFetches(broker *facts.Broker, cache cacheState) diagnose.Citation {
	words := "about " + say.Percent(cache.fullFetchShare) + " of consumer fetches are full, by request size"
	return broker.Cite(diagnose.SignalFetchBytesMean, words)
}

// citeEvictions cites the evictions of the span.
func citeEvictions(broker *facts.Broker, cache cacheState) diagnose.Citation {
	words := describeEvictions(facts.Total(cache.evictions)) + " in " + cache.describeSpan()
	return broker.Cite(diagnose.SignalEvictions, words)
}

// citeErrors cites the session errors of the span, or nothing if they aren't exported.
func citeErrors(broker *facts.Broker, cache cacheState) []diagnose.Citation {
	if !exportsErrors(broker) {
		return nil
	}

	words := countInWords(cache.errors, notFound) + " in " + cache.describeSpan()

	allErrors := broker.Counter(diagnose.SignalErrors70).Increase(cache.from, cache.to)
	if allErrors > facts.Total(cache.errors) {
		words += ", besides those of its restart"
	}

	return []diagnose.Citation{broker.Cite(diagnose.SignalErrors70, words)}
}

// noteUncountedErrors adds to an outcome that the broker's errors aren't exported, if so.
func noteUncountedErrors(broker *facts.Broker, outcome *diagnose.Outcome) {
	if !exportsErrors(broker) {
		outcome.Missing = append(outcome.Missing,
			"how many clients get "+notFound+": the broker's request errors aren't exported")
		outcome.Blind = append(outcome.Blind, diagnose.NeedBrokerMetrics)
	}
}

// listSlotTakers lists the consumers in groups by client id, or by group where that wasn't recorded. Most come first.
func listSlotTakers(broker *facts.Broker) []diagnose.NamedDemand {
	if len(broker.Demand.ByClient) > 0 {
		return broker.Demand.ByClient
	}

	var takers []diagnose.NamedDemand
	for _, group := range broker.Demand.ByGroup {
		takers = append(takers, diagnose.NamedDemand{Name: group.Group, Members: group.Members})
	}

	return takers
}

// describeSlotTakers continues a summary with who takes the slots. It is empty where no group does.
func describeSlotTakers(broker *facts.Broker) string {
	takers := listSlotTakers(broker)
	if len(takers) == 0 {
		return ""
	}

	return " Top client ids: " + nameTopClients(takers[:min(len(takers), 2)]) + "."
}

// nameTopClients writes the first names of a list: notifier-* (40), billing (12).
func nameTopClients(clients []diagnose.NamedDemand) string {
	var names []string
	for _, client := range clients[:min(maxNames, len(clients))] {
		names = append(names, fmt.Sprintf("%s (%s)", shortenName(client.Name), say.Count(client.Members)))
	}
	return strings.Join(names, ", ")
}
