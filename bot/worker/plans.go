package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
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

// ListPlansOf returns the plans that may cover an incident's cases.
func (b *Batch) ListPlansOf(state incident.State) []ledger.Plan {
	cluster := b.w.Config().NameCluster(state.Cluster)
	owner := b.w.Config().FindTeamOf(state)

	return slices.DeleteFunc(b.ListPlans(), func(plan ledger.Plan) bool {
		isElsewhere := !state.IsList() && plan.Cluster != cluster
		return isElsewhere || routing.Spares(plan, owner)
	})
}

// AddPlan stores a plan, and tells the open incidents.
func (b *Batch) AddPlan(plan ledger.Plan) error {
	body, err := json.Marshal(plan)
	if err != nil {
		return fmt.Errorf("encoding a plan: %w", err)
	}

	row := store.Plan{ID: plan.ID, Expires: plan.Until.Add(planKept), Body: body}
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.SavePlan(ctx, row) })

	plans := append(b.ListPlans(), plan)
	b.setPlans(plans, "", func() { b.w.Log.Info("work planned", listPlanAttrs(plan)...) })
	return nil
}

// setPlans replaces all plans, and tells the open incidents. It calls log once that is committed.
func (b *Batch) setPlans(plans []ledger.Plan, undoneBy string, log func()) {
	b.plans = &plans
	b.announceOverride(log)
	for _, state := range b.w.index.All() {
		if !state.HasEnded() {
			b.Step(state, incident.Replanned{UndoneBy: undoneBy})
		}
	}
}

// UndoPlan removes a plan, and tells the open incidents.
func (b *Batch) UndoPlan(plan ledger.Plan, by string) {
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.DropPlan(ctx, plan.ID) })

	rest := slices.DeleteFunc(b.ListPlans(), func(other ledger.Plan) bool { return other.ID == plan.ID })
	b.setPlans(rest, by, func() {
		b.w.Log.Info("planned work undone", append(listPlanAttrs(plan), "undone_by", by)...)
	})
}

func listPlanAttrs(plan ledger.Plan) []any {
	return []any{
		"cluster", plan.Cluster,
		"covers", card.ListPlanned(plan),
		"covers_loss", plan.CoversLoss,
		"by", plan.By,
		"until", plan.Until,
	}
}
