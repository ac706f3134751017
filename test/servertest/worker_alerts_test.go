package servertest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// All alerts of a group are there to be read, with their runbooks.
func TestEachAlertCanBeRead(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.LinkHosts = []string{"runbooks.example.org"}
		r.Start()
		defer r.Stop()
		var members []bottest.Alert
		for i := range 5 {
			a := bottest.Burst(fmt.Sprint(i + 1))
			a.Note = fmt.Sprintf("%d errors", 10+i)
			members = append(members, a)
		}
		r.Post(bottest.Webhook(members...))
		bottest.Pass(2 * time.Second)
		r.Click("k1", richtext.ActionMore, r.Slack.Cards()[0].Post.Message.Buttons[0].Value+chat.Everything)
		bottest.Pass(time.Second)
		more := bottest.TextOf(&bottest.Message{Post: slack.Post{Message: r.Slack.Answers[0].Message}})
		for _, a := range members {
			if !strings.Contains(more, a.Note) {
				t.Errorf("the alert with %s is missing in %s", a.Note, more)
			}
		}
		if thread := bottest.TextOf(r.Slack.Messages[1]); !strings.Contains(thread, "https://runbooks.example.org/x") {
			t.Errorf("no runbook in the thread: %s", thread)
		}
	})
}

// Whatever label or text is missing, no hole is left where it would stand.
func TestMissingLabelsLeaveNoHoles(t *testing.T) {
	sample.SkipLong(t)
	for _, missing := range []string{`"alertname":"KafkaLag"`, `"cluster":"kafka-prod"`, `"severity":"warning"`, `"consumergroup":"orders"`, `"summary":"20 errors"`, `"runbook_url":"https://runbooks.example.org/x"`} {
		t.Run(missing, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRig(t)
				r.Oracle.After(8*time.Second, diagnose.SessionTimeout, diagnose.Likely)
				r.Start()
				defer r.Stop()
				body := bottest.Webhook(bottest.Alert{Name: "KafkaLag", Labels: map[string]string{"consumergroup": "orders"}, Starts: time.Now(), Note: "20 errors"})
				if !strings.Contains(body, missing) {
					t.Fatal(body)
				}
				r.Post(strings.Replace(body, missing, `"other":"label"`, 1))
				bottest.Pass(6 * time.Second)
				early := bottest.TextOf(r.Slack.Cards()[0])
				bottest.Pass(6 * time.Second)
				for _, card := range []string{early, bottest.TextOf(r.Slack.Cards()[0]), bottest.TextOf(r.Slack.Messages[len(r.Slack.Messages)-1])} {
					for _, hole := range []string{"no value", "<nil>", "()", "%!", " · · ", ", ,", " ,", " . ", "group \""} {
						if strings.Contains(card, hole) {
							t.Errorf("%q stands in %s", hole, card)
						}
					}
				}
			})
		})
	}
}

// The same alert from two clusters by turns is two threads, each with its
// own cluster's name.
func TestEachClusterHasItsName(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		for range 3 {
			for _, cluster := range []string{"east", "west"} {
				a := bottest.Burst("3")
				a.Labels["cluster"] = cluster
				r.Post(bottest.Webhook(a))
				bottest.Pass(time.Second)
			}
		}
		cards := r.Slack.Cards()
		if len(cards) != 2 {
			t.Fatalf("%d cards:\n%s", len(cards), r.Slack.Thread())
		}
		for i, names := range [][2]string{{"east", "west"}, {"west", "east"}} {
			if got := bottest.TextOf(cards[i]); !strings.Contains(got, names[0]) || strings.Contains(got, names[1]) {
				t.Errorf("thread %d is not about %s alone: %s", i+1, names[0], got)
			}
		}
	})
}
