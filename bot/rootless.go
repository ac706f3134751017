package bot

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// rootsEvery is how often incidents without a root are looked for.
const rootsEvery = time.Minute

// watchRoots gives every open incident a root, however it lost its own: Slack refused it
// with a word that we don't know, or an earlier release gave it up.
func (s *Server) watchRoots(ctx context.Context) {
	for !s.stopping(ctx) {
		if err := s.restoreRoots(ctx); err != nil && !s.stopping(ctx) {
			s.metrics.storeError(err)
			s.deps.Log.Error("missing roots could not be restored, trying again in a minute", "reason", storeReason(err), "error", err)
		}
		s.sleep(ctx, rootsEvery, nil)
	}
}

func (s *Server) restoreRoots(ctx context.Context) error {
	ids, err := s.store.ListRootless(ctx, string(incident.Closed))
	if err != nil {
		return err
	}
	for _, id := range ids {
		s.deps.Log.Warn("an open incident has no root, posting one", "incident_id", id)
		if err := s.append(ctx, itemRepost, repostEvent{id}); err != nil {
			return err
		}
	}
	return s.store.DropStranded(ctx, string(incident.Closed))
}
