package offsetstopic

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

func TestOnlyTheSameMembersConfirmARecord(t *testing.T) {
	own := []diagnose.TopicPartition{kafkatest.TP("t", 1), kafkatest.TP("t", 0)}
	record := diagnose.GroupRecord{Members: []diagnose.RecordMember{{ID: "a-1", InstanceID: "a", Partitions: own}}}
	for name, tc := range map[string]struct {
		seen []diagnose.Member
		want bool
	}{
		"the same":                   {[]diagnose.Member{{ID: "a-1", Partitions: []diagnose.TopicPartition{kafkatest.TP("t", 0), kafkatest.TP("t", 1)}}}, true},
		"a static member's next id":  {[]diagnose.Member{{ID: "a-2", InstanceID: "a", Partitions: own}}, false},
		"other partitions":           {[]diagnose.Member{{ID: "a-1", Partitions: own[:1]}}, false},
		"one more member":            {[]diagnose.Member{{ID: "a-1", Partitions: own}, {ID: "b-1"}}, false},
		"nobody, which has no proof": {nil, false},
	} {
		if got := (Sighting{Snapshots: []diagnose.GroupSnapshot{{Members: tc.seen}}}).confirms(record); got != tc.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
