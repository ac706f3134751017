package bot_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// No news is not green, and a restart in between loses nothing.
func TestNoNewsEndsInUnknown(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Incident.News = 3 * time.Minute
		r.Config.Incident.CheckTimes, r.Config.Incident.Every = nil, time.Hour
		r.Start()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		r.Stop()
		r.Start()
		defer r.Stop()
		bottest.Pass(3*time.Minute + 10*time.Second)
		r.WantThread(`
			🟢 A broker's restart — Nothing to do
			  Why I think so
			  No news
		`)
	})
}

// A restart looks again when it was due, posts nothing twice, and
// edits what was posted into a channel that was configured by its name.
func TestRestartResumesChecks(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		r.Stop()
		bottest.Pass(2 * time.Minute)
		r.Oracle.Set(diagnose.RestartBurst, diagnose.Confirmed)
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(30 * time.Second)
		r.WantThread(`
			🟢 A broker's restart — Nothing to do
			  Why I think so
		`)
		if got := bottest.TextOf(r.Slack.Messages[1]); !strings.Contains(got, "confirmed") {
			t.Errorf("the thread has not got the new verdict: %s", got)
		}
	})
}

// The worker wakes for a timer though nothing else happens.
func TestTheNextCheckIsOnTime(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(r.Config.Incident.CheckTimes[0] - time.Millisecond)
		before := len(r.Oracle.Requests())
		bottest.Pass(time.Second)
		if after := len(r.Oracle.Requests()); before != 1 || after != 2 {
			t.Errorf("%d looks before the next one was due, %d after", before, after)
		}
	})
}

// Answered 200 and killed at once.
func TestKilledRightAfterTheAnswer(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		if code := r.Post(bottest.Webhook(bottest.Burst("3"))); code != 200 {
			t.Fatal(code)
		}
		kill(r)
		r.Start()
		defer r.Stop()
		bottest.Pass(10 * time.Second)
		r.WantThread("🟢 A broker's restart — Nothing to do\n  Why I think so\n")
	})
}

// A full inbox answers 503, so that Alertmanager sends it again, and takes
// alerts again when there is room.
func TestFullInboxAnswers503(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.MaxInbox = 2
		r.Open()
		for i, want := range []int{200, 200, 503} {
			if code := r.Post(bottest.Webhook(bottest.Burst("3"))); code != want {
				t.Errorf("delivery %d answered %d, want %d", i, code, want)
			}
		}
		r.Begin()
		defer r.Stop()
		bottest.Pass(2 * time.Second)
		if code := r.Post(bottest.Webhook(bottest.Burst("3"))); code != 200 {
			t.Errorf("with room again: %d", code)
		}
		bottest.Pass(2 * time.Second)
		r.WantThread("🟢 A broker's restart — Nothing to do\n  Why I think so\n")
	})
}

// A full file: 503 and not ready, never a 200 for what is not kept, and nothing
// that was kept is lost when there is room again.
func TestFullFile(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.MaxStoreBytes, r.Config.MaxNewThreads = int64(len(bottest.Template))+8*4096, 100
		r.Open()
		kept, refused := 0, 0
		for i := range 60 {
			switch code := r.Post(bottest.Webhook(bottest.Alert{Name: fmt.Sprint("A", i), Labels: map[string]string{"broker_id": fmt.Sprint(i)}, Starts: time.Now(), Note: strings.Repeat("x", 900)})); code {
			case 200:
				kept++
			case 503:
				refused++
			default:
				t.Fatalf("answered %d", code)
			}
		}
		if kept == 0 || refused == 0 {
			t.Fatalf("%d kept, %d refused: the test did not fill the file", kept, refused)
		}
		if bottest.ReadMetric(t, r, "kafka_oncall_store_errors_total") == 0 {
			t.Error("no metric says so")
		}
		_ = r.Server.Stop(t.Context())
		r.Config.MaxStoreBytes = 0
		r.Start()
		defer r.Stop()
		bottest.Pass(time.Minute)
		if n := len(r.Slack.Cards()); n != kept {
			t.Errorf("%d cards for %d kept alerts", n, kept)
		}
	})
}

// No secret in the log or in a message, whatever happens.
func TestSecretsStaySecret(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.WebhookTokens = []secret.Text{"tok-s3cret"}
		r.Start()
		defer r.Stop()
		if code := r.Post(bottest.Webhook(bottest.Burst("3"))); code != http.StatusUnauthorized {
			t.Errorf("without a token: %d", code)
		}
		r.Server.OnCommand(t.Context(), slack.Command{ID: "c", Text: "broker 3", ResponseURL: "https://hooks.slack.com/commands/url-s3cret"})
		bottest.Pass(2 * time.Second)
		if got := fmt.Sprintf("%+v", r.Config) + r.Log.String(); strings.Contains(got, "s3cret") {
			t.Error("a secret is shown")
		}
	})
}

