package bot

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// sayUrgency has every diagnosis find one cause, with figures that grow each minute.
func (r *real) sayUrgency(u diagnose.Urgency) {
	r.oracle.change(func(o *oracle) {
		o.say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
			d := finding(diagnose.ProcessGone, diagnose.Confirmed)
			d.Findings[0].Urgency, d.Findings[0].Headline = u, fmt.Sprintf("%d records wait", time.Now().Unix()/60)
			return d, nil
		}
	})
}

// openCard starts the server, with anna on call, and returns the card of a first alert.
func (r *real) openCard(u diagnose.Urgency) *slackdouble.Message {
	r.cfg.Call = Call{Who: []string{slackdouble.DefaultUser}, Again: 15 * time.Minute}
	r.sayUrgency(u)
	r.up()
	r.post(webhook(lagging("orders")))
	pass(10 * time.Second)
	return r.double.Messages(slackdouble.DefaultChannel)[0]
}

func keepMentions(all []*slackdouble.Message) []*slackdouble.Message {
	return slices.DeleteFunc(all, func(m *slackdouble.Message) bool {
		return !strings.HasSuffix(m.Text, " <@"+slackdouble.DefaultUser+">")
	})
}

// listPrivateThreads has the thread of each thing that anna alone was told, "" for the channel.
func (r *real) listPrivateThreads() (threads []string) {
	for _, m := range r.double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel) {
		threads = append(threads, m.ThreadTS)
	}
	return threads
}

func TestAnswersShowWhereThePersonIs(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		const anna = slackdouble.DefaultUser
		r := newReal(t)
		root := r.openCard(diagnose.Today)
		defer r.close()
		var want []string
		expect := func(after string, threads ...string) {
			t.Helper()
			if want = append(want, threads...); !slices.Equal(r.listPrivateThreads(), want) {
				t.Fatalf("after %s the answers are in %q, want %q", after, r.listPrivateThreads(), want)
			}
		}
		r.press(anna, root, "More")
		expect("a press in the channel", "")

		if _, err := r.double.ClickInThread(anna, root.Channel, root.TS, "More"); err != nil {
			t.Fatal(err)
		}
		pass(3 * time.Second)
		expect("a press that may be in either", "", root.TS)

		more := r.private(anna)
		r.press(anna, more, "Show everything")
		expect("a press in the thread", root.TS)

		r.press(anna, more, "Wrong diagnosis…")
		r.down()
		r.up()
		pass(time.Minute)
		r.submit(anna, nil)
		expect("a form, sent after a restart", root.TS)

		r.double.Inject(slackdouble.Fault{Method: "response_url", Word: "restricted_action_thread_locked"})
		r.press(anna, more, "Show everything")
		expect("a press in a thread that takes no answer", "")
	})
}

func TestMentionsGoIntoTheChannelWhereThreadsAreOff(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRealWith(t, slackdouble.Options{Channels: []slackdouble.Channel{{ID: slackdouble.DefaultChannel, Name: "kafka-alerts", NoThreads: true}}})
		root := r.openCard(diagnose.ActNow)
		defer r.close()
		pass(20 * time.Minute)
		all := r.double.Messages(root.Channel)
		if total, mentions := len(all), keepMentions(all); total != 3 || len(mentions) != 2 || !strings.Contains(blocksText(mentions[0]), strings.ReplaceAll(root.TS, ".", "")) {
			t.Fatalf("want the card and two mentions that link to it:\n%s\n%s", r.shown(), r.log)
		}
		r.press(slackdouble.DefaultUser, root, "Acknowledge")
		if card := blocksText(r.double.Messages(root.Channel)[0]); !strings.Contains(card, "is on it") {
			t.Errorf("the card isn't edited any more: %s", card)
		}
		if _, err := r.double.Mention(slackdouble.DefaultUser, root.Channel, "", "help"); err != nil {
			t.Fatal(err)
		}
		pass(5 * time.Second)
		if all := r.double.Messages(root.Channel); len(all) != 5 || !all[4].Bot {
			t.Errorf("a question is not answered in the channel:\n%s", r.shown())
		}
		if _, text := r.get("/-/ready"); text != "ready\n" {
			t.Errorf("/-/ready says %q", text)
		}
	})
}

// The answer to the mention's post is lost too: it is found in the channel, and not sent twice.
func TestMentionLeavesALockedThreadOnce(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r := newReal(t)
		root := r.openCard(diagnose.ActNow)
		defer r.close()
		r.double.LockThread(root.Channel, root.TS)
		r.double.Inject(slackdouble.Fault{Method: "chat.postMessage", Word: "restricted_action_thread_locked"})
		r.double.Inject(slackdouble.Fault{Method: "chat.postMessage", Accept: true, Status: http.StatusBadGateway})
		pass(35 * time.Minute)
		if all := r.double.Messages(root.Channel); len(all) != 3 || len(keepMentions(all)) != 2 {
			t.Errorf("want the card and two repeated mentions:\n%s\n%s", r.shown(), r.log)
		}
	})
}

// listReplacements returns the cards that stand in a thread for its root.
func (r *real) listReplacements(root *slackdouble.Message, want int, after string) []*slackdouble.Message {
	r.t.Helper()
	cards := slices.DeleteFunc(r.double.Thread(root.Channel, root.TS), func(m *slackdouble.Message) bool {
		return !strings.Contains(blocksText(m), "This one replaces it")
	})
	roots := slices.DeleteFunc(r.double.Messages(root.Channel), func(m *slackdouble.Message) bool { return m.ThreadTS != "" })
	if len(cards) != want || len(roots) != 1 {
		r.t.Fatalf("after %s: %d cards in the thread, want %d, under one root:\n%s\n%s", after, len(cards), want, r.shown(), r.log)
	}
	return cards
}

