package synthetic

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// AtSecond is second s of a small timeline.
func AtSecond(s int) time.Time {
	return time.Date(2026, 11, 30, 2, 0, 0, 0, time.UTC).Add(time.Duration(s) * time.Second)
}

// Series builds samples from second and value pairs.
func Series(instance string, pairs ...float64) diagnose.Series {
	s := diagnose.Series{}
	if instance != "" {
		s.Labels = map[string]string{"instance": instance}
	}
	for i := 0; i < len(pairs); i += 2 {
		s.Samples = append(s.Samples, diagnose.Sample{T: AtSecond(int(pairs[i])), V: pairs[i+1]})
	}
	return s
}

func OkMetric(s ...diagnose.Series) diagnose.Metric {
	return diagnose.Metric{Reading: diagnose.Reading{Status: diagnose.StatusOK}, Series: s}
}

func Connected(sw ...diagnose.Software) func(b *diagnose.Broker) {
	return func(b *diagnose.Broker) { b.SoftwareReading, b.Software = Ok("prometheus: connections"), sw }
}

// LargeGroup is a rolling restart of a thousand members, fifty a record.
func LargeGroup() diagnose.Evidence {
	e := Stalled().Evidence()
	g := &e.Groups[0]
	g.Snapshots, g.History.Commits, g.History.Records = nil, nil, nil
	crowd := func(life int) []diagnose.RecordMember {
		var out []diagnose.RecordMember
		for i := range 1000 {
			out = append(out, diagnose.RecordMember{ID: fmt.Sprintf("m-%d-%d", i, life), ClientID: "orders", Host: fmt.Sprintf("/10.0.%d.%d", i/250, i%250), SessionTimeoutMS: 45_000, RebalanceTimeoutMS: 300_000})
		}
		return out
	}
	one, two := crowd(1), crowd(2)
	for i := 0; i <= 1000; i += 50 {
		ms := append(slices.Clone(two[:i]), one[i:]...)
		g.History.Records = append(g.History.Records, diagnose.GroupRecord{At: Ago(Lasting(500 - float64(i)/4)), StateAt: Ago(Lasting(501 - float64(i)/4)), Generation: int32(10 + i), Members: ms})
	}
	return e
}

// T0 is the moment at which the synthetic cases are judged.
var T0 = time.Date(2026, 11, 30, 2, 30, 0, 0, time.UTC)

// Ago is a moment before t0.
func Ago(d time.Duration) time.Time { return T0.Add(-d) }

// synthCase is one case built here and kept in the corpus.
type synthCase struct {
	Class, Name string
	Notes       string
	Truth       string
	Primary     diagnose.Class
	Confidence  diagnose.Confidence
	Not         []diagnose.Class
	Ev          diagnose.Evidence
}

// Event is n events at one moment.
type Event struct {
	At time.Time
	N  float64
}

// Proc is one run of a broker's process.
type Proc struct {
	Start, end time.Time // end zero = still up
	// LeadersAt is when it led its partitions; zero = never.
	LeadersAt time.Time
	instance  string
}

// BrokerSpec describes a broker of a synthetic case: what it did, not what was
// scraped.
type BrokerSpec struct {
	Id       int32
	Procs    []Proc
	Leaders  float64
	Sessions func(t time.Time) float64
	Events   map[diagnose.Signal][]Event
	// Bytes are mean, p50 and p99 of the consumer fetches.
	Bytes [3]float64
	// gaps are spans without a scrape.
	gaps [][2]time.Time
	// Made is how many connections are opened a second.
	Made float64
	// urp is the number of its under-replicated partitions, fetches of consumers a
	// second (40 if zero).
	urp, fetches float64
	// omit are signals that the exporter does not have.
	omit []diagnose.Signal
	// Slots, demand: the admin side. consumers < 0 = demand not read.
	Slots                             int
	Consumers, Followers, Connections int
	byGroup                           []diagnose.GroupDemand
}

// Stable is a broker that has been up for three days.
func Stable(id int32) BrokerSpec {
	return BrokerSpec{
		Id: id, Procs: []Proc{{Start: Ago(72 * time.Hour), LeadersAt: Ago(71 * time.Hour)}}, Leaders: 4,
		Sessions: Always(24), Slots: 1000, Consumers: 20, Followers: 2, Connections: 58, Bytes: [3]float64{30, 29, 29}, Made: 0.02,
	}
}

