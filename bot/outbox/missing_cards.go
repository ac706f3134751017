package outbox

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// cardsEvery is how often incidents without a card are looked for.
const cardsEvery = time.Minute

// WatchCards has a card posted for every open incident that lacks one. Slack may have refused it with an error that
// we don't know, or an earlier release may have given it up.
func (s *Sender) WatchCards(ctx context.Context) {
	for !s.Loops.Stopping(ctx) {
		err := s.restoreCards(ctx)
		if err != nil && !s.Loops.Stopping(ctx) {
			s.Metrics.CountStoreError(err)
			s.Log.Error("missing roots could not be restored, trying again in a minute",
				"reason", env.StoreReason(err), "error", err)
		}

		s.Loops.Sleep(ctx, cardsEvery, nil)
	}
}

func (s *Sender) restoreCards(ctx context.Context) error {
	ids, err := s.Store.ListWithoutCard(ctx, string(incident.Closed))
	if err != nil {
		return err
	}

	for _, id := range ids {
		s.Log.Warn("an open incident has no root, posting one", "incident_id", id)
		if err := s.Inbox.Append(ctx, env.EventRepost, RepostEvent{id}); err != nil {
			return err
		}
	}

	return s.Store.DropStranded(ctx, string(incident.Closed))
}
