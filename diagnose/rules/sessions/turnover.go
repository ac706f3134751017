package sessions

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// turnover describes who opens the sessions that are then left unused: short-lived clients, or one that leaks. A
// client that comes and goes opens a connection for each session, and one that leaks opens only sessions.
type turnover struct {
	// atMaxRate says that the cache evicts as fast as it can: see evictsAtMaxRate. Newcomers are refused then
	// (measured: 71 to 75 % of their fetches).
	atMaxRate bool

	// newConnections is the number of connections that were seen to be opened, -1 when unknown.
	newConnections float64
	// extraSessions is the most by which new sessions outnumbered new connections in any part of the window. Many
	// connections at another time, as in a deploy, prove nothing.
	extraSessions float64

	// mostlyOnOldConnections says that most sessions were opened without a new connection.
	mostlyOnOldConnections bool
	// openedRepeatedly says that those sessions also outnumber the clients, so a connected client opened several.
	openedRepeatedly bool
	// hasUnrelatedConnections says that so many connections were opened for each session that most belong to other
	// clients, and don't tell who opened the sessions.
	hasUnrelatedConnections bool
}

const (
	// maxRateShare is the share of the slots without a live session that counts as all of them, if it is evicted in
	// one wave. It is below 1 because scrapes cut waves.
	maxRateShare = 0.8
	// oldConnectionShare is the share of the new sessions that must lack a new connection, for clients that stayed
	// connected to have opened them. A short-lived client makes at least one connection to the broker.
	oldConnectionShare = 0.5
	// connectionsPerSession is the most connections that a short-lived client opens on a broker for its session: to
	// find the cluster, to its coordinator, and to read.
	connectionsPerSession = 3
	// minPiledUpSessions is how many sessions must pile up in a cache with room to be a leak. Any client that ends
	// without closing leaves one.
	minPiledUpSessions = 10
)

// areConnectionsKnown reports whether the broker exports its new connections.
func (t turnover) areConnectionsKnown() bool { return t.newConnections >= 0 }

// measureTurnover compares the sessions that were opened in the window with the connections that were.
func measureTurnover(broker *facts.Broker, cache cacheState) turnover {
	measured := turnover{newConnections: -1, atMaxRate: evictsAtMaxRate(broker, cache)}

	connections := broker.Counter(diagnose.SignalConnectionsMade)
	if !connections.Known {
		return measured
	}

	extra, opened := countSessionsBeyondConnections(broker, cache, connections)

	measured.newConnections = connections.Increase(cache.from, cache.to)
	measured.extraSessions = extra
	measured.mostlyOnOldConnections = extra > 0 && extra >= oldConnectionShare*opened
	measured.openedRepeatedly = measured.mostlyOnOldConnections && extra > countWaitingClients(broker, cache)
	measured.hasUnrelatedConnections = measured.newConnections > connectionsPerSession*opened

	return measured
}

// countSessionsBeyondConnections returns by how much new sessions outnumbered new connections, in the part of the
// window where they did most. opened is the number of new sessions in the whole window: the evictions plus the growth
// of the cache.
func countSessionsBeyondConnections(
	broker *facts.Broker, cache cacheState, connections facts.Counter,
) (extra, opened float64) {
	evictions := broker.Counter(diagnose.SignalEvictions)
	from := timeline.Later(timeline.Later(cache.from, broker.Start), connections.Since)

	var evicted, connected float64
	previousScrape := from
	firstSessions := math.NaN()
	lowestBalance := math.Inf(1)

	for _, sessions := range broker.Gauge(diagnose.SignalSessions) {
		if sessions.T.Before(from) {
			continue
		}
		if math.IsNaN(firstSessions) {
			firstSessions = sessions.V
		}

		evicted += evictions.Increase(previousScrape, sessions.T)
		connected += connections.Increase(previousScrape, sessions.T)
		previousScrape = sessions.T

		// The balance rises with each new session and falls with each new connection. Its largest rise is the answer.
		balance := evicted + sessions.V - connected
		lowestBalance = min(lowestBalance, balance)
		extra = max(extra, balance-lowestBalance)

		opened = evicted + sessions.V - firstSessions
	}

	return extra, opened
}

