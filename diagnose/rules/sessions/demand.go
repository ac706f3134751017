package sessions

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// bound is a range that a number lies in; -1 = unknown on that side.
type bound struct{ low, high int }

// boundDemand bounds the number of fetch sessions that the broker has to hold. Group members and replica fetchers are the
// lower bound, as they miss clients outside groups. The peak of connections is the upper bound, as a client holds at
// most one session per broker.
func boundDemand(b *facts.Broker) bound {
	demand := bound{-1, -1}
	if !isDemandCounted(b) {
		return demand
	}

	demand.low = countConsumers(b) + b.Demand.Followers
	if b.Demand.Connections >= demand.low {
		demand.high = max(b.Demand.Connections, b.ConnectionsPeak)
	}

	return demand
}

func isDemandCounted(b *facts.Broker) bool {
	return b.Demand.Status == diagnose.StatusOK || b.Demand.Status == diagnose.StatusPartial
}

// countConsumers counts the group members that fetch from the broker, or that will when it has its leaders back.
func countConsumers(b *facts.Broker) int {
	if preferred := b.Demand.PreferredConsumers; preferred != nil && b.Young() {
		return max(b.Demand.Consumers, *preferred)
	}
	return b.Demand.Consumers
}

// fitsOwnConsumers reports whether the cache has room for the consumers of the broker's own partitions, as far as they
// were counted.
func fitsOwnConsumers(b *facts.Broker) bool {
	if !isDemandCounted(b) {
		return true
	}

	own := b.Demand.Consumers
	if preferred := b.Demand.PreferredConsumers; preferred != nil {
		own = *preferred
	}

	return float64(own+b.Demand.Followers) <= b.Facts.Limits.DemandShare*float64(b.Capacity)
}

// isDemandNearCapacity reports whether the clients that were counted need nearly all of the capacity.
func (c cache) isDemandNearCapacity(l diagnose.Limits) bool {
	return c.capacity > 0 && float64(c.demand.low) >= l.NearShare*c.capacity
}

// isDemandAbove reports whether the lower bound of the demand exceeds a share of the capacity.
func (c cache) isDemandAbove(share float64) bool {
	return c.demand.low >= 0 && float64(c.demand.low) > share*c.capacity
}

// isDemandWithin reports whether the upper bound of the demand is within a share of the capacity.
func (c cache) isDemandWithin(share float64) bool {
	return c.demand.high >= 0 && float64(c.demand.high) <= share*c.capacity
}

// isTooSmall reports whether more clients were counted than the cache holds.
func (c cache) isTooSmall() bool { return c.capacity > 0 && c.isDemandAbove(1) }

// IsTooSmall reports whether a finding rests on a count of more clients than its broker's cache holds.
func IsTooSmall(f diagnose.Finding) bool {
	_, has := f.Fact("too_small")
	return has
}

// estimateFullFetchShare estimates the share of full fetches among consumer fetches from the
// sizes of the requests: s ≈ (mean − p50) / (p99 − p50). A full fetch names
// every partition, an incremental one hardly any (measured 23.0 % against
// 22.9 % computed). It holds while p50 is still the small form (below 50 %) and
// p99 the big one; otherwise it is -1.
func estimateFullFetchShare(b *facts.Broker) float64 {
	mean, _ := b.Now(diagnose.SignalFetchBytesMean)
	p50, _ := b.Now(diagnose.SignalFetchBytesP50)
	p99, _ := b.Now(diagnose.SignalFetchBytesP99)
	if p50 <= 0 || p99 < 3*p50 || mean < p50 || mean > (p50+p99)/2 {
		return -1
	}
	return (mean - p50) / (p99 - p50)
}

const (
	// connectionsPerClient is how many connections a client of a group may have to one
	// broker: for metadata, for fetches, and to its coordinator. connectionsBeside are
	// those of brokers, exporters and admin tools.
	connectionsPerClient = 3
	connectionsBeside    = 10
	// Shares of full fetches. overflowOnly is proof enough that clients get no session;
	// below overflowSeen all have one (measured with free slots: 2 to 3 %).
	overflowOnly = 0.10
	overflowSeen = 0.05
)

