package sessions

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// cache is what the window says about a broker's fetch session cache: how full it is,
// who needs it, and what it threw out.
type cache struct {
	// capacity and sessions are -1 when unknown. sessions is the highest number of the
	// window: a session that was just evicted is replaced at once.
	capacity, sessions float64
	demand             bound
	// share of the consumer fetches that are full, -1 when unknown.
	share float64
	// errors are the session errors that no restart explains.
	errors, evictions []facts.Step
}

// bound is a range that a number lies in; -1 = unknown on that side.
type bound struct{ low, high int }

func cacheOf(b *facts.Broker) cache {
	c := cache{capacity: float64(b.Capacity), sessions: -1, demand: demand(b), share: fullShare(b), errors: sustained(b)}
	c.evictions = b.Counter(diagnose.SignalEvictions).Within(b.Facts.CacheFrom(), b.Facts.At())
	if n, ok := b.Peak(diagnose.SignalSessions, facts.Latest(b.Facts.CacheFrom(), b.Start)); ok {
		c.sessions = n
	}
	return c
}

// full reports whether the cache counts as full.
func (c cache) full(l diagnose.Limits) bool {
	return c.capacity > 0 && c.sessions >= l.FullShare*c.capacity
}

// near reports whether as many clients were counted as come near the capacity.
func (c cache) near(l diagnose.Limits) bool {
	return c.capacity > 0 && float64(c.demand.low) >= l.NearShare*c.capacity
}

// above reports whether demand is known to exceed a share of the capacity, and
// below whether it is known not to.
func (c cache) above(share float64) bool {
	return c.demand.low >= 0 && float64(c.demand.low) > share*c.capacity
}

func (c cache) below(share float64) bool {
	return c.demand.high >= 0 && float64(c.demand.high) <= share*c.capacity
}

// demand bounds the number of fetch sessions the broker has to hold. Topology
// counts group members and follower fetchers and misses clients outside groups:
// a lower bound. Connections are an upper bound, since one client holds at most
// one session per broker: the most that there were, as those who had an error may
// have left since.
func demand(b *facts.Broker) bound {
	d := bound{-1, -1}
	if b.Demand.Status == diagnose.StatusOK || b.Demand.Status == diagnose.StatusPartial {
		d.low = b.Demand.Consumers + b.Demand.Followers
		if c := b.Demand.Connections; c >= d.low {
			d.high = max(c, b.ConnectionsPeak)
		}
	}
	return d
}

// fullShare estimates the share of full fetches among consumer fetches from the
// sizes of the requests: s ≈ (mean − p50) / (p99 − p50). A full fetch names
// every partition, an incremental one hardly any (measured 23.0 % against
// 22.9 % computed). It holds while p50 is still the small form (below 50 %) and
// p99 the big one; otherwise it is -1.
func fullShare(b *facts.Broker) float64 {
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
	// shares of full fetches, by request size: overflowOnly shows an overflow by
	// itself, below overflowSeen there is none (measured with room: 2 to 3 %).
	overflowOnly = 0.10
	overflowSeen = 0.05
)

// countedLow says that topology counts too few clients to fill the cache, and that
// nothing tells of others: no more connections than those clients may have, and
// hardly a fetch that is a full one, as far as that is visible. A client that was
// refused sends nothing else.
func countedLow(b *facts.Broker, c cache) bool {
	return b.Demand.OK() && !c.near(b.Facts.Limits) && c.share < overflowSeen &&
		c.demand.high <= connectionsPerClient*c.demand.low+connectionsBeside
}

// cacheClue is one observation about a broker's session cache: the classes that it
// excludes. With a need it says what could not be seen, and leaves them open.
type cacheClue struct {
	seen    bool
	words   string
	classes []diagnose.Class
	blind   diagnose.Need
}

