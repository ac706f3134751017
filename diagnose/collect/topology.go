package collect

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const srcMetadata = "kafka: Metadata"

// offsetsTopic is where coordinators write what groups do.
const offsetsTopic = "__consumer_offsets"

// topology is what one Metadata answer says: who leads and who follows what.
// It is read-only once built.
type topology struct {
	at         time.Time
	clusterID  string
	controller int32
	// brokers are sorted by id, with Leading and Replicas counted.
	brokers []BrokerInfo
	topics  map[string]*topicInfo
	names   map[[16]byte]string
	// partitions counts all, faults are those without a leader or under-replicated.
	partitions int
	faults     []diagnose.FaultyPartition
	// absent counts the replicas on brokers that the cluster does not list.
	absent map[int32]int
	// silent are listed brokers that are not asked again, see [topology.without].
	silent map[int32]failure
}

type topicInfo struct {
	id    [16]byte
	parts []partInfo // by partition number
}

type partInfo struct {
	leader   int32
	replicas []int32
}

// readTopology asks for all topics, past every cache.
func (c *client) readTopology(ctx context.Context, now time.Time) (*topology, error) {
	resp, err := c.Metadata(ctx, nil)
	if err != nil {
		return nil, err
	}
	return newTopology(resp, now), nil
}

func newTopology(resp *kmsg.MetadataResponse, now time.Time) *topology {
	t := &topology{
		at: now, controller: resp.ControllerID,
		topics: make(map[string]*topicInfo, len(resp.Topics)),
		names:  make(map[[16]byte]string, len(resp.Topics)),
	}
	if resp.ClusterID != nil {
		t.clusterID = *resp.ClusterID
	}
	listed := make(map[int32]bool, len(resp.Brokers))
	for _, b := range resp.Brokers {
		listed[b.NodeID] = true
	}
	// An answer without any broker says nothing of single ones.
	isGone := func(id int32) bool { return len(listed) > 0 && !listed[id] }
	for _, topic := range resp.Topics {
		t.addTopic(topic, isGone)
	}
	t.addBrokers(resp.Brokers)
	return t
}

func (t *topology) addTopic(in kmsg.MetadataResponseTopic, isGone func(broker int32) bool) {
	if in.ErrorCode != 0 || in.Topic == nil {
		return
	}
	info := &topicInfo{id: in.TopicID, parts: make([]partInfo, len(in.Partitions))}
	for i := range info.parts {
		info.parts[i].leader = -1
	}
	for _, p := range in.Partitions {
		if p.Partition < 0 || int(p.Partition) >= len(info.parts) {
			continue
		}
		// Redpanda goes on naming a broker that it no longer lists. Without a leader the ISR
		// stays as it is: it says who has the newest records.
		if isGone(p.Leader) {
			p.Leader = -1
		}
		if p.Leader >= 0 && slices.ContainsFunc(p.ISR, isGone) {
			p.ISR = slices.DeleteFunc(slices.Clone(p.ISR), isGone)
		}
		info.parts[p.Partition] = partInfo{leader: p.Leader, replicas: p.Replicas}
		state := diagnose.FaultyPartition{
			TopicPartition: diagnose.TopicPartition{Topic: *in.Topic, Partition: p.Partition},
			Leader:         p.Leader, Replicas: p.Replicas, InSync: p.ISR, Offline: p.OfflineReplicas,
		}
		if lacksReplica(state) {
			t.faults = append(t.faults, state)
		}
	}
	t.topics[*in.Topic] = info
	t.partitions += len(info.parts)
	if in.TopicID != [16]byte{} {
		t.names[in.TopicID] = *in.Topic
	}
}

func lacksReplica(p diagnose.FaultyPartition) bool {
	return p.Leader < 0 || len(p.InSync) < len(p.Replicas) || len(p.Offline) > 0
}

