package collect

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

var clockErrors = []time.Duration{2 * time.Minute, 0, -2 * time.Minute}

// Whatever the bot's clock says, a restart is no outage, and a stop is one after 2 minutes.
func TestAgesDoNotDependOnTheBotsClock(t *testing.T) {
	for _, botAhead := range clockErrors[:sample.Size(len(clockErrors), 1)] {
		t.Run(fmt.Sprint(botAhead), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				now := func() time.Time { return time.Now().Add(botAhead) }
				tr := newTraffic(t)
				a := tr.start("billing")
				r := NewRunner(RunnerConfig{Cluster: "c1", Kafka: tr.k, Watcher: tr.watch(watch.Config{Now: now}), Now: now}, kafkatest.Quiet())
				expect := func(when string, urgent bool) {
					t.Helper()
					if f := tr.diagnose(r, a.group).Primary(); (f.Urgency == diagnose.ActNow) != urgent {
						t.Errorf("%s: %s: %s", when, f.Urgency, f.Headline)
					}
				}
				tr.run(4 * time.Minute)
				expect("healthy", false)
				tr.leave(a)
				tr.run(15 * time.Second)
				expect("in a restart", false)
				tr.join(a)
				tr.run(3 * time.Minute)
				a.hung = true // nobody commits any more
				stopped := now()
				tr.run(100 * time.Second)
				expect("100 s after the stop", false)
				tr.run(35 * time.Second)
				expect("135 s after the stop", true)
				tr.run(5 * time.Minute)
				g := tr.collect(r, diagnose.Request{Target: diagnose.Target{Group: a.group}}).Groups[0]
				if ahead := time.Duration(g.Progress.BrokersAheadSeconds) * time.Second; (ahead + botAhead).Abs() > 5*time.Second {
					t.Errorf("the brokers are said to be %s ahead", ahead)
				}
				p, last := g.Progress.Partitions[0], g.History.Records[len(g.History.Records)-1]
				if p.Still.Sub(stopped).Abs() > 5*time.Second || p.Oldest.Sub(stopped).Abs() > 30*time.Second || !last.StateAt.Equal(last.At) {
					t.Errorf("stopped at %v: %+v, last record %+v", stopped, p, last)
				}
			})
		})
	}
}

func TestAccessMeasuresTheClocks(t *testing.T) {
	for _, botAhead := range clockErrors[:sample.Size(len(clockErrors), 1)] {
		for _, commits := range []bool{true, false} {
			synctest.Test(t, func(t *testing.T) {
				tr := newTraffic(t)
				a := tr.start("billing")
				tr.run(time.Minute)
				a.hung = !commits
				tr.run(5 * time.Minute)
				var wg source.Group
				wg.Go(func() { tr.run(10 * time.Second) })
				got := NewRunner(RunnerConfig{Kafka: tr.k, Now: func() time.Time { return time.Now().Add(botAhead) }}, kafkatest.Quiet()).Access(t.Context()).Ahead
				wg.Wait()
				if commits && (got+botAhead).Abs() > time.Second || !commits && got != 0 {
					t.Errorf("the bot is %s ahead, commits %v: the brokers are found %s ahead", botAhead, commits, got)
				}
			})
		}
	}
}
