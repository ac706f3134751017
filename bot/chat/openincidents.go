package chat

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// ListOpenIncidents returns the open incidents on a target whose cards aren't green, worst first. With the
// target's diagnosis, which may be nil, they include those on the topics that it reads.
func (ch *Chat) ListOpenIncidents(
	ctx context.Context, all []incident.State, target diagnose.Target, diagnosis *diagnose.Diagnosis,
) (open []wording.OpenIncident) {
	for _, state := range all {
		if !concerns(state, target, diagnosis) {
			continue
		}
		if state.Gathers() || state.Hidden || !incident.IsOpen(state) {
			continue
		}

		listed := wording.NewOpenIncident(ch.Cards.View(state))
		if listed.Urgency == diagnose.NothingToDo {
			continue
		}

		thread, _, err := ch.Store.Thread(ctx, state.ID)
		if err != nil {
			ch.Log.Warn("an answer can't link an incident's thread", "incident_id", state.ID, "error", err)
		}

		if state.Diagnosis == nil && thread.CardTS == "" {
			continue // nobody has seen it, and its first verdict may drop it
		}

		listed.URL = ch.Workspace.Permalink(thread.Channel, thread.CardTS)
		open = append(open, listed)
	}

	slices.SortStableFunc(open, func(a, b wording.OpenIncident) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })
	return open
}

// concerns reports whether an incident is about a target, or may explain its trouble by a topic or a connector.
func concerns(state incident.State, target diagnose.Target, diagnosis *diagnose.Diagnosis) bool {
	if state.Cluster != target.Cluster {
		return false
	}
	if target.IsCluster() {
		return true
	}

	subject := incident.SubjectOf(target)
	if state.About(subject) && !state.HasReleased(subject) {
		return true
	}

	return worker.Starves(state, diagnosis) || worker.IsFedBy(state, target)
}

// ReadIncidents returns those that aren't closed. It reads the store, because only the worker may use the index.
func (ch *Chat) ReadIncidents(ctx context.Context) ([]incident.State, error) {
	rows, err := ch.Store.Incidents(ctx, string(incident.Closed))
	if err != nil {
		return nil, err
	}

	all := make([]incident.State, len(rows))
	for i, row := range rows {
		if err := json.Unmarshal(row.Body, &all[i]); err != nil {
			return nil, fmt.Errorf("reading incident %s: %w", row.ID, err)
		}
	}

	return all, nil
}
