package card

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestCardWarnsOnceTheHungConsumerHasLeft(t *testing.T) {
	group := incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}
	hang := diagnose.Finding{Class: diagnose.SlowBatch, Subject: group.String(), Scope: diagnose.Scope{Members: []diagnose.ScopeMember{{ID: "hung"}}}}
	for left, want := range map[string]bool{"hung": true, "another": false} {
		st := incident.State{
			Phase: incident.Firing, Lead: group, Kept: true, Diagnosis: &diagnose.Diagnosis{Findings: []diagnose.Finding{hang}},
			Standings: []incident.Standing{{Subject: group, Traits: incident.Traits{Left: []string{left}}, Course: incident.Course{Ailed: true}}},
		}
		if got := describeHealthHistory(st).Restarted; got != want {
			t.Errorf("after %q has left: %v, want %v", left, got, want)
		}
	}
}

func TestACrashLoopIsNotSaidToHaveEndedBeforeTheGroupWasWell(t *testing.T) {
	group, lastDated := incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}, time.Date(2026, 3, 4, 7, 2, 0, 0, time.UTC)
	healthy := lastDated.Add(6 * time.Minute)
	for class, want := range map[diagnose.Class]time.Time{diagnose.CrashLoop: healthy, diagnose.SessionTimeout: lastDated} {
		st := incident.State{
			Phase: incident.Firing, Lead: group, Diagnosis: &diagnose.Diagnosis{Findings: []diagnose.Finding{{Class: class, Subject: group.String()}}},
			Fix: incident.Fix{Mended: lastDated}, Standings: []incident.Standing{{Subject: group, Course: incident.Course{Ailed: true, WellSince: healthy}}},
		}
		if got := describeHealthHistory(st).Fix.Mended; !got.Equal(want) {
			t.Errorf("%s: since %s, want %s", class, got, want)
		}
	}
}

func TestLagThatOutlastsAnEvictionTakesTheCard(t *testing.T) {
	group, now := incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}, time.Date(2026, 3, 4, 7, 2, 0, 0, time.UTC)
	found := func(c diagnose.Class) *diagnose.Diagnosis {
		return &diagnose.Diagnosis{At: now, Findings: []diagnose.Finding{diagnose.NewFinding(c, diagnose.Outcome{Answer: diagnose.Yes, Subject: group.String()}, nil)}}
	}
	behind := diagnose.Sign{Kind: diagnose.SignBehind, State: diagnose.Unhealthy, Records: 900}
	st := incident.State{
		Phase: incident.Firing, Lead: group, Kept: true, Diagnosis: found(diagnose.PollInterval),
		Standings: []incident.Standing{{Subject: group, At: now, State: diagnose.Unhealthy, Sign: behind, Course: incident.Course{Ailed: true}}},
		Done:      []incident.Done{{Class: diagnose.PollInterval, At: now, Wait: 30 * time.Minute}},
	}
	for _, present := range []*diagnose.Diagnosis{nil, found(diagnose.LagStableGroup)} {
		st.Present = present
		title := wording.Root(wording.View{Phase: wording.PhaseFiring, Diagnosis: st.Diagnosis, Course: describeHealthHistory(st)}).Title.String()
		_, isAwaited := findAwaitedStep(st)
		if outlasts := present != nil; strings.Contains(title, "still behind") != outlasts || isAwaited == outlasts {
			t.Errorf("outlasts it: %v; the title is %q, and the last step is awaited: %v", outlasts, title, isAwaited)
		}
	}
}

func TestSteadyLagIsNoBlindness(t *testing.T) {
	group := incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}
	for sign, want := range map[diagnose.SignKind]bool{"": true, diagnose.SignBehind: false} {
		x := incident.Standing{Subject: group, State: diagnose.HealthUnknown, Sign: diagnose.Sign{Kind: sign}, Course: incident.Course{Ailed: true}}
		st := incident.State{Phase: incident.Firing, Lead: group, Diagnosis: &diagnose.Diagnosis{}, Kept: true, Standings: []incident.Standing{x}}
		if got := describeHealthHistory(st).Blind; got != want {
			t.Errorf("with sign %q, blind is %t", sign, got)
		}
	}
}
