package routing

import (
	"maps"
	"strconv"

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
func (c Config) ListPageLabels(page incident.PageLabels) map[string]string {
	labels := map[string]string{
		"alertname": PageAlert,
		PageLabel:   page.Incident,
		"severity":  string(page.Severity),
		"team":      page.Team,
	}

	// A client chooses its group's id, and Alertmanager refuses a label that isn't UTF-8. Going through runes replaces
	// the invalid bytes, as the store does.
	labels[string(page.Subject.Kind)] = string([]rune(page.Subject.Name))
	labels["cluster"] = c.NameCluster(page.Cluster) // last, as the subject's kind may be "cluster" too

	if page.Escalation > 0 {
		labels["escalation"] = strconv.Itoa(page.Escalation)
	}

	return DropEmpty(labels)
}

// DropEmpty deletes the entries without a value, and returns the map.
func DropEmpty(m map[string]string) map[string]string {
	maps.DeleteFunc(m, func(_, value string) bool { return value == "" })
	return m
}
