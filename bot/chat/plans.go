package chat

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// listRunningPlans leaves out the plans that are kept after their end.
func (b *batch) listRunningPlans() []ledger.Plan {
	return slices.DeleteFunc(b.ListPlans(), func(plan ledger.Plan) bool { return !plan.Until.After(b.Now) })
}

// noteExpected adds to an answer that its leading trouble is planned or retired, so that nobody undoes a colleague's work.
func (b *batch) noteExpected(
	message *richtext.Message, view wording.View, overrides map[memory.Key]memory.Override, channel string,
) {
	if view.Diagnosis == nil || !view.PlannedUntil.IsZero() || len(message.Next) == 0 {
		return
	}

	lead := view.Diagnosis.Primary()
	if !wording.Urgency(lead).Exceeds(diagnose.UrgencyUnknown) {
		return
	}

	subject := diagnose.ParseSubject(lead.Subject)
	override := overrides[memory.Key{Ref: routing.Ref{Cluster: view.Target.Cluster, Group: subject.Name}}]
	isRetired := override.Retired && subject.Kind == diagnose.SubjectGroup

	if isRetired && !b.chat.Config().HidesSubject(override.Cluster, override.Ref().Subject(), channel) {
		note := " " + cleanName(override.By) + " has marked " + b.chat.Cards.NameGroup(override.Ref()) +
			" as retired: ask before you start it."
		message.Summary = slices.Concat(message.Summary, richtext.T(note))
		return
	}

	for _, plan := range b.listRunningPlans() {
		applies := planCovers(plan, subject) && plan.Cluster == view.Target.Cluster
		if !applies || b.refusePrivate(proposal{Plan: &plan}, channel) != "" {
			continue
		}

		message.Summary = slices.Concat(message.Summary, richtext.Rich{
			{Text: " " + cleanName(plan.By) + " has planned work on " + b.chat.Cards.NamePlanned(plan) + " until "},
			card.Dated(plan.Until),
			{Text: ": ask before you change that."},
		})
		return
	}
}

// planCovers reports whether a plan covers a group, a topic or a broker.
func planCovers(plan ledger.Plan, subject diagnose.Subject) bool {
	switch subject.Kind {
	case diagnose.SubjectGroup:
		return plan.CoversGroup(subject.Name)
	case diagnose.SubjectTopic:
		return plan.CoversTopic(subject.Name)
	case diagnose.SubjectBroker:
		isSubject := func(id int32) bool { return incident.Broker(id).Name == subject.Name }
		return plan.Whole || slices.ContainsFunc(plan.Brokers, isSubject)
	default:
		return false
	}
}
