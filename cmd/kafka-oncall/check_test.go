package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/deploy"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// world is a set-up in which everything works. A fault changes one thing in it.
type world struct {
	t   *testing.T
	dir string
	// edits replace text of the configuration, more stands at its end.
	edits []string
	more  string
	kafka []kfake.Opt
	// metadata changes what Kafka says of itself.
	metadata func(*kmsg.MetadataResponse)
	// drop takes series away from Prometheus; rules are its alert rules.
	drop, rules string
	// silent is how long ago the last sample was scraped.
	silent time.Duration
	// warning is added to each of Prometheus's results.
	warning string
	// pages replace answers of Prometheus and Alertmanager, by their paths.
	prometheus, alertmanager http.Handler
	pages                    map[string]string
	// routing is Alertmanager's configuration.
	routing string
	slack   slackdouble.Options
	// after changes Slack once it runs.
	after func(*slackdouble.Server)
	env   []string
}

const worldRules = `{"status":"success","data":{"groups":[{"name":"g","rules":[
{"type":"alerting","name":"KafkaCacheFull","health":"ok","query":"kafka_server_fetchsessioncache_numincrementalfetchsessions > 900","labels":{"severity":"warning"}},
{"type":"alerting","name":"KafkaLag","health":"ok","query":"sum by (cluster, group) (kafka_group_lag) > 100","labels":{}}]}]}}`

const worldRouting = `
route:
  receiver: team
  routes:
    - {receiver: kafka-oncall, matchers: ['alertname=~"Kafka.*"'], continue: true}
    - {receiver: team}
receivers:
  - name: team
  - name: kafka-oncall
    webhook_configs: [{url: "http://bot:8080/webhook/alertmanager", send_resolved: true, http_config: {authorization: {type: Bearer, credentials_file: /elsewhere}}}]
`

const worldConfig = `listen: LISTEN
webhook: {bearer_token_files: [webhook.token]}
slack: {bot_token_file: bot.token, app_token_file: app.token, api_url: SLACK/api/}
channel: C0ALERTS1
call: {who: [S0ONCALL1]}
store: DIR/bot.db
alertmanager: {url: "ALERTMANAGER"}
clusters:
  - name: prod
    kafka: {bootstrap_servers: ["KAFKA"]}
    prometheus: {url: "PROMETHEUS", selector: '{cluster="prod"}'}
`

// series of one broker as jmx_exporter's example rules name them.
const worldSeries = `process_start_time_seconds 1700000000
kafka_server_replicamanager_leadercount 4
kafka_server_replicamanager_partitioncount 4
kafka_server_replicamanager_underreplicatedpartitions 0
kafka_server_kafkaserver_brokerstate 3
kafka_server_fetchsessioncache_numincrementalfetchsessions 10
kafka_server_fetchsessioncache_numincrementalfetchpartitionscached 10
kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total 0
kafka_server_socket_server_metrics_connections_software{client_software_name="java"} 3
kafka_server_socket_server_metrics_connection_creation_total{listener="L"} 3
kafka_network_requestmetrics_errors_total{request="Fetch",error="NONE"} 100
kafka_network_requestmetrics_requests_total{request="FetchConsumer"} 100
kafka_network_requestmetrics_requestbytes{request="FetchConsumer",quantile="0.50"} 100
kafka_network_requestmetrics_requestbytes{request="FetchConsumer",quantile="0.99"} 100
kafka_network_requestmetrics_totaltimems{request="Heartbeat",quantile="0.99"} 1
kafka_server_replicamanager_isrshrinks_total 0
kafka_server_replicamanager_isrexpands_total 0
kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_count_total 0
kafka_group_lag{group="orders"} 5`

func newWorld(t *testing.T) *world {
	return &world{t: t, dir: t.TempDir(), rules: worldRules, routing: worldRouting, pages: map[string]string{}, slack: slackdouble.Options{
		Users:  []slackdouble.User{{ID: slackdouble.DefaultUser, Name: "anna"}, {ID: "U0BEN00001", Name: "ben"}},
		Groups: []slackdouble.Group{{ID: "S0ONCALL1", Handle: "oncall", Users: []string{slackdouble.DefaultUser, "U0BEN00001"}}},
	}}
}

func (w *world) edit(pairs ...string) { w.edits = append(w.edits, pairs...) }

func (w *world) write(name, text string) string {
	w.t.Helper()
	path := filepath.Join(w.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		w.t.Fatal(err)
	}
	return path
}

func (w *world) serve(h http.Handler) string {
	srv := httptest.NewServer(h)
	w.t.Cleanup(srv.Close)
	return srv.URL
}

// startKafka returns the address of a broker with the offsets topic.
func (w *world) startKafka() string {
	w.t.Helper()
	c, err := kfake.NewCluster(append([]kfake.Opt{kfake.NumBrokers(1), kfake.SeedTopics(4, "__consumer_offsets")}, w.kafka...)...)
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(c.Close)
	if w.metadata != nil {
		c.ControlKey(kmsg.Metadata.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
			c.KeepControl()
			r := req.ResponseKind().(*kmsg.MetadataResponse)
			w.metadata(r)
			return r, nil, true
		})
	}
	return c.ListenAddrs()[0]
}

