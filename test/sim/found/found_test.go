//go:build long

package found

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

var start = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

func TestEveryFindingOnBrokersCountsWhateverItsRank(t *testing.T) {
	diagnosis := diagnose.Diagnosis{
		Health: []diagnose.Health{
			{Subject: "broker 1", State: diagnose.Healthy},
			{Subject: "broker 2", State: diagnose.Unhealthy, Signs: []diagnose.Sign{{Kind: diagnose.SignUnreachable}}},
		},
		Findings: []diagnose.Finding{
			{Class: diagnose.BrokerDown, Subject: "broker 2", Urgency: diagnose.CanWait},
			{Class: diagnose.CacheThrash, Subject: "broker 1", Urgency: diagnose.CanWait},
			{Class: diagnose.DiskFull, Subject: "broker 3", Urgency: diagnose.ActNow, Unrelated: true},
		},
	}
	troubles := Read([]diagnose.Diagnosis{diagnosis}, start)[0].Troubles

	for _, c := range []struct {
		broker int32
		kind   truth.TroubleKind
		want   truth.Presence
	}{
		{1, truth.Sessions, truth.Present},
		{1, truth.Disk, truth.Absent},
		{2, truth.Absence, truth.Unseen},
		{2, truth.Sessions, truth.Unseen},
		{3, truth.Disk, truth.Present},
	} {
		trouble := truth.Trouble{Subject: truth.Subject{Broker: c.broker}, Kind: c.kind}
		if got := troubles[trouble]; got != c.want {
			t.Errorf("%s is %d, want %d", trouble, got, c.want)
		}
	}
}

func TestALoopLastsUntilItsLastEviction(t *testing.T) {
	inLoop := func(minute, evicted time.Duration) diagnose.Diagnosis {
		facts := []diagnose.Fact{
			diagnose.FactTime("dropped_at", start.Add(evicted*time.Minute)), diagnose.FactSeconds("loop_seconds", 3*time.Minute),
		}

		return diagnose.Diagnosis{
			At:       start.Add(minute * time.Minute),
			Target:   diagnose.Target{Group: "orders"},
			Health:   []diagnose.Health{{Subject: "group orders", State: diagnose.Healthy}},
			Findings: []diagnose.Finding{{Class: diagnose.SessionTimeout, Subject: "group orders", Urgency: diagnose.Today, Facts: facts}},
		}
	}

	var got []truth.Presence
	for _, read := range Read([]diagnose.Diagnosis{inLoop(5, 4), inLoop(6, 4), inLoop(8, 7)}, start) {
		got = append(got, read.Troubles[truth.Trouble{Subject: read.Target, Kind: truth.Members}])
	}

	if want := []truth.Presence{truth.Present, truth.Present, truth.Absent}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestEachKindOfBrokersHasARealClass(t *testing.T) {
	for class := range truth.BrokerKinds {
		if _, exists := diagnose.Lookup(diagnose.Class(class)); !exists {
			t.Errorf("the catalogue has no class %s", class)
		}
	}
}
