package collect

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

// The admin API knows only the present. For a past moment it says where to look, and nothing that it says is evidence.

// presentOnly is why a part of a past moment is unknown.
const presentOnly = "Kafka's admin API shows only the present"

// unkept is the reading of something that Kafka keeps no history of.
func (c *collection) unkept() diagnose.Reading {
	return diagnose.Reading{Status: diagnose.StatusUnsupported, AsOf: c.q.At, Source: "kafka", Error: presentOnly}
}

// pastEvidence assembles the sources that have a history. It names each section, so that a new one stays out until
// somebody has made it answer for the past.
func (c *collection) pastEvidence() diagnose.Evidence {
	unkept := c.unkept()

	watcher := c.watcher
	watcher.StableGroups = nil

	return diagnose.Evidence{
		Schema:        diagnose.SchemaVersion,
		At:            c.q.At,
		WindowSeconds: int(c.q.Window.Seconds()),
		Trigger:       c.q.Trigger,
		Alert:         c.alert,
		Target:        c.q.Target,
		ErrorName:     c.q.ErrorName,
		TargetReading: c.pastTargetReading(),
		Near:          c.near,

		Cluster: c.pastCluster(),
		Basics: diagnose.Basics{
			Past:          true,
			Partitions:    noPartitions(unkept),
			DisksReading:  unkept,
			Controllers:   probe.NoQuorum(unkept).Controllers,
			UnreadReading: unkept,
			Activity:      c.activity,
		},
		Brokers:       c.pastBrokers(),
		GroupsReading: c.groupsReading(),
		Groups:        c.groups,
		Watcher:       watcher,
		Departures:    c.departures,

		Metrics:        c.prom.Source,
		Exported:       c.exported,
		ClientsReading: c.clients.reading,
		Clients:        c.clients.clients,
		Pods:           c.pods.reading,
		PodList:        c.pods.pods,
		Logs:           c.logs.Reading,
		LogText:        c.logs.Text,
		Connect:        c.connect,
	}
}

// pastCluster keeps what kind of cluster it is, which the rules need to read its metrics.
func (c *collection) pastCluster() diagnose.Cluster {
	out := c.clusterSection()
	out.ControllerID = -1
	return out
}

// pastTargetReading still refuses a name that the cluster lacks, since that is usually a typing error.
func (c *collection) pastTargetReading() diagnose.Reading {
	target := c.q.Target
	hasMetrics := func(b diagnose.Broker) bool { return target.Broker != nil && b.ID == *target.Broker }

	switch r := c.exists; {
	case r.Status == diagnose.StatusUnreachable, slices.ContainsFunc(c.prom.Brokers, hasMetrics):
		return c.topoRead
	case r.Status == diagnose.StatusEmpty:
		r.Error = "I can only look up today's names, and " + r.Error
		return r
	default:
		return r
	}
}

// pastBrokers have their metrics and their names.
func (c *collection) pastBrokers() []diagnose.Broker {
	unkept := c.unkept()

	brokers := c.brokers()
	for i := range brokers {
		b := &brokers[i]
		b.Leading = nil
		b.Awaited = nil
		b.Slots = diagnose.Setting{Reading: unkept}
		b.Settings = probe.UnreadSettings(unkept)
		b.Demand = diagnose.Demand{Reading: unkept, Connections: b.Demand.Connections}
	}

	return brokers
}

// buildPastGroups puts the groups together as they were. Of today's readers of a topic, it keeps those that read it then.
func (c *collection) buildPastGroups(ctx context.Context, ch choice, histories map[string]offsetstopic.Log) []diagnose.Group {
	var groups []diagnose.Group
	for _, id := range slices.Sorted(slices.Values(ch.ids)) {
		g := c.buildPastGroup(ctx, id, histories[id])

		isReader := slices.Contains(diagnose.ListTopics(&g), c.q.Target.Topic)
		if c.q.Target.Group != "" || c.q.Target.Topic == "" || isReader {
			groups = append(groups, g)
		}
	}

	return groups
}