// Restarted is a broker that was down for 15 s and took its partitions back.
func Restarted(id int32, start, back time.Time) BrokerSpec {
	b := Stable(id)
	b.Procs = []Proc{
		{Start: Ago(72 * time.Hour), end: start.Add(-15 * time.Second), LeadersAt: Ago(71 * time.Hour)},
		{Start: start, LeadersAt: back},
	}
	b.Sessions = func(t time.Time) float64 {
		if t.Before(start) {
			return 24
		}
		if back.IsZero() || t.Before(back) {
			return 0
		}
		return 22
	}
	return b
}

func Always(n float64) func(time.Time) float64 { return func(time.Time) float64 { return n } }

// synth is the shared part of a synthetic case.
type synth struct {
	every   time.Duration
	reach   time.Duration
	sharded *bool
	Target  *int32
	specs   []BrokerSpec
}

func World(specs ...BrokerSpec) synth {
	yes := true
	id := specs[len(specs)-1].Id
	return synth{every: 15 * time.Second, reach: 20 * time.Minute, sharded: &yes, Target: &id, specs: specs}
}

func Ok(source string) diagnose.Reading {
	return diagnose.Reading{Status: diagnose.StatusOK, AsOf: T0, Source: source}
}

func (s synth) Evidence() diagnose.Evidence {
	e := diagnose.Evidence{
		Schema: diagnose.SchemaVersion, At: T0, WindowSeconds: 600,
		Target:  diagnose.Target{Cluster: "kafka-prod", Broker: s.Target},
		Cluster: diagnose.Cluster{Reading: Ok("kafka: Metadata"), ID: "lab", ControllerID: 1, Version: "3.8 or newer", ShardedCache: s.sharded},
		Metrics: diagnose.MetricsSource{
			Reading: Ok("prometheus"), Dialect: "jmx-examples", Selector: `{cluster="kafka-prod"}`,
			ScrapeSeconds: s.every.Seconds(), RangeSeconds: int(s.reach.Seconds()),
		},
		Basics:        HealthyBasics(),
		GroupsReading: Ok("kafka: DescribeGroups"),
		Watcher:       diagnose.Watcher{Reading: Ok("watcher"), Since: Ago(time.Hour)},
	}
	for _, spec := range s.specs {
		e.Brokers = append(e.Brokers, s.broker(spec))
	}
	return e
}

var newerSignals = append([]diagnose.Signal{
	diagnose.SignalRequestErrors, diagnose.SignalFailedLogins, diagnose.SignalISRShrinks, diagnose.SignalISRExpands, diagnose.SignalHandlerIdle, diagnose.SignalBrokerGC,
	diagnose.SignalStreamsBeat25,
}, diagnose.LostStateSignals[:]...)

func (s synth) broker(spec BrokerSpec) diagnose.Broker {
	b := diagnose.Broker{
		ID: spec.Id, Identity: Ok("label broker_id"), Signals: map[diagnose.Signal]diagnose.Metric{},
		Slots:  diagnose.Setting{Reading: Ok("kafka: DescribeConfigs"), Value: strconv.Itoa(spec.Slots), Origin: "STATIC_BROKER_CONFIG"},
		Demand: diagnose.Demand{Reading: Ok("kafka: DescribeGroups, Metadata"), Consumers: spec.Consumers, Followers: spec.Followers, Connections: spec.Connections, ByGroup: spec.byGroup},
	}
	if spec.Consumers < 0 {
		b.Demand = diagnose.Demand{Reading: diagnose.Reading{Status: diagnose.StatusForbidden, Error: "DescribeGroups: not authorized", Hint: "grant DESCRIBE on groups"}, Connections: -1}
	}
	for _, sig := range diagnose.BrokerSignals() {
		// The cases are older than these signals; those about them say so.
		if (sig.MBean().Request == "Produce" || slices.Contains(newerSignals, sig)) && spec.Events[sig] == nil {
			continue
		}
		b.Signals[sig] = diagnose.Metric{Reading: diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: T0, Source: "prometheus: " + string(sig)}}
	}
	for _, p := range spec.Procs {
		s.process(&b, spec, p)
	}
	for _, sig := range spec.omit {
		b.Signals[sig] = diagnose.Metric{Reading: diagnose.Reading{Status: diagnose.StatusNotExported, Source: "prometheus: " + string(sig), Hint: "the exporter drops it"}}
	}
	return b
}

