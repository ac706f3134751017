package wording

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestAVerdictHasOnlyTheStepThatItsAnswerTells(t *testing.T) {
	view := func(group string, urgency diagnose.Urgency, step string) View {
		v := sentences(diagnose.SlowBatch, "group "+group, "It hangs", "", richtext.StepView{Do: richtext.T(step)})
		v.Target = diagnose.Target{Cluster: "prod", Group: group}
		v.Diagnosis.Target, v.Diagnosis.Findings[0].Urgency = v.Target, urgency
		v.Step.ID = step
		return v
	}

	planned := view("a", diagnose.ActNow, "Second")
	planned.PlannedUntil = planned.now().Add(time.Hour)

	for name, tc := range map[string]struct {
		card    View
		urgency diagnose.Urgency
		step    string
	}{
		"its own card":           {view("a", diagnose.ActNow, "Second"), diagnose.ActNow, "Second"},
		"a milder card":          {view("a", diagnose.CanWait, "Second"), diagnose.Today, "First"},
		"another subject's card": {view("b", diagnose.ActNow, "Second"), diagnose.ActNow, ""},
		"planned work":           {planned, diagnose.ActNow, ""},
	} {
		asked := view("a", diagnose.Today, "First")
		asked.OpenIncidents = []OpenIncident{NewOpenIncident(tc.card)}

		verdict, step := ReadAnswer(asked), ""
		if verdict.Step != nil {
			step = verdict.Step.ID
		}

		if verdict.Urgency != tc.urgency || step != tc.step {
			t.Errorf("%s: got %+v, want %s and the step %q", name, verdict, tc.urgency, tc.step)
		}
	}
}
