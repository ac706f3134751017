package collect

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func blamesBrokers(d diagnose.Diagnosis) bool {
	return slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class.Is(diagnose.CutsOffClients) })
}

// forEachRoute runs a test for each way in which a route breaks, in a command and in a server.
func forEachRoute(t *testing.T, test func(t *testing.T, tr *traffic, r *Runner, broken kafkatest.Route)) {
	for _, broken := range []kafkatest.Route{kafkatest.RouteRefuses, kafkatest.RouteDrops, kafkatest.RouteHangs} {
		for _, watched := range []bool{false, true} {
			if testing.Short() && (broken != kafkatest.RouteHangs || !watched) { // that one has the most goroutines
				continue
			}
			t.Run(fmt.Sprintf("%s, watched %v", broken, watched), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					tr := newTraffic(t)
					var w *watch.Watcher
					if watched {
						w = tr.watch(watch.Config{})
					}
					test(t, tr, tr.runner(nil, w), broken)
				})
			})
		}
	}
}

// While commits advance on a partition that a silent broker leads, nothing is put down to it.
func TestOnlyTheBotIsCutOff(t *testing.T) {
	sample.SkipLong(t)
	forEachRoute(t, func(t *testing.T, tr *traffic, r *Runner, broken kafkatest.Route) {
		tr.start(tr.nameOn(0))
		tr.start(tr.nameOn(2))
		hung, stuck := tr.start(tr.nameOn(1)), tr.start(tr.nameOn(0))
		tr.run(3 * time.Minute)
		hung.hung, stuck.stuck[1] = true, true
		tr.run(3 * time.Minute)
		causes := map[string]diagnose.Class{hung.group: diagnose.SlowBatch, stuck.group: diagnose.StuckPartition}
		tr.SetRoute(2, broken)
		for _, after := range []time.Duration{0, 2 * time.Minute} {
			tr.run(after)
			for _, a := range tr.apps {
				tr.run(trafficStep)
				d := tr.diagnose(r, a.group)
				f := d.Primary()
				says := "I can't reach broker 2, others can."
				if after == 0 { // so far, a killed broker looks the same
					says = "I can't reach broker 2"
				}
				right := f.Urgency == diagnose.UrgencyUnknown && strings.Contains(f.Now, says)
				if cause, ill := causes[a.group]; ill {
					right = f.Class == cause && f.Urgency == diagnose.ActNow
				}
				if !right || blamesBrokers(d) {
					t.Errorf("%s with the cause %q: %+v", a.group, causes[a.group], d.Findings)
				}
			}
		}
		hung.hung, stuck.stuck[1] = false, false
		tr.run(3 * time.Minute)
		d := tr.diagnose(r, "")
		if f := d.Primary(); f.Headline != "I can't reach broker 2, others can" || f.Urgency != diagnose.CanWait || blamesBrokers(d) {
			t.Errorf("the cluster: %+v", d.Findings)
		}
	})
}

// The cluster lists a killed broker for some seconds, in which consumers commit what they had fetched from it.
func TestCommitsAfterAKillAreNoReading(t *testing.T) {
	forEachRoute(t, func(t *testing.T, tr *traffic, r *Runner, broken kafkatest.Route) {
		consumer := tr.start(tr.nameOn(0))
		tr.run(time.Minute)
		tr.SetRoute(2, broken)

		// It commits records from its buffer, and then the same offset again.
		for _, isDrained := range []bool{false, false, true} {
			consumer.stuck[2] = isDrained
			tr.run(trafficStep)

			findings := tr.diagnose(r, "").Findings
			if len(findings) == 0 || !strings.Contains(strings.ToLower(findings[0].Headline), "broker 2") {
				t.Errorf("the broker isn't named: %+v", findings)
			}
			for _, finding := range findings {
				text := finding.Headline + finding.Summary
				if strings.Contains(text, "others can") || strings.Contains(text, "go on reading") {
					t.Errorf("of a killed broker: %s", text)
				}
			}
		}
	})
}

