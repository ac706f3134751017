package servertest_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestReportedTroubleHasOneThreadUntilItIsMended(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		r.Start()
		defer r.Stop()
		bottest.Pass(time.Minute)
		r.WantThread("")
		w.Stop("orders", diagnose.StuckPartition, 2*time.Minute)
		bottest.Pass(worker.WatchEvery + time.Second)
		r.WantThread(bottest.StoppedThread)
		bottest.Pass(5 * time.Minute)
		r.WantThread(bottest.StoppedThread)
		w.Mend("orders")
		bottest.Pass(2 * time.Minute)
		got := r.Slack.Thread()
		if !strings.HasPrefix(got, "🟢 Group orders is reading again") || strings.Count(got, "\n") != 4 || !strings.Contains(got, "\n  Over") {
			t.Errorf("after it was mended the thread is\n%s", got)
		}
	})
}

func TestWatcherOpensNoThreadUnlessAsked(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		r.Config.Clusters[0].OpenThreads = false
		r.Start()
		defer r.Stop()
		w.Stop("orders", diagnose.StuckPartition, 0)
		bottest.Pass(time.Minute)
		r.WantThread("")
	})
}

func TestAnAlertsCardIsCheckedAsSoonAsTheWatcherFindsAnOutage(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		r.Config.Clusters[0].OpenThreads = false
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Lagging("orders")))
		bottest.Pass(20*time.Minute + 10*time.Second) // its checks are minutes apart by now

		w.Stop("orders", diagnose.StuckPartition, 2*time.Minute)
		bottest.Pass(worker.WatchEvery + time.Second)
		if got := r.Slack.Thread(); !strings.HasPrefix(got, "🔴 Group orders has stopped") {
			t.Errorf("the thread is\n%s", got)
		}
	})
}

func TestAlertJoinsTheWatchersThread(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		r.Start()
		defer r.Stop()
		w.Stop("orders", diagnose.StuckPartition, 0)
		bottest.Pass(time.Minute)
		a := bottest.Lagging("orders")
		r.Post(bottest.Webhook(a))
		bottest.Pass(time.Minute)
		r.WantThread(bottest.StoppedThread)
		if got := bottest.TextOf(r.Slack.Cards()[0]); !strings.Contains(got, "ConsumerLag") {
			t.Errorf("the card doesn't name the alert: %s", got)
		}
		r.Post(bottest.Webhook(a.Over()))
		bottest.Pass(5 * time.Minute)
		r.WantThread(bottest.StoppedThread)
	})
}

func TestAlertThatIsRoutedElsewhereReachesItsChannel(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		r.Config.Routes = []routing.Route{{Match: map[string]string{"pod": "exporter-1"}, Channel: "#team"}}
		r.Start()
		defer r.Stop()
		w.Stop("orders", diagnose.StuckPartition, 0)
		bottest.Pass(time.Minute)
		r.Post(bottest.Webhook(bottest.Lagging("orders")))
		bottest.Pass(5 * time.Minute)
		if cards := r.Slack.Cards(); len(cards) != 2 || cards[0].Channel != "C-kafka" || cards[1].Channel != "C-team" {
			t.Errorf("want a thread in each channel:\n%s", r.Slack.Thread())
		}
	})
}

func TestReportedTroubleFollowsRoutes(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		match := map[string]string{"cluster": "kafka-prod", "group": "pay", "topic": "pay-in", "severity": "critical"}
		r.Config.Routes = []routing.Route{{Match: match, Channel: "#pay", Call: []string{"S0PAYMENTS"}}}
		r.Start()
		defer r.Stop()
		w.Stop("pay", diagnose.StuckPartition, 0)
		bottest.Pass(time.Minute)
		if cards := r.Slack.Cards(); len(cards) != 1 || cards[0].Channel != "C-pay" || !slices.Equal(r.Mentioned(), []string{"S0PAYMENTS"}) {
			t.Errorf("mentioned %v in\n%s", r.Mentioned(), r.Slack.Thread())
		}
	})
}

// silenceGroup returns what Alertmanager's client makes of a silence on a group.
func silenceGroup(t *testing.T, group string, until time.Time) alertmanager.Silences {
	t.Helper()
	am := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `[{"endsAt":%q,"createdBy":"bob","status":{"state":"active"},"matchers":[{"name":"group","value":%q}]}]`, until.Format(time.RFC3339), group)
	}))
	defer am.Close()
	all, err := alertmanager.NewClient(am.URL, am.Client()).Silences(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestAlertmanagersSilenceHoldsForReportedTrouble(t *testing.T) {
	fakeStart := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	silences := silenceGroup(t, "orders", fakeStart.Add(5*time.Minute))
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		r.Asker = &bottest.SilenceList{InForce: silences}
		r.Start()
		defer r.Stop()
		w.Stop("orders", diagnose.StuckPartition, 0)
		bottest.Pass(4 * time.Minute)
		r.WantThread("")
		bottest.Pass(2 * time.Minute)
		r.WantThread(bottest.StoppedThread)
	})
}

func TestEarlierOutageOfAGroupInUseGetsAThread(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		w.Stop("orders", diagnose.StuckPartition, 20*time.Minute)
		r.Start()
		defer r.Stop()
		bottest.Pass(time.Minute)
		r.WantThread(bottest.StoppedThread)
	})
}

