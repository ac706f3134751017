package memory

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// applyPlans reads the stored plans, and hands them to the Collector.
func (m *Overrides) applyPlans(ctx context.Context) {
	rows, err := m.Store.Plans(ctx, m.Now())
	if err != nil {
		m.Metrics.CountStoreError(err)
		m.Log.Warn("the planned work could not be read; what was read before still holds", "error", err)
		return
	}

	var plans []ledger.Plan
	for _, row := range rows {
		var plan ledger.Plan
		if err := json.Unmarshal(row.Body, &plan); err != nil {
			continue
		}

		plan.Words = secret.Mask(plan.Words) // an earlier release stored them as they were typed
		plans = append(plans, plan)
	}

	m.plans.Store(&plans)
	if taker, ok := m.Collector.(env.PlanTaker); ok {
		taker.SetPlans(m.ListSparingPlans())
	}
}

// ListPlans returns a copy of the plans that were last read from the store.
func (m *Overrides) ListPlans() []ledger.Plan {
	if plans := m.plans.Load(); plans != nil {
		return slices.Clone(*plans)
	}
	return nil
}

// ListSparingPlans is ListPlans for callers that know groups only by name. Each plan can tell them which groups it
// spares: those of private teams in other channels.
func (m *Overrides) ListSparingPlans() []ledger.Plan {
	plans := m.ListPlans()
	for i, plan := range plans {
		plans[i].SparesGroup = func(id string) bool {
			owner := m.Config().FindOwningTeam(plan.Cluster, routing.Ref{Group: id}.Subject())
			return routing.Spares(plan, owner)
		}
	}

	return plans
}
