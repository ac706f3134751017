package bot_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

const metricsIntro = `# Metrics

The bot serves these metrics on ` + "`/metrics`" + `. The first table is about the bot itself, and the second about [what it sees of Kafka](#what-the-watcher-sees).
Every label in the first table has a fixed set of values, so the number of those series doesn't grow with your cluster.

[The shipped rules](#alerts-about-the-bot) cover a bot that is down, can't store or can't deliver. You may also want to alert when ` + "`kafka_oncall_outbox_oldest_seconds`" + ` is above 60, or when
` + "`kafka_oncall_store_errors_total`" + `, ` + "`kafka_oncall_fallback_total`" + ` or ` + "`kafka_oncall_posts_total{result=\"dropped\"}`" + ` increases.

<!-- go test ./bot -run MetricsPage -update writes everything above the next heading. -->

| metric | type | labels | meaning |
|---|---|---|---|
`

// The page lists every metric that New registers.
func TestMetricsPage(t *testing.T) {
	r := bottest.NewRig(t)
	r.Open()
	defer r.Stop()
	got := metricsIntro + strings.Join(rows(t, r.Server), "")
	path := filepath.Join("..", "docs", "metrics.md")
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	// What follows is the watcher's, which has a test of its own.
	want, watcher, _ := strings.Cut(string(page), "\n## ")
	if evidencetest.ShouldUpdate() {
		if err := os.WriteFile(path, []byte(got+"\n## "+watcher), 0o644); err != nil {
			t.Fatal(err)
		}
		want = got
	}
	if got != want {
		t.Errorf("docs/metrics.md is behind: run with -update")
	}
}

// rows describes the metrics in their order in the code. A vector without
// children is not gathered, so descriptions are read instead.
func rows(t *testing.T, s *bot.Server) []string {
	t.Helper()
	var out []string
	for _, c := range bot.ListMetrics(s) {
		ch := make(chan *prometheus.Desc, 4)
		c.Describe(ch)
		d := (<-ch).String()
		out = append(out, fmt.Sprintf("| `%s` | %s | %s | %s |\n", between(d, `fqName: "`, `"`), typeOf(c), labelsOf(d), between(d, `help: "`, `", `)))
	}
	return out
}

func between(s, from, to string) string {
	_, rest, _ := strings.Cut(s, from)
	in, _, _ := strings.Cut(rest, to)
	return in
}

func labelsOf(desc string) string {
	names := strings.FieldsFunc(between(desc, "variableLabels: {", "}"), func(r rune) bool { return r == ',' || r == ' ' })
	for i, n := range names {
		names[i] = "`" + n + "`"
	}
	return strings.Join(names, ", ")
}

// typeOf asks for what only one type can do; gauge functions can do nothing.
func typeOf(c prometheus.Collector) string {
	switch c.(type) {
	case *prometheus.HistogramVec, prometheus.Histogram:
		return "histogram"
	case *prometheus.CounterVec:
		return "counter"
	case prometheus.Gauge, *prometheus.GaugeVec:
		return "gauge"
	case prometheus.Counter:
		return "counter"
	}
	return "gauge"
}
