package offsetstopic

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

func TestScanFindsTheWorstGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2)
		log := f.CreateOffsetsLog(8)
		now := time.Now()
		ago := func(d time.Duration) time.Time { return now.Add(-d) }
		log.Record("calm", ago(2*time.Hour), 3, "a", "b")
		log.Record("hurt", ago(2*time.Hour), 3, "a", "b")
		log.Record("worse", ago(2*time.Hour), 3, "a", "b", "c")
		log.Record("grew", ago(2*time.Hour), 3, "a")
		for _, g := range []string{"calm", "hurt", "worse", "grew"} {
			log.Commits(g, ago(100*time.Minute), ago(12*time.Minute), 40)
		}
		log.Record("hurt", ago(5*time.Minute), 4, "a")
		log.Record("worse", ago(4*time.Minute), 4, "a")
		log.Record("grew", ago(3*time.Minute), 4, "a", "b")
		log.Record("unclear", ago(2*time.Minute), 9, "a")
		topo := f.Topology()
		sp := Span{ago(10 * time.Minute), now}

		all := f.scan(sp)
		want := []Suspect{{"worse", 2, false}, {"hurt", 1, false}, {"unclear", 0, true}}
		if !all.Reading.OK() || !slices.Equal(all.Suspects, want) {
			t.Errorf("suspects %+v (%+v), want %+v", all.Suspects, all.Reading, want)
		}
		for _, b := range []int32{0, 1} {
			one := f.scan(sp, b)
			for _, s := range one.Suspects {
				if _, leader, _ := cluster.FindOffsetsPartition(topo, s.Group); leader != b {
					t.Errorf("%s is on broker %d, not %d", s.Group, leader, b)
				}
			}
		}
		f.Server.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: cluster.OffsetsTopic, Err: kerr.TopicAuthorizationFailed, Count: -1})
		if no := f.scan(sp); no.Reading.Status != diagnose.StatusForbidden || no.Reading.Hint == "" {
			t.Errorf("refused: %+v", no.Reading)
		}
	})
}

func TestScanOfUndecodedRecordsIsPartial(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		f.CreateOffsetsLog(2).Write("orders", time.Now(), []byte("\x00\x02\x00\x06orders"), []byte{0, 3, 1})
		if s := f.scan(Span{time.Now().Add(-time.Minute), time.Now()}); s.Reading.Status != diagnose.StatusPartial {
			t.Errorf("%+v", s.Reading)
		}
	})
}
