package wording

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestTheLabelSaysWhenMorningIsTooLate(t *testing.T) {
	for seconds, want := range map[int]string{0: "Fix in working hours", 2 * 3600: "Act within 2 hours, or it will be an hour behind", 9 * 3600: "Fix in working hours"} {
		v := sentences(diagnose.LagStableGroup, "group g", "Group g is falling behind", "", richtext.StepView{Do: richtext.T("Scale it up")})
		f := &v.Diagnosis.Findings[0]
		f.Urgency, f.Impact = diagnose.Today, &diagnose.Impact{UrgentInSeconds: seconds}
		if got := Card(v).Title.String(); !strings.HasSuffix(got, want) {
			t.Errorf("urgent in %d s: %q, want %q", seconds, got, want)
		}
	}
}

func TestTheLabelSaysThatRecordsExpire(t *testing.T) {
	v := sentences(diagnose.RecordsExpiring, "group g", "Group g is falling behind", "", richtext.StepView{Do: richtext.T("Scale it up")})
	f := &v.Diagnosis.Findings[0]
	f.Urgency, f.Impact = diagnose.Today, &diagnose.Impact{UrgentInSeconds: 2 * 3600}
	v.Diagnosis.Health = []diagnose.Health{{Subject: f.Subject, Signs: []diagnose.Sign{{Kind: diagnose.SignExpiring}}}}
	if got, want := Card(v).Title.String(), "Act within 2 hours, before unread records expire"; !strings.HasSuffix(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