// clues are all observations that the classes of the session cache are judged by.
// Their order says only which of them is named first.
func clues(b *facts.Broker, c cache) []cacheClue {
	l, from := b.Facts.Limits, b.Facts.CacheFrom()
	all := []diagnose.Class{diagnose.CacheThrash, diagnose.CacheSaturated, diagnose.CacheNearLimit, diagnose.DeadSessionTurnover, diagnose.FollowerChurn, diagnose.LeakingClient}
	thrown := []diagnose.Class{diagnose.CacheThrash, diagnose.DeadSessionTurnover, diagnose.FollowerChurn}
	silent := []diagnose.Class{diagnose.CacheSaturated, diagnose.CacheNearLimit}
	full := c.full(l)
	if full {
		thrown = append(thrown, diagnose.LeakingClient) // with room, a leak evicts nobody
	}
	e70, ev := b.Counter(diagnose.SignalErrors70), b.Counter(diagnose.SignalEvictions)
	errors, evictions := facts.Total(c.errors), facts.Total(c.evictions)
	ratio := say.Plural(errors, notFound, notFound) + " and " + say.Plural(evictions, "eviction", "evictions")
	inUse := errors >= l.LiveRatio*evictions
	sized := c.capacity > 0 && c.sessions >= 0
	room := fmt.Sprintf("the cache has room: at most %s of %s sessions", say.Count(c.sessions), say.Count(c.capacity))
	need := fmt.Sprintf("%s, the cache holds %s", demandWords(b), say.Count(c.capacity))
	low := c.demand.high < 0 && !c.above(l.DemandShare)
	// Sessions are evicted in waves, so a full cache may be between two of them.
	brief := full && b.Watched(ev) < time.Duration(l.MinWindowSeconds)*time.Second
	return []cacheClue{
		{b.Capacity == 0, "the cache holds no session at all (" + say.Count(b.SlotCount) + " slots)", all, ""},
		{ev.NoStep(from), "0 evictions in " + b.SeenFor(diagnose.SignalEvictions), thrown, ""},
		{errors == 0 && e70.Covers(from), "no " + notFound + " in " + b.SeenFor(diagnose.SignalErrors70) + ", restarts aside", []diagnose.Class{diagnose.CacheThrash}, ""},
		{errors+evictions > 0, "not silent: " + ratio + " in " + say.Span(b.Facts.CacheWindow()), silent, ""},
		{evictions > 0 && e70.Known && !inUse, ratio + ": the evicted sessions were not in use", []diagnose.Class{diagnose.CacheThrash}, ""},
		{evictions > 0 && inUse, ratio + ": sessions in use are evicted", []diagnose.Class{diagnose.DeadSessionTurnover, diagnose.LeakingClient}, ""},
		{sized && !full, room, []diagnose.Class{diagnose.CacheThrash, diagnose.CacheSaturated, diagnose.DeadSessionTurnover}, ""},
		{sized && !full && (c.sessions < l.NearShare*c.capacity || !c.near(l)), room, []diagnose.Class{diagnose.CacheNearLimit}, ""},
		{sized && c.below(l.DemandShare), need, []diagnose.Class{diagnose.CacheThrash}, ""},
		{sized && (c.below(1) || countedLow(b, c)), need, []diagnose.Class{diagnose.CacheSaturated}, ""},
		{sized && !brief && (c.below(l.NearShare) || countedLow(b, c)), need, []diagnose.Class{diagnose.CacheNearLimit}, ""},
		{c.near(l), need, []diagnose.Class{diagnose.DeadSessionTurnover}, ""},

		{!ev.Known || !e70.Known, "evictions or fetch session errors are not visible", append(thrown, diagnose.CacheSaturated), diagnose.NeedBrokerMetrics},
		{evictions == 0 && !ev.Covers(from), "evictions are not visible for " + say.Span(b.Facts.CacheWindow()), thrown, diagnose.NeedBrokerMetrics},
		{b.SlotCount < 0, "the number of session slots is not known", all, diagnose.NeedSlots},
		{b.Capacity < 0, "whether the cache is sharded (Kafka 3.8 and newer) is not known, so neither is its capacity", all, diagnose.NeedAdmin},
		{c.sessions < 0, "the number of sessions is not visible", all, diagnose.NeedBrokerMetrics},
		{c.demand == bound{-1, -1} && !full && grownSessions(b) >= leastLeft, "sessions climb, and the number of clients that need one is not known", []diagnose.Class{diagnose.LeakingClient}, diagnose.NeedDemand},
		{low, "the number of clients that need a session is not known: a routing fault looks the same", []diagnose.Class{diagnose.CacheThrash}, diagnose.NeedDemand},
		{!c.above(1) && c.share < overflowOnly, "the cache is full and the number of clients that need a session is not known", []diagnose.Class{diagnose.CacheSaturated}, diagnose.NeedDemand},
	}
}

