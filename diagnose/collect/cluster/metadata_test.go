package cluster_test

import (
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

func TestUnlistedBrokerNeitherLeadsNorIsInSync(t *testing.T) {
	all := []int32{0, 1, 2}
	for _, x := range []struct {
		name             string
		listed, replicas []int32
		leader, want     int32
		inSync           []int32 // nil: no fault
	}{
		{"all there", all, all, 2, 2, nil},
		{"the only replica", all[:2], all[2:], 2, -1, all[2:]},
		{"a follower", all[:2], all, 0, 0, all[:2]},
		{"no broker is listed", nil, all, 2, 2, nil},
	} {
		topo := kafkatest.TopologyOf(x.listed, kafkatest.MetadataPartition(0, x.leader, x.replicas, x.replicas, nil))
		var inSync []int32
		if len(topo.Faults) > 0 {
			inSync = topo.Faults[0].InSync
		}
		if got := topo.Leader(kafkatest.TP("t", 0)); got != x.want || !slices.Equal(inSync, x.inSync) {
			t.Errorf("%s: leader %d, faults %+v", x.name, got, topo.Faults)
		}
	}
}

func TestAllTopicsAreAskedOfOneBrokerHoweverSlowItIs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := scriptedkafka.NewLarge(scriptedkafka.Size{Brokers: 3, Topics: 300}, kafkatest.Ports(3), 1200*time.Millisecond)
		c := kafkatest.DialScripted(t, kafka.Dial)
		defer time.Sleep(time.Minute) // for the answers that are under way
		defer c.Close()
		for range 2 {
			if topo, err := c.ReadTopology(t.Context(), time.Now()); err != nil || topo.PartitionCount != 6050 {
				t.Fatal(err)
			}
			const oneAnswer = 6050 * 42
			if got := kafka.TakeUsage()[kmsg.Metadata].Bytes; got < oneAnswer || got > oneAnswer*3/2 {
				t.Errorf("%d bytes, where one answer has about %d", got, oneAnswer)
			}
		}
	})
}

func TestManyTopicsAreAskedOfOneBrokerHoweverSlowItIs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := scriptedkafka.NewLarge(scriptedkafka.Size{Brokers: 3, Topics: 300}, kafkatest.Ports(3), 0)
		c := kafkatest.DialScripted(t, kafka.Dial)
		defer time.Sleep(time.Minute) // for the answers that are under way
		defer c.Close()
		topo, err := c.ReadTopology(t.Context(), time.Now())
		if err != nil {
			t.Fatal(err)
		}
		kafka.SetRoundTrip(1200 * time.Millisecond)
		kafka.TakeUsage()
		confirmed := c.ConfirmTopics(t.Context(), topo, slices.Collect(maps.Keys(topo.Topics)))
		const oneAnswer = 6050 * 42
		if got := kafka.TakeUsage()[kmsg.Metadata].Bytes; !confirmed || got > oneAnswer*3/2 {
			t.Errorf("confirmed: %t, with %d bytes, where one answer has about %d", confirmed, got, oneAnswer)
		}
	})
}
