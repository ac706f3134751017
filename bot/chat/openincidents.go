package chat

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// ListOpenIncidents is [card.OpenIncidents.List], with a link to each thread.
func (ch *Chat) ListOpenIncidents(
	ctx context.Context, all []incident.State, target diagnose.Target, diagnosis *diagnose.Diagnosis,
) []wording.OpenIncident {
	findThread := func(id string) (link string, isPosted bool) {
		thread, _, err := ch.Store.Thread(ctx, id)
		if err != nil {
			ch.Log.Warn("an answer can't link an incident's thread", "incident_id", id, "error", err)
		}
		return ch.Workspace.Permalink(thread.Channel, thread.CardTS), thread.CardTS != ""
	}

	return card.OpenIncidents{All: all, View: ch.Cards.View, FindThread: findThread}.List(target, diagnosis)
}
