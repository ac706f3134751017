package alertmanager

import (
	"fmt"
	"net/url"
	"testing"
)

func TestAnnotationsNameTheErrorUnlessTheAlertMeasuresKafka(t *testing.T) {
	const (
		logLines = `sum by (instance) (rate(log_lines_total{level="error"}[5m])) > 0`
		notFound = "Consumers log FETCH_SESSION_ID_NOT_FOUND"
	)
	type pairs = map[string]string

	mapping, err := DefaultMapping().Compile(nil)
	if err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct {
		expression  string
		labels      pairs
		annotations pairs
		want        string
	}{
		"a log shipper": {
			logLines, pairs{"instance": "promtail:9080", "topic": "t"}, pairs{"summary": notFound},
			"FETCH_SESSION_ID_NOT_FOUND fetch cluster",
		},
		"a group": {
			logLines, pairs{"group": "feed"}, pairs{"summary": notFound},
			"FETCH_SESSION_ID_NOT_FOUND fetch group feed",
		},
		"a broker": {
			logLines, pairs{"broker_id": "3"}, pairs{"details": "INVALID_FETCH_SESSION_EPOCH."},
			"INVALID_FETCH_SESSION_EPOCH fetch broker 3",
		},
		"the summary goes first": {
			logLines, pairs{"consumergroup": "feed"}, pairs{"description": notFound, "summary": "UNKNOWN_MEMBER_ID"},
			"UNKNOWN_MEMBER_ID membership group feed",
		},
		"a count of log lines that sounds like Kafka's": {
			`rate(promtail_custom_fetch_errors_total[5m]) > 0`, pairs{}, pairs{"summary": notFound},
			"FETCH_SESSION_ID_NOT_FOUND fetch cluster",
		},
		"two errors": {
			logLines, pairs{"group": "feed"}, pairs{"summary": "UNKNOWN_MEMBER_ID or FETCH_SESSION_ID_NOT_FOUND"},
			"FETCH_SESSION_ID_NOT_FOUND fetch group feed",
		},
		"no error": {
			logLines, pairs{"instance": "promtail:9080"}, pairs{"summary": "Many errors"},
			" other instance promtail:9080",
		},
		"lag": {
			`kafka_consumergroup_lag > 1000`, pairs{"consumergroup": "feed"}, pairs{"summary": notFound},
			" lag group feed",
		},
		"a broker's own count": {
			`rate(kafka_network_requestmetrics_errors_total[5m]) > 0`, pairs{"broker_id": "3"}, pairs{"summary": notFound},
			" other broker 3",
		},
	} {
		c.labels["alertname"] = "Odd"
		link := "http://prometheus:9090/graph?g0.expr=" + url.QueryEscape(c.expression)

		m := mapping.Map(Alert{Labels: c.labels, Annotations: c.annotations, GeneratorURL: link})
		if got := fmt.Sprintf("%s %s %s", m.ErrorName, m.Kind, m.Subject()); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
