package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Whoever was woken does the first step. So what runs is restarted only where somebody has to
// act now, or with a restart that comes anyway.
func TestFirstStepsDoNoHarm(t *testing.T) {
	set := defaultSet(t)
	for name, d := range corpus(t) {
		step, ok := set.Next(d, nil)
		if !ok || d.Primary().Urgency == diagnose.ActNow || d.Primary().Family == diagnose.FamilyBasics || step.Safety != richtext.Restart && step.Safety != richtext.ChangeBroker {
			continue
		}
		if title := step.Title; !strings.Contains(title+step.Text, "planned restart") && !strings.Contains(step.Text, "without a restart") {
			t.Errorf("%s (%s): %s", name, d.Primary().Urgency, title)
		}
	}
}

// Whoever reads a card in the morning learns what became of records, whatever its words were.
func TestAnEndedCardTellsTheHarm(t *testing.T) {
	want := map[diagnose.Class]string{
		diagnose.PartitionsOffline: "couldn't be read or written", diagnose.GroupWithoutMembers: "Lag reached",
		diagnose.StuckPartition: "Lag reached", diagnose.SessionTimeout: "processed twice",
	}
	for name, d := range corpus(t) {
		f := d.Primary()
		f.Headline, f.Summary = "", ""
		d.Findings = []diagnose.Finding{f}
		m := wording.Card(wording.View{IncidentID: "i1", Target: d.Target, Phase: wording.PhaseResolved, Diagnosis: &d, Since: d.At, EndedAt: d.At})
		if f.Past != "" && !strings.Contains(m.Summary.String(), want[f.Class]) {
			t.Errorf("%s: %q, want %q", name, m.Summary, want[f.Class])
		}
	}
}