// ofCache judges a class of the session cache by the clues. One that excludes it
// counts before one that leaves it open; what no clue speaks of is for the class.
func ofCache(class diagnose.Class, judge func(b *facts.Broker, c cache) diagnose.Outcome) func(f *facts.Facts) []diagnose.Outcome {
	return func(f *facts.Facts) []diagnose.Outcome {
		return f.EachBroker(func(b *facts.Broker) diagnose.Outcome {
			c := cacheOf(b)
			spoke := slices.DeleteFunc(clues(b, c), func(k cacheClue) bool { return !k.seen || !slices.Contains(k.classes, class) })
			if len(spoke) == 0 {
				return judge(b, c)
			}
			if spoke[0].blind != "" {
				return diagnose.Blind(spoke[0].blind, spoke[0].words)
			}
			return diagnose.Outcome{Answer: diagnose.No, Because: spoke[0].words}
		})
	}
}

// demandWords cites the demand: "1,310 clients need a session (1,284 consumers
// + 26 replica fetchers)".
func demandWords(b *facts.Broker) string {
	d := demand(b)
	if d.low < 0 {
		return "demand not known"
	}
	s := fmt.Sprintf("%s a session (%s + %s)", say.Plural(d.low, "client needs", "clients need"),
		say.Plural(b.Demand.Consumers, "consumer in a group", "consumers in groups"),
		say.Plural(b.Demand.Followers, "replica fetcher", "replica fetchers"))
	if d.high >= 0 {
		s += fmt.Sprintf("; %s connections", say.Count(d.high))
	}
	return s
}

// sessionsWords cites the cache's fill: "22 of 1,000 session slots in use".
func sessionsWords(b *facts.Broker, n float64) string {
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
	full := slices.DeleteFunc(slices.Clone(f.Brokers), func(b *facts.Broker) bool { return !cacheOf(b).full(f.Limits) })
	if len(full) == 0 {
		return nil
	}
	b := slices.MaxFunc(full, func(a, b *facts.Broker) int { return demand(a).low - demand(b).low })
	where, load := b.Subject(), sessionsWords(b, cacheOf(b).sessions)
	if len(full) > 1 {
		where = say.Count(len(full)) + " brokers"
	}
	if clients := demand(b).low; clients > b.Capacity {
		load = fmt.Sprintf("about %s clients for %s slots", say.Count(clients), say.Count(b.Capacity))
	}
	return []diagnose.Citation{b.Cite(diagnose.SignalSessions, "the fetch session cache is full on "+where+": "+load)}
}

// citeSlots cites the setting.
func citeSlots(b *facts.Broker) diagnose.Citation {
	return facts.Cite(b.Path("slots"), "max.incremental.fetch.session.cache.slots = "+b.Slots.Value, b.Slots.Reading)
}

// cacheCitations are the observations that the classes of a small cache share:
// fill, slots, demand, full fetches.
func cacheCitations(b *facts.Broker, c cache) []diagnose.Citation {
	out := []diagnose.Citation{b.Cite(diagnose.SignalSessions, sessionsWords(b, c.sessions)), citeSlots(b)}
	if c.demand.low >= 0 {
		out = append(out, facts.Cite(b.Path("demand"), demandWords(b), b.Demand.Reading))
	}
	if who := b.Demand.ByClient; len(who) > 0 {
		out = append(out, facts.Cite(b.Path("demand.by_client"), "most consumers by client id: "+mostNamed(who), b.Demand.Reading))
	}
	if c.share >= 0 {
		out = append(out, b.Cite(diagnose.SignalFetchBytesMean, "about "+say.Percent(c.share)+" of consumer fetches are full, by request size"))
	}
	return out
}