// buildPastGroup takes a group from the watcher's memory, or else from __consumer_offsets.
func (c *collection) buildPastGroup(ctx context.Context, id string, log offsetstopic.Log) diagnose.Group {
	unkept := c.unkept()
	policy := c.r.getPolicies().Find(id)

	g := diagnose.Group{
		ID:            id,
		Reading:       unkept,
		Coordinator:   c.findPreferredCoordinator(id),
		History:       log.GroupHistory,
		LagReading:    unkept,
		Progress:      diagnose.Progress{Reading: unkept, TransactionsReading: unkept, QuotasReading: unkept},
		MaxLagSeconds: int(policy.MaxLag.Seconds()),
		Kind:          policy.Kind,
	}

	g.History.AsOf = c.q.At
	if c.kafkaDown() {
		g.History = diagnose.GroupHistory{Reading: c.topoRead, OffsetsPartition: -1}
	}

	var today *sweep.Group
	if c.sweep.Sweep != nil {
		today = c.sweep.Groups[id]
	}

	switch {
	case today != nil:
		g.Protocol = today.Protocol
		g.ProtocolType = today.ProtocolType
		g.History.Reading = newerHistory(g.Protocol, g.History.Reading)
	case c.sweep.Sweep != nil && !g.Seen():
		if r := c.notListed(ctx, id); r.Status == diagnose.StatusEmpty || r.Status == diagnose.StatusForbidden {
			g.Reading = r
		}
	}

	if c.recallPastGroup(&g) {
		return g
	}

	if snapshot, protocol, known := diagnose.FindRecordedState(&g, c.q.At); known {
		g.Reading = diagnose.Reading{Status: diagnose.StatusOK, AsOf: c.q.At, Source: g.History.Source}
		g.Snapshots = []diagnose.GroupSnapshot{snapshot}
		g.Protocol = protocol
	}

	if today != nil && !today.IsShareOrStreams() {
		c.addPastLag(ctx, &g, today, log.Trail)
	}

	return g
}

// findPreferredCoordinator stands in for the coordinator of then, -1 if it is unknown. Today's may have taken over since.
func (c *collection) findPreferredCoordinator(id string) int32 {
	if c.topo == nil || c.topo.Topics[cluster.OffsetsTopic] == nil {
		return -1
	}

	partition, _, _ := cluster.FindOffsetsPartition(c.topo, id)
	partitions := c.topo.Topics[cluster.OffsetsTopic].Partitions
	if partition < 0 || len(partitions[partition].Replicas) == 0 {
		return -1
	}

	return partitions[partition].Replicas[0]
}

// recallPastGroup fills in what the watcher had seen by then, and reports whether it had seen the group.
func (c *collection) recallPastGroup(g *diagnose.Group) bool {
	if c.r.watcher == nil {
		return false
	}

	memory, known := c.r.watcher.RecallGroup(g.ID, time.Time{}, c.q.At)
	if !known || len(memory.Snapshots) == 0 {
		return false
	}

	g.Snapshots = memory.Snapshots
	g.Lag = memory.Lag
	g.Outages = memory.Outages
	g.Reading = diagnose.Reading{Status: diagnose.StatusOK, AsOf: c.q.At, Source: "watcher: " + sweep.SrcDescribe}

	if len(g.Lag) > 0 {
		g.LagReading = diagnose.Reading{Status: diagnose.StatusOK, AsOf: c.q.At, Source: "watcher: " + sweep.SrcLag}
	}

	return true
}

// addPastLag adds the lag of that moment, if it is known for every partition that the group has offsets in today.
func (c *collection) addPastLag(ctx context.Context, g *diagnose.Group, today *sweep.Group, trail offsets.PackedTrail) {
	committed := map[diagnose.TopicPartition]int64{}
	for partition, steps := range trail {
		committed[partition] = offsets.CommittedAt(steps.Unpack(), c.q.At)
	}

	isUnknown := func(commit sweep.Commit) bool { return trail[commit.TopicPartition].Len() == 0 }
	if len(committed) == 0 || slices.ContainsFunc(today.Commits, isUnknown) {
		g.LagReading.Error = "I didn't find a commit of each partition before that time"
		return
	}

	lag, reading := c.r.cfg.Kafka.prober.ReadPastLag(ctx, c.topo, committed, c.q.At)
	g.LagReading = reading
	if reading.Usable() {
		g.Lag = []diagnose.LagPoint{lag}
	}
}