// monitoring is a Prometheus whose samples begin 20 minutes ago. They reach into the future, so that they don't go
// stale during a slow test.
func (w *world) monitoring() http.Handler {
	w.t.Helper()
	st, now := promstore.New(), time.Now()
	end := now.Add(time.Hour)
	if w.silent > 0 {
		end = now.Add(-w.silent)
	}

	var text strings.Builder
	for _, line := range strings.Split(worldSeries, "\n") {
		series, value, _ := strings.Cut(line, " ")
		name, rest, labelled := strings.Cut(series, "{")
		rest = strings.TrimSuffix(rest, "}")
		if labelled {
			rest = "," + rest
		}
		if w.drop != "" && regexp.MustCompile(w.drop).MatchString(series) {
			continue
		}
		for at := now.Add(-20 * time.Minute); at.Before(end); at = at.Add(15 * time.Second) {
			fmt.Fprintf(&text, "%s{cluster=\"prod\",instance=\"b0:7071\",broker_id=\"0\"%s} %s %d\n", name, rest, value, at.UnixMilli())
		}
	}
	for at := now.Add(-time.Second); at.Before(now.Add(time.Hour)); at = at.Add(time.Minute) {
		fmt.Fprintf(&text, "up{job=\"kafka-oncall\",instance=\"bot:8080\"} 1 %d\n", at.UnixMilli())
	}
	if _, err := st.Load(strings.NewReader(text.String())); err != nil {
		w.t.Fatal(err)
	}
	return w.paged(w.warn(promstore.NewServer(st, time.Now)), map[string]string{
		"/api/v1/rules":         w.rules,
		"/api/v1/alertmanagers": `{"status":"success","data":{"activeAlertmanagers":[{"url":"http://am"}]}}`,
		"/api/v1/status/config": `{"status":"success","data":{"yaml":"global: {}"}}`,
		"/api/v1/targets":       `{"status":"success","data":{"activeTargets":[{"labels":{"job":"kafka"},"scrapeUrl":"http://b1:7071/metrics","lastError":"connection refused","health":"down"}]}}`,
	})
}

func (w *world) warn(next http.Handler) http.Handler {
	if w.warning == "" {
		return next
	}

	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		answer := httptest.NewRecorder()
		next.ServeHTTP(answer, r)
		_, _ = io.WriteString(rw, strings.Replace(answer.Body.String(), "{", fmt.Sprintf(`{"warnings":[%q],`, w.warning), 1))
	})
}

const noSuchPage = "404"

// paged answers pages that stand written, and leaves others to next.
func (w *world) paged(next http.Handler, pages map[string]string) http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		switch page := cmp.Or(w.pages[r.URL.Path], pages[r.URL.Path]); page {
		case "":
			next.ServeHTTP(rw, r)
		case noSuchPage:
			http.NotFound(rw, r)
		default:
			_, _ = rw.Write([]byte(page))
		}
	})
}

// check runs the command and returns what it says with its exit code.
func (w *world) check() (string, int) {
	w.t.Helper()
	return w.run(context.Background(), "check")
}

// run runs any command that needs nothing but the configuration.
func (w *world) run(ctx context.Context, args ...string) (string, int) {
	w.t.Helper()
	slack, err := slackdouble.Start("127.0.0.1:0", w.slack)
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(slack.Close)
	if w.after != nil {
		w.after(slack)
	}
	if w.prometheus == nil {
		w.prometheus = w.monitoring()
	}
	if w.alertmanager == nil {
		status, err := json.Marshal(map[string]any{"config": map[string]string{"original": w.routing}})
		if err != nil {
			w.t.Fatal(err)
		}
		w.alertmanager = w.paged(http.NotFoundHandler(), map[string]string{"/api/v2/status": string(status)})
	}
	config := worldConfig + w.more
	for i := 0; i < len(w.edits); i += 2 {
		if !strings.Contains(config, w.edits[i]) {
			w.t.Fatalf("the configuration has no %q", w.edits[i])
		}
		config = strings.ReplaceAll(config, w.edits[i], w.edits[i+1])
	}
	prometheus := w.serve(w.prometheus)
	config = strings.NewReplacer("LISTEN", "127.0.0.1:"+freePort(w.t), "DIR", w.dir, "SLACK", slack.URL, "CLOSED", "127.0.0.1:"+freePort(w.t),
		"KAFKA", w.startKafka(), "PROMETHEUS", prometheus, "PROMADDR", strings.TrimPrefix(prometheus, "http://"), "ALERTMANAGER", w.serve(w.alertmanager)).Replace(config)
	for name, token := range map[string]string{"bot.token": slackdouble.DefaultBotToken, "app.token": slackdouble.DefaultAppToken, "webhook.token": "right"} {
		if _, err := os.Stat(filepath.Join(w.dir, name)); err != nil {
			w.write(name, token)
		}
	}
	var out, errs bytes.Buffer
	code := run(ctx, append(args, "--config", w.write("config.yaml", config)), strings.NewReader(""), &out, &errs, w.env)
	return out.String() + errs.String(), code
}

