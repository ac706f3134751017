package alertmanager

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/alertexpr"
	"github.com/kafka-oncall/kafka-oncall/internal/measure"
)

// parsedAlert is an alert together with what its expression says.
type parsedAlert struct {
	expression string
	// labels are its own, and those that the expression pins.
	labels map[string]string
	// conditions are pinned after an "and". They may be of another target, so only a group counts.
	conditions map[string]string
	measure    measure.Measure
	source     source
	// metric is the first of the expression, or "".
	metric string
	// errorName is what its annotations name, unless it measures a known Kafka signal.
	errorName diagnose.ErrorName
}

// source is the program that serves an alert's series, and whose pod and instance it carries.
type source int

const (
	fromUnknown source = iota
	fromBroker
	fromController
	fromExporter
	fromClient
	fromNode
)

// sources are tried in order. The part of a recording rule's name before a colon doesn't count.
var sources = []struct {
	source source
	metric *regexp.Regexp
}{
	{fromController, regexp.MustCompile(`(^|:)(kafka_controller_|redpanda_cluster_)`)},
	{fromExporter, regexp.MustCompile(`(^|:)(kafka_(topic_|partition_|consumer_?group_|brokers|broker_info|burrow_|oncall_)|kminion_|burrow_|aws_|confluent_kafka_)`)},
	{fromClient, regexp.MustCompile(`(^|:)kafka_(consumer|producer|streams?)_`)},
	{fromBroker, regexp.MustCompile(`(^|:)kafka_(server|network|log|cluster|coordinator)_`)},
	{fromNode, regexp.MustCompile(`(^|:)node_`)},
}

func parseAlert(a Alert, clusters []candidate) parsedAlert {
	out := parsedAlert{expression: a.Expression(), labels: map[string]string{}}
	certain := out.expression != ""
	if !certain {
		out.expression, certain = findExpression(a.Name(), clusters)
	}

	expr := alertexpr.Parse(out.expression)
	if certain {
		maps.Copy(out.labels, expr.Pinned)
		out.conditions = expr.Conditions
	}

	for name, value := range a.Labels {
		// Where a sum has dropped a pinned cluster label, an external label takes its place.
		if out.labels[name] == "" || !slices.Contains(siteLabels, name) {
			out.labels[name] = value
		}
	}

	out.measure = measure.Of(out.expression, a.Labels, a.Name())
	if name := findErrorName(a.Annotations); name != "" && !measure.IsKafkaSignal(out.expression, a.Labels, a.Name()) {
		out.errorName = name
		out.measure = measure.OfError(string(name))
	}

	out.metric = append(expr.Metrics, a.Labels["__name__"])[0]
	out.source = findSource(out.metric, out.measure)
	if !certain {
		out.expression = ""
	}

	return out
}

// findExpression looks a rule up by name: vmalert's link has no expression, and a long link
// is dropped. Of several rules with one name, the first tells the measure but not the subject.
func findExpression(name string, clusters []candidate) (expression string, certain bool) {
	var all []string
	for _, c := range clusters {
		all = append(all, c.Rules[name]...)
	}

	if len(all) == 0 {
		return "", false
	}

	return all[0], len(slices.Compact(all)) == 1
}

// brokerView matches what one broker reports of its own link to the controller or to ZooKeeper.
var brokerView = regexp.MustCompile(`(?i)kafka_server_(broker_?metadata|sessionexpire|zookeeper)`)

func findSource(metric string, m measure.Measure) source {
	switch {
	case m.Has(measure.Connect):
		return fromClient
	case m == measure.Controller && brokerView.MatchString(metric):
		return fromBroker
	case m.Has(measure.Controller | measure.BrokerCount):
		return fromController
	}

	for _, s := range sources {
		if s.metric.MatchString(strings.ToLower(metric)) {
			return s.source
		}
	}

	if m.Has(measure.OfflinePartitions | measure.UncleanElection) {
		return fromController
	}

	return fromUnknown
}
