package bot

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/worker"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

const (
	// PageAlert is the alertname under which incidents are posted to Alertmanager.
	PageAlert = routing.PageAlert
	// PageLabel holds the incident's id in those alerts.
	PageLabel = routing.PageLabel
	// WatcherAlert is the alertname of what the watcher reports.
	WatcherAlert = routing.WatcherAlert
	// TestLabel marks an alert that somebody sent to see whether it arrives. Its value names the test.
	TestLabel = worker.TestLabel
)

// TestIncident returns the id of the incident that a test alert becomes. The test finds its message by that id.
func TestIncident(test string) string { return worker.TestIncident(test) }

// IsSelfAlert reports whether an alert is a shipped one about the bot itself, and so about no cluster.
func IsSelfAlert(name string) bool { return card.IsSelfAlert(name) }

// View is what a card shows of an incident at a moment.
func View(st incident.State, words *playbooks.Set, now time.Time) playbooks.View {
	return card.View(st, words, now)
}