// countWaitingClients returns how many clients may each open one session on an existing connection, because they had
// been refused one or lost theirs in a restart. Where most of them have left since, only their connections tell how
// many there were.
func countWaitingClients(broker *facts.Broker, cache cacheState) float64 {
	mostHaveLeft := broker.Demand.Connections >= 0 && 2*broker.Demand.Connections < broker.ConnectionsPeak
	if cache.demand.hasLow() && !mostHaveLeft {
		return float64(cache.demand.low)
	}
	return float64(max(0, cache.demand.low, broker.ConnectionsPeak))
}

// measureSessionGrowth returns by how much the sessions rose over the window.
func measureSessionGrowth(broker *facts.Broker) float64 {
	sessions := broker.Gauge(diagnose.SignalSessions)
	first := slices.IndexFunc(sessions, func(s diagnose.Sample) bool { return !s.T.Before(broker.Facts.CacheFrom()) })
	if first < 0 {
		return 0
	}

	return sessions[len(sessions)-1].V - sessions[first].V
}

// evictsAtMaxRate reports whether, in two waves or more, about as many sessions were evicted as there are slots
// without a live session. The cache then can't free slots any faster.
func evictsAtMaxRate(broker *facts.Broker, cache cacheState) bool {
	spareSlots := cache.capacity - float64(max(0, cache.demand.low))

	wavesAtMaxRate := 0
	for _, evicted := range sumByWave(broker, cache.evictions) {
		if evicted >= maxRateShare*spareSlots {
			wavesAtMaxRate++
		}
	}

	return wavesAtMaxRate >= 2
}

// deadRatio is errors ÷ evictions under which evicted sessions count as dead.
const deadRatio = 0.1

// addThrashAlternative adds thrashing as an alternative to a verdict about unused sessions, if some evicted sessions
// were in use. A client with more partitions may evict a session that is 120 s old (KIP-227; measured: 7 of 64 beside
// four Java consumers).
func addThrashAlternative(cache cacheState, outcome *diagnose.Outcome) {
	errors := facts.Total(cache.errors)
	evictions := facts.Total(cache.evictions)
	if evictions == 0 || errors < deadRatio*evictions {
		return
	}

	outcome.Alternatives = append(outcome.Alternatives, diagnose.Alternative{
		Class: diagnose.CacheThrash,
		Because: fmt.Sprintf("%s for %s: some of the evicted sessions were in use",
			describeErrors(errors), describeEvictions(evictions)),
	})

	if outcome.Decides == "" {
		outcome.Decides = notFound + " per eviction: about 1 means sessions in use, 0 means stale ones"
	}
}

// citeUnusedSessions cites the observations that the classes of dead sessions share.
func citeUnusedSessions(broker *facts.Broker, cache cacheState, turnover turnover) []diagnose.Citation {
	citations := slices.Concat(
		[]diagnose.Citation{citeEvictions(broker, cache)},
		citeErrors(broker, cache),
		citeCache(broker, cache),
	)

	if turnover.areConnectionsKnown() {
		connections := say.Plural(turnover.newConnections, "connection", "connections")
		words := fmt.Sprintf("%s opened in %s", connections, cache.describeSpan())
		citations = append(citations, broker.Cite(diagnose.SignalConnectionsMade, words))
	}

	return citations
}

// turnoverFacts declares the facts that the classes of dead sessions share.
func turnoverFacts() []diagnose.FactSpec {
	return append(cacheFacts(),
		diagnose.FactSpec{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 70 in the window, where they are exported", Optional: true},
		diagnose.FactSpec{Name: "evictions", Unit: diagnose.UnitCount, Meaning: "evictions in the window"},
		diagnose.FactSpec{Name: "refused", Unit: diagnose.UnitText, Meaning: "yes when newcomers are refused a session because dead ones hold the slots, else no"},
		diagnose.FactSpec{Name: "window_seconds", Unit: diagnose.UnitSeconds, Meaning: "the time range that was checked"},
		overFact(),
	)
}

// turnoverFactValues fills in turnoverFacts.
func turnoverFactValues(broker *facts.Broker, cache cacheState, turnover turnover) []diagnose.Fact {
	values := slices.Concat(cacheFactValues(broker, cache), countFactValues(broker, cache))

	return append(values,
		diagnose.FactYes("refused", turnover.atMaxRate),
		diagnose.FactSeconds("window_seconds", cache.sampled),
	)
}
