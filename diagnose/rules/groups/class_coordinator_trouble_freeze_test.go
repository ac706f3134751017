package groups

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

func TestAFreezeThatCannotBeSeenIsUnknownOfTheGroup(t *testing.T) {
	now := time.Date(2026, 1, 1, 3, 0, 0, 0, time.UTC)
	longAgo := now.Add(-time.Hour)
	read := diagnose.Reading{Status: diagnose.StatusOK, AsOf: now}

	evidence := diagnose.Evidence{At: now, WindowSeconds: 600, Target: diagnose.Target{Group: "orders"}, GroupsReading: read}
	evidence.Groups = []diagnose.Group{{
		ID: "orders", Reading: read, Coordinator: 1,
		Snapshots: []diagnose.GroupSnapshot{{At: longAgo, State: "Stable", Members: []diagnose.Member{{ID: "a"}}}},
	}}
	evidence.Watcher.Reading = read
	evidence.Watcher.Since = longAgo
	evidence.Watcher.Losses = []diagnose.Loss{{Group: "billing", Coordinator: 1, After: now.Add(-time.Minute), By: now}}

	outcomes := judgeCoordinators(NewMembership(facts.New(&evidence, diagnose.DefaultLimits())))
	if len(outcomes) != 1 || outcomes[0].Answer != diagnose.Unknown || outcomes[0].Blind[0] != diagnose.NeedBrokerMetrics {
		t.Fatalf("want one answer that lacks the broker's metrics, got %+v", outcomes)
	}
	if got := outcomes[0].Subject; got != "group orders" {
		t.Errorf("its subject is %q", got)
	}
}
