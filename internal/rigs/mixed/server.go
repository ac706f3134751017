package mixed

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// startServers adds each server that it has started to running.
func (s *drawStage) startServers(ctx context.Context, binary string, running map[stage.Via]*stage.Server) error {
	srv, err := s.StartServer(ctx, stage.ViaServe, binary)
	if err != nil {
		return err
	}
	running[stage.ViaServe] = srv
	if s.plan.Scenario.restarts() {
		return s.Cluster.SetWebhook(ctx, "http://"+srv.Addr+"/webhook/alertmanager", srv.WebhookToken)
	}
	if s.SASLAddr != "" {
		if srv, err = s.StartServer(ctx, stage.ViaRestricted, binary); err == nil {
			running[stage.ViaRestricted] = srv
		}
	}
	return err
}
