package main

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
)

const reference = "../../docs/config.reference.yaml"

func TestReferenceConfigIsFine(t *testing.T) {
	env := []string{"SLACK_BOT_TOKEN=xoxb-1", "SLACK_APP_TOKEN=xapp-1"}
	r := cli(t, nil, env, "check", "config", reference)
	if r.code != 0 || !strings.HasSuffix(r.stdout, ": fine, 1 cluster\n") {
		t.Errorf("%+v", r)
	}
}

// The reference shows every key that the program knows.
func TestReferenceConfigIsComplete(t *testing.T) {
	data, err := os.ReadFile(reference)
	if err != nil {
		t.Fatal(err)
	}
	var doc map[string]any
	if err := yaml.Unmarshal(data, &doc); err != nil {
		t.Fatal(err)
	}
	for _, field := range strictyaml.Fields(reflect.TypeFor[config.Config]()) {
		if !has(doc, strings.Split(strings.ReplaceAll(field, "[]", ""), ".")) {
			t.Errorf("%s is not in the reference", field)
		}
	}
}

func has(v any, path []string) bool {
	if len(path) == 0 {
		return true
	}
	switch x := v.(type) {
	case map[string]any:
		child, ok := x[path[0]]
		return ok && has(child, path[1:])
	case []any:
		return slices.ContainsFunc(x, func(item any) bool { return has(item, path) })
	}
	return false
}

// fine is a small configuration without faults.
const fine = `clusters:
  - name: kafka-prod
    kafka: {bootstrap_servers: ["localhost:9092"]}
    prometheus: {url: "http://localhost:9090"}
slack:
  bot_token_file: token
channel: C0123ABCD
webhook: {open: true}
`

