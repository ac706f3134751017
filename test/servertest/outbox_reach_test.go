package servertest_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// listPrivateThreads has the thread of each thing that anna alone was told, "" for the channel.
func listPrivateThreads(r *bottest.Real) (threads []string) {
	for _, m := range r.Double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel) {
		threads = append(threads, m.ThreadTS)
	}
	return threads
}

func TestAnswersShowWhereThePersonIs(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		const anna = slackdouble.DefaultUser
		r := bottest.NewReal(t)
		posted := r.OpenCard(diagnose.Today)
		defer r.Close()
		var want []string
		expect := func(after string, threads ...string) {
			t.Helper()
			if want = append(want, threads...); !slices.Equal(listPrivateThreads(r), want) {
				t.Fatalf("after %s the answers are in %q, want %q", after, listPrivateThreads(r), want)
			}
		}
		r.Press(anna, posted, "More")
		expect("a press in the channel", "")

		if _, err := r.Double.ClickInThread(anna, posted.Channel, posted.TS, "More"); err != nil {
			t.Fatal(err)
		}
		bottest.Pass(3 * time.Second)
		expect("a press that may be in either", "", posted.TS)

		more := r.Private(anna)
		r.Press(anna, more, "Show everything")
		expect("a press in the thread", posted.TS)

		r.Press(anna, more, "Wrong diagnosis…")
		r.Down()
		r.Up()
		bottest.Pass(time.Minute)
		r.Submit(anna, nil)
		expect("a form, sent after a restart", posted.TS)

		r.Double.Inject(slackdouble.Fault{Method: "response_url", Word: "restricted_action_thread_locked"})
		r.Press(anna, more, "Show everything")
		expect("a press in a thread that takes no answer", "")
	})
}

func TestMentionsGoIntoTheChannelWhereThreadsAreOff(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRealWith(t, slackdouble.Options{Channels: []slackdouble.Channel{{ID: slackdouble.DefaultChannel, Name: "kafka-alerts", NoThreads: true}}})
		posted := r.OpenCard(diagnose.ActNow)
		defer r.Close()
		bottest.Pass(20 * time.Minute)
		all := r.Double.Messages(posted.Channel)
		if total, mentions := len(all), bottest.KeepMentions(all); total != 3 || len(mentions) != 2 || !strings.Contains(bottest.BlocksText(mentions[0]), strings.ReplaceAll(posted.TS, ".", "")) {
			t.Fatalf("want the card and two mentions that link to it:\n%s\n%s", r.Shown(), r.Log)
		}
		r.Press(slackdouble.DefaultUser, posted, "Acknowledge")
		if card := bottest.BlocksText(r.Double.Messages(posted.Channel)[0]); !strings.Contains(card, "is on it") {
			t.Errorf("the card isn't edited any more: %s", card)
		}
		if _, err := r.Double.Mention(slackdouble.DefaultUser, posted.Channel, "", "help"); err != nil {
			t.Fatal(err)
		}
		bottest.Pass(5 * time.Second)
		if all := r.Double.Messages(posted.Channel); len(all) != 5 || !all[4].Bot {
			t.Errorf("a question is not answered in the channel:\n%s", r.Shown())
		}
		if _, text := r.Get("/-/ready"); text != "ready\n" {
			t.Errorf("/-/ready says %q", text)
		}
	})
}

// The answer to the mention's post is lost too: it is found in the channel, and not sent twice.
func TestMentionLeavesALockedThreadOnce(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		posted := r.OpenCard(diagnose.ActNow)
		defer r.Close()
		r.Double.LockThread(posted.Channel, posted.TS)
		r.Double.Inject(slackdouble.Fault{Method: "chat.postMessage", Word: "restricted_action_thread_locked"})
		r.Double.Inject(slackdouble.Fault{Method: "chat.postMessage", Accept: true, Status: http.StatusBadGateway})
		bottest.Pass(35 * time.Minute)
		if all := r.Double.Messages(posted.Channel); len(all) != 3 || len(bottest.KeepMentions(all)) != 2 {
			t.Errorf("want the card and two repeated mentions:\n%s\n%s", r.Shown(), r.Log)
		}
	})
}

// listReplacements returns the cards that stand in a thread for its first message.
func listReplacements(r *bottest.Real, posted *slackdouble.Message, want int, after string) []*slackdouble.Message {
	r.T.Helper()
	cards := slices.DeleteFunc(r.Double.Thread(posted.Channel, posted.TS), func(m *slackdouble.Message) bool {
		return !strings.Contains(bottest.BlocksText(m), "This one replaces it")
	})
	posts := slices.DeleteFunc(r.Double.Messages(posted.Channel), func(m *slackdouble.Message) bool { return m.ThreadTS != "" })
	if len(cards) != want || len(posts) != 1 {
		r.T.Fatalf("after %s: %d cards in the thread, want %d, under one card:\n%s\n%s", after, len(cards), want, r.Shown(), r.Log)
	}
	return cards
}

