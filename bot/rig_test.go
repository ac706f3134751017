package bot

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/env"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/settings"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/nosync"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/testgc"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// oracle stands in for the collectors and the rules.
type oracle struct {
	// host, if set, is where the consumers of all groups run.
	host  string
	mu    sync.Mutex
	say   func(ctx context.Context, r diagnose.Request) (diagnose.Diagnosis, error)
	asked []diagnose.Request
	// found are the diagnoses, by the trigger in their evidence.
	found map[*diagnose.Trigger]diagnose.Diagnosis
	// keepsSubjects says that the first finding isn't made to be about the target.
	keepsSubjects bool
	// unread says that no source answers.
	unread bool
	// names are the groups that there are; none = whichever is asked about.
	names []string
	// episodes are handed over once.
	episodes []ledger.Episode
	// reports stands in for the watcher; nil = it finds nothing.
	reports func() []Report
}

// Reports is what the watcher has found.
func (o *oracle) Reports() []Report {
	o.mu.Lock()
	reports := o.reports
	o.mu.Unlock()
	if reports == nil {
		return nil
	}
	return reports()
}

// Spells is what groups did.
func (o *oracle) Spells() []ledger.Episode {
	o.mu.Lock()
	defer o.mu.Unlock()
	out := o.episodes
	o.episodes = nil
	return out
}

// Collect returns evidence that Classify knows again.
func (o *oracle) Collect(ctx context.Context, r diagnose.Request) (diagnose.Evidence, error) {
	o.mu.Lock()
	o.asked = append(o.asked, r)
	say := o.say
	keepsSubjects := o.keepsSubjects
	o.mu.Unlock()
	d, err := say(ctx, r)
	d.Target = r.Target
	if name := inspect.NameTarget(r.Target); name != "cluster" && len(d.Findings) > 0 && !keepsSubjects {
		d.Findings[0].Subject = name
	}
	e := diagnose.Evidence{Schema: 1, At: time.Now().UTC(), Target: r.Target, Trigger: &diagnose.Trigger{}}
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.unread {
		e.Cluster.Status = diagnose.StatusOK
	}
	if len(o.names) > 0 && !slices.Contains(o.names, r.Target.Group) {
		e.TargetReading.Status, e.Near = diagnose.StatusEmpty, o.names
	}
	if o.host != "" && r.Target.Group != "" {
		e.Groups = []diagnose.Group{{ID: r.Target.Group, Snapshots: []diagnose.GroupSnapshot{{Members: []diagnose.Member{{Host: o.host}}}}}}
	}
	o.found[e.Trigger] = d
	return e, err
}

// Classify answers as told.
func (o *oracle) Classify(e diagnose.Evidence, l diagnose.Limits) diagnose.Diagnosis {
	o.mu.Lock()
	defer o.mu.Unlock()
	if e.Trigger == nil {
		return rules.Classify(e, l) // of log text, that nobody foretold
	}
	return o.found[e.Trigger]
}

func (o *oracle) set(class diagnose.Class, c diagnose.Confidence) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) { return finding(class, c), nil }
}

// change is for a server that runs.
func (o *oracle) change(how func(*oracle)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	how(o)
}

func (o *oracle) after(d time.Duration, class diagnose.Class, c diagnose.Confidence) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.say = func(ctx context.Context, _ diagnose.Request) (diagnose.Diagnosis, error) {
		select {
		case <-time.After(d):
			return finding(class, c), nil
		case <-ctx.Done():
			return diagnose.Diagnosis{}, ctx.Err()
		}
	}
}

func (o *oracle) requests() []diagnose.Request {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.asked)
}