func check(t *testing.T, text string, env ...string) result {
	t.Helper()
	dir := t.TempDir()
	for name, content := range map[string]string{
		"c.yaml": text, "token": "xoxb-very-secret\n", "empty": " \n", "typo.yaml": "tls: {}",
		"users.yaml": "basic_auth_users: {am: $2a$04$fLE9CI17rV4TNIEstLHXBOGn0nZA1NcjSK64TMKFFCrOTNH6ABqka}\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	r := cli(t, nil, env, "check", "config", filepath.Join(dir, "c.yaml"))
	r.stdout = strings.ReplaceAll(r.stdout, dir+string(filepath.Separator), "")
	return r
}

func TestCheckConfigPointsAtEachProblem(t *testing.T) {
	if r := check(t, fine); r.code != 0 {
		t.Fatalf("the fine one: %+v", r)
	}
	for _, c := range []struct{ name, old, new, want string }{
		{"unknown key", "slack:", "slak:", `c.yaml:5:1: slak: unknown key; did you mean "slack"?`},
		{"wrong type", "  bot_token_file: token", "  connections: many", "c.yaml:6:16: slack.connections: wants a whole number"},
		{"no clusters", fine[:strings.Index(fine, "slack:")], "clusters: []\n", "c.yaml:1:11: clusters: is empty"},
		{"bad broker address", "localhost:9092", "localhost", `c.yaml:3:33: clusters[0].kafka.bootstrap_servers[0]: "localhost" is not host:port`},
		{"broker address without quotes", `["localhost:9092"]`, "[localhost:9092]", "clusters[0].kafka.bootstrap_servers[0]: wants a text: put it in quotes"},
		{"TLS neither on nor off", `"localhost:9092"]`, `"localhost:9092"], tls: {}`, "clusters[0].kafka.tls: does not say whether TLS is on"},
		{"password in an address", "slack:", "alertmanager: {url: 'http://me:s3cret@alerts'}\nslack:", "alertmanager.url: must not contain a user or password"},
		{"a selector without a url", `url: "http://localhost:9090"`, `selector: '{a="b"}'`, "clusters[0].prometheus: url is missing"},
		{"no name", "name: kafka-prod", `name: ""`, "c.yaml:2:11: clusters[0].name: wants 1 to 100 letters"},
		{"window too short", "    kafka:", "    window: 30s\n    kafka:", "c.yaml:3:13: clusters[0].window: must be 1m to 24h"},
		{"not a duration", "    kafka:", "    window: 5\n    kafka:", "c.yaml:3:13: clusters[0].window"},
		{"bad level", "slack:", "log: {level: loud}\nslack:", `c.yaml:5:14: log.level: "loud" is not`},
		{"level by another name", "slack:", "log: {level: warng}\nslack:", `did you mean "warn"?`},
		{"bad share", "slack:", "limits: {near_share: 80}\nslack:", "c.yaml:5:22: limits.near_share: must be above 0 and at most 1"},
		{"windows below three waves", "slack:", "limits: {min_window_seconds: 60}\nslack:", "limits.min_window_seconds: must be at least three times"},
		{"no playbooks there", "slack:", "playbooks_dir: nowhere\nslack:", "c.yaml:5:16: playbooks_dir: is not a folder"},
		{"bad listen address", "slack:", "listen: everywhere\nslack:", `c.yaml:5:9: listen: "everywhere" is not an address`},
		{"everybody may post", "webhook: {open: true}\n", "", "webhook: everybody who reaches :8080 could send alerts: name a token file"},
		{"everybody may post to one address", "webhook: {open: true}", "listen: 192.0.2.1:8080", "everybody who reaches 192.0.2.1:8080"},
		{"token file missing", "{open: true}", "{bearer_token_files: [nowhere]}", "c.yaml:8:32: webhook.bearer_token_files[0]: cannot be read: no such file"},
		{"token file empty", "{open: true}", "{bearer_token_files: [empty]}", "webhook.bearer_token_files[0]: is empty"},
		{"password in the database's address", "slack:", "store: postgres://me:s3cret@db/oncall\nslack:", "c.yaml:5:8: store: must not contain the password; name its file in store_password_file"},
		{"password beside two hosts", "slack:", "store: 'postgres://me:s3cret@a:5432,b:5432/oncall'\nslack:", "store: must not contain the password"},
		{"another kind of database", "slack:", "store: mysql://db/oncall\nslack:", "store: is neither a file nor a PostgreSQL database"},
		{"database at no port", "slack:", "store: postgres://db:many/oncall\nslack:", "store: is not the address of a PostgreSQL database"},
		{"password of a file", "slack:", "store_password_file: token\nslack:", "store_password_file: is for PostgreSQL, and store names a file"},
		{"password file missing", "slack:", "store: postgres://db/oncall\nstore_password_file: nowhere\nslack:", "c.yaml:6:22: store_password_file: cannot be read: no such file"},
		{"web configuration missing", "slack:", "web_config_file: nowhere\nslack:", "c.yaml:5:18: web_config_file: no such file"},
		{"web configuration with a typo", "slack:", "web_config_file: typo.yaml\nslack:", "field tls not found"},
		{"password and token", "webhook: {open: true}", "web_config_file: users.yaml\nwebhook: {bearer_token_files: [token]}", "webhook.bearer_token_files: can't be used beside basic_auth_users"},
		{"password and Slack over HTTP", "  bot_token_file: token", "  bot_token_file: token\n  signing_secret_file: token\nweb_config_file: users.yaml", "slack.signing_secret_file: can't be used beside basic_auth_users"},
		{"token file of the API missing", "slack:", "api: {bearer_token_files: [nowhere]}\nslack:", "c.yaml:5:28: api.bearer_token_files[0]: cannot be read: no such file"},
		{"a token in the file", "  bot_token_file: token", "  bot_token: xoxb-1", `c.yaml:6:3: slack.bot_token: unknown key; known here: allow_teams, api_url, app_token_file, bot_token_file`},
		{"no slack token", "slack:\n  bot_token_file: token\n", "", "slack: no bot token; set bot_token_file or SLACK_BOT_TOKEN"},
		{"no channel", "channel: C0123ABCD\n", "", "channel: name the Slack channel for alerts"},
		{"looks out of order", "channel:", "incident: {looks: [5m, 1m]}\nchannel:", "c.yaml:7:19: incident.looks: must be in ascending order"},
		{"route without a channel", "channel:", "routes: [{match: {cluster: x}}]\nchannel:", "routes[0]: needs match and channel"},
		{"channel of a route", "channel:", "routes: [{match: {cluster: x}, channel: ops}]\nchannel:", "c.yaml:7:41: routes[0].channel: \"ops\" is not a channel id"},
		{"channel by name", "  bot_token_file: token", "  bot_token_file: token\n  default_channel: '#ops'", `c.yaml:7:20: slack.default_channel: "#ops" is not a channel id`},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !strings.Contains(fine, c.old) {
				t.Fatalf("%q is not in the fine file", c.old)
			}
			r := check(t, strings.ReplaceAll(fine, c.old, c.new))
			if r.code != exitUsage || !strings.Contains(r.stdout, c.want) {
				t.Errorf("code %d: %s%s\nwant 2 and %q", r.code, r.stdout, r.stderr, c.want)
			}
		})
	}
}