// maxConnections is the most connections that a broker with so many clients is expected to have.
func maxConnections(clients int) int { return connectionsPerClient*clients + connectionsBeside }

// hasTooFewClients reports whether too few clients were counted to fill the cache, and nothing hints at uncounted ones.
// Those would show as extra connections, or as full fetches: a client without a session sends no others.
func hasTooFewClients(b *facts.Broker, c cache) bool {
	countedFew := b.Demand.OK() && !c.isDemandNearCapacity(b.Facts.Limits)
	return countedFew && c.share < overflowSeen && c.demand.high <= maxConnections(c.demand.low)
}

// showsOverflow reports whether the full fetches are those of clients without a session. Each session begins with one too, and
// the broker's histogram remembers them for minutes. So a cache that has only just filled also needs the connections for it.
func showsOverflow(b *facts.Broker, c cache) bool {
	limits := b.Facts.Limits
	since := b.Facts.At().Add(-time.Duration(limits.MinWindowSeconds) * time.Second)
	justFilled := findPeakSessions(b, b.Start, since) < limits.NearShare*c.capacity
	mayFit := c.demand.high >= 0 && c.demand.high <= maxConnections(b.Capacity)
	return c.share >= overflowOnly && (!justFilled || !mayFit)
}

// refusesClients reports whether the cache is full, and the count or the full fetches show clients without a session.
func refusesClients(b *facts.Broker, c cache) bool {
	haveLeft := b.Demand.Connections >= 0 && b.Demand.Connections <= b.Capacity && isDemandCounted(b)
	sendFullFetches := showsOverflow(b, c) && !haveLeft && !wasFilledByTakeover(b, c)
	return c.isFull(b.Facts.Limits) && (c.isTooSmall() || sendFullFetches)
}

// wasFilledByTakeover reports whether the cache had room until the broker took over other partitions, whose consumers have
// left again. Their sessions stay, and so do their connections and full fetches in the metrics for some minutes.
func wasFilledByTakeover(b *facts.Broker, c cache) bool {
	limits := b.Facts.Limits
	takeovers := listTakeovers(b)
	lasts := slices.ContainsFunc(takeovers, func(t takeover) bool { return t.to.IsZero() })

	if lasts || !isDemandCounted(b) || c.isDemandNearCapacity(limits) {
		return false
	}

	return slices.ContainsFunc(takeovers, func(t takeover) bool {
		before := findPeakSessions(b, b.Start, t.from)
		during := findPeakSessions(b, t.from, t.to)
		return before >= 0 && before < limits.NearShare*c.capacity && during >= limits.FullShare*c.capacity
	})
}

// nameUncounted names the clients that the demand lacks.
func nameUncounted(c cache) string {
	if c.demand.low >= 0 {
		return "clients outside groups"
	}
	return "clients"
}

// describeFewInGroups says that the groups don't account for the cache's clients.
func describeFewInGroups(b *facts.Broker) string {
	if countConsumers(b) == 0 {
		return "I see none of them in a group"
	}
	return "I see only " + say.Count(countConsumers(b)) + " of them in groups"
}

// describeDemand cites the demand: "1,310 clients need a session (1,284 consumers
// + 26 replica fetchers)".
func describeDemand(b *facts.Broker) string {
	demand := boundDemand(b)
	if demand.low < 0 {
		return "demand not known"
	}

	words := fmt.Sprintf("%s a session (%s + %s)", say.Plural(demand.low, "client needs", "clients need"),
		say.Plural(countConsumers(b), "consumer in a group", "consumers in groups"),
		say.Plural(b.Demand.Followers, "replica fetcher", "replica fetchers"))

	if countConsumers(b) > b.Demand.Consumers {
		words += " once it leads its partitions again"
	}
	if demand.high >= 0 {
		words += fmt.Sprintf("; %s connections", say.Count(demand.high))
	}

	return words
}
