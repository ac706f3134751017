package wording

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestAcknowledgedCardPromisesNoMention(t *testing.T) {
	a := answerer{Background: Background{Mentions: true}, view: View{Watched: true}}
	if got := a.describeWatch(); !strings.Contains(got, "I'll mention") {
		t.Errorf("with nobody on it: %s", got)
	}
	a.view.AckedBy = "anna"
	if got := a.describeWatch(); strings.Contains(got, "I'll mention") || !strings.Contains(got, "anna is on it") {
		t.Errorf("with anna on it: %s", got)
	}
}

func TestLoopSaysUntilWhenAStepIsOpen(t *testing.T) {
	evicted := time.Date(2026, 1, 1, 2, 0, 0, 0, time.UTC)
	f := diagnose.Finding{
		Class: diagnose.PollInterval, Subject: "group a", Urgency: diagnose.ActNow,
		Facts: []diagnose.Fact{diagnose.FactTime("dropped_at", evicted), {Name: "loop_seconds", Number: 600}},
	}
	v := View{Diagnosis: &diagnose.Diagnosis{Findings: []diagnose.Finding{f}}, History: History{Stage: StageUnhealthy}, StepsDone: []richtext.Rich{richtext.T("anna did it")}}
	if said := describeWatch(v, f); !strings.Contains(said, "until "+say.Clock(evicted.Add(21*time.Minute))) {
		t.Errorf("it says %q", said)
	}
	if said := askAbout(v, "did the fix work?").Text; !strings.Contains(said, "Too early to tell: the last eviction") {
		t.Errorf("between two evictions it answers %q", said)
	}
	if said := askAbout(v, "can I sleep?").Text; !strings.Contains(said, "I watch for another eviction until") {
		t.Errorf("it gives no time to wait for: %q", said)
	}
	v.History.Present.Halted = evicted
	if said := describeWatch(v, f); said != "" {
		t.Errorf("while nothing is consumed it says %q", said)
	}
}

func TestAlsoLineDoesNotRepeatTheHeadline(t *testing.T) {
	lost := diagnose.Finding{Class: diagnose.ProcessGone, Family: diagnose.FamilyEvictionTrigger, Subject: "group a", Urgency: diagnose.ActNow}
	if got := buildAlsoLine(View{}, diagnose.Diagnosis{Findings: []diagnose.Finding{lost, lost}}); got != nil {
		t.Errorf("it says %q", got)
	}
}

func TestAStepThatOnlyWaitsIsNotPutOff(t *testing.T) {
	step := richtext.StepView{Do: richtext.T("Wait for the new limit")}
	v := sentences(diagnose.PollInterval, "group a", "Group a lost a consumer", "", step)
	v.Checking, v.Step.ID, v.Step.Safety = true, "wait-for-the-new-limit", richtext.Look

	if got := Card(v).Next.String(); got != "wait for the new limit." {
		t.Errorf("it says %q", got)
	}
}

func TestAGreenCardSaysWhereTheAnswersToItsStepAre(t *testing.T) {
	step := richtext.StepView{Do: richtext.T("Read its log")}
	v := sentences(diagnose.SessionTimeout, "group a", "Group a lost a consumer", "", step)
	v.Step.ID, v.Step.Question = eviction.StepLogQuestion, &richtext.Question{}
	v.IncidentID, v.Phase, v.History = "1", PhaseResolved, History{Stage: StageOver, Past: Past{Recovered: v.now()}}

	if got := Card(v).Next.String(); !strings.HasSuffix(got, "The buttons are under More.") {
		t.Errorf("it says %q", got)
	}
}
