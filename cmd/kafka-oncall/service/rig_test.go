package service

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/nosync"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/testgc"
)

var transcript = flag.Bool("transcript", false, "print every message and edit")

func TestMain(m *testing.M) {
	testgc.Relax()
	nosync.Install()
	runtime.GOMAXPROCS(1) // with more, the race detector itself crashes in these synctest bubbles: golang/go#78156
	m.Run()
}

// serveScripted runs the cluster and a server with Kafka and Slack only, until the test ends.
func serveScripted(t *testing.T, kafka inMemoryKafka, watchInterval time.Duration) *channel {
	t.Helper()
	ch := &channel{}
	serveInMemory(t, loadScriptedConfig(t, watchInterval), kafka, func(d *bot.Deps) { d.Poster = ch })
	return ch
}

func loadScriptedConfig(t *testing.T, watchInterval time.Duration) config.Config {
	t.Helper()
	file := filepath.Join(t.TempDir(), "config.yaml")
	text := fmt.Sprintf(`listen: ""
store: %q
channel: C0000000001
call: {who: [U0000000001]}
clusters:
  - name: prod
    kafka: {bootstrap_servers: ["127.0.0.1:9092"]}
    watch: {interval: %s, open_threads: true}
`, filepath.Join(t.TempDir(), "bot.db"), watchInterval)
	check(t, os.WriteFile(file, []byte(text), 0o600))
	cfg, err := config.Load(file, func(string) string { return "" })
	check(t, err)
	return cfg
}

// inMemoryKafka is a scripted cluster.
type inMemoryKafka interface {
	Dial(ctx context.Context, network, address string) (net.Conn, error)
	Run(ctx context.Context)
}

// serveInMemory runs the cluster and a server that reads it, until the test ends.
func serveInMemory(t *testing.T, cfg config.Config, kafka inMemoryKafka, with ...func(*bot.Deps)) *Service {
	t.Helper()
	runUntilCleanup(t, kafka)
	s, _ := startServer(t, cfg, kafka, with...)
	return s
}

func runUntilCleanup(t *testing.T, kafka inMemoryKafka) {
	var running sync.WaitGroup
	running.Go(func() { kafka.Run(t.Context()) })
	t.Cleanup(running.Wait)
}

// startServer runs a server until it is stopped, or the test ends.
func startServer(t *testing.T, cfg config.Config, kafka inMemoryKafka, with ...func(*bot.Deps)) (_ *Service, stop func()) {
	t.Helper()
	s := newServer(t, cfg, kafka, with...)
	return s, runServer(t, s)
}

// panicWatch fails a test whose bot has survived a panic. That shows only in its log.
type panicWatch struct{ t *testing.T }

func (w panicWatch) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte(" panic=")) {
		w.t.Fail()
	}
	return w.t.Output().Write(line)
}

func newServer(t *testing.T, cfg config.Config, kafka inMemoryKafka, with ...func(*bot.Deps)) *Service {
	t.Helper()
	registry, log := prometheus.NewRegistry(), slog.New(slog.NewTextHandler(panicWatch{t}, &slog.HandlerOptions{Level: slog.LevelWarn}))
	clusters, err := OpenClusters(cfg, registry, log, time.Now)
	check(t, err)
	t.Cleanup(clusters.Close)

	// Fake time needs a network in memory. The watcher and the runner share this client.
	inMemory, err := collect.NewKafkaWith(cfg.Clusters[0].Kafka, log, readkafka.Options{Dialer: kafka.Dial})
	check(t, err)
	clusters.Close()
	*clusters.byName[cfg.Clusters[0].Name].kafka = *inMemory

	words, err := config.LoadPlaybooks("")
	check(t, err)
	if cfg.Slack.APIURL == "" { // without a double, these would call Slack itself
		with = append(with, func(d *bot.Deps) { d.People, d.Forms, d.Files = nil, nil, nil })
	}
	s, err := New(cfg, clusters, words, registry, log, with...)
	check(t, err)
	return s
}

