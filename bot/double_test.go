package bot_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func wantShown(r *bottest.Real, want string) {
	r.T.Helper()
	want = strings.TrimLeft(strings.ReplaceAll(want, "\t", ""), "\n")
	if got := r.Shown(); got != want {
		r.T.Fatalf("the channel shows\n%s\nwant\n%s\nlog:\n%s", got, want, r.Log)
	}
}

// Alert JSON → HTTP handler → SQLite → diagnosis → Slack's protocols: one
// thread, changed by the verdict, a button, a restart and the end.
func TestEndToEnd(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Oracle.Set(diagnose.ProcessGone, diagnose.Likely)
		r.Up()
		defer r.Close()
		a := bottest.Lagging("orders")
		r.Post(bottest.Webhook(a))
		bottest.Pass(4 * time.Second)
		wantShown(r, `
			Dead process. Fix in working hours
			  Why I think so, dead process
		`)
		card := r.Double.Messages(slackdouble.DefaultChannel)[0]
		if code, text := r.Rig.Get("/-/ready"); code != 200 {
			t.Errorf("not ready: %s", text)
		}

		for _, button := range []string{"Done → next", "Acknowledge"} {
			if _, err := r.Double.Click(slackdouble.DefaultUser, card.Channel, card.TS, button); err != nil {
				t.Fatalf("%s: %v", button, err)
			}
			bottest.Pass(3 * time.Second)
		}
		card = r.Double.Messages(slackdouble.DefaultChannel)[0]
		anna := `\u003c@` + slackdouble.DefaultUser + `\u003e` // her name, as Slack shows it
		if got := bottest.BlocksText(card); !strings.Contains(got, anna+" is on it") || len(r.ListOpen()[0].Done) != 1 {
			t.Errorf("the card does not show what was pressed: %s", got)
		}

		r.Down()
		r.Up()
		r.Oracle.Set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		bottest.Pass(80 * time.Second)
		r.Post(bottest.Webhook(a.Over()))
		bottest.Pass(5 * time.Second)
		wantShown(r, `
			Duplicate group.instance.id. Over
			  Why I think so, duplicate group.instance.id
			  Update
			  Over
		`)
	})
}

// A command over the socket: acknowledged, answered in private, shared.
func TestEndToEndCommand(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Oracle.After(4*time.Second, diagnose.SessionTimeout, diagnose.Likely)
		r.Up()
		defer r.Close()
		bottest.Pass(time.Second)
		v, err := r.Double.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose group orders since 30m")
		if err != nil {
			t.Fatal(err)
		}
		bottest.Pass(time.Second)
		if outcome, took := v.Outcome(); outcome != "ok" && outcome != "acknowledged" || took > time.Second {
			t.Errorf("acknowledgement: %s after %s", outcome, took)
		}
		bottest.Pass(4 * time.Second)
		private := r.Double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
		if len(private) != 2 || !strings.Contains(private[0].Text, "looking into group orders") || len(r.Double.Messages(slackdouble.DefaultChannel)) != 0 {
			t.Fatalf("%d private answers, channel:\n%s", len(private), r.Shown())
		}
		if _, err := r.Double.Click(slackdouble.DefaultUser, private[1].Channel, private[1].TS, "Share"); err != nil {
			t.Fatal(err)
		}
		bottest.Pass(3 * time.Second)
		if got := r.Shown(); !strings.HasPrefix(got, "Session timeout") {
			t.Errorf("shared:\n%s", got)
		}
	})
}

