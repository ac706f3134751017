package bot

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// enforceRetention removes old data every hour, until the server stops.
func (s *Server) enforceRetention(ctx context.Context) {
	for {
		s.env.Loops.Sleep(ctx, time.Hour, nil)
		if s.env.Loops.Stopping(ctx) {
			return
		}

		s.removeOldData(ctx)
	}
}

// removeOldData goes on after a step that fails. That step is tried again next time.
func (s *Server) removeOldData(ctx context.Context) {
	s.outbox.ForgetShown()
	s.clusters.ForgetClosed()

	keepSince := s.env.Now().Add(-s.env.Config().Retention)
	if err := s.env.Store.Clean(ctx, string(incident.Closed), keepSince); err != nil {
		s.env.Metrics.CountStoreError(err)
		s.env.Log.Error("what is old was not removed, trying again in an hour",
			"reason", env.StoreReason(err), "error", err)
	}

	if err := s.overrides.Tidy(ctx); err != nil {
		s.env.Metrics.CountStoreError(err)
		s.env.Log.Error("overrides for groups were not renewed or removed, trying again in an hour",
			"reason", env.StoreReason(err), "error", err)
	}

	if err := s.episodes.Condense(ctx); err != nil {
		s.env.Metrics.CountStoreError(err)
		s.env.Log.Error("what restless groups did was not summed up, trying again in an hour",
			"reason", env.StoreReason(err), "error", err)
	}
}
