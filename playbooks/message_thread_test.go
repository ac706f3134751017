package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// The reply leaves out what a rule marks as restated, so a rule must mark what its summary quotes.
func TestAQuotedCitationIsMarked(t *testing.T) {
	for name, d := range corpus(t) {
		for _, f := range d.Findings {
			for _, c := range f.Citations {
				summary, quoted := " "+strings.ToLower(f.Summary), " "+strings.ToLower(c.Value)
				if !c.Restated && (strings.Contains(summary, quoted+".") || strings.Contains(summary, quoted+";")) {
					t.Errorf("%s: the summary of %s quotes %q", name, f.Class, c.Value)
				}
			}
		}
	}
}

func TestThrashingIsRuledOutOnlySoFarUntilTheBurstIsConfirmed(t *testing.T) {
	for name, want := range map[string]string{"restart-burst/back-since-the-scrape": "cache thrashing so far: ", "restart-burst/over": "cache thrashing: "} {
		d := diagnosisOf(t, name)
		if got := show(wording.Thread(wording.View{Diagnosis: &d})); !strings.Contains(got, want) {
			t.Errorf("%s lacks %q:\n%s", name, want, got)
		}
	}
}

func TestFirstReplyBeginsWithTheConsumers(t *testing.T) {
	two := diagnosisOf(t, "removed-by-admin/all")
	if got := wording.Thread(wording.View{Diagnosis: &two}).Details[0]; got.Title != "Consumers" || !strings.Contains(got.Lines[0].String(), "back after") {
		t.Errorf("the reply begins with %+v", got)
	}
}
