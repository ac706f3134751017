package playbooks

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// causesAskedAbout has the cause that a Yes would show, by the name of the question or the id of a choice.
var causesAskedAbout = map[string]diagnose.Class{
	signPollTimeout.toChoice().ID: diagnose.PollInterval,
	"logs_poll_timeout":           diagnose.PollInterval,
}

// postponedBy has what a step's Don't forbids only until that step is done, by the step's id.
var postponedBy = map[string][]diagnose.Remedy{
	logQuestionID:          {{Action: diagnose.RemedyRaise, Setting: diagnose.SettingSessionTimeout}},
	"find-the-slow-call":   {{Action: diagnose.RemedyAddConsumers}},
	"stuck-consumers":      {{Action: diagnose.RemedyRestartGroup}},
	"look-at-the-reader":   {{Action: diagnose.RemedyRestartGroup}},
	"raise-the-size-limit": {{Action: diagnose.RemedyRestartTask}},
}

// qualifiedIn has the remedies of which a playbook's Don't forbids only one way.
var qualifiedIn = map[diagnose.Class][]diagnose.Remedy{
	diagnose.AccessDenied:    {{Action: diagnose.RemedyAddACL}},          // with a wildcard
	diagnose.SlowBatch:       {{Action: diagnose.RemedyRestartConsumer}}, // before the thread dump
	diagnose.UncleanElection: {{Action: diagnose.RemedyRestartBroker}},   // before its log is saved
}

func TestNoAnswerContradictsItself(t *testing.T) {
	t.Parallel()

	set := defaultSet(t)
	diagnoses := diagnoseStoredMatrix(t)
	maps.Copy(diagnoses, corpus(t))

	cases := map[string][]string{} // by contradiction
	cards := 0

	for name, d := range diagnoses {
		walkAnswers(set, wording.View{Diagnosis: &d}, nil, func(v wording.View, done []string) {
			cards++

			for _, found := range slices.Concat(listExcludedQuestions(set, v), listForbiddenAdvice(set, v, done)) {
				found = fmt.Sprintf("%s/%s %s", v.Step.Playbook, v.Step.ID, found)
				cases[found] = append(cases[found], fmt.Sprint(name, " ", v.Situation.Answers))
			}
		})
	}

	for _, found := range slices.Sorted(maps.Keys(cases)) {
		t.Errorf("%s: %d cards, such as %s", found, len(cases[found]), slices.Min(cases[found]))
	}

	t.Logf("%d cards of %d diagnoses", cards, len(diagnoses))
}

// diagnoseStoredMatrix classifies a sample of the matrix's recordings, without and with the client's log.
func diagnoseStoredMatrix(t *testing.T) map[string]diagnose.Diagnosis {
	t.Helper()

	logs, err := filepath.Glob(filepath.Join(matrixPlay, "..", "*", "*", "client.log.gz"))
	if err != nil || len(logs) == 0 {
		t.Fatalf("no matrix: %v", err)
	}

	diagnoses := map[string]diagnose.Diagnosis{}
	for _, log := range logs {
		for _, access := range []string{"full", "restricted"} {
			evidence := filepath.Join(filepath.Dir(log), access)
			_, name, _ := strings.Cut(filepath.ToSlash(evidence), "testdata/")

			if sample.Has(name, 16) {
				diagnoses[name] = recordedEviction{evidence: evidence}.diagnose(t)
				diagnoses[name+" with its log"] = recordedEviction{evidence: evidence, log: log}.diagnose(t)
			}
		}
	}

	return diagnoses
}

// walkAnswers visits each card that some series of Done, answers and Can't tell leads to.
func walkAnswers(set *Set, v wording.View, done []string, visit func(v wording.View, done []string)) {
	v = set.Fill(v, done)
	if v.Step == nil {
		return
	}

	visit(v, done)

	done = append(slices.Clone(done), v.Step.ID)
	walkAnswers(set, v, done, visit)

	if v.Step.Question == nil {
		return
	}

	for _, possible := range listAnswers(*v.Step) {
		answered := v
		answered.Situation.Answers = answers{possible.id: possible.answer}
		maps.Copy(answered.Situation.Answers, v.Situation.Answers)

		walkAnswers(set, answered, done, visit)
	}
}

// listExcludedQuestions names the causes that an answer rules out, although it asks about them or calls them possible.
func listExcludedQuestions(set *Set, v wording.View) []string {
	finding := v.Diagnosis.Primary()

	var open []diagnose.Class
	for _, choice := range v.Step.Choices {
		open = append(open, causesAskedAbout[choice.ID])
	}
	for _, def := range set.byClass.get(v.Step.Playbook).Steps {
		if def.ID == v.Step.ID && def.Asks != nil {
			open = append(open, causesAskedAbout[def.Asks.Name])
		}
	}
	for _, alternative := range finding.Alternatives {
		open = append(open, alternative.Class, alternative.Class.Trigger())
	}

	var found []string
	for _, class := range open {
		if _, isExcluded := wording.FindExclusion(*v.Diagnosis, class); isExcluded {
			found = append(found, fmt.Sprintf("asks about %s, which is ruled out", class))
		}
	}

	return found
}

// listForbiddenAdvice names what the Don't of an answer forbids, and the same answer advises: as its step, after a Yes or
// a No, or further down in its list of steps.
func listForbiddenAdvice(set *Set, v wording.View, done []string) []string {
	var found []string
	check := func(where string, steps []richtext.Step, allowed []diagnose.Remedy) {
		for _, step := range steps {
			for _, advised := range listAdvisedRemedies(step) {
				includes := func(r diagnose.Remedy) bool { return r.Includes(advised) }

				if slices.ContainsFunc(richtext.TraitsOf(v.Step).WarnsOf, includes) && !slices.ContainsFunc(allowed, includes) {
					found = append(found, fmt.Sprintf("says %q, and %s advises %s %s", v.Step.View.Avoid, step.ID, advised.Words(), where))
				}
			}
		}
	}

	qualified := slices.Clone(qualifiedIn[v.Step.Playbook])
	if slices.Contains(richtext.TraitsOf(v.Step).Does, diagnose.Remedy{Action: diagnose.RemedyDumpThreads}) { // "Don't restart before the dump"
		qualified = append(qualified, diagnose.Remedy{Action: diagnose.RemedyRestartConsumer})
	}

	check("on the card", []richtext.Step{*v.Step}, qualified)

	isLifted := len(postponedBy[v.Step.ID]) > 0 && len(wording.Answer(v).Avoid) == 0
	if v.Step.Question != nil && !isLifted {
		for i, picked := range set.pickStepsOfAnswers(*v.Step, v, done) {
			check("after "+listAnswers(*v.Step)[i].label, picked, qualified)
		}
	}

	cantTell := possibleAnswer{id: v.Step.ID}
	check("later", set.listStepsAfter(*v.Step, cantTell, v, done), slices.Concat(qualified, postponedBy[v.Step.ID]))

	return found
}

// listAdvisedRemedies returns a step's remedies, and a change of each other setting that it prints.
func listAdvisedRemedies(step richtext.Step) []diagnose.Remedy {
	remedies := slices.Clone(richtext.TraitsOf(&step).Does)

	for line := range strings.SplitSeq(step.View.Command, "\n") {
		match := richtext.Assignment.FindStringSubmatch(line)
		if match == nil {
			continue
		}

		if change := (diagnose.Remedy{Action: diagnose.RemedyChange, Setting: match[1]}); !slices.ContainsFunc(richtext.TraitsOf(&step).Does, change.Includes) {
			remedies = append(remedies, change)
		}
	}

	return remedies
}
