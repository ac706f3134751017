package chat

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// A single diagnosis can't recognise the effect of a restart, or an eviction that is over. An incident can, because it
// has followed the trouble. So an answer raises no alarm over what a card has accounted for.

// findAccountingCard returns the incident that has accounted for the leading finding of a group's diagnosis.
func (b *batch) findAccountingCard(target diagnose.Target, diagnosis diagnose.Diagnosis) (incident.State, bool) {
	state, ok := b.FindAbout(target.Cluster, inspect.SubjectOf(target))
	if !ok || state.Dismissal != nil {
		return state, false
	}

	showsTrouble := diagnosis.Primary().Urgency.Exceeds(diagnose.UrgencyUnknown)
	return state, showsTrouble && state.Knows(diagnosis, diagnosis.At)
}

// measuresOnly reports whether an incident follows the trouble of a target's group, and of no other.
func measuresOnly(state incident.State, target diagnose.Target) bool {
	own, _ := state.Target()
	if target.Group == "" || own.Group != target.Group {
		return false
	}
	if !state.IsAiling() || state.Dismissal != nil {
		return false
	}

	return !state.Gathers() && len(state.Common()) == 0
}

// findCardToAnswerWith returns the open incident whose card knows at least as much as an ask's diagnosis. That is so if:
//   - both come from the same check of one group,
//   - the card of the ask's thread is more urgent, or
//   - the card has accounted for the leading finding of the ask's check.
func (b *batch) findCardToAnswerWith(ask worker.Ask) (incident.State, bool) {
	state, ok := b.Incident(ask.Incident)
	sharesCheck := ok && ask.Look == ""

	if sharesCheck && state.Diagnosis != nil && state.IsAiling() {
		isMoreUrgent := b.chat.Cards.ReadUrgency(state).Exceeds(playbooks.Urgency(ask.Diagnosis.Primary()))
		if isMoreUrgent || measuresOnly(state, ask.Target) {
			return state, true
		}
	}

	return b.findAccountingCard(ask.Target, *ask.Diagnosis)
}

// viewThroughCard answers an ask about an incident's subject. While the trouble lasts, that is the card. Afterwards it is
// the new check alone, and the incident is listed.
func (b *batch) viewThroughCard(state incident.State, ask worker.Ask) playbooks.View {
	cardView := b.chat.Cards.View(state)
	if state.IsAiling() && !state.HasReleased(inspect.SubjectOf(ask.Target)) {
		cardView.IncidentID = ""
		cardView.AnswerID = ask.ID
		return cardView
	}

	listed := playbooks.NewOpenIncident(cardView)
	listed.URL = b.LinkTo(b.chat.Loops.Context(), state.ID)

	view := playbooks.View{
		Target:         ask.Diagnosis.Target,
		Diagnosis:      ask.Diagnosis,
		IsSettled:      true,
		EndedIncidents: []playbooks.OpenIncident{listed},
		LastLook:       b.Now,
		AnswerID:       ask.ID,
	}

	if lacksOwnStep(state, ask.Diagnosis.Primary()) {
		return b.chat.Config().Playbooks.Fill(view, nil)
	}

	return view
}

// lacksOwnStep reports whether a finding is the eviction of a group whose shared card has another group's step.
func lacksOwnStep(state incident.State, finding diagnose.Finding) bool {
	if finding.Subject == state.Cause().Subject {
		return false
	}

	return slices.ContainsFunc(state.Common(), func(standing incident.Standing) bool {
		trigger := standing.Course.Trigger
		return standing.Subject.String() == finding.Subject && trigger != "" && trigger == finding.Class.Trigger()
	})
}

