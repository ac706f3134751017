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

func TestProducersOfOneTopicOrLeaderHideNoOther(t *testing.T) {
	for name, tc := range map[string]struct {
		breakOne func(*fakeKafka)
		want     []diagnose.TopicPartition
	}{
		"nothing is wrong": {
			breakOne: func(*fakeKafka) {},
			want:     []diagnose.TopicPartition{kafkatest.TP("a", 0), kafkatest.TP("a", 1), kafkatest.TP("b", 0), kafkatest.TP("b", 1)},
		},
		"a topic is denied": {
			breakOne: func(f *fakeKafka) {
				f.Server.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeProducers}, Topic: "a", Err: kerr.TopicAuthorizationFailed, Count: -1})
			},
			want: []diagnose.TopicPartition{kafkatest.TP("b", 0), kafkatest.TP("b", 1)},
		},
		"a leader is frozen": {
			breakOne: func(f *fakeKafka) { f.SetRoute(1, kafkatest.RouteHangs) },
			want:     []diagnose.TopicPartition{kafkatest.TP("a", 0), kafkatest.TP("b", 0)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, 2, kfake.SeedTopics(2, "a", "b"))
				all := []diagnose.TopicPartition{kafkatest.TP("a", 0), kafkatest.TP("a", 1), kafkatest.TP("b", 0), kafkatest.TP("b", 1)}
				for _, p := range all {
					if err := f.Server.MoveTopicPartition(p.Topic, p.Partition, p.Partition); err != nil {
						t.Fatal(err)
					}
				}

				topo, err := f.Client.ReadTopology(f.Ctx(), time.Now())
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(2 * time.Second) // so that kadm has to find the leaders itself
				tc.breakOne(f)

				var got []diagnose.TopicPartition
				for partition := range f.prober.countMarkerWriters(f.Ctx(), cluster.ByLeader(topo, all)) {
					got = append(got, partition)
				}

				cluster.SortPartitions(got)
				if !slices.Equal(got, tc.want) {
					t.Errorf("answered are %v, want %v", got, tc.want)
				}
			})
		})
	}
}
