package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
)

const pollTimeoutLine = "2026-11-30 02:16:03 WARN [Consumer clientId=c-1, groupId=orders] consumer poll timeout has expired.\n"

func TestLocalNeedsOnlyABroker(t *testing.T) {
	t.Parallel()
	b := startLocalBot(t, []string{config.EnvConfig + "=no-such-file"}, "--bootstrap-server", newWorld(t).startKafka())
	wantParts(t, "the greeting", b.greeting, []string{"threads end with this process", "No Prometheus is set"}, []string{"level="})
	wantParts(t, "the page", b.await("", "What the bot can see"), []string{"threads end with the process"}, []string{"demo", "recording"})
	wantParts(t, "the checks", b.await("checks", "1 broker answers"), []string{"<b>Brokers of kafka:</b>", "see fetch sessions", "set --prometheus"}, nil)

	b.sendAlert(b.find(`curl .* -d '(.*)'`, b.greeting))
	card := b.find(`data-ts="(.*?)"`, b.await("fragment", `data-action="more"`))
	b.do(pageAction{Kind: "click", TS: card, Button: "more"})
	b.await("fragment", "Only visible to you")

	b.do(pageAction{TS: card, Text: "<img src=x> is data lost?"})
	thread := b.await("fragment?thread="+card, "@kafka-oncall &lt;img src=x&gt;")
	wantParts(t, "the thread", thread, []string{"MyFirstAlert", "<b>zoë</b>"}, []string{"anna", "<img src=x>"})

	b.do(pageAction{Text: "/kafka-diagnose\nmaintenance"})
	b.await("form", "<form")

	b.do(pageAction{Text: strings.Repeat("INFO polling\n", 2000) + pollTimeoutLine})
	paste := b.find(`data-shortcut=.* data-ts="(.*?)"`, b.await("fragment", "pasted.log"))
	b.await("fragment?thread="+paste, "max.poll.interval.ms")
}

func TestLocalGuardsItsPageAndWebhook(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.kafka = acls("Read topic")
	login := w.write("client.properties", "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.username=bot\nsasl.password=b\n")
	token := w.write("token", "s3cret")

	b := startLocalBot(t, nil, "--bootstrap-server", w.startKafka(), "--command-config", login, "--webhook-token-file", token)
	wantParts(t, "the greeting", b.greeting, []string{"$(cat " + token + ")", "credentials_file"}, []string{"s3cret"})
	b.await("checks", "kafka-acls.sh")

	origin := b.find(`(http://127\.0\.0\.1:\d+)`, b.page)
	const dismiss, alert = `{"Kind":"dismiss"}`, `{"alerts":[{"labels":{"alertname":"A"}}]}`

	for name, c := range map[string]struct {
		url, body string
		headers   []string
		want      int
	}{
		"the page itself":        {b.page + "do", dismiss, []string{fromPage, "Origin: " + origin}, 200},
		"no last slash":          {strings.TrimSuffix(b.page, "/"), "", nil, 200},
		"a link to it":           {b.page, "", []string{"Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document"}, 200},
		"no secret":              {origin + "/", "", nil, 403},
		"messages, no secret":    {origin + "/fragment", "", nil, 403},
		"most of the secret":     {b.page[:len(b.page)-2] + "/", "", nil, 403},
		"another host":           {b.page, "", []string{"Host: other.example"}, 403},
		"another origin reads":   {b.page + "fragment", "", []string{"Origin: https://other.example"}, 403},
		"another port posts":     {b.page + "do", dismiss, []string{fromPage, "Origin: http://127.0.0.1:1"}, 403},
		"another page embeds":    {b.page + "fragment", "", []string{"Sec-Fetch-Site: same-site"}, 403},
		"a form posts":           {b.page + "do", dismiss, nil, 403},
		"the double's control":   {b.page + "control/messages", "{}", []string{fromPage}, 404},
		"the double's API":       {b.page + "api/auth.test", "{}", []string{fromPage}, 404},
		"an alert with no token": {b.webhookURL(), alert, nil, 401},
		"an alert with it":       {b.webhookURL(), alert, []string{"Authorization: Bearer s3cret"}, 200},
	} {
		if status, text := b.request(c.url, c.body, c.headers...); status != c.want {
			t.Errorf("%s: %d %s, want %d", name, status, text, c.want)
		}
	}
}

// productionConfig names a taken address, and secrets that aren't on this machine.
const productionConfig = `listen: PRODUCTION
store: DIR/production.db
store_password_file: absent
web_config_file: absent
webhook: {bearer_token_files: [absent]}
api: {bearer_token_files: [absent]}
slack: {bot_token_file: absent, app_token_file: absent, api_url: "http://PRODUCTION/api/"}
alertmanager: {url: "http://PRODUCTION", post_incidents: true, post_alerted_incidents: true}
channel: C0PROD0001
call: {who: [S0ONCALL1]}
rights: {look: [S0ONCALL1], silence: [S0ONCALL1]}
teams: [{name: shop, channel: C0SHOP0001, groups: [orders], private: true}]
routes: [{match: {cluster: prod}, channel: C0ROUTED01}]
labels: {group: [reader]}
clusters: [{name: prod, channels: [C0PROD0001], kafka: {bootstrap_servers: ["KAFKA"]}}]
`

func TestLocalLeavesTheFilesProductionAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.writeNamedFiles()
	production := strings.TrimPrefix(w.serve(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("production got %s %s", r.Method, r.URL)
	})), "http://")

	database := filepath.Join(w.dir, "production.db")
	text := strings.NewReplacer("PRODUCTION", production, "DIR", w.dir, "KAFKA", w.startKafka()).Replace(productionConfig)
	env := []string{config.EnvLogLevel + "=info", config.EnvStore + "=" + database, config.EnvListen + "=" + production, "SLACK_BOT_TOKEN=xoxb-production"}
	b := startLocalBot(t, env, "-c", w.write("config.yaml", text))

	b.sendAlert(`{"alerts":[{"labels":{"alertname":"KafkaLag","reader":"orders","severity":"critical"}}]}`)
	b.await("fragment", "orders")

	w.write("config.yaml", text+"teams_file: absent\nplaybooks_dir: playbooks\n")
	noError(t, b.process.Process.Signal(syscall.SIGHUP))
	wantParts(t, "the log", b.readUntil("reloaded"), []string{"teams=1 routes=0"}, []string{"need a restart"})

	b.do(pageAction{Text: "/kafka-diagnose playbook slow-batch"})
	b.await("fragment", "Check the database")

	b.sendAlert(`{"alerts":[{"labels":{"alertname":"KafkaLag","reader":"billing"}}]}`)
	b.await("fragment", "billing")

	b.do(pageAction{Text: "/kafka-diagnose silence orders 1h"})
	b.await("fragment", "Silence them where they come from")

	if _, err := os.Stat(database); err == nil {
		t.Error("the file's database was made")
	}
}

func TestLocalWatchesAndNeverPages(t *testing.T) {
	w := newWorld(t)
	text := strings.NewReplacer("PRODUCTION", "127.0.0.1:1", "KAFKA", "127.0.0.1:1").Replace(productionConfig)

	for name, sources := range map[string]diagnoseFlags{
		"a file": {config: w.write("config.yaml", text)},
		"flags":  {kafkaFlags: kafkaFlags{bootstrap: []string{"127.0.0.1:1"}}},
	} {
		cfg, err := (&app{}).loadLocalConfig(localFlags{sources: sources})
		noError(t, err)

		if !cfg.Clusters[0].Watch.OpenThreads || !cfg.Server.Clusters[0].OpenThreads {
			t.Errorf("%s: the watcher opens no threads", name)
		}
		if cfg.Alertmanager.PostIncidents || len(cfg.Alertmanager.ListURLs()) > 0 {
			t.Errorf("%s: it knows an Alertmanager: %+v", name, cfg.Alertmanager)
		}
	}
}

func TestLocalKeepsTheStepsAndCommandsOfTeams(t *testing.T) {
	const common = "playbooks_dir: playbooks\nclusters: [{name: prod, kafka: {bootstrap_servers: ['127.0.0.1:1']}}]\n"
	const teams = `teams:
  - name: shop
    groups: [orders]
    channel: C0SHOP0001
    call: [S0ONCALL1]
    private: true
    commands: {restart-consumer: shopctl restart}
`

	w := newWorld(t)
	w.writeNamedFiles()
	w.write("owners.yaml", teams)

	for _, text := range []string{teams, "teams_file: owners.yaml\n"} {
		sources := diagnoseFlags{config: w.write("config.yaml", common+text)}
		cfg, err := (&app{}).loadLocalConfig(localFlags{sources: sources})
		noError(t, err)

		if got := cfg.Server.PlaybookSite().Teams["shop"]["restart-consumer"]; got != "shopctl restart" {
			t.Fatalf("%sgives the command %q", text, got)
		}
		if team := cfg.Server.Teams[0]; team.Channel != "" || team.Call != nil || team.Private {
			t.Errorf("%sleads away from the page: %+v", text, team)
		}
		if _, warnings := cfg.ReviewPlaybooks(); len(warnings) > 0 {
			t.Errorf("%swarns: %v", text, warnings)
		}
	}
}

func TestLocalSaysWhyItCannotStart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	closed := "127.0.0.1:" + freePort(t)
	taken := strings.TrimPrefix(w.serve(http.NotFoundHandler()), "http://")
	file := w.write("config.yaml", "listen: :"+localWebhookPort+"\n")
	local := "serve --local --listen 127.0.0.1:0 --bootstrap-server " + closed

	for _, c := range []struct {
		command string
		code    int
		want    string
	}{
		{"serve", exitUsage, "kafka-oncall serve --local --bootstrap-server localhost:9092"},
		{"serve --bootstrap-server " + closed, exitUsage, "serve --local --bootstrap-server " + closed},
		{"serve --local", exitUsage, "say where Kafka is"},
		{"serve --listen 127.0.0.1:0 -c " + file, exitUsage, "--listen is only for --local"},
		{"serve --local -c " + file, exitUsage, "would take its alerts"},
		{local + " --page :0", exitUsage, "for this machine only"},
		{local + " --listen :0", exitUsage, "add --webhook-token-file"},
		{local + " --listen 8094", exitUsage, "wants an address"},
		{local + " --webhook-token-file " + w.write("token", "\n"), exitUsage, "is empty"},
		{local + " --cluster a'b", exitUsage, "letters, digits"},
		{local + " --prometheus " + closed, exitUsage, "did you mean http://"},
		{local + " --listen " + taken, exitFailed, "another port with --listen"},
		{local + " --page " + taken, exitFailed, "another port with --page"},
		{local, exitFailed, "Kafka can't be reached at " + closed},
	} {
		got := cli(t, nil, noGCTuning, strings.Fields(c.command)...)
		if got.code != c.code || !strings.Contains(got.stderr, c.want) {
			t.Errorf("%s: %+v, want %d and %q", c.command, got, c.code, c.want)
		}
	}
}
