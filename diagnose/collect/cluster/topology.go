package cluster

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// Broker is a broker that the cluster lists.
type Broker struct {
	ID int32
	// Host and Port are those of the advertised listener.
	Host string
	Port int32
	Rack string
	// Leading is the number of partitions that it leads.
	Leading *int
	// Awaited is the number of partitions whose preferred leader it is, and which another one leads.
	Awaited *int
	// Replicas is the number of partitions of which it holds a replica.
	Replicas *int
}

// Topology is what one Metadata answer says: who leads and who follows what.
// It is read-only once built.
type Topology struct {
	At         time.Time
	ClusterID  string
	Controller int32
	// Brokers are sorted by id, with Leading and Replicas counted.
	Brokers    []Broker
	Topics     map[string]*Topic
	TopicNames map[[16]byte]string
	// PartitionCount counts all, Faults are those without a leader or under-replicated.
	PartitionCount int
	Faults         []diagnose.FaultyPartition
	// Absent counts the replicas on brokers that the cluster does not list.
	Absent map[int32]int
	// Silent are listed brokers that are not asked again, see [Topology.Without].
	Silent map[int32]readkafka.Failure
}

// Topic is one that the bot may describe. Its ID is zero where the brokers give none.
type Topic struct {
	ID         [16]byte
	Partitions []Partition // by partition number
}

// Partition says where one is. Its Leader is -1 without one, and its first replica is the preferred leader.
type Partition struct {
	Leader   int32
	Replicas []int32
}

// Without returns the topology for requests that leave out brokers which have just failed to
// answer. Each further wait for them would use up the time of those that do.
func (t *Topology) Without(silent map[int32]readkafka.Failure) *Topology {
	rest := *t
	rest.Silent = silent
	rest.Brokers = slices.DeleteFunc(slices.Clone(t.Brokers), func(b Broker) bool {
		_, isSilent := silent[b.ID]
		return isSilent
	})
	return &rest
}

// Leader returns the leader of a partition, -1 when unknown.
func (t *Topology) Leader(tp diagnose.TopicPartition) int32 {
	info := t.Topics[tp.Topic]
	if info == nil || tp.Partition < 0 || int(tp.Partition) >= len(info.Partitions) {
		return -1
	}
	return info.Partitions[tp.Partition].Leader
}

// PreferredLeader returns the first replica of a partition, -1 when unknown.
func (t *Topology) PreferredLeader(tp diagnose.TopicPartition) int32 {
	info := t.Topics[tp.Topic]
	if info == nil || tp.Partition < 0 || int(tp.Partition) >= len(info.Partitions) || len(info.Partitions[tp.Partition].Replicas) == 0 {
		return -1
	}
	return info.Partitions[tp.Partition].Replicas[0]
}

// CountReplicas counts the partitions of which the broker has a replica.
func (t *Topology) CountReplicas(broker int32) int {
	n := 0
	for _, topic := range t.Topics {
		for _, p := range topic.Partitions {
			if slices.Contains(p.Replicas, broker) {
				n++
			}
		}
	}

	return n
}

// HasBroker reports whether the broker is alive by metadata.
func (t *Topology) HasBroker(broker int32) bool {
	for _, b := range t.Brokers {
		if b.ID == broker {
			return true
		}
	}
	return false
}

// PartitionsOf lists a topic's partitions; none for an unknown topic.
func (t *Topology) PartitionsOf(topic string) []diagnose.TopicPartition {
	var out []diagnose.TopicPartition
	if info := t.Topics[topic]; info != nil {
		for p := range info.Partitions {
			out = append(out, diagnose.TopicPartition{Topic: topic, Partition: int32(p)})
		}
	}
	return out
}

// ListPartitions lists the partitions of some topics, and skips those that are unknown.
func ListPartitions(topo *Topology, topics []string) (all []diagnose.TopicPartition) {
	for _, topic := range topics {
		if topo.Topics[topic] != nil {
			all = append(all, topo.PartitionsOf(topic)...)
		}
	}
	return all
}

// CountPartitions is the number of a topic's partitions, 0 without such a topic.
func (t *Topology) CountPartitions(topic string) int {
	if info := t.Topics[topic]; info != nil {
		return len(info.Partitions)
	}
	return 0
}

// BrokerIDs returns the brokers' ids, sorted.
func (t *Topology) BrokerIDs() []int32 {
	out := make([]int32, 0, len(t.Brokers))
	for _, b := range t.Brokers {
		out = append(out, b.ID)
	}
	return out
}

// Hosts are the brokers' hosts.
func (t *Topology) Hosts() []string {
	out := make([]string, 0, len(t.Brokers))
	for _, b := range t.Brokers {
		out = append(out, b.Host)
	}
	return out
}

// FindCheckpointTopic returns the first by name of MirrorMaker's checkpoint topics, "" without one.
func (t *Topology) FindCheckpointTopic() (first string) {
	for name := range t.Topics {
		if clients.IsCheckpointTopic(name) && (first == "" || name < first) {
			first = name
		}
	}
	return first
}

// LargePartitions take about 0.3 s of a core in a full round.
const LargePartitions = 20_000

// IsLarge reports whether the cluster's answers take long to decode. It may be called on nil.
func (t *Topology) IsLarge() bool { return t != nil && t.PartitionCount >= LargePartitions }

// IsRedpanda tells Redpanda by its cluster id.
func IsRedpanda(clusterID string) bool { return strings.HasPrefix(clusterID, "redpanda.") }

// SubtractBrokers returns the ids of a that are not in b.
func SubtractBrokers(a, b []int32) []int32 {
	have := map[int32]bool{}
	for _, id := range b {
		have[id] = true
	}

	var out []int32
	for _, id := range a {
		if !have[id] {
			out = append(out, id)
		}
	}

	return out
}