// Without a token the webhook is for this machine.
func TestWebhookWithoutATokenOnThisMachine(t *testing.T) {
	for _, listen := range []string{"127.0.0.1:8080", "localhost:8080", `"[::1]:8080"`} {
		if r := check(t, strings.Replace(fine, "webhook: {open: true}", "listen: "+listen, 1)); r.code != 0 {
			t.Errorf("%s: %+v", listen, r)
		}
	}
}

// A password guards the webhook as a token does.
func TestWebhookWithAPassword(t *testing.T) {
	if r := check(t, strings.Replace(fine, "webhook: {open: true}", "web_config_file: users.yaml", 1)); r.code != 0 {
		t.Errorf("%+v", r)
	}
}

// What works and lets others read a secret is said, and refuses nothing.
func TestCheckConfigWarns(t *testing.T) {
	sasl := `, sasl: {mechanism: plain, username: u, password_file: token}`
	for _, c := range []struct{ name, old, new, want string }{
		{"password without TLS", `"localhost:9092"]`, `"kafka:9092"]` + sasl, "sasl.mechanism: PLAIN without TLS sends the password as it is"},
		{"the same on this machine", `"localhost:9092"]`, `"localhost:9092"]` + sasl, ""},
		{"the same with TLS", `"localhost:9092"]`, `"kafka:9092"], tls: {enabled: true}` + sasl, ""},
		{"any certificate", `"localhost:9092"]`, `"kafka:9092"], tls: {enabled: true, insecure_skip_verify: true}` + sasl, "tls.insecure_skip_verify: any certificate is taken"},
		{"any certificate of Prometheus", `"http://localhost:9090"`, `"https://p", http_client: {tls_config: {insecure_skip_verify: true}}`, "prometheus.http_client.tls_config.insecure_skip_verify: any certificate is taken"},
		{"a layout with a mistake", "webhook: {open: true}", "webhook: {open: true}\ncard: '{headlin}'", "card: line 1: there is no {headlin}"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := check(t, strings.Replace(fine, c.old, c.new, 1))
			if r.code != 0 || !strings.Contains(r.stdout, c.want) || strings.Contains(r.stdout, "1 warning") != (c.want != "") {
				t.Errorf("code %d: %s%s\nwant 0 and %q", r.code, r.stdout, r.stderr, c.want)
			}
		})
	}
}