// dropTroubleOfCalmCards removes from a cluster's survey the trouble of groups whose cards are green, or look better.
func (b *batch) dropTroubleOfCalmCards(view *playbooks.View) {
	survey := *view.Diagnosis
	survey.Findings = slices.Clone(survey.Findings)
	survey.Health = slices.Clone(survey.Health)

	for i, health := range survey.Health {
		state, ok := b.findCalmCard(*view.Diagnosis, health)
		if !ok {
			continue
		}

		calm := playbooks.NewOpenIncident(b.chat.Cards.View(state))
		isSame := func(listed playbooks.OpenIncident) bool { return listed.ID == calm.ID }
		if calm.Urgency == diagnose.NothingToDo && !slices.ContainsFunc(view.EndedIncidents, isSame) {
			calm.URL = b.LinkTo(b.chat.Loops.Context(), state.ID)
			view.EndedIncidents = append(view.EndedIncidents, calm)
		}

		survey.Health[i] = dropMemberLosses(health)
		survey.Findings = slices.DeleteFunc(survey.Findings, func(finding diagnose.Finding) bool {
			return finding.Subject == health.Subject
		})
		if len(survey.Findings) == 0 {
			survey.Findings = []diagnose.Finding{
				{Class: diagnose.Quiet, Subject: health.Subject, Headline: calm.Headline, Urgency: diagnose.NothingToDo},
			}
		}
	}

	lead := survey.Primary()
	previousLead := view.Diagnosis.Primary()
	if lead.Class != previousLead.Class || lead.Subject != previousLead.Subject {
		// These were about the previous lead.
		survey.Chart = nil
		survey.Partitions = nil
		survey.RuledOut = nil
		survey.Bearing = nil
	}

	view.Diagnosis = &survey
}

// listJustEnded returns a group's incident if it has ended within the hour. The group's diagnosis may show only the
// restart that fixed it.
func (b *batch) listJustEnded(target diagnose.Target) []playbooks.OpenIncident {
	state, ok := b.FindAbout(target.Cluster, inspect.SubjectOf(target))
	if !ok || target.Group == "" || state.Gathers() {
		return nil
	}

	hasRecovered := state.Dismissal == nil && state.Ailed() && inspect.HasEnded(state)
	if !hasRecovered || b.Now.Sub(state.Ended) > time.Hour {
		return nil
	}

	ended := playbooks.NewOpenIncident(b.chat.Cards.View(state))
	ended.URL = b.LinkTo(b.chat.Loops.Context(), state.ID)
	return []playbooks.OpenIncident{ended}
}

// dropMemberLosses returns how a group is doing now. A loss of members is in the past, so its sign is left out.
func dropMemberLosses(health diagnose.Health) diagnose.Health {
	present := slices.DeleteFunc(slices.Clone(health.Signs), func(sign diagnose.Sign) bool {
		return sign.Kind == diagnose.SignMembersLost
	})
	switch len(present) {
	case len(health.Signs):
		return health
	case 0:
		return diagnose.Health{Subject: health.Subject, State: diagnose.Well, Urgency: diagnose.NothingToDo}
	}

	return diagnose.Health{Subject: health.Subject, State: present[0].State, Urgency: present[0].Urgency, Signs: present}
}

// findCalmCard returns the incident that has accounted for what a survey found in a group, if its card is at most
// "can wait".
func (b *batch) findCalmCard(survey diagnose.Diagnosis, health diagnose.Health) (incident.State, bool) {
	name, isGroup := subjects.GroupName(health.Subject)
	if !isGroup || dropMemberLosses(health).State == diagnose.Unwell {
		return incident.State{}, false
	}

	own := diagnose.Diagnosis{At: survey.At, HistoryFrom: survey.HistoryFrom, Health: []diagnose.Health{health}}
	own.Target = diagnose.Target{Cluster: survey.Target.Cluster, Group: name}
	for _, finding := range survey.Findings {
		if finding.Subject == health.Subject {
			own.Findings = append(own.Findings, finding)
		}
	}

	state, ok := b.findAccountingCard(own.Target, own)
	return state, ok && !b.chat.Cards.ReadUrgency(state).Exceeds(diagnose.CanWait)
}
