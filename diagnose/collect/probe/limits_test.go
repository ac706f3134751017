package probe

import (
	"slices"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

func TestRecordSizesLeaveOutTieredStorage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		f.Produce("t", 1, 100)
		tp := diagnose.TopicPartition{Topic: "t"}
		measure := func() float64 {
			e := &LogEnds{starts: map[diagnose.TopicPartition]int64{tp: 0}, end: map[diagnose.TopicPartition]int64{tp: 100}, topics: map[string]diagnose.TopicProgress{}}
			f.prober.readRecordSizes(f.Ctx(), cluster.ByLeader(f.Topology(), []diagnose.TopicPartition{tp}), e)
			return e.topics["t"].RecordBytes
		}
		allLocal := measure()
		f.Server.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			resp := r.ResponseKind().(*kmsg.ListOffsetsResponse)
			resp.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: "t", Partitions: []kmsg.ListOffsetsResponseTopicPartition{{Offset: 75}}}}
			return resp, nil, r.(*kmsg.ListOffsetsRequest).Topics[0].Partitions[0].Timestamp == -4
		})
		if got := measure(); allLocal == 0 || got != 4*allLocal {
			t.Errorf("%v bytes a record with a quarter of them local, %v with all", got, allLocal)
		}
	})
}

func TestManyUsersDontHideAClientsOwnQuota(t *testing.T) {
	own := diagnose.ClientQuota{ClientID: "app"}
	all := append(slices.Repeat([]diagnose.ClientQuota{{User: "other"}}, maxQuotas), diagnose.ClientQuota{ClientID: "*"}, own)
	if kept, r := boundQuotas(all, diagnose.Reading{}); len(kept) != maxQuotas || kept[0] != own || r.Status != diagnose.StatusPartial {
		t.Errorf("kept %+v, %+v", kept, r)
	}
}

func TestTransactionListsItsPartitions(t *testing.T) {
	s := kmsg.DescribeTransactionsResponseTransactionState{Topics: []kmsg.DescribeTransactionsResponseTransactionStateTopic{{Topic: "t", Partitions: []int32{1}}}}
	for tp, want := range map[diagnose.TopicPartition]bool{{Topic: "t", Partition: 1}: true, {Topic: "t"}: false, {Topic: "u", Partition: 1}: false} {
		if listsPartition(s, tp) != want {
			t.Errorf("%v: want listed = %t", tp, want)
		}
	}
}

func TestRetentionIsReadOfEveryTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "last"))
		f.SetRetention("last", "60000")

		topics := map[string][]int32{"last": {0}}
		for n := range maxMinTopics {
			topics[strconv.Itoa(n)] = []int32{0}
		}

		got := f.prober.readRetention(f.Ctx(), f.Topology(), map[int32]map[string][]int32{0: topics})
		if got["last"].RetentionMS != 60000 {
			t.Errorf("the last topic has %+v", got["last"])
		}
	})
}
