package groups

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// A member is evicted after 6 s of silence, 54 s ago. Today the group's own session timeout is 30 s.
func TestALossIsJudgedByTheSessionTimeoutOfItsTime(t *testing.T) {
	ago := func(seconds int) time.Time { return synthetic.Ago(time.Duration(seconds) * time.Second) }
	raised := func(before string, from, to int) []diagnose.Change {
		return []diagnose.Change{{
			Aspect: diagnose.AspectGroupSettings, Of: diagnose.Entity{Kind: diagnose.EntityGroup, Name: "orders"}, Kind: diagnose.ChangeSetting,
			Key: groupSessionKey, Before: before, After: "30000", From: ago(from), To: ago(to),
		}}
	}
	watched := []diagnose.Comparison{{Aspect: diagnose.AspectGroupSettings, Reading: synthetic.Ok("journal"), Since: ago(3600)}}
	for _, tc := range []struct {
		name, coordinators string
		changes            *diagnose.Changes
		want               time.Duration
	}{
		{"raised from its own value", "45000", &diagnose.Changes{List: raised("6000", 30, 20), Compared: watched}, 6 * time.Second},
		{"raised from the coordinator's", "6000", &diagnose.Changes{List: raised("", 30, 20), Compared: watched}, 6 * time.Second},
		{"raised at about that time", "45000", &diagnose.Changes{List: raised("6000", 200, 20), Compared: watched}, 6 * time.Second},
		{"raised before the loss", "6000", &diagnose.Changes{List: raised("", 200, 190), Compared: watched}, 30 * time.Second},
		{"no change log, and the coordinator's fits", "6000", nil, 6 * time.Second},
		{"no change log, and none fits", "45000", nil, 0},
	} {
		t.Run(tc.name, func(t *testing.T) {
			b, c := inEpoch("b", 7, 1), inEpoch("c", 7, 2)
			e := epochTale{
				after: []diagnose.GroupRecord{epochRecord(ago(54), 8, b, c), epochRecord(ago(20), 9, inEpoch("a", 9, 2), b, c)},
				quiet: ago(60), session: tc.coordinators, calls: []synthetic.Event{{At: ago(21), N: 1}},
			}.evidence()
			e.Target.Group, e.Changes = "orders", tc.changes
			e.Groups[0].Settings = map[string]diagnose.Setting{groupSessionKey: {Reading: synthetic.Ok("kafka"), Value: "30000", Origin: "GROUP_CONFIG"}}
			l, changed := historyOf(e).losses[0], tc.want != 30*time.Second
			if l.sessionTimeout() != tc.want || l.sessionChanged != changed {
				t.Errorf("session timeout %v, changed %t; want %v, %t", l.sessionTimeout(), l.sessionChanged, tc.want, changed)
			}
			if l.decision.is(diagnose.SessionTimeout) != changed {
				t.Errorf("the cause is %q", l.decision.class())
			}
		})
	}
}
