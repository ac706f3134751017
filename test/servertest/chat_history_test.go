package servertest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// Closed incidents are found too, and those about something else are not.
func TestHistoryOfAGroup(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Incident.Reopen = time.Hour
		r.Oracle.Set(diagnose.SessionTimeout, diagnose.Likely)
		r.Start()
		defer r.Stop()
		for _, group := range []string{"orders", "pay", "orders"} {
			a := bottest.Alert{Name: "KafkaGroupMemberLost", Labels: map[string]string{"group": group}, Starts: time.Now()}
			r.Post(bottest.Webhook(a))
			bottest.Pass(20 * time.Minute)
			r.Post(bottest.Webhook(a.Over()))
			bottest.Pass(2 * time.Hour)
		}
		if got := r.Slack.Thread(); strings.Count(got, "  The same happened at 2000-01-01T00:00:00Z.\n") != 1 {
			t.Errorf("the second incident of the group says nothing of the first, or others do:\n%s", got)
		}
		link := "https://acme.slack.com/archives/" + r.Slack.Messages[0].Channel + "/p" + strings.ReplaceAll(r.Slack.Messages[0].TS, ".", "")
		for _, m := range r.Slack.Messages {
			if got := bottest.TextOf(m); strings.Contains(got, "The same happened") && !strings.Contains(got, link) {
				t.Errorf("no link to the first thread: %s", got)
			}
		}
		for i, text := range []string{"history group orders", "history group nobody", "history"} {
			r.Command(fmt.Sprint("c", i+1), text)
			bottest.Pass(time.Second)
		}
		r.WantAnswers(`
			url-c1: Group orders: 2 incidents
			url-c2: I know of no incident about group nobody. I keep them for 30 days.
			url-c3: The cluster: 3 incidents
		`)
		var lines []string
		for _, l := range r.Slack.Answers[0].Message.Details[0].Lines {
			lines = append(lines, l.String())
		}
		want := `2000-01-01 04:40 UTC Session timeout · over after 20 minutes · thread
2000-01-01 00:00 UTC Session timeout · over after 20 minutes · thread`
		if got := strings.Join(lines, "\n"); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	})
}

func TestHistoryNamesTheCauseThatTheCardHas(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Set(diagnose.SessionTimeout, diagnose.Likely)
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaGroupMemberLost", Labels: map[string]string{"group": "orders"}, Starts: time.Now()}))
		bottest.Pass(time.Minute)
		r.Oracle.Set(diagnose.PollInterval, diagnose.Confirmed)
		bottest.Pass(20 * time.Minute)
		r.Command("c1", "history group orders")
		bottest.Pass(time.Second)
		cause, _ := diagnose.Lookup(diagnose.PollInterval)
		card, listed := bottest.TextOf(r.Slack.Cards()[0]), r.Slack.Answers[0].Message.Details[0].Lines
		if !strings.Contains(card, "playbook: poll interval") || len(listed) != 1 || !strings.Contains(listed[0].String(), cause.Headline) {
			t.Errorf("history has %v for the card\n%s", listed, card)
		}
	})
}
