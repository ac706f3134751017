package collect

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestCollectThePast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := busy(t)
		w := f.watch(WatcherConfig{})
		victim := f.Member("orders", "t")
		f.WaitStable("orders", 2)
		time.Sleep(5 * time.Minute)
		then := time.Now()
		time.Sleep(5 * time.Minute)
		victim.Close()
		time.Sleep(2 * time.Minute)

		req := diagnose.Request{Target: diagnose.Target{Group: "orders"}, At: then}
		e := f.collect(f.runner(nil, w), req)
		g := e.Groups[0]
		if !e.At.Equal(then) || len(e.Watcher.Losses) != 0 {
			t.Errorf("evidence of %s, want %s; losses %+v", e.At, then, e.Watcher.Losses)
		}
		if last := g.Snapshots[len(g.Snapshots)-1]; len(last.Members) != 2 || last.Until.After(then) || !g.OK() {
			t.Errorf("%+v: last snapshot %+v, want the two members of then", g.Reading, last)
		}
		if n := len(g.Lag); n == 0 || g.Lag[n-1].At.After(then) || !g.LagReading.OK() {
			t.Errorf("lag %+v %+v", g.LagReading, g.Lag)
		}
		e = f.collect(f.runner(nil, nil), req)
		g = e.Groups[0]
		if g.Status != diagnose.StatusPartial || g.Error != presentOnly || g.LagReading.Status != diagnose.StatusUnsupported || len(g.Lag) != 0 {
			t.Errorf("without a watcher: %+v, lag %+v", g.Reading, g.LagReading)
		}
		if e.GroupsReading.Status != diagnose.StatusPartial || e.GroupsReading.Error != presentOnly {
			t.Errorf("groups %+v", e.GroupsReading)
		}
	})
}
