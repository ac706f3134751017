package lost

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func TestAGroupsOwnSessionTimeoutReplacesTheCoordinators(t *testing.T) {
	evidence := kip848Group{records: []diagnose.GroupRecord{dropA(54, 8)}, lastCommit: ago(60), session: "45000"}.evidence()

	for name, c := range map[string]struct {
		own  diagnose.Setting
		want time.Duration
	}{
		"not asked for": {diagnose.Setting{}, 45 * time.Second},
		"set":           {readSetting("6000"), 6 * time.Second},
		"forbidden":     {diagnose.Setting{Reading: diagnose.Reading{Status: diagnose.StatusForbidden}}, 45 * time.Second},
		"negative":      {readSetting("-1"), 45 * time.Second},
	} {
		evidence.Groups[0].Settings = map[string]diagnose.Setting{sessionSetting: c.own}

		if got := judgeLosses(t, evidence)[0].Session.known(); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// A member is evicted after 6 s of silence, 54 s before the check. Today the group's own session timeout is 30 s.
func TestALossIsJudgedByTheSessionTimeoutOfItsTime(t *testing.T) {
	const today = 30 * time.Second

	raise := func(before string, from, to float64) *diagnose.Changes {
		return &diagnose.Changes{
			List: []diagnose.Change{{
				Aspect: diagnose.AspectGroupSettings, Of: diagnose.Entity{Kind: diagnose.EntityGroup, Name: "orders"},
				Kind: diagnose.ChangeSetting, Key: sessionSetting, Before: before, After: "30000", From: ago(from), To: ago(to),
			}},
			Compared: []diagnose.Comparison{{Aspect: diagnose.AspectGroupSettings, Reading: synthetic.Ok("journal"), Since: ago(3600)}},
		}
	}

	for name, c := range map[string]struct {
		coordinators string
		changes      *diagnose.Changes
		want         time.Duration
	}{
		"raised from its own value":     {"45000", raise("6000", 30, 20), 6 * time.Second},
		"raised from the coordinator's": {"6000", raise("", 30, 20), 6 * time.Second},
		"raised at about that time":     {"45000", raise("6000", 200, 20), 6 * time.Second},
		"raised before the loss":        {"6000", raise("", 200, 190), today},
	} {
		t.Run(name, func(t *testing.T) {
			records := []diagnose.GroupRecord{dropA(54, 8), returnA(20)}
			evidence := kip848Group{records: records, lastCommit: ago(60), session: c.coordinators, rejected: 1}.evidence()
			evidence.Target.Group, evidence.Changes = "orders", c.changes

			evidence.Groups[0].Settings = map[string]diagnose.Setting{sessionSetting: readSetting("30000")}

			l, hasChanged := judgeLosses(t, evidence)[0], c.want != today
			if l.Session.known() != c.want || l.Session.HasChanged != hasChanged {
				t.Errorf("the session timeout is %+v, want %v", l.Session, c.want)
			}
			if l.Is(diagnose.SessionTimeout) != hasChanged {
				t.Errorf("%s, because %s", l.Class(), l.Row.Because)
			}
		})
	}
}
