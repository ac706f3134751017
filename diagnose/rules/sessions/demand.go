package sessions

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// bound is a range that a number lies in. A side that is unknown is -1.
type bound struct {
	low, high int
	// doubtful is by how much low may be too high, since libraries without sessions are connected.
	doubtful int
}

func (b bound) hasLow() bool  { return b.low >= 0 }
func (b bound) hasHigh() bool { return b.high >= 0 }

// boundDemand bounds the number of fetch sessions that the broker has to hold. Group members and replica fetchers are the
// lower bound, as they miss clients outside groups. The peak of connections is the upper bound, as a client holds at
// most one session per broker.
func boundDemand(broker *facts.Broker) bound {
	demand := bound{low: -1, high: -1}
	if !isDemandCounted(broker) {
		return demand
	}

	demand.low = countConsumers(broker) + broker.Demand.Followers
	if broker.Demand.Connections >= demand.low {
		demand.high = max(broker.Demand.Connections, broker.ConnectionsPeak)
	}

	if unidentified := broker.Demand.Unidentified; unidentified != nil && broker.SoftwareReading.Usable() {
		demand.doubtful = *unidentified
	}

	return demand
}

// isDemandCounted reports whether the clients of all groups, or at least of some, were counted.
func isDemandCounted(broker *facts.Broker) bool {
	return broker.Demand.Status == diagnose.StatusOK || broker.Demand.Status == diagnose.StatusPartial
}

// countConsumers counts the group members that fetch from the broker, or that will when it has its leaders back.
func countConsumers(broker *facts.Broker) int {
	if preferred := broker.Demand.PreferredConsumers; preferred != nil && broker.Young() {
		return max(broker.Demand.Consumers, *preferred)
	}
	return broker.Demand.Consumers
}

// fitsOwnConsumers reports whether the cache has room for the consumers of the broker's own partitions, as far as they
// were counted.
func fitsOwnConsumers(broker *facts.Broker) bool {
	if !isDemandCounted(broker) {
		return true
	}

	clients := countOwnConsumers(broker) + broker.Demand.Followers
	return float64(clients) <= broker.Facts.Limits.DemandShare*float64(broker.Capacity)
}

// countOwnConsumers counts the group members that fetch from the broker once all preferred leaders lead.
func countOwnConsumers(broker *facts.Broker) int {
	if preferred := broker.Demand.PreferredConsumers; preferred != nil {
		return *preferred
	}
	return broker.Demand.Consumers
}

// isDemandNearCapacity reports whether the clients that were counted need nearly all of the capacity.
func (c cacheState) isDemandNearCapacity(limits diagnose.Limits) bool {
	return c.capacity > 0 && float64(c.demand.low) >= limits.NearShare*c.capacity
}

// isDemandAbove reports whether the lower bound of the demand exceeds a share of the capacity.
func (c cacheState) isDemandAbove(share float64) bool {
	return c.demand.hasLow() && float64(c.demand.low) > share*c.capacity
}

// isDemandWithin reports whether the upper bound of the demand is within a share of the capacity.
func (c cacheState) isDemandWithin(share float64) bool {
	return c.demand.hasHigh() && float64(c.demand.high) <= share*c.capacity
}

// isTooSmall reports whether more clients were counted than the cache holds.
func (c cacheState) isTooSmall() bool {
	return c.capacity > 0 && float64(c.demand.low-c.demand.doubtful) > c.capacity
}

// mayCountSessionless reports whether the count exceeds the capacity only with consumers that may use no sessions.
func (c cacheState) mayCountSessionless() bool { return c.isDemandAbove(1) && !c.isTooSmall() }

// IsTooSmall reports whether a finding rests on a count of more clients than its broker's cache holds.
func IsTooSmall(finding diagnose.Finding) bool {
	_, has := finding.Fact("too_small")
	return has
}

// estimateFullFetchShare estimates the share of full fetches among consumer fetches from the sizes of the requests. A
// full fetch names every partition and an incremental one hardly any, so the share is about (mean − p50) / (p99 − p50)
// (measured 23.0 % against 22.9 % computed). That holds while p50 is the size of an incremental fetch, which means
// a share below 50 %, and p99 that of a full one. Otherwise the result is -1.
func estimateFullFetchShare(broker *facts.Broker) float64 {
	mean, _ := broker.Now(diagnose.SignalFetchBytesMean)
	p50, _ := broker.Now(diagnose.SignalFetchBytesP50)
	p99, _ := broker.Now(diagnose.SignalFetchBytesP99)

	lacksTwoSizes := p50 <= 0 || p99 < 3*p50
	isMeanOutOfRange := mean < p50 || mean > (p50+p99)/2
	if lacksTwoSizes || isMeanOutOfRange {
		return -1
	}

	return (mean - p50) / (p99 - p50)
}

