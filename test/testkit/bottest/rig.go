package bottest

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/nosync"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/testgc"
)

// Get returns the status and body of one of the server's pages.
func (r *Rig) Get(path string) (int, string) {
	w := httptest.NewRecorder()
	r.Server.Handler().ServeHTTP(w, httptest.NewRequestWithContext(r.T.Context(), http.MethodGet, path, nil))
	return w.Code, w.Body.String()
}

// ReadMetric sums the samples of a metric.
func ReadMetric(t *testing.T, r *Rig, name string) float64 {
	t.Helper()
	families, err := r.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	sum := 0.0
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == name {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	return sum
}

// StartWith starts a replica on the rig's store.
func (r *Rig) StartWith(c Chronicler) {
	r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod"}}
	r.Open(func(d *bot.Deps) { d.Collector = c })
	r.Begin()
	Pass(time.Second)
}

// Deliver sends until it is taken, as Alertmanager does.
func (r *Rig) Deliver(body string) {
	for r.Post(body) != 200 {
		Pass(5 * time.Second)
	}
}

// Mentioned lists whom the messages have notified.
func (r *Rig) Mentioned() (who []string) {
	r.Slack.Set(func(s *TinySlack) {
		for _, m := range s.Messages {
			who = append(who, m.Post.Message.Calls...)
		}
	})
	return who
}

// LoseGroups makes the watcher report ten groups, of which these are unseen.
func (r *Rig) LoseGroups(gaps ...diagnose.CoverageGap) {
	r.Oracle.Change(func(o *Oracle) {
		o.Watcher = func() []watcher.Report {
			c := diagnose.Coverage{At: time.Now(), Groups: diagnose.Census{Judged: 10 - len(gaps), Ignored: 2, Unseen: gaps}, Brokers: diagnose.Census{Judged: 3}}
			return []watcher.Report{{Cluster: "kafka-prod", Complete: true, Coverage: c}}
		}
	})
}

// WantOnlyCard wants the channel to have one card, with these words.
func (r *Rig) WantOnlyCard(words ...string) {
	r.T.Helper()
	cards := r.Slack.Cards()
	if len(cards) != 1 {
		r.T.Fatalf("want one card:\n%s", r.Slack.Thread())
	}
	for _, w := range words {
		if card := ReadMessage(cards[0].Post.Message); !strings.Contains(card, w) {
			r.T.Fatalf("the card lacks %q:\n%s", w, card)
		}
	}
}

// Rig is a server over a file that outlives it.
type Rig struct {
	T        *testing.T
	Config   bot.Config
	Slack    *TinySlack
	Oracle   *Oracle
	mu       sync.Mutex
	Server   *bot.Server
	Log      *strings.Builder
	Asker    check.Asker
	ids      int
	Registry *prometheus.Registry
}

// Template is a database with its schema: that saves each test the migrations.
var Template []byte

// Main is the TestMain of each package that uses a rig.
func Main(m *testing.M) {
	testgc.Relax()
	nosync.Install()
	if flag.Parse(); !sample.IsWhole() {
		runtime.GOMAXPROCS(1) // on fake time, more threads mostly wake each other
	}
	dir, err := os.MkdirTemp("", "bot")
	if err != nil {
		panic(err)
	}
	path := filepath.Join(dir, "template.db")
	s, err := store.Open(context.Background(), store.Options{Path: path})
	if err != nil {
		panic(err)
	}
	if err := s.Close(); err != nil {
		panic(err)
	}
	if Template, err = os.ReadFile(path); err != nil {
		panic(err)
	}
	code := m.Run()
	_ = os.RemoveAll(dir)
	os.Exit(code)
}

// NewRig has an empty database and the default configuration. Its server is not open yet.
func NewRig(t *testing.T) *Rig {
	t.Helper()
	cfg := bot.DefaultConfig()
	cfg.Listen, cfg.Channel, cfg.Fallback = "", "#kafka", "#fallback"
	cfg.Store = filepath.Join(t.TempDir(), "bot.db")
	if err := os.WriteFile(cfg.Store, Template, 0o600); err != nil {
		t.Fatal(err)
	}
	cfg.WorkspaceURL = "https://acme.slack.com"
	r := &Rig{T: t, Config: cfg, Slack: &TinySlack{}, Oracle: &Oracle{found: map[*diagnose.Trigger]diagnose.Diagnosis{}}, Log: &strings.Builder{}}
	r.Oracle.Set(diagnose.RestartBurst, diagnose.Provisional)
	return r
}

// Start is Open and Begin.
func (r *Rig) Start() *Rig {
	r.T.Helper()
	r.Open()
	r.Begin()
	return r
}

// Begin starts the server that Open has built.
func (r *Rig) Begin() {
	r.T.Helper()
	if err := r.Server.Start(r.T.Context()); err != nil {
		r.T.Fatal(err)
	}
}

// Open builds the server; each with may change its neighbours.
func (r *Rig) Open(with ...func(*bot.Deps)) {
	r.T.Helper()
	set, err := playbooks.Default()
	if err != nil {
		r.T.Fatal(err)
	}
	r.Registry = prometheus.NewRegistry()
	deps := bot.Deps{
		Collector: r.Oracle, Classify: r.Oracle.Classify, Poster: r.Slack, Responder: r.Slack, Playbooks: set, Asker: r.Asker, Registry: r.Registry,
		Log:   slog.New(slog.NewTextHandler(&locked{w: r.Log}, &slog.HandlerOptions{Level: slog.LevelDebug})),
		NewID: func() string { r.ids++; return fmt.Sprintf("inc%d", r.ids) },
	}
	for _, change := range with {
		change(&deps)
	}

	server, err := bot.New(r.Config, deps)
	if err != nil {
		r.T.Fatal(err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Server = server
}

// Stop stops it gracefully.
func (r *Rig) Stop() {
	r.T.Helper()
	if err := r.Server.Stop(context.Background()); err != nil {
		r.T.Error(err)
	}
}

// Reader opens the server's database for reading, as the command line does while the bot runs.
func (r *Rig) Reader() *store.Store {
	r.T.Helper()
	db, err := store.OpenToRead(r.T.Context(), store.Options{Path: r.Config.Store})
	if err != nil {
		r.T.Fatal(err)
	}

	r.T.Cleanup(func() { _ = db.Close() })
	return db
}

// ReadIncident returns an incident as it is stored.
func (r *Rig) ReadIncident(id string) (incident.State, bool) {
	r.T.Helper()
	return env.Env{Store: r.Reader()}.ReadIncident(r.T.Context(), id)
}

// NewCardWriter words incidents as a server with the default settings does.
func (r *Rig) NewCardWriter() *card.Writer {
	w := &card.Writer{Settings: &routing.CurrentSettings{}, Now: time.Now}
	w.Settings.Store(&routing.Settings{Playbooks: r.Server.Playbooks(), Mapping: r.Config.Labels})
	return w
}

// ListOpen returns the stored incidents that aren't closed.
func (r *Rig) ListOpen() []incident.State {
	r.T.Helper()
	rows, err := r.Reader().Incidents(r.T.Context(), string(incident.Closed))
	if err != nil {
		r.T.Fatal(err)
	}

	all := make([]incident.State, len(rows))
	for i, row := range rows {
		if err := json.Unmarshal(row.Body, &all[i]); err != nil {
			r.T.Fatal(err)
		}
	}
	return all
}

type locked struct {
	mu sync.Mutex
	w  *strings.Builder
}

func (l *locked) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(p)
}

// Post sends a webhook and returns the code.
func (r *Rig) Post(body string) int {
	w := httptest.NewRecorder()
	r.mu.Lock()
	server := r.Server
	r.mu.Unlock()
	server.Handler().ServeHTTP(w, httptest.NewRequestWithContext(context.Background(), http.MethodPost, "/webhook/alertmanager", strings.NewReader(body)))
	return w.Code
}

// InFakeTime runs a test on fake time.
func InFakeTime(t *testing.T, do func(t *testing.T)) {
	t.Helper()
	synctest.Test(t, do)
}

// Pass lets time go by and everything settle.
func Pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// WantThread compares all messages so far, without the tabs that indent want.
func (r *Rig) WantThread(want string) {
	r.T.Helper()
	want = strings.TrimLeft(strings.ReplaceAll(want, "\t", ""), "\n")
	if got := r.Slack.Thread(); got != want {
		r.T.Fatalf("the thread is\n%s\nwant\n%s\nlog:\n%s", got, want, r.Log.String())
	}
}
