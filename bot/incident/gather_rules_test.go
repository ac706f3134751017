package incident

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestWhichKindsOnlyGather(t *testing.T) {
	for kind, want := range map[Kind]bool{"unknown_cluster": true, "rest": true, "earlier": true, "self": true, "test": true, KindLag: false, KindOther: false} {
		if got := NewGathering("a", "ops", kind).Gathers(); got != want {
			t.Errorf("%s gathers: %t", kind, got)
		}
	}
}

func TestGatheringTakesItsChannelsAlertsForAnHour(t *testing.T) {
	var s State
	runJoinRows(t, func() { s = NewGathering("a", "ops", KindRest); s.Opened = at(1 - time.Hour) }, func() any {
		return joinID(joinIndex(s).Gathering("ops", KindRest, start))
	}, []joinRow{
		{"within the hour", nil, "a"},
		{"after it", func() { s.Opened = at(-time.Hour) }, "none"},
		{"another kind", func() { s.Kind = KindSelf }, "none"},
		{"another channel", func() { s.Subjects[0].Name = "dev" }, "none"},
	})
}

func TestWhichThreadsCountAndWhichEndedFirst(t *testing.T) {
	var s, o State
	runJoinRows(t, func() {
		s, o = joinCard("a", joinOrders, diagnose.SlowBatch), joinCard("b", joinBilling, diagnose.SlowBatch)
		joinEnd(&s)
		joinEnd(&o)
	}, func() any {
		b := joinIndex(s, o)
		open, young := b.Threads(start)
		return fmt.Sprintf("%d open, %d young, %s ended", open, young, joinID(b.Ended()))
	}, []joinRow{
		{"two that ended at once", nil, "2 open, 0 young, a ended"},
		{"one opened later", func() { s.Opened = at(1) }, "2 open, 1 young, a ended"},
		{"one ended later", func() { s.Ended = at(1) }, "2 open, 0 young, b ended"},
		{"one fires", func() { s.Phase = Firing }, "2 open, 0 young, b ended"},
		{"both fire", func() { s.Phase, o.Phase = Firing, Firing }, "2 open, 0 young, none ended"},
		{"one gathers", func() { s.Kind, s.Opened = KindRest, at(1) }, "1 open, 0 young, b ended"},
	})
}