// process adds what one run of the process left in Prometheus.
func (s synth) process(b *diagnose.Broker, spec BrokerSpec, p Proc) {
	labels := map[string]string{}
	if p.instance != "" {
		labels["instance"] = p.instance
	}
	add := func(sig diagnose.Signal, value func(t time.Time) (float64, bool)) {
		samples := s.scrape(spec, p, value)
		if len(samples) == 0 {
			return
		}
		m := b.Signals[sig]
		m.Status = diagnose.StatusOK
		// Without a renamed target a restarted process goes on in its series.
		if n := len(m.Series); n > 0 && p.instance == "" {
			m.Series[n-1].Samples = append(m.Series[n-1].Samples, samples...)
		} else {
			m.Series = append(m.Series, diagnose.Series{Labels: labels, Samples: samples})
		}
		b.Signals[sig] = m
	}
	always := func(v float64) func(time.Time) (float64, bool) {
		return func(time.Time) (float64, bool) { return v, true }
	}
	add(diagnose.SignalProcessStart, always(float64(p.Start.UnixMilli())/1000))
	add(diagnose.SignalErrorsAny, func(t time.Time) (float64, bool) { return 100 + t.Sub(p.Start).Seconds(), true })
	add(diagnose.SignalFetchRequests, func(t time.Time) (float64, bool) { return t.Sub(p.Start).Seconds() * cmp.Or(spec.fetches, 40), true })
	add(diagnose.SignalConnectionsMade, func(t time.Time) (float64, bool) {
		n, _ := sum(spec.Events[diagnose.SignalConnectionsMade], p, t)
		return 60 + float64(int(t.Sub(p.Start).Seconds()*spec.Made)) + n, true
	})
	add(diagnose.SignalUnderReplicated, always(spec.urp))
	add(diagnose.SignalBrokerState, always(3))
	add(diagnose.SignalSessions, func(t time.Time) (float64, bool) { return spec.Sessions(t), true })
	add(diagnose.SignalCachedPartitions, func(t time.Time) (float64, bool) { return spec.Sessions(t) * 20, true })
	add(diagnose.SignalFetchBytesMean, always(spec.Bytes[0]))
	add(diagnose.SignalFetchBytesP50, always(spec.Bytes[1]))
	add(diagnose.SignalFetchBytesP99, always(spec.Bytes[2]))
	add(diagnose.SignalLeaders, func(t time.Time) (float64, bool) {
		if p.LeadersAt.IsZero() || t.Before(p.LeadersAt) {
			return 0, true
		}
		return spec.Leaders, true
	})
	add(diagnose.SignalEvictions, func(t time.Time) (float64, bool) {
		n, _ := sum(spec.Events[diagnose.SignalEvictions], p, t)
		return n, true
	})
	for sig, events := range spec.Events {
		if sig != diagnose.SignalEvictions && sig != diagnose.SignalConnectionsMade {
			add(sig, func(t time.Time) (float64, bool) { return sum(events, p, t) })
		}
	}
}

// sum is a lazily born counter: absent until the first event of the process.
func sum(events []Event, p Proc, t time.Time) (n float64, born bool) {
	for _, e := range events {
		if !e.At.After(t) && e.At.After(p.Start) && (p.end.IsZero() || e.At.Before(p.end)) {
			n, born = n+e.N, true
		}
	}
	return n, born
}

func (s synth) scrape(spec BrokerSpec, p Proc, value func(time.Time) (float64, bool)) []diagnose.Sample {
	out := make([]diagnose.Sample, 0, 256) // on the stack; the copy below has no room to spare
	for t := Ago(s.reach); !t.After(T0); t = t.Add(s.every) {
		at := t.Add(-time.Duration(spec.Id) * time.Second) // scrapes of brokers are not in step
		if at.Before(p.Start) || !p.end.IsZero() && at.After(p.end) || gone(spec.gaps, at) {
			continue
		}
		if v, ok := value(at); ok {
			out = append(out, diagnose.Sample{T: at, V: v})
		}
	}
	return append([]diagnose.Sample(nil), out...)
}