func TestCardThatCannotBeEditedGoesOnInItsThread(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRealWith(t, slackdouble.Options{EditWindow: 2 * time.Minute})
		posted := r.OpenCard(diagnose.Today)
		defer r.Close()
		bottest.Pass(30 * time.Minute)
		if _, text := r.Get("/metrics"); !strings.Contains(text, `kind="edit",result="edit_closed"`) {
			t.Fatal("no edit was refused")
		}
		r.Down()
		r.Up()
		bottest.Pass(30 * time.Minute)
		listReplacements(r, posted, 0, "new figures and a restart")

		r.SayUrgency(diagnose.ActNow)
		r.Press(slackdouble.DefaultUser, posted, "More")
		r.Press(slackdouble.DefaultUser, r.Private(slackdouble.DefaultUser), "Check again")
		bottest.Pass(10 * time.Second)
		card := listReplacements(r, posted, 1, "a new urgency")[0]
		if !card.Broadcast || !strings.Contains(card.Text, "Act now") {
			t.Errorf("the channel doesn't show the new urgency: %+v", card)
		}

		r.Press(slackdouble.DefaultUser, card, "Acknowledge")
		bottest.Pass(5 * time.Second)
		card = listReplacements(r, posted, 2, "Acknowledge")[1]
		if card.Broadcast {
			t.Error("an acknowledgement shows in the channel")
		}
		r.Press(slackdouble.DefaultUser, card, "Unacknowledge")
		bottest.Pass(5 * time.Second)
		listReplacements(r, posted, 3, "Unacknowledge")

		r.SayUrgency(diagnose.NothingToDo)
		r.Post(bottest.Webhook(bottest.Lagging("orders").Over()))
		bottest.Pass(time.Minute)
		listReplacements(r, posted, 3, "a change that follows too soon")
		bottest.Pass(outbox.CardEvery)
		if card = listReplacements(r, posted, 4, "the wait")[3]; !strings.Contains(card.Text, "Over") || !card.Broadcast {
			t.Errorf("the channel doesn't show the end: %q", card.Text)
		}
		bottest.Pass(3 * time.Hour)
		listReplacements(r, posted, 4, "closing")
		if _, text := r.Get("/-/ready"); text != "ready\n" {
			t.Errorf("/-/ready says %q", text)
		}
	})
}

func TestRestartBeforeTheFirstRefusedEditRepeatsNoCard(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRealWith(t, slackdouble.Options{EditWindow: 2 * time.Minute})
		posted := r.OpenCard(diagnose.Today)
		defer r.Close()
		r.Press(slackdouble.DefaultUser, posted, "Acknowledge")
		r.Down()
		bottest.Pass(5 * time.Minute)
		r.Up()
		bottest.Pass(10 * time.Minute)
		listReplacements(r, posted, 0, "new figures")
		th, _, err := r.Reader().Thread(t.Context(), "inc1")
		want := card.Gist{Colour: "🟠 ", Phase: wording.PhaseFiring, Class: diagnose.ProcessGone, Subject: "group orders", AckedBy: "anna"}
		if got := outbox.ReadGist(th); err != nil || got != want || r.Double.Calls("chat.update", "edit_window_closed") == 0 {
			t.Errorf("the thread has the gist %+v, want %+v after a refused edit; %v", got, want, err)
		}
	})
}

func TestEditedMentionIsAnsweredOnlyForNewWords(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		const channel = slackdouble.DefaultChannel
		r := bottest.NewReal(t)
		r.Up()
		defer r.Close()
		bottest.Pass(time.Second)
		if _, err := r.Double.Mention(slackdouble.DefaultUser, channel, "", "help"); err != nil {
			t.Fatal(err)
		}
		ts := r.Double.Messages(channel)[0].TS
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
				r.Down()
				r.Up()
			}
			bottest.Pass(edit.after)
			if _, err := r.Double.EditMention(channel, ts, edit.text); err != nil {
				t.Fatal(err)
			}
			bottest.Pass(5 * time.Second)
			if got := len(r.Double.Thread(channel, ts)) - 1; got != edit.answers {
				t.Fatalf("after the edit to %q there are %d answers, want %d", edit.text, got, edit.answers)
			}
		}
		if _, err := r.Double.Mention(slackdouble.DefaultUser, channel, ts, "help"); err != nil {
			t.Fatal(err)
		}
		bottest.Pass(5 * time.Second)
		if all := r.Double.Thread(channel, ts); !all[len(all)-1].Bot {
			t.Error("the same words in another message got no answer")
		}
	})
}
