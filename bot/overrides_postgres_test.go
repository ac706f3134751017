//go:build postgres

package bot_test

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/realpostgres"
)

// replica is a server that tells what it answers, and how many overrides it holds.
type replica struct {
	*bottest.OverrideOracle
	server  *bot.Server
	answers chan richtext.Message
	holds   chan int
}

func (r *replica) SetOverrides(all []ledger.Override) { r.holds <- len(all) }

func (r *replica) Respond(_ ctxT, _ string, m richtext.Message, _ slack.ResponseOptions) error {
	r.answers <- m
	return nil
}

func awaitValue[T any](t *testing.T, c <-chan T, wanted func(T) bool) T {
	t.Helper()
	for timeout := time.After(time.Minute); ; {
		select {
		case v := <-c:
			if wanted(v) {
				return v
			}
		case <-timeout:
			t.Fatal("nothing came within a minute")
		}
	}
}

// confirmCommand types a command, and presses the button of its answer.
func (r *replica) confirmCommand(t *testing.T, text string) {
	t.Helper()
	r.server.OnCommand(t.Context(), slack.Command{ID: text, Text: text, ResponseURL: "url"})
	b := awaitValue(t, r.answers, func(m richtext.Message) bool { return len(m.Buttons) > 0 }).Buttons[0]
	r.server.OnClick(t.Context(), slack.Click{ID: text, Action: b.Action, Value: b.Value, UserName: "anna", ResponseURL: "url"})
}

// newPostgresRig returns a rig whose store is a new database, and the playbooks for its servers.
func newPostgresRig(t *testing.T) (*bottest.Rig, *playbooks.Set) {
	t.Helper()
	db, err := realpostgres.Start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Stop() })
	rig := bottest.NewRig(t)
	if rig.Config.Store, err = db.Database(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PGPASSWORD", realpostgres.Password)
	words, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}
	return rig, words
}

func TestOverridesHoldOnBothReplicas(t *testing.T) {
	rig, words := newPostgresRig(t)
	start := func() *replica {
		r := &replica{OverrideOracle: &bottest.OverrideOracle{Oracle: rig.Oracle, Groups: []string{"orders"}}, answers: make(chan richtext.Message, 100), holds: make(chan int, 100)}
		var err error
		if r.server, err = bot.New(rig.Config, bot.Deps{Collector: r, Poster: rig.Slack, Responder: r, Playbooks: words}); err == nil {
			err = r.server.Start(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	first := start()
	first.server.OnCommand(t.Context(), slack.Command{ID: "leads", Text: "status", ResponseURL: "url"})
	awaitValue(t, first.answers, func(richtext.Message) bool { return true })
	second := start()
	defer second.server.Stop(t.Context())
	if a, b := bot.EnvOf(first.server).Config().Incident.FirstStart, bot.EnvOf(second.server).Config().Incident.FirstStart; a.IsZero() || !a.Equal(b) {
		t.Errorf("the first starts are %v and %v", a, b)
	}
	first.confirmCommand(t, "ignore orders")
	awaitValue(t, second.holds, func(n int) bool { return n == 1 })
	if err := first.server.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	second.confirmCommand(t, "list")
	awaitValue(t, second.holds, func(n int) bool { return n == 0 })
}