func gone(gaps [][2]time.Time, t time.Time) bool {
	for _, g := range gaps {
		if !t.Before(g[0]) && !t.After(g[1]) {
			return true
		}
	}
	return false
}

// Waves are n events over 15 s at every given moment.
func Waves(n float64, moments ...time.Time) []Event {
	var out []Event
	for _, m := range moments {
		for i := range 3 {
			out = append(out, Event{m.Add(time.Duration(i) * 5 * time.Second), n / 4})
		}
		out = append(out, Event{m.Add(15 * time.Second), n - 3*(n/4)})
	}
	return out
}

// Tale tells what happened to a group; Evidence works out what the sources show
// of it. Times are before T0. Default timeouts, commits every 5 s. Without Lag a healthy group
// is undecided, and not quiet.
type Tale struct {
	session, poll time.Duration
	Turns         []Turn
	// Silent are spans in which a member commits nothing, by member id.
	Silent map[string][]Span2
	// background are members that go on to commit in a join phase.
	background map[string]bool
	// idle are members whose partitions have no records.
	idle map[string]bool
	// Events are what the coordinator, broker 2, counted.
	Events map[diagnose.Signal][]Event
	// Polls is time-between-poll-max by client id; nil = no client metrics.
	Polls map[string]func(t time.Time) float64
	every time.Duration // scrape interval, 0 = 15 s
	// Strangers are the watcher's losses in groups that are not in the evidence.
	Strangers []diagnose.Loss
	// Stable is the number of the coordinator's groups that kept their members.
	Stable int
	Lag    []diagnose.LagPoint
	// gaps are spans in which the coordinator was not scraped; started is when
	// its present process began, zero = three days ago.
	gaps    [][2]time.Time
	Started time.Time
	Change  func(e *diagnose.Evidence)
}

// Turn is the membership that a rebalance left behind: it began at start, and
// its join phase ended at at.
type Turn struct {
	Start, At time.Time
	// stuck is when a rebalance before this one waited for its leader to sync,
	// up to start; zero = there was none.
	stuck      time.Time
	Generation int32
	Members    []Who
	// listed are lost members that were listed until the end of the join phase.
	listed []string
}

type Who struct{ Id, Client, Host, Instance string }

type Span2 struct{ From, To time.Time }

// Person is a member named by a letter; n tells its lives apart.
func Person(letter string, n int) Who {
	return Who{Id: fmt.Sprintf("orders-%s-%d", letter, n), Client: "orders-" + letter, Host: "/10.2.7." + string('3'+rune(letter[0]-'a')) + "1"}
}

const orderPartitions = 6

func (x Tale) defaults() Tale {
	x.session = cmp.Or(x.session, 45*time.Second)
	x.poll = cmp.Or(x.poll, 300*time.Second)
	x.every = cmp.Or(x.every, 15*time.Second)
	return x
}

// assign gives the partitions in ranges, as the range assignor does.
func assign(members []Who) map[string][]diagnose.TopicPartition {
	ms := slices.Clone(members)
	slices.SortFunc(ms, func(a, b Who) int { return cmp.Compare(a.Id, b.Id) })
	out := map[string][]diagnose.TopicPartition{}
	for p := range orderPartitions {
		if len(ms) > 0 {
			m := ms[p*len(ms)/orderPartitions]
			out[m.Id] = append(out[m.Id], diagnose.TopicPartition{Topic: "orders", Partition: int32(p)})
		}
	}
	return out
}

func (x Tale) Evidence() diagnose.Evidence {
	x = x.defaults()
	w := World(Stable(1), x.coordinatorSpec(), Stable(3))
	w.Target, w.every = nil, x.every
	e := w.Evidence()
	for i := range e.Brokers {
		for sig := range e.Brokers[i].Signals {
			if fetchSignal(sig) {
				delete(e.Brokers[i].Signals, sig)
			}
		}
	}
	g := diagnose.Group{
		Reading: Ok("kafka: DescribeGroups"), ID: "orders", Protocol: "classic", ProtocolType: "consumer", Coordinator: 2,
		LagReading: diagnose.Reading{Status: diagnose.StatusSkipped},
	}
	if x.Lag != nil {
		g.LagReading, g.Lag = Ok("kafka: ListOffsets, OffsetFetch"), x.Lag
	}
	g.Snapshots = x.snapshots()
	g.History = x.history()
	e.Target = diagnose.Target{Cluster: "kafka-prod", Group: "orders"}
	e.Groups = []diagnose.Group{g}
	x.watcher(&e, g)
	x.clients(&e)
	if x.Change != nil {
		x.Change(&e)
	}
	return e
}

