package card

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// This file picks an incident's steps. The card, its buttons, the API and the postmortem all get them here.

// FillSteps returns a view with the incident's steps, and with the next one if the latest check bears it out.
func FillSteps(v wording.View, st incident.State, set *playbooks.Set) wording.View {
	shown := v.Diagnosis
	v.Diagnosis, v.Situation = findBasis(st)
	v = ChoosePlaybooks(st, set).Fill(v, st.DoneSteps())
	v.Diagnosis = shown

	lead := st.Lead()
	lacksEvidence := v.Step != nil && v.Step.Safety != richtext.Look && !lead.HasEvidenceForChanges()
	if lacksEvidence || lead.IsCatchingUp() || v.History.Brokers.OutageElsewhere {
		v.Step = nil
	}

	return v
}

// ChoosePlaybooks returns the playbooks of the team that owns the card's lead.
func ChoosePlaybooks(st incident.State, set *playbooks.Set) *playbooks.Set {
	return set.ForTeam(st.FindTeam(st.Lead()))
}

// findBasis returns the diagnosis whose playbook applies, and what the incident knows beyond it.
func findBasis(st incident.State) (*diagnose.Diagnosis, wording.Situation) {
	advised := st.Lead().Advised()
	latest := st.Lead().LatestDiagnosis()
	situation := wording.Situation{Answers: st.Answers(), Carried: st.CarriedAnswers()}
	situation.Recovered = advised != nil && !st.Lead().IsOpen()

	if advised == nil || !latest.At.After(advised.At) {
		return advised, situation
	}

	traits := st.Lead().Last.Traits
	situation.Now = &wording.Present{Urgency: st.Cause().Urgency, Members: traits.Members, Measured: traits.Measured}

	// A step goes by the changes that the card shows.
	began, _ := st.Span()
	return new(changelog.DropUndone(changelog.Backdate(*advised, began), *latest)), situation
}

// Report is an incident's card for programs, with the diagnosis of its cause. It is nil before the first verdict.
func (w *Writer) Report(st incident.State) *playbooks.Report {
	if st.Diagnosis() == nil {
		return nil
	}

	verdict := wording.ReadCard(w.View(st))

	d := *st.Diagnosis()
	d.Findings = slices.Clone(d.Findings)
	d.Findings[0].Urgency = verdict.Urgency

	return &playbooks.Report{Diagnosis: d, Verdict: verdict, NextStep: verdict.Step}
}
