package card

import "testing"

func TestCardLeavesOutTheLabelOfShippedRules(t *testing.T) {
	labels := map[string]string{"alertname": "KafkaGroupUnread", "severity": "warning", "kafka_oncall_rule": "bot", "group": "orders"}

	if got := formatLabels(labels); got != "group=orders" {
		t.Errorf("the card shows %q, want only the group", got)
	}
}
