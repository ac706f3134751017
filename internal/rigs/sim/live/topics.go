package live

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
)

const offsetsTopic = "__consumer_offsets"

// topic is what is written for a group, in the draw's offsets.
type topic struct {
	ends [][]int64
	// skipped counts each partition's records in the part of the lead-in that isn't played, but for one to begin with.
	// Kafka's offsets are lower by that much.
	skipped []int64
}

func newTopic(g draw.Group, from time.Duration) topic {
	t := topic{ends: g.ListEnds()}
	for _, ends := range t.ends {
		t.skipped = append(t.skipped, truth.Offsets(ends).At(from)-1)
	}
	return t
}

func describeTopic(name string, partitions int, listReplicas func(partition int) []int32) kmsg.CreateTopicsRequestTopic {
	t := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: -1, ReplicationFactor: -1}
	for p := range partitions {
		t.ReplicaAssignment = append(t.ReplicaAssignment, kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(p), Replicas: listReplicas(p)})
	}
	return t
}

// createTopics puts each leader and coordinator on the broker that has it in the model.
func createTopics(ctx context.Context, client *kgo.Client, groups []draw.Group) error {
	cluster := trace.Cluster{Brokers: draw.Brokers}
	offsets := describeTopic(offsetsTopic, trace.OffsetsPartitions, func(p int) []int32 { return cluster.ListOffsetsReplicas(int32(p)) })
	offsets.Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: "cleanup.policy", Value: new("compact")}}
	req, names := kmsg.NewPtrCreateTopicsRequest(), []string{offsetsTopic}
	req.Topics = append(req.Topics, offsets)
	for _, g := range groups {
		req.Topics, names = append(req.Topics, describeTopic(g.Topic, len(g.Shares), g.ListReplicas)), append(names, g.Topic)
	}
	resp, err := req.RequestWith(ctx, client)
	if err != nil {
		return fmt.Errorf("creating the topics: %w", err)
	}
	for _, t := range resp.Topics {
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
			return fmt.Errorf("creating topic %s: %w", t.Topic, err)
		}
	}
	return waitForLeaders(ctx, kadm.NewClient(client), names)
}

func waitForLeaders(ctx context.Context, admin *kadm.Client, topics []string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for {
		ends, listErr := admin.ListEndOffsets(ctx, topics...)
		_, loadErr := admin.ListGroups(ctx)
		err := errors.Join(listErr, ends.Error(), loadErr)
		if err == nil {
			return nil
		}
		if !sleep(ctx, time.Second) {
			return fmt.Errorf("waiting for leaders and coordinators: %w", err)
		}
	}
}
