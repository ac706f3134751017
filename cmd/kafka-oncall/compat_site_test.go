package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/demo"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/service"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// compatSite is a Kafka, a Prometheus and a Slack on loopback for any version of the bot.
type compatSite struct {
	*world
	double *slackdouble.Server
	// began is when the alert began.
	began        time.Time
	config, addr string
}

const (
	siteAlert     = "KafkaFetchSessionErrors"
	siteSecret    = "0123456789abcdef0123456789abcdef"
	apiSection    = "api: {bearer_token_files: [token]}"
	reloadSection = "reload: {http: true}"
	socketEnv     = "SLACK_APP_TOKEN=" + slackdouble.DefaultAppToken
	signedEnv     = "SLACK_SIGNING_SECRET=" + siteSecret
)

var sitePlaybooks = sync.OnceValues(playbooks.Default)

func newCompatSite(t *testing.T, began time.Time) *compatSite {
	limits := slackdouble.DefaultLimits()
	limits.PostEvery = 0
	// With a clock that stands still, messages that are posted again get their old timestamps.
	double, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{Limits: &limits, Stamp: func() time.Time { return began }})
	noError(t, err)
	t.Cleanup(double.Close)
	return &compatSite{world: newWorld(t), double: double, began: began}
}

func (s *compatSite) sqlite() string { return filepath.Join(s.dir, "bot.db") }

func (s *compatSite) configure(store, more string, env ...string) {
	s.env = append([]string{"SLACK_BOT_TOKEN=" + slackdouble.DefaultBotToken}, env...)
	s.write("token", siteSecret)
	s.config = s.write("config.yaml", fmt.Sprintf(`listen: 127.0.0.1:0
store: %q
channel: %s
webhook: {bearer_token_files: [token]}
slack: {api_url: %q, connections: 1}
clusters: [{name: prod, kafka: {bootstrap_servers: [%q]}, prometheus: {url: %q, selector: '{cluster="prod"}'}}]
%s
`, store, slackdouble.DefaultChannel, s.double.APIURL(), s.startKafka(), s.serve(s.monitoring()), more))
}

// serveToday runs today's server on a clock until the test ends.
func (s *compatSite) serveToday(now func() time.Time) *prometheus.Registry {
	t, registry := s.t, prometheus.NewRegistry()
	today := &app{env: s.env, stderr: t.Output(), now: now}
	loadConfig := func() (config.Config, error) { return today.serveConfig(s.config, kafkaFlags{}) }
	cfg, err := loadConfig()
	noError(t, err)
	log := service.NewLogger(t.Output(), config.Log{Level: "warn", Format: "text"})
	clusters, err := service.OpenClusters(cfg, registry, log, now)
	noError(t, err)
	t.Cleanup(clusters.Close)
	words, err := sitePlaybooks()
	noError(t, err)
	svc, err := service.New(cfg, clusters, words, registry, log, func(d *bot.Deps) {
		d.Now = now
		d.MCP = today.newMCPHandler(cfg, clusters, func() *playbooks.Set { return words })
	})
	noError(t, err)
	svc.LoadConfig = loadConfig

	ended := make(chan error, 1)
	go func() { ended <- svc.Run(t.Context()) }()
	t.Cleanup(func() { noError(t, <-ended) })
	s.await("the server to listen", func() bool { return svc.Server.Addr() != nil })
	s.useServer(svc.Server.Addr().String())
	return registry
}

func (s *compatSite) useServer(addr string) {
	s.addr, s.env = addr, append(s.env, "KAFKA_ONCALL_LISTEN="+addr)
	s.await("GET /-/ready", func() bool { code, _ := s.request("GET /-/ready", ""); return code == http.StatusOK })
}

func (s *compatSite) await(what string, done func() bool) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	for tick := time.Tick(100 * time.Millisecond); !done(); <-tick {
		if ctx.Err() != nil {
			s.t.Fatalf("waited in vain for %s", what)
		}
	}
}

// request calls "METHOD /path" of the bot with all credentials. The code is 0 without an answer.
func (s *compatSite) request(route, body string) (code int, answer string) {
	method, path, _ := strings.Cut(route, " ")
	return s.call(method, "http://"+s.addr+path, siteSecret, body)
}

func (s *compatSite) call(method, url, token, body string) (code int, answer string) {
	req, err := http.NewRequestWithContext(s.t.Context(), method, url, strings.NewReader(body))
	noError(s.t, err)
	req.Header.Set("Authorization", "Bearer "+token)
	req.Header.Set("Content-Type", "application/json; charset=utf-8")
	req.Header.Set("Accept", "application/json, text/event-stream") // MCP asks for both
	slackdouble.Sign(req.Header, siteSecret, body, time.Now())
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	noError(s.t, err)
	return resp.StatusCode, string(data)
}

// webhook is the alert that every recorded database holds; ended is zero while it fires.
func (s *compatSite) webhook(ended time.Time) string {
	body, err := json.Marshal(demo.Scenario{Alert: siteAlert}.Webhook(diagnose.Target{Broker: new(int32)}, s.began, ended))
	noError(s.t, err)
	return strings.ReplaceAll(string(body), demo.Cluster, "prod")
}

func (s *compatSite) sendAlert(ended time.Time) {
	if code, answer := s.request("POST /webhook/alertmanager", s.webhook(ended)); code != http.StatusOK {
		s.t.Fatalf("POST /webhook/alertmanager: %d %s", code, answer)
	}
}

func (s *compatSite) openIncident() {
	s.sendAlert(time.Time{})
	s.await("a root and its first reply", func() bool { return len(s.thread()) > 1 })
}

// thread is the channel's first card with its replies.
func (s *compatSite) thread() []*slackdouble.Message {
	cards := s.double.Messages(slackdouble.DefaultChannel)
	if len(cards) == 0 {
		return nil
	}
	return s.double.Thread(cards[0].Channel, cards[0].TS)
}

// awaitMetric waits for a line of /metrics that begins so.
func (s *compatSite) awaitMetric(line string) {
	s.t.Helper()
	s.await(line, func() bool { _, page := s.request("GET /metrics", ""); return strings.Contains(page, "\n"+line) })
}

// joinGroup runs a consumer with a committed offset, so that evidence has a group to tell of.
func (s *compatSite) joinGroup() {
	t, ctx := s.t, s.t.Context()
	cfg, err := config.Load(s.config, (&app{}).getenv)
	noError(t, err)
	client, err := kgo.NewClient(kgo.SeedBrokers(cfg.Clusters[0].Kafka.BootstrapServers...), kgo.ConsumerGroup("orders"), kgo.ConsumeTopics("orders"))
	noError(t, err)
	t.Cleanup(client.Close)
	_, err = kadm.NewClient(client).CreateTopic(ctx, 2, 1, nil, "orders")
	noError(t, err)
	noError(t, client.ProduceSync(ctx, &kgo.Record{Topic: "orders"}).FirstErr())
	noError(t, client.PollFetches(ctx).Err())
	noError(t, client.CommitUncommittedOffsets(ctx))
}
