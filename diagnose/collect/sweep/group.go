package sweep

import (
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

// The protocols of groups, as ListGroups names their types.
const (
	ProtocolClassic  = "classic"
	ProtocolConsumer = "consumer" // KIP-848
	ProtocolShare    = "share"    // KIP-932
	ProtocolStreams  = "streams"  // KIP-1071
)

// Listing is a group as its coordinator lists it.
type Listing struct {
	ID           string
	Coordinator  int32
	ProtocolType string
	// State is empty for brokers before Kafka 2.6.
	State diagnose.GroupState
	// Protocol is "classic", "consumer", "share" or "streams"; empty for
	// brokers before Kafka 3.8.
	Protocol string
}

// IsShareOrStreams reports whether it is of one of the two kinds that came with Kafka 4. Share groups hand out records
// instead of partitions, and streams groups the tasks of a Kafka Streams application.
func (g Listing) IsShareOrStreams() bool {
	return g.Protocol == ProtocolShare || g.Protocol == ProtocolStreams
}

// Group is one group as one sweep saw it.
type Group struct {
	Listing
	// Reading is how describing it went; skipped when it was not asked for.
	Reading  diagnose.Reading
	Snapshot diagnose.GroupSnapshot
	Commits  []Commit
	Lag      diagnose.LagPoint
	// LagReading is skipped when lag was not asked for.
	LagReading diagnose.Reading
	// HiddenTopics names topics that are assigned but may not be seen.
	HiddenTopics []string
	// Subscribers counts the members that subscribe to a topic; nil when they do not say.
	Subscribers map[string]int
	// Streams are the topics that a streams group needs.
	Streams []diagnose.StreamsTopic
	// ByPattern says that a member subscribes by a pattern that the broker matches: then
	// Subscribers is not whole.
	ByPattern bool
	// Unlisted says that it was found only by its name.
	Unlisted bool
}

// Commit is a group's committed offset in one partition.
type Commit struct {
	diagnose.TopicPartition
	Offset int64
	// End is the end of the log, 0 when unknown.
	End int64
}

// GroupPartition is a partition as one group reads it.
type GroupPartition struct {
	Group string
	diagnose.TopicPartition
}

// IsUnread reports whether records wait for a group without members.
func (g *Group) IsUnread() bool {
	isEmpty := diagnose.GroupStateOf(g.Snapshot) == diagnose.GroupEmpty && len(g.Snapshot.Members) == 0
	return g.Reading.OK() && isEmpty && g.LagReading.Usable() && g.Lag.Total > 0
}

// Assigns tells a group that never had a member: a commit alone makes a group
// without a protocol type.
func (g *Group) Assigns() bool { return g.Protocol != ProtocolConsumer && g.ProtocolType == "" }

// ListTopics names those that a group reads or has read.
func (g *Group) ListTopics() []string {
	topics := map[string]bool{}
	for _, c := range g.Commits {
		topics[c.Topic] = true
	}

	for _, m := range g.Snapshot.Members {
		for _, tp := range m.Partitions {
			topics[tp.Topic] = true
		}
	}

	for t := range g.Subscribers {
		topics[t] = true
	}

	return slices.Sorted(maps.Keys(topics))
}

// ListNeededTopics adds to a group's topics those that it can't read, or that a streams group needs.
func (g *Group) ListNeededTopics() []string {
	topics := append(g.ListTopics(), g.HiddenTopics...)
	for _, t := range g.Streams {
		topics = append(topics, t.Topic)
	}
	return slices.Compact(slices.Sorted(slices.Values(topics)))
}

// Partitions are those that the group committed to or holds, and the other partitions of
// those topics and of what it subscribes to.
func (g *Group) Partitions(topo *cluster.Topology) []diagnose.TopicPartition {
	var out []diagnose.TopicPartition
	for _, t := range g.ListTopics() {
		out = append(out, topo.PartitionsOf(t)...)
	}
	cluster.SortPartitions(out)
	return out
}

// CommittedOffsets looks up the group's offsets, -1 where it never committed.
func (g *Group) CommittedOffsets() func(diagnose.TopicPartition) int64 {
	by := make(map[diagnose.TopicPartition]int64, len(g.Commits))
	for _, c := range g.Commits {
		by[c.TopicPartition] = c.Offset
	}

	return func(tp diagnose.TopicPartition) int64 {
		if o, ok := by[tp]; ok {
			return o
		}
		return -1
	}
}

// DescribeSource names the request that describes a group of its protocol.
func (g *Group) DescribeSource() string {
	switch g.Protocol {
	case ProtocolConsumer:
		return srcConsumer
	case ProtocolShare:
		return srcShare
	case ProtocolStreams:
		return srcStreams
	}

	return SrcDescribe
}

// The sources of the readings of a group.
const (
	SrcDescribe = "kafka: DescribeGroups"
	srcConsumer = "kafka: ConsumerGroupDescribe"
	SrcLag      = "kafka: OffsetFetch, ListOffsets"
	srcShare    = "kafka: ShareGroupDescribe"
	srcShareLag = "kafka: DescribeShareGroupOffsets"
	srcStreams  = "kafka: StreamsGroupDescribe"
)
