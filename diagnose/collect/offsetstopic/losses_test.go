package offsetstopic

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestEveryReplacedMemberIDIsADrop(t *testing.T) {
	at := time.Date(2026, 12, 18, 11, 40, 0, 0, time.UTC)
	type members = []diagnose.RecordMember
	static, dynamic := diagnose.RecordMember{ID: "a-1", InstanceID: "a"}, diagnose.RecordMember{ID: "b-1"}
	for name, tc := range map[string]struct {
		next members
		want time.Time
	}{
		"the static member has a new id":  {members{{ID: "a-2", InstanceID: "a"}, dynamic}, at},
		"nobody changed":                  {members{static, dynamic}, time.Time{}},
		"the static member is gone":       {members{dynamic}, at},
		"the dynamic member has a new id": {members{static, {ID: "b-2"}}, at},
	} {
		records := []diagnose.GroupRecord{{At: at.Add(-time.Hour), Members: members{static, dynamic}}, {At: at, Members: tc.next}, {At: at.Add(time.Minute), Members: tc.next}}
		if got := findLastDrop(records); !got.Equal(tc.want) {
			t.Errorf("%s: last drop at %v, want %v", name, got, tc.want)
		}
	}
}
