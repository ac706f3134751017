package bot

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func aTest(id string) one {
	return one{name: "KafkaOncallTest", labels: map[string]string{worker.TestLabel: id, "severity": "critical"}, starts: time.Now().Add(-12 * time.Second)}
}

// A test says what it is, wakes nobody whatever the cluster is like, and ends.
func TestATestAlert(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.Call.Who = []string{"S0123ABCD"}
		r.oracle.set(diagnose.BrokerDown, diagnose.Confirmed)
		r.start()
		defer r.stop()
		test := aTest("abcd2345")
		r.post(webhook(test))
		pass(time.Second)
		got := r.slack.roots()[0].post
		if want := "🧪 Test alert: it has arrived\nThis is only a test. Nothing is wrong, and nobody is called. It ends by itself. It took 12 s to get here.\n"; read(got.Message) != want || got.IncidentID != worker.TestIncident("abcd2345") {
			t.Errorf("%s says\n%s", got.IncidentID, read(got.Message))
		}
		pass(time.Hour)
		r.post(webhook(test.over()))
		pass(5 * time.Second)
		r.wantThread(`
			🧪 Test alert: it's over
			  🧪 Test alert: it's over
		`)
		if n := len(r.oracle.requests()); n != 0 || len(r.slack.roots()[0].post.Message.Buttons) > 0 {
			t.Errorf("%d diagnoses of a test", n)
		}
	})
}

// Whoever can post alerts can post tests, and a name that isn't one hides nothing.
func TestManyTestAlerts(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.start()
		defer r.stop()
		for i := range 20 {
			r.post(webhook(aTest(fmt.Sprint("test", i))))
		}
		r.post(webhook(aTest("inc1 or worse")))
		pass(20 * time.Second)
		all := r.slack.thread()
		if n := strings.Count(all, "Test alert"); n != worker.TestsWithin || len(r.oracle.requests()) != 1 {
			t.Errorf("%d tests have threads, want %d, and one real alert:\n%s", n, worker.TestsWithin, all)
		}
	})
}
