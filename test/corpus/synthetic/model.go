package synthetic

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/cachemodel"
)

// between is a random number from low to high, both included.
func between(r *rand.Rand, low, high int) int { return low + r.IntN(high-low+1) }

// times is a random share of n. The conversions forbid fused operations, whose
// results differ by machine.
func times(r *rand.Rand, n int, low, high float64) int {
	return int(float64(n) * float64(low+float64(r.Float64()*(high-low))))
}

// cache is a broker with one of some sizes; before 3.8 it has one shard.
func cacheOf(r *rand.Rand, sizes ...int) cachemodel.Scenario {
	s := cachemodel.Scenario{Slots: sizes[r.IntN(len(sizes))], Shards: 8, Seconds: 1200 + between(r, 400, 900)}
	if r.IntN(5) == 0 {
		s.Shards = 1
	}
	return s
}

// fleet are clients with equal partitions, all there from the start.
func fleet(r *rand.Rand, n int) cachemodel.Clients {
	return cachemodel.Clients{Count: n, Partitions: between(r, 10, 40), EveryMS: 500 * between(r, 2, 10), BornOverS: between(r, 1, 100)}
}

// modelKinds lists what is played. The order is part of the seeds: new kinds go
// to the end.
func modelKinds() []modelKind {
	return []modelKind{
		{diagnose.CacheThrash, "waves", 14, func(r *rand.Rand) modelled { return playThrash(r, false) }},
		{diagnose.CacheThrash, "blind", 6, func(r *rand.Rand) modelled { return playThrash(r, true) }},
		{diagnose.CacheSaturated, "overflow", 14, func(r *rand.Rand) modelled { return playOverflow(r, false) }},
		{diagnose.CacheSaturated, "blind", 6, func(r *rand.Rand) modelled { return playOverflow(r, true) }},
		{diagnose.DeadSessionTurnover, "visitors", 12, playVisitors},
		{diagnose.FollowerChurn, "step", 6, playFollowerStep},
		{diagnose.FollowerChurn, "flapping", 6, playFlapping},
		{diagnose.LeakingClient, "climb", 12, playLeak},
		{diagnose.MisroutedSessions, "requests", 8, playBalancedRequests},
		{diagnose.MisroutedSessions, "connections", 8, playBalancedConnections},
		{diagnose.EpochMismatch, "duplicates", 10, playDuplicates},
		{diagnose.SessionsDisabled, "slots", 8, playDisabled},
		{diagnose.RestartBurst, "over", 8, func(r *rand.Rand) modelled { return playRestart(r, between(r, 480, 720), between(r, 15, 90)) }},
		{diagnose.RestartBurst, "during", 8, func(r *rand.Rand) modelled { return playRestart(r, between(r, 60, 240), between(r, 15, 40)) }},
		{diagnose.RestartBurst, "to-come", 4, func(r *rand.Rand) modelled { return playRestart(r, between(r, 60, 240), 300) }},
		{diagnose.CacheNearLimit, "demand", 10, playNearLimit},
		{diagnose.Quiet, "room", 8, func(r *rand.Rand) modelled { return playQuiet(r, false) }},
		{diagnose.Quiet, "full-of-dead", 8, func(r *rand.Rand) modelled { return playQuiet(r, true) }},
		{diagnose.Quiet, "killed", 4, playKilled},
	}
}

// playThrash: more clients than slots, and fetches of varying size.
func playThrash(r *rand.Rand, blind bool) modelled {
	s := cacheOf(r, 64, 104, 200, 400)
	c := fleet(r, times(r, s.Slots, 1.05, 1.6))
	c.Vary = between(r, 3, c.Partitions/2)
	s.Clients = []cachemodel.Clients{c}
	return modelled{
		truth: "more clients than slots, whose fetches vary in size: live sessions are evicted", scenario: s, blind: blind,
		produced: []diagnose.Signal{diagnose.SignalErrors70, diagnose.SignalEvictions, diagnose.SignalFetchBytesMean},
	}
}

// playOverflow: more clients than slots, all of equal size.
func playOverflow(r *rand.Rand, blind bool) modelled {
	s := cacheOf(r, 64, 104, 200, 400, 1000)
	s.Clients = []cachemodel.Clients{fleet(r, times(r, s.Slots, 1.15, 1.7))}
	return modelled{
		truth: "more clients than slots, all of equal size: newcomers are refused in silence", scenario: s, blind: blind,
		produced: []diagnose.Signal{diagnose.SignalSessions, diagnose.SignalFetchBytesMean, "demand"},
	}
}

