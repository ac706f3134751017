package collect

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestSurveyReadsOnlyGroupsThatStandOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(2, "t"))
		f.CreateOffsetsLog(4)
		f.Produce("t", 2, 10)
		for group, at := range map[string]int64{"level": 10, "marker": 9, "late": 2, "tmp/late": 2} {
			f.Commit(group, "t", 2, at)
		}
		time.Sleep(5 * time.Minute)
		r := f.runner(nil, nil)
		r.SetPolicies(watch.GroupPolicies{{Match: "tmp*", Ignore: true}, {Match: "*", MaxLag: time.Hour}})
		e := f.collect(r, diagnose.Request{Scan: true})
		if e.Survey != (diagnose.Survey{Groups: 3}) || len(e.Groups) != 1 {
			t.Fatalf("survey %+v with %d groups", e.Survey, len(e.Groups))
		}
		if g := e.Groups[0]; g.ID != "late" || g.MaxLagSeconds != 3600 || !g.Progress.OK() {
			t.Errorf("group %+v", g)
		}
		if want := []diagnose.GroupLag{{Group: "marker", Lag: 2}}; !slices.Equal(e.OtherLags, want) {
			t.Errorf("the other lags are %+v, want %+v", e.OtherLags, want)
		}
	})
}

func TestArrivalDoesNotRestOnTimestamps(t *testing.T) {
	shifts := []time.Duration{-time.Hour, -90 * time.Second, 0, time.Hour}
	for _, shift := range shifts[:sample.Size(len(shifts), 1)] {
		synctest.Test(t, func(t *testing.T) {
			f := newFake(t, 1, kfake.SeedTopics(1, "t"))
			f.CreateOffsetsLog(1)
			f.Commit("orders", "t", 1, 0)
			f.Member("orders", "t", kgo.DisableAutoCommit())
			f.WaitStable("orders", 1)
			reg := prometheus.NewRegistry()
			w, producer, done := f.watch(watch.Config{Registerer: reg}), f.NewKgo(), make(chan struct{})
			go func() {
				defer close(done)
				for range 200 {
					producer.Produce(f.Ctx(), &kgo.Record{Topic: "t", Timestamp: time.Now().Add(shift)}, nil)
					time.Sleep(time.Second)
				}
			}()
			time.Sleep(190*time.Second + 500*time.Millisecond)
			ask := diagnose.Request{Target: diagnose.Target{Group: "orders"}}
			if p := f.collect(f.runner(nil, nil), ask).Groups[0].Progress.Partitions[0]; p.Misdated != (shift != 0) || shift != 0 && p.Recheck.Written != 3 {
				t.Errorf("timestamps shifted by %s: %+v", shift, p)
			}
			if p := f.collect(f.runner(nil, w), ask).Groups[0].Progress.Partitions[0]; !p.EndsObserved || p.Recheck.Span() != 0 || p.Ends[2].V-p.Ends[1].V != 60 {
				t.Errorf("timestamps shifted by %s, watched: %+v", shift, p)
			}
			<-done
			time.Sleep(time.Minute)
			unhealthy, _ := testutil.GatherAndCount(reg, "kafka_oncall_group_unwell")
			if got := w.Suspects().Groups; unhealthy != 1 || len(got) != 1 || got[0].Sign != diagnose.SignStalled {
				t.Errorf("timestamps shifted by %s: %d groups are unwell, and the watcher suspects %+v", shift, unhealthy, got)
			}
		})
	}
}

func TestLagAlertWithoutGroupSurveysAll(t *testing.T) {
	r := &Runner{cfg: RunnerConfig{Now: time.Now}}
	for expression, want := range map[string]bool{"sum(kafka_consumergroup_lag) > 9": true, "kafka_server_replicafetchermanager_maxlag > 9": false} {
		c := r.newCollection(diagnose.Request{Trigger: &diagnose.Trigger{Expression: expression}})
		if c.sweep.Sweep = new(sweep.Sweep); c.surveys() != want {
			t.Errorf("%s: surveys is %v", expression, !want)
		}
	}
}
