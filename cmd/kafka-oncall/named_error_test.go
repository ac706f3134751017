package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
)

// newThrashingSite has ten groups of one consumer each, and a broker with eight slots for their fetch sessions.
func newThrashingSite(t *testing.T) *compatSite {
	site := newCompatSite(t, time.Now())
	site.kafka = []kfake.Opt{kfake.BrokerConfigs(map[string]string{diagnose.SettingCacheSlots: "8"})}
	site.configure(site.sqlite(), apiSection, socketEnv)

	text, err := os.ReadFile(site.config)
	noError(t, err)
	prometheus := fmt.Sprintf("prometheus: {url: %q", site.serve(thrashingMetrics(t)))
	site.write("config.yaml", regexp.MustCompile(`prometheus: \{url: "[^"]*"`).ReplaceAllString(string(text), prometheus))

	site.joinGroup()
	cfg, err := config.Load(site.config, (&app{}).getenv)
	noError(t, err)
	for i := range 9 {
		client, err := kgo.NewClient(kgo.SeedBrokers(cfg.Clusters[0].Kafka.BootstrapServers...),
			kgo.ConsumerGroup(fmt.Sprint("feed-", i)), kgo.ConsumeTopics("orders"))
		noError(t, err)
		t.Cleanup(client.Close)
		noError(t, client.PollFetches(t.Context()).Err())
		noError(t, client.CommitUncommittedOffsets(t.Context()))
	}
	return site
}

// thrashingMetrics is a Prometheus with a wave of evictions and errors every two minutes. Half of its
// samples lie ahead, so that they don't go stale on a slow machine.
func thrashingMetrics(t *testing.T) http.Handler {
	const scrapes, scrapesAWave, interval = 160, 8, 15 * time.Second
	began := time.Now().Add(-scrapes / 2 * interval)

	var text strings.Builder
	add := func(name, labels string, value func(scrape int) int) {
		for scrape := range scrapes + 1 {
			fmt.Fprintf(&text, `%s{cluster="prod",instance="b0:7071",broker_id="0"%s} %d %d`+"\n",
				name, labels, value(scrape), began.Add(time.Duration(scrape)*interval).UnixMilli())
		}
	}
	fetches := func(scrape int) int { return 300 * scrape }
	evictions := func(scrape int) int { return 8 * (scrape / scrapesAWave) }

	add("process_start_time_seconds", "", func(int) int { return 1_700_000_000 })
	add("kafka_server_replicamanager_leadercount", "", func(int) int { return 6 })
	add("kafka_server_fetchsessioncache_numincrementalfetchsessions", "", func(int) int { return 8 })
	add("kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total", "", evictions)
	add("kafka_network_requestmetrics_requests_total", `,request="FetchConsumer"`, fetches)
	add("kafka_network_requestmetrics_errors_total", `,request="Fetch",error="NONE"`, fetches)
	add("kafka_network_requestmetrics_errors_total", `,request="Fetch",error="FETCH_SESSION_ID_NOT_FOUND"`, evictions)

	store := promstore.New()
	_, err := store.Load(strings.NewReader(text.String()))
	noError(t, err)
	return promstore.NewServer(store, time.Now)
}

func TestEveryWayToNameAnErrorFindsItsCause(t *testing.T) {
	t.Parallel()
	const (
		name = "FETCH_SESSION_ID_NOT_FOUND"
		line = "INFO [Consumer clientId=c1, groupId=feed-3] Node 0 was unable to process the fetch request with " +
			"(sessionId=7, epoch=3): " + name + "."
		thrashing = "Broker 0's fetch session cache is thrashing"
		tie       = "Group feed-3 fetches 2 partitions from broker 0"
	)
	site := newThrashingSite(t)
	site.serveToday(time.Now)
	diagnoseWith := func(args ...string) string {
		return site.runCommand(append([]string{"diagnose", "--config", site.config}, args...)...)
	}

	recording := filepath.Join(site.dir, "evidence.json")
	aboutGroup := map[string]string{
		"the slash command":    site.askByCommand("group feed-3 logs " + name),
		"a mention":            site.askByMention("why does feed-3 get FetchSessionIdNotFoundException?"),
		"a line in Slack":      site.askByCommand(line),
		"the flag":             diagnoseWith("--group", "feed-3", "--error", strings.ToLower(name), "--record", recording),
		"a flag and a word":    diagnoseWith("--group", "feed-3", name),
		"words":                diagnoseWith("group", "feed-3", "logs", name),
		"a line as a word":     diagnoseWith(line),
		"a log file":           diagnoseWith("--group", "feed-3", "--logs", site.write("app.log", line)),
		"replaying the record": site.runCommand("replay", recording),
	}
	for way, answer := range aboutGroup {
		wantHeadline(t, way, answer, thrashing, tie, diagnose.SettingCacheSlots)
	}

	wantHeadline(t, "the bare name in Slack", site.askByCommand(name), thrashing)
	wantHeadline(t, "the bare name", diagnoseWith(name), thrashing)
	wantHeadline(t, "a topic", diagnoseWith("--topic", "orders", "--error", name), thrashing, "leads 2 partitions of topic orders")
	wantHeadline(t, "its meaning", site.askByCommand("what does "+name+" mean?"), name, "Kafka's error 70")

	assistant := site.connectAssistant()
	_, fromAPI := site.request("POST /api/v1/diagnose", `{"group": "feed-3", "error": "`+name+`"}`)
	fromMCP, err := tell(assistant, "diagnose", diagnose.Question{Group: "feed-3", Error: name})
	noError(t, err)
	for way, answer := range map[string]string{"API": fromAPI, "MCP": fromMCP} {
		if got := decodeVerdict(t, answer); got.Class != string(diagnose.CacheThrash) || !strings.Contains(answer, tie) {
			t.Errorf("%s says %s", way, answer)
		}
	}

	const refusal = "wants FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH or UNKNOWN_MEMBER_ID"
	if code, answer := site.request("POST /api/v1/diagnose", `{"error": "OOPS"}`); code != http.StatusBadRequest ||
		!strings.Contains(answer, refusal) {
		t.Errorf("an unknown error gets %d from the API: %s", code, answer)
	}
	if answer, err := tell(assistant, "diagnose", diagnose.Question{Error: "OOPS"}); err == nil || !strings.Contains(answer, refusal) {
		t.Errorf("an unknown error gets from MCP: %s", answer)
	}
	if r := cli(t, nil, nil, "diagnose", "--error", "OOPS"); r.code != exitUsage || !strings.Contains(r.stderr, `--error "OOPS" `+refusal) {
		t.Errorf("an unknown error gets on the command line: %+v", r)
	}
}

// wantHeadline checks the first line of a card, and that the card holds some more words.
func wantHeadline(t *testing.T, way, card, headline string, more ...string) {
	t.Helper()
	t.Logf("%s:\n%s", way, card)

	title, _, _ := strings.Cut(card, "\n")
	if !strings.Contains(keepWords(title), keepWords(headline)) {
		t.Errorf("%s: the headline is %q, want %q", way, title, headline)
	}

	for _, words := range more {
		if !strings.Contains(keepWords(card), keepWords(words)) {
			t.Errorf("%s: the card lacks %q", way, words)
		}
	}
}
