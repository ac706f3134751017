//go:build postgres

package bot

import (
	"testing"
	"time"
)

func awaitOpenJournal(t *testing.T, c chronicler) {
	t.Helper()
	awaitValue(t, time.Tick(10*time.Millisecond), func(time.Time) bool { return c.journal.IsOpen() })
}

func TestTheStandbyTakesTheJournalOver(t *testing.T) {
	rig, words := newPostgresRig(t)
	start := func() (*Server, chronicler) {
		c := newChronicler(rig.oracle)
		s, err := New(rig.cfg, Deps{Collector: c, Poster: rig.slack, Responder: rig.slack, Playbooks: words})
		if err == nil {
			err = s.Start(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		return s, c
	}
	leader, first := start()
	awaitOpenJournal(t, first)
	standby, second := start()
	defer standby.Stop(t.Context())
	began := first.readTopics(map[string]int{"orders": 3, "payments": 1})
	second.readTopics(map[string]int{"orders": 3})
	last := first.readTopics(map[string]int{"orders": 4, "payments": 1})
	if err := leader.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	awaitOpenJournal(t, second)
	found := second.readTopics(map[string]int{"orders": 6, "payments": 1})
	wantChanges(t, standby, partitionsAdded("3", "4", began, last), partitionsAdded("4", "6", last, found))
}
