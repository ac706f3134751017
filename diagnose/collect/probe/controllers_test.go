package probe

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// Two of three bootstrap servers hang, and the third knows who leads. Which one a client
// asks first is chance, so several try.
func TestControllersWhileBrokersHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 3)
		f.Server.ControlKey(kmsg.ApiVersions.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			resp := r.ResponseKind().(*kmsg.ApiVersionsResponse)
			for key, most := range map[kmsg.Key]int16{kmsg.ApiVersions: 3, kmsg.Metadata: 12, kmsg.DescribeQuorum: 1} { // the fake lacks the last
				k := kmsg.NewApiVersionsResponseApiKey()
				k.ApiKey, k.MaxVersion = key.Int16(), most
				resp.ApiKeys = append(resp.ApiKeys, k)
			}
			return resp, nil, true
		})
		f.Server.ControlKey(kmsg.DescribeQuorum.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			resp := r.ResponseKind().(*kmsg.DescribeQuorumResponse)
			topic, p := kmsg.NewDescribeQuorumResponseTopic(), kmsg.NewDescribeQuorumResponseTopicPartition()
			p.LeaderID = 1
			topic.Partitions = append(topic.Partitions, p)
			resp.Topics = append(resp.Topics, topic)
			return resp, nil, true
		})
		f.Silence(1, kmsg.ApiVersions)
		f.Silence(2, kmsg.ApiVersions)
		for range 8 {
			k, err := cluster.Connect(readkafka.Config{BootstrapServers: []string{"localhost:9092", "localhost:9093", "localhost:9094"}}, kafkatest.Quiet(),
				readkafka.Options{Dialer: f.Dial, Hooks: []kgo.Hook{f.Calls}})
			if err != nil {
				t.Fatal(err)
			}
			topo, err := k.ReadTopology(f.Ctx(), time.Now())
			if err != nil {
				t.Fatal(err)
			}
			if q := NewProber(k).ReadControllers(f.Ctx(), topo, true, time.Now); !q.OK() || q.Leader != 1 {
				t.Errorf("controllers %+v", q.Controllers)
			}
			k.Close()
		}
	})
}

func TestSilenceAboutControllers(t *testing.T) {
	held := NoQuorum(diagnose.Reading{Status: diagnose.StatusTimeout})
	held.Quorum = true
	for name, test := range map[string]struct {
		deaf map[int32]readkafka.Failure
		want diagnose.Status
	}{
		"all others answer": {nil, diagnose.StatusTimeout},
		"a broker hangs":    {map[int32]readkafka.Failure{3: {Status: diagnose.StatusTimeout}}, diagnose.StatusFailed},
	} {
		if got := held.Unless(test.deaf); got.Status != test.want {
			t.Errorf("%s: %s, want %s", name, got.Status, test.want)
		}
	}
}

// The leader of the quorum has a clock of its own, here an hour behind.
func TestAbsentBrokers(t *testing.T) {
	now := time.Unix(100_000, 0).UTC()
	replica := func(id int32, end int64, asked, caughtUp time.Duration) kmsg.DescribeQuorumResponseTopicPartitionReplicaState {
		r := kmsg.NewDescribeQuorumResponseTopicPartitionReplicaState()
		r.ReplicaID, r.LogEndOffset = id, end
		r.LastFetchTimestamp = now.Add(-time.Hour - asked).UnixMilli()
		r.LastCaughtUpTimestamp = now.Add(-time.Hour - caughtUp).UnixMilli()
		return r
	}
	p := kmsg.NewDescribeQuorumResponseTopicPartition()
	p.LeaderID = 100
	p.CurrentVoters = []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{
		replica(100, 50, 0, 0), replica(101, 50, 300*time.Millisecond, 300*time.Millisecond), replica(102, 10, time.Minute, 2*time.Minute),
	}
	p.Observers = []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{
		replica(0, 50, 0, 0), replica(1, 50, 0, 0), replica(2, 40, 30*time.Second, 31*time.Second),
		replica(3, 40, 20*time.Second, 20*time.Second), // had no partition
		replica(4, 49, 100*time.Millisecond, time.Second),
	}
	var q Quorum
	q.addReplicas(&p, now)
	if v := q.Voters; len(v) != 3 || v[0].Behind != 0 || v[2].Behind != 40 || !v[2].CaughtUp.Equal(now.Add(-2*time.Minute)) {
		t.Errorf("voters %+v", v)
	}
	got := AbsentBrokers(wounded(now), q, map[int32]readkafka.Failure{1: {}}) // 1 is only out of the bot's reach
	want := []diagnose.AbsentBroker{{ID: 3, LastSeen: now.Add(-20 * time.Second)}, {ID: 2, Partitions: 4, LastSeen: now.Add(-31 * time.Second)}}
	if len(got) != 2 || !got[0].LastSeen.Equal(want[0].LastSeen) || got[0].ID != 3 || got[1].ID != 2 || got[1].Partitions != 4 || !got[1].LastSeen.Equal(want[1].LastSeen) {
		t.Errorf("absent %+v\nwant %+v", got, want)
	}
	q.followers[4].silent = true // broker 1, which the cluster still lists
	if got := AbsentBrokers(wounded(now), q, map[int32]readkafka.Failure{1: {}}); len(got) != 3 || got[0].ID != 1 || got[0].Partitions != 4 {
		t.Errorf("a broker that has just died: %+v", got)
	}
	nobody := NoQuorum(diagnose.Reading{Status: diagnose.StatusTimeout})
	nobody.Quorum = true
	dead := map[int32]readkafka.Failure{0: {Status: diagnose.StatusTimeout}, 1: {Status: diagnose.StatusUnreachable}}
	if got := AbsentBrokers(wounded(now), nobody, dead); len(got) != 2 || got[0].ID != 1 || got[1].ID != 2 {
		t.Errorf("without a controller: %+v, want the one that refuses connections, and the one that is not listed", got)
	}
}
