package playbooks

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestALogAnswersThePollCheck(t *testing.T) {
	for _, test := range []struct {
		logged             []string
		asks, hasPollSteps bool
	}{
		{nil, true, false},
		{[]string{"poll_timeout_not_logged"}, false, false},
		{[]string{"poll_timeout_logged"}, false, true},
		{[]string{"poll_timeout_logged", "session_timeout_logged"}, false, false},
	} {
		diagnosis := evicted(diagnose.SessionTimeout, diagnose.Likely, txt("poll_timeout_open", "yes"))
		for _, name := range test.logged {
			diagnosis = withFacts(diagnosis, txt(name, "yes"))
		}

		ids := listStepIDs(t, diagnosis)
		if slices.Contains(ids, pollCheckID) != test.asks || slices.Contains(ids, "move-work-off") != test.hasPollSteps {
			t.Errorf("%v: %v", test.logged, ids)
		}
	}
}

func TestAYesToThePollCheckLeadsToAFix(t *testing.T) {
	set := defaultSet(t)
	checked := 0

	for name, diagnosis := range corpus(t) {
		if !slices.Contains(collectIDs(set.Steps(diagnosis)), pollCheckID) {
			continue
		}

		checked++
		steps := answerStep(t, set, diagnosis, pollCheckID, diagnose.Yes).Steps
		if !slices.ContainsFunc(steps[:min(3, len(steps))], Step.MayFix) {
			t.Errorf("%s: no fix within two presses: %v", name, collectIDs(steps))
		}

		for _, step := range steps {
			if worked, err := set.Worked(step.Playbook, step.ID, diagnosis); worked || err != nil {
				t.Errorf("%s: nothing has changed, and %s has worked: %t, %v", name, step.ID, worked, err)
			}
		}
	}

	if checked == 0 {
		t.Error("no case has the check")
	}
}

func TestTheStepsAboutChangesHaveAllTheirWords(t *testing.T) {
	phrases := listChangePhrases(diagnose.Change{})

	for name, words := range loadInsertedSteps().byChange {
		for _, text := range []template{words.title, words.tells, words.text} {
			if len(text.fillPhrases(phrases)) == 0 {
				t.Errorf("%s lacks a text, or one of %v", name, text.names())
			}
		}
	}
}
