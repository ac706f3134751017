package collect

import (
	"context"
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// beginOverview lists what the request asks to have listed. It needs the sweep.
func (c *collection) beginOverview(ctx context.Context) section[*diagnose.Overview] {
	if c.q.Listing == "" || c.q.past || c.kafkaDown() {
		return never[*diagnose.Overview](nil)
	}

	overview := diagnose.Overview{Groups: c.listGroups(), Topics: c.listTopics()}
	if c.q.Listing != diagnose.ListReplicas {
		return never(&overview)
	}

	isAsked := c.isAsked()
	isWanted := func(p diagnose.FaultyPartition) bool { return c.q.Target.IsCluster() || isAsked(p) }
	fail := func(readkafka.Failure) *diagnose.Overview { return nil }

	return begin(c.r, "replicas", fail, func() *diagnose.Overview {
		c.r.cfg.Kafka.prober.ReadReplicas(ctx, c.topo, isWanted, c.q.Target.Topic, &overview, c.now)
		return &overview
	})
}

func (c *collection) listGroups() (groups []diagnose.ListedGroup) {
	if c.sweep.Sweep == nil {
		return nil
	}

	for _, id := range slices.Sorted(maps.Keys(c.sweep.Groups)) {
		if asked := c.q.Target.Group; asked == "" || asked == id {
			groups = append(groups, newListedGroup(c.sweep.Groups[id]))
		}
	}

	return groups
}

func newListedGroup(g *sweep.Group) diagnose.ListedGroup {
	listed := diagnose.ListedGroup{
		ID: g.ID, Protocol: g.Protocol, ProtocolType: g.ProtocolType, State: g.State, Coordinator: g.Coordinator,
		Members: -1, Lag: -1, Topics: g.ListTopics(),
	}

	if g.Reading.OK() {
		listed.State = diagnose.GroupStateOf(g.Snapshot)
		listed.Members = len(g.Snapshot.Members)
	}
	if g.LagReading.Usable() && g.Lag.Hidden == 0 {
		listed.Lag = g.Lag.Total
	}

	for _, member := range g.Snapshot.Members {
		if member.OldProtocol {
			listed.ClassicMembers++
		}
	}

	return listed
}

func (c *collection) listTopics() (topics []diagnose.ListedTopic) {
	for _, name := range slices.Sorted(maps.Keys(c.topo.Topics)) {
		partitions := c.topo.Topics[name].Partitions
		if len(partitions) > 0 {
			topics = append(topics, diagnose.ListedTopic{Name: name, Partitions: len(partitions), Replicas: len(partitions[0].Replicas)})
		}
	}

	return topics
}
