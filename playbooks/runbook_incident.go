package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// The states of a step. The card calls its own step "Next" too.
const (
	stateDone = "Done"
	stateNext = "Next"
)

// IncidentRunbook returns the runbook of an incident: only the steps that apply, with their values,
// in the order in which the card offers them. v has been through [Set.Fill] with done. ok is false
// while there is no step.
func (s *Set) IncidentRunbook(v wording.View, done []string) (r Runbook, ok bool) {
	if v.Diagnosis == nil || len(v.Steps) == 0 {
		return Runbook{}, false
	}

	b := s.byClass.get(v.Steps[0].Playbook)
	if b == nil {
		return Runbook{}, false
	}

	r, facts := b.beginRunbook(), factsOf(*v.Diagnosis)
	var verify richtext.Rich
	for _, st := range v.Steps {
		item := describeFilledStep(st, facts)
		item.Question = wording.DescribeQuestion(st, v.Situation)
		item.Outcomes = s.listOutcomes(st, v, done).Lines

		if st.IsDone(done) {
			item.State = stateDone
		} else if v.Step != nil && v.Step.ID == st.ID && len(wording.BuildCard(v).Next) > 0 {
			item.State = stateNext
			verify = st.View.Verify
		}

		r.addStep(richtext.TraitsOf(&st).Branch, item)
	}

	r.addParagraphs(headingVerify, verify)
	r.addParagraphs(wording.HeadingPrevent, readParagraphs(b.Runbook.Prevent)...)
	if facts.mayBeSpring() {
		r.addParagraphs(wording.HeadingSpring, readParagraphs(b.Runbook.Spring)...)
	}

	r.Note = richtext.Rich{{Text: "These are the steps that fit this incident. "}, {Text: "/kafka-diagnose playbook " + string(b.Class), Style: richtext.Code}, {Text: " has all."}}
	return r, true
}

func describeFilledStep(st richtext.Step, facts values) RunbookItem {
	item := RunbookItem{ID: st.ID, Number: st.View.Number, Title: richtext.CloneTitle(st.View), Touches: describeTouches(st.Safety), Text: st.View.Text, Command: st.View.Command}
	item.Diff = st.View.Diff

	if len(st.View.Avoid) > 0 {
		item.Avoid = wording.DescribeDont(st)
	}

	if facts.mayBeSpring() && !facts.isSpring() { // a known one has it in the text
		item.Text = richtext.JoinSentences(item.Text, facts.describeSpringProperty(st.View.Command))
	}
	if slices.ContainsFunc(item.Title, func(s richtext.Span) bool { return s.Style == richtext.Code && s.Text == item.Command }) {
		item.Command = ""
	}

	return item
}
