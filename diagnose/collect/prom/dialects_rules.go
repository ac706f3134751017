package prom

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// perSec holds what the rule files of Confluent and of Grafana have in common:
// Kafka's own names in lower case. The meters are cumulative counts in spite of
// their "persec".
func perSec() dialect {
	d := ruled("persec", "kafka_server_socketservermetrics_%s", "kafka_server_socketservermetrics_%s_total")
	d.census = `kafka_server_socketservermetrics_connections{client_software_name=~".+"}`
	return d
}

// confluent is kafka_broker.yml of Confluent's jmx-monitoring-stacks. For the
// first 120 s after a start there is no scrape (its startDelaySeconds).
func confluent() dialect {
	d := perSec()
	d.name = "confluent"
	d.title = "Confluent's JMX exporter rules (jmx-monitoring-stacks)"
	d.marks = []string{"kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate"}
	d.otherwise = leftOut + " For the first 120 s after a start, Confluent's rules serve nothing (startDelaySeconds)."
	d.censusHint = "Confluent's kafka_broker.yml keeps connections by client library; look for a changed rule or a metric_relabel_configs entry that drops kafka_server_socketservermetrics_connections."
	return d
}

// grafana is kafka-mixin/jmx/kafka_broker.yml of Grafana's jsonnet-libs.
func grafana() dialect {
	d := perSec()
	d.name = "grafana"
	d.title = "Grafana's JMX exporter rules (kafka-mixin)"
	d.censusHint = "Grafana's kafka_broker.yml keeps connections by client library; look for a changed rule or a metric_relabel_configs entry that drops kafka_server_socketservermetrics_connections."
	return d
}

// bitnami is the JMX configuration of Bitnami's chart. Its exporter runs beside
// the broker and reads it over remote JMX, so that there are no JVM metrics of
// the broker but its Runtime bean; a rule fuses the second key of a bean into
// the first label (request="Fetch, error=NONE").
func bitnami() dialect {
	d := dialect{
		name: "bitnami", title: "Bitnami's JMX exporter rules",
		probe:      "kafka_network_requestmetrics_errorspersec_count",
		scale:      map[string]float64{"java_lang_runtime_starttime": 0.001},
		census:     "kafka_server_socket_server_metrics_connections_software",
		otherwise:  leftOut,
		censusHint: "The rules of Bitnami's chart drop the connections by client library. " + runCheck,
	}

	d.mapSignals(nameAsBitnami)
	delete(d.signals, diagnose.SignalBrokerGC)
	d.hints = map[string]string{
		"Mean":             "The rules of Bitnami's chart drop the mean.",
		"Runtime":          "Keep java.lang:* in metrics.jmx.whitelistObjectNames, and look for a metric_relabel_configs entry that drops it.",
		"GarbageCollector": "The exporter of Bitnami's chart runs beside the broker, and doesn't report its garbage collection.",
	}

	return d
}

// How Bitnami's rules join the keys of a bean in the label request: one comma,
// one space.
const (
	fusedError   = ", error="
	fusedVersion = ", version="
)

// unfuse splits such a label into its keys.
func unfuse(lset map[string]string) {
	head, rest, ok := strings.Cut(lset["request"], ", ")
	if key, value, two := strings.Cut(rest, "="); ok && two {
		lset["request"], lset[key] = head, value
	}
}

// metricsReporter is Strimzi's Metrics Reporter, a plug-in of the broker. The
// operator's default allow-list leaves out the fetch session cache; the
// reporter's own default (.*) has all.
func metricsReporter() dialect {
	const setting = "prometheus.metrics.reporter.allowlist (with the Strimzi operator: spec.kafka.metricsConfig.values.allowList)"
	d := ruled("persec_total", "kafka_server_socket_server_metrics_%s")
	d.name = "strimzi-metrics-reporter"
	d.title = "Strimzi Metrics Reporter"
	d.census = `kafka_server_socket_server_metrics_connections{clientSoftwareName=~".+"}`
	d.signals[auxAppInfo] = []string{"kafka_server_app_info_start_time_ms"}
	d.hints["Mean"] = "The metrics reporter serves percentiles but no mean."
	d.hints["Runtime"] = "Look for a metric_relabel_configs entry that drops process_start_time_seconds."
	d.otherwise = "The allow-list of the metrics reporter leaves this metric out. " + runCheck
	d.censusHint = "The allow-list of the metrics reporter may leave out the connections by client library: add kafka_server_socket_server_metrics.* to " + setting + "."

	return d
}
