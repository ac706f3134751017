package collect

import (
	"cmp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

func TestTopicsThatAreNamedAfterAGroupsOwnAreRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "dc1.pay", "dc1.pay-retry-5000", "dc1.pay-dlt", "dc1.pay-archive", "dc1.checkpoints.internal"))
		f.CreateOffsetsLog(4)
		f.Produce("dc1.pay", 1, 10)
		f.Produce("dc1.pay-retry-5000", 1, 3)
		f.Commit("billing", "dc1.pay", 1, 10)
		f.Commit("billing-retry-5000", "dc1.pay-retry-5000", 1, 3)
		time.Sleep(10 * time.Minute)
		f.Produce("dc1.pay", 1, 30)
		f.Produce("dc1.pay-retry-5000", 1, 29)
		want := []diagnose.Diversion{
			{Topic: "dc1.pay-dlt", Source: "dc1.pay", SourceRecords: 30, Seconds: 120},
			{Topic: "dc1.pay-retry-5000", Source: "dc1.pay", Records: 29, SourceRecords: 30, Seconds: 120, Own: true},
		}
		for _, target := range []diagnose.Target{{Group: "billing"}, {Topic: "dc1.pay"}} {
			g := f.collect(f.runner(nil, nil), diagnose.Request{Target: target}).Sorted().Groups[0]
			if !slices.Equal(g.Diversions, want) || !g.Progress.Topics[0].Mirrored || !g.Progress.BesideMirror {
				t.Errorf("%+v: diversions %+v (%+v), topics %+v", target, g.Diversions, g.DiversionsReading, g.Progress.Topics)
			}
		}
	})
}

func TestATopicMovesOnlyToANewGroupThatTakesItOver(t *testing.T) {
	for name, c := range map[string]struct {
		group, topic string
		clientID     string
		isOlder      bool
		want         string
	}{
		"a group of its own":          {group: "mail", topic: "letters", want: "mail"},
		"a new group on other topics": {group: "mail", topic: "orders"},
		"a group that read it before": {group: "audit", topic: "letters", isOlder: true},
		"a console consumer":          {group: "console-consumer-4711", topic: "letters", clientID: "console-consumer"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, 1, kfake.SeedTopics(1, "orders", "letters"))
				f.CreateOffsetsLog(1)
				f.Produce("orders", 1, 10)
				f.Produce("letters", 1, 10)
				f.Commit("shared", "letters", 1, 5)

				startOther := func() {
					f.Commit(c.group, c.topic, 1, 5)
					f.Member(c.group, c.topic, kgo.ClientID(cmp.Or(c.clientID, "service")))
				}
				if c.isOlder {
					startOther()
				}

				f.Member("shared", "orders")
				secondService := f.Member("shared", "letters")
				f.WaitStable("shared", 2)
				watcher := f.watch(watch.Config{})
				time.Sleep(2 * time.Minute)

				secondService.Close()
				if !c.isOlder {
					startOther()
				}
				time.Sleep(2 * time.Minute)

				evidence := f.collect(f.runner(nil, watcher), diagnose.Request{Target: diagnose.Target{Group: "shared"}})
				if got := timeline.FindTopic(&evidence.Groups[0], "letters").MovedTo; got != c.want {
					t.Errorf("the topic has moved to %q, want %q", got, c.want)
				}
			})
		})
	}
}
