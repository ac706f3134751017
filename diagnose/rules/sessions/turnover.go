package sessions

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// turnover describes who opens the sessions that are then left unused: short-lived clients, or one that leaks.
type turnover struct {
	// ceiling: in two 120 s periods or more, as many sessions were evicted as
	// there are slots without a live one. Newcomers are refused then (measured:
	// 71 to 75 % of their fetches).
	ceiling bool
	// connected is the number of connections that were opened, as far as they are
	// seen; -1 unknown.
	connected float64
	// unconnected is the most sessions that were opened in some span of the window
	// beyond the connections that were. A client that comes and goes
	// opens both, one that leaks only sessions; many connections at another time
	// (a deploy) prove nothing.
	unconnected float64
	// mostly says that most sessions were opened without a new connection. stayed says that
	// these also outnumber the clients, so a connected client opened sessions repeatedly.
	mostly, stayed bool
	// crowded: so many connections were opened for each session that most belong to
	// others, and don't tell who opened the sessions.
	crowded bool
}

const (
	// ceilingShare of the slots without a live session, evicted in one period,
	// counts as all of them: scrapes cut periods.
	ceilingShare = 0.8
	// openedShare of the sessions that were opened must be beyond the new
	// connections if clients that stayed connected opened them: a short-lived client
	// makes at least one connection here.
	openedShare = 0.5
	// connectionsEach is how many connections a short-lived client opens on a broker at most
	// for its session: to find the cluster, to its coordinator, and to read.
	connectionsEach = 3
)

// measureTurnover compares the sessions that were opened in the window with the connections that were.
func measureTurnover(b *facts.Broker, c cache) turnover {
	t := turnover{connected: -1, ceiling: evictsAtMaxRate(b, c)}
	if made := b.Counter(diagnose.SignalConnectionsMade); made.Known {
		t.connected = made.Increase(c.from, c.to)
		var opened float64
		t.unconnected, opened = countSessionsBeyondConnections(b, c, made)
		t.mostly = t.unconnected > 0 && t.unconnected >= openedShare*opened
		t.stayed = t.mostly && t.unconnected > countWaitingClients(b, c)
		t.crowded = t.connected > connectionsEach*opened
	}

	return t
}

// countSessionsBeyondConnections returns by how much new sessions outnumbered new connections, in the span of the window where they did
// most. opened is the number of new sessions in the whole window: the evictions plus the growth of the cache.
func countSessionsBeyondConnections(b *facts.Broker, c cache, made facts.Counter) (most, opened float64) {
	ev := b.Counter(diagnose.SignalEvictions)
	from := facts.Latest(facts.Latest(c.from, b.Start), made.Since)
	last := from
	low := math.Inf(1)
	first := math.NaN()
	gone := 0.0
	connections := 0.0

	for _, s := range b.Gauge(diagnose.SignalSessions) {
		if s.T.Before(from) {
			continue
		}

		gone += ev.Increase(last, s.T)
		connections += made.Increase(last, s.T)
		last = s.T

		if math.IsNaN(first) {
			first = s.V
		}

		now := gone + s.V - connections
		low = min(low, now)
		most = max(most, now-low)
		opened = gone + s.V - first
	}

	return most, opened
}

// countWaitingClients returns how many clients may each open one session on an existing connection, because they had been refused
// one or lost theirs in a restart. Where most of them have left since, only their connections tell how many there were.
func countWaitingClients(b *facts.Broker, c cache) float64 {
	mostHaveLeft := b.Demand.Connections >= 0 && 2*b.Demand.Connections < b.ConnectionsPeak
	if c.demand.low >= 0 && !mostHaveLeft {
		return float64(c.demand.low)
	}
	return float64(max(0, c.demand.low, b.ConnectionsPeak))
}

// measureSessionGrowth is by how much the sessions rose over the window.
func measureSessionGrowth(b *facts.Broker) float64 {
	ch := b.Gauge(diagnose.SignalSessions)
	i := slices.IndexFunc(ch, func(s diagnose.Sample) bool { return !s.T.Before(b.Facts.CacheFrom()) })
	if i < 0 {
		return 0
	}
	return ch[len(ch)-1].V - ch[i].V
}

// evictsAtMaxRate reports whether, in two 120 s periods or more, about as many sessions were evicted as there are slots
// without a live session. The cache then can't free slots any faster.
func evictsAtMaxRate(b *facts.Broker, c cache) bool {
	free := c.capacity - float64(max(0, c.demand.low))
	hit := 0
	for _, n := range sumByWave(b, c.evictions) {
		if n >= ceilingShare*free {
			hit++
		}
	}

	return hit >= 2
}

// deadRatio is errors ÷ evictions under which evicted sessions count as dead.
const deadRatio = 0.1

// addThrashAlternative adds thrashing as an alternative to a verdict about unused sessions, if some evicted sessions were in use.
// A client with more partitions may evict a session that is 120 s old (KIP-227; measured: 7 of 64 beside four Java
// consumers).
func addThrashAlternative(b *facts.Broker, c cache, o *diagnose.Outcome) {
	e := facts.Total(c.errors)
	ev := facts.Total(c.evictions)
	if ev == 0 || e < deadRatio*ev {
		return
	}

	o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.CacheThrash, Because: fmt.Sprintf("%s for %s: some of the evicted sessions were in use", say.Plural(e, notFound, notFound), say.Plural(ev, "eviction", "evictions"))})
	if o.Decides == "" {
		o.Decides = notFound + " per eviction: about 1 means sessions in use, 0 means stale ones"
	}
}

// citeUnusedSessions are the observations that the classes of dead sessions share.
func citeUnusedSessions(b *facts.Broker, c cache, t turnover) []diagnose.Citation {
	out := slices.Concat([]diagnose.Citation{citeEvictions(b, c)}, citeErrors(b, c), citeCache(b, c))
	if t.connected >= 0 {
		out = append(out, b.Cite(diagnose.SignalConnectionsMade, fmt.Sprintf("%s opened in %s", say.Plural(t.connected, "connection", "connections"), c.span())))
	}
	return out
}

// turnoverFacts are the values that the classes of dead sessions share.
func turnoverFacts() []diagnose.FactSpec {
	return append(cacheFacts(),
		diagnose.FactSpec{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 70 in the window, where they are exported", Optional: true},
		diagnose.FactSpec{Name: "evictions", Unit: diagnose.UnitCount, Meaning: "evictions in the window"},
		diagnose.FactSpec{Name: "refused", Unit: diagnose.UnitText, Meaning: "yes when newcomers are refused a session because dead ones hold the slots, else no"},
		diagnose.FactSpec{Name: "window_seconds", Unit: diagnose.UnitSeconds, Meaning: "the time range that was checked"},
		overFact(),
	)
}

func turnoverValues(b *facts.Broker, c cache, t turnover) []diagnose.Fact {
	values := slices.Concat(cacheFactValues(b, c), countFactValues(b, c))
	return append(values, diagnose.FactYes("refused", t.ceiling), diagnose.FactSeconds("window_seconds", c.to.Sub(c.from)))
}
