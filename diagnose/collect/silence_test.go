package collect

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func (tr *traffic) closeOffsetsTopic() {
	tr.Server.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: cluster.OffsetsTopic, Err: kerr.TopicAuthorizationFailed, Count: -1})
}

func TestSilentBrokerIsNotWaitedForAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newTraffic(t)
		r, a := tr.runner(nil, tr.watch(watch.Config{})), tr.start(tr.nameOn(0))
		ask := diagnose.Request{Target: diagnose.Target{Group: a.group}}
		tr.run(3 * time.Minute)
		tr.SetRoute(2, kafkatest.RouteHangs)
		tr.run(time.Minute)
		start := time.Now()
		e := tr.collect(r, ask)
		if took := time.Since(start); took >= 4*time.Second || len(e.Basics.Silent) != 1 || e.Basics.Silent[0].Status != diagnose.StatusTimeout {
			t.Errorf("after %s these are silent: %+v", took, e.Basics.Silent)
		}
		tr.SetRoute(2, "")
		if e := tr.collect(r, ask); len(e.Basics.Silent) > 0 || !e.Groups[0].LagReading.OK() {
			t.Errorf("it is back before the watcher knows: silent %+v, lag %+v", e.Basics.Silent, e.Groups[0].LagReading)
		}
	})
}

// Each phase puts the trouble elsewhere between two samples of the lag.
func TestSamplesDateTroubleWithinARound(t *testing.T) {
	phases := []time.Duration{5 * time.Second, 25 * time.Second, 45 * time.Second}
	for _, phase := range phases[:sample.Size(len(phases), 1)] {
		t.Run(phase.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tr := newTraffic(t)
				tr.closeOffsetsTopic()
				w := tr.watch(watch.Config{})
				r, hung, left := tr.runner(nil, w), tr.start(tr.nameOn(0)), tr.start(tr.nameOn(1))
				tr.run(4*time.Minute + phase)
				tr.SetRoute(2, kafkatest.RouteHangs)
				cutAt := time.Now()
				tr.run(time.Minute)
				hung.hung = true
				tr.leave(left)
				stoppedAt := time.Now()
				for range 6 {
					tr.run(20 * time.Second)
					if f := tr.diagnose(r, hung.group).Primary(); f.Class == diagnose.LagStableGroup {
						t.Errorf("%s after the hang: %s", time.Since(stoppedAt), f.Headline)
					}
				}
				for _, a := range tr.apps {
					for _, h := range tr.diagnose(r, a.group).Health {
						if h.Subject == "group "+a.group && (len(h.Signs) == 0 || h.Signs[0].Since.Sub(stoppedAt).Abs() > 20*time.Second) {
							t.Errorf("%s stopped at %s: %+v", a.group, stoppedAt, h.Signs)
						}
					}
				}
				unseen := w.Coverage().Groups.Unseen
				if len(unseen) != 2 || unseen[0].Reason != diagnose.GapPartitions || unseen[0].Since.Sub(cutAt).Abs() > 10*time.Second {
					t.Errorf("broker 2 is silent since %s: %+v", cutAt, unseen)
				}
			})
		})
	}
}

// Brokers list every group to whoever may describe the cluster, so only a full round meets the ACL.
func TestForbiddenGroupIsUnseenSinceItsLastDescription(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newTraffic(t)
		tr.start(tr.nameOn(0))
		w := tr.watch(watch.Config{})
		tr.run(2*time.Minute + 5*time.Second)
		tr.Server.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeGroups}, Err: kerr.GroupAuthorizationFailed, Count: -1})
		deniedAt := time.Now()
		tr.run(90 * time.Second)
		if unseen := w.Coverage().Groups.Unseen; len(unseen) != 1 || unseen[0].Reason != diagnose.GapForbidden || deniedAt.Sub(unseen[0].Since).Abs() > 10*time.Second {
			t.Errorf("it is denied since %s: %+v", deniedAt, unseen)
		}
	})
}
