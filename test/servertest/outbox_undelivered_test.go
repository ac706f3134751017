package servertest_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// wantUndelivered checks the metric, and that /-/ready has all the words.
func wantUndelivered(r *bottest.Rig, n int, words ...string) {
	r.T.Helper()
	if _, text := r.Get("/metrics"); !strings.Contains(text, fmt.Sprintf("\nkafka_oncall_threads_undelivered %d\n", n)) {
		r.T.Errorf("threads_undelivered is not %d", n)
	}
	code, text := r.Get("/-/ready")
	if code != http.StatusOK || strings.Contains(text, "have not reached") != (n > 0) {
		r.T.Errorf("/-/ready is %d %q with %d undelivered", code, text, n)
	}
	for _, w := range words {
		if !strings.Contains(text, w) {
			r.T.Errorf("/-/ready lacks %q: %q", w, text)
		}
	}
}

func onlyCard(r *bottest.Real) *slackdouble.Message {
	r.T.Helper()
	var cards []*slackdouble.Message
	for _, m := range r.Double.Messages(slackdouble.DefaultChannel) {
		if m.ThreadTS == "" {
			cards = append(cards, m)
		}
	}
	if len(cards) != 1 {
		r.T.Fatalf("%d cards, want 1:\n%s", len(cards), r.Log)
	}
	return cards[0]
}

func TestCardArrivesWhenSlackIsBack(t *testing.T) {
	sample.SkipLong(t)
	for said, fault := range map[string]slackdouble.Fault{
		"HTTP 403": {Status: 403}, "HTTP 302": {Status: 302}, "HTTP 200": {Status: 200}, "a_new_word": {Word: "a_new_word"},
	} {
		t.Run(said, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewReal(t)
				fault.Method, fault.Times = "chat.postMessage", 4
				r.Double.Inject(fault)
				r.Up()
				defer r.Close()
				a := bottest.Burst("3")
				r.Post(bottest.Webhook(a))
				bottest.Pass(20 * time.Second)
				wantUndelivered(r.Rig, 1, slackdouble.DefaultChannel, said)
				bottest.Pass(2 * time.Minute)
				wantUndelivered(r.Rig, 0)
				if card := bottest.BlocksText(onlyCard(r)); !strings.Contains(card, `"header"`) || !strings.Contains(card, "s late") {
					t.Errorf("the card is not whole, or doesn't say that it is late: %s", card)
				}
				r.Down()
				r.Up()
				r.Post(bottest.Webhook(a.Over()))
				bottest.Pass(10 * time.Second)
				if card := bottest.BlocksText(onlyCard(r)); !strings.Contains(card, "Over") || !strings.Contains(card, "s late") {
					t.Errorf("after a restart and an edit: %s", card)
				}
			})
		})
	}
}

func TestReplacedAnswerDoublesNoCard(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Double.Inject(slackdouble.Fault{Method: "chat.postMessage", Status: 403, Accept: true})
		r.Up()
		defer r.Close()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(30 * time.Second)
		onlyCard(r)
		wantUndelivered(r.Rig, 0)
	})
}

func TestFilteredCardArrivesAsOneLine(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Slack.Before = func(p slack.Post) error {
			if len(p.Message.Title) > 0 {
				return &slack.RetryError{Ambiguous: true, Err: slack.ErrIntercepted}
			}
			return nil
		}
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(time.Minute)
		if cards := r.Slack.Cards(); len(cards) != 1 || !strings.Contains(cards[0].Post.Message.Summary.String(), "broker 3") {
			t.Errorf("the channel shows %q", r.Slack.Thread())
		}
	})
}

func TestThreadWithoutChannelArrivesAfterAnyFix(t *testing.T) {
	sample.SkipLong(t)
	for _, fixed := range []string{"#kafka", "#fallback", "#corrected"} {
		t.Run(fixed, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRig(t)
				open := ""
				r.Slack.Before = func(p slack.Post) error {
					if bottest.ChannelID(p.Channel) != open {
						return slack.ErrChannel
					}
					return nil
				}
				r.Start()
				r.Post(bottest.Webhook(bottest.Burst("3")))
				bottest.Pass(90 * time.Second)
				wantUndelivered(r, 1, "#kafka", "/invite")
				r.Stop()
				if open = bottest.ChannelID(fixed); fixed == "#corrected" {
					r.Config.Channel = fixed
				}
				r.Start()
				defer r.Stop()
				bottest.Pass(outbox.ChannelPause)
				wantUndelivered(r, 0)
				cards := r.Slack.Cards()
				if len(cards) != 1 || cards[0].Channel != open || strings.Contains(bottest.TextOf(cards[0]), "belongs in") != (fixed == "#fallback") {
					t.Errorf("cards: %+v", cards)
				}
			})
		})
	}
}