// A mention is answered in its thread, also one that nobody understands. In an
// incident's thread it is about that incident.
func TestEndToEndMention(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Up()
		defer r.Close()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(10 * time.Second)
		card := r.Double.Messages(slackdouble.DefaultChannel)[0]
		for _, c := range []struct{ name, text, thread, want string }{
			{"state", "status", "", "I am up"},
			{"help", "help", "", "What I can do"},
			{"bare name", "orders", "", "A broker's restart"},
			{"group", "group orders", "", "A broker's restart"},
			{"this incident", "", card.TS, "🟢 A broker's restart — Nothing to do. A sentence"},
			{"this incident, longer", "since 30m", card.TS, "A broker's restart"},
		} {
			if _, err := r.Double.Mention(slackdouble.DefaultUser, slackdouble.DefaultChannel, c.thread, c.text); err != nil {
				t.Fatal(err)
			}
			bottest.Pass(10 * time.Second)
			thread := c.thread
			if thread == "" {
				all := r.Double.Messages(slackdouble.DefaultChannel)
				thread = all[len(all)-1].TS
			}
			replies := r.Double.Thread(slackdouble.DefaultChannel, thread)
			if last := replies[len(replies)-1]; !strings.HasPrefix(last.Text, c.want) || len(last.Buttons()) > 1 { // More, and nothing that acts
				t.Errorf("%s: the thread ends with %q", c.name, last.Text)
			}
		}
		asked := r.Oracle.Requests()
		for _, q := range asked[len(asked)-2:] {
			if q.Target.Broker == nil || *q.Target.Broker != 3 || q.Target.Cluster != "kafka-prod" {
				t.Errorf("asked in the thread of broker 3, looked at %+v", q.Target)
			}
		}
	})
}

// The names to choose from are buttons that Slack takes, and each is its own.
func TestEndToEndChoice(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Oracle.Names = []string{"orders", "orders-eu", "orders-us"}
		r.Up()
		defer r.Close()
		bottest.Pass(time.Second)
		if _, err := r.Double.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose group order"); err != nil {
			t.Fatal(err)
		}
		bottest.Pass(3 * time.Second)
		private := r.Double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
		if _, err := r.Double.Click(slackdouble.DefaultUser, private[0].Channel, private[0].TS, "orders-eu"); err != nil {
			t.Fatal(err)
		}
		bottest.Pass(3 * time.Second)
		asked := r.Oracle.Requests()
		if q := asked[len(asked)-1]; len(asked) != 2 || q.Target.Group != "orders-eu" {
			t.Errorf("looked at %+v", q.Target)
		}
	})
}

// What the double can do to us at once: an accepted post whose answer is lost,
// a 429, a deleted card. One card, nothing lost, no complaint.
func TestEndToEndFaults(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Double.Inject(slackdouble.Fault{Method: "chat.postMessage", Cut: true, Accept: true})
		r.Double.Inject(slackdouble.Fault{Method: "chat.update", RetryAfter: 20 * time.Second})
		r.Up()
		defer r.Close()
		a := bottest.Burst("3")
		r.Post(bottest.Webhook(a))
		bottest.Pass(15 * time.Second)
		wantShown(r, `
			A broker's restart. Nothing to do
			  Why I think so, a broker's restart
		`)
		r.Press(slackdouble.DefaultUser, r.Double.Messages(slackdouble.DefaultChannel)[0], "Acknowledge")
		r.Post(bottest.Webhook(a.Over()))
		bottest.Pass(50 * time.Second)
		wantShown(r, `
			A broker's restart. Over
			  Why I think so, a broker's restart
			  Over
		`)
		card := r.Double.Messages(slackdouble.DefaultChannel)[0]
		if err := r.Double.DeleteMessage(card.Channel, card.TS); err != nil {
			t.Fatal(err)
		}
		r.Post(bottest.Webhook(a.Again()))
		bottest.Pass(30 * time.Second)
		wantShown(r, `
			A broker's restart. Nothing to do
			  It is back
			  Why I think so, a broker's restart
		`)
	})
}

// Without a configured workspace, links lead where Slack says that it is.
func TestEndToEndLink(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Config.WorkspaceURL = ""
		r.Up()
		defer r.Close()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(10 * time.Second)
		if _, err := r.Double.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose broker 3 cluster kafka-prod"); err != nil {
			t.Fatal(err)
		}
		bottest.Pass(5 * time.Second)
		card := r.Double.Messages(slackdouble.DefaultChannel)[0]
		private := r.Double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
		want := "https://double.slack.com/archives/" + card.Channel + "/p" + strings.ReplaceAll(card.TS, ".", "")
		if got := bottest.BlocksText(private[len(private)-1]); !strings.Contains(got, want) {
			t.Errorf("no link %s in %s", want, got)
		}
	})
}