func freePort(t *testing.T) string {
	t.Helper()
	addr, err := lab.FreeAddr() // below the ports that the kernel gives to other tests
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(addr)
	return port
}

func TestCheckAllIsFine(t *testing.T) {
	t.Parallel()
	out, code := newWorld(t).check()
	if code != 0 || !strings.Contains(out, "Everything is fine") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
}

func TestDiagnoseNamesAPartialAnswerOfThanos(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.warning = "store s2: connection refused"

	out, _ := w.run(t.Context(), "diagnose")
	if !strings.Contains(out, "I read the broker metrics only in part") || !strings.Contains(out, "one of its stores may be down") {
		t.Error(out)
	}
}

// bot lets a bot run, as far as its pages say.
func (w *world) bot(ready, metrics string) {
	w.edit("listen: LISTEN", "listen: PROMADDR")
	w.pages["/-/healthy"], w.pages["/-/ready"], w.pages["/metrics"] = "healthy\n", ready, metrics
}

// openThreads lets the watcher of cluster prod open threads.
func (w *world) openThreads() {
	w.edit("  - name: prod\n", "  - name: prod\n    watch: {open_threads: true}\n")
}

// dropMonitoring leaves Kafka and Slack.
func (w *world) dropMonitoring() {
	w.edit("webhook: {bearer_token_files: [webhook.token]}\n", "", `alertmanager: {url: "ALERTMANAGER"}`, "",
		`    prometheus: {url: "PROMETHEUS", selector: '{cluster="prod"}'}`, "")
}

// route adds a route to the usual channel.
func (w *world) route(match string) {
	w.more += "routes: [{channel: C0ALERTS1, " + match + "}]\n"
}

// What looks unusual, and is as it should be.
func TestCheckFindsNoFault(t *testing.T) {
	t.Parallel()
	for _, tc := range sample.Every(6, []struct {
		name string
		seed func(w *world)
		says string
	}{
		{"each alert is listed", func(*world) {}, "KafkaLag yes prod: group orders consumer lag yes"},
		{"Kafka and Slack only", func(w *world) { w.openThreads(); w.dropMonitoring() }, "fetch sessions need Prometheus, and still come by alert"},
		{"Prometheus, and no Alertmanager yet", func(w *world) {
			w.openThreads()
			w.edit(`alertmanager: {url: "ALERTMANAGER"}`, "")
			w.rules = `{"status":"success","data":{"groups":[]}}`
		}, "Alertmanager: none is set, so I checked no alert rules or routes"},
		{"the shipped alert about the bot", func(w *world) {
			w.rules = strings.Replace(worldRules, `"rules":[`, `"rules":[{"type":"alerting","name":"KafkaOncallDown","health":"ok","query":"up{job=\"kafka-oncall\"} == 0"},`, 1)
		}, "KafkaOncallDown yes the bot itself"},
		{"a rule without series gets no row", func(w *world) { w.drop = "kafka_group_lag" }, "KafkaCacheFull yes prod: broker 0 fetch sessions yes Everything is fine"},
		{"a route that the watcher's incidents can take", func(w *world) {
			w.openThreads()
			w.route(`match: {severity: critical}, match_re: {group: "pay.*", team: "|payments"}`)
		}, "I open threads for prod without an alert"},
		{"a route for alerts, without the watcher's threads", func(w *world) { w.route("match: {team: payments}") }, "routes alerts to receiver"},
		{"only a route mentions", func(w *world) {
			w.edit("call: {who: [S0ONCALL1]}\n", "")
			w.route("match: {cluster: prod}, call: [S0ONCALL1]")
		}, "routes alerts to receiver"},
		{"mentions reach everybody", func(*world) {}, "found, edited and deleted it"},
		{"on-call has joined since the bot last asked", func(w *world) { w.bot("ready\nmentions: The person @ben is not in channel C0ALERTS1\n", "") }, "all whom I mention are in their channels"},
		{"a replica stands by", func(w *world) { w.bot("ready, standing by: another replica works\n", "") }, "standing by: another replica works"},
		{"the bot runs elsewhere", func(w *world) {
			w.after = func(s *slackdouble.Server) {
				cfg := slack.Config{BotToken: slackdouble.DefaultBotToken, AppToken: slackdouble.DefaultAppToken, APIURL: s.URL + "/api/", Connections: 1}
				socket := slack.NewSocket(cfg, nil, slog.New(slog.DiscardHandler), nil)
				ctx, stop := context.WithCancel(context.Background())
				var running sync.WaitGroup
				running.Go(func() { _ = socket.Run(ctx) })
				w.t.Cleanup(func() { stop(); running.Wait() })
				for !socket.Ready() {
					runtime.Gosched()
				}
			}
		}, "a bot runs elsewhere with this app token: if that is yours, fine"},
	}) {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			tc.seed(w)
			out, code := w.check()
			if said := strings.Join(strings.Fields(out), " "); code != 0 || !strings.Contains(said, tc.says) || !strings.Contains(said, "Everything is fine") {
				t.Errorf("want %q, exit code %d:\n%s", tc.says, code, out)
			}
		})
	}
}

