package watch

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

func TestTheConfigurationWinsOverLessons(t *testing.T) {
	now := time.Date(2026, 12, 18, 12, 0, 0, 0, time.UTC)
	w := newIdleWatcher(t, Config{Cluster: "prod", Groups: GroupPolicies{{Match: "sink-*", MaxLag: time.Hour}}, Now: func() time.Time { return now }})
	ignore := func(cluster, group string) ledger.Lesson {
		return ledger.Lesson{Cluster: cluster, Group: group, At: now, Until: now.Add(time.Hour)}
	}
	all := []ledger.Lesson{ignore("prod", "sink-s3"), ignore("prod", "orders"), ignore("test", "mail")}
	if changed := w.SetLessons(all); !slices.Equal(changed, []string{"orders"}) || w.overrides.isIgnored("sink-s3", now) || !w.overrides.isIgnored("orders", now) {
		t.Errorf("changed: %q", changed)
	}
	if changed := w.SetLessons(all); changed != nil {
		t.Errorf("the same lessons change %q", changed)
	}
	policies := w.overrides.groups
	if w.SetPolicies(nil, nil); !w.IsIgnored("sink-s3") {
		t.Error("the lesson doesn't count once its policy is gone")
	}
	if w.SetPolicies(policies, nil); w.IsIgnored("sink-s3") {
		t.Error("the lesson wins over a new policy")
	}
	if changed := w.SetLessons(nil); !slices.Equal(changed, []string{"orders"}) || w.overrides.isIgnored("orders", now) {
		t.Errorf("undoing changes %q", changed)
	}
}

func TestATaughtPeriodExcusesNoLaterRunThatFellShort(t *testing.T) {
	const day = 24 * time.Hour
	taught := time.Date(2026, 12, 15, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		learned ledger.Habit
		want    time.Duration
	}{
		"nothing is learned":     {ledger.Habit{}, day},
		"it fell short before":   {ledger.Habit{Failed: true, IdleSince: taught.Add(-time.Hour)}, day},
		"it fell short since":    {ledger.Habit{Failed: true, IdleSince: taught.Add(time.Hour)}, 0},
		"it rests for a weekend": {ledger.Habit{Runs: ledger.Rhythm{Usual: day}, IdleSince: taught.Add(3 * day), Weekdays: 0b0111110}, 3 * day},
	} {
		w := newIdleWatcher(t, Config{})
		w.groups.habits = map[string]*habitLearner{"job": {Habit: c.learned}}
		w.overrides.lessons = map[string]ledger.Lesson{"job": {Period: day, At: taught}}
		if got := time.Duration(w.groups.habitOf("job").RunPauseSeconds) * time.Second; got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
