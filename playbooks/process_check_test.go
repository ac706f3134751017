package playbooks

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestNobodyChecksTwiceWhetherAProcessRuns(t *testing.T) {
	set := defaultSet(t)
	gone := evicted(diagnose.ProcessGone, diagnose.Likely, secondsFact("away_seconds", 200))

	for answer, want := range map[diagnose.Answer]string{
		diagnose.No:      "start-the-process",
		diagnose.Yes:     "dump-the-process",
		diagnose.Unknown: "find-why-it-died",
	} {
		view := wording.View{Diagnosis: &gone, Situation: wording.Situation{Answers: answers{processQuestionID: answer}}}

		if got := set.Fill(view, []string{processQuestionID}).Step.ID; got != want {
			t.Errorf("after %v the step is %s, want %s", answer, got, want)
		}
		if _, err := set.Worked(diagnose.ProcessGone, want, gone); err != nil {
			t.Error(err)
		}
	}
}
