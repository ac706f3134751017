package bot

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// All alerts of a group are there to be read, with their runbooks.
func TestEachAlertCanBeRead(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.LinkHosts = []string{"runbooks.example.org"}
		r.start()
		defer r.stop()
		var members []one
		for i := range 5 {
			a := burst(fmt.Sprint(i + 1))
			a.note = fmt.Sprintf("%d errors", 10+i)
			members = append(members, a)
		}
		r.post(webhook(members...))
		pass(2 * time.Second)
		r.click("k1", playbooks.ActionMore, r.slack.roots()[0].post.Message.Buttons[0].Value+chat.Everything)
		pass(time.Second)
		more := text1(&message{post: slack.Post{Message: r.slack.answers[0].message}})
		for _, a := range members {
			if !strings.Contains(more, a.note) {
				t.Errorf("the alert with %s is missing in %s", a.note, more)
			}
		}
		if thread := text1(r.slack.messages[1]); !strings.Contains(thread, "https://runbooks.example.org/x") {
			t.Errorf("no runbook in the thread: %s", thread)
		}
	})
}

// Whatever label or text is missing, no hole is left where it would stand.
func TestMissingLabelsLeaveNoHoles(t *testing.T) {
	sample.SkipLong(t)
	for _, missing := range []string{`"alertname":"KafkaLag"`, `"cluster":"kafka-prod"`, `"severity":"warning"`, `"consumergroup":"orders"`, `"summary":"20 errors"`, `"runbook_url":"https://runbooks.example.org/x"`} {
		t.Run(missing, func(t *testing.T) {
			in(t, func(t *testing.T) {
				r := newRig(t)
				r.oracle.after(8*time.Second, diagnose.SessionTimeout, diagnose.Likely)
				r.start()
				defer r.stop()
				body := webhook(one{name: "KafkaLag", labels: map[string]string{"consumergroup": "orders"}, starts: time.Now(), note: "20 errors"})
				if !strings.Contains(body, missing) {
					t.Fatal(body)
				}
				r.post(strings.Replace(body, missing, `"other":"label"`, 1))
				pass(6 * time.Second)
				early := text1(r.slack.roots()[0])
				pass(6 * time.Second)
				for _, card := range []string{early, text1(r.slack.roots()[0]), text1(r.slack.messages[len(r.slack.messages)-1])} {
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
	in(t, func(t *testing.T) {
		r := newRig(t).start()
		defer r.stop()
		for range 3 {
			for _, cluster := range []string{"east", "west"} {
				a := burst("3")
				a.labels["cluster"] = cluster
				r.post(webhook(a))
				pass(time.Second)
			}
		}
		roots := r.slack.roots()
		if len(roots) != 2 {
			t.Fatalf("%d roots:\n%s", len(roots), r.slack.thread())
		}
		for i, names := range [][2]string{{"east", "west"}, {"west", "east"}} {
			if got := text1(roots[i]); !strings.Contains(got, names[0]) || strings.Contains(got, names[1]) {
				t.Errorf("thread %d is not about %s alone: %s", i+1, names[0], got)
			}
		}
	})
}
