package probe

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// wounded is a cluster of brokers 0 and 1 that has lost broker 2.
func wounded(now time.Time) *cluster.Topology {
	resp := kmsg.NewPtrMetadataResponse()
	for id := range int32(2) {
		resp.Brokers = append(resp.Brokers, kmsg.MetadataResponseBroker{NodeID: id, Host: "localhost", Port: 9092 + id})
	}
	all := []int32{0, 1, 2}
	for name, parts := range map[string][]kmsg.MetadataResponseTopicPartition{
		"whole":  {kafkatest.MetadataPartition(0, 0, []int32{0, 1}, []int32{0, 1}, nil)},
		"strict": {kafkatest.MetadataPartition(0, 0, all, []int32{0, 1}, []int32{2}), kafkatest.MetadataPartition(1, 1, all, []int32{0, 1}, []int32{2})},
		"usual":  {kafkatest.MetadataPartition(0, 0, all, []int32{0, 1}, []int32{2})},
		"single": {kafkatest.MetadataPartition(0, -1, []int32{2}, []int32{2}, []int32{2})},
	} {
		topic := kmsg.NewMetadataResponseTopic()
		topic.Topic, topic.Partitions = kmsg.StringPtr(name), parts
		resp.Topics = append(resp.Topics, topic)
	}
	return cluster.NewTopology(resp, now)
}

func TestPartitionsThatLackSomething(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2)
		f.Server.ControlKey(kmsg.DescribeConfigs.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			resp := r.ResponseKind().(*kmsg.DescribeConfigsResponse)
			for _, in := range r.(*kmsg.DescribeConfigsRequest).Resources {
				out := kmsg.NewDescribeConfigsResponseResource()
				out.ResourceType, out.ResourceName = in.ResourceType, in.ResourceName
				c := kmsg.NewDescribeConfigsResponseResourceConfig()
				c.Name, c.Value = minInSyncConfig, kmsg.StringPtr("2")
				switch in.ResourceName {
				case "strict":
					c.Value = kmsg.StringPtr("3")
				case "usual":
					out.ErrorCode = kerr.TopicAuthorizationFailed.Code
				case "whole":
					t.Error("asked about a topic that lacks nothing")
				}
				if out.ErrorCode == 0 {
					out.Configs = append(out.Configs, c)
				}
				resp.Resources = append(resp.Resources, out)
			}
			return resp, nil, true
		})
		f.Server.ControlKey(kmsg.ListPartitionReassignments.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			resp := r.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
			moving := kmsg.NewListPartitionReassignmentsResponseTopic()
			moving.Topic = "usual"
			moving.Partitions = append(moving.Partitions, kmsg.NewListPartitionReassignmentsResponseTopicPartition())
			resp.Topics = append(resp.Topics, moving)
			return resp, nil, true
		})
		p := f.prober.ReadPartitions(f.Ctx(), wounded(time.Now()), time.Now)
		if p.Total != 5 || p.Leaderless != 1 || p.UnderReplicated != 3 || p.BelowMin != 2 {
			t.Errorf("%+v, want 1 of 5 without a leader, 3 short of a copy, 2 that refuse writes", p)
		}
		if p.MinReading.Status != diagnose.StatusPartial || p.MinReading.Hint == "" {
			t.Errorf("reading %+v, want that a topic was refused", p.MinReading)
		}
		for _, one := range p.Faulty {
			want := map[string]int{"strict": 3, "usual": 2, "single": 2}[one.Topic]
			if one.MinInSync != want || one.Moving != (one.Topic == "usual") {
				t.Errorf("%+v, want min.insync.replicas %d", one, want)
			}
		}
	})
}

// A healthy cluster is not asked for more.
func TestWholePartitionsCostNoRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2, kfake.SeedTopics(4, "t"))
		topo := f.Topology()
		f.Calls.Reset()
		p := f.prober.ReadPartitions(f.Ctx(), topo, time.Now)
		if n, _ := f.Calls.Total(); n != 0 || !p.OK() || p.Total != 4 || len(p.Faulty) != 0 {
			t.Errorf("%d requests, %+v", n, p)
		}
	})
}

func TestWorstPartitionsComeFirst(t *testing.T) {
	one := func(topic string, leader int32, inSync int) diagnose.FaultyPartition {
		return diagnose.FaultyPartition{TopicPartition: kafkatest.TP(topic, 0), Leader: leader, InSync: make([]int32, inSync), Replicas: make([]int32, 3), MinInSync: 2}
	}
	ps := []diagnose.FaultyPartition{one("a-short", 1, 2), one("b-refuses", 1, 1), one("c-leaderless", -1, 1), one("d-asked", 1, 2)}
	for range diagnose.MaxFaulty {
		ps = append(ps, one("e-short", 1, 2))
	}
	got := WorstFirst(ps, func(p diagnose.FaultyPartition) bool { return p.Topic == "d-asked" })
	var topics []string
	for _, p := range got[:4] {
		topics = append(topics, p.Topic)
	}
	if want := []string{"d-asked", "c-leaderless", "b-refuses", "a-short"}; !slices.Equal(topics, want) || len(got) != diagnose.MaxFaulty {
		t.Errorf("%d partitions, first %v; want %v", len(got), topics, want)
	}
}
