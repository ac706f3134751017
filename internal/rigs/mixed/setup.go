package mixed

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// CheckSetups finds mistakes before a cluster is started for them.
func CheckSetups(scenario Scenario, setups []stage.Setup) error {
	for i, u := range setups {
		switch {
		case !slices.Contains(stage.SetupNames(), u.Name):
			return fmt.Errorf("set-up %q: the lab knows %v", u.Name, stage.SetupNames())
		case slices.ContainsFunc(setups[:i], func(other stage.Setup) bool { return other.Name == u.Name }):
			return fmt.Errorf("set-up %s is named twice", u.Name)
		case scenario == ChannelBrokers && u.Name != stage.Alerts && u.Name != stage.Baseline:
			return fmt.Errorf("set-up %s: %s is played with %s and %s only", u.Name, scenario, stage.Alerts, stage.Baseline)
		}
		if err := u.Check(); err != nil {
			return err
		}
	}
	return nil
}

func (s *drawStage) startSetup(ctx context.Context, u stage.Setup) (*stage.Server, error) {
	srv, err := s.NewServer(u.Name.Via(), u.Name.IsRestricted())
	if err != nil {
		return nil, err
	}
	if u.Name.Watches() {
		srv.Sources = "    watch: {open_threads: true}\n"
	} else if _, err = s.StartAlerting(ctx, srv, lab.Alerting{Deploy: u.Deploy}); err != nil {
		return nil, fmt.Errorf("starting Prometheus and Alertmanager for %s: %w", u.Name, err)
	}
	if s.plan.Scenario == ChannelLoops { // no real cluster has this many faults in ten minutes
		srv.Sources += "max_new_threads: 100\n"
	}
	return srv, srv.Start(ctx, s.Cluster, u.Oncall)
}
