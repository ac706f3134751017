package card

import (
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

	lacksEvidence := v.Step != nil && v.Step.Safety != richtext.Look && !st.HasEvidenceForChanges()
	if lacksEvidence || st.IsCatchingUp() || st.BrokerElsewhere {
		v.Step = nil
	}

	return v
}

// ChoosePlaybooks returns the playbooks of an incident's team. A card may hold the groups of several teams that share
// a channel, and then it is the team of the group that the steps are about.
func ChoosePlaybooks(st incident.State, set *playbooks.Set) *playbooks.Set {
	if advised := st.Advised(); advised != nil {
		subject := diagnose.ParseSubject(advised.Primary().Subject)
		group := incident.Subject{Kind: incident.SubjectGroup, Name: subject.Name}

		for _, alert := range st.Alerts {
			if subject.Kind == diagnose.SubjectGroup && alert.Subject == group {
				return set.ForTeam(alert.Team)
			}
		}
	}

	return set.ForTeam(st.Owner().Team)
}

// findBasis returns the diagnosis whose playbook applies, and what the incident knows beyond it.
func findBasis(st incident.State) (*diagnose.Diagnosis, wording.Situation) {
	advised := st.Advised()
	latest := st.LatestDiagnosis()
	situation := wording.Situation{Answers: st.Answers(), Carried: st.CarriedAnswers()}
	situation.Recovered = st.Stage() == incident.StageSeemsOver || st.Stage() == incident.StageOver

	if advised == nil || !latest.At.After(advised.At) {
		return advised, situation
	}

	traits := st.LeadStanding().Traits
	situation.Now = &wording.Present{Urgency: st.Cause().Urgency, Members: traits.Members, Measured: traits.Measured}

	// A step goes by the changes that the card shows.
	began, _ := st.Span()
	return new(changelog.DropUndone(changelog.Backdate(*advised, began), *latest)), situation
}

// ReportSteps is the incident's verdict for programs: its cause, at its urgency and with its next step. It is nil before the
// first verdict.
func ReportSteps(st incident.State, set *playbooks.Set) *playbooks.Report {
	if st.Diagnosis == nil {
		return nil
	}

	d := *st.Diagnosis
	d.Findings = append([]diagnose.Finding{st.Cause()}, d.Findings[1:]...)

	set = ChoosePlaybooks(st, set)
	report := playbooks.NewReport(d, set, st.DoneSteps())
	if st.Present == nil { // else the card's step is another class's, which programs don't expect here
		basis, situation := findBasis(st)
		report.NextStep = set.Fill(wording.View{Diagnosis: basis, Situation: situation}, st.DoneSteps()).Step
	}

	return &report
}
