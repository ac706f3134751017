package health

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

func TestAWeeklyJobIsOverdueBeforeItIsAbandoned(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Date(2026, 12, 18, 12, 0, 0, 0, time.UTC)
	for idle, want := range map[time.Duration]diagnose.SignKind{8 * day: diagnose.SignBetweenRuns, 11 * day: diagnose.SignUnread, 22 * day: diagnose.SignAbandoned} {
		e := diagnose.Evidence{At: now}
		e.Basics.Unread = []diagnose.UnreadGroup{{Group: "export", LastCommit: now.Add(-idle)}}
		g := group{Timeline: &timeline.Timeline{},
			Group: &diagnose.Group{ID: "export", ProtocolType: "consumer"},
			role:  timeline.Role{Pause: 7 * day, IsScheduled: true},
			f:     &facts.Facts{Evidence: &e}, now: now, parts: []timeline.Partition{{Lag: 900}},
		}
		if got := g.findUnread(); len(got) != 1 || got[0].Kind != want {
			t.Errorf("after %s: %+v, want %s", idle, got, want)
		}
	}
}
