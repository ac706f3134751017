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

// findCardThatKnows returns the incident that has accounted for what a diagnosis of a group leads with.
func (b *batch) findCardThatKnows(t diagnose.Target, d diagnose.Diagnosis) (incident.State, bool) {
	st, ok := b.FindAbout(t.Cluster, inspect.SubjectOf(t))
	return st, ok && st.Dismissal == nil && d.Primary().Urgency.Exceeds(diagnose.UrgencyUnknown) && st.Knows(d, d.At)
}

// measuresOnly reports whether an incident follows the trouble of a target's group, and of no other.
func measuresOnly(st incident.State, t diagnose.Target) bool {
	own, _ := st.Target()
	return t.Group != "" && own.Group == t.Group && st.IsAiling() && st.Dismissal == nil && !st.Gathers() && len(st.Common()) == 0
}

// findCardToAnswerWith returns the open incident whose card knows at least as much as an ask's diagnosis. So it is where both
// have the same check of one group, where the card has accounted for what the ask's check leads with, and whenever the
// card of the ask's thread is more urgent.
func (b *batch) findCardToAnswerWith(a worker.Ask) (incident.State, bool) {
	st, ok := b.Incident(a.Incident)
	if ok && a.Look == "" && st.Diagnosis != nil && st.IsAiling() {
		isMoreUrgent := b.chat.Cards.ReadUrgency(st).Exceeds(playbooks.Urgency(a.Diagnosis.Primary()))
		if isMoreUrgent || measuresOnly(st, a.Target) {
			return st, true
		}
	}

	return b.findCardThatKnows(a.Target, *a.Diagnosis)
}

// viewThroughCard answers an ask about an incident's subject. While the trouble lasts, that is the card. Afterwards it is
// the new check alone, and the incident is listed.
func (b *batch) viewThroughCard(st incident.State, a worker.Ask) playbooks.View {
	card := b.chat.Cards.View(st)
	if st.IsAiling() && !st.HasReleased(inspect.SubjectOf(a.Target)) {
		card.IncidentID = ""
		card.AnswerID = a.ID
		return card
	}

	listed := playbooks.NewOpenIncident(card)
	listed.URL = b.LinkTo(b.chat.Loops.Context(), st.ID)

	v := playbooks.View{
		Target:         a.Diagnosis.Target,
		Diagnosis:      a.Diagnosis,
		IsSettled:      true,
		EndedIncidents: []playbooks.OpenIncident{listed},
		LastLook:       b.Now,
		AnswerID:       a.ID,
	}

	if lacksOwnStep(st, a.Diagnosis.Primary()) {
		return b.chat.Config().Playbooks.Fill(v, nil)
	}

	return v
}

// lacksOwnStep reports whether a finding is the eviction of a group whose shared card has another group's step.
func lacksOwnStep(st incident.State, f diagnose.Finding) bool {
	return f.Subject != st.Cause().Subject && slices.ContainsFunc(st.Common(), func(x incident.Standing) bool {
		return x.Subject.String() == f.Subject && x.Course.Trigger != "" && x.Course.Trigger == f.Class.Trigger()
	})
}

// yieldToCards takes those groups out of a survey's trouble whose cards are green, or look better.
func (b *batch) yieldToCards(v *playbooks.View) {
	d := *v.Diagnosis
	d.Findings, d.Health = slices.Clone(d.Findings), slices.Clone(d.Health)
	for i, h := range d.Health {
		st, ok := b.findCalmCard(*v.Diagnosis, h)
		if !ok {
			continue
		}

		card := playbooks.NewOpenIncident(b.chat.Cards.View(st))
		if card.Urgency == diagnose.NothingToDo && !slices.ContainsFunc(v.EndedIncidents, func(x playbooks.OpenIncident) bool { return x.ID == card.ID }) {
			card.URL = b.LinkTo(b.chat.Loops.Context(), st.ID)
			v.EndedIncidents = append(v.EndedIncidents, card)
		}

		d.Health[i] = forgetLosses(h)
		d.Findings = slices.DeleteFunc(d.Findings, func(f diagnose.Finding) bool { return f.Subject == h.Subject })
		if len(d.Findings) == 0 {
			d.Findings = []diagnose.Finding{{Class: diagnose.Quiet, Subject: h.Subject, Headline: card.Headline, Urgency: diagnose.NothingToDo}}
		}
	}

	if d.Primary().Class != v.Diagnosis.Primary().Class || d.Primary().Subject != v.Diagnosis.Primary().Subject {
		d.Chart, d.Partitions, d.RuledOut, d.Bearing = nil, nil, nil, nil // they were about the finding that led
	}

	v.Diagnosis = &d
}

// listJustEnded returns a group's incident if it has ended within the hour. The group's diagnosis may show only the restart that
// fixed it.
func (b *batch) listJustEnded(t diagnose.Target) []playbooks.OpenIncident {
	st, ok := b.FindAbout(t.Cluster, inspect.SubjectOf(t))
	if !ok || t.Group == "" || st.Gathers() || st.Dismissal != nil || !st.Ailed() || !inspect.HasEnded(st) || b.Now.Sub(st.Ended) > time.Hour {
		return nil
	}
	card := playbooks.NewOpenIncident(b.chat.Cards.View(st))
	card.URL = b.LinkTo(b.chat.Loops.Context(), st.ID)
	return []playbooks.OpenIncident{card}
}

// forgetLosses returns how a group is doing now: a loss of members is past.
func forgetLosses(h diagnose.Health) diagnose.Health {
	present := slices.DeleteFunc(slices.Clone(h.Signs), func(s diagnose.Sign) bool { return s.Kind == diagnose.SignMembersLost })
	switch len(present) {
	case len(h.Signs):
		return h
	case 0:
		return diagnose.Health{Subject: h.Subject, State: diagnose.Well, Urgency: diagnose.NothingToDo}
	}

	return diagnose.Health{Subject: h.Subject, State: present[0].State, Urgency: present[0].Urgency, Signs: present}
}

// findCalmCard returns the incident that has accounted for what a survey found in a group, if its card asks for nobody.
func (b *batch) findCalmCard(survey diagnose.Diagnosis, h diagnose.Health) (incident.State, bool) {
	name, isGroup := subjects.GroupName(h.Subject)
	if !isGroup || forgetLosses(h).State == diagnose.Unwell {
		return incident.State{}, false
	}

	own := diagnose.Diagnosis{At: survey.At, HistoryFrom: survey.HistoryFrom, Health: []diagnose.Health{h}}
	own.Target = diagnose.Target{Cluster: survey.Target.Cluster, Group: name}
	for _, f := range survey.Findings {
		if f.Subject == h.Subject {
			own.Findings = append(own.Findings, f)
		}
	}

	st, ok := b.findCardThatKnows(own.Target, own)
	return st, ok && !b.chat.Cards.ReadUrgency(st).Exceeds(diagnose.CanWait)
}
