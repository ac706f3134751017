package caches

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
)

const (
	// partitionsEach is how many partitions a consumer reads from each of its brokers, once its group is at its largest.
	// Two are the fewest with which the size of a fetch can vary.
	partitionsEach = 2
	commitInterval = time.Minute
	deployBatches  = 4
	// deployOverlap is how long a new member runs beside the one that it replaces.
	deployOverlap = 10 * time.Second
	// rebalanceTime is how long after the members' last commits a new generation begins.
	rebalanceTime = 5 * time.Millisecond
)

// group is a consumer group that always keeps up. Each of its partitions gets one record a second.
type group struct {
	number  int
	members []groupMember
	// started counts the members that it has ever had.
	started int
	// logLines counts the errors that its members have logged.
	logLines int
	trace    trace.Group
}

type groupMember struct {
	trace.Member
	client *client
}

func (w *world) startGroup(drawn draw.StoryGroup, number int) *group {
	g := &group{number: number, trace: trace.Group{
		ID: drawn.Name, Topic: drawn.Name + "-events", Assignor: "range",
		SessionTimeout: draw.SessionTimeout, RebalanceTimeout: draw.MaxPollInterval,
	}}

	ends := make([]int64, w.story.End()/time.Second+1)
	for second := range ends {
		ends[second] = int64(second)
	}
	for partition := range w.countPartitions(drawn) {
		preferred := drawn.Broker
		if preferred == 0 {
			preferred = 1 + int32(partition)%draw.Brokers
		}
		g.trace.Partitions = append(g.trace.Partitions, trace.Partition{Replicas: listReplicas(preferred), Ends: ends})
		w.partitions[preferred]++
	}

	w.grow(g, drawn.Members)
	for at := time.Duration(1+number) * time.Second; at < w.story.End(); at += commitInterval {
		w.At(at+step, func() { g.commit(w.Now) })
	}
	return g
}

func (w *world) countPartitions(drawn draw.StoryGroup) int {
	most := drawn.Members
	for _, e := range w.story.Events {
		if e.Kind == draw.Growth && e.Group == drawn.Name {
			most += e.Count
		}
	}

	if drawn.Broker == 0 {
		return most * partitionsEach * draw.Brokers
	}
	return most * partitionsEach
}

func (w *world) startMember(g *group) groupMember {
	g.started++
	clientID := "consumer-" + g.trace.ID + "-1"
	c := w.addClient(member, w.story.FetchEvery)
	c.group = g

	return groupMember{
		client: c,
		Member: trace.Member{
			ID:       fmt.Sprintf("%s-%08x-0000-4000-8000-000000000000", clientID, g.started),
			ClientID: clientID,
			Host:     fmt.Sprintf("/10.%d.%d.%d", g.number, g.started/250, 1+g.started%250),
		},
	}
}

func (w *world) grow(g *group, count int) {
	g.commit(w.Now)
	for range count {
		g.members = append(g.members, w.startMember(g))
	}
	g.rebalance(w.Now + rebalanceTime)
}

// redeploy starts each batch of new members before it stops as many old ones.
func (w *world) redeploy(g *group, lasts time.Duration) {
	size := len(g.members)
	for batch := range deployBatches {
		count := size*(batch+1)/deployBatches - size*batch/deployBatches
		if count == 0 {
			continue
		}

		after := lasts * time.Duration(batch) / (deployBatches - 1)
		w.After(after, func() { w.grow(g, count) })
		w.After(after+deployOverlap, func() { w.stopOldest(g, count) })
	}
}

func (w *world) stopOldest(g *group, count int) {
	g.commit(w.Now)
	for _, m := range g.members[:count] {
		w.closeClient(m.client)
	}
	g.members = g.members[count:]
	g.rebalance(w.Now + rebalanceTime)

	coordinator := w.run.Cluster.FindCoordinator(g.trace.ID, w.Now)
	w.brokers[coordinator-1].counters.leaves += count
}

func (g *group) commit(at time.Duration) {
	if len(g.members) == 0 {
		return
	}

	offset := int64(at / time.Second)
	for i := range g.trace.Partitions {
		partition := &g.trace.Partitions[i]
		partition.Commits = append(partition.Commits, trace.Commit{At: at, Offset: offset})

		record := trace.Record{At: at, Kind: trace.OffsetCommit, Partition: int32(i), Offset: offset}
		g.trace.Records = append(g.trace.Records, record)
	}
}

// rebalance gives each member a range of the partitions.
func (g *group) rebalance(at time.Duration) {
	view := trace.View{At: at, JoinedAt: at, State: trace.Stable, Epoch: int32(len(g.trace.Views) + 1), Leader: g.members[0].ID}

	total := len(g.trace.Partitions)
	for i, m := range g.members {
		m.client.partitions = perBroker[int]{}
		for partition := total * i / len(g.members); partition < total*(i+1)/len(g.members); partition++ {
			m.Partitions = append(m.Partitions, int32(partition))
			m.client.partitions[g.trace.Partitions[partition].Replicas[0]]++
		}
		view.Members = append(view.Members, m.Member)
	}

	g.trace.Views = append(g.trace.Views, view)
	g.trace.Records = append(g.trace.Records, trace.Record{At: at, Kind: trace.GroupMetadata, View: &view})
}
