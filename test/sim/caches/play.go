// Package caches plays a story about the fetch session caches of three brokers. The caches and their clients are those
// of cachemodel. Like the model of groups, it knows nothing of the bot, and plays a whole story before the bot starts.
package caches

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/driver"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

const (
	// step is the resolution of the clients' fetches.
	step = 100 * time.Millisecond
	// brokerSession is the default of broker.session.timeout.ms.
	brokerSession = 9 * time.Second
	// fetchWait is the default of fetch.max.wait.ms, and of a follower's wait.
	fetchWait = 500 * time.Millisecond
)

// Run is a played story.
type Run struct {
	// Cluster is what Kafka shows of it.
	Cluster *trace.Cluster
	Truth   truth.Story

	// metrics are by broker and second, and logLines by group and second.
	metrics  perBroker[[]metrics]
	logLines map[string][]int
}

// perBroker has a value for each broker id. The first is unused.
type perBroker[T any] [draw.Brokers + 1]T

// world is a story under way.
type world struct {
	driver.Clock
	story  draw.Story
	random *rand.Rand
	run    Run

	brokers []*broker
	groups  map[string]*group
	clients []*client
	// partitions counts all partitions by their preferred leader, and leaders says who leads those now.
	partitions perBroker[int]
	leaders    perBroker[int32]
}

// Play returns what Kafka and its exporters show of a story, and what really happened.
func Play(story draw.Story) Run {
	w := &world{story: story, random: rand.New(rand.NewPCG(story.Seed, 227)), groups: map[string]*group{}}
	w.run = Run{Cluster: newCluster(story), Truth: truth.Story{Story: story}, logLines: map[string][]int{}}

	for partition := range int32(trace.OffsetsPartitions) {
		w.partitions[w.run.Cluster.ListOffsetsReplicas(partition)[0]]++
	}
	for number, drawn := range story.Groups {
		w.groups[drawn.Name] = w.startGroup(drawn, number)
	}
	for id := int32(1); id <= draw.Brokers; id++ {
		b := &broker{id: id}
		w.brokers = append(w.brokers, b)
		w.startBroker(b, -earlierUptime)
	}
	for _, e := range story.Events {
		w.At(e.At, func() { w.inject(e) })
	}

	for now := time.Duration(0); now <= story.End(); now += step {
		w.RunUntil(now)
		if now%time.Second == 0 {
			w.placeClients()
			w.recordSecond()
		}
		w.sendDueFetches()
	}

	for _, drawn := range story.Groups {
		w.run.Cluster.Groups = append(w.run.Cluster.Groups, w.groups[drawn.Name].trace)
	}
	return w.run
}

func newCluster(story draw.Story) *trace.Cluster {
	cluster := &trace.Cluster{Brokers: draw.Brokers, IsUnsharded: story.IsUnsharded}
	for id := int32(1); id <= draw.Brokers; id++ {
		cluster.CacheSizes = append(cluster.CacheSizes, trace.CacheSize{Broker: id, Slots: story.Slots})
	}

	for _, e := range story.Events {
		if !e.IsRestart() {
			continue
		}

		absence := trace.Absence{Broker: e.Broker, From: e.At, Fenced: e.At, To: e.End(), LeadsAgain: e.End() + e.LeadersAfter}
		if e.Kind == draw.Kill {
			absence.Fenced += brokerSession
		}
		cluster.Absences = append(cluster.Absences, absence)

		if e.Slots > 0 {
			cluster.CacheSizes = append(cluster.CacheSizes, trace.CacheSize{Broker: e.Broker, From: e.End(), Slots: e.Slots})
		}
	}
	return cluster
}

// listReplicas returns all brokers, beginning with the preferred leader.
func listReplicas(preferred int32) []int32 {
	replicas := make([]int32, draw.Brokers)
	for i := range replicas {
		replicas[i] = 1 + (preferred-1+int32(i))%draw.Brokers
	}
	return replicas
}

func (w *world) inject(e draw.StoryEvent) {
	switch e.Kind {
	case draw.Stop, draw.Kill:
		b := w.brokers[e.Broker-1]
		w.stopBroker(b, e.Kind == draw.Kill)
		w.After(e.Lasts, func() { w.startBroker(b, w.Now) })
	case draw.Redeploy:
		w.redeploy(w.groups[e.Group], e.Lasts)
	case draw.Growth:
		w.grow(w.groups[e.Group], e.Count/2)
		w.After(e.Lasts, func() { w.grow(w.groups[e.Group], e.Count-e.Count/2) })
	case draw.Outsiders:
		for range e.Count {
			w.addClient(outsider, w.story.FetchEvery).partitions[e.Broker] = partitionsEach
		}
	case draw.LargeOutsider:
		w.addClient(outsider, w.story.FetchEvery).partitions[e.Broker] = partitionsEach + 1
	case draw.ShortLived:
		w.brokers[e.Broker-1].hasShortLived = true
		w.sendVisitors(e)
	case draw.Leak:
		w.addClient(leaker, time.Minute/time.Duration(e.Count)).partitions[e.Broker] = 1
	case draw.Duplicates:
		c := w.addClient(duplicator, fetchWait)
		c.partitions[e.Broker] = 1
		c.duplicatesOneIn = int(time.Minute/fetchWait) / e.Count
	}
}

// sendVisitors starts one short-lived client after another.
func (w *world) sendVisitors(e draw.StoryEvent) {
	c := w.addClient(visitor, time.Second)
	c.partitions[e.Broker] = 1

	gap := time.Minute / time.Duration(e.Count)
	w.After(gap/2+w.drawDelay(gap), func() { w.sendVisitors(e) })
}

func (w *world) drawDelay(most time.Duration) time.Duration {
	return time.Duration(w.random.Int64N(int64(most)))
}

// placeClients lets each client fetch its partitions from those who lead them now.
func (w *world) placeClients() {
	for _, b := range w.brokers {
		w.leaders[b.id] = w.run.Cluster.FindLeader(listReplicas(b.id), w.Now)
	}

	w.clients = slices.DeleteFunc(w.clients, func(c *client) bool { return c.isGone })
	for _, c := range w.clients {
		c.place(w.leaders)
	}
}

func (w *world) recordSecond() {
	for _, b := range w.brokers {
		w.run.Truth.Caches[b.id] = append(w.run.Truth.Caches[b.id], w.takeTruth(b))
		w.run.metrics[b.id] = append(w.run.metrics[b.id], w.readMetrics(b))
	}
	for name, g := range w.groups {
		w.run.logLines[name] = append(w.run.logLines[name], g.logLines)
	}
}
