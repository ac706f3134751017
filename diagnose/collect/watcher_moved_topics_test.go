package collect

import (
	"cmp"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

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
				watcher := f.watch(WatcherConfig{})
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