func finding(class diagnose.Class, c diagnose.Confidence) diagnose.Diagnosis {
	e, _ := diagnose.Lookup(class)
	f := diagnose.Finding{
		Class: class, Family: e.Family, Headline: e.Headline, Confidence: c, Subject: "broker 3", Summary: "A sentence about " + string(class) + ".",
		Citations: []diagnose.Citation{{Path: "brokers[3]", Value: "an observation", Source: "test"}},
	}
	if class == diagnose.RestartBurst {
		soon := time.Now().Add(time.Minute)
		f.Touched = []diagnose.Touched{{Subject: "broker 1", Until: soon}, {Subject: "group orders", Until: soon}}
	}
	return diagnose.Diagnosis{Schema: 1, Findings: []diagnose.Finding{f}}
}

// rig is a server over a file that outlives it.
type rig struct {
	t      *testing.T
	cfg    Config
	slack  *tinySlack
	oracle *oracle
	mu     sync.Mutex
	server *Server
	log    *strings.Builder
	asker  Asker
	ids    int
	reg    *prometheus.Registry
}

// template is a database with its schema: that saves each test the migrations.
var template []byte

// runTests is the TestMain of each package that uses a rig.
func runTests(m *testing.M) {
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
	if template, err = os.ReadFile(path); err != nil {
		panic(err)
	}
	code := m.Run()
	_ = os.RemoveAll(dir)
	os.Exit(code)
}

func newRig(t *testing.T) *rig {
	t.Helper()
	cfg := DefaultConfig()
	cfg.Listen, cfg.Channel, cfg.Fallback = "", "#kafka", "#fallback"
	cfg.Store = filepath.Join(t.TempDir(), "bot.db")
	if err := os.WriteFile(cfg.Store, template, 0o600); err != nil {
		t.Fatal(err)
	}
	cfg.WorkspaceURL = "https://acme.slack.com"
	r := &rig{t: t, cfg: cfg, slack: &tinySlack{}, oracle: &oracle{found: map[*diagnose.Trigger]diagnose.Diagnosis{}}, log: &strings.Builder{}}
	r.oracle.set(diagnose.RestartBurst, diagnose.Provisional)
	return r
}

func (r *rig) start() *rig {
	r.t.Helper()
	r.open()
	r.begin()
	return r
}

func (r *rig) begin() {
	r.t.Helper()
	if err := r.server.Start(r.t.Context()); err != nil {
		r.t.Fatal(err)
	}
}

// open builds the server; each with may change its neighbours.
func (r *rig) open(with ...func(*Deps)) {
	r.t.Helper()
	set, err := playbooks.Default()
	if err != nil {
		r.t.Fatal(err)
	}
	r.reg = prometheus.NewRegistry()
	deps := Deps{
		Collector: r.oracle, Classify: r.oracle.Classify, Poster: r.slack, Responder: r.slack, Playbooks: set, Asker: r.asker, Registry: r.reg,
		Log:   slog.New(slog.NewTextHandler(&locked{w: r.log}, &slog.HandlerOptions{Level: slog.LevelDebug})),
		NewID: func() string { r.ids++; return fmt.Sprintf("inc%d", r.ids) },
	}
	for _, change := range with {
		change(&deps)
	}

	server, err := New(r.cfg, deps)
	if err != nil {
		r.t.Fatal(err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.server = server
}

func (r *rig) stop() {
	r.t.Helper()
	if err := r.server.Stop(context.Background()); err != nil {
		r.t.Error(err)
	}
}

// reader opens the server's database for reading, as the command line does while the bot runs.
func (r *rig) reader() *store.Store {
	r.t.Helper()
	db, err := store.OpenToRead(r.t.Context(), store.Options{Path: r.cfg.Store})
	if err != nil {
		r.t.Fatal(err)
	}

	r.t.Cleanup(func() { _ = db.Close() })
	return db
}

// readIncident returns an incident as it is stored.
func (r *rig) readIncident(id string) (incident.State, bool) {
	r.t.Helper()
	return env.Env{Store: r.reader()}.ReadIncident(r.t.Context(), id)
}

// newCardWriter words incidents as a server with the default settings does.
func (r *rig) newCardWriter() *card.Writer {
	w := &card.Writer{Settings: &settings.Current{}, Now: time.Now}
	w.Settings.Store(&settings.Settings{Playbooks: r.server.Playbooks(), Mapping: r.cfg.Labels})
	return w
}

// repoPath leads from any package's folder to a file of the repository.
func repoPath(fromRoot string) string {
	root, _ := os.Getwd()
	for root != filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, "go.mod")); err == nil {
			break
		}
		root = filepath.Dir(root)
	}
	return filepath.Join(root, fromRoot)
}

