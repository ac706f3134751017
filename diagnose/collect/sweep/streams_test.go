package sweep

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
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
