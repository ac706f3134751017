package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sort"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// SrcMetadata is the source of a reading that rests on the topology.
const SrcMetadata = "kafka: Metadata"

// ReadTopology asks for all topics, past every cache.
func (c *Client) ReadTopology(ctx context.Context, now time.Time) (*Topology, error) {
	resp, err := c.Metadata(ctx, nil)
	if err != nil {
		return nil, err
	}
	return NewTopology(resp, now), nil
}

// NewTopology reads an answer that was given at a moment. It leaves out topics that came with an error.
func NewTopology(resp *kmsg.MetadataResponse, now time.Time) *Topology {
	t := &Topology{
		At: now, Controller: resp.ControllerID,
		Topics:     make(map[string]*Topic, len(resp.Topics)),
		TopicNames: make(map[[16]byte]string, len(resp.Topics)),
	}

	if resp.ClusterID != nil {
		t.ClusterID = *resp.ClusterID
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

func (t *Topology) addTopic(in kmsg.MetadataResponseTopic, isGone func(broker int32) bool) {
	if in.ErrorCode != 0 || in.Topic == nil {
		return
	}

	info := &Topic{ID: in.TopicID, Partitions: make([]Partition, len(in.Partitions))}
	for i := range info.Partitions {
		info.Partitions[i].Leader = -1
	}

	for _, p := range in.Partitions {
		if p.Partition < 0 || int(p.Partition) >= len(info.Partitions) {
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

		info.Partitions[p.Partition] = Partition{Leader: p.Leader, Replicas: p.Replicas}
		state := diagnose.FaultyPartition{
			TopicPartition: diagnose.TopicPartition{Topic: *in.Topic, Partition: p.Partition},
			Leader:         p.Leader, Replicas: p.Replicas, InSync: p.ISR, Offline: p.OfflineReplicas,
		}

		if LacksReplica(state) {
			t.Faults = append(t.Faults, state)
		}
	}

	t.Topics[*in.Topic] = info
	t.PartitionCount += len(info.Partitions)
	if in.TopicID != [16]byte{} {
		t.TopicNames[in.TopicID] = *in.Topic
	}
}

// LacksReplica reports whether a partition has no leader, or a replica that is offline or out of sync.
func LacksReplica(p diagnose.FaultyPartition) bool {
	return p.Leader < 0 || len(p.InSync) < len(p.Replicas) || len(p.Offline) > 0
}

func (t *Topology) addBrokers(in []kmsg.MetadataResponseBroker) {
	leading := map[int32]int{}
	replicas := map[int32]int{}
	awaited := map[int32]int{}

	for _, topic := range t.Topics {
		for _, p := range topic.Partitions {
			leading[p.Leader]++
			if len(p.Replicas) > 0 && p.Replicas[0] != p.Leader {
				awaited[p.Replicas[0]]++
			}

			for _, r := range p.Replicas {
				replicas[r]++
			}
		}
	}

	t.Absent = maps.Clone(replicas)
	for _, b := range in {
		delete(t.Absent, b.NodeID)
		l := leading[b.NodeID]
		r := replicas[b.NodeID]
		a := awaited[b.NodeID]
		info := Broker{ID: b.NodeID, Host: b.Host, Port: b.Port, Leading: &l, Replicas: &r, Awaited: &a}

		if b.Rack != nil {
			info.Rack = *b.Rack
		}

		t.Brokers = append(t.Brokers, info)
	}

	sort.Slice(t.Brokers, func(i, j int) bool { return t.Brokers[i].ID < t.Brokers[j].ID })
}

// TopicVisible asks for one topic by name: refused and missing look alike when
// all topics are asked for.
func (c *Client) TopicVisible(ctx context.Context, topic string) error {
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

// ConfirmTopics reports whether the brokers, and some of its topics, are still as a topology has them.
func (c *Client) ConfirmTopics(ctx context.Context, known *Topology, topics []string) bool {
	if slices.ContainsFunc(topics, func(name string) bool { return known.Topics[name] == nil }) {
		return false // asking for one that an ACL hides would be a line in the broker's log
	}

	resp, err := c.Metadata(ctx, append([]string{}, topics...)) // nil would ask for all
	if err != nil {
		return false
	}

	fresh := NewTopology(resp, known.At)
	differs := func(name string) bool { return !reflect.DeepEqual(fresh.Topics[name], known.Topics[name]) }

	return AreSameBrokers(fresh.Brokers, known.Brokers) && !slices.ContainsFunc(topics, differs) &&
		reflect.DeepEqual(fresh.mapFaults(topics), known.mapFaults(topics))
}

// AreSameBrokers compares ids and addresses.
func AreSameBrokers(a, b []Broker) bool {
	return slices.EqualFunc(a, b, func(a, b Broker) bool { return a.ID == b.ID && a.Host == b.Host && a.Port == b.Port })
}

func (t *Topology) mapFaults(topics []string) map[diagnose.TopicPartition]diagnose.FaultyPartition {
	faults := map[diagnose.TopicPartition]diagnose.FaultyPartition{}
	for _, p := range t.Faults {
		if slices.Contains(topics, p.Topic) {
			faults[p.TopicPartition] = p
		}
	}
	return faults
}
