package rules

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestFurthestBehindRanksHealthyGroupsToo(t *testing.T) {
	now := time.Date(2026, 3, 4, 3, 10, 0, 0, time.UTC)
	late := diagnose.Group{
		ID:         "late",
		LagReading: diagnose.Reading{Status: diagnose.StatusOK},
		Lag:        []diagnose.LagPoint{{At: now, Total: 500}},
	}

	evidence := diagnose.Evidence{
		At:        now,
		Target:    diagnose.Target{Cluster: "prod"},
		Survey:    diagnose.Survey{Groups: 9},
		Groups:    []diagnose.Group{late, {ID: "unread"}},
		OtherLags: []diagnose.GroupLag{{Group: "busy", Lag: 9000}, {Group: "mail", Lag: 40}, {Group: "web", Lag: 3}},
	}

	want := []diagnose.GroupLag{{Group: "busy", Lag: 9000}, {Group: "late", Lag: 500}, {Group: "mail", Lag: 40}}
	if got := Classify(evidence, diagnose.DefaultLimits()).FurthestBehind; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}

	evidence.Target.Topic = "payments"
	if got := Classify(evidence, diagnose.DefaultLimits()).FurthestBehind; len(got) > 0 {
		t.Errorf("an answer about a topic has %+v", got)
	}
}
