package main

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// mute is a Slack that takes everything, and a cluster that always looks the same.
type mute struct {
	evidence diagnose.Evidence
	n        atomic.Int64
}

func (m *mute) Collect(context.Context, diagnose.Request) (diagnose.Evidence, error) {
	return m.evidence, nil
}

func (m *mute) Send(_ context.Context, p slack.Post) (slack.Posted, error) {
	return slack.Posted{Channel: p.Channel, TS: fmt.Sprintf("%d.0", m.n.Add(1)), Threaded: true}, nil
}

func (m *mute) Find(context.Context, slack.Post, time.Time) (slack.Posted, bool, error) {
	return slack.Posted{}, false, nil
}

func (m *mute) Respond(context.Context, string, richtext.Message, slack.ResponseOptions) error {
	return nil
}

// night plays an incident on the real server: it fires, ana takes it and does two steps, it
// ends. during is called while the server runs.
func night(t *testing.T, db string, during func()) {
	t.Helper()
	e, err := loadEvidence(filepath.Join(corpus, "poll-interval", "back-4.4.0"))
	if err != nil {
		t.Fatal(err)
	}
	evidencefile.Shift(&e, time.Since(e.At)) // an eviction that lies ahead never ends
	words, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}
	m := &mute{evidence: e}
	cfg, next := bot.DefaultConfig(), "k3m2q5f35z"
	cfg.Listen, cfg.Channel, cfg.Store = "", "#kafka", db
	s, err := bot.New(cfg, bot.Deps{
		Collector: m, Limits: diagnose.DefaultLimits(), Poster: m, Responder: m, Playbooks: words,
		NewID: func() string {
			id := next
			next = "w7c4n8d21b" // the alert outlives the trouble, and gets a card of its own
			return id
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	began := time.Now().Add(-time.Minute)
	alert := func(status string, ends time.Time) {
		body, _ := json.Marshal(map[string]any{"version": "4", "groupKey": "g", "alerts": []any{map[string]any{
			"status": status, "startsAt": began, "endsAt": ends, "fingerprint": "f00df00df00df00d",
			"labels": map[string]string{"alertname": "KafkaGroupMemberLost", "severity": "warning", "cluster": "shop", "group": e.Target.Group},
		}}})
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/webhook/alertmanager", bytes.NewReader(body)))
		if w.Code != http.StatusOK {
			t.Fatal(w.Code, w.Body)
		}
	}
	wait := func(d time.Duration) { time.Sleep(d); synctest.Wait() }
	alert("firing", time.Time{})
	wait(2 * time.Minute)
	for i, a := range []richtext.Action{richtext.ActionAcknowledge, richtext.ActionDone, richtext.ActionDone} {
		s.OnClick(t.Context(), slack.Click{ID: fmt.Sprint(i), Action: a, Value: fmt.Sprintf("k3m2q5f35z.%d", max(0, i-1)), UserID: "U1", UserName: "ana"})
		wait(time.Minute)
	}
	during()
	wait(40 * time.Minute)
	alert("resolved", time.Now().Add(-10*time.Second))
	wait(time.Minute)
	if err := s.Stop(context.Background()); err != nil {
		t.Fatal(err)
	}
}

// What somebody finds in the morning. The database is read while the bot runs, and after.
func TestIncidentTheMorningAfter(t *testing.T) {
	dir := t.TempDir()
	db, to := filepath.Join(dir, "bot.db"), filepath.Join(dir, "out")
	run := func(args ...string) result {
		return cli(t, nil, nil, append([]string{"incident", "--db", db}, args...)...)
	}
	synctest.Test(t, func(t *testing.T) {
		night(t, db, func() {
			if r := run("list"); r.code != 0 || !strings.Contains(r.stdout, "  firing ") {
				t.Errorf("while it runs: %+v", r)
			}
			assistantRemembers(t, dir)
		})
	})
	for _, x := range []struct{ name, want string }{{"list", "incident-list.txt"}, {"show", "incident-show.txt"}} {
		args := []string{x.name}
		if x.name == "show" {
			args = append(args, "k3m2q5f35z")
		}
		if r := run(args...); r.code != 0 {
			t.Errorf("%+v", r)
		} else {
			golden(t, x.want, r.stdout)
		}
	}
	if r := run("export", "k3m2q5f35z", to); r.code != 0 {
		t.Fatalf("%+v", r)
	}
	text, err := os.ReadFile(filepath.Join(to, "postmortem.md"))
	if err != nil {
		t.Fatal(err)
	}
	golden(t, "incident-postmortem.md", string(text))

	// Names are gone from the evidence, and the verdict is the same.
	e, err := loadEvidence(filepath.Join(corpus, "poll-interval", "back-4.4.0"))
	if err != nil {
		t.Fatal(err)
	}
	exported, err := loadEvidence(to)
	if err != nil {
		t.Fatal(err)
	}
	data, err := diagnose.Encode(exported)
	if err != nil || strings.Contains(string(data), e.Target.Group) {
		t.Errorf("the group's name is still there, or %v", err)
	}
	verdict := func(r result) string {
		var d diagnose.Diagnosis
		if err := json.Unmarshal([]byte(r.stdout), &d); err != nil {
			t.Fatal(err, r)
		}
		return string(d.Primary().Class) + " " + string(d.Primary().Confidence)
	}
	was := verdict(cli(t, nil, nil, "replay", "-o", "json", filepath.Join(corpus, "poll-interval", "back-4.4.0")))
	if got := verdict(cli(t, nil, nil, "replay", "-o", "json", to)); got != was || !strings.HasPrefix(got, "poll-interval") {
		t.Errorf("the exported evidence says %s, and it was %s", got, was)
	}

	t.Chdir(t.TempDir())
	if r := cli(t, nil, nil, "incident", "list"); r.code == 0 || !strings.Contains(r.stderr, "in the folder that it starts in: run this there, or give --db FILE") {
		t.Errorf("elsewhere: %+v", r)
	}
	if r := run("export", "k3m2q5f35z", to+"2", "--hide-names"); r.code != 0 {
		t.Errorf("%+v", r)
	}
	for _, name := range []string{"postmortem.md", "timeline.json"} {
		text, err := os.ReadFile(filepath.Join(to+"2", name))
		if err != nil || strings.Contains(string(text), "payments") || strings.Contains(string(text), "ana") || !strings.Contains(string(text), "lost a consumer") {
			t.Errorf("%s, %v:\n%s", name, err, text)
		}
	}
	r := run("export", "k3m2q5f35z", "-")
	if z, err := zip.NewReader(strings.NewReader(r.stdout), int64(len(r.stdout))); err != nil || len(z.File) < 3 {
		t.Errorf("standard output is no archive of the postmortem, the timeline and the evidence: %v, %s", err, r.stderr)
	}

	for _, x := range []struct {
		args []string
		want string
	}{
		{[]string{"show", "k3m2q5f35y"}, `there is no incident "k3m2q5f35y"; did you mean "k3m2q5f35z"?; 'kafka-oncall incident list' shows those that are kept`},
		{[]string{"export", "k3m2q5f35z", to}, "is there already: name another folder or file"},
		{[]string{"list", "--since", "soon"}, "--since soon is no duration; write 30m, 2h or 1d"},
		{[]string{"list", "--db", db + "x"}, "there is no database " + db + "x: name it with --db FILE"},
	} {
		if r := run(x.args...); r.code == 0 || !strings.Contains(r.stderr, x.want) {
			t.Errorf("%v: exit code %d, %s", x.args, r.code, r.stderr)
		}
	}
}