func fetchSignal(s diagnose.Signal) bool {
	switch s {
	case diagnose.SignalProcessStart, diagnose.SignalErrorsAny, diagnose.SignalLeaveRequests, diagnose.SignalJoinRequests, diagnose.SignalHeartbeat25, diagnose.SignalOffsetCommit25,
		diagnose.SignalGroupBeat25, diagnose.SignalSyncGroup25, diagnose.SignalJoinGroup25, diagnose.SignalHeartbeat27, diagnose.SignalBeatFenced, diagnose.SignalCommitFenced, diagnose.SignalUnreleased, diagnose.SignalCommit22, diagnose.SignalCommit69, diagnose.SignalGroupBeat69:
		return false
	default:
		return true
	}
}

func (x Tale) coordinatorSpec() BrokerSpec {
	b := Stable(2)
	if !x.Started.IsZero() {
		b = Restarted(2, x.Started, x.Started.Add(10*time.Second))
	}
	b.Events, b.gaps = x.Events, x.gaps
	return b
}

func (x Tale) history() diagnose.GroupHistory {
	h := diagnose.GroupHistory{Reading: Ok("kafka: __consumer_offsets-12"), OffsetsPartition: 12, From: x.Turns[0].At, Baseline: x.Turns[0].At.Before(Ago(10 * time.Minute))}
	for i, t := range x.Turns {
		r := diagnose.GroupRecord{At: t.At.Add(20 * time.Millisecond), StateAt: t.At, Generation: cmp.Or(t.Generation, int32(i+4)), Assignor: "range"}
		own := assign(t.Members)
		for _, m := range t.Members {
			r.Members = append(r.Members, diagnose.RecordMember{ID: m.Id, ClientID: m.Client, Host: m.Host, InstanceID: m.Instance,
				SessionTimeoutMS: int32(x.session.Milliseconds()), RebalanceTimeoutMS: int32(x.poll.Milliseconds()), Partitions: own[m.Id]})
		}
		if len(t.Members) > 0 {
			r.Leader = t.Members[0].Id
		}
		h.Records = append(h.Records, r)
	}
	h.Commits = x.commits()
	return h
}

// commits: every 5 s, each member commits its partitions, 50 records further.
func (x Tale) commits() []diagnose.Commit {
	var out []diagnose.Commit
	offset := [orderPartitions]int64{}
	from := Ago(16 * time.Minute)
	for t := from; t.Before(T0); t = t.Add(5 * time.Second) {
		cur, ok := x.turnAt(t)
		if cur.Members == nil {
			continue
		}
		own := assign(cur.Members)
		for _, m := range cur.Members {
			if x.idle[m.Id] || !ok && !x.background[m.Id] || quietAt(x.Silent[m.Id], t) {
				continue
			}
			for _, p := range own[m.Id] {
				offset[p.Partition] += 50
				out = append(out, diagnose.Commit{At: t, TopicPartition: p, Offset: 1000 + offset[p.Partition]})
			}
		}
	}
	return out
}

func quietAt(spans []Span2, t time.Time) bool {
	return slices.ContainsFunc(spans, func(s Span2) bool { return !t.Before(s.From) && t.Before(s.To) })
}

// turnAt is the membership at a moment; it commits, but for a join phase.
func (x Tale) turnAt(t time.Time) (Turn, bool) {
	cur := -1
	for i, v := range x.Turns {
		if !v.At.After(t) {
			cur = i
		}
	}
	if cur < 0 {
		return Turn{}, false
	}
	if cur+1 < len(x.Turns) && !x.Turns[cur+1].begins().After(t) {
		return x.Turns[cur], false
	}
	return x.Turns[cur], true
}

// begins is when the members stopped for this rebalance.
func (t Turn) begins() time.Time {
	if t.stuck.IsZero() {
		return t.Start
	}
	return t.stuck
}