// The ISR stays whole when the listener for clients breaks, and consumers go on committing the same offsets.
func TestBrokenClientListenerIsAnOutage(t *testing.T) {
	forEachRoute(t, func(t *testing.T, tr *traffic, r *Runner, broken kafkatest.Route) {
		a := tr.start(tr.nameOn(0))
		tr.run(3 * time.Minute)
		tr.SetRoute(2, broken)
		a.stuck[2] = true
		tr.run(25 * time.Second)
		want := diagnose.AdvertisedAddress
		if broken == kafkatest.RouteHangs {
			want = diagnose.BrokerUnresponsive
		}
		for _, group := range []string{"", a.group} {
			if f := tr.diagnose(r, group).Primary(); f.Class != want || f.Urgency != diagnose.ActNow {
				t.Errorf("about %q: %s, %s: %s", group, f.Class, f.Urgency, f.Headline)
			}
			tr.run(trafficStep)
		}
	})
}

// Without the offsets topic, OffsetFetch tells the bot's own trouble from an outage, and when the one becomes the other.
func TestCutOffWithoutTheOffsetsTopic(t *testing.T) {
	sample.SkipLong(t)
	forEachRoute(t, func(t *testing.T, tr *traffic, r *Runner, broken kafkatest.Route) {
		a, hung := tr.start(tr.nameOn(0)), tr.start(tr.nameOn(1))
		tr.Server.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: cluster.OffsetsTopic, Err: kerr.TopicAuthorizationFailed, Count: -1})
		tr.run(3 * time.Minute)
		tr.SetRoute(2, broken)
		ask := func(group string) diagnose.Diagnosis {
			var consumer sync.WaitGroup
			defer consumer.Wait()
			consumer.Go(func() { tr.run(3 * trafficStep) })
			return tr.diagnose(r, group)
		}
		hung.hung = true
		tr.run(20 * time.Second) // a server's first diagnoses have too little time left to wait for a commit
		if d := ask(hung.group); blamesBrokers(d) {
			t.Errorf("a group that doesn't commit itself: %+v", d.Findings)
		}
		for range 2 { // the first commits may be of records that were fetched before the silence
			if d := ask(""); blamesBrokers(d) {
				t.Errorf("early in the silence: %+v", d.Findings)
			}
		}
		for _, group := range []string{"", a.group} {
			if d := ask(group); blamesBrokers(d) || !strings.Contains(d.Primary().Headline+d.Primary().Summary, "I can't reach broker 2, others can") {
				t.Errorf("about %q: %+v", group, d.Findings)
			}
		}
		a.stuck[2] = true
		ask("")
		tr.run(30 * time.Second)
		if d := ask(""); !blamesBrokers(d) || d.Primary().Urgency != diagnose.ActNow {
			t.Errorf("once nobody reads from the broker: %+v", d.Findings)
		}
	})
}

func TestSlowLogDirsHoldUpNothingElse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newTraffic(t)
		a := tr.start(tr.nameOn(0))
		tr.run(3 * time.Minute)
		for id := range int32(trafficBrokers) {
			tr.Silence(id, kmsg.DescribeLogDirs)
		}
		r := tr.runner(nil, nil)
		for _, group := range []string{"", a.group, ""} {
			tr.run(trafficStep)
			e := tr.collect(r, diagnose.Request{Target: diagnose.Target{Group: group}})
			if b := e.Basics; b.DisksReading.Status != diagnose.StatusTimeout || len(b.Silent) > 0 || !e.GroupsReading.OK() || !e.Cluster.OK() || b.Controllers.Status == diagnose.StatusTimeout {
				t.Errorf("about %q: groups %+v, cluster %+v, basics %+v", group, e.GroupsReading, e.Cluster, b)
			}
		}
	})
}

// A connection that a firewall has forgotten is no silent broker.
func TestSilenceIsConfirmedOnANewConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2)
		r := f.runner(nil, nil)
		f.collect(r, diagnose.Request{})
		f.SetRoute(1, kafkatest.RouteHangs)
		mend := time.AfterFunc(2*time.Second, func() { f.SetRoute(1, "") })
		defer mend.Stop()
		e := f.collect(r, diagnose.Request{})
		if !readkafka.IsSilence(e.Brokers[1].Slots.Reading) || e.GroupsReading.OK() || len(e.Basics.Silent) > 0 {
			t.Errorf("settings %+v, groups %+v, silent %+v", e.Brokers[1].Slots, e.GroupsReading, e.Basics.Silent)
		}
	})
}