// acls lets user bot do all but one thing.
func acls(without string) []kfake.Opt {
	var out []kfake.ACL
	for _, right := range []string{"Describe cluster", "DescribeConfigs cluster", "Describe group", "Describe topic", "DescribeConfigs topic", "Read topic"} {
		if right == without {
			continue
		}
		a := kfake.ACL{Name: "*", Pattern: kmsg.ACLResourcePatternTypeLiteral, Allow: true}
		operation, resource, _ := strings.Cut(right, " ")
		switch resource {
		case "cluster":
			a.Resource, a.Name = kmsg.ACLResourceTypeCluster, "kafka-cluster"
		case "group":
			a.Resource = kmsg.ACLResourceTypeGroup
		default:
			a.Resource = kmsg.ACLResourceTypeTopic
		}
		switch operation {
		case "Read":
			a.Operation, a.Name = kmsg.ACLOperationRead, "__consumer_offsets"
		case "Describe":
			a.Operation = kmsg.ACLOperationDescribe
		default:
			a.Operation = kmsg.ACLOperationDescribeConfigs
		}
		out = append(out, a)
	}
	return []kfake.Opt{kfake.EnableSASL(), kfake.EnableACLs(), kfake.Superuser("PLAIN", "root", "r"), kfake.User("SCRAM-SHA-512", "bot", "b", out...)}
}

// login replaces the cluster's address by one with a SASL block.
func (w *world) login(mechanism, password string) {
	w.write("password", password)
	w.edit(`["KAFKA"]`, `["KAFKA"], sasl: {mechanism: `+mechanism+`, username: bot, password_file: password}`)
}

func (w *world) without(right string) {
	w.kafka = acls(right)
	w.login("SCRAM-SHA-512", "b")
}

func page(code int, text string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(code)
		_, _ = w.Write([]byte(text))
	})
}

// late answers with the clock of an hour ago.
func late(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Date", time.Now().Add(-time.Hour).UTC().Format(http.TimeFormat))
		next.ServeHTTP(w, r)
	})
}

// refuses makes Slack refuse a method.
func refuses(method, word string) func(*slackdouble.Server) {
	return func(s *slackdouble.Server) { s.Inject(slackdouble.Fault{Method: method, Word: word, Times: 100}) }
}

// failsOn makes Slack answer each message with an internal error whose blocks contain a text.
func failsOn(blocks string) func(*slackdouble.Server) {
	return func(s *slackdouble.Server) {
		for _, method := range []string{"chat.postMessage", "chat.update"} {
			s.Inject(slackdouble.Fault{Method: method, Blocks: blocks, Word: "internal_error", Times: slackdouble.Always})
		}
	}
}

