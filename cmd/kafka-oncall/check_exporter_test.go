package main

import (
	"strings"
	"testing"
)

func TestCheckPrintsExporterRulesInOneMessage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.drop = "requestmetrics|connection_creation"

	out, code := w.check()

	if messages := strings.Count(out, "The exporter leaves out"); code != 1 || messages != 1 {
		t.Errorf("exit code %d with %d messages about the exporter, want 1 and 1:\n%s", code, messages, out)
	}

	said := strings.Join(strings.Fields(out), " ")
	for _, want := range []string{
		"so I can't see errors that clients get",
		"Strimzi's newest example rules leave out all request metrics",
		"in the ConfigMap that spec.kafka.metricsConfig names",
		"name: kafka_network_requestmetrics_errors_total",
		"name: kafka_network_requestmetrics_requests_total",
		"name: kafka_server_socket_server_metrics_$3_total",
	} {
		if !strings.Contains(said, want) {
			t.Errorf("check doesn't say %q:\n%s", want, out)
		}
	}

	if strings.Contains(out, "FetchSessionCache") {
		t.Errorf("check prints a rule for a metric that is there:\n%s", out)
	}
}
