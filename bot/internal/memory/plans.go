package memory

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/collectorapi"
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

	var all []ledger.Plan
	for _, row := range rows {
		var p ledger.Plan
		if json.Unmarshal(row.Body, &p) == nil {
			p.Words = secret.Mask(p.Words) // an earlier release stored them as they were typed
			all = append(all, p)
		}
	}

	m.plans.Store(&all)
	if taker, ok := m.Collector.(collectorapi.PlanTaker); ok {
		taker.SetPlans(m.ListSparingPlans())
	}
}

// ListPlans returns a copy of the plans that were last read from the store.
func (m *Overrides) ListPlans() []ledger.Plan {
	if all := m.plans.Load(); all != nil {
		return slices.Clone(*all)
	}
	return nil
}

// ListSparingPlans is ListPlans for those who know groups only by name. Each plan spares those of private teams elsewhere.
func (m *Overrides) ListSparingPlans() []ledger.Plan {
	plans := m.ListPlans()
	for i, p := range plans {
		plans[i].SparesGroup = func(id string) bool {
			owner := m.Config().FindOwningTeam(p.Cluster, routing.Ref{Group: id}.Subject())
			return routing.Spares(p, owner)
		}
	}

	return plans
}