// Routing: labels pick the channel.
func TestRoutes(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Routes = []routing.Route{
			{Match: map[string]string{"severity": "critical"}, Channel: "#page"},
			{Match: map[string]string{"cluster": "kafka-prod", "group": "orders"}, Channel: "#orders"},
		}
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Alert{Name: "Lag", Labels: map[string]string{"consumer_group": "orders"}, Starts: time.Now()}))
		r.Post(bottest.Webhook(bottest.Alert{Name: "Lag2", Labels: map[string]string{"group": "mail", "severity": "critical"}, Starts: time.Now()}))
		r.Post(bottest.Webhook(bottest.Burst("1")))
		bottest.Pass(2 * time.Second)
		var got []string
		for _, m := range r.Slack.Cards() {
			got = append(got, m.Channel)
		}
		if len(got) != 3 || !strings.Contains(strings.Join(got, " "), "C-orders") || !strings.Contains(strings.Join(got, " "), "C-page") {
			t.Errorf("%v", got)
		}
	})
}

// Every decision and reason of the table is in a closed list, and each alert
// has one line.
func TestDecisionLines(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		a := bottest.Burst("3")
		r.Post(bottest.Webhook(a, bottest.Alert{Name: "Watchdog", Starts: time.Now()}, bottest.Burst("4").Over()))
		bottest.Pass(time.Second)
		r.Post(bottest.Webhook(a))
		r.Post(bottest.Webhook(a.Over()))
		bottest.Pass(time.Second)
		for _, want := range []string{
			"decision=opened reason=new_subject alert=KafkaFetchSessionErrors",
			"decision=ignored reason=configured alert=Watchdog",
			"decision=ignored reason=never_fired",
			"decision=duplicate reason=sent_again",
			"decision=resolved reason=known_fingerprint",
		} {
			if strings.Count(r.Log.String(), want) != 1 {
				t.Errorf("%q is there %d times", want, strings.Count(r.Log.String(), want))
			}
		}
	})
}

// Too many members are cut and counted, and the message says so.
func TestHugeDelivery(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		var members []bottest.Alert
		for i := range 1500 {
			members = append(members, bottest.Alert{Name: "Lag", Labels: map[string]string{"consumergroup": fmt.Sprint("g", i)}, Starts: time.Now()})
		}
		if code := r.Post(bottest.Webhook(members...)); code != 200 {
			t.Fatal(code)
		}
		bottest.Pass(7 * time.Second)
		if n := len(r.Slack.Cards()); n != 1 {
			t.Fatalf("%d cards", n)
		}
		if got := r.More(r.ListOpen()[0].ID); !strings.Contains(got, "Lag (1,500 alerts)") {
			t.Error(got)
		}
	})
}

// An error text of a source never reaches Slack.
func TestErrorsStayInTheLog(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Say = func() func(ctxT, diagnose.Request) (diagnose.Diagnosis, error) {
			return func(ctxT, diagnose.Request) (diagnose.Diagnosis, error) {
				return diagnose.Diagnosis{}, fmt.Errorf("dial tcp prometheus.internal:9090: password=hunter2")
			}
		}()
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(6 * time.Second)
		if got := bottest.TextOf(r.Slack.Cards()[0]) + r.Slack.Thread(); strings.Contains(got, "internal") || strings.Contains(got, "hunter2") {
			t.Error(got)
		}
	})
}

func TestAlertAfterDowntimeDoesNotReopenAnExpiredThread(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		a := bottest.Alert{Name: "KafkaGroupMemberLost", Labels: map[string]string{"group": "orders"}, Starts: time.Now()}
		r.Post(bottest.Webhook(a))
		bottest.Pass(time.Minute)
		r.Post(bottest.Webhook(a.Over()))
		bottest.Pass(time.Minute)
		r.Stop()
		bottest.Pass(24 * time.Hour)
		r.Open()
		a.Starts = time.Now()
		if code := r.Post(bottest.Webhook(a)); code != 200 { // it waits beside the overdue timer
			t.Fatalf("webhook: %d", code)
		}
		r.Begin()
		defer r.Stop()
		bottest.Pass(time.Minute)
		if n := len(r.Slack.Cards()); n != 2 {
			t.Errorf("%d threads, want 2:\n%s", n, r.Slack.Thread())
		}
	})
}
