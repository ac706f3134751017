package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// planKept is how long a plan is known after its end, so that a card which comes only then can name it.
const planKept = time.Hour

// ListPlans returns a copy of the plans as the batch left them.
func (b *Batch) ListPlans() []ledger.Plan {
	if b.plans != nil {
		return slices.Clone(*b.plans)
	}
	return b.w.Overrides.ListPlans()
}

// syncPlans gives an incident the plans of its cluster, if it has others.
func (b *Batch) syncPlans(st incident.State, undoneBy string) incident.State {
	cluster := b.w.Config().RefIn(st, "").Cluster
	owner := b.w.Config().FindTeamOf(st)

	plans := slices.DeleteFunc(b.ListPlans(), func(p ledger.Plan) bool {
		isElsewhere := cluster != "" && p.Cluster != cluster
		return isElsewhere || routing.Spares(p, owner)
	})

	if st.Phase == incident.Closed || slices.EqualFunc(st.Plans, plans, func(a, b ledger.Plan) bool { return a.ID == b.ID }) {
		return st
	}

	return b.Step(st, incident.Replanned{Plans: plans, UndoneBy: undoneBy})
}

// AddPlan stores a plan, and tells the open incidents.
func (b *Batch) AddPlan(p ledger.Plan) error {
	body, err := json.Marshal(p)
	if err != nil {
		return fmt.Errorf("encoding a plan: %w", err)
	}

	row := store.Plan{ID: p.ID, Expires: p.Until.Add(planKept), Body: body}
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.SavePlan(ctx, row) })

	b.setPlans(append(b.ListPlans(), p), "", func() { b.w.Log.Info("work planned", listPlanAttrs(p)...) })
	return nil
}

func (b *Batch) setPlans(all []ledger.Plan, undoneBy string, log func()) {
	b.plans = &all
	b.announceOverride(log)
	for _, st := range b.w.index.All() {
		if !inspect.HasEnded(st) {
			b.syncPlans(st, undoneBy)
		}
	}
}

// UndoPlan removes a plan, and tells the open incidents.
func (b *Batch) UndoPlan(p ledger.Plan, by string) {
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.DropPlan(ctx, p.ID) })

	rest := slices.DeleteFunc(b.ListPlans(), func(x ledger.Plan) bool { return x.ID == p.ID })
	b.setPlans(rest, by, func() { b.w.Log.Info("planned work undone", append(listPlanAttrs(p), "undone_by", by)...) })
}

func listPlanAttrs(p ledger.Plan) []any {
	return []any{"cluster", p.Cluster, "covers", card.ListPlanned(p), "covers_loss", p.CoversLoss, "by", p.By, "until", p.Until}
}
