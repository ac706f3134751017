package servertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// Nobody looks at the cluster for a question about what is known.
func TestQuestionsInAThread(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		r.Config.Incident.Reopen, r.Config.Incident.Confirm = 2*time.Minute, 0
		r.Start()
		defer r.Stop()
		a := bottest.Burst("3")
		r.Post(bottest.Webhook(a))
		bottest.Pass(2 * time.Second)
		card := r.Slack.Cards()[0]
		checks := len(r.Oracle.Requests())
		step := card.Post.Message.Next.String()
		for _, c := range []struct{ text, want string }{
			{"why?", "an observation"},
			{"What changed?", "I don't know what changed"},
			{"What happened?", "KafkaFetchSessionErrors (warning) for broker 3 began to fire."},
			{"who else?", "I know of nobody else."},
			{"what now?", step},
			{"status", "— "},
			{"help", "Ask me about this incident: can I sleep?"},
			{"<!channel> sing a song", "Is that a note"},
			{"What is UNKNOWN_MEMBER_ID?", "UNKNOWN_MEMBER_ID"},
			{"What is CommitFailedException?", "the commit was rejected"},
			{"CommitFailedException", "the commit was rejected"},
			{"What is RecordTooLargeException?", "exceeds a size limit"},
			{"NOT_LEADER_OR_FOLLOWER", "Clients refresh their metadata"},
			{"playbook cache-thrash", "Fetch session cache thrashing"},
		} {
			if got := r.Ask(c.text, card.TS, c.text); c.want == "" || !strings.Contains(got, c.want) || strings.Contains(got, "<!channel>") {
				t.Errorf("%q is answered with %q, want %q", c.text, got, c.want)
			}
		}
		if n := len(r.Oracle.Requests()); n != checks {
			t.Errorf("%d looks for questions", n-checks)
		}
		// The morning after, in a thread that is closed.
		r.Post(bottest.Webhook(a.Over()))
		bottest.Pass(3 * time.Minute)
		if len(r.ListOpen()) > 0 {
			t.Fatal("it isn't closed")
		}
		if got := r.Ask("later", card.TS, "what happened?"); !strings.Contains(got, "Over.") {
			t.Errorf("later: %q", got)
		}
	})
}