// listOpen returns the stored incidents that aren't closed.
func (r *rig) listOpen() []incident.State {
	r.t.Helper()
	rows, err := r.reader().Incidents(r.t.Context(), string(incident.Closed))
	if err != nil {
		r.t.Fatal(err)
	}

	all := make([]incident.State, len(rows))
	for i, row := range rows {
		if err := json.Unmarshal(row.Body, &all[i]); err != nil {
			r.t.Fatal(err)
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

// post sends a webhook and returns the code.
func (r *rig) post(body string) int {
	w := httptest.NewRecorder()
	r.mu.Lock()
	server := r.server
	r.mu.Unlock()
	server.Handler().ServeHTTP(w, httptest.NewRequestWithContext(context.Background(), http.MethodPost, "/webhook/alertmanager", strings.NewReader(body)))
	return w.Code
}

// acknowledge takes the first incident on, so that its end is a reply.
func (r *rig) acknowledge() {
	r.click("ack", playbooks.ActionAcknowledge, "inc1.0")
	pass(time.Second)
}

func (r *rig) sample(name string) {
	r.t.Helper()
	b, err := os.ReadFile(repoPath("bot/alertmanager/testdata/" + name))
	if err != nil {
		r.t.Fatal(err)
	}
	if code := r.post(string(b)); code != http.StatusOK {
		r.t.Fatalf("%s: %d", name, code)
	}
}

// one is a member of a delivery.
type one struct {
	name   string
	labels map[string]string
	starts time.Time
	ends   time.Time
	note   string
}

func webhook(members ...one) string {
	type wire struct {
		Status      string            `json:"status"`
		Labels      map[string]string `json:"labels"`
		Annotations map[string]string `json:"annotations"`
		StartsAt    time.Time         `json:"startsAt"`
		EndsAt      time.Time         `json:"endsAt"`
	}
	var alerts []wire
	key := ""
	for _, m := range members {
		w := wire{Status: "firing", Labels: map[string]string{"alertname": m.name, "cluster": "kafka-prod", "severity": "warning"},
			Annotations: map[string]string{"summary": m.note, "runbook_url": "https://runbooks.example.org/x"}, StartsAt: m.starts, EndsAt: m.ends}
		for k, v := range m.labels {
			w.Labels[k] = v
		}
		if !m.ends.IsZero() {
			w.Status = "resolved"
		}
		alerts = append(alerts, w)
		key = `{}:{alertname="` + m.name + `"}`
	}
	b, _ := json.Marshal(map[string]any{"version": "4", "groupKey": key, "receiver": "bot", "status": "firing", "alerts": alerts})
	return string(b)
}

func burst(broker string) one {
	return one{name: "KafkaFetchSessionErrors", labels: map[string]string{"broker_id": broker}, starts: time.Now().Add(-30 * time.Second), note: "20 errors"}
}

func (o one) over() one { o.ends = time.Now(); return o }

func (o one) again() one { o.starts, o.ends = time.Now(), time.Time{}; return o }

// in runs a test on fake time.
func in(t *testing.T, do func(t *testing.T)) {
	t.Helper()
	synctest.Test(t, do)
}

// pass lets time go by and everything settle.
func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (r *rig) wantThread(want string) {
	r.t.Helper()
	want = strings.TrimLeft(strings.ReplaceAll(want, "\t", ""), "\n")
	if got := r.slack.thread(); got != want {
		r.t.Fatalf("the thread is\n%s\nwant\n%s\nlog:\n%s", got, want, r.log.String())
	}
}

var errCut = errors.New("the process was cut here")

type ctxT = context.Context
