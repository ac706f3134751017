// Package model plays a drawn scenario, event by event, by how consumers and their coordinator work. It knows
// nothing of what the bot makes of that. The bot never writes to Kafka, so a whole run is played before the bot
// starts: the same scenario always gives the same trace and the same truth.
package model

import (
	"math/rand/v2"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/driver"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

const (
	// roundTrip is the time of a request and its answer.
	roundTrip = 4 * time.Millisecond
	// brokerSession is the default of broker.session.timeout.ms.
	brokerSession = 9 * time.Second
	// coordinatorMove is how long clients take to find a group's new coordinator.
	coordinatorMove = time.Second
)

// Play returns what Kafka shows of a scenario, and what really happened.
func Play(s draw.Scenario) (*trace.Cluster, truth.Run) {
	cluster, run := &trace.Cluster{Brokers: draw.Brokers}, truth.Run{Seed: s.Seed, BrokerEvents: s.BrokerEvents, BotFailures: s.BotFailures}
	cluster.HidesOffsetsTopic = s.HidesOffsetsTopic

	for _, e := range s.BrokerEvents {
		a := trace.Absence{Broker: e.Broker, From: e.At, Fenced: e.At, To: e.End(), IsFrozen: e.Kind == draw.BrokerFreeze}
		if e.Kind.LosesBroker() {
			a.Fenced += brokerSession
		}
		cluster.Absences = append(cluster.Absences, a)
	}
	for _, m := range s.BotFailures {
		if m.Kind == draw.EvidenceGap {
			cluster.Gaps = append(cluster.Gaps, trace.Gap{From: m.At, To: m.End()})
		}
	}
	for _, drawn := range s.Groups {
		g := newGroup(drawn, cluster)
		g.play()
		cluster.Groups, run.Groups = append(cluster.Groups, g.trace), append(run.Groups, g.truth)
		run.AddActions(g.changes...)
	}
	return cluster, run
}

// group is the world of one consumer group: its topic, its processes and its coordinator.
type group struct {
	draw.Group
	driver.Clock
	traits  draw.Traits
	random  *rand.Rand
	cluster *trace.Cluster
	driver  *driver.Driver
	// coordinatorBack is the moment until which the coordinator doesn't answer.
	coordinatorBack time.Duration
	// outage is the last time that no broker could coordinate it.
	outage truth.Span
	// unanswered is the last time that its consumers heard from no coordinator for a whole session.
	unanswered truth.Span
	// connect gives a new consumer its side of the group's protocol.
	connect func(*consumer) membership
	// committed and processed are by partition.
	committed, processed []int64
	// processes and members are how many there are now.
	processes, members int

	trace   trace.Group
	truth   truth.Group
	changes []truth.Action
}

func newGroup(drawn draw.Group, cluster *trace.Cluster) *group {
	traits := drawn.Client.Traits()
	g := &group{
		Group: drawn, traits: traits, random: rand.New(rand.NewPCG(drawn.Seed, 0)), cluster: cluster,
		committed: make([]int64, len(drawn.Shares)), processed: make([]int64, len(drawn.Shares)),
		trace: trace.Group{ID: drawn.Name, Topic: drawn.Topic, SessionTimeout: traits.SessionTimeout, RebalanceTimeout: traits.RebalanceTimeout},
		truth: truth.Group{Group: drawn},
	}
	allEnds := drawn.ListEnds()
	g.driver = driver.New(drawn, allEnds, &g.Clock, g.launch)
	for p, ends := range allEnds {
		g.trace.Partitions = append(g.trace.Partitions, trace.Partition{Replicas: drawn.ListReplicas(p), Ends: ends})
		g.truth.Partitions = append(g.truth.Partitions, truth.Partition{Written: ends, Processed: make([]int64, len(ends)), Committed: make([]int64, len(ends))})
	}
	switch drawn.Protocol {
	case draw.Eager:
		g.connect, g.trace.Assignor = newClassicCoordinator(g).connect, "range"
	case draw.Cooperative:
		g.connect, g.trace.Assignor = newClassicCoordinator(g).connect, "cooperative-sticky"
	case draw.KIP848:
		g.connect, g.trace.Assignor, g.trace.KIP848 = newEpochCoordinator(g).connect, "uniform", true
	}
	return g
}

func (g *group) play() {
	if !g.IsJob {
		g.At(g.drawDelay(10*time.Second), func() { g.driver.Scale(g.Members) })
	}
	for _, e := range g.Events {
		g.At(e.At+g.drawDelay(time.Second), func() { g.driver.Inject(e) })
	}
	for _, a := range g.Acts {
		if a.Kind == draw.MakeChange {
			g.At(a.At, func() {
				g.driver.MakeChange(a)
				g.changes = append(g.changes, truth.Action{Act: a, Group: g.Name})
			})
		}
	}
	for _, a := range g.cluster.Absences {
		if g.cluster.FindCoordinator(g.Name, a.From-1) == a.Broker {
			g.At(a.From, func() { g.loseCoordinator(a) })
		}
	}
	for s := range int((draw.End+g.Overtime)/time.Second) + 1 {
		g.RunUntil(time.Duration(s) * time.Second)
		g.truth.ProcessCounts, g.truth.MemberCounts = append(g.truth.ProcessCounts, g.processes), append(g.truth.MemberCounts, g.members)
		for p, told := range g.truth.Partitions {
			// A consumer that was evicted and is back before it has noticed can commit less than its successor did.
			told.Processed[s], told.Committed[s] = g.processed[p], max(g.committed[p], told.Committed[max(0, s-1)])
		}
	}
}

// loseCoordinator stops the group until another broker takes over. If none can, it lasts until one is back.
func (g *group) loseCoordinator(a trace.Absence) {
	back := a.Fenced
	for back < draw.End && g.cluster.FindCoordinator(g.Name, back) < 0 {
		back += time.Second
	}
	if back > a.Fenced || a.IsFrozen {
		g.outage = truth.Span{From: a.From, To: back}
	}

	// A consumer waits on a frozen connection for its session timeout, although the next coordinator is ready.
	if a.IsFrozen {
		back = max(back, a.From+g.traits.SessionTimeout)
	}
	if back-a.From >= g.traits.SessionTimeout {
		g.unanswered = truth.Span{From: a.From, To: back}
	}
	g.coordinatorBack = back + coordinatorMove
}

func (g *group) drawDelay(most time.Duration) time.Duration {
	return time.Duration(g.random.Int64N(most.Milliseconds())) * time.Millisecond
}

func (g *group) write(r trace.Record) {
	r.At = g.Now
	g.trace.Records = append(g.trace.Records, r)
}

// show keeps the last view of each moment.
func (g *group) show(v trace.View) {
	if n := len(g.trace.Views); n > 0 && g.trace.Views[n-1].At == g.Now {
		g.trace.Views = g.trace.Views[:n-1]
	}
	v.At, g.members = g.Now, len(v.Members)
	g.trace.Views = append(g.trace.Views, v)
}

func (g *group) noteLoss(c *consumer, reason truth.Reason) {
	g.truth.Losses = append(g.truth.Losses, truth.Loss{At: g.Now, Reason: reason, Client: c.clientID + " on " + c.host, ClientID: c.clientID})
}

// noteExpiry notes why a session ran out, unless a death or a poll timeout has been noted already.
func (g *group) noteExpiry(c *consumer) {
	switch {
	case c.stage == closed:
		g.noteLoss(c, truth.ClosedSilently)
	case c.stage == dead:
	case g.Now < c.assignsUntil:
		g.noteLoss(c, truth.StalledInJoin)
	case g.Now < c.frozenUntil:
		g.noteLoss(c, truth.SessionTimeout)
	case c.owesHeartbeat:
		g.noteLoss(c, truth.BlockedByHandler)
	}
}

// watchSession calls expire once a member hasn't been heard for the session timeout. heardAt says false when it is gone.
func (g *group) watchSession(heardAt func() (time.Duration, bool), expire func()) {
	at, isMember := heardAt()
	switch at = max(at, g.outage.To); { // a coordinator starts every session anew when it loads a group
	case !isMember:
	case g.Now >= at+g.traits.SessionTimeout:
		expire()
	default:
		g.At(at+g.traits.SessionTimeout, func() { g.watchSession(heardAt, expire) })
	}
}
