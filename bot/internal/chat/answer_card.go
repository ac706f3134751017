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

// One diagnosis can't tell a restart's effect, or an eviction that is over. So an answer raises
// no alarm over what a card has accounted for.

// findAccountingCard returns the incident that has accounted for what a diagnosis of a group leads with.
func (b *batch) findAccountingCard(target diagnose.Target, diagnosis diagnose.Diagnosis) (incident.State, bool) {
	state, ok := b.FindAbout(target.Cluster, inspect.SubjectOf(target))
	return state, ok && state.Dismissal == nil && diagnosis.Primary().Urgency.Exceeds(diagnose.UrgencyUnknown) && state.Knows(diagnosis, diagnosis.At)
}

// measuresOnly reports whether an incident follows the trouble of a target's group, and of no other.
func measuresOnly(state incident.State, target diagnose.Target) bool {
	own, _ := state.Target()
	return target.Group != "" && own.Group == target.Group && state.IsAiling() && state.Dismissal == nil && !state.Gathers() && len(state.Common()) == 0
}

// findCardToAnswerWith returns the open incident whose card knows at least as much as an ask's diagnosis. So it is where both
// have the same check of one group, where the card has accounted for what the ask's check leads with, and whenever the
// card of the ask's thread is more urgent.
func (b *batch) findCardToAnswerWith(ask worker.Ask) (incident.State, bool) {
	state, ok := b.Incident(ask.Incident)
	if ok && ask.Look == "" && state.Diagnosis != nil && state.IsAiling() {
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
	card := b.chat.Cards.View(state)
	if state.IsAiling() && !state.HasReleased(inspect.SubjectOf(ask.Target)) {
		card.IncidentID = ""
		card.AnswerID = ask.ID
		return card
	}

	listed := playbooks.NewOpenIncident(card)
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
	return finding.Subject != state.Cause().Subject && slices.ContainsFunc(state.Common(), func(x incident.Standing) bool {
		return x.Subject.String() == finding.Subject && x.Course.Trigger != "" && x.Course.Trigger == finding.Class.Trigger()
	})
}

// dropTroubleOfCalmCards takes those groups out of a survey's trouble whose cards are green, or look better.
func (b *batch) dropTroubleOfCalmCards(view *playbooks.View) {
	diagnosis := *view.Diagnosis
	diagnosis.Findings, diagnosis.Health = slices.Clone(diagnosis.Findings), slices.Clone(diagnosis.Health)
	for i, health := range diagnosis.Health {
		state, ok := b.findCalmCard(*view.Diagnosis, health)
		if !ok {
			continue
		}

		card := playbooks.NewOpenIncident(b.chat.Cards.View(state))
		if card.Urgency == diagnose.NothingToDo && !slices.ContainsFunc(view.EndedIncidents, func(x playbooks.OpenIncident) bool { return x.ID == card.ID }) {
			card.URL = b.LinkTo(b.chat.Loops.Context(), state.ID)
			view.EndedIncidents = append(view.EndedIncidents, card)
		}

		diagnosis.Health[i] = dropMemberLosses(health)
		diagnosis.Findings = slices.DeleteFunc(diagnosis.Findings, func(finding diagnose.Finding) bool { return finding.Subject == health.Subject })
		if len(diagnosis.Findings) == 0 {
			diagnosis.Findings = []diagnose.Finding{{Class: diagnose.Quiet, Subject: health.Subject, Headline: card.Headline, Urgency: diagnose.NothingToDo}}
		}
	}

	if diagnosis.Primary().Class != view.Diagnosis.Primary().Class || diagnosis.Primary().Subject != view.Diagnosis.Primary().Subject {
		diagnosis.Chart, diagnosis.Partitions, diagnosis.RuledOut, diagnosis.Bearing = nil, nil, nil, nil // they were about the finding that led
	}

	view.Diagnosis = &diagnosis
}

// listJustEnded returns a group's incident if it has ended within the hour. The group's diagnosis may show only the restart that
// fixed it.
func (b *batch) listJustEnded(target diagnose.Target) []playbooks.OpenIncident {
	state, ok := b.FindAbout(target.Cluster, inspect.SubjectOf(target))
	if !ok || target.Group == "" || state.Gathers() || state.Dismissal != nil || !state.Ailed() || !inspect.HasEnded(state) || b.Now.Sub(state.Ended) > time.Hour {
		return nil
	}
	card := playbooks.NewOpenIncident(b.chat.Cards.View(state))
	card.URL = b.LinkTo(b.chat.Loops.Context(), state.ID)
	return []playbooks.OpenIncident{card}
}

// dropMemberLosses returns how a group is doing now: a loss of members is past.
func dropMemberLosses(health diagnose.Health) diagnose.Health {
	present := slices.DeleteFunc(slices.Clone(health.Signs), func(s diagnose.Sign) bool { return s.Kind == diagnose.SignMembersLost })
	switch len(present) {
	case len(health.Signs):
		return health
	case 0:
		return diagnose.Health{Subject: health.Subject, State: diagnose.Well, Urgency: diagnose.NothingToDo}
	}

	return diagnose.Health{Subject: health.Subject, State: present[0].State, Urgency: present[0].Urgency, Signs: present}
}

// findCalmCard returns the incident that has accounted for what a survey found in a group, if its card asks for nobody.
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
