package wording

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestUnrelatedFaultIsShownByItsUrgency(t *testing.T) {
	for urgency, want := range map[diagnose.Urgency]string{
		diagnose.ActNow: "🔴 Unrelated, but urgent: broker 3 is offline.", diagnose.Today: "Unrelated: broker 3 is offline.", diagnose.NothingToDo: "",
	} {
		down := diagnose.Finding{Class: diagnose.BrokerDown, Subject: "broker 3", Headline: "Broker 3 is offline", Urgency: urgency, Unrelated: true}
		if got := buildAlsoLine(View{}, diagnose.Diagnosis{Findings: []diagnose.Finding{{Class: diagnose.UnexplainedAlert}, down}}).String(); got != want {
			t.Errorf("%s: %q, want %q", urgency, got, want)
		}
	}
}

func TestAFaultOfTheAlertsOwnBrokerIsNotCalledUnrelated(t *testing.T) {
	d := diag(diagnose.UnexplainedAlert, diagnose.Open, "broker 3")
	d.Findings = append(d.Findings, diagnose.Finding{Class: diagnose.BrokerDown, Subject: "broker 3", Headline: "Broker 3 is offline", Urgency: diagnose.ActNow, Unrelated: true})
	if got, want := buildAlsoLine(View{}, d).String(), "🔴 Urgent, and may be related: broker 3 is offline."; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestOneLoopOfSessionTimeoutsIsToldOnce(t *testing.T) {
	for class, want := range map[diagnose.Class]string{
		diagnose.ProcessGone:  "",
		diagnose.PollInterval: "Also: group g lost a consumer.",
	} {
		replaced := diagnose.Finding{Class: diagnose.ProcessReplaced, Subject: "group g", Urgency: diagnose.Today}
		other := diagnose.Finding{
			Class: class, Family: diagnose.FamilyEvictionTrigger, Subject: "group g", Urgency: diagnose.Today,
			Headline: "Group g lost a consumer",
		}

		if got := buildAlsoLine(View{}, diagnose.Diagnosis{Findings: []diagnose.Finding{replaced, other}}).String(); got != want {
			t.Errorf("%s: %q, want %q", class, got, want)
		}
	}
}
