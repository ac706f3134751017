package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestALogConfirmsOnlyTheLastCauseLeft(t *testing.T) {
	for want, alternatives := range map[string][]diagnose.Alternative{
		"confirms it":       nil,
		"doesn't decide it": {{Class: diagnose.ProcessGone}},
	} {
		finding := diagnose.Finding{Class: diagnose.SessionTimeout, Headline: "Group orders lost a consumer", Alternatives: alternatives}
		diagnosis := diagnose.Diagnosis{Findings: []diagnose.Finding{finding}}

		title := LogReply(View{Diagnosis: &diagnosis}, "anna", diagnosis).Title.String()
		if !strings.Contains(title, want) {
			t.Errorf("%q lacks %q", title, want)
		}
	}
}
