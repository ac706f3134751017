package prom

import (
	"slices"
	"testing"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestEveryDialectCollectsEveryErrorCode(t *testing.T) {
	for _, name := range []string{"msk", "jmxexample-kraft", "jmxexample-2_0_0", "strimzi", "strimzi-metrics-reporter", "confluent", "grafana", "bitnami"} {
		st, at := recorded(t, name+"-4.4.0", labels.Label{Name: "instance", Value: "10.0.0.7:7071"})
		b := byID(t, prom(t, st, Config{}).Brokers(t.Context(), at, lookBack, brokers(1)), 1)
		var got []string
		for _, s := range b.Signals[diagnose.SignalRequestErrors].Series {
			got = append(got, s.Labels["request"]+" "+s.Labels["error"])
		}
		if !slices.Contains(got, "JoinGroup MEMBER_ID_REQUIRED") || slices.Contains(got, "Fetch NONE") {
			t.Errorf("%s: %q", name, got)
		}
	}
}
