package playbooks

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestClusterAnswerListsGroupsWorstFirst(t *testing.T) {
	d := diagnose.Diagnosis{
		Target: diagnose.Target{Cluster: "prod"}, Survey: diagnose.Survey{Groups: 214, Unjudged: 1},
		Health: []diagnose.Health{{Subject: "group backfill", State: diagnose.Recovering}, {Subject: "group ship", Signs: []diagnose.Sign{{Kind: diagnose.SignMembersLost}}}},
		Findings: []diagnose.Finding{
			{Class: diagnose.StuckPartition, Subject: "group pay", Headline: "pay is stuck", Urgency: diagnose.ActNow},
			{Class: diagnose.RollingDeploy, Subject: "group web", Headline: "web was redeployed", Urgency: diagnose.NothingToDo},
			{Class: diagnose.OffsetRewound, Subject: "group mail", Headline: "mail was rewound", Urgency: diagnose.Today},
			{Class: diagnose.Undecided, Subject: "group mail", Headline: "mail has stalled", Urgency: diagnose.ActNow},
			{Class: diagnose.SessionTimeout, Subject: "group ship", Headline: "ship lost a consumer", Urgency: diagnose.Today},
		},
	}
	m := Answer(View{Target: d.Target, Diagnosis: &d})
	got := []string{m.Title.String()}
	for _, line := range m.Details[0].Lines {
		got = append(got, line.String())
	}
	want := []string{
		"🔴 Cluster prod: 3 of 214 groups need attention — Act now", "🔴 pay is stuck — Act now", "🔴 mail has stalled — Act now",
		"🟠 ship lost a consumer — Fix in working hours; it keeps up now", "Catching up: backfill", "Not judged: 1 group. Ask about one by name.",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
