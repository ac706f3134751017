package mixed

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/lab"
)

// SetupName says how a server learns of trouble, and what it may read.
type SetupName string

// The set-ups.
const (
	Alerts           SetupName = "alerts"  // the shipped rules and routing
	Watcher          SetupName = "watcher" // Kafka and Slack only
	AlertsNoOffsets  SetupName = "alerts-no-offsets"
	WatcherNoOffsets SetupName = "watcher-no-offsets"
	Baseline         SetupName = "baseline" // like Alerts, for another release
)

// SetupNames lists them all.
func SetupNames() []SetupName {
	return []SetupName{Alerts, Watcher, AlertsNoOffsets, WatcherNoOffsets, Baseline}
}

func (n SetupName) via() Via           { return ViaServe + Via("-"+n) }
func (n SetupName) watches() bool      { return n == Watcher || n == WatcherNoOffsets }
func (n SetupName) isRestricted() bool { return n == AlertsNoOffsets || n == WatcherNoOffsets }

// Release is a binary and the deploy folder that ships with it.
type Release struct{ Oncall, Deploy string }

// Setup is one installation with a Slack of its own.
type Setup struct {
	Name SetupName
	Release
}

// CheckSetups finds mistakes before a cluster is started for them.
func CheckSetups(scenario Scenario, setups []Setup) error {
	for i, u := range setups {
		switch {
		case !slices.Contains(SetupNames(), u.Name):
			return fmt.Errorf("set-up %q: the lab knows %v", u.Name, SetupNames())
		case slices.ContainsFunc(setups[:i], func(other Setup) bool { return other.Name == u.Name }):
			return fmt.Errorf("set-up %s is named twice", u.Name)
		case scenario == ChannelBrokers && u.Name != Alerts && u.Name != Baseline:
			return fmt.Errorf("set-up %s: %s is played with %s and %s only", u.Name, scenario, Alerts, Baseline)
		}
		if err := u.Check(); err != nil {
			return err
		}
	}
	return nil
}

// Check looks for the set-up's binary and its deploy folder.
func (u Setup) Check() error {
	if _, err := exec.LookPath(u.Oncall); err != nil {
		return fmt.Errorf("the binary of set-up %s: %w", u.Name, err)
	}
	if _, err := os.Stat(filepath.Join(u.Deploy, routingFile)); err != nil && !u.Name.watches() {
		return fmt.Errorf("the deploy folder of set-up %s: %w", u.Name, err)
	}
	return nil
}

const routingFile = "alertmanager/receiver.yaml"

// brokerScrapes continues the shipped prometheus.yaml, which ends with its scrape_configs.
const brokerScrapes = `  - job_name: kafka
    static_configs: [{targets: ["%s"], labels: {cluster: %q}}]
global: {scrape_interval: 30s, scrape_timeout: 30s, evaluation_interval: 30s}
`

func (s *stage) startSetup(ctx context.Context, u Setup) (*server, error) {
	srv, err := s.newServer(u.Name.via(), u.Name.isRestricted())
	if err != nil {
		return nil, err
	}
	if u.Name.watches() {
		srv.sources = "    watch: {open_threads: true}\n"
	} else if _, err = s.startAlerting(ctx, srv, lab.Alerting{Deploy: u.Deploy}); err != nil {
		return nil, fmt.Errorf("starting Prometheus and Alertmanager for %s: %w", u.Name, err)
	}
	if s.plan.Scenario == ChannelLoops { // no real cluster has this many faults in ten minutes
		srv.sources += "max_new_threads: 100\n"
	}
	return srv, srv.start(ctx, s.cluster, u.Oncall)
}

// startAlerting gives a server a Prometheus and an Alertmanager of its own, since the rules
// read its metrics. It adds the brokers' scrapes to alerting, and returns the URL of Prometheus.
func (s *stage) startAlerting(ctx context.Context, srv *server, alerting lab.Alerting) (string, error) {
	info := s.cluster.Info()
	var targets []string
	for _, b := range slices.Concat(info.Brokers, info.Controllers) {
		targets = append(targets, b.Metrics)
	}

	alerting.Name = string(srv.via)
	alerting.Server = srv.addr
	alerting.MoreScrapes += fmt.Sprintf(brokerScrapes, strings.Join(targets, `", "`), info.Name)

	prometheus, alertmanager, err := s.cluster.StartAlerting(ctx, alerting)
	srv.sources = formatPrometheus(prometheus, info.Name) + fmt.Sprintf("alertmanager: {url: %q}\n", alertmanager)
	return prometheus, err
}
