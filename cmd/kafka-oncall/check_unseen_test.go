package main

import (
	"database/sql"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

const botURL = "http://bot:8080/webhook/alertmanager"

// addPager lists a pager's receiver before the bot's.
func (w *world) addPager(url string) {
	w.routing = strings.Replace(w.routing, "receivers:\n", "receivers:\n  - {name: grafana-oncall, webhook_configs: [{url: '"+url+"', send_resolved: false}]}\n", 1)
}

func (w *world) seedDatabase(statements string) {
	w.t.Helper()
	db, err := sql.Open("sqlite", w.write("bot.db", ""))
	if err != nil {
		w.t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.ExecContext(w.t.Context(), statements); err != nil {
		w.t.Fatal(err)
	}
}

// check neither passes nor blames what it hasn't seen.
func TestCheckSaysOnlyWhatItSaw(t *testing.T) {
	sample.SkipLong(t)
	t.Parallel()
	const schema = "CREATE TABLE schema_version (version int); INSERT INTO schema_version VALUES "
	for _, tc := range sample.Every(8, []struct {
		name        string
		seed        func(w *world)
		code        int
		says, never string
	}{
		{"a pager before the bot", func(w *world) { w.addPager("http://oncall/integrations/v1") }, 0, "routes alerts to receiver kafka-oncall", "grafana"},
		{"a pager with the bot's path", func(w *world) { w.addPager("http://oncall/webhook/alertmanager") }, 0, "routes alerts to receiver kafka-oncall", "grafana"},
		{"a pager, URLs hidden", func(w *world) {
			w.routing = strings.Replace(worldRouting, botURL, "<secret>", 1)
			w.addPager("<secret>")
		}, 0, "whose URL and token only test-alert can check", "grafana"},
		{"only a pager", func(w *world) {
			w.routing = "route: {receiver: grafana-oncall}\nreceivers:\n"
			w.addPager("http://oncall/integrations/v1")
		}, 1, "no receiver that leads to me", "url:"},
		{"only a pager, URL hidden", func(w *world) {
			w.routing = "route: {receiver: grafana-oncall}\nreceivers:\n"
			w.addPager("<secret>")
		}, 0, "I can't tell whether one of Alertmanager's receivers is me", "send_resolved"},
		{"a pager with the bot's name", func(w *world) {
			w.routing = strings.Replace(worldRouting, botURL, "http://pager/v1?key=hunter2", 1)
		}, 1, "If it pages somebody, leave it", "hunter2"},
		{"the operator's receiver name", func(w *world) {
			w.routing = strings.NewReplacer(botURL, "<secret>", "kafka-oncall", "ops/alerts/kafka-oncall").Replace(worldRouting)
		}, 0, "routes alerts to receiver ops/alerts/kafka-oncall", "! "},
		{"an unreadable matcher", func(w *world) {
			w.routing = strings.Replace(worldRouting, "alertname=~", `"my label"=~`, 1)
		}, 0, "I can't read a matcher", "✓ Alertmanager"},
		{"no rules API", func(w *world) { w.rules = noSuchPage }, 0, "I couldn't read the alert rules of prod", "✓ Alert"},
		{"no rules API and no route", func(w *world) {
			w.rules, w.routing = noSuchPage, strings.Replace(worldRouting, "receiver: kafka-oncall", "receiver: team", 1)
		}, 1, "No route leads to receiver kafka-oncall", "✓ Alert"},
		{"rules are evaluated elsewhere", func(w *world) {
			w.rules, w.pages["/api/v1/alertmanagers"] = `{"status":"success","data":{"groups":[]}}`, noSuchPage
		}, 0, "may not be the one that has them", "prometheus.yml"},
		{"no list of Alertmanagers", func(w *world) { w.pages["/api/v1/alertmanagers"] = noSuchPage }, 0, "I can't see whether the alerts of prod are sent", "✓ Alert rules"},
		{"no rule has series", func(w *world) { w.rules = strings.ReplaceAll(worldRules, "kafka_", "other_") }, 0, "no alert rule that has series of prod", "✓ Alert"},
		{"one rule has no series", func(w *world) { w.drop = "kafka_group_lag" }, 0, "not checked, as I found no series: KafkaLag", "2 alerts"},
		{"metrics have ended", func(w *world) { w.silent = 3 * time.Minute }, 1, "no metrics of broker 0 any more", "✓ Metrics"},
		{"ended metrics are no partial answer", func(w *world) { w.silent = 3 * time.Minute }, 1, "Fix its exporter", "Thanos"},
		{"no broker is listed", func(w *world) { w.metadata = func(*kmsg.MetadataResponse) {} }, 1, "✗ Brokers of prod", "✓ Brokers"},
		{"ACLs can't be listed", func(w *world) { w.without("Describe cluster") }, 1, "allow.everyone.if.no.acl.found=true", "every permission"},
		{"Connect is away", func(w *world) { w.more = `    connect: {url: "http://CLOSED"}` }, 0, "Check the port in clusters[0].connect.url", "✓ Connect"},
		{"Connect answers", func(w *world) {
			w.more = `    connect: {url: "` + w.serve(page(http.StatusOK, `{"s3":{"status":{}}}`)) + `"}`
		}, 0, "status of 1 connector", "! "},
		{"Loki is away", func(w *world) {
			w.more = `    loki: {url: "http://CLOSED", queries: ['{app="kafka"}']}`
		}, 0, "Check the port in clusters[0].loki.url", "Everything is fine"},
		{"Loki refuses one query", func(w *world) {
			w.more = `    loki: {url: "` + w.serve(lokiRefusing("oops")) + `", queries: ['{app="kafka"}', '{pod="{{member_pod}}"} oops']}`
		}, 0, "clusters[0].loki.queries[1] fails: Loki answered with status 400", "queries[0]"},
		{"Loki takes its queries", func(w *world) {
			w.more = `    loki: {url: "` + w.serve(lokiRefusing("{{")) + `", queries: ['{pod="{{member_pod}}"} |= "{{group}}"']}`
		}, 0, "Loki answers each query", "! "},
		{"Loki lacks a query's label", func(w *world) {
			w.more = `    loki: {url: "` + w.serve(lokiRefusing("oops")) + `", queries: ['{app="a"} | node="b"', '{app="a", node="b"}']}`
		}, 0, "clusters[0].loki.queries[1] fails: Loki has no label node", "queries[0]"},
		{"Loki has no logs for the tenant", func(w *world) {
			noLabels := func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(`{"status":"success"}`)) }
			w.more = `    loki: {url: "` + w.serve(http.HandlerFunc(noLabels)) + `", queries: ['{app="kafka"}']}`
		}, 0, "Loki has no recent logs", "Loki answers"},
		{"an unused database", func(w *world) { w.write("bot.db", "") }, 0, "✓ Storage", "! "},
		{"an older database", func(w *world) { w.seedDatabase(schema + "(1)") }, 0, "✓ Storage", "! "},
		{"a newer database", func(w *world) { w.seedDatabase(schema + "(999)") }, 1, "A newer version has written", "✓ Storage"},
		{"another program's database", func(w *world) { w.seedDatabase("CREATE TABLE schema_version (other int)") }, 1, "can't be opened", "✓ Storage"},
		{"the bot wants a password", func(w *world) {
			address := strings.TrimPrefix(w.serve(page(http.StatusUnauthorized, "")), "http://")
			w.edit("listen: LISTEN", "listen: "+address+"\nweb_config_file: "+w.write("web.yaml", "{}"))
		}, 0, "I can't see whether the bot is ready", "✓ Server"},
	}) {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			tc.seed(w)
			out, code := w.check()
			if said := strings.Join(strings.Fields(out), " "); code != tc.code || !strings.Contains(said, tc.says) || strings.Contains(said, tc.never) {
				t.Errorf("want exit code %d, %q and no %q; got %d:\n%s", tc.code, tc.says, tc.never, code, out)
			}
		})
	}
}

// lokiRefusing stands in for a Loki that has the labels app and pod, finds no lines, and can't parse a query with a
// certain text.
func lokiRefusing(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/labels") {
			_, _ = w.Write([]byte(`{"status":"success","data":["app","pod"]}`))
			return
		}

		if strings.Contains(r.FormValue("query"), text) {
			http.Error(w, "parse error", http.StatusBadRequest)
			return
		}

		_, _ = w.Write([]byte(`{"status":"success","data":{"resultType":"streams","result":[]}}`))
	}
}
