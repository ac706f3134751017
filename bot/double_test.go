package bot

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// real is a server with the real Slack packages against the strict double.
type real struct {
	*rig
	double *slackdouble.Server
	socket context.CancelFunc
	// am may be nil: no Alertmanager is configured.
	am *keeper
	// collector may be nil: then it is the oracle.
	collector Collector
}

func newReal(t *testing.T) *real {
	t.Helper()
	return newRealWith(t, slackdouble.Options{})
}

func newRealWith(t *testing.T, o slackdouble.Options) *real {
	t.Helper()
	manifest, err := os.ReadFile(repoPath("deploy/slack/manifest.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	o.Manifest = manifest
	d, err := slackdouble.StartInMemory(o)
	if err != nil {
		t.Fatal(err)
	}
	r := &real{rig: newRig(t), double: d}
	r.cfg.Channel, r.cfg.Fallback = slackdouble.DefaultChannel, ""
	return r
}

// up starts the server and its socket, as cmd does.
func (r *real) up() {
	r.t.Helper()
	set, err := playbooks.Default()
	if err != nil {
		r.t.Fatal(err)
	}
	log := slog.New(slog.NewTextHandler(&locked{w: r.log}, nil))
	cfg := slack.Config{
		BotToken: slackdouble.DefaultBotToken, AppToken: slackdouble.DefaultAppToken, DefaultChannel: r.cfg.Channel,
		APIURL: r.double.APIURL(), Dial: r.double.Dial(), Connections: 1, Timeout: 10 * time.Second,
	}
	var socket *slack.Socket
	sender := slack.NewSender(cfg, log, nil)
	deps := Deps{
		Collector: r.oracle, Classify: r.oracle.Classify, Poster: sender, Responder: slack.NewResponder(cfg, log, nil), Playbooks: set, Log: log,
		Forms: sender, People: slack.NewPeople(cfg, nil), Files: slack.NewFiles(cfg), NewID: func() string { r.ids++; return fmt.Sprintf("inc%d", r.ids) },
		Asker: r.asker, Connected: func() bool { return socket.Ready() },
	}
	if r.am != nil {
		deps.Silencer, deps.Asker = r.am, r.am
	}
	if r.collector != nil {
		deps.Collector = r.collector
	}
	r.server, err = New(r.cfg, deps)
	if err != nil {
		r.t.Fatal(err)
	}
	socket = slack.NewSocket(cfg, r.server, log, nil)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() { defer close(ended); _ = socket.Run(ctx) }()
	r.socket = func() { cancel(); <-ended }
	r.begin()
}

func (r *real) down() {
	r.socket()
	r.stop()
}

// close ends everything and asks the double what it thinks.
func (r *real) close() {
	r.down()
	r.double.Close()
	for _, v := range r.double.Audit() {
		asked := slices.ContainsFunc(r.cfg.Call.Who, func(who string) bool { return strings.HasSuffix(v, "the text mentions <@"+who+">") })
		if !asked {
			r.t.Errorf("the double complains: %s", v)
		}
	}
	for _, m := range r.double.UnusedFaults() {
		r.t.Errorf("a fault of %s was never met", m)
	}
	for _, secret := range []string{slackdouble.DefaultBotToken, slackdouble.DefaultAppToken, "/response/"} {
		if strings.Contains(r.log.String(), secret) {
			r.t.Errorf("%q stands in the log", secret)
		}
	}
}

// shown prints the channel: roots by their text, replies indented.
func (r *real) shown() string {
	var b strings.Builder
	for _, m := range r.double.Messages(slackdouble.DefaultChannel) {
		if m.ThreadTS != "" {
			continue
		}
		b.WriteString(firstWords(m) + "\n")
		for _, reply := range r.double.Thread(m.Channel, m.TS)[1:] {
			b.WriteString("  ")
			if reply.Broadcast {
				b.WriteString("! ")
			}
			b.WriteString(firstWords(reply) + "\n")
		}
	}
	return b.String()
}

func firstWords(m *slackdouble.Message) string {
	text, _, _ := strings.Cut(m.Text, ": ")
	text, _, _ = strings.Cut(text, ". cluster kafka-prod")
	return text
}

func (r *real) wantShown(want string) {
	r.t.Helper()
	want = strings.TrimLeft(strings.ReplaceAll(want, "\t", ""), "\n")
	if got := r.shown(); got != want {
		r.t.Fatalf("the channel shows\n%s\nwant\n%s\nlog:\n%s", got, want, r.log)
	}
}

func blocksText(m *slackdouble.Message) string {
	b, _ := json.Marshal(m.Blocks)
	return string(b)
}

// Alert JSON → HTTP handler → SQLite → diagnosis → Slack's protocols: one
// thread, changed by the verdict, a button, a restart and the end.
func TestEndToEnd(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.oracle.set(diagnose.ProcessGone, diagnose.Likely)
		r.up()
		defer r.close()
		a := lagging("orders")
		r.post(webhook(a))
		pass(4 * time.Second)
		r.wantShown(`
			Dead process. Fix in working hours
			  Why I think so, dead process
		`)
		root := r.double.Messages(slackdouble.DefaultChannel)[0]
		if code, text := get(r.rig, "/-/ready"); code != 200 {
			t.Errorf("not ready: %s", text)
		}

		for _, button := range []string{"Done → next", "Acknowledge"} {
			if _, err := r.double.Click(slackdouble.DefaultUser, root.Channel, root.TS, button); err != nil {
				t.Fatalf("%s: %v", button, err)
			}
			pass(3 * time.Second)
		}
		root = r.double.Messages(slackdouble.DefaultChannel)[0]
		anna := `\u003c@` + slackdouble.DefaultUser + `\u003e` // her name, as Slack shows it
		if got := blocksText(root); !strings.Contains(got, anna+" is on it") || !strings.Contains(got, anna+" did: ") {
			t.Errorf("the card does not show what was pressed: %s", got)
		}

		r.down()
		r.up()
		r.oracle.set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		pass(80 * time.Second)
		r.post(webhook(a.over()))
		pass(5 * time.Second)
		r.wantShown(`
			Duplicate group.instance.id. Over
			  Why I think so, duplicate group.instance.id
			  Update
			  Over
		`)
	})
}

