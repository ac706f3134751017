package offsetstopic

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

func TestRebalancesAmongTheSameMembersDisruptAGroup(t *testing.T) {
	for generations, want := range map[int32]bool{4: false, 10: true} {
		decoder := offsets.NewDecoder()
		now := time.Unix(1e9, 0)

		for generation := range generations {
			now = now.Add(8 * time.Second)
			key := kmsg.GroupMetadataKey{Version: 2, Group: "g"}
			value := kmsg.GroupMetadataValue{
				Version: 3, ProtocolType: "consumer", Generation: generation + 1, CurrentStateTimestamp: now.UnixMilli(),
				Members: []kmsg.GroupMetadataValueMember{{MemberID: "a"}, {MemberID: "b"}},
			}

			decoder.Add(offsets.Record{Offset: int64(generation), At: now, Key: key.AppendTo(nil), Value: value.AppendTo(nil)})
		}

		if at := findLastDisruption(decoder, "g", now.Add(-20*time.Second)); at.Equal(now) != want {
			t.Errorf("after %d generations it was last disrupted at %s", generations, at)
		}
	}
}
