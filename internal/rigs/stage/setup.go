package stage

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

// Via names the set-up's server and its files.
func (n SetupName) Via() Via { return ViaServe + Via("-"+n) }

// Watches reports whether the server finds trouble without alerts.
func (n SetupName) Watches() bool { return n == Watcher || n == WatcherNoOffsets }

// IsRestricted reports whether the server lacks the ACL to read __consumer_offsets.
func (n SetupName) IsRestricted() bool { return n == AlertsNoOffsets || n == WatcherNoOffsets }

// Release is a binary and the deploy folder that ships with it.
type Release struct{ Oncall, Deploy string }

// Setup is one installation with a Slack of its own.
type Setup struct {
	Name SetupName
	Release
}

// Check looks for the set-up's binary and its deploy folder.
func (u Setup) Check() error {
	if _, err := exec.LookPath(u.Oncall); err != nil {
		return fmt.Errorf("the binary of set-up %s: %w", u.Name, err)
	}
	if _, err := os.Stat(filepath.Join(u.Deploy, routingFile)); err != nil && !u.Name.Watches() {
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

// StartAlerting gives a server a Prometheus and an Alertmanager of its own, since the rules
// read its metrics. It adds the brokers' scrapes to alerting, and returns the URL of Prometheus.
func (s *Stage) StartAlerting(ctx context.Context, srv *Server, alerting lab.Alerting) (string, error) {
	info := s.Cluster.Info()
	var targets []string
	for _, b := range slices.Concat(info.Brokers, info.Controllers) {
		targets = append(targets, b.Metrics)
	}

	alerting.Name = string(srv.via)
	alerting.Server = srv.Addr
	alerting.MoreScrapes += fmt.Sprintf(brokerScrapes, strings.Join(targets, `", "`), info.Name)

	prometheus, alertmanager, err := s.Cluster.StartAlerting(ctx, alerting)
	srv.Sources = formatPrometheus(prometheus, info.Name) + fmt.Sprintf("alertmanager: {url: %q}\n", alertmanager)
	return prometheus, err
}
