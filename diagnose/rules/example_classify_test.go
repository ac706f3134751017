package rules_test

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// Consumers of two brokers log FETCH_SESSION_ID_NOT_FOUND. The error is the same, and the cause is not:
// one broker has restarted, and the other's fetch session cache is too small.
//
// The evidence is built by hand here. Package collect reads it from a cluster, and Decode from a file.
func ExampleClassify() {
	now := time.Date(2026, time.March, 2, 12, 0, 0, 0, time.UTC)
	ok := diagnose.Reading{Status: diagnose.StatusOK}

	// metric has one value for each minute up to now, as Prometheus scraped them.
	metric := func(values ...float64) diagnose.Metric {
		var samples []diagnose.Sample
		for i, value := range values {
			age := time.Duration(len(values)-1-i) * time.Minute
			samples = append(samples, diagnose.Sample{T: now.Add(-age), V: value})
		}
		return diagnose.Metric{Reading: ok, Series: []diagnose.Series{{Samples: samples}}}
	}

	startedAgo := func(age time.Duration) diagnose.Metric {
		start := float64(now.Add(-age).Unix())
		return metric(slices.Repeat([]float64{start}, 11)...)
	}

	// Kafka creates an error's counter at its first error. Any other one shows that errors are exported at all.
	anyErrors := metric(1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1)

	// Broker 1 started 11 minutes ago. Each of its 40 consumers got one error when its partitions came back.
	restarted := diagnose.Broker{
		ID:       1,
		Identity: ok,
		Slots:    diagnose.Setting{Reading: ok, Value: "1000"},
		Demand:   diagnose.Demand{Reading: ok, Consumers: 40, Connections: 45},
		Signals: map[diagnose.Signal]diagnose.Metric{
			diagnose.SignalProcessStart: startedAgo(11 * time.Minute),
			diagnose.SignalLeaders:      metric(0, 0, 12, 12, 12, 12, 12, 12, 12, 12, 12),
			diagnose.SignalErrors70:     metric(0, 0, 40, 40, 40, 40, 40, 40, 40, 40, 40), // FETCH_SESSION_ID_NOT_FOUND
			diagnose.SignalErrorsAny:    anyErrors,
			diagnose.SignalEvictions:    metric(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0),
			diagnose.SignalSessions:     metric(0, 0, 40, 40, 40, 40, 40, 40, 40, 40, 40),
		},
	}

	// Broker 2 has been up for a day. Its 40 consumers share 32 slots, and each eviction brings an error.
	crowded := diagnose.Broker{
		ID:       2,
		Identity: ok,
		Slots:    diagnose.Setting{Reading: ok, Value: "32"},
		Demand:   diagnose.Demand{Reading: ok, Consumers: 40, Connections: 45},
		Signals: map[diagnose.Signal]diagnose.Metric{
			diagnose.SignalProcessStart: startedAgo(24 * time.Hour),
			diagnose.SignalLeaders:      metric(12, 12, 12, 12, 12, 12, 12, 12, 12, 12, 12),
			diagnose.SignalErrors70:     metric(0, 0, 8, 8, 16, 16, 24, 24, 32, 32, 40),
			diagnose.SignalErrorsAny:    anyErrors,
			diagnose.SignalEvictions:    metric(0, 0, 8, 8, 16, 16, 24, 24, 32, 32, 40),
			diagnose.SignalSessions:     metric(32, 32, 32, 32, 32, 32, 32, 32, 32, 32, 32),
		},
	}

	for _, broker := range []diagnose.Broker{restarted, crowded} {
		evidence := diagnose.Evidence{
			Schema:        diagnose.SchemaVersion,
			At:            now,
			WindowSeconds: 600,
			Target:        diagnose.Target{Cluster: "prod", Broker: &broker.ID},
			Cluster:       diagnose.Cluster{Reading: ok},
			Metrics:       diagnose.MetricsSource{Reading: ok},
			Brokers:       []diagnose.Broker{broker},
		}

		diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())

		finding := diagnosis.Primary()
		fmt.Printf("%s (%s, %s): %s\n", finding.Class, finding.Confidence, finding.Urgency, finding.Headline)
	}

	// Output:
	// restart-burst (confirmed, nothing-to-do): Broker 1 restarted; its clients have new fetch sessions
	// cache-thrash (likely, can-wait): Broker 2's fetch session cache is probably thrashing
}
