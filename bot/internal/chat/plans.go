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
func (b *batch) beginPlan(p ledger.Plan, by person, until time.Time) (playbooks.Message, string) {
	if len(b.ListPlans()) >= maxPlans {
		return card.Sentence(fmt.Sprintf("I keep %d plans at most, so I did nothing. Undo one in /kafka-diagnose list, or use a pattern such as billing-*.", maxPlans)), "refused"
	}

	p.ID, p.By, p.ByID, p.At, p.Until = b.chat.NewID(), by.String(), by.id, b.Now, until
	pages := b.warnOfResolvedPages(directive{Plan: &p, From: p.Channel})

	if err := b.AddPlan(p); err != nil {
		b.chat.Log.Error("planned work was not kept", "error", err)
		return card.Sentence(notStored), "not_kept"
	}

	return by.says("has planned work on " + b.chat.Cards.NamePlanned(p) + " until " + say.Clock(until) + ". " + card.DescribePlanEffect(p) + pages + " /kafka-diagnose list can undo that."), "ok"
}

// describePlanned is a plan's line in the list.
func describePlanned(p ledger.Plan) playbooks.Rich {
	words := " " + say.Upper(past.NamePlan(p))
	if p.CoversLoss {
		words += ", with leaderless partitions, rejected writes and lost data,"
	}
	return playbooks.Rich{{Text: words + " until "}, card.Dated(p.Until), {Text: ", said "}, playbooks.Somebody(p.By, p.ByID), {Text: " at "}, card.Dated(p.At), {Text: "."}}
}

// noteExpected says in an answer that its leading trouble is planned or retired, so that nobody undoes a colleague's work.
func (b *batch) noteExpected(m *playbooks.Message, v playbooks.View, lessons map[routing.Ref]memory.Lesson, channel string) {
	if v.Diagnosis == nil || !v.PlannedUntil.IsZero() || len(m.Next) == 0 || !playbooks.Urgency(v.Diagnosis.Primary()).Exceeds(diagnose.UrgencyUnknown) {
		return
	}

	of := subjects.Parse(v.Diagnosis.Primary().Subject)
	if l := lessons[routing.Ref{Cluster: v.Target.Cluster, Group: of.Name}]; l.Retired && of.Kind == subjects.Group && !b.chat.Config().HidesSubject(l.Cluster, l.Ref().Subject(), channel) {
		m.Summary = slices.Concat(m.Summary, playbooks.T(" "+playbooks.Clean(l.By, card.MaxName)+" has marked "+b.chat.Cards.NameGroup(l.Ref())+" as retired: ask before you start it."))
		return
	}

	for _, p := range b.ListPlans() {
		isOfBroker := p.Whole || slices.ContainsFunc(p.Brokers, func(id int32) bool { return incident.Broker(id).Name == of.Name })
		covers := (of.Kind == subjects.Group && p.CoversGroup(of.Name)) || (of.Kind == subjects.Topic && p.CoversTopic(of.Name)) || (of.Kind == subjects.Broker && isOfBroker)
		if covers && p.Cluster == v.Target.Cluster && p.Until.After(b.Now) && b.refusePrivate(directive{Plan: &p}, channel) == "" {
			m.Summary = slices.Concat(m.Summary, playbooks.Rich{{Text: " " + playbooks.Clean(p.By, card.MaxName) + " has planned work on " + b.chat.Cards.NamePlanned(p) + " until "}, card.Dated(p.Until), {Text: ": ask before you change that."}})
			return
		}
	}
}
