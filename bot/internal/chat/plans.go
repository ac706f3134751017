package chat

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/subjects"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// maxPlans limits the plans of all clusters together, because each open incident holds a copy of its cluster's.
const maxPlans = 50

// beginPlan stores a plan, and returns the answer with the result for the metric.
func (b *batch) beginPlan(plan ledger.Plan, by person, until time.Time) (playbooks.Message, string) {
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
func describePlanned(plan ledger.Plan) playbooks.Rich {
	words := " " + say.Upper(past.NamePlan(plan))
	if plan.CoversLoss {
		words += ", with leaderless partitions, rejected writes and lost data,"
	}

	return playbooks.Rich{
		{Text: words + " until "}, card.Dated(plan.Until),
		{Text: ", said "}, playbooks.Somebody(plan.By, plan.ByID),
		{Text: " at "}, card.Dated(plan.At), {Text: "."},
	}
}

// noteExpected adds to an answer that its leading trouble is planned or retired, so that nobody undoes a colleague's work.
func (b *batch) noteExpected(
	message *playbooks.Message, view playbooks.View, overrides map[routing.Ref]memory.Override, channel string,
) {
	if view.Diagnosis == nil || !view.PlannedUntil.IsZero() || len(message.Next) == 0 {
		return
	}

	lead := view.Diagnosis.Primary()
	if !playbooks.Urgency(lead).Exceeds(diagnose.UrgencyUnknown) {
		return
	}

	subject := subjects.Parse(lead.Subject)
	override := overrides[routing.Ref{Cluster: view.Target.Cluster, Group: subject.Name}]
	isRetired := override.Retired && subject.Kind == subjects.Group

	if isRetired && !b.chat.Config().HidesSubject(override.Cluster, override.Ref().Subject(), channel) {
		note := " " + cleanName(override.By) + " has marked " + b.chat.Cards.NameGroup(override.Ref()) +
			" as retired: ask before you start it."
		message.Summary = slices.Concat(message.Summary, playbooks.T(note))
		return
	}

	for _, plan := range b.ListPlans() {
		applies := planCovers(plan, subject) && plan.Cluster == view.Target.Cluster && plan.Until.After(b.Now)
		if !applies || b.refusePrivate(resolvedCommand{Plan: &plan}, channel) != "" {
			continue
		}

		message.Summary = slices.Concat(message.Summary, playbooks.Rich{
			{Text: " " + cleanName(plan.By) + " has planned work on " + b.chat.Cards.NamePlanned(plan) + " until "},
			card.Dated(plan.Until),
			{Text: ": ask before you change that."},
		})
		return
	}
}

// planCovers reports whether a plan covers a group, a topic or a broker.
func planCovers(plan ledger.Plan, subject subjects.Subject) bool {
	switch subject.Kind {
	case subjects.Group:
		return plan.CoversGroup(subject.Name)
	case subjects.Topic:
		return plan.CoversTopic(subject.Name)
	case subjects.Broker:
		isSubject := func(id int32) bool { return incident.Broker(id).Name == subject.Name }
		return plan.Whole || slices.ContainsFunc(plan.Brokers, isSubject)
	default:
		return false
	}
}
