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
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// maxPlans bounds those of all clusters: each open incident holds its cluster's.
const maxPlans = 50

// beginPlan stores a plan, and returns the answer with the result for the metric.
func (b *batch) beginPlan(plan ledger.Plan, by person, until time.Time) (playbooks.Message, string) {
	if len(b.ListPlans()) >= maxPlans {
		return card.Sentence(fmt.Sprintf("I keep %d plans at most, so I did nothing. Undo one in /kafka-diagnose list, or use a pattern such as billing-*.", maxPlans)), "refused"
	}

	plan.ID, plan.By, plan.ByID, plan.At, plan.Until = b.chat.NewID(), by.String(), by.id, b.Now, until
	pages := b.warnOfResolvedPages(directive{Plan: &plan, From: plan.Channel})

	if err := b.AddPlan(plan); err != nil {
		b.chat.Log.Error("planned work was not kept", "error", err)
		return card.Sentence(notStored), "not_kept"
	}

	return by.announce("has planned work on " + b.chat.Cards.NamePlanned(plan) + " until " + say.Clock(until) + ". " + card.DescribePlanEffect(plan) + pages + " /kafka-diagnose list can undo that."), "ok"
}

// describePlanned is a plan's line in the list.
func describePlanned(plan ledger.Plan) playbooks.Rich {
	words := " " + say.Upper(past.NamePlan(plan))
	if plan.CoversLoss {
		words += ", with leaderless partitions, rejected writes and lost data,"
	}
	return playbooks.Rich{{Text: words + " until "}, card.Dated(plan.Until), {Text: ", said "}, playbooks.Somebody(plan.By, plan.ByID), {Text: " at "}, card.Dated(plan.At), {Text: "."}}
}

// noteExpected says in an answer that its leading trouble is planned or retired, so that nobody undoes a colleague's work.
func (b *batch) noteExpected(message *playbooks.Message, view playbooks.View, lessons map[routing.Ref]memory.Lesson, channel string) {
	if view.Diagnosis == nil || !view.PlannedUntil.IsZero() || len(message.Next) == 0 || !playbooks.Urgency(view.Diagnosis.Primary()).Exceeds(diagnose.UrgencyUnknown) {
		return
	}

	of := subjects.Parse(view.Diagnosis.Primary().Subject)
	if override := lessons[routing.Ref{Cluster: view.Target.Cluster, Group: of.Name}]; override.Retired && of.Kind == subjects.Group && !b.chat.Config().HidesSubject(override.Cluster, override.Ref().Subject(), channel) {
		message.Summary = slices.Concat(message.Summary, playbooks.T(" "+playbooks.Clean(override.By, card.MaxName)+" has marked "+b.chat.Cards.NameGroup(override.Ref())+" as retired: ask before you start it."))
		return
	}

	for _, plan := range b.ListPlans() {
		isOfBroker := plan.Whole || slices.ContainsFunc(plan.Brokers, func(id int32) bool { return incident.Broker(id).Name == of.Name })
		covers := (of.Kind == subjects.Group && plan.CoversGroup(of.Name)) || (of.Kind == subjects.Topic && plan.CoversTopic(of.Name)) || (of.Kind == subjects.Broker && isOfBroker)
		if covers && plan.Cluster == view.Target.Cluster && plan.Until.After(b.Now) && b.refusePrivate(directive{Plan: &plan}, channel) == "" {
			message.Summary = slices.Concat(message.Summary, playbooks.Rich{{Text: " " + playbooks.Clean(plan.By, card.MaxName) + " has planned work on " + b.chat.Cards.NamePlanned(plan) + " until "}, card.Dated(plan.Until), {Text: ": ask before you change that."}})
			return
		}
	}
}