// playVisitors: a full cache of live and dead sessions, and clients that come,
// fetch three times and go.
func playVisitors(r *rand.Rand) modelled {
	s := cacheOf(r, 64, 104, 200, 400)
	live := times(r, s.Slots, 0.2, 0.65)
	s.Clients = []cachemodel.Clients{fleet(r, live)}
	s.Dead = s.Slots - live
	s.Visitors = []cachemodel.Visitors{{PerMinute: float64(times(r, s.Slots-live, 0.15, 0.75)), Partitions: between(r, 5, 20), Fetches: 3}}
	return modelled{
		truth: "short-lived clients that never close their sessions take the slots of dead ones", scenario: s,
		produced: []diagnose.Signal{diagnose.SignalEvictions, diagnose.SignalSessions, diagnose.SignalConnectionsMade},
	}
}

// playFollowerStep: a restarted broker's fetchers take slots from consumers.
func playFollowerStep(r *rand.Rand) modelled {
	s := cacheOf(r, 64, 104, 200)
	back := s.Seconds - between(r, 60, 400)
	s.Clients = []cachemodel.Clients{fleet(r, times(r, s.Slots, 1.0, 1.3))}
	s.Followers = cachemodel.Followers{Threads: between(r, 3, 6), Partitions: 8, BackAtS: []int{back}}
	return modelled{
		truth: "broker 2 was restarted, and its fetchers displaced consumers on a full cache", scenario: s, peerBackS: back, urp: 8,
		produced: []diagnose.Signal{diagnose.SignalEvictions, diagnose.SignalErrors70, diagnose.SignalUnderReplicated},
	}
}

// playFlapping: fetchers that reconnect every few seconds.
func playFlapping(r *rand.Rand) modelled {
	s := cacheOf(r, 64, 104)
	s.Clients = []cachemodel.Clients{fleet(r, times(r, s.Slots, 0.7, 1.2))}
	s.Clients[0].EveryMS = 1000
	s.Followers = cachemodel.Followers{Threads: between(r, 6, 12), Partitions: 8}
	for at := s.Seconds - between(r, 500, 900); at < s.Seconds; at += between(r, 4, 8) {
		s.Followers.BackAtS = append(s.Followers.BackAtS, at)
	}
	return modelled{
		truth: "replica fetchers reconnect again and again and displace consumers", scenario: s, urp: 8,
		produced: []diagnose.Signal{diagnose.SignalEvictions, diagnose.SignalErrors70, diagnose.SignalUnderReplicated},
	}
}

// playLeak: one client opens a new session with every fetch.
func playLeak(r *rand.Rand) modelled {
	s := cacheOf(r, 400, 1000, 2000)
	s.Clients = []cachemodel.Clients{fleet(r, times(r, s.Slots, 0.03, 0.15))}
	s.Visitors = []cachemodel.Visitors{{PerMinute: float64(times(r, s.Slots, 0.0175, 0.0375)), Partitions: between(r, 3, 10), Fetches: 1, FromS: s.Seconds - 1300}}
	m := modelled{
		truth: "one client opens a new session with every fetch and keeps its connection", scenario: s,
		produced: []diagnose.Signal{diagnose.SignalSessions, diagnose.SignalCachedPartitions, "software", diagnose.SignalEvictions, diagnose.SignalConnectionsMade},
	}
	if r.IntN(2) == 0 {
		m.software = []diagnose.Software{{Name: "sarama", Version: []string{"1.26.0", "1.26.1"}[r.IntN(2)], Connections: between(r, 1, 4)}}
	}
	return m
}

// playBalancedRequests: one address for two brokers, each request to the next.
func playBalancedRequests(r *rand.Rand) modelled {
	s := cacheOf(r, 200, 400, 1000)
	c := fleet(r, between(r, 6, 20))
	c.EveryMS, c.BornS, c.BornOverS = between(r, 200, 500), s.Seconds-between(r, 150, 1100), 5
	s.Brokers, s.Clients = 2, []cachemodel.Clients{c}
	return modelled{
		truth: "one address leads to two brokers, balanced request by request", scenario: s,
		produced: []diagnose.Signal{diagnose.SignalErrors70, diagnose.SignalSessions, diagnose.SignalEvictions},
	}
}

