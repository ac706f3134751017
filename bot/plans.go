package bot

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// planTaker is what a Collector may also be: it keeps planned work out of the metrics that page.
type planTaker interface {
	SetPlans(all []ledger.Plan)
}

const (
	// planKept is how long a plan is known after its end, so that a card which comes only then can name it.
	planKept = time.Hour
	// maxPlans bounds those of all clusters: each open incident holds its cluster's.
	maxPlans = 50
)

// applyPlans reads the stored plans, and hands them to the Collector.
func (s *Server) applyPlans(ctx context.Context) {
	rows, err := s.store.Plans(ctx, s.deps.Now())
	if err != nil {
		s.metrics.storeError(err)
		s.deps.Log.Warn("the planned work could not be read; what was read before still holds", "error", err)
		return
	}
	var all []ledger.Plan
	for _, row := range rows {
		var p ledger.Plan
		if json.Unmarshal(row.Body, &p) == nil {
			p.Words = secret.Mask(p.Words) // an earlier release stored them as they were typed
			all = append(all, p)
		}
	}
	s.plans.Store(&all)
	if taker, ok := s.deps.Collector.(planTaker); ok {
		taker.SetPlans(all)
	}
}

// listPlans returns a copy of the plans as the batch left them.
func (b *batch) listPlans() []ledger.Plan {
	if b.plans != nil {
		return slices.Clone(*b.plans)
	}
	return b.s.listPlans()
}

// listPlans returns a copy of the plans that were last read from the store.
func (s *Server) listPlans() []ledger.Plan {
	if all := s.plans.Load(); all != nil {
		return slices.Clone(*all)
	}
	return nil
}

// tellPlans gives an incident the plans of its cluster, if it has others.
func (b *batch) tellPlans(st incident.State, undoneBy string) incident.State {
	cluster := b.s.refIn(st, "").Cluster
	plans := slices.DeleteFunc(b.listPlans(), func(p ledger.Plan) bool { return cluster != "" && p.Cluster != cluster })
	if st.Phase == incident.Closed || slices.EqualFunc(st.Plans, plans, func(a, b ledger.Plan) bool { return a.ID == b.ID }) {
		return st
	}
	return b.step(st, incident.Replanned{Plans: plans, UndoneBy: undoneBy})
}

// addPlan stores a plan, and tells the open incidents.
func (b *batch) addPlan(p ledger.Plan) error {
	body, err := json.Marshal(p)
	if err != nil {
		return fmt.Errorf("encoding a plan: %w", err)
	}

	row := store.Plan{ID: p.ID, Expires: p.Until.Add(planKept), Body: body}
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.SavePlan(ctx, row) })

	b.setPlans(append(b.listPlans(), p), "", func() { b.s.deps.Log.Info("work planned", listPlanAttrs(p)...) })
	return nil
}

func (b *batch) setPlans(all []ledger.Plan, undoneBy string, log func()) {
	b.plans = &all
	b.announceLesson(log)
	for _, st := range b.s.index.All() {
		if !hasEnded(st) {
			b.tellPlans(st, undoneBy)
		}
	}
}

// beginPlan stores a plan, and returns the answer with the result for the metric.
func (b *batch) beginPlan(p ledger.Plan, by person, until time.Time) (playbooks.Message, string) {
	if len(b.listPlans()) >= maxPlans {
		return sentence(fmt.Sprintf("I keep %d plans at most, so I did nothing. Undo one in /kafka-diagnose list, or use a pattern such as billing-*.", maxPlans)), "refused"
	}
	p.ID, p.By, p.ByID, p.At, p.Until = b.s.deps.NewID(), by.String(), by.id, b.now, until
	pages := b.warnOfResolvedPages(directive{Plan: &p})

	if err := b.addPlan(p); err != nil {
		b.s.deps.Log.Error("planned work was not kept", "error", err)
		return sentence(notStored), "not_kept"
	}
	return by.says("has planned work on " + b.s.namePlanned(p) + " until " + say.Clock(until) + ". " + describePlanEffect(p) + pages + " /kafka-diagnose list can undo that."), "ok"
}

// undoPlan removes a plan, and tells the open incidents.
func (b *batch) undoPlan(p ledger.Plan, by string) {
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.DropPlan(ctx, p.ID) })

	rest := slices.DeleteFunc(b.listPlans(), func(x ledger.Plan) bool { return x.ID == p.ID })
	b.setPlans(rest, by, func() { b.s.deps.Log.Info("planned work undone", append(listPlanAttrs(p), "undone_by", by)...) })
}

