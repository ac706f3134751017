package chat

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// maxPlans limits the plans of all clusters together, because each open incident holds a copy of its cluster's.
const maxPlans = 50

// beginPlan stores a plan, and returns the answer with the result for the metric.
func (b *batch) beginPlan(plan ledger.Plan, by person, until time.Time) (richtext.Message, string) {
	if len(b.ListPlans()) >= maxPlans {
		text := fmt.Sprintf("I keep %d plans at most, so I did nothing. "+
			"Undo one in /kafka-diagnose list, or use a pattern such as billing-*.", maxPlans)
		return card.Sentence(text), "refused"
	}

	plan.ID = b.chat.NewID()
	plan.By = by.String()
	plan.ByID = by.id
	plan.At = b.Now
	plan.Until = until
	pages := b.warnOfResolvedPages(resolvedCommand{Plan: &plan, From: plan.Channel})

	if err := b.AddPlan(plan); err != nil {
		b.chat.Log.Error("planned work was not kept", "error", err)
		return card.Sentence(notStored), "not_kept"
	}

	what := "has planned work on " + b.chat.Cards.NamePlanned(plan) + " until " + say.Clock(until) + ". "
	return by.announce(what + card.DescribePlanEffect(plan) + pages + " /kafka-diagnose list can undo that."), "ok"
}

// describePlanned is a plan's line in the list.
func describePlanned(plan ledger.Plan) richtext.Rich {
	words := " " + say.Upper(history.NamePlan(plan))
	if plan.CoversLoss {
		words += ", with leaderless partitions, rejected writes and lost data,"
	}

	return richtext.Rich{
		{Text: words + " until "}, card.Dated(plan.Until),
		{Text: ", said "}, richtext.Somebody(plan.By, plan.ByID),
		{Text: " at "}, card.Dated(plan.At), {Text: "."},
	}
}

// noteExpected adds to an answer that its leading trouble is planned or retired, so that nobody undoes a colleague's work.
func (b *batch) noteExpected(
	message *richtext.Message, view wording.View, overrides map[routing.Ref]memory.Override, channel string,
) {
	if view.Diagnosis == nil || !view.PlannedUntil.IsZero() || len(message.Next) == 0 {
		return
	}

	lead := view.Diagnosis.Primary()
	if !wording.Urgency(lead).Exceeds(diagnose.UrgencyUnknown) {
		return
	}

	subject := diagnose.ParseSubject(lead.Subject)
	override := overrides[routing.Ref{Cluster: view.Target.Cluster, Group: subject.Name}]
	isRetired := override.Retired && subject.Kind == diagnose.SubjectGroup

	if isRetired && !b.chat.Config().HidesSubject(override.Cluster, override.Ref().Subject(), channel) {
		note := " " + cleanName(override.By) + " has marked " + b.chat.Cards.NameGroup(override.Ref()) +
			" as retired: ask before you start it."
		message.Summary = slices.Concat(message.Summary, richtext.T(note))
		return
	}

	for _, plan := range b.ListPlans() {
		applies := planCovers(plan, subject) && plan.Cluster == view.Target.Cluster && plan.Until.After(b.Now)
		if !applies || b.refusePrivate(resolvedCommand{Plan: &plan}, channel) != "" {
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
