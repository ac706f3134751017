package prom

import (
	"testing"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
)

func TestARuleOnKlagsMetricsIsAboutKafka(t *testing.T) {
	for query, want := range map[string]int{
		`sum by (consumer_group) (klag_consumer_lag) > 1000`: 1,
		`group:klag_consumer_lag:sum > 1000`:                 1,
		`disklag_seconds > 5`:                                0,
	} {
		rules := v1.RulesResult{Groups: []v1.RuleGroup{{Name: "shop", Rules: v1.Rules{v1.AlertingRule{Name: "Behind", Query: query}}}}}
		if got := findKafkaRules(rules); len(got) != want {
			t.Errorf("%s: found %d rules, want %d", query, len(got), want)
		}
	}
}
