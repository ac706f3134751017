package prom

import (
	"cmp"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A dialect says under which series names one exporter configuration serves
// the signals. To add one:
//
//  1. write a function that returns its dialect, with the [naming] of its rules,
//  2. list it in dialects, more specific ones first,
//  3. record a scrape, cut the needed series into testdata/dialects, and list
//     what it must resolve to in resolve.tsv,
//  4. say in diagnose/kafkaconfig how its rules name a missing series.
//
// The names were recorded from Kafka 3.9.2 and 4.4.0 under the JMX exporter
// 0.20.0, 1.0.1 and 1.6.0 and under Strimzi's Metrics Reporter. What an unknown
// configuration serves is looked up by its HELP texts (helped).
type dialect struct {
	// name goes into the verdict.
	name string
	// title names it for people.
	title string
	// probe is a series that only this dialect's family has.
	probe string
	// marks are series of which one must exist besides probe; none = no further
	// condition.
	marks []string
	// signals maps a signal to its selectors.
	signals map[diagnose.Signal][]string
	// naming finds the MBeans that are no signal; nil where names are not known.
	naming naming
	// witness narrows what is fetched for SignalErrorsAny: one counter that any
	// called broker has is enough to prove that errors are counted, and all of
	// them would be most of the answer.
	witness string
	// scale converts a series to the signal's unit, by metric name.
	scale map[string]float64
	// beanLabels are what an unknown exporter calls the labels request and error, in that order.
	beanLabels []string
	// census selects the connections by client library, "" = not exported.
	census string
	// hints say what to change in the exporter: by a missing signal, or its MBean's type or attribute.
	hints map[string]string
	// otherwise is the hint for all other signals.
	otherwise string
	// censusHint is the hint for a missing census.
	censusHint string
	// note is a reservation about the whole source, found when the dialect was.
	note string
	// hasErrorCounters says that the cluster had error counters when its HELP texts were read.
	hasErrorCounters bool
}

// Hints for a missing signal. The rules to paste are too long for a card.
const (
	runCheck = "Run kafka-oncall check, which prints the lines to add to the exporter's configuration."
	leftOut  = "The brokers' exporter leaves this metric out. " + runCheck
)

// Auxiliary signals: read to find out which broker a series belongs to, never
// shown as evidence.
const (
	auxPartitions diagnose.Signal = "aux.partitions"
	auxController diagnose.Signal = "aux.active_controller"
	auxAppInfo    diagnose.Signal = "aux.app_info"
	// auxRequests proves that request counters are visible, as SignalErrorsAny
	// does for error counters: both kinds are born with their first use.
	auxRequests diagnose.Signal = "aux.requests"
	// auxUnclean is counted by controllers, which need not be brokers.
	auxUnclean diagnose.Signal = "aux.unclean_elections"
)

// dialects is the table, most specific first. All clients share it, so it is read-only.
var dialects = sync.OnceValue(func() []dialect {
	return []dialect{strimzi(), jmxExamples(), jmxNone(), confluent(), grafana(), bitnami(), metricsReporter()}
})

// custom is no dialect at all: only the configured overrides are read.
func custom() dialect {
	const hint = "The exporter's series names are not known; give a selector under prometheus.overrides."
	return dialect{name: "custom", title: "selectors from the configuration", otherwise: hint, censusHint: hint}
}

// jmxNone is the JMX exporter without rules, which Amazon MSK's open monitoring
// serves: one name a bean type and attribute, the bean's keys as labels.
func jmxNone() dialect {
	d := dialect{
		name: "jmx-none", title: "JMX exporter without rules (MSK open monitoring)",
		probe:     "kafka_network_RequestMetrics_Count",
		scale:     map[string]float64{"java_lang_Runtime_StartTime": 0.001},
		census:    `kafka_server_socket_server_metrics_connections{clientSoftwareName!=""}`,
		otherwise: leftOut,
		censusHint: "Without rules the JMX exporter serves socket-server-metrics; look for a metric_relabel_configs or includeObjectNames entry " +
			"that drops kafka_server_socket_server_metrics_connections.",
	}

	d.mapSignals(nameWithoutRules)

	// The Runtime bean is the broker's in every set-up; process_start_time_seconds
	// is the exporter's own where it runs beside the broker.
	d.signals[diagnose.SignalProcessStart] = append(d.signals[diagnose.SignalProcessStart], "process_start_time_seconds")
	d.signals[auxAppInfo] = []string{"kafka_server_app_info_StartTimeMs"}

	return d
}

// ruled begins the dialect of a rule file; the arguments are those of [nameInLowerCase].
func ruled(perSec string, sockets ...string) dialect {
	d := dialect{probe: "kafka_network_requestmetrics_errors" + perSec, otherwise: leftOut}
	d.mapSignals(nameInLowerCase(perSec, sockets...))
	d.hints = map[string]string{
		"Mean": "These exporter rules keep percentiles and drop the mean.",
		"GarbageCollector": "The JMX exporter as a Java agent serves jvm_gc_collection_seconds; " +
			"look for a metric_relabel_configs entry that drops it.",
		"Runtime": "The JMX exporter as a Java agent serves process_start_time_seconds; look for a metric_relabel_configs entry that drops it.",
	}

	return d
}

// jmxExamples is jmx_exporter's examples/kafka-2_0_0.yml and
// kafka-kraft-3_0_0.yml. The first has no app-info id before Kafka 4.4 and no
// census, the second fuses both into the series name.
func jmxExamples() dialect {
	d := ruled("_total", `{__name__=~"kafka_server_socket_server_metrics_listener_.+_networkprocessor_[0-9]+_%s_total"}`)
	d.name = "jmx-examples"
	d.title = "JMX exporter with its example rules"
	d.signals[auxAppInfo] = []string{
		`{__name__=~"kafka_server_app_info_client_id_[0-9]+_start_time_ms"}`,
		"kafka_server_quota_start_time_ms",
	}

	d.census = `{__name__=~"kafka_server_socket_server_metrics_clientsoftwarename_.+_connections"}`
	d.censusHint = "The rules kafka-2_0_0.yml drop the connections by client library. " + runCheck

	return d
}

// strimzi is Strimzi's kafka-metrics.yaml. Since September 2026 that file drops all
// RequestMetrics, and all of socket-server-metrics but connection-count.
func strimzi() dialect {
	d := ruled("_total", "kafka_server_socket_server_metrics_%s_total")
	d.name = "strimzi"
	d.title = "Strimzi's JMX exporter rules"
	d.marks = []string{"kafka_server_raftmetrics_current_state", "kafka_server_socket_server_metrics_connections_software"}
	d.census = "kafka_server_socket_server_metrics_connections_software"

	const narrowed = "Strimzi's newest example rules leave this metric out. " + runCheck
	d.hints["RequestMetrics"] = narrowed
	d.hints[socketMetrics] = narrowed
	d.censusHint = narrowed

	return d
}

// hint says what to change so that a missing signal becomes readable.
func (d dialect) hint(s diagnose.Signal) string {
	return cmp.Or(d.hints[string(s)], d.hints[s.MBean().Attribute], d.hints[s.MBean().Type], d.otherwise)
}