func listPlanAttrs(p ledger.Plan) []any {
	return []any{"cluster", p.Cluster, "covers", listPlanned(p), "covers_loss", p.CoversLoss, "by", p.By, "until", p.Until}
}

// listPlanned names all that a plan covers.
func listPlanned(p ledger.Plan) (names []string) {
	if p.Whole {
		return []string{"the whole cluster"}
	}
	for _, g := range p.Groups {
		names = append(names, "group "+playbooks.Clean(g, nameShown))
	}
	for _, t := range p.Topics {
		names = append(names, "topic "+playbooks.Clean(t, nameShown))
	}
	for _, id := range p.Brokers {
		names = append(names, incident.Broker(id).String())
	}
	return names
}

func (s *Server) namePlanned(p ledger.Plan) string {
	names := say.List(listPlanned(p))
	if len(s.cfg().Clusters) > 1 {
		names += " in " + playbooks.Clean(p.Cluster, nameShown)
	}
	return names
}

func describePlanEffect(p ledger.Plan) string {
	except := ", except for leaderless partitions, rejected writes and lost data"
	if p.CoversLoss {
		except = ", not even for leaderless partitions, rejected writes or lost data"
	}
	spared := ""
	if len(p.SparedGroups)+len(p.SparedTopics) > 0 && (p.Whole || strings.Contains(strings.Join(p.Groups, ""), "*")) {
		spared = " The plan doesn't cover what private teams own."
	}
	return "Until then I mention nobody for it" + except + ". If it isn't healthy by then, I do. Alert rules of your own still reach your pager." + spared
}

// describePlanned is a plan's line in the list.
func describePlanned(p ledger.Plan) playbooks.Rich {
	words := " " + say.Upper(past.NamePlan(p))
	if p.CoversLoss {
		words += ", with leaderless partitions, rejected writes and lost data,"
	}
	return playbooks.Rich{{Text: words + " until "}, dated(p.Until), {Text: ", said "}, playbooks.Somebody(p.By, p.ByID), {Text: " at "}, dated(p.At), {Text: "."}}
}

// announcePlan is the reply in the thread of a card that a plan has come to cover.
func announcePlan(p ledger.Plan) playbooks.Message {
	line := playbooks.Rich{{Text: playbooks.Clean(p.By, nameShown) + " says that this is " + past.NamePlan(p) + ", until "}, dated(p.Until), {Text: ". " + describePlanEffect(p)}}
	return playbooks.Message{Text: line.String(), Summary: line}
}

func describeOverrun(p ledger.Plan) playbooks.Rich {
	return playbooks.Rich{{Text: playbooks.Clean(p.By, nameShown) + "'s " + past.NamePlan(p) + " was to end at "}, dated(p.Until), {Text: ", and this isn't healthy yet."}}
}

// noteExpected says in an answer that its leading trouble is planned or retired, so that nobody undoes a colleague's work.
func (b *batch) noteExpected(m *playbooks.Message, v playbooks.View, lessons map[groupRef]lesson, channel string) {
	if v.Diagnosis == nil || !v.PlannedUntil.IsZero() || len(m.Next) == 0 || !playbooks.Urgency(v.Diagnosis.Primary()).Exceeds(diagnose.UrgencyUnknown) {
		return
	}
	of := subjects.Parse(v.Diagnosis.Primary().Subject)
	if l := lessons[groupRef{Cluster: v.Target.Cluster, Group: of.Name}]; l.Retired && of.Kind == subjects.Group && !b.s.cfg().hidesSubject(l.Cluster, l.ref().subject(), channel) {
		m.Summary = slices.Concat(m.Summary, playbooks.T(" "+playbooks.Clean(l.By, nameShown)+" has marked "+b.s.nameGroup(l.ref())+" as retired: ask before you start it."))
		return
	}
	for _, p := range b.listPlans() {
		isOfBroker := p.Whole || slices.ContainsFunc(p.Brokers, func(id int32) bool { return incident.Broker(id).Name == of.Name })
		covers := of.Kind == subjects.Group && p.CoversGroup(of.Name) || of.Kind == subjects.Topic && p.CoversTopic(of.Name) || of.Kind == subjects.Broker && isOfBroker
		if covers && p.Cluster == v.Target.Cluster && p.Until.After(b.now) && b.refusePrivate(directive{Plan: &p}, channel) == "" {
			m.Summary = slices.Concat(m.Summary, playbooks.Rich{{Text: " " + playbooks.Clean(p.By, nameShown) + " has planned work on " + b.s.namePlanned(p) + " until "}, dated(p.Until), {Text: ": ask before you change that."}})
			return
		}
	}
}