// snapshots are taken every 10 s, as the watcher's ring has them.
func (x Tale) snapshots() []diagnose.GroupSnapshot {
	var out []diagnose.GroupSnapshot
	for t := Ago(15 * time.Minute); !t.After(T0); t = t.Add(10 * time.Second) {
		s := x.snapshotAt(t)
		if n := len(out); n > 0 && sameSnapshot(out[n-1], s) {
			out[n-1].Until = t
			continue
		}
		s.At, s.Until = t, t
		out = append(out, s)
	}
	return out
}

func (x Tale) snapshotAt(t time.Time) diagnose.GroupSnapshot {
	state, cur := "Stable", x.Turns[0]
	var listed []Who
	for i, v := range x.Turns {
		switch {
		case !v.At.After(t):
			cur, listed = v, v.Members
		case i > 0 && !v.begins().After(t):
			state, listed = "PreparingRebalance", nil
			if v.Start.After(t) {
				state = "CompletingRebalance"
			}
			for _, m := range cur.Members {
				if slices.Contains(v.Members, m) || slices.Contains(v.listed, m.Id) || state == "CompletingRebalance" {
					listed = append(listed, m)
				}
			}
			for _, m := range v.Members {
				if !slices.Contains(cur.Members, m) {
					listed = append(listed, m)
				}
			}
		}
	}
	if len(listed) == 0 && state == "Stable" {
		state = "Empty"
	}
	own := assign(listed)
	s := diagnose.GroupSnapshot{State: state, Epoch: -1}
	for _, m := range listed {
		s.Members = append(s.Members, diagnose.Member{ID: m.Id, ClientID: m.Client, Host: m.Host, InstanceID: m.Instance, Epoch: -1, Partitions: own[m.Id]})
	}
	slices.SortFunc(s.Members, func(a, b diagnose.Member) int { return cmp.Compare(a.ID, b.ID) })
	return s
}

func sameSnapshot(a, b diagnose.GroupSnapshot) bool {
	return a.State == b.State && slices.EqualFunc(a.Members, b.Members, func(x, y diagnose.Member) bool { return x.ID == y.ID })
}

func (x Tale) watcher(e *diagnose.Evidence, g diagnose.Group) {
	w := diagnose.Watcher{Reading: Ok("watcher"), Since: Ago(time.Hour), Losses: x.Strangers}
	for i := 1; i < len(g.Snapshots); i++ {
		a, b := g.Snapshots[i-1], g.Snapshots[i]
		for _, m := range a.Members {
			if !slices.ContainsFunc(b.Members, func(n diagnose.Member) bool { return n.ID == m.ID }) {
				w.Losses = append(w.Losses, diagnose.Loss{Group: g.ID, Coordinator: g.Coordinator, MemberID: m.ID, ClientID: m.ClientID, Host: m.Host, After: a.Until, By: b.At})
			}
		}
	}
	groups := map[string]bool{}
	for _, l := range w.Losses {
		groups[l.Group] = true
	}
	w.StableGroups = []diagnose.CoordinatorGroups{{Broker: 2, Stable: x.Stable, Hurt: len(groups)}}
	e.Watcher = w
}

func (x Tale) clients(e *diagnose.Evidence) {
	if x.Polls == nil {
		e.ClientsReading = diagnose.Reading{Status: diagnose.StatusNotExported, AsOf: T0, Source: "prometheus: client metrics", Hint: "run the JMX exporter on the consumers"}
		return
	}
	e.ClientsReading = Ok("prometheus: client metrics")
	for id, poll := range x.Polls {
		m := diagnose.Metric{Reading: Ok("prometheus: time_between_poll_max"), Series: []diagnose.Series{{}}}
		for t := Ago(12 * time.Minute); !t.After(T0); t = t.Add(x.every) {
			if v := poll(t); v >= 0 {
				m.Series[0].Samples = append(m.Series[0].Samples, diagnose.Sample{T: t, V: v})
			}
		}
		e.Clients = append(e.Clients, diagnose.Client{ClientID: id, Signals: map[diagnose.Signal]diagnose.Metric{diagnose.SignalPollMax: m}})
	}
	slices.SortFunc(e.Clients, func(a, b diagnose.Client) int { return cmp.Compare(a.ClientID, b.ClientID) })
}