// What really goes wrong in the first hour. Each fault is found, and its fix named.
func TestCheckFindsTheFault(t *testing.T) {
	t.Parallel()
	for _, tc := range sample.Every(8, []struct {
		fault string
		seed  func(w *world)
		// what is said, and what is to be done.
		what, fix string
	}{
		{"Kafka: nothing on the port", func(w *world) { w.edit(`["KAFKA"]`, `["CLOSED"]`) }, "connection refused", "check that the broker runs, and the port"},
		{"Kafka: the port of Prometheus", func(w *world) { w.edit(`["KAFKA"]`, `["PROMADDR"]`) }, "a web server answers there, not Kafka", "Check the port"},
		{"Kafka: no such host", func(w *world) { w.edit(`["KAFKA"]`, `["kafka.invalid:9092"]`) }, "no such host", "Check the name and the DNS"},
		{"Kafka: one of two servers", func(w *world) { w.edit(`["KAFKA"]`, `["CLOSED", "KAFKA"]`) }, "One of the bootstrap servers doesn't answer", "clusters[0].kafka"},
		{"Kafka: TLS on plaintext", func(w *world) { w.edit(`["KAFKA"]`, `["KAFKA"], tls: {enabled: true}`) }, "it doesn't speak TLS", "Turn tls off"},
		{"Kafka: plaintext on TLS", func(w *world) { w.kafka = []kfake.Opt{kfake.TLS(selfSigned(w.t))} }, "it wants TLS", "Set tls.enabled to true"},
		{"Kafka: unknown authority", func(w *world) {
			w.kafka = []kfake.Opt{kfake.TLS(selfSigned(w.t))}
			w.edit(`["KAFKA"]`, `["KAFKA"], tls: {enabled: true}`)
		}, "the broker's certificate is not trusted", "ca_file"},
		{"Kafka: no login", func(w *world) { w.kafka = acls("") }, "it wants a login by SASL", "set sasl.mechanism to PLAIN"},
		{"Kafka: wrong password", func(w *world) { w.kafka = acls(""); w.login("SCRAM-SHA-512", "x") }, "it refuses the login of User:bot", "Check the sasl block: user, and password"},
		{"Kafka: advertised address", func(w *world) {
			w.metadata = func(r *kmsg.MetadataResponse) {
				r.Brokers = []kmsg.MetadataResponseBroker{{NodeID: 7, Host: "kafka-7.invalid", Port: 9092}}
			}
		}, "Broker 7 can't be reached at its advertised address, kafka-7.invalid:9092: no such host", "set advertised.listeners on broker 7"},
		{"Kafka: may not read offsets", func(w *world) { w.without("Read topic") }, "I can't see consumers' timeouts, and when they committed: User:bot has no ACL to Read topic __consumer_offsets", "--command-config admin.properties --add --allow-principal User:bot --operation Read --topic __consumer_offsets"},
		{"Kafka: may not see groups", func(w *world) { w.without("Describe group") }, "I can't see consumer groups", "--operation Describe --group '*'"},
		{"Kafka: may not see topics", func(w *world) { w.without("Describe topic") }, "I can't see topics and lag", "--operation Describe --topic '*'"},
		{"Kafka: may not read topics' settings", func(w *world) { w.without("DescribeConfigs topic") }, "which partitions refuse writes", "--operation DescribeConfigs --topic '*'"},
		{"Kafka: may not see the cluster", func(w *world) { w.without("Describe cluster") }, "disks, controllers", "--operation Describe --cluster"},
		{"Kafka: may not read brokers' settings", func(w *world) { w.without("DescribeConfigs cluster") }, "the brokers' settings", "--operation DescribeConfigs --cluster"},

		{"Prometheus: nothing on the port", func(w *world) { w.edit(`"PROMETHEUS"`, `"http://CLOSED"`) }, "nothing listens at", "Check the port in clusters[0].prometheus.url"},
		{"Prometheus: https on http", func(w *world) { w.edit(`"PROMETHEUS"`, `"https://PROMADDR"`) }, "speaks http there, not https", "Set clusters[0].prometheus.url to http://"},
		{"Prometheus: http on https", func(w *world) { w.prometheus = page(400, "Client sent an HTTP request to an HTTPS server.\n") }, "speaks https there, not http", "url to https://"},
		{"Prometheus: behind a path", func(w *world) {
			mux := http.NewServeMux()
			mux.Handle("/", http.NotFoundHandler())
			mux.Handle("/{$}", http.RedirectHandler("/prom/graph", http.StatusFound))
			w.prometheus = mux
		}, "Prometheus isn't at", "/prom."},
		{"Prometheus: Mimir without a tenant", func(w *world) { w.prometheus = page(401, "no org id\n") }, "wants a tenant", "X-Scope-OrgID"},
		{"Prometheus: Thanos without one of its stores", func(w *world) {
			w.drop = "errors"
			w.warning = "store s2: connection refused"
		}, `with the warning "store s2: connection refused". It lacks ErrorsPerSec`, "one of its stores is down"},
		{"Prometheus: behind a password", func(w *world) { w.prometheus = page(401, "") }, "Prometheus refuses access (401)", "basic_auth or authorization"},
		{"Prometheus: a login page", func(w *world) { w.prometheus = page(200, "<html>") }, "Something else than Prometheus answers", "proxy"},
		{"Prometheus: its clock", func(w *world) { w.prometheus = late(w.monitoring()) }, "This machine's clock is 60 min ahead of Prometheus", "NTP"},
		{"metrics: selector misspelt", func(w *world) { w.edit(`cluster="prod"`, `cluster="prd"`) }, "only other brokers' metrics", `Those that are there have {cluster="prod"}`},
		{"metrics: no broker is scraped", func(w *world) { w.drop = "." }, "Prometheus has no broker metrics for prod", "scrape job"},
		{"metrics: one broker isn't scraped", func(w *world) { w.kafka = []kfake.Opt{kfake.NumBrokers(2)} }, "Prometheus has no metrics of broker 1", "http://b1:7071/metrics: connection refused"},
		{"metrics: session cache left out", func(w *world) { w.drop = "fetchsessioncache" }, "how full the fetch session cache is", "entry that drops it"},
		{"metrics: start time left out", func(w *world) { w.drop = "process_start" }, "restarts of brokers", "metric_relabel_configs"},
		{"clusters: one selector for two", func(w *world) { w.second(`cluster="prod"`) }, "prod and second read the same metrics, for example those of b0:7071", "Narrow prometheus.selector in clusters[0] and clusters[1]"},
		{"clusters: one Kafka for two", func(w *world) { w.second(`cluster=~"pro."`) }, "prod and second are the same Kafka cluster", "bootstrap_servers in clusters[0].kafka or clusters[1].kafka"},

		{"rules: none", func(w *world) { w.rules = `{"status":"success","data":{"groups":[]}}` }, "Prometheus has no alert rules about Kafka", "rule_files: [rules-brokers.yaml"},
		{"rules: broken", func(w *world) {
			w.rules = strings.Replace(worldRules, `"health":"ok"`, `"health":"err","lastError":"many-to-many"`, 1)
		}, "can't evaluate KafkaCacheFull: many-to-many", "Correct the rule"},
		{"rules: another name for the cluster", func(w *world) {
			w.rules = strings.ReplaceAll(worldRules, `"labels":{`, `"labels":{"cluster":"kafka-eu"`)
			w.rules = strings.ReplaceAll(w.rules, `"kafka-eu""`, `"kafka-eu","`)
		}, "I can't tell the cluster of KafkaCacheFull and KafkaLag", `labels.clusters: {"kafka-eu": NAME}`},
		{"rules: the group's label", func(w *world) { w.rules = strings.Replace(worldRules, "(cluster, group)", "(cluster, job)", 1) }, "I can't tell from KafkaLag which group it is about", "under labels.group"},
		{"rules: alerts go nowhere", func(w *world) {
			w.pages["/api/v1/alertmanagers"] = `{"status":"success","data":{"activeAlertmanagers":[]}}`
		}, "Prometheus sends its alerts to no Alertmanager", "alertmanagers:"},

		{"Alertmanager: isn't there", func(w *world) { w.edit(`"ALERTMANAGER"`, `"http://CLOSED"`) }, "Alertmanager can't be reached", "Check the port in alertmanager.url"},
		{"Alertmanager: isn't named", func(w *world) { w.edit(`alertmanager: {url: "ALERTMANAGER"}`, ``) }, "I don't know where Alertmanager is", "Set alertmanager.url"},
		{"Alertmanager: is Prometheus", func(w *world) { w.edit(`"ALERTMANAGER"`, `"PROMETHEUS"`) }, "Alertmanager isn't at", "Check the port and the path"},
		{"Alertmanager: is Prometheus with its old pages", func(w *world) {
			mux := http.NewServeMux()
			mux.Handle("/", http.NotFoundHandler())
			mux.Handle("/{$}", http.RedirectHandler("/classic/graph", http.StatusFound))
			w.alertmanager = mux
		}, "Alertmanager isn't at", "Check the port and the path in alertmanager.url"},
		{"Alertmanager: no receiver", func(w *world) { w.routing = "route: {receiver: team}\nreceivers: [{name: team}]" }, "no receiver that leads to me", "deploy/alertmanager/receiver.yaml"},
		{"Alertmanager: receiver with a wrong path", func(w *world) { w.routing = strings.Replace(worldRouting, "/webhook/alertmanager", "/alerts", 1) }, "posts to /alerts, where I take no alerts", "url: http://bot:8080/webhook/alertmanager"},
		{"Alertmanager: a route before", func(w *world) {
			w.routing = strings.Replace(worldRouting, "  routes:", "  routes:\n    - {receiver: team, matchers: ['severity=\"warning\"']}", 1)
		}, "Alertmanager doesn't send me KafkaCacheFull", "receiver: kafka-oncall"},
		{"Alertmanager: no route", func(w *world) { w.routing = strings.Replace(worldRouting, "Kafka.*", "Disk.*", 1) }, "Alertmanager doesn't send me KafkaCacheFull and KafkaLag", `matchers: ['alertname=~"Kafka.*"']`},
		{"Alertmanager: a name without Kafka", func(w *world) { w.rules = strings.Replace(worldRules, "KafkaLag", "Late", 1) }, "doesn't send me Late", `alertname=~"Kafka.*|Late"`},
		{"Alertmanager: tells nobody else", func(w *world) { w.routing = strings.Replace(worldRouting, "    - {receiver: team}\n", "", 1) }, "sends KafkaCacheFull and KafkaLag to nobody but me", "last among the routes of alertmanager.yml, and reload it: - receiver: team"},
		{"Alertmanager: no ends", func(w *world) {
			w.routing = strings.Replace(worldRouting, "send_resolved: true", "send_resolved: false", 1)
		}, "doesn't tell me when an alert ends", "send_resolved: true"},
		{"Alertmanager: no token", func(w *world) {
			w.routing = regexp.MustCompile(`, http_config.*}}}`).ReplaceAllString(worldRouting, "}")
		}, "sends no token", "credentials_file:"},
		{"Alertmanager: another token", func(w *world) {
			w.routing = strings.Replace(worldRouting, "/elsewhere", w.write("am.token", "wrong"), 1)
		}, "sends another token than I want", "am.token"},

		{"threads: no watcher's threads, and no receiver", func(w *world) { w.routing = "route: {receiver: team}\nreceivers: [{name: team}]" }, "I have no way to speak about prod", "clusters[0].watch.open_threads"},
		{"threads: no watcher's threads, and no route", func(w *world) { w.routing = strings.Replace(worldRouting, "Kafka.*", "Disk.*", 1) }, "I have no way to speak about prod", "clusters[0].watch.open_threads"},
		{"threads: Kafka and Slack, without the key", (*world).dropMonitoring, "Unless something sends me alerts, I have no way to speak about prod", "clusters[0].watch.open_threads"},
		{"threads: nobody to mention", func(w *world) { w.edit("call: {who: [S0ONCALL1]}\n", "") }, "I have nobody to mention", "call.who"},
		{"threads: a route on another label", func(w *world) { w.openThreads(); w.route("match: {team: payments}") }, "can't match routes[0], which asks for team", "cluster, group, topic or severity"},
		{"threads: a route on another severity", func(w *world) { w.openThreads(); w.route(`match_re: {severity: "page|p1"}`) }, "can't match routes[0], which asks for severity", "critical or warning"},
		{"threads: a route on an alert's name", func(w *world) { w.openThreads(); w.route("match: {alertname: KafkaLag}") }, "can't match routes[0], which asks for alertname", "Add a route"},

		{"Slack: blocks are refused", func(w *world) {
			w.after = func(s *slackdouble.Server) {
				s.Inject(slackdouble.Fault{Method: "chat.postMessage", Word: "invalid_blocks"})
			}
		}, "(invalid_blocks), so I would post cards as plain text", "report this"},
		{"Slack: a table makes it fail", func(w *world) { w.after = failsOn("data_table") }, "refuses a table or a chart", "Nothing is lost"},
		{"Slack: all blocks make it fail", func(w *world) { w.after = failsOn(`"type"`) }, "(internal_error), so I would post cards as plain text", "report this"},
		{"Slack: edits are refused", func(w *world) { w.after = refuses("chat.update", "edit_window_closed") }, "I can't edit my card", "allow message editing"},
		{"Slack: this card can't be edited", func(w *world) { w.after = refuses("chat.update", "cant_update_message") }, "(cant_update_message), so", "allow message editing"},
		{"Slack: deletes are refused", func(w *world) { w.after = refuses("chat.delete", "cant_delete_message") }, "couldn't delete it (cant_delete_message)", "by hand"},
		{"Slack: the history is hidden", func(w *world) { w.after = refuses("conversations.history", "missing_scope") }, "I may post a message twice", "install the app again"},
		{"Slack: revoked", func(w *world) { w.after = refuses("auth.test", "token_revoked") }, "Slack has revoked the bot token", "Install the app again"},
		{"Slack: unknown token", func(w *world) { w.write("bot.token", "xoxb-other") }, "Slack refuses the bot token", "xoxb-"},
		{"Slack: tokens mixed up", func(w *world) { w.write("app.token", "xoxb-double") }, "app_token does not start with xapp-", "connections:write"},
		{"Slack: a scope is missing", func(w *world) {
			w.slack.Manifest = []byte(strings.Replace(string(deploy.SlackManifest), "      - files:write", "      #", 1))
		}, "lacks 1 scope: files:write", "install the app again"},
		{"Slack: not in the channel", func(w *world) { w.channel(slackdouble.Channel{Private: true, BotAbsent: true}) }, "Slack doesn't show me channel C0ALERTS1", "/invite @kafka-oncall"},
		{"Slack: archived", func(w *world) { w.channel(slackdouble.Channel{Archived: true}) }, "is archived", "Unarchive it"},
		{"Slack: threads are off", func(w *world) { w.channel(slackdouble.Channel{NoThreads: true}) }, "Threads are off in C0ALERTS1: mentions go into the channel", "Posting permissions"},
		{"Slack: a made-up user group", func(w *world) { w.edit("S0ONCALL1", "S0123ABCD") }, "Mentioning S0123ABCD of call.who notifies nobody", "Copy the group ID"},
		{"Slack: a route's person is made up", func(w *world) { w.route("match: {cluster: prod}, call: [U0123ABCD]") }, "U0123ABCD of routes[0].call notifies nobody", "Copy the member ID"},
		{"Slack: one of on-call is outside", func(w *world) { w.channel(slackdouble.Channel{Absent: []string{"U0BEN00001"}}) }, "U0BEN00001 is not in channel C0ALERTS1", "Add them to the channel"},
		{"Slack: members can't be read", func(w *world) { w.after = refuses("conversations.members", "fetch_members_failed") }, "I couldn't see whether mentions reach anybody", "Run this again"},
		{"Slack: a name for an id", func(w *world) { w.edit("channel: C0ALERTS1", `channel: "#kafka-alerts"`) }, "is not a channel id", "the id is at the bottom"},
		{"Slack: Socket Mode is off", func(w *world) { w.after = refuses("apps.connections.open", "socket_mode_not_enabled") }, "Socket Mode is off", "Turn it on"},
		{"Slack: unknown app token", func(w *world) { w.write("app.token", "xapp-other") }, "Slack refuses the app token", "connections:write"},
		{"Slack: checked again at once", func(w *world) {
			w.after = func(s *slackdouble.Server) {
				s.Inject(slackdouble.Fault{Method: "apps.connections.open", RetryAfter: 40 * time.Second})
			}
		}, "I couldn't try the app token: Slack was asked too often", "again in 40 s"},
		{"Slack: no app token", func(w *world) { w.edit(", app_token_file: app.token", "") }, "Commands and buttons don't work", "slack.app_token_file"},
		{"Slack: HTTP leads elsewhere", func(w *world) {
			w.edit("app_token_file: app.token", "signing_secret_file: "+w.write("signing", "s"), "listen:", "external_url: http://CLOSED\nlisten:")
		}, "won't arrive at http://", "Start the bot"},

		{"store: no folder", func(w *world) { w.edit("DIR/bot.db", "DIR/data/bot.db") }, "There is no folder", "install -d -m 700"},
		{"store: read-only", func(w *world) { w.edit("DIR/bot.db", "/sys/bot.db") }, "/sys can't be written", "Mount it writable"},
		{"store: not a database", func(w *world) { w.write("bot.db", strings.Repeat("no database ", 100)) }, "is damaged, or no database of the bot", "Set store to another file"},
		{"store: another bot has it", func(w *world) {
			s, err := store.Open(w.t.Context(), store.Options{Path: filepath.Join(w.dir, "bot.db")})
			if err != nil {
				w.t.Fatal(err)
			}
			w.t.Cleanup(func() { _ = s.Close() })
		}, "Another process works with the database", "Stop that bot"},
		{"server: the port is taken", func(w *world) { w.edit("listen: LISTEN", "listen: PROMADDR") }, "address already in use", "Set listen to a free port"},
		{"server: webhooks were refused", func(w *world) {
			w.bot("ready\n", fmt.Sprintf("kafka_oncall_webhook_requests_total{code=\"401\"} 3\nprocess_start_time_seconds %g\n", float64(time.Now().Add(-5*time.Hour-time.Minute).Unix())))
		}, "The running bot has refused 3 webhooks since it started 5 hours ago", "token of webhook.bearer_token_files"},
		{"playbooks: unknown class", func(w *world) {
			if err := os.Mkdir(filepath.Join(w.dir, "books"), 0o700); err != nil {
				w.t.Fatal(err)
			}
			w.write("books/mine.yaml", "class: slow-disk\n")
			w.edit("listen:", "playbooks_dir: books\nlisten:")
		}, "mine.yaml:1", "slow-disk"},
	}) {
		t.Run(tc.fault, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			tc.seed(w)
			out, code := w.check()
			said := strings.Join(strings.Fields(out), " ")
			_, bad, _ := strings.Cut(said, "✗ ")
			if _, warned, ok := strings.Cut(said, "! "); ok {
				bad = warned
			}
			if !strings.Contains(bad, tc.what) || !strings.Contains(bad, tc.fix) {
				t.Errorf("want %q and %q\nexit code %d:\n%s", tc.what, tc.fix, code, out)
			}
			if n := strings.Count(out, "\n✗ "); (code == 1) != (n > 0) {
				t.Errorf("exit code %d for %d faults", code, n)
			}
			if testing.Verbose() {
				t.Log("\n" + out)
			}
		})
	}
}

