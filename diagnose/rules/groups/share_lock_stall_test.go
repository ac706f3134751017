package groups_test

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// Only samples show a share group's progress. Their interval is no schedule of the group, and their average no pace.
func TestShareGroupHasStoppedOrIsSlow(t *testing.T) {
	const unseen = -1
	for _, tc := range []struct {
		name string
		// done is how many records it had finished at each minute, of 900 a minute.
		done          []int64
		slow, stopped bool
	}{
		{"stopped for a minute", []int64{0, 900, 1800, 2700, 3200, 3215, 3215}, false, false},
		{"stopped for two minutes", []int64{0, 900, 1800, 2700, 3200, 3215, 3215, 3215}, false, true},
		{"fell behind unseen", []int64{0, 900, 1800, 2700, unseen, unseen, unseen, 3215}, false, false},
		{"slow", []int64{0, 900, 1800, 2000, 2200, 2400, 2600, 2800}, true, false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			at := time.Date(2026, 12, 18, 12, 0, 0, 0, time.UTC)
			began, ok := at.Add(-time.Duration(len(tc.done)-1)*time.Minute), diagnose.Reading{Status: diagnose.StatusOK, AsOf: at}
			g := diagnose.Group{Reading: ok, ID: "mail", Protocol: "share", Coordinator: 1, LagReading: ok, Snapshots: []diagnose.GroupSnapshot{
				{At: began, Until: at, State: "Stable", Members: []diagnose.Member{{ID: "a", ClientID: "mail-1"}}},
			}}
			for i, done := range tc.done {
				if end := 1000 + 900*int64(i); done != unseen {
					g.Lag = append(g.Lag, diagnose.LagPoint{At: began.Add(time.Duration(i) * time.Minute), Total: end - 1000 - done, EndTotal: end, CommittedTotal: 1000 + done})
				}
			}
			e := diagnose.Evidence{At: at, WindowSeconds: 600, Target: diagnose.Target{Group: g.ID}, GroupsReading: ok, Groups: []diagnose.Group{g}}
			f := rules.Classify(e, diagnose.DefaultLimits()).Primary()
			if (f.Class == diagnose.LagStableGroup) != tc.slow || (f.Urgency == diagnose.ActNow) != tc.stopped {
				t.Errorf("%s, %s: %s", f.Class, f.Urgency, f.Headline)
			}
		})
	}
}