// mostNamed writes the first names of a list: notifier-* (40), billing (12).
func mostNamed(all []diagnose.NamedDemand) string {
	var names []string
	for _, x := range all[:min(namedMost, len(all))] {
		names = append(names, fmt.Sprintf("%s (%s)", shortName(x.Name), say.Count(x.Members)))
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
		{Name: "connections", Unit: diagnose.UnitCount, Meaning: "client connections, the upper bound of the demand", Optional: true},
		{Name: "partitions_per_session", Unit: diagnose.UnitCount, Meaning: "cached partitions per session", Optional: true},
		{Name: "new_connections_per_second", Unit: diagnose.UnitCount, Meaning: "client connections opened here in a second: at most so many short-lived clients arrive", Optional: true},
		{Name: "biggest_group", Unit: diagnose.UnitText, Meaning: "the group with most members here", Optional: true},
		{Name: "biggest_group_members", Unit: diagnose.UnitCount, Meaning: "its members", Optional: true},
	}
}

// cacheFactValues fill in cacheFacts.
func cacheFactValues(b *facts.Broker, c cache) []diagnose.Fact {
	out := []diagnose.Fact{diagnose.FactCount("slots", float64(b.SlotCount)), diagnose.FactCount("capacity", c.capacity), diagnose.FactCount("sessions", c.sessions)}
	if c.demand.low >= 0 {
		out = append(out, diagnose.FactCount("demand_consumers", float64(b.Demand.Consumers)), diagnose.FactCount("demand_followers", float64(b.Demand.Followers)))
	}
	if c.demand.high >= 0 {
		out = append(out, diagnose.FactCount("connections", float64(c.demand.high)))
	}
	if p, ok := b.Now(diagnose.SignalCachedPartitions); ok && c.sessions > 0 {
		out = append(out, diagnose.FactCount("partitions_per_session", float64(int(p/c.sessions+0.5))))
	}
	if g := b.Demand.ByGroup; len(g) > 0 {
		out = append(out, diagnose.FactText("biggest_group", g[0].Group), diagnose.FactCount("biggest_group_members", float64(g[0].Members)))
	}
	return append(out, newConnections(b)...)
}

// newConnections is how many client connections were opened in a second of the
// window, rounded up to hundredths so that a sum shown with it is the sum that is
// done. It bounds the arrivals of short-lived clients from above: each makes at
// least one connection, and so do producers, probes and clients that reconnect.
// After a restart everybody connects again, which says nothing about arrivals.
func newConnections(b *facts.Broker) []diagnose.Fact {
	made, from := b.Counter(diagnose.SignalConnectionsMade), b.Facts.CacheFrom()
	if anyRestart(b.Facts) || !made.Covers(from) {
		return nil
	}
	n := made.Increase(from, b.Facts.At())
	return []diagnose.Fact{diagnose.FactCount("new_connections_per_second", math.Ceil(100*n/b.Facts.CacheWindow().Seconds()-1e-9)/100)}
}

// unseen lists the counters among these that are not visible.
func unseen(b *facts.Broker, signals ...diagnose.Signal) []string {
	var out []string
	for _, s := range signals {
		if !b.Counter(s).Known {
			out = append(out, string(s))
		}
	}
	return out
}

// periods sums steps by 120 s period from the first step on, without the empty ones.
func periods(b *facts.Broker, steps []facts.Step) map[time.Duration]float64 {
	out := map[time.Duration]float64{}
	for _, s := range steps {
		out[s.At.Sub(steps[0].At)/b.Facts.Wave()] += s.N
	}
	return out
}

// anyRestart says that some broker's process started in the cache window or
// shortly before: within the grace of a restart.
func anyRestart(f *facts.Facts) bool {
	return slices.ContainsFunc(f.Brokers, func(b *facts.Broker) bool {
		age, ok := b.Age()
		return ok && age <= f.Grace()+f.CacheWindow()
	})
}

// turnover is what the window says about sessions that nobody uses any more.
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
	// mostly says that most sessions were opened without a new connection, stayed
	// that there were more than clients can have waited for: some opened sessions
	// over and over while they stayed connected.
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

func turnoverOf(b *facts.Broker, c cache) turnover {
	t := turnover{connected: -1, ceiling: atCeiling(b, c)}
	if made := b.Counter(diagnose.SignalConnectionsMade); made.Known {
		t.connected = made.Increase(b.Facts.CacheFrom(), b.Facts.At())
		var opened float64
		t.unconnected, opened = unconnected(b, made)
		t.mostly = t.unconnected > 0 && t.unconnected >= openedShare*opened
		t.stayed = t.mostly && t.unconnected > waiting(b, c)
		t.crowded = t.connected > connectionsEach*opened
	}
	return t
}