// A mention that reaches nobody fails the check; one that reaches somebody doesn't.
func TestCheckFailsOnlyIfNobodyIsReached(t *testing.T) {
	t.Parallel()
	for want, absent := range [][]string{{"U0BEN00001"}, {"U0BEN00001", slackdouble.DefaultUser}} {
		w := newWorld(t)
		w.channel(slackdouble.Channel{Absent: absent})
		var double *slackdouble.Server
		w.after = func(s *slackdouble.Server) { double = s }
		if out, code := w.check(); code != want {
			t.Errorf("without %v the exit code is %d, want %d:\n%s", absent, code, want, out)
		}
		if left := double.Messages(slackdouble.DefaultChannel); len(left) > 0 {
			t.Errorf("check left %q in the channel", left[0].Text)
		}
	}
}

func TestCheckOnlyWarnsWithoutDirectMessages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.slack.Manifest = []byte(strings.Replace(string(deploy.SlackManifest), "      - im:history", "      #", 1))

	if out, code := w.check(); code != 0 || !strings.Contains(out, "! Slack: I don't get direct messages") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
}

// channel replaces the channel for alerts.
func (w *world) channel(c slackdouble.Channel) {
	c.ID, c.Name = slackdouble.DefaultChannel, "kafka-alerts"
	w.slack.Channels = []slackdouble.Channel{c}
}

// second configures another cluster with the same addresses.
func (w *world) second(selector string) {
	w.more = "  - name: second\n    kafka: {bootstrap_servers: [\"KAFKA\"]}\n    prometheus: {url: \"PROMETHEUS\", selector: '{" + selector + "}'}\n"
}

func selfSigned(t *testing.T) *tls.Config {
	t.Helper()
	srv := httptest.NewUnstartedServer(nil)
	srv.StartTLS()
	t.Cleanup(srv.Close)
	return &tls.Config{Certificates: srv.TLS.Certificates}
}
