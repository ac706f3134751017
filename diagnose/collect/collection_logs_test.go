package collect

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/loki"
)

func TestLokiLearnsThePodsOfLostMembers(t *testing.T) {
	now := time.Date(2031, 3, 1, 10, 0, 0, 0, time.UTC)
	ago := func(minutes time.Duration) time.Time { return now.Add(-minutes * time.Minute) }
	members := []diagnose.RecordMember{{ID: "a", Host: "/10.0.0.1"}, {ID: "b", Host: "/10.0.0.2"}, {ID: "c", Host: "/10.0.0.3"}}

	group := diagnose.Group{ID: "mail"}
	group.History.Records = []diagnose.GroupRecord{
		{At: ago(60), Members: members},
		{At: ago(30), Members: members[:2]}, // before the window
		{At: ago(5), Members: members[:1]},
	}

	c := &collection{r: &Runner{cfg: RunnerConfig{Loki: &Loki{}}}, groups: []diagnose.Group{group}}
	c.q.At, c.q.Window = now, 10*time.Minute
	c.pods.pods = []diagnose.Pod{{Namespace: "shop", Name: "mail-1", IP: "10.0.0.2", FirstSeen: ago(20), LastSeen: now}}
	c.watcher.Losses = []diagnose.Loss{{Group: "mail", Host: "/10.0.0.9", By: ago(2)}, {Group: "other", Host: "/10.0.0.2", By: ago(1)}}

	want := []loki.Loss{{At: ago(2)}, {At: ago(5), Pod: "mail-1", Namespace: "shop"}}
	if got := c.listLossesForLogs(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
