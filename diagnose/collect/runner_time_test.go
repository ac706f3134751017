package collect

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

func TestCollectThePast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := busy(t)
		w := f.watch(watch.Config{})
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
	})
}

// stoppedSince is a cluster whose group had a consumer and a lag of 11 at the moment that is returned.
func stoppedSince(t *testing.T) (f *fakeKafka, log *kafkatest.OffsetsLog, then time.Time) {
	t.Helper()
	f = newFake(t, 3, kfake.SeedTopics(2, "t"))
	log = f.CreateOffsetsLog(6)
	f.Produce("t", 2, 10)
	f.Commit("orders", "t", 2, 3)

	start := time.Now()
	log.Record("orders", start.Add(-time.Hour), 4, "a")
	log.Commits("orders", start, start.Add(time.Second), 6) // offsets 4 and 5

	time.Sleep(time.Minute)
	then = time.Now()
	time.Sleep(time.Minute)
	return f, log, then
}

func TestThePastHasTheMembersAndTheLagOfThen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, log, then := stoppedSince(t)
		log.Record("orders", time.Now(), 5)
		f.Produce("t", 2, 500)
		time.Sleep(5 * time.Minute)

		ask := func(at time.Time) diagnose.Finding {
			e := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: "orders"}, At: at})
			return rules.Classify(e, diagnose.DefaultLimits()).Primary()
		}

		before := ask(then)
		if before.Urgency != diagnose.UrgencyUnknown || !strings.Contains(before.Summary, "had 1 member. Lag was 11,") {
			t.Errorf("while it had a consumer: %s (%s). %s", before.Headline, before.Urgency, before.Summary)
		}

		after := ask(time.Now().Add(-time.Minute))
		if after.Urgency != diagnose.ActNow || after.Impact.Lag != 1011 {
			t.Errorf("afterwards: %s, lag %d. %s", after.Headline, after.Impact.Lag, after.Summary)
		}
	})
}

func TestWhatHappensLaterChangesNoAnswerAboutThePast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, log, then := stoppedSince(t)

		askAll := func() (answers []diagnose.Diagnosis) {
			for _, target := range []diagnose.Target{{Group: "orders"}, {Topic: "t"}, {Broker: new(int32(1))}, {}} {
				req := diagnose.NewRequest(target, 0)
				req.At = then
				answers = append(answers, rules.Classify(f.collect(f.runner(nil, nil), req), diagnose.DefaultLimits()))
			}
			return answers
		}
		first := askAll()

		log.Record("orders", time.Now(), 5)
		f.Produce("t", 2, 500)
		f.Commit("newcomer", "t", 2, 1)
		f.Member("orders", "t")
		f.WaitStable("orders", 1)
		f.SetQuota("client-a", 1)
		f.SetRetention("t", "3600000")
		time.Sleep(5 * time.Minute)

		for i, second := range askAll() {
			if !reflect.DeepEqual(first[i].Findings, second.Findings) || !reflect.DeepEqual(first[i].Health, second.Health) {
				t.Errorf("%+v: first\n%+v\nthen\n%+v", second.Target, first[i].Findings, second.Findings)
			}
			if slices.ContainsFunc(second.Health, diagnose.Health.Healthy) || second.Primary().Urgency != diagnose.UrgencyUnknown {
				t.Errorf("%+v: health that nothing measured: %+v", second.Target, second.Health)
			}
			if second.BlindSpots[0].Reading != string(diagnose.NeedAdmin) {
				t.Errorf("%+v: blind spots %+v", second.Target, second.BlindSpots)
			}
		}
	})
}

func TestAnOutageNowIsNoneOfThePast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, _, then := stoppedSince(t)
		f.Server.Close()

		e := f.collect(f.runner(&fakeMetrics{}, nil), diagnose.Request{At: then})
		for _, finding := range rules.Classify(e, diagnose.DefaultLimits()).Findings {
			if finding.Class != diagnose.Undecided {
				t.Errorf("found %s: %s", finding.Class, finding.Headline)
			}
		}
	})
}
