package deploy

import (
	"os"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

type alertRule struct {
	Alert  string
	Expr   string
	Labels map[string]string
}

func readAlertRules(t *testing.T, path string) (alerts []alertRule) {
	t.Helper()

	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	var file struct{ Groups []struct{ Rules []alertRule } }
	if err := yaml.Unmarshal(text, &file); err != nil {
		t.Fatal(err)
	}

	for _, group := range file.Groups {
		for _, rule := range group.Rules {
			if rule.Alert != "" {
				alerts = append(alerts, rule)
			}
		}
	}
	if len(alerts) == 0 {
		t.Fatalf("%s has no alerts", path)
	}

	return alerts
}

func TestEveryShippedAlertSaysWhatItReads(t *testing.T) {
	for _, folder := range []string{"prometheus", "helm/kafka-oncall/rules"} {
		for _, name := range []string{"bot", "brokers", "clients", "groups"} {
			path := folder + "/rules-" + name + ".yaml"

			for _, rule := range readAlertRules(t, path) {
				want := alertrule.ReadsKafka
				if strings.Contains(rule.Expr, "kafka_oncall_") {
					want = alertrule.ReadsBot
				}

				if got := rule.Labels[alertrule.ShippedLabel]; got != want {
					t.Errorf("%s: %s has %s=%q, want %q", path, rule.Alert, alertrule.ShippedLabel, got, want)
				}
			}
		}
	}
}