func TestCardThatCannotBeEditedGoesOnInItsThread(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r := newRealWith(t, slackdouble.Options{EditWindow: 2 * time.Minute})
		root := r.openCard(diagnose.Today)
		defer r.close()
		pass(30 * time.Minute)
		if _, text := r.get("/metrics"); !strings.Contains(text, `kind="edit",result="edit_closed"`) {
			t.Fatal("no edit was refused")
		}
		r.down()
		r.up()
		pass(30 * time.Minute)
		r.listReplacements(root, 0, "new figures and a restart")

		r.sayUrgency(diagnose.ActNow)
		r.press(slackdouble.DefaultUser, root, "Check again")
		pass(10 * time.Second)
		card := r.listReplacements(root, 1, "a new urgency")[0]
		if !card.Broadcast || !strings.Contains(card.Text, "Act now") {
			t.Errorf("the channel doesn't show the new urgency: %+v", card)
		}

		r.press(slackdouble.DefaultUser, card, "Acknowledge")
		pass(5 * time.Second)
		card = r.listReplacements(root, 2, "Acknowledge")[1]
		if card.Broadcast {
			t.Error("an acknowledgement shows in the channel")
		}
		r.press(slackdouble.DefaultUser, card, "Unacknowledge")
		pass(5 * time.Second)
		r.listReplacements(root, 3, "Unacknowledge")

		r.sayUrgency(diagnose.NothingToDo)
		r.post(webhook(lagging("orders").over()))
		pass(time.Minute)
		r.listReplacements(root, 3, "a change that follows too soon")
		pass(outbox.CardEvery)
		if card = r.listReplacements(root, 4, "the wait")[3]; !strings.Contains(card.Text, "Over") || !card.Broadcast {
			t.Errorf("the channel doesn't show the end: %q", card.Text)
		}
		pass(3 * time.Hour)
		r.listReplacements(root, 4, "closing")
		if _, text := r.get("/-/ready"); text != "ready\n" {
			t.Errorf("/-/ready says %q", text)
		}
	})
}

func TestRestartBeforeTheFirstRefusedEditRepeatsNoCard(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRealWith(t, slackdouble.Options{EditWindow: 2 * time.Minute})
		root := r.openCard(diagnose.Today)
		defer r.close()
		r.press(slackdouble.DefaultUser, root, "Acknowledge")
		r.down()
		pass(5 * time.Minute)
		r.up()
		pass(10 * time.Minute)
		r.listReplacements(root, 0, "new figures")
		th, _, err := r.reader().Thread(t.Context(), "inc1")
		want := card.Gist{Colour: "🟠 ", Phase: playbooks.PhaseFiring, Class: diagnose.ProcessGone, Subject: "group orders", AckedBy: "anna"}
		if got := outbox.ReadGist(th); err != nil || got != want || r.double.Calls("chat.update", "edit_window_closed") == 0 {
			t.Errorf("the thread has the gist %+v, want %+v after a refused edit; %v", got, want, err)
		}
	})
}

func TestEditedMentionIsAnsweredOnlyForNewWords(t *testing.T) {
	in(t, func(t *testing.T) {
		const channel = slackdouble.DefaultChannel
		r := newReal(t)
		r.up()
		defer r.close()
		pass(time.Second)
		if _, err := r.double.Mention(slackdouble.DefaultUser, channel, "", "help"); err != nil {
			t.Fatal(err)
		}
		ts := r.double.Messages(channel)[0].TS
		for _, edit := range []struct {
			text    string
			restart bool
			after   time.Duration
			answers int
		}{
			{text: "help", answers: 1}, {text: "  help, please!", answers: 1}, {text: "help.", restart: true, after: time.Minute, answers: 1},
			{text: "list", answers: 2}, {text: "help", answers: 2}, {text: "group orders", after: 25 * time.Hour, answers: 2},
		} {
			if edit.after > sample.Size(edit.after, time.Hour) { // an idle day costs seconds of CPU
				continue
			}
			if edit.restart {
				r.down()
				r.up()
			}
			pass(edit.after)
			if _, err := r.double.EditMention(channel, ts, edit.text); err != nil {
				t.Fatal(err)
			}
			pass(5 * time.Second)
			if got := len(r.double.Thread(channel, ts)) - 1; got != edit.answers {
				t.Fatalf("after the edit to %q there are %d answers, want %d", edit.text, got, edit.answers)
			}
		}
		if _, err := r.double.Mention(slackdouble.DefaultUser, channel, ts, "help"); err != nil {
			t.Fatal(err)
		}
		pass(5 * time.Second)
		if all := r.double.Thread(channel, ts); !all[len(all)-1].Bot {
			t.Error("the same words in another message got no answer")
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
	in(t, func(t *testing.T) {
		r, am := newReal(t), &timedAlertmanager{}
		r.asker = am
		root := r.openCard(diagnose.ActNow)
		defer r.close()
		am.muted.Store(true)
		pass(2 * time.Hour)
		if n := len(keepMentions(r.double.Thread(root.Channel, root.TS))); n != 1 {
			t.Fatalf("%d mentions, want only the one before the interval:\n%s", n, r.shown())
		}
		am.muted.Store(false)
		pass(AskEvery + time.Minute)
		if n := len(keepMentions(r.double.Thread(root.Channel, root.TS))); n != 2 {
			t.Errorf("%d mentions, want a second one after the interval:\n%s", n, r.shown())
		}
	})
}
