package collect

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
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
			k, err := NewKafkaWith(KafkaConfig{BootstrapServers: []string{"localhost:9092", "localhost:9093", "localhost:9094"}}, kafkatest.Quiet(),
				KafkaOptions{Dialer: f.Dial, Hooks: []kgo.Hook{f.Calls}})
			if err != nil {
				t.Fatal(err)
			}
			topo, err := k.client.ReadTopology(f.Ctx(), time.Now())
			if err != nil {
				t.Fatal(err)
			}
			if q := k.prober.readControllers(f.Ctx(), topo, true, time.Now); !q.OK() || q.Leader != 1 {
				t.Errorf("controllers %+v", q.Controllers)
			}
			k.Close()
		}
	})
}

func TestSilenceAboutControllers(t *testing.T) {
	held := noQuorum(diagnose.Reading{Status: diagnose.StatusTimeout})
	held.Quorum = true
	for name, test := range map[string]struct {
		deaf map[int32]outcome.Failure
		want diagnose.Status
	}{
		"all others answer": {nil, diagnose.StatusTimeout},
		"a broker hangs":    {map[int32]outcome.Failure{3: {Status: diagnose.StatusTimeout}}, diagnose.StatusFailed},
	} {
		if got := held.unless(test.deaf); got.Status != test.want {
			t.Errorf("%s: %s, want %s", name, got.Status, test.want)
		}
	}
}