func runServer(t *testing.T, s *Service) (stop func()) {
	var running sync.WaitGroup
	ctx, cancel := context.WithCancel(t.Context())
	running.Go(func() {
		if err := s.Run(ctx); err != nil {
			t.Error(err)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// channel is a Poster that keeps little of each message, so that the heap is the server's.
type channel struct {
	mu      sync.Mutex
	threads []thread
}

type thread struct {
	opened time.Time
	// first is the card as it was posted.
	first string
	// last is the card as it is now, with its details.
	last string
	// more is the value of its More button.
	more string
	// named has the groups that the card or a reply named, and when it first did.
	named                     map[string]time.Time
	states                    []stateChange
	messages, edits, mentions int
}

type stateChange struct {
	at   time.Time
	over bool
}

// groupID matches the ids that these tests give their groups, and the client ids that contain them.
var groupID = regexp.MustCompile(`\b(consumer-)?(app|pod|dead|nightly|weekday)-[a-z0-9-]+`)

// Send implements outbox.Poster. A thread's ts is its index.
func (c *channel) Send(_ context.Context, p slack.Post) (slack.Posted, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	m, now := p.Message, time.Now()
	text := strings.Join([]string{m.Text, m.Subject.String(), m.Summary.String(), m.Also.String()}, " | ")
	card := text
	for _, d := range m.Details {
		for _, line := range d.Lines {
			card += " | " + line.String()
		}
	}
	ts := p.UpdateTS
	if ts == "" {
		ts = p.ThreadTS
	}
	if ts == "" {
		ts = strconv.Itoa(len(c.threads))
		c.threads = append(c.threads, thread{opened: now, first: text, named: map[string]time.Time{}})
	}
	parent, _, isReply := strings.Cut(ts, ".")
	n, err := strconv.Atoi(parent)
	if err != nil {
		return slack.Posted{}, err
	}
	th := &c.threads[n]
	switch {
	case p.UpdateTS != "":
		th.edits++
	case len(m.Calls) > 0:
		th.mentions++
	}
	if p.UpdateTS == "" {
		th.messages++
		if p.ThreadTS != "" {
			ts, isReply = fmt.Sprintf("%d.%d", n, th.messages), true
		}
	}
	if *transcript {
		fmt.Printf("%s #%s edit=%t calls=%v %s\n", now.Format("Mon 15:04:05"), ts, p.UpdateTS != "", m.Calls, m.Text)
	}
	for _, id := range groupID.FindAllString(text, -1) {
		if th.named[id].IsZero() && !strings.HasPrefix(id, "consumer-") {
			th.named[strings.Clone(id)] = now
		}
	}
	if !isReply {
		th.last = card
		if i := slices.IndexFunc(m.Buttons, func(b richtext.Button) bool { return b.Action == richtext.ActionMore }); i >= 0 {
			th.more = m.Buttons[i].Value
		}
	}
	if over := saysOver(m); !isReply && (len(th.states) == 0 || th.states[len(th.states)-1].over != over) {
		th.states = append(th.states, stateChange{now, over})
	}
	return slack.Posted{Channel: p.Channel, TS: ts, Threaded: isReply}, nil
}

// saysOver reports whether a card is green, or closed because its group is no longer in use.
func saysOver(m richtext.Message) bool {
	return strings.Contains(m.Title.String(), "🟢") || strings.Contains(m.Text, ". Closed.")
}

// Find implements outbox.Poster: no answer is ever lost.
func (c *channel) Find(context.Context, slack.Post, time.Time) (slack.Posted, bool, error) {
	return slack.Posted{}, false, nil
}

func (c *channel) listThreads() []thread {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.threads)
}

func (th thread) isOverAt(at time.Time) (over bool) {
	for _, c := range th.states {
		if !c.at.After(at) {
			over = c.over
		}
	}
	return over
}

func (th thread) String() string {
	return fmt.Sprintf("%s, %d messages, %d with a mention, %d edits: %.100s", th.opened.Format("Mon 15:04:05"), th.messages, th.mentions, th.edits, th.first)
}
