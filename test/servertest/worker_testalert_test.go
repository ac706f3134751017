package servertest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func aTest(id string) bottest.Alert {
	return bottest.Alert{Name: "KafkaOncallTest", Labels: map[string]string{worker.TestLabel: id, "severity": "critical"}, Starts: time.Now().Add(-12 * time.Second)}
}

// A test says what it is, wakes nobody whatever the cluster is like, and ends.
func TestATestAlert(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Call.Who = []string{"S0123ABCD"}
		r.Oracle.Set(diagnose.BrokerDown, diagnose.Confirmed)
		r.Start()
		defer r.Stop()
		test := aTest("abcd2345")
		r.Post(bottest.Webhook(test))
		bottest.Pass(time.Second)
		got := r.Slack.Cards()[0].Post
		if want := "🧪 Test alert: it has arrived\nThis is only a test. Nothing is wrong, and nobody is called. It ends by itself. It took 12 s to get here.\n"; bottest.ReadMessage(got.Message) != want || got.IncidentID != worker.TestIncident("abcd2345") {
			t.Errorf("%s says\n%s", got.IncidentID, bottest.ReadMessage(got.Message))
		}
		bottest.Pass(time.Hour)
		r.Post(bottest.Webhook(test.Over()))
		bottest.Pass(5 * time.Second)
		r.WantThread(`
			🧪 Test alert: it's over
			  🧪 Test alert: it's over
		`)
		if n := len(r.Oracle.Requests()); n != 0 || len(r.Slack.Cards()[0].Post.Message.Buttons) > 0 {
			t.Errorf("%d diagnoses of a test", n)
		}
	})
}

// Whoever can post alerts can post tests, and a name that isn't one hides nothing.
func TestManyTestAlerts(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Start()
		defer r.Stop()
		for i := range 20 {
			r.Post(bottest.Webhook(aTest(fmt.Sprint("test", i))))
		}
		r.Post(bottest.Webhook(aTest("inc1 or worse")))
		bottest.Pass(20 * time.Second)
		all := r.Slack.Thread()
		if n := strings.Count(all, "Test alert"); n != worker.TestsWithin || len(r.Oracle.Requests()) != 1 {
			t.Errorf("%d tests have threads, want %d, and one real alert:\n%s", n, worker.TestsWithin, all)
		}
	})
}
