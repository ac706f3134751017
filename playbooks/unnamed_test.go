package playbooks

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func diagnoseLogFile(t *testing.T, name string) diagnose.Diagnosis {
	t.Helper()

	lines, err := os.ReadFile("testdata/logs/" + name + ".log")
	if err != nil {
		t.Fatal(err)
	}

	return diagnoseLogText(t, string(lines))
}

// removeConsumersName keeps the library that the name has shown.
func removeConsumersName(d diagnose.Diagnosis) diagnose.Diagnosis {
	d = withFacts(d, txt("library", string(libraryOf(factsOf(d)))))

	finding := &d.Findings[0]
	finding.Scope.Members = nil
	finding.Facts = slices.DeleteFunc(finding.Facts, func(f diagnose.Fact) bool {
		return slices.Contains(consumerNames, f.Name) || f.Name == "client_id" || (f.Name == "library" && f.Text == "")
	})

	return d
}

// listQuestionedDiagnoses returns the corpus, and a diagnosis for each question of the playbooks.
func listQuestionedDiagnoses(t *testing.T) map[string]diagnose.Diagnosis {
	t.Helper()

	all := maps.Clone(corpus(t))
	for i, c := range listBranchings() {
		all[fmt.Sprintf("branching %d at %s", i, c.step)] = c.diagnosis
	}

	for _, name := range []string{"commit-failed", "max-poll-error", "python-session", "database-down"} {
		all[name] = diagnoseLogFile(t, name)
	}

	return all
}

func TestAMissingNameChangesNoStep(t *testing.T) {
	t.Parallel()

	set := defaultSet(t)
	commandNeedsName := func(step richtext.Step) bool {
		def, _ := set.byClass.get(step.Playbook).findStep(step.ID)

		return slices.ContainsFunc(def.command.names(), func(name string) bool { return slices.Contains(consumerNames, name) })
	}

	for name, named := range listQuestionedDiagnoses(t) {
		unnamed := removeConsumersName(named)

		walkAnswers(set, wording.View{Diagnosis: &named}, nil, func(view wording.View, done []string) {
			want := collectIDs(slices.DeleteFunc(slices.Clone(view.Steps), commandNeedsName))
			got := collectIDs(set.Fill(wording.View{Diagnosis: &unnamed, Situation: view.Situation}, done).Steps)

			if !slices.Equal(got, want) {
				t.Errorf("%s, after %v: %v without the name, and %v with it", name, done, got, want)
			}
		})
	}
}

func TestNoAnswerIsADeadEnd(t *testing.T) {
	t.Parallel()

	set := defaultSet(t)
	asked := map[string]bool{}

	for name, d := range listQuestionedDiagnoses(t) {
		walkAnswers(set, wording.View{Diagnosis: &d}, nil, func(view wording.View, done []string) {
			if view.Step.Question == nil {
				return
			}

			asked[view.Step.ID] = true
			for _, answer := range append(listAnswers(*view.Step), possibleAnswer{label: "can't tell", id: view.Step.ID}) {
				if len(set.listStepsAfter(*view.Step, answer, view, done)) == 0 {
					t.Errorf("%s: no step follows %q at %s, after %v", name, answer.label, view.Step.ID, view.Situation.Answers)
				}
			}
		})
	}

	for _, book := range set.List() {
		for _, def := range book.Steps {
			if def.Asks != nil && !asked[def.ID] {
				t.Errorf("no diagnosis reaches the question %s of %s", def.ID, book.Class)
			}
		}
	}
}

func TestAnUnnamedConsumerIsTheConsumer(t *testing.T) {
	for source, want := range map[string]string{
		"Restart `{who}` now":             "Restart the consumer now",
		"Member `{member}` is silent.":    "The consumer is silent.",
		"Wait. `{client}` will be back.":  "Wait. The consumer will be back.",
		"Search the log of `{who}`":       "Search the consumer's log",
		"The node of member `{member}`":   "The node of the consumer",
		"Run `kubectl logs {who}` first.": "",
	} {
		parsed, err := parseProse(source)
		if err != nil {
			t.Fatal(err)
		}

		if got, _ := parsed.withoutMissingNames(values{}).fill(values{}); got.String() != want {
			t.Errorf("%s: got %q, want %q", source, got.String(), want)
		}
	}
}

func TestLogsThatNameNobodyGetTheirSteps(t *testing.T) {
	if got := describeFirstStep(t, diagnoseLogFile(t, "python-session")); got != logQuestionID {
		t.Errorf("a session timeout begins with %s", got)
	}

	afterGap := chooseSign(t, defaultSet(t), diagnoseLogFile(t, "commit-failed"), signGap)
	if afterGap.Step.Title != "Find and end the pause of the consumer" {
		t.Errorf("a failed commit after a gap gets %q", afterGap.Step.Title)
	}
}
