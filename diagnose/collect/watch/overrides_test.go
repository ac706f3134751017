package watch

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

func TestTheConfigurationBeatsOverrides(t *testing.T) {
	now := time.Date(2026, 12, 18, 12, 0, 0, 0, time.UTC)
	w := newIdleWatcher(t, Config{Cluster: "prod", Groups: GroupPolicies{{Match: "sink-*", MaxLag: time.Hour}}, Now: func() time.Time { return now }})
	ignore := func(cluster, group string) ledger.Override {
		return ledger.Override{Cluster: cluster, Group: group, At: now, Until: now.Add(time.Hour)}
	}
	all := []ledger.Override{ignore("prod", "sink-s3"), ignore("prod", "orders"), ignore("test", "mail")}
	if changed := w.SetOverrides(all); !slices.Equal(changed, []string{"orders"}) || w.overrides.isIgnored("sink-s3", now) || !w.overrides.isIgnored("orders", now) {
		t.Errorf("changed: %q", changed)
	}
	if changed := w.SetOverrides(all); changed != nil {
		t.Errorf("the same overrides change %q", changed)
	}
	policies := w.overrides.groups
	if w.SetPolicies(nil, nil); !w.IsIgnored("sink-s3") {
		t.Error("the override doesn't count once its policy is gone")
	}
	if w.SetPolicies(policies, nil); w.IsIgnored("sink-s3") {
		t.Error("the override wins over a new policy")
	}
	if changed := w.SetOverrides(nil); !slices.Equal(changed, []string{"orders"}) || w.overrides.isIgnored("orders", now) {
		t.Errorf("undoing changes %q", changed)
	}
}

func TestAGivenPeriodExcusesNoLaterRunThatFellShort(t *testing.T) {
	givenAt := time.Date(2026, 12, 15, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		learned ledger.Schedule
		want    time.Duration
	}{
		"nothing is learned":   {ledger.Schedule{}, day},
		"it fell short before": {ledger.Schedule{Failed: true, IdleSince: givenAt.Add(-time.Hour)}, day},
		"it fell short since":  {ledger.Schedule{Failed: true, IdleSince: givenAt.Add(time.Hour)}, 0},
		"it rests for longer":  {ledger.Schedule{Habits: []ledger.Habit{{Kind: ledger.ForRun, Length: 3 * day, Times: 2, OutlastsWork: true}}, IdleSince: givenAt}, 3 * day},
	} {
		w := newIdleWatcher(t, Config{})
		w.RestoreSchedules(nil)
		w.groups.schedules = map[string]*scheduleLearner{"job": {Schedule: c.learned, last: scheduleSample{at: givenAt}}}
		w.overrides.byGroup = map[string]ledger.Override{"job": {Period: day, At: givenAt}}
		if got := time.Duration(w.groups.scheduleOf("job").RunPauseSeconds) * time.Second; got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
