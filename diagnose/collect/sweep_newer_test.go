package collect

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The parts are those of a word count, as a 4.4.0 broker describes them after its source got
// two more partitions.
func TestStreamsTopics(t *testing.T) {
	parts := []kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology{
		{SubtopologyID: "0", SourceTopics: []string{"orders"}, RepartitionSinkTopics: []string{"shop-repartition"}},
		{SubtopologyID: "1", RepartitionSourceTopics: []kmsg.TopicInfo{{Topic: "shop-repartition"}}, StateChangelogTopics: []kmsg.TopicInfo{{Topic: "shop-changelog", ReplicationFactor: -1}}},
	}
	have := map[string]int{"orders": 6, "shop-repartition": 4, "shop-changelog": 4, "names": 3}
	count := func(topic string) int { return have[topic] }
	needs := func() map[string]int {
		out := map[string]int{}
		for _, x := range streamsTopics(parts, count) {
			out[x.Topic] = x.Needs
		}
		return out
	}
	if got := needs(); got["orders"] != 0 || got["shop-repartition"] != 6 || got["shop-changelog"] != 6 {
		t.Errorf("needs %v, want 6 for both internal topics", got)
	}
	parts[1].SourceTopics = []string{"names"}
	if got := needs(); got["shop-repartition"] != 0 || got["shop-changelog"] != 0 {
		t.Errorf("needs %v of topics that may be joined with one of 3 partitions", got)
	}
	parts[1].SourceTopics, have["orders"] = nil, 0
	if got := needs(); got["shop-repartition"] != 0 || got["shop-changelog"] != 0 {
		t.Errorf("needs %v without the source", got)
	}
}

// A partition without a lag is not one where nothing waits.
func TestShareLag(t *testing.T) {
	for _, tc := range []struct {
		lags   []int64
		want   diagnose.Status
		total  int64
		hidden int
	}{
		{[]int64{0, 0}, diagnose.StatusOK, 0, 0},
		{[]int64{0, -1}, diagnose.StatusUnsupported, 0, 1},
		{[]int64{7, -1}, diagnose.StatusPartial, 7, 1},
	} {
		in := kmsg.DescribeShareGroupOffsetsResponseGroup{GroupID: "workers", Topics: []kmsg.DescribeShareGroupOffsetsResponseGroupTopic{{Topic: "bills"}}}
		for i, lag := range tc.lags {
			in.Topics[0].Partitions = append(in.Topics[0].Partitions, kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition{Partition: int32(i), StartOffset: min(lag, 0), Lag: lag})
		}
		g := &sweptGroup{listedGroup: listedGroup{id: "workers", protocol: protocolShare}}
		g.takeOffsets(decodeShareOffsets(&in), time.Unix(1, 0))
		g.countLag(nil, time.Unix(2, 0))
		g.explainLag(nil)
		if g.lagReading.Status != tc.want || g.lag.Total != tc.total || g.lag.Hidden != tc.hidden {
			t.Errorf("%v: %+v %+v", tc.lags, g.lagReading, g.lag)
		}
	}
}