// A card that would say the same but for the time is left as it is.
func TestEndToEndNoEditForATime(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Oracle.Set(diagnose.ProcessGone, diagnose.Likely)
		r.Up()
		defer r.Close()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(time.Minute)
		card := func() *slackdouble.Message { return r.Double.Messages(slackdouble.DefaultChannel)[0] }
		before, checks := card().Edits, len(r.Oracle.Requests())
		bottest.Pass(30 * time.Minute)
		if more := len(r.Oracle.Requests()) - checks; card().Edits > before+1 || more < 3 {
			t.Errorf("%d edits before, %d after %d looks that found the same", before, card().Edits, more)
		}
		if _, err := r.Double.Click(slackdouble.DefaultUser, card().Channel, card().TS, "Done → next"); err != nil {
			t.Fatal(err)
		}
		bottest.Pass(10 * time.Second)
		before = card().Edits
		bottest.Pass(2 * time.Minute)
		if got := card(); got.Edits != before {
			t.Errorf("%d edits while a step was checked: %s", got.Edits-before, bottest.BlocksText(got))
		}
	})
}

// What has no room in a message comes as files, for everybody in the thread.
func TestEndToEndFullLists(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Oracle.Set(diagnose.ProcessGone, diagnose.Likely)
		r.Up()
		defer r.Close()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(10 * time.Second)
		card := r.Double.Messages(slackdouble.DefaultChannel)[0]
		r.Press(slackdouble.DefaultUser, card, "More")
		more := r.Private(slackdouble.DefaultUser)
		r.Press(slackdouble.DefaultUser, more, "Full lists")
		thread := r.Double.Thread(card.Channel, card.TS)
		files := thread[len(thread)-1].Files
		if len(files) != 2 || files[0].Name != "incident-inc1.txt" || files[1].Name != "evidence-inc1.json" {
			t.Fatalf("the thread ends with %+v", files)
		}
		if text := string(files[0].Content); !strings.Contains(text, "Dead process") || !strings.Contains(text, "Why I think so\n- ") {
			t.Errorf("the lists are %s", text)
		}
		kept, err := r.Reader().EvidenceOf(t.Context(), "inc1")
		if err != nil || string(files[1].Content) != string(kept[len(kept)-1].Body) {
			t.Errorf("not the evidence that is kept: %v, %.200s", err, files[1].Content)
		}

		r.Double.Revoke("files:write")
		r.Press(slackdouble.DefaultUser, more, "Full lists")
		if got := r.Private(slackdouble.DefaultUser).Text; !strings.Contains(got, "files:write") {
			t.Errorf("without the right it says %q", got)
		}
	})
}

// timedAlertmanager holds whatever it is asked about, on a route with a time interval.
type timedAlertmanager struct {
	muted       atomic.Bool
	fingerprint string
}

func (a *timedAlertmanager) StillFiring(ctx context.Context, fingerprints []string) (incident.Asked, error) {
	a.fingerprint = fingerprints[0]
	return alertmanager.NewClient("http://127.0.0.1", &http.Client{Transport: a}).StillFiring(ctx, fingerprints)
}

func (a *timedAlertmanager) RoundTrip(req *http.Request) (*http.Response, error) {
	const alerts = `[{"fingerprint":%q,"status":{"mutedBy":[%s]}}]`
	w, by := httptest.NewRecorder(), ""
	if a.muted.Load() {
		by = `"nights"`
	}
	if req.URL.Path == "/api/v2/alerts/groups" {
		fmt.Fprintf(w, `[{"receiver":{"name":"kafka-oncall"},"alerts":`+alerts+`}]`, a.fingerprint, by)
	} else {
		fmt.Fprintf(w, alerts, a.fingerprint, "")
	}
	return w.Result(), nil
}

func TestNobodyIsMentionedInAMuteTimeInterval(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r, am := bottest.NewReal(t), &timedAlertmanager{}
		r.Asker = am
		card := r.OpenCard(diagnose.ActNow)
		defer r.Close()
		am.muted.Store(true)
		bottest.Pass(2 * time.Hour)
		if n := len(bottest.KeepMentions(r.Double.Thread(card.Channel, card.TS))); n != 1 {
			t.Fatalf("%d mentions, want only the one before the interval:\n%s", n, r.Shown())
		}
		am.muted.Store(false)
		bottest.Pass(bot.AskEvery + time.Minute)
		if n := len(bottest.KeepMentions(r.Double.Thread(card.Channel, card.TS))); n != 2 {
			t.Errorf("%d mentions, want a second one after the interval:\n%s", n, r.Shown())
		}
	})
}
