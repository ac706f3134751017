package alertmanager

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertexpr"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// parsedAlert is an alert together with what its expression says.
type parsedAlert struct {
	expression string
	// labels are its own, and those that the expression pins.
	labels map[string]string
	// conditions are pinned after an "and". They may be of another target, so only a group counts.
	conditions map[string]string
	measure    alertrule.Measure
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

// parseAlert reads an alert's expression, and works out what it measures and which program reports it.
func parseAlert(alert Alert, clusters []candidate) parsedAlert {
	expression := alert.Expression()
	isCertain := expression != ""
	if !isCertain {
		expression, isCertain = findExpression(alert.Name(), clusters)
	}

	// An expression that may be another rule's tells only what is measured.
	expr := alertexpr.Parse(expression)
	parsed := parsedAlert{labels: map[string]string{}}
	if isCertain {
		parsed.expression = expression
		parsed.conditions = expr.Conditions
		maps.Copy(parsed.labels, expr.Pinned)
	}

	for name, value := range alert.Labels {
		// A pinned site label wins: where a sum has dropped it, the alert has an external label of that name instead.
		isPinnedSite := parsed.labels[name] != "" && slices.Contains(siteLabels, name)
		if !isPinnedSite {
			parsed.labels[name] = value
		}
	}

	parsed.measure = alertrule.MeasureAlert(expression, alert.Labels, alert.Name())

	errorName := findErrorName(alert.Annotations)
	if errorName != "" && !alertrule.IsKafkaSignal(expression, alert.Labels, alert.Name()) {
		parsed.errorName = errorName
		parsed.measure = alertrule.MeasureError(string(errorName))
	}

	parsed.metric = alert.Labels["__name__"]
	if len(expr.Metrics) > 0 {
		parsed.metric = expr.Metrics[0]
	}
	parsed.source = findSource(parsed.metric, parsed.measure)

	return parsed
}

// findExpression looks a rule up by name: vmalert's link has no expression, and a long link
// is dropped. Of several rules with one name, the first tells the measure but not the subject.
func findExpression(name string, clusters []candidate) (expression string, certain bool) {
	var expressions []string
	for _, cluster := range clusters {
		expressions = append(expressions, cluster.Rules[name]...)
	}

	if len(expressions) == 0 {
		return "", false
	}

	return expressions[0], len(slices.Compact(expressions)) == 1
}

// brokerView matches what one broker reports of its own link to the controller or to ZooKeeper.
var brokerView = regexp.MustCompile(`(?i)kafka_server_(broker_?metadata|sessionexpire|zookeeper)`)

func findSource(metric string, measured alertrule.Measure) source {
	switch {
	case measured.Has(alertrule.Connect):
		return fromClient
	case measured == alertrule.Controller && brokerView.MatchString(metric):
		return fromBroker
	case measured.Has(alertrule.Controller | alertrule.BrokerCount):
		return fromController
	}

	for _, known := range sources {
		if known.metric.MatchString(strings.ToLower(metric)) {
			return known.source
		}
	}

	if measured.Has(alertrule.OfflinePartitions | alertrule.UncleanElection) {
		return fromController
	}

	return fromUnknown
}
