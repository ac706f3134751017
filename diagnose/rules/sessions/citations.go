package sessions

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// describeSlotsInUse cites the cache's fill: "22 of 1,000 session slots in use".
func describeSlotsInUse(b *facts.Broker, n float64) string {
	if b.SlotCount < 0 {
		return say.Plural(n, "session", "sessions") + " in the cache"
	}
	if b.Capacity >= 0 && b.Capacity != b.SlotCount {
		return fmt.Sprintf("%s of %s sessions in the cache (%s slots in 8 shards)", say.Count(n), say.Count(b.Capacity), say.Count(b.SlotCount))
	}
	return fmt.Sprintf("%s of %s session slots in use", say.Count(n), say.Count(b.SlotCount))
}

// CiteFullCaches says in one citation which brokers' caches are full, for an alert that no rule explains yet.
func CiteFullCaches(f *facts.Facts) []diagnose.Citation {
	full := slices.DeleteFunc(slices.Clone(f.Brokers), func(b *facts.Broker) bool { return !measureCache(b).isFull(f.Limits) })
	if len(full) == 0 {
		return nil
	}

	b := slices.MaxFunc(full, func(a, b *facts.Broker) int { return boundDemand(a).low - boundDemand(b).low })
	where := b.Subject()
	load := describeSlotsInUse(b, measureCache(b).sessions)

	if len(full) > 1 {
		where = say.Count(len(full)) + " brokers"
	}
	if clients := boundDemand(b).low; clients > b.Capacity {
		load = fmt.Sprintf("about %s clients for %s slots", say.Count(clients), say.Count(b.Capacity))
	}

	return []diagnose.Citation{b.Cite(diagnose.SignalSessions, "the fetch session cache is full on "+where+": "+load)}
}

// citeSlots cites the setting.
func citeSlots(b *facts.Broker) diagnose.Citation {
	return facts.Cite(b.Path("slots"), "max.incremental.fetch.session.cache.slots = "+b.Slots.Value, b.Slots.Reading)
}

// citeCache are the observations that the classes of a small cache share:
// fill, slots, demand, full fetches.
func citeCache(b *facts.Broker, c cache) []diagnose.Citation {
	out := []diagnose.Citation{b.Cite(diagnose.SignalSessions, describeSlotsInUse(b, c.sessions)), citeSlots(b)}
	if c.demand.low >= 0 {
		out = append(out, facts.Cite(b.Path("demand"), describeDemand(b), b.Demand.Reading))
	}

	if who := b.Demand.ByClient; len(who) > 0 {
		out = append(out, facts.Cite(b.Path("demand.by_client"), "most consumers by client id: "+nameTopClients(who), b.Demand.Reading))
	}
	if c.share >= 0 {
		out = append(out, citeFullFetches(b, c))
	}

	return out
}

func citeFullFetches(b *facts.Broker, c cache) diagnose.Citation {
	return b.Cite(diagnose.SignalFetchBytesMean, "about "+say.Percent(c.share)+" of consumer fetches are full, by request size")
}

// citeEvictions cites the evictions of the span.
func citeEvictions(b *facts.Broker, c cache) diagnose.Citation {
	return b.Cite(diagnose.SignalEvictions, say.Plural(facts.Total(c.evictions), "eviction", "evictions")+" in "+c.span())
}

// citeErrors cites the session errors of the span, or nothing if they aren't exported.
func citeErrors(b *facts.Broker, c cache) []diagnose.Citation {
	if !countsErrors(b) {
		return nil
	}

	words := countInWords(c.errors, notFound) + " in " + c.span()
	if b.Counter(diagnose.SignalErrors70).Increase(c.from, c.to) > facts.Total(c.errors) {
		words += ", besides those of its restart"
	}

	return []diagnose.Citation{b.Cite(diagnose.SignalErrors70, words)}
}

// noteUncountedErrors adds to an outcome that the broker's errors aren't exported, if so.
func noteUncountedErrors(b *facts.Broker, o *diagnose.Outcome) {
	if !countsErrors(b) {
		o.Missing = append(o.Missing, "how many clients get "+notFound+": the broker's request errors aren't exported")
		o.Blind = append(o.Blind, diagnose.NeedBrokerMetrics)
	}
}

// nameTopClients writes the first names of a list: notifier-* (40), billing (12).
func nameTopClients(all []diagnose.NamedDemand) string {
	var names []string
	for _, x := range all[:min(namedMost, len(all))] {
		names = append(names, fmt.Sprintf("%s (%s)", shortenName(x.Name), say.Count(x.Members)))
	}
	return strings.Join(names, ", ")
}

