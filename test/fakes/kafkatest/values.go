package kafkatest

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

// Quiet returns a logger that writes nothing.
func Quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

// Must returns a function that ends the test if a call fails.
func Must[T any](t *testing.T) func(T, error) {
	return func(_ T, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
}

// TP is short for a topic's partition.
func TP(topic string, p int32) diagnose.TopicPartition {
	return diagnose.TopicPartition{Topic: topic, Partition: p}
}

// GroupNames returns g0000, g0001 and so on.
func GroupNames(n int) []string {
	var out []string
	for i := range n {
		out = append(out, fmt.Sprintf("g%04d", i))
	}
	return out
}

// MetadataPartition is a partition of a Metadata answer.
func MetadataPartition(p, leader int32, replicas, inSync, offline []int32) kmsg.MetadataResponseTopicPartition {
	out := kmsg.NewMetadataResponseTopicPartition()
	out.Partition, out.Leader, out.Replicas, out.ISR, out.OfflineReplicas = p, leader, replicas, inSync, offline
	return out
}

// TopologyOf has one partition of topic "t", and the listed brokers.
func TopologyOf(listed []int32, p kmsg.MetadataResponseTopicPartition) *cluster.Topology {
	resp := kmsg.NewPtrMetadataResponse()
	for _, id := range listed {
		resp.Brokers = append(resp.Brokers, kmsg.MetadataResponseBroker{NodeID: id})
	}
	resp.Topics = []kmsg.MetadataResponseTopic{{Topic: new("t"), Partitions: []kmsg.MetadataResponseTopicPartition{p}}}
	return cluster.NewTopology(resp, time.Now())
}

// Generations lists those of a history's records.
func Generations(h diagnose.GroupHistory) []int32 {
	var out []int32
	for _, r := range h.Records {
		out = append(out, r.Generation)
	}
	return out
}

// SpellChanges words each change of a change log in a line, and sorts the lines.
func SpellChanges(changes []diagnose.Change) (out []string) {
	for _, c := range changes {
		out = append(out, strings.Join(strings.Fields(fmt.Sprint(c.Of.Kind, " ", c.Of.Name, " ", c.Kind, " ", c.Key, " ", c.Item, " ", c.Before, ">", c.After)), " "))
	}
	slices.Sort(out)
	return out
}
