package alertmanager

import (
	"net/url"
	"os"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// These alerts have only the consumer's labels, and one of them reads a JVM's series, which a broker has too.
func TestTheShippedAlertsOnConsumersAreAboutTheirGroup(t *testing.T) {
	data, err := os.ReadFile("../../deploy/prometheus/rules-clients.yaml")
	if err != nil {
		t.Fatal(err)
	}

	var file struct {
		Groups []struct {
			Rules []struct{ Alert, Expr string }
		}
	}
	if err := yaml.Unmarshal(data, &file); err != nil {
		t.Fatal(err)
	}

	mapping, err := DefaultMapping().WithClusters([]string{"east"}, buildInventory).Compile(nil)
	if err != nil {
		t.Fatal(err)
	}

	for _, rule := range file.Groups[0].Rules {
		if rule.Alert == "" {
			continue
		}

		got := mapping.Map(Alert{
			Labels:       map[string]string{"alertname": rule.Alert, "client_id": "consumer-of-east-1", "job": "shop", "instance": "10.2.7.31:8080"},
			GeneratorURL: "http://prometheus/graph?g0.expr=" + url.QueryEscape(rule.Expr),
		})

		if got.Group != "of-east" || got.Kind != incident.KindMembership || got.Broker != nil {
			t.Errorf("%s: %+v", rule.Alert, got)
		}
	}
}