// cacheFacts are the facts that the rules of a cache that is too small share.
func cacheFacts() []diagnose.FactSpec {
	return []diagnose.FactSpec{
		{Name: "slots", Unit: diagnose.UnitCount, Meaning: "configured session slots"},
		{Name: "capacity", Unit: diagnose.UnitCount, Meaning: "sessions the cache can hold"},
		{Name: "sessions", Unit: diagnose.UnitCount, Meaning: "sessions in the cache"},
		{Name: "demand_consumers", Unit: diagnose.UnitCount, Meaning: "consumers in groups that need a session here", Optional: true},
		{Name: "demand_followers", Unit: diagnose.UnitCount, Meaning: "replica fetchers that need a session here", Optional: true},
		{Name: "too_small", Unit: diagnose.UnitText, Meaning: "yes, where more clients were counted than the cache holds", Optional: true},
		{Name: "connections", Unit: diagnose.UnitCount, Meaning: "client connections, the upper bound of the demand", Optional: true},
		{Name: "partitions_per_session", Unit: diagnose.UnitCount, Meaning: "cached partitions per session", Optional: true},
		{Name: "new_connections_per_second", Unit: diagnose.UnitCount, Meaning: "client connections opened here in a second: at most so many short-lived clients arrive", Optional: true},
		{Name: "biggest_group", Unit: diagnose.UnitText, Meaning: "the group with most members here", Optional: true},
		{Name: "biggest_group_members", Unit: diagnose.UnitCount, Meaning: "its members", Optional: true},
	}
}

// sizeFactValues are those of cacheFacts that are always known.
func sizeFactValues(b *facts.Broker, c cache) []diagnose.Fact {
	return []diagnose.Fact{
		diagnose.FactCount("slots", float64(b.SlotCount)),
		diagnose.FactCount("capacity", c.capacity),
		diagnose.FactCount("sessions", c.sessions),
	}
}

// cacheFactValues fill in cacheFacts.
func cacheFactValues(b *facts.Broker, c cache) []diagnose.Fact {
	out := sizeFactValues(b, c)
	if c.demand.low >= 0 {
		out = append(out, diagnose.FactCount("demand_consumers", float64(countConsumers(b))), diagnose.FactCount("demand_followers", float64(b.Demand.Followers)))
	}

	if c.isTooSmall() {
		out = append(out, diagnose.FactYes("too_small", true))
	}
	if c.demand.high >= 0 {
		out = append(out, diagnose.FactCount("connections", float64(c.demand.high)))
	}
	if p, ok := b.Now(diagnose.SignalCachedPartitions); ok && c.sessions > 0 {
		out = append(out, diagnose.FactCount("partitions_per_session", float64(int(p/c.sessions+0.5))))
	}

	// Where groups need few of the slots, their size is not the problem.
	if g := b.Demand.ByGroup; len(g) > 0 && c.isDemandNearCapacity(b.Facts.Limits) {
		out = append(out, diagnose.FactText("biggest_group", g[0].Group), diagnose.FactCount("biggest_group_members", float64(g[0].Members)))
	}

	return append(out, measureConnectionRate(b)...)
}

// countFactValues are the evictions of the span, and its errors where they are exported.
func countFactValues(b *facts.Broker, c cache) []diagnose.Fact {
	evictions := diagnose.FactCount("evictions", facts.Total(c.evictions))
	if !countsErrors(b) {
		return []diagnose.Fact{evictions}
	}
	return []diagnose.Fact{diagnose.FactCount("errors", facts.Total(c.errors)), evictions}
}

// measureConnectionRate returns the fact of how many client connections were opened per second, rounded up to hundredths as
// a card shows it. That is an upper bound on the arrival of short-lived clients. There is no fact after a restart,
// when all clients reconnect.
func measureConnectionRate(b *facts.Broker) []diagnose.Fact {
	made := b.Counter(diagnose.SignalConnectionsMade)
	from := b.Facts.CacheFrom()
	if hasRecentRestart(b.Facts) || !made.Covers(from) {
		return nil
	}
	n := made.Increase(from, b.Facts.At())
	return []diagnose.Fact{diagnose.FactCount("new_connections_per_second", math.Ceil(100*n/b.Facts.CacheWindow().Seconds()-1e-9)/100)}
}
