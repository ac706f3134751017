//go:build postgres

package bot_test

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func awaitOpenChangeLog(t *testing.T, c bottest.Chronicler) {
	t.Helper()
	awaitValue(t, time.Tick(10*time.Millisecond), func(time.Time) bool { return c.ChangeLog.IsOpen() })
}

func TestTheStandbyTakesTheChangeLogOver(t *testing.T) {
	rig, words := newPostgresRig(t)
	start := func() (*bot.Server, bottest.Chronicler) {
		c := bottest.NewChronicler(rig.Oracle)
		s, err := bot.New(rig.Config, bot.Deps{Collector: c, Poster: rig.Slack, Responder: rig.Slack, Playbooks: words})
		if err == nil {
			err = s.Start(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		return s, c
	}
	leader, first := start()
	awaitOpenChangeLog(t, first)
	standby, second := start()
	defer standby.Stop(t.Context())
	began := first.ReadTopics(map[string]int{"orders": 3, "payments": 1})
	second.ReadTopics(map[string]int{"orders": 3})
	last := first.ReadTopics(map[string]int{"orders": 4, "payments": 1})
	if err := leader.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	awaitOpenChangeLog(t, second)
	found := second.ReadTopics(map[string]int{"orders": 6, "payments": 1})
	wantChanges(t, standby, partitionsAdded("3", "4", began, last), partitionsAdded("4", "6", last, found))
}