const (
	// connectionsPerClient is how many connections a client of a group may have to one broker: for metadata, for
	// fetches, and to its coordinator.
	connectionsPerClient = 3
	// otherConnections are those of brokers, exporters and admin tools.
	otherConnections = 10

	// provingFullFetchShare is the share of full fetches that is proof enough that some clients get no session.
	provingFullFetchShare = 0.10
	// unusualFullFetchShare is the share below which all clients have a session (measured with free slots: 2 to 3 %).
	unusualFullFetchShare = 0.05
)

// maxConnections is the most connections that a broker with so many clients is expected to have.
func maxConnections(clients int) int { return connectionsPerClient*clients + otherConnections }

// hasTooFewClients reports whether too few clients were counted to fill the cache, and a measurement speaks against
// uncounted ones. Those would show as extra connections, or as full fetches: a client without a session sends no others.
func hasTooFewClients(broker *facts.Broker, cache cacheState) bool {
	countedFew := broker.Demand.OK() && !cache.isDemandNearCapacity(broker.Facts.Limits)
	wouldShowOthers := cache.fullFetchShare >= 0 || cache.demand.hasHigh()
	showsOthers := cache.fullFetchShare >= unusualFullFetchShare || cache.demand.high > maxConnections(cache.demand.low)

	return countedFew && wouldShowOthers && !showsOthers
}

// showsOverflow reports whether the full fetches are those of clients without a session. Each session begins with a
// full fetch too, and the broker's histogram remembers those for minutes. So they prove nothing in a cache that has
// only just filled, unless it also has too many connections.
func showsOverflow(broker *facts.Broker, cache cacheState) bool {
	limits := broker.Facts.Limits
	earlierSessions := findPeakSessions(broker, broker.Start, broker.Facts.At().Add(-minWindow(limits)))

	hasJustFilled := earlierSessions < limits.NearShare*cache.capacity
	clientsMayFit := cache.demand.hasHigh() && cache.demand.high <= maxConnections(broker.Capacity)
	if hasJustFilled && clientsMayFit {
		return false
	}

	return cache.fullFetchShare >= provingFullFetchShare
}

// refusesClients reports whether the cache is full, and the count or the full fetches show clients without a session.
func refusesClients(broker *facts.Broker, cache cacheState) bool {
	if !cache.isFull(broker.Facts.Limits) {
		return false
	}
	if cache.isTooSmall() {
		return true
	}

	// Full fetches stay in the metrics after the clients that sent them have left.
	connections := broker.Demand.Connections
	clientsHaveLeft := isDemandCounted(broker) && connections >= 0 && connections <= broker.Capacity

	return showsOverflow(broker, cache) && !clientsHaveLeft && !wasFilledByTakeover(broker, cache)
}

// nameUncounted names the clients that the demand lacks.
func nameUncounted(cache cacheState) string {
	if cache.demand.hasLow() {
		return "clients outside groups"
	}
	return "clients"
}

// describeFewInGroups says that the groups don't account for the cache's clients.
func describeFewInGroups(broker *facts.Broker) string {
	if countConsumers(broker) == 0 {
		return "I see none of them in a group"
	}
	return "I see only " + say.Count(countConsumers(broker)) + " of them in groups"
}

// describeDemand words the demand: "1,310 clients counted (1,284 consumers in groups + 26 replica fetchers)".
func describeDemand(broker *facts.Broker) string {
	demand := boundDemand(broker)
	if !demand.hasLow() {
		return "demand not known"
	}

	words := fmt.Sprintf("%s counted (%s + %s)",
		say.Plural(demand.low, "client", "clients"),
		say.Plural(countConsumers(broker), "consumer in a group", "consumers in groups"),
		say.Plural(broker.Demand.Followers, "replica fetcher", "replica fetchers"))

	if countConsumers(broker) > broker.Demand.Consumers {
		words += " once it leads its partitions again"
	}
	if demand.hasHigh() {
		words += fmt.Sprintf("; %s connections", say.Count(demand.high))
	}

	return words
}
