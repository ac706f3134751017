package kafkaconfig

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// This file writes what to add to the configuration of a broker's metrics exporter, so that
// missing MBeans appear under the names that the cluster's dialect reads.

// ExporterAddition is a piece of an exporter's configuration.
type ExporterAddition struct {
	// Instruction says where the lines belong, in whole sentences.
	Instruction string
	// Lines are the items of a YAML list.
	Lines []string
}

const (
	intoObjectNames = "If the JMX exporter's configuration has includeObjectNames (or whitelistObjectNames), " +
		"add these lines to that list. Otherwise look for a rule, or an excludeObjectNames or " +
		"metric_relabel_configs entry, that drops the metrics. " +
		"deploy/jmx-exporter/kafka-broker.yaml is a complete configuration."

	intoAllowList = "Add these lines to spec.kafka.metricsConfig.values.allowList. That list replaces the operator's " +
		"default, so it must also name all other metrics that you use. " +
		"Without the operator, add the patterns to prometheus.metrics.reporter.allowlist."

	ifStillMissing = " If a metric stays missing, look for a list of object names in that configuration, " +
		"or for a metric_relabel_configs entry that drops it."
)

// RestoreMBeans returns what makes a dialect's exporter serve the MBeans. It has no lines if the dialect
// is unknown, or if [CanRestoreMBean] holds for none of the MBeans.
func RestoreMBeans(dialect string, missing []diagnose.MBean) ExporterAddition {
	missing = slices.DeleteFunc(slices.Clone(missing), func(b diagnose.MBean) bool { return !CanRestoreMBean(dialect, b) })

	switch dialect {
	case withoutRules:
		return ExporterAddition{Instruction: intoObjectNames, Lines: listDistinct(missing, writeObjectName)}
	case metricsReporter:
		return ExporterAddition{Instruction: intoAllowList, Lines: listDistinct(missing, writeAllowedName)}
	}

	s := styles[dialect]
	instruction := s.instruction + ifStillMissing
	if dialect == "strimzi" && slices.Contains(missing, diagnose.SignalErrorsAny.MBean()) {
		instruction = "Strimzi's newest example rules leave out all request metrics. " + instruction
	}

	return ExporterAddition{Instruction: instruction, Lines: s.writeRules(missing)}
}

// CanRestoreMBean reports whether an addition to the dialect's configuration brings the MBean back.
// The JVM's metrics come from the exporter itself, and only the default names include a mean.
func CanRestoreMBean(dialect string, b diagnose.MBean) bool {
	if dialect == withoutRules {
		return b != diagnose.SignalBrokerGC.MBean()
	}

	_, hasRules := styles[dialect]
	known := hasRules || dialect == metricsReporter
	return known && b.Domain != "java.lang" && b.Attribute != "Mean"
}

func writeObjectName(b diagnose.MBean) string {
	name := b.Domain + ":type=" + b.Type
	if b.Name != "" {
		name += ",name=" + b.Name
	}
	return "- " + name + ",*"
}

func writeAllowedName(b diagnose.MBean) string {
	return `- "` + joinName(b.Domain, b.Type) + `.*"`
}

// listDistinct returns the different texts of the MBeans, sorted.
func listDistinct(beans []diagnose.MBean, text func(diagnose.MBean) string) []string {
	var texts []string
	for _, b := range beans {
		texts = append(texts, text(b))
	}

	slices.Sort(texts)
	return slices.Compact(texts)
}

var underscores = strings.NewReplacer(".", "_", "-", "_")

func joinName(parts ...string) string {
	return strings.ToLower(underscores.Replace(strings.Join(parts, "_")))
}