// playBalancedConnections: the same by connection. The cache sees nothing of it;
// the wrong broker refuses what it does not lead, or with 4.4 clients tells them
// to bootstrap again.
func playBalancedConnections(r *rand.Rand) modelled {
	s := cacheOf(r, 1000)
	s.Clients = []cachemodel.Clients{fleet(r, between(r, 8, 30))}
	from := time.Duration(between(r, 240, 1000)) * time.Second
	m := modelled{truth: "one address leads to two brokers, balanced by connection", scenario: s}
	if r.IntN(2) == 0 {
		m.produced = []diagnose.Signal{diagnose.SignalRebootstrap}
		m.events = map[diagnose.Signal][]Event{diagnose.SignalRebootstrap: GoingOn(float64(between(r, 1, 4)), 5*time.Second, from)}
		return m
	}
	m.produced = []diagnose.Signal{diagnose.SignalNotLeaderList, diagnose.SignalNotLeaderFetch}
	m.events = map[diagnose.Signal][]Event{diagnose.SignalNotLeaderList: GoingOn(float64(between(r, 100, 350)), 5*time.Second, from)}
	if r.IntN(2) == 0 {
		m.events[diagnose.SignalNotLeaderFetch] = GoingOn(float64(between(r, 1000, 9000)), 5*time.Second, from)
	}
	return m
}

// playDuplicates: requests arrive twice.
func playDuplicates(r *rand.Rand) modelled {
	s := cacheOf(r, 400, 1000)
	s.Seconds += 1200 // it has been going on for long
	c := fleet(r, between(r, 40, 150))
	c.EveryMS, c.DuplicatesPPM = 500, between(r, 150, 2000)
	s.Clients = []cachemodel.Clients{c}
	return modelled{
		truth: "fetches arrive twice on one session", scenario: s, produced: []diagnose.Signal{diagnose.SignalErrors71},
	}
}

// playDisabled: slots that leave each shard none.
func playDisabled(r *rand.Rand) modelled {
	s := cachemodel.Scenario{Slots: r.IntN(8), Shards: 8, Seconds: 1300, Clients: []cachemodel.Clients{fleet(r, between(r, 5, 60))}}
	return modelled{truth: "too few slots for eight shards: no session at all", scenario: s, produced: []diagnose.Signal{"slots", diagnose.SignalSessions}}
}

// playRestart: the broker restarts so many seconds before the end, and leads
// again some seconds later.
func playRestart(r *rand.Rand, ago, back int) modelled {
	s := cacheOf(r, 1000)
	s.Clients = []cachemodel.Clients{fleet(r, between(r, 8, 600))}
	s.Restart = &cachemodel.Restart{AtS: s.Seconds - ago - back, BackS: s.Seconds - ago}
	if back == 300 { // the next check of the leaders is still to come
		s.Restart = &cachemodel.Restart{AtS: s.Seconds - ago, BackS: s.Seconds + 60}
	}
	return modelled{
		truth: "the broker was restarted; each client meets its dead session once, when leadership returns", scenario: s,
		produced: []diagnose.Signal{diagnose.SignalErrors70, diagnose.SignalProcessStart, diagnose.SignalLeaders, diagnose.SignalSessions},
	}
}

// playNearLimit: everybody has a session, and few slots are left.
func playNearLimit(r *rand.Rand) modelled {
	s := cacheOf(r, 200, 400, 1000)
	s.Clients = []cachemodel.Clients{fleet(r, times(r, s.Slots, 0.82, 0.97))}
	return modelled{truth: "the clients need more than 80 % of the slots", scenario: s, produced: []diagnose.Signal{diagnose.SignalSessions, "demand", "slots"}}
}

// playQuiet: enough slots; or all taken, by sessions that nobody uses.
func playQuiet(r *rand.Rand, full bool) modelled {
	s := cacheOf(r, 200, 400, 1000)
	live := times(r, s.Slots, 0.1, 0.7)
	s.Clients = []cachemodel.Clients{fleet(r, live)}
	m := modelled{truth: "nothing was done", scenario: s}
	if full {
		m.scenario.Dead, m.truth = s.Slots-live, "nothing was done; dead sessions of the last days fill the cache"
	}
	return m
}

