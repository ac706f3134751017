package kafkaconfig

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// rule is one rule of the JMX exporter.
type rule struct {
	pattern, name string
	// labels are the inside of a YAML flow mapping.
	labels string
}

// writeRules writes one rule for each series name. All percentiles share a rule.
func (s style) writeRules(missing []diagnose.MBean) []string {
	var rules []rule
	var percentiles []diagnose.MBean
	for _, b := range missing {
		switch {
		case strings.HasSuffix(b.Attribute, "thPercentile"):
			percentiles = append(percentiles, b)
		case b.Type == "socket-server-metrics":
			rules = append(rules, s.buildSocketRules()...)
		default:
			rules = append(rules, s.buildRule(b))
		}
	}

	if len(percentiles) > 0 {
		rules = append(rules, buildPercentileRule(percentiles))
	}

	slices.SortFunc(rules, func(a, b rule) int { return strings.Compare(a.pattern, b.pattern) })

	var lines []string
	for _, r := range slices.Compact(rules) {
		lines = append(lines, r.write(s.prefix)...)
	}

	return lines
}

// buildRule exports a gauge or a meter. A request meter is exported for all requests, because the
// counters that exist prove that an absent one is zero.
func (s style) buildRule(b diagnose.MBean) rule {
	var keys, labels string
	switch {
	case b.Type != "RequestMetrics":
	case s.fusesKeys:
		keys = `, request=(.+)`
		labels = `request: "$1"`
	case b.Name == "ErrorsPerSec":
		keys = `, request=(\w+), error=(\w+)`
		labels = `request: "$1", error: "$2"`
	default:
		keys = `, request=(\w+), version=(\d+)`
		labels = `request: "$1", version: "$2"`
	}

	return rule{
		pattern: fmt.Sprintf("%s<type=%s, name=%s%s><>%s:", b.Domain, b.Type, b.Name, keys, b.Attribute),
		name:    s.name(b),
		labels:  labels,
	}
}

func buildPercentileRule(beans []diagnose.MBean) rule {
	names := listDistinct(beans, func(b diagnose.MBean) string { return b.Name })
	requests := listDistinct(beans, func(b diagnose.MBean) string { return b.Request })

	const pattern = "kafka.network<type=RequestMetrics, name=(%s), request=(%s)><>(50|99)thPercentile:"
	return rule{
		pattern: fmt.Sprintf(pattern, strings.Join(names, "|"), strings.Join(requests, "|")),
		name:    "kafka_network_requestmetrics_$1",
		labels:  `request: "$2", quantile: "0.$3"`,
	}
}

// buildSocketRules also exports the connections by client library, which rules drop along with the counters.
func (s style) buildSocketRules() []rule {
	const (
		bean     = "kafka.server<type=socket-server-metrics, "
		software = "clientSoftwareName=(.+), clientSoftwareVersion=(.+), "
		listener = "listener=(.+), networkProcessor=(.+)><>"
	)

	counters := rule{
		pattern: bean + listener + "(connection-creation|failed-authentication)-total:",
		name:    s.socketCounter,
		labels:  `listener: "$1", network_processor: "$2"`,
	}

	connections := rule{
		pattern: bean + software + listener + "connections:",
		name:    s.connections,
		labels:  `client_software_name: "$1", client_software_version: "$2", listener: "$3", network_processor: "$4"`,
	}

	return []rule{counters, connections}
}

func (r rule) write(prefix string) []string {
	lines := []string{"- pattern: '" + r.pattern + "'", "  name: " + prefix + r.name}

	// From version 1.0 on, the exporter appends _total to a counter's name, and takes it from any other.
	if strings.HasSuffix(r.name, "_total") {
		lines = append(lines, "  type: COUNTER")
	}

	if r.labels != "" {
		lines = append(lines, "  labels: {"+r.labels+"}")
	}

	return lines
}
