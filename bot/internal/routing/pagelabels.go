package routing

import (
	"maps"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

const (
	// PageAlert is the alertname under which incidents are posted to Alertmanager.
	PageAlert = "KafkaIncident"
	// PageLabel holds the incident's id in those alerts.
	PageLabel = "incident"
)

// IsPage reports whether an alert is one that the bot has posted.
func IsPage(labels map[string]string) bool {
	return labels["alertname"] == PageAlert && labels[PageLabel] != ""
}

// ListPageLabels returns the labels by which Alertmanager routes a page.
func (c Config) ListPageLabels(p incident.PageLabels) map[string]string {
	labels := map[string]string{"alertname": PageAlert, PageLabel: p.Incident, "severity": string(p.Severity), "team": p.Team}
	// A client chooses its group's id, and Alertmanager refuses a label that isn't UTF-8. The store replaces the same bytes.
	labels[string(p.Subject.Kind)], labels["cluster"] = string([]rune(p.Subject.Name)), c.NameCluster(p.Cluster)
	return DropEmpty(labels)
}

// DropEmpty deletes the entries without a value, and returns the map.
func DropEmpty(m map[string]string) map[string]string {
	maps.DeleteFunc(m, func(_, value string) bool { return value == "" })
	return m
}