// A command over the socket: acknowledged, answered in private, shared.
func TestEndToEndCommand(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.oracle.after(4*time.Second, diagnose.SessionTimeout, diagnose.Likely)
		r.up()
		defer r.close()
		pass(time.Second)
		v, err := r.double.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose group orders since 30m")
		if err != nil {
			t.Fatal(err)
		}
		pass(time.Second)
		if outcome, took := v.Outcome(); outcome != "ok" && outcome != "acknowledged" || took > time.Second {
			t.Errorf("acknowledgement: %s after %s", outcome, took)
		}
		pass(4 * time.Second)
		private := r.double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
		if len(private) != 2 || !strings.Contains(private[0].Text, "looking into group orders") || len(r.double.Messages(slackdouble.DefaultChannel)) != 0 {
			t.Fatalf("%d private answers, channel:\n%s", len(private), r.shown())
		}
		if _, err := r.double.Click(slackdouble.DefaultUser, private[1].Channel, private[1].TS, "Share"); err != nil {
			t.Fatal(err)
		}
		pass(3 * time.Second)
		if got := r.shown(); !strings.HasPrefix(got, "Session timeout") {
			t.Errorf("shared:\n%s", got)
		}
	})
}

// A mention is answered in its thread, also one that nobody understands. In an
// incident's thread it is about that incident.
func TestEndToEndMention(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.up()
		defer r.close()
		r.post(webhook(burst("3")))
		pass(10 * time.Second)
		root := r.double.Messages(slackdouble.DefaultChannel)[0]
		for _, c := range []struct{ name, text, thread, want string }{
			{"state", "status", "", "I am up"},
			{"help", "help", "", "What I can do"},
			{"mistake", "group", "", "“group” needs a value"},
			{"bare name", "orders", "", "A broker's restart"},
			{"group", "group orders", "", "A broker's restart"},
			{"this incident", "", root.TS, "A broker's restart"},
			{"this incident, longer", "since 30m", root.TS, "A broker's restart"},
		} {
			if _, err := r.double.Mention(slackdouble.DefaultUser, slackdouble.DefaultChannel, c.thread, c.text); err != nil {
				t.Fatal(err)
			}
			pass(10 * time.Second)
			thread := c.thread
			if thread == "" {
				all := r.double.Messages(slackdouble.DefaultChannel)
				thread = all[len(all)-1].TS
			}
			replies := r.double.Thread(slackdouble.DefaultChannel, thread)
			if last := replies[len(replies)-1]; !strings.HasPrefix(last.Text, c.want) || len(last.Buttons()) > 1 { // More, and nothing that acts
				t.Errorf("%s: the thread ends with %q", c.name, last.Text)
			}
		}
		asked := r.oracle.requests()
		for _, q := range asked[len(asked)-2:] {
			if q.Target.Broker == nil || *q.Target.Broker != 3 || q.Target.Cluster != "kafka-prod" {
				t.Errorf("asked in the thread of broker 3, looked at %+v", q.Target)
			}
		}
	})
}

// The names to choose from are buttons that Slack takes, and each is its own.
func TestEndToEndChoice(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.oracle.names = []string{"orders", "orders-eu", "orders-us"}
		r.up()
		defer r.close()
		pass(time.Second)
		if _, err := r.double.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose group order"); err != nil {
			t.Fatal(err)
		}
		pass(3 * time.Second)
		private := r.double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
		if _, err := r.double.Click(slackdouble.DefaultUser, private[0].Channel, private[0].TS, "orders-eu"); err != nil {
			t.Fatal(err)
		}
		pass(3 * time.Second)
		asked := r.oracle.requests()
		if q := asked[len(asked)-1]; len(asked) != 2 || q.Target.Group != "orders-eu" {
			t.Errorf("looked at %+v", q.Target)
		}
	})
}

