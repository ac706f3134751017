package servertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// Each night at ten past two the same consumer is lost. Each thread points to the last, and the history says so,
// although the bot was restarted every day.
func TestTheSameConsumerEachNight(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Set(diagnose.SessionTimeout, diagnose.Likely)
		bottest.Pass(2*time.Hour + 10*time.Minute)
		const said = "that only 10.2.7.31 (pay-a) left the group"
		for night := range 3 {
			r.Start()
			r.Oracle.Lose("orders", "10.2.7.31")
			r.Oracle.Lose("other", "10.2.7.32")
			a := bottest.Alert{Name: "KafkaGroupMemberLost", Labels: map[string]string{"group": "orders"}, Starts: time.Now()}
			r.Post(bottest.Webhook(a))
			bottest.Pass(20 * time.Minute)
			r.Post(bottest.Webhook(a.Over()))
			bottest.Pass(10 * time.Minute)
			if night == 2 {
				break
			}
			r.Stop()
			bottest.Pass(23*time.Hour + 30*time.Minute)
		}
		defer r.Stop()
		want := "Third time in 7 days " + said + ", always between 02:00 UTC"
		if got := r.Slack.Thread(); strings.Count(got, "The same happened") != 2 {
			t.Errorf("the later threads don't point to the earlier ones:\n%s", got)
		}

		r.Command("c1", "history group orders")
		bottest.Pass(time.Second)
		m := r.Slack.Answers[0].Message
		if got := m.Summary.String(); !strings.HasPrefix(got, want) {
			t.Errorf("history begins with %q", got)
		}
		var lines []string
		for _, l := range m.Details[1].Lines {
			lines = append(lines, l.String())
		}
		if got, want := strings.Join(lines, "\n"), `2000-01-03 02:10 UTC Session timeout: 2 rebalances, only 10.2.7.31 (pay-a) left the group
2000-01-02 02:10 UTC Session timeout: 2 rebalances, only 10.2.7.31 (pay-a) left the group
2000-01-01 02:10 UTC Session timeout: 2 rebalances, only 10.2.7.31 (pay-a) left the group`; got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	})
}