func TestUrgentTroubleBeyondTheBoundIsNamedAndMentioned(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		r.Config.MaxNewThreads = 1
		r.Start()
		defer r.Stop()
		for i, group := range []string{"orders", "pay", "mail"} {
			w.Stop(group, diagnose.StuckPartition, 0)
			bottest.Pass(2 * time.Minute)
			if n := len(r.Mentioned()); n != i+1 {
				t.Fatalf("%d mentions after %s stopped:\n%s", n, group, r.Slack.Thread())
			}
		}
		cards := r.Slack.Cards()
		if got := bottest.ReadMessage(cards[len(cards)-1].Post.Message); len(cards) != 2 || !strings.Contains(got, "Group pay has stopped") || !strings.Contains(got, "Group mail has stopped") {
			t.Errorf("%d cards, the last is\n%s", len(cards), got)
		}
	})
}

// Three groups that share nothing may have stopped by chance.
func TestGroupsThatStopTogetherShareACardOnlyWithSomethingElse(t *testing.T) {
	for host, cards := range map[string]int{"10.0.0.1": 1, "": 2} {
		bottest.InFakeTime(t, func(t *testing.T) {
			r, w := bottest.NewWatched(t)
			r.Oracle.Host = host
			r.Start()
			defer r.Stop()
			for _, group := range []string{"orders", "pay"} {
				w.Stop(group, diagnose.SlowBatch, 2*time.Minute) // found one by one, as their patience ends
				bottest.Pass(20 * time.Second)
			}
			bottest.Pass(2 * time.Minute)
			got := r.Slack.Thread()
			if isShared := strings.HasPrefix(got, "🔴 2 groups stopped committing"); len(r.Slack.Cards()) != cards || isShared != (cards == 1) || len(r.Mentioned()) != cards {
				t.Errorf("on host %q: mentioned %v in\n%s", host, r.Mentioned(), got)
			}
		})
	}
}

// silenceOutage has a group lose its members where there is no Alertmanager, and anna silence it.
func silenceOutage(t *testing.T, period string) (r *bottest.Real, w *bottest.Ward, mentions func() int) {
	t.Helper()
	r = bottest.NewReal(t)
	r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod", OpenThreads: true}}
	r.Config.Call = routing.Call{Who: []string{"U0ONCALL01"}, Again: 2 * time.Minute}
	w = bottest.NewWard(r.Oracle)
	r.Up()
	w.Stop("orders", diagnose.GroupWithoutMembers, 0)
	bottest.Pass(10 * time.Second)
	r.Open(slackdouble.DefaultUser, "Silence…")
	r.Submit(slackdouble.DefaultUser, map[string]string{"For how long?": period})
	return r, w, func() (n int) {
		card := r.Double.Messages(slackdouble.DefaultChannel)[0]
		for _, m := range r.Double.Thread(card.Channel, card.TS)[1:] {
			if strings.Contains(bottest.BlocksText(m), "@U0ONCALL01") {
				n++
			}
		}
		return n
	}
}

func TestSilenceWithoutAlertmanager(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r, _, mentions := silenceOutage(t, "30 minutes")
		defer r.Close()
		bottest.Pass(29 * time.Minute)
		if got := r.LastReply(); !strings.HasPrefix(got, "anna silenced this until <!date^") || mentions() != 1 {
			t.Errorf("%d mentions during the silence, and last %q", mentions(), got)
		}
		bottest.Pass(90 * time.Second)
		if mentions() != 2 {
			t.Errorf("%d mentions after the silence:\n%s", mentions(), r.Shown())
		}
	})
}

func TestSilenceUntilTheGroupHasMembers(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w, mentions := silenceOutage(t, "Until the group has members again (only my mentions)")
		defer r.Close()
		bottest.Pass(6 * time.Minute)
		if got := r.LastReply(); got != "anna silenced this until the group has members again." || mentions() != 1 {
			t.Errorf("%d mentions while it has no members, and last %q", mentions(), got)
		}
		w.Stop("orders", diagnose.StuckPartition, 0)
		bottest.Pass(90 * time.Second)
		if mentions() != 2 {
			t.Errorf("%d mentions once its new members are stuck:\n%s", mentions(), r.Shown())
		}
	})
}

func TestAlertAboutTheBotIsExplainedWithoutADiagnosis(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaOncallChannelClosed", Starts: time.Now()}))
		bottest.Pass(time.Minute)
		cards := r.Slack.Cards()
		if len(cards) != 1 || !strings.Contains(bottest.ReadMessage(cards[0].Post.Message), "/-/ready") || len(r.Oracle.Requests()) > 0 {
			t.Errorf("%d diagnoses, and\n%s", len(r.Oracle.Requests()), r.Slack.Thread())
		}
	})
}

func TestRouteOfAJoiningAlertIsMentioned(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		r.Config.Routes = []routing.Route{{Match: map[string]string{"pod": "exporter-1"}, Channel: r.Config.Channel, Call: []string{"S0PAYMENTS"}}}
		r.Start()
		defer r.Stop()
		w.Stop("orders", diagnose.StuckPartition, 0)
		bottest.Pass(time.Minute)
		r.Post(bottest.Webhook(bottest.Lagging("orders")))
		bottest.Pass(10 * time.Minute)
		if !slices.Contains(r.Mentioned(), "S0PAYMENTS") {
			t.Errorf("10 minutes after the team's alert: mentioned %v", r.Mentioned())
		}
	})
}
