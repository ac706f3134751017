package alertrule

import (
	"cmp"
	"regexp"
	"slices"
)

// MeasureError returns what a count of one Kafka error measures, such as FETCH_SESSION_ID_NOT_FOUND.
func MeasureError(name string) Measure { return matchTerms(name) }

// exporterSeries matches what the bot and kminion measure in Kafka.
var exporterSeries = regexp.MustCompile(`(?i)(^|:)(kafka_oncall[_:]|kminion_)`)

// IsKafkaSignal reports whether an alert is known to measure something else than the errors that clients log.
// It takes the same arguments as [MeasureAlert]. Words such as "fetch errors" fit a count of log lines too, so they
// count only on a series of Kafka's own.
func IsKafkaSignal(expression string, labels map[string]string, name string) bool {
	all := scanSeries(expression[:min(len(expression), maxText)])
	name = name[:min(len(name), maxText)]

	m := cmp.Or(measureSeries(all, labels["error"]), measureLabels(labels), matchTerms(name))
	if !m.Has(FetchSessions | Membership | RequestErrors) {
		return m != Unknown
	}

	return slices.ContainsFunc(all, func(s series) bool {
		return brokerSeries.MatchString(s.name) || groupSeries.MatchString(s.name) || exporterSeries.MatchString(s.name)
	})
}
