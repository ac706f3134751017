package wording

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestALogIsCreditedOnlyWithWhatItShows(t *testing.T) {
	was := diagnose.Diagnosis{Findings: []diagnose.Finding{{Class: diagnose.SessionTimeout}}}
	logged := []diagnose.Citation{{Path: "logs.findings[0]"}}
	open := []diagnose.Alternative{{Class: diagnose.ProcessGone}}

	for _, test := range []struct {
		want    string
		finding diagnose.Finding
	}{
		{"log confirms it", diagnose.Finding{Class: diagnose.SessionTimeout, Citations: logged}},
		{"log fits, but", diagnose.Finding{Class: diagnose.SessionTimeout, Citations: logged, Alternatives: open}},
		{"log shows another cause", diagnose.Finding{Class: diagnose.PollInterval, Citations: logged}},
		{"log suggests another cause", diagnose.Finding{Class: diagnose.PollInterval, Citations: logged, Alternatives: open}},
		{"log doesn't decide it", diagnose.Finding{Class: diagnose.SessionTimeout}},
		{"log doesn't decide it", diagnose.Finding{Class: diagnose.PollInterval}},
	} {
		test.finding.Headline = "Group orders lost a consumer"
		diagnosis := diagnose.Diagnosis{Findings: []diagnose.Finding{test.finding}}

		if title := LogReply(View{Diagnosis: &diagnosis}, "anna", was).Title.String(); !strings.Contains(title, test.want) {
			t.Errorf("%q lacks %q", title, test.want)
		}
	}
}