// playKilled: a kill with every fetch in flight, long over.
func playKilled(r *rand.Rand) modelled {
	m := playRestart(r, between(r, 620, 800), between(r, 15, 60))
	m.scenario.Restart.Killed = true
	m.truth, m.produced = "kill -9 and start with all fetches in flight: no client gets an error", nil
	return m
}

// ModelPrefix begins the names of the cases that the cache model plays. They
// have a true class and no verdict that must come out: only the score judges
// them, and half of them are held out from whoever writes rules.
const ModelPrefix = "model-"

// modelled is one incident for the cache model, and what stands around it.
type modelled struct {
	truth    string
	scenario cachemodel.Scenario
	// produced are the signals of broker 3 that the incident moves.
	produced []diagnose.Signal
	// blind: groups may not be described, so that the demand is not known.
	blind bool
	// software is the census of the broker's connections, beside Java clients.
	software []diagnose.Software
	// events are counters that the model does not have, on the brokers it plays.
	events map[diagnose.Signal][]Event
	// peerBackS is the second at which a restarted broker 2 fetches again.
	peerBackS int
	urp       float64
}

// modelKind makes cases of one class from random numbers.
type modelKind struct {
	class diagnose.Class
	name  string
	n     int
	build func(r *rand.Rand) modelled
}

// modelCase is one case of a kind.
type modelCase struct {
	kind  modelKind
	index int
	seed  uint64
}

func ModelCases() []modelCase {
	var out []modelCase
	for k, kind := range modelKinds() {
		for i := range kind.n {
			out = append(out, modelCase{kind, i, uint64(1000*(k+1) + i)})
		}
	}
	return out
}

func (c modelCase) Name() string {
	return fmt.Sprintf("%s/%s%s-%02d", c.kind.class, ModelPrefix, c.kind.name, c.index)
}

// set: every second case is held out.
func (c modelCase) Set() string {
	if heldOut(c.Name()) {
		return "held-out"
	}
	return "tuned"
}

// heldOut reports whether the name of a played case ends with an odd number.
func heldOut(name string) bool { return strings.ContainsAny(name[len(name)-1:], "13579") }

// Play returns the case's evidence and its description.
func (c modelCase) Play() (diagnose.Evidence, map[string]any) {
	r := rand.New(rand.NewPCG(c.seed, 1))
	m := c.kind.build(r)
	every := []int{15, 15, 30, 30}[r.IntN(4)]
	e := m.evidence(cachemodel.Run(m.scenario, c.seed), time.Duration(every)*time.Second)
	words := map[string]any{
		"notes":      "Played by the cache model with these parameters.",
		"provenance": "synthetic", "truth": m.truth, "class": c.kind.class, "set": c.Set(), "seed": c.seed,
		"parameters": map[string]any{"scenario": m.scenario, "scrape_s": every},
		"produced":   m.paths(),
	}
	if m.blind {
		words["telemetry"] = "partial"
	}
	return e, words
}

func (m modelled) paths() []string {
	out := []string{}
	for _, s := range m.produced {
		out = append(out, "brokers[3]."+string(s))
	}
	return out
}

// clock places a second of the run before t0.
func (m modelled) clock(second int) time.Time {
	return Ago(time.Duration(m.scenario.Seconds-second) * time.Second)
}

func (m modelled) evidence(traces []cachemodel.Trace, every time.Duration) diagnose.Evidence {
	peer := Stable(2)
	if m.peerBackS > 0 {
		peer = Burstless(2, m.clock(m.peerBackS).Add(-20*time.Second))
	}
	specs := []BrokerSpec{peer, m.broker(3, traces[0])}
	if len(traces) > 1 {
		specs[0] = m.broker(2, traces[1])
	}
	w := World(specs...)
	w.every = every
	sharded := m.scenario.Shards > 1
	w.sharded = &sharded
	e := w.Evidence()
	m.fill(&e.Brokers[1], traces[0])
	if len(traces) > 1 {
		m.fill(&e.Brokers[0], traces[1])
	}
	return e
}

