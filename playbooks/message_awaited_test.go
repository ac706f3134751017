package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestDoneAfterASeenFixKeepsWaiting(t *testing.T) {
	set, err := Default()
	if err != nil {
		t.Fatal(err)
	}

	for fact, want := range map[string]string{"raised_poll_limit_seconds": "wait.", "rebalance_timeout_seconds": "bring in"} {
		finding := diagnose.Finding{
			Class: diagnose.PollInterval, Subject: "group ocr", Urgency: diagnose.ActNow,
			Facts: []diagnose.Fact{{Name: fact, Unit: diagnose.UnitSeconds, Number: 60}},
		}
		diagnosis := diagnose.Diagnosis{Findings: []diagnose.Finding{finding}}

		var done []string
		for _, offered := range set.Steps(diagnosis) {
			done = append(done, offered.ID)
		}

		view := set.Fill(View{IncidentID: "a", Phase: PhaseFiring, Diagnosis: &diagnosis}, done)
		if got := Root(view).Next.String(); !strings.HasPrefix(got, want) {
			t.Errorf("after %v, Next is %q, want %q", done, got, want)
		}
	}
}
