package playbooks

import (
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// The states of a step. The card calls its own step "Next" too.
const (
	stateDone = "Done"
	stateNext = "Next"
)

// IncidentRunbook returns the runbook of an incident: only the steps that apply, with their values,
// in the order in which the card offers them. v has been through [Set.Fill] with done. ok is false
// while there is no step.
func (s *Set) IncidentRunbook(v View, done []string) (r Runbook, ok bool) {
	if v.Diagnosis == nil || len(v.Steps) == 0 {
		return Runbook{}, false
	}

	b, ok := s.byClass[v.Steps[0].Playbook]
	if !ok {
		return Runbook{}, false
	}

	r, facts := b.beginRunbook(), factsOf(*v.Diagnosis)
	var verify Rich
	for _, st := range v.Steps {
		item := describeFilledStep(st, facts)
		item.Question = s.describeQuestion(st, v, done)
		if st.IsDone(done) {
			item.State = stateDone
		} else if v.Step != nil && v.Step.ID == st.ID && len(buildCard(v).Next) > 0 {
			item.State = stateNext
			verify = st.View.Verify
		}

		r.addStep(st.branch, item)
	}

	r.addParagraphs(headingVerify, verify)
	r.addParagraphs(headingPrevent, readParagraphs(b.Runbook.Prevent)...)
	if facts.mayBeSpring() {
		r.addParagraphs(headingSpring, readParagraphs(b.Runbook.Spring)...)
	}

	r.Note = Rich{{Text: "These are the steps that fit this incident. "}, {Text: "/kafka-diagnose playbook " + string(b.Class), Style: Code}, {Text: " has all."}}
	return r, true
}

// describeQuestion words a step's question with its answer, or else with the step that each answer leads to.
func (s *Set) describeQuestion(st Step, v View, done []string) Rich {
	if st.Question == nil {
		return nil
	}

	question := bold(st.Question.Text)

	switch findAnswer(v.Situation.Answers, st.ID, st.was) {
	case diagnose.Yes:
		return joinSentences(question, T("Yes: "+st.Question.Yes+"."))
	case diagnose.No:
		return joinSentences(question, T("No: "+st.Question.No+"."))
	default:
	}

	for _, answer := range []diagnose.Answer{diagnose.Yes, diagnose.No} {
		if following, found := s.findStepAfter(st, answer, v, done); found {
			title := following.View.cloneTitle()
			title[0].Text = say.Lower(title[0].Text)
			question = slices.Concat(question, T(" If "+answerWords[answer]+": "), withPeriod(title))
		}
	}

	return question
}

// findStepAfter returns the step that the card would offer after an answer, with the steps before the question done.
func (s *Set) findStepAfter(asking Step, answer diagnose.Answer, v View, done []string) (*Step, bool) {
	situation := v.Situation
	situation.Answers = map[string]diagnose.Answer{}
	maps.Copy(situation.Answers, v.Situation.Answers)
	situation.Answers[asking.ID] = answer

	passed := slices.Clone(done)
	for _, st := range v.Steps {
		passed = append(passed, st.ID)
		if st.ID == asking.ID {
			break
		}
	}

	return findFirstOpen(s.listSteps(*v.Diagnosis, situation), passed)
}

func describeFilledStep(st Step, facts values) RunbookItem {
	item := RunbookItem{ID: st.ID, Number: st.View.Number, Title: st.View.cloneTitle(), Touches: describeTouches(st.Safety), Text: st.View.Text, Command: st.View.Command}
	item.Diff = st.View.Diff

	if len(st.View.Avoid) > 0 {
		item.Avoid = describeDont(st)
	}

	if facts.mayBeSpring() && !facts.isSpring() { // a known one has it in the text
		item.Text = joinSentences(item.Text, describeSpringProperty(st.View.Command))
	}
	if slices.ContainsFunc(item.Title, func(s Span) bool { return s.Style == Code && s.Text == item.Command }) {
		item.Command = ""
	}

	return item
}