func (t *topology) addBrokers(in []kmsg.MetadataResponseBroker) {
	leading, replicas, awaited := map[int32]int{}, map[int32]int{}, map[int32]int{}
	for _, topic := range t.topics {
		for _, p := range topic.parts {
			leading[p.leader]++
			if len(p.replicas) > 0 && p.replicas[0] != p.leader {
				awaited[p.replicas[0]]++
			}
			for _, r := range p.replicas {
				replicas[r]++
			}
		}
	}
	t.absent = maps.Clone(replicas)
	for _, b := range in {
		delete(t.absent, b.NodeID)
		l, r, a := leading[b.NodeID], replicas[b.NodeID], awaited[b.NodeID]
		info := BrokerInfo{ID: b.NodeID, Host: b.Host, Port: b.Port, Leading: &l, Replicas: &r, Awaited: &a}
		if b.Rack != nil {
			info.Rack = *b.Rack
		}
		t.brokers = append(t.brokers, info)
	}
	sort.Slice(t.brokers, func(i, j int) bool { return t.brokers[i].ID < t.brokers[j].ID })
}

func isRedpanda(clusterID string) bool { return strings.HasPrefix(clusterID, "redpanda.") }

// without returns the topology for requests that leave out brokers which have just failed to
// answer. Each further wait for them would use up the time of those that do.
func (t *topology) without(silent map[int32]failure) *topology {
	rest := *t
	rest.silent = silent
	rest.brokers = slices.DeleteFunc(slices.Clone(t.brokers), func(b BrokerInfo) bool {
		_, isSilent := silent[b.ID]
		return isSilent
	})
	return &rest
}

// leader returns the leader of a partition, -1 when unknown.
func (t *topology) leader(tp diagnose.TopicPartition) int32 {
	info := t.topics[tp.Topic]
	if info == nil || tp.Partition < 0 || int(tp.Partition) >= len(info.parts) {
		return -1
	}
	return info.parts[tp.Partition].leader
}

// preferredLeader returns the first replica of a partition, -1 when unknown.
func (t *topology) preferredLeader(tp diagnose.TopicPartition) int32 {
	info := t.topics[tp.Topic]
	if info == nil || tp.Partition < 0 || int(tp.Partition) >= len(info.parts) || len(info.parts[tp.Partition].replicas) == 0 {
		return -1
	}
	return info.parts[tp.Partition].replicas[0]
}

// assigned counts the partitions of which the broker has a replica.
func (t *topology) assigned(broker int32) int {
	n := 0
	for _, topic := range t.topics {
		for _, p := range topic.parts {
			if slices.Contains(p.replicas, broker) {
				n++
			}
		}
	}
	return n
}

// has reports whether the broker is alive by metadata.
func (t *topology) has(broker int32) bool {
	for _, b := range t.brokers {
		if b.ID == broker {
			return true
		}
	}
	return false
}

// partitionsOf lists a topic's partitions; none for an unknown topic.
func (t *topology) partitionsOf(topic string) []diagnose.TopicPartition {
	var out []diagnose.TopicPartition
	if info := t.topics[topic]; info != nil {
		for p := range info.parts {
			out = append(out, diagnose.TopicPartition{Topic: topic, Partition: int32(p)})
		}
	}
	return out
}

// ids returns the brokers' ids, sorted.
func (t *topology) ids() []int32 {
	out := make([]int32, 0, len(t.brokers))
	for _, b := range t.brokers {
		out = append(out, b.ID)
	}
	return out
}

// topicVisible asks for one topic by name: refused and missing look alike when
// all topics are asked for.
func (c *client) topicVisible(ctx context.Context, topic string) error {
	resp, err := c.Metadata(ctx, []string{topic})
	if err != nil {
		return err
	}
	for _, t := range resp.Topics {
		if t.Topic == nil || *t.Topic == topic {
			return kerr.ErrorForCode(t.ErrorCode)
		}
	}
	return fmt.Errorf("metadata of one topic: %w", errors.New("the answer lacks the topic"))
}
