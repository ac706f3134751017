package watch

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// docs/metrics.md lists what the watcher serves, in the words of the metrics.
func TestWatcherMetricsAreOnThePage(t *testing.T) {
	page, err := os.ReadFile("../../../docs/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	w, err := New(Config{}, Readers{}, kafkatest.Quiet())
	if err != nil {
		t.Fatal(err)
	}
	form := regexp.MustCompile(`fqName: "(.*?)", help: "(.*?)", .*variableLabels: \{(.*?)\}`)
	for _, c := range append(w.metrics.all(), newBasicsMetrics(w)) {
		descs := make(chan *prometheus.Desc, 20)
		c.Describe(descs)
		close(descs)
		for d := range descs {
			m := form.FindStringSubmatch(d.String())
			labels := ""
			if m[3] != "" {
				labels = "`" + strings.ReplaceAll(m[3], ",", "`, `") + "`"
			}
			if row := fmt.Sprintf("| `%s` | %s | %s |\n", m[1], labels, m[2]); !strings.Contains(string(page), row) {
				t.Errorf("docs/metrics.md lacks this row:\n%s", row)
			}
		}
	}
}

func readGauge(t *testing.T, reg *prometheus.Registry, name string) float64 {
	t.Helper()
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}

	for _, family := range families {
		if family.GetName() == name {
			return family.GetMetric()[0].GetGauge().GetValue()
		}
	}
	t.Fatalf("no metric %s", name)
	return 0
}
