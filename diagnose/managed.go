package diagnose

import (
	"regexp"
	"slices"
)

// hostWithoutExporter matches services that give nobody their brokers' JMX metrics.
var hostWithoutExporter = regexp.MustCompile(`\.(confluent\.cloud|servicebus\.windows\.net|aivencloud\.com|kafka-serverless\.[a-z0-9-]+\.amazonaws\.com)$`)

// RunsWithoutBrokerMetrics reports that they are absent by design, not by a failure: no
// Prometheus is set, or the service exports none.
func (e Evidence) RunsWithoutBrokerMetrics() bool {
	managed := (e.Cluster.Flavour != "" && e.Cluster.Flavour != "apache") ||
		slices.ContainsFunc(e.Brokers, func(b Broker) bool { return hostWithoutExporter.MatchString(b.Host) })
	return e.Metrics.Status == StatusSkipped || (e.Metrics.Status == StatusEmpty && managed)
}