// What the double can do to us at once: an accepted post whose answer is lost,
// a 429, a deleted root. One root, nothing lost, no complaint.
func TestEndToEndFaults(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.double.Inject(slackdouble.Fault{Method: "chat.postMessage", Cut: true, Accept: true})
		r.double.Inject(slackdouble.Fault{Method: "chat.update", RetryAfter: 20 * time.Second})
		r.up()
		defer r.close()
		a := burst("3")
		r.post(webhook(a))
		pass(15 * time.Second)
		r.wantShown(`
			A broker's restart. Nothing to do
			  Why I think so, a broker's restart
		`)
		r.press(slackdouble.DefaultUser, r.double.Messages(slackdouble.DefaultChannel)[0], "Acknowledge")
		r.post(webhook(a.over()))
		pass(50 * time.Second)
		r.wantShown(`
			A broker's restart. Over
			  Why I think so, a broker's restart
			  Over
		`)
		root := r.double.Messages(slackdouble.DefaultChannel)[0]
		if err := r.double.DeleteMessage(root.Channel, root.TS); err != nil {
			t.Fatal(err)
		}
		r.post(webhook(a.again()))
		pass(30 * time.Second)
		r.wantShown(`
			A broker's restart. Nothing to do
			  It is back
			  Why I think so, a broker's restart
		`)
	})
}

// Without a configured workspace, links lead where Slack says that it is.
func TestEndToEndLink(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.cfg.WorkspaceURL = ""
		r.up()
		defer r.close()
		r.post(webhook(burst("3")))
		pass(10 * time.Second)
		if _, err := r.double.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose broker 3 cluster kafka-prod"); err != nil {
			t.Fatal(err)
		}
		pass(5 * time.Second)
		root := r.double.Messages(slackdouble.DefaultChannel)[0]
		private := r.double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
		want := "https://double.slack.com/archives/" + root.Channel + "/p" + strings.ReplaceAll(root.TS, ".", "")
		if got := blocksText(private[len(private)-1]); !strings.Contains(got, want) {
			t.Errorf("no link %s in %s", want, got)
		}
	})
}

// A card that would say the same but for the time is left as it is.
func TestEndToEndNoEditForATime(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.oracle.set(diagnose.ProcessGone, diagnose.Likely)
		r.up()
		defer r.close()
		r.post(webhook(burst("3")))
		pass(time.Minute)
		root := func() *slackdouble.Message { return r.double.Messages(slackdouble.DefaultChannel)[0] }
		before, looks := root().Edits, len(r.oracle.requests())
		pass(30 * time.Minute)
		if more := len(r.oracle.requests()) - looks; root().Edits > before+1 || more < 3 {
			t.Errorf("%d edits before, %d after %d looks that found the same", before, root().Edits, more)
		}
		if _, err := r.double.Click(slackdouble.DefaultUser, root().Channel, root().TS, "Done → next"); err != nil {
			t.Fatal(err)
		}
		pass(10 * time.Second)
		before = root().Edits
		pass(2 * time.Minute)
		if got := root(); got.Edits != before || !strings.Contains(blocksText(got), "checking until") {
			t.Errorf("%d edits while a step was checked: %s", got.Edits-before, blocksText(got))
		}
	})
}

// What has no room in a message comes as files, for everybody in the thread.
func TestEndToEndFullLists(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.oracle.set(diagnose.ProcessGone, diagnose.Likely)
		r.up()
		defer r.close()
		r.post(webhook(burst("3")))
		pass(10 * time.Second)
		root := r.double.Messages(slackdouble.DefaultChannel)[0]
		r.press(slackdouble.DefaultUser, root, "More")
		more := r.private(slackdouble.DefaultUser)
		r.press(slackdouble.DefaultUser, more, "Full lists")
		thread := r.double.Thread(root.Channel, root.TS)
		files := thread[len(thread)-1].Files
		if len(files) != 2 || files[0].Name != "incident-inc1.txt" || files[1].Name != "evidence-inc1.json" {
			t.Fatalf("the thread ends with %+v", files)
		}
		if text := string(files[0].Content); !strings.Contains(text, "Dead process") || !strings.Contains(text, "Why I think so\n- ") {
			t.Errorf("the lists are %s", text)
		}
		kept, err := r.reader().EvidenceOf(t.Context(), "inc1")
		if err != nil || string(files[1].Content) != string(kept[len(kept)-1].Body) {
			t.Errorf("not the evidence that is kept: %v, %.200s", err, files[1].Content)
		}

		r.double.Revoke("files:write")
		r.press(slackdouble.DefaultUser, more, "Full lists")
		if got := r.private(slackdouble.DefaultUser).Text; !strings.Contains(got, "files:write") {
			t.Errorf("without the right it says %q", got)
		}
	})
}
