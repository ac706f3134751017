package kafkaconfig

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// These dialects have no rules that name series.
const (
	withoutRules    = "jmx-none"
	metricsReporter = "strimzi-metrics-reporter"
)

// style is how a dialect's rules name series. The collector's tests hold it to the dialect.
type style struct {
	instruction string
	// prefix stands before every name.
	prefix string
	// name names the series of a gauge or a meter.
	name func(diagnose.MBean) string
	// fusesKeys says that the label request also holds the error or the version.
	fusesKeys bool
	// socketCounter and connections are names, with the groups of their rules' patterns.
	socketCounter, connections string
}

const (
	intoRules = "Paste these lines at the top of rules in the JMX exporter's configuration, " +
		"indented like the rules that are there."
	intoConfigMap = "Paste these lines at the top of rules in the ConfigMap that spec.kafka.metricsConfig names, " +
		"indented like the rules that are there."
	intoChart = "Paste these lines under metrics.jmx.extraRules in the chart's values."

	sockets            = "kafka_server_socket_server_metrics_"
	labelledCounter    = sockets + "$3_total"
	labelledConnection = sockets + "connections_software"
)

// perSecStyle is that of Confluent's and Grafana's rules.
var perSecStyle = style{
	instruction:   intoRules,
	name:          nameInLowerCase,
	socketCounter: "kafka_server_socketservermetrics_$3",
	connections:   "kafka_server_socketservermetrics_connections",
}

// styles are by the dialect's name in the evidence.
var styles = map[string]style{
	"confluent": perSecStyle,
	"grafana":   perSecStyle,
	"strimzi": {
		instruction:   intoConfigMap,
		name:          nameWithTotal,
		socketCounter: labelledCounter,
		connections:   labelledConnection,
	},
	"jmx-examples": {
		instruction:   intoRules,
		name:          nameWithTotal,
		socketCounter: sockets + "listener_$1_networkprocessor_$2_$3_total",
		connections:   sockets + "clientsoftwarename_$1_clientsoftwareversion_$2_listener_$3_networkprocessor_$4_connections",
	},
	"bitnami": {
		instruction:   intoChart,
		name:          nameWithAttribute,
		fusesKeys:     true,
		socketCounter: labelledCounter,
		connections:   labelledConnection,
	},
	// Any name will do here, except one by which the cluster would be taken for a known dialect.
	"by MBean names in HELP": {
		instruction:   intoRules,
		prefix:        "jmx_",
		name:          nameWithTotal,
		socketCounter: labelledCounter,
		connections:   labelledConnection,
	},
}

func nameInLowerCase(b diagnose.MBean) string { return joinName(b.Domain, b.Type, b.Name) }

func nameWithTotal(b diagnose.MBean) string {
	name := nameInLowerCase(b)
	if b.Attribute != "Count" {
		return name
	}

	if stem, isRate := strings.CutSuffix(name, "persec"); isRate {
		return stem + "_total"
	}

	return name + "_count_total"
}

func nameWithAttribute(b diagnose.MBean) string {
	if b.Domain == "kafka.server" {
		return joinName(b.Domain, b.Type, "total", b.Name, b.Attribute)
	}
	return joinName(b.Domain, b.Type, b.Name, b.Attribute)
}
