package preflight

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

func TestShippedRulesAreKnownWithAndWithoutTheirLabel(t *testing.T) {
	mapping, err := alertmanager.DefaultMapping().Compile(nil)
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		what, name, expression, label string
		repeatsIncident               bool
	}{
		{"a changed copy", "GroupUnread", "site:group_trouble", alertrule.ReadsBot, true},
		{"an older copy", "KafkaGroupUnread", "kafka_oncall_group_trouble", "", true},
		{"a rule on an exporter", "KafkaLag", "kafka_consumergroup_lag > 5", alertrule.ReadsKafka, false},
		{"a rule about the bot", "KafkaOncallOutageUnpaged", "kafka_oncall_outages_unpaged > 0", alertrule.ReadsBot, false},
	} {
		check := ruleCheck{mapping: mapping}
		check.tryRule(diagnose.AlertRule{Name: c.name, Expression: c.expression, FixedLabels: map[string]string{alertrule.ShippedLabel: c.label}})

		if got := check.alerts[0].repeatsIncident; got != c.repeatsIncident {
			t.Errorf("%s repeats an incident: %v, want %v", c.what, got, c.repeatsIncident)
		}
	}
}
