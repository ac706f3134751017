package collect

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAGroupQuestionListsNoGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(2, "t"))
		log := f.CreateOffsetsLog(2)
		for _, g := range []string{"orders", "neighbour"} {
			log.Record(g, time.Now(), 1, "a", "b")
			log.Record(g, time.Now(), 2, "a")
		}
		f.Member("orders", "t")
		f.WaitStable("orders", 1)
		f.Calls.Reset()
		e := f.runner(nil, nil).Collect(f.Ctx(), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
		if n := f.Calls.To(0, kmsg.ListGroups); n > 0 || !e.Groups[0].OK() || len(e.Departures.Losses) != 2 {
			t.Errorf("%d ListGroups requests, group %+v, departures %+v", n, e.Groups[0].Reading, e.Departures)
		}
	})
}
