package bot_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

const nearMisses = "../diagnose/testdata/corpus/near-eviction/"

// showRecording has each check of the rig find what a recording shows, as if it had just been taken.
func showRecording(t *testing.T, r *bottest.Rig, path string) {
	recorded := evidencetest.ReadPacked(t, path)

	r.Oracle.Change(func(o *bottest.Oracle) {
		o.Say = func(_ context.Context, request diagnose.Request) (diagnose.Diagnosis, error) {
			evidence := evidencetest.Clone(recorded)
			evidencefile.Shift(&evidence, time.Since(evidence.At))
			evidence.Trigger = request.Trigger

			return rules.Classify(evidence, diagnose.DefaultLimits()), nil
		}
	})
}

func fireOnGroup(r *bottest.Rig, name, group string) bottest.Alert {
	alert := bottest.Alert{Name: name, Labels: map[string]string{"consumergroup": group}, Starts: time.Now()}
	r.Post(bottest.Webhook(alert))

	return alert
}

// readCard holds Slack's lock, as the card may be edited again.
func readCard(r *bottest.Rig) (words string) {
	card := r.Slack.Cards()[0]
	r.Slack.Set(func(*bottest.TinySlack) { words = bottest.AllWords(card.Post.Message) })

	return words
}

// wantCard checks that there is one card, which has these words, its step included.
func wantCard(t *testing.T, r *bottest.Rig, words ...string) {
	t.Helper()
	r.WantOnlyCard()

	for _, word := range words {
		if card := readCard(r); !strings.Contains(card, word) {
			t.Errorf("the card lacks %q:\n%s", word, card)
		}
	}
}

func TestAWarningHasItsFixAndMentionsNobody(t *testing.T) {
	for _, tc := range []struct{ recording, alert, group, fix string }{
		{"lab-4.4.0-long-poll", "KafkaConsumerPollBudget", "reports", "max.poll.interval.ms=600000"},
		{"lab-4.4.0-short-limit", "KafkaConsumerPollBudget", "quotes", "max.poll.interval.ms=120000"},
		{"lab-4.4.0-gc-pauses", "KafkaConsumerGCNearSessionTimeout", "search", "more heap"},
	} {
		bottest.InFakeTime(t, func(t *testing.T) {
			r := bottest.NewRig(t)
			r.Config.Call = routing.Call{Who: []string{"S0123ABCD"}}
			r.Start()
			defer r.Stop()

			showRecording(t, r, nearMisses+tc.recording+"/evidence.json.gz")
			alert := fireOnGroup(r, tc.alert, tc.group)
			bottest.Pass(5 * time.Minute)
			wantCard(t, r, "Can wait", "came close to", tc.fix)

			r.Post(bottest.Webhook(alert.Over()))
			bottest.Pass(30 * time.Minute)

			thread := r.Slack.Thread()
			if len(r.Mentioned()) > 0 || !strings.Contains(thread, "Over") || strings.Contains(thread, "Fixed") {
				t.Errorf("%s: mentioned %v:\n%s", tc.group, r.Mentioned(), thread)
			}
		})
	}
}

func TestAPollThatHasFinishedGetsNoRestart(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()

		showRecording(t, r, "../diagnose/rules/testdata/poll-still-running.json.gz")
		fireOnGroup(r, "KafkaConsumerPollBudget", "reports")
		bottest.Pass(time.Minute)
		wantCard(t, r, "thread dump")

		showRecording(t, r, nearMisses+"lab-4.4.0-long-poll/evidence.json.gz")
		bottest.Pass(4 * time.Minute)
		wantCard(t, r, "243 s between two polls", "max.poll.interval.ms=600000")

		if card := readCard(r); strings.Contains(card, "and restart") {
			t.Error(card)
		}
	})
}