// unconnected is the largest rise of sessions opened minus connections opened,
// and how many sessions were opened, at least: those evicted, and the growth of
// the cache.
func unconnected(b *facts.Broker, made facts.Counter) (most, opened float64) {
	ev := b.Counter(diagnose.SignalEvictions)
	from := facts.Latest(facts.Latest(b.Facts.CacheFrom(), b.Start), made.Since)
	last := from
	low, first := math.Inf(1), math.NaN()
	gone, connections := 0.0, 0.0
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

// waiting bounds the clients that may take a session without a new connection,
// once each: those that were refused one, or that lost theirs in a restart.
func waiting(b *facts.Broker, c cache) float64 {
	if c.demand.low >= 0 {
		return float64(c.demand.low)
	}
	return float64(max(0, b.ConnectionsPeak))
}

// grownSessions is by how much the sessions rose over the window.
func grownSessions(b *facts.Broker) float64 {
	ch := b.Gauge(diagnose.SignalSessions)
	i := slices.IndexFunc(ch, func(s diagnose.Sample) bool { return !s.T.Before(b.Facts.CacheFrom()) })
	if i < 0 {
		return 0
	}
	return ch[len(ch)-1].V - ch[i].V
}

func atCeiling(b *facts.Broker, c cache) bool {
	free, hit := c.capacity-float64(max(0, c.demand.low)), 0
	for _, n := range periods(b, c.evictions) {
		if n >= ceilingShare*free {
			hit++
		}
	}
	return hit >= 2
}

// deadRatio is errors ÷ evictions under which evicted sessions count as dead.
const deadRatio = 0.1

// someLive doubts a verdict about dead sessions where a part of the evicted ones
// was in use: a client with more partitions than others may take theirs once they
// are 120 s old (KIP-227; measured: 7 of 64 beside four Java consumers).
func someLive(b *facts.Broker, c cache, o *diagnose.Outcome) {
	e, ev := facts.Total(c.errors), facts.Total(c.evictions)
	if ev == 0 || e < deadRatio*ev {
		return
	}
	o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.CacheThrash, Because: fmt.Sprintf("%s for %s: some of the evicted sessions were in use", say.Plural(e, notFound, notFound), say.Plural(ev, "eviction", "evictions"))})
	if o.Decides == "" {
		o.Decides = notFound + " per eviction: about 1 means sessions in use, 0 means stale ones"
	}
}

// deadCitations are the observations that the classes of dead sessions share.
func deadCitations(b *facts.Broker, c cache, t turnover) []diagnose.Citation {
	w := say.Span(b.Facts.CacheWindow())
	out := append([]diagnose.Citation{
		b.Cite(diagnose.SignalEvictions, say.Plural(facts.Total(c.evictions), "eviction", "evictions")+" in "+w),
		b.Cite(diagnose.SignalErrors70, say.Plural(facts.Total(c.errors), notFound, notFound)+" in "+w),
	}, cacheCitations(b, c)...)
	if t.connected >= 0 {
		out = append(out, b.Cite(diagnose.SignalConnectionsMade, fmt.Sprintf("%s opened in %s", say.Plural(t.connected, "connection", "connections"), w)))
	}
	return out
}

// turnoverFacts are the values that the classes of dead sessions share.
func turnoverFacts() []diagnose.FactSpec {
	return append(cacheFacts(),
		diagnose.FactSpec{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 70 in the window"},
		diagnose.FactSpec{Name: "evictions", Unit: diagnose.UnitCount, Meaning: "evictions in the window"},
		diagnose.FactSpec{Name: "refused", Unit: diagnose.UnitText, Meaning: "yes when newcomers are refused a session because dead ones hold the slots, else no"},
		diagnose.FactSpec{Name: "window_seconds", Unit: diagnose.UnitSeconds, Meaning: "the span that was judged"},
	)
}

func turnoverValues(b *facts.Broker, c cache, t turnover) []diagnose.Fact {
	return append(cacheFactValues(b, c), diagnose.FactCount("errors", facts.Total(c.errors)), diagnose.FactCount("evictions", facts.Total(c.evictions)),
		diagnose.FactYes("refused", t.ceiling), diagnose.FactSeconds("window_seconds", b.Facts.CacheWindow()))
}