func TestCheckConfigReportsAllAtOnce(t *testing.T) {
	r := check(t, "listn: x\nlog: {level: 1, formt: json}\nclusters: [{name: a, kafka: {bootstrap: x}}]\n")
	for _, want := range []string{"c.yaml:1:1: listn", "c.yaml:2:17: log.formt", "c.yaml:3:30: clusters[0].kafka.bootstrap"} {
		if !strings.Contains(r.stdout, want) {
			t.Errorf("%q is missing in:\n%s", want, r.stdout)
		}
	}
	two := strings.Replace(fine, "slack:", "  - name: kafka-prod\n    kafka: {bootstrap_servers: [\"x:1\"]}\n    prometheus: {url: \"http://localhost:9090\"}\nslack:", 1)
	r = check(t, two)
	for _, want := range []string{`clusters[1].name: the name "kafka-prod" is used twice`, "clusters[0].prometheus: selector is missing", "clusters[1].prometheus: selector is missing"} {
		if !strings.Contains(r.stdout, want) {
			t.Errorf("%q is missing in:\n%s", want, r.stdout)
		}
	}
}

func TestSecretsAreNeverPrinted(t *testing.T) {
	text := strings.Replace(fine, "channel:", "  default_channel: nope\n  app_token: xapp-very-secret\nlog: {level: loud}\nchannel:", 1)
	r := check(t, text, "SLACK_APP_TOKEN=xapp-very-secret")
	wrongPlace := check(t, strings.Replace(fine, `"http://localhost:9090"`, `"http://localhost:9090", http_client: {authorization: very-secret}`, 1))
	if wrongPlace.code != exitUsage || strings.Contains(wrongPlace.stdout+wrongPlace.stderr, "very-s") {
		t.Errorf("a secret in the wrong place: %+v", wrongPlace)
	}
	if strings.Contains(r.stdout+r.stderr, "very-secret") {
		t.Errorf("a secret is printed: %s%s", r.stdout, r.stderr)
	}
}

func TestEnvironmentReplacesKeys(t *testing.T) {
	file := filepath.Join(t.TempDir(), "c.yaml")
	if err := os.WriteFile(file, []byte(fine), 0o600); err != nil {
		t.Fatal(err)
	}
	a := &app{env: []string{config.EnvListen + "=127.0.0.1:9", config.EnvStore + "=/data/x.db", config.EnvLogLevel + "=debug"}}
	c, err := config.Load(file, a.getenv)
	if err != nil {
		t.Fatal(err)
	}
	if c.Server.Listen != "127.0.0.1:9" || c.Server.Store != "/data/x.db" || c.Log.Level != "debug" {
		t.Errorf("got %q %q %q", c.Server.Listen, c.Server.Store, c.Log.Level)
	}
	if c.Slack.BotTokenFile != filepath.Join(filepath.Dir(file), "token") {
		t.Errorf("a relative file is not beside the configuration: %s", c.Slack.BotTokenFile)
	}
}

func TestConfigPicksTheCluster(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "c.yaml")
	two := strings.Replace(fine, "slack:", "  - name: other\n    kafka: {bootstrap_servers: [\"x:1\"]}\n    prometheus: {url: \"http://b:9090\"}\nslack:", 1)
	if err := os.WriteFile(file, []byte(two), 0o600); err != nil {
		t.Fatal(err)
	}
	src := &recorded{evidence: evidence(t, "quiet/broker")}
	r := cli(t, src, []string{config.EnvConfig + "=" + file}, "diagnose", "--cluster", "other")
	if r.code != 0 || src.asked[0].Target.Cluster != "other" {
		t.Errorf("%+v asked %+v", r, src.asked)
	}
	if r := cli(t, src, nil, "diagnose", "--config", file); r.code != exitUsage || !strings.Contains(r.stderr, "name a cluster with --cluster: kafka-prod, other") {
		t.Errorf("no cluster named: %+v", r)
	}
	if r := cli(t, src, nil, "diagnose", "--config", file, "--cluster", "x"); r.code != exitUsage || !strings.Contains(r.stderr, `there is no cluster "x"`) {
		t.Errorf("unknown cluster: %+v", r)
	}
	if r := cli(t, src, nil, "diagnose", "--config", filepath.Join(dir, "nowhere.yaml")); r.code != exitFailed {
		t.Errorf("missing file: %+v", r)
	}
}