// broker describes what the model played, for the exporter.
func (m modelled) broker(id int32, t cachemodel.Trace) BrokerSpec {
	b := Stable(id)
	live, made := 0, 0.02
	for _, c := range m.scenario.Clients {
		live += c.Count
	}
	for _, v := range m.scenario.Visitors {
		if v.Fetches > 1 {
			made += v.PerMinute / 60
		}
	}
	b.Slots, b.Consumers, b.Followers, b.Connections, b.Made = m.scenario.Slots, live, max(2, m.scenario.Followers.Threads), 2*live+14, made
	b.byGroup = []diagnose.GroupDemand{{Group: "clickstream", Members: live - live/3}, {Group: "billing", Members: live / 3}}
	if m.blind {
		b.Consumers = -1
	}
	if r := m.scenario.Restart; r != nil {
		back := m.clock(r.BackS)
		if r.BackS >= m.scenario.Seconds {
			back = time.Time{}
		}
		b.Procs = Restarted(id, m.clock(r.AtS).Add(15*time.Second), back).Procs
	}
	b.Sessions = func(at time.Time) float64 { return float64(t.At(m.second(at)).Sessions) }
	b.Events = map[diagnose.Signal][]Event{
		diagnose.SignalErrors70:  m.growth(t, func(s cachemodel.Second) int { return s.Errors70 }),
		diagnose.SignalErrors71:  m.growth(t, func(s cachemodel.Second) int { return s.Errors71 }),
		diagnose.SignalEvictions: m.growth(t, func(s cachemodel.Second) int { return s.Evictions }),
	}
	for s, events := range m.events {
		b.Events[s] = append(b.Events[s], events...)
	}
	b.Bytes, b.fetches = m.requestBytes(t)
	return b
}

// second is the last full second of the run at a moment.
func (m modelled) second(at time.Time) int {
	return m.scenario.Seconds - 1 - int(T0.Sub(at).Seconds())
}

// growth turns a counter of the trace into events. What was counted before the
// samples begin is one event.
func (m modelled) growth(t cachemodel.Trace, of func(cachemodel.Second) int) []Event {
	var out []Event
	before := 0
	first := max(1, len(t)-1300)
	for i := first; i < len(t); i++ {
		now := of(t[i])
		switch {
		case i == first && now > 0:
			out = append(out, Event{m.clock(i), float64(now)})
		case now < before: // the process was replaced
			if now > 0 {
				out = append(out, Event{m.clock(i + 1), float64(now)})
			}
		case now > before:
			out = append(out, Event{m.clock(i + 1), float64(now - before)})
		}
		before = now
	}
	return out
}

// requestBytes are mean, p50 and p99 of the consumer fetches and how many there
// are a second: 29 bytes for an incremental one, 34 more a partition for a full one
// (measured: 707 with 20 partitions).
func (m modelled) requestBytes(t cachemodel.Trace) ([3]float64, float64) {
	end := t[len(t)-1]
	full, share := 29+33.9*float64(m.scenario.Clients[0].Partitions), 0.0
	if end.Fetches > 0 {
		share = float64(end.FullFetches) / float64(end.Fetches)
	}
	out := [3]float64{float64(int(29 + float64(share*(full-29)))), 29, 29}
	if share >= 0.5 {
		out[1] = float64(int(full))
	}
	if share >= 0.01 {
		out[2] = float64(int(full))
	}
	return out, float64(end.Fetches) / float64(m.scenario.Seconds)
}

// fill replaces what a synthetic broker has by rule of thumb.
func (m modelled) fill(b *diagnose.Broker, t cachemodel.Trace) {
	for _, s := range b.Signals[diagnose.SignalCachedPartitions].Series {
		for i := range s.Samples {
			s.Samples[i].V = float64(t.At(m.second(s.Samples[i].T)).Partitions)
		}
	}
	for _, s := range b.Signals[diagnose.SignalUnderReplicated].Series {
		for i, x := range s.Samples {
			if m.behind(x.T) {
				s.Samples[i].V = m.urp
			}
		}
	}
	b.SoftwareReading = Ok("prometheus: connections by software")
	b.Software = append([]diagnose.Software{{Name: "apache-kafka-java", Version: "3.7.2", Connections: b.Demand.Connections}}, m.software...)
	slices.SortFunc(b.Software, func(x, y diagnose.Software) int { return strings.Compare(x.Name, y.Name) })
}

// behind: a follower is away, around each of its returns.
func (m modelled) behind(at time.Time) bool {
	return slices.ContainsFunc(m.scenario.Followers.BackAtS, func(s int) bool {
		d := m.clock(s).Sub(at)
		return d >= 0 && d < 35*time.Second
	})
}
