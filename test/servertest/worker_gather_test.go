package servertest_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// paced takes one message a second, as Slack does.
type paced struct{ *bottest.TinySlack }

func (s paced) Send(ctx context.Context, p slack.Post) (slack.Posted, error) {
	time.Sleep(time.Second)
	return s.TinySlack.Send(ctx, p)
}

// on is an alert about a cluster.
func on(cluster, name, severity string) bottest.Alert {
	return bottest.Alert{Name: name, Labels: map[string]string{"cluster": cluster, "severity": severity}, Starts: time.Now()}
}

// A rule without a cluster label makes a cluster of each job. All of them share a
// thread, and an alert from a cluster that is looked after does not wait for it.
func TestUnknownClustersShareAThread(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod"}}
		r.Open(func(d *bot.Deps) { d.Poster = paced{r.Slack} })
		r.Begin()
		defer r.Stop()
		members := []bottest.Alert{on("job-0", "KafkaLag", "warning"), on("job-1", "KafkaDown", "critical")}
		for i := range 198 {
			members = append(members, on(fmt.Sprint("job-", i+2), "KafkaLag", "warning"))
		}
		r.Post(bottest.Webhook(append(members, bottest.Burst("3"))...))
		bottest.Pass(20 * time.Second)
		cards := r.Slack.Cards()
		if len(cards) != 2 || !strings.HasPrefix(bottest.Title(cards[0].Post.Message), "🟢 A broker's restart") {
			t.Fatalf("the thread is\n%s", r.Slack.Thread())
		}
		want := `200 alerts from 200 clusters I don't know
I can't look into them. cluster="job-1" fits no configured cluster. Add that cluster, or set labels.clusters: {"job-1": NAME}. I know kafka-prod.
KafkaDown (critical) · job-1
KafkaLag (warning) · job-199
KafkaLag (warning) · job-198
`
		if got := bottest.ReadMessage(cards[1].Post.Message); !strings.HasPrefix(got, want) || !strings.HasSuffix(got, "+190 more\n") {
			t.Errorf("the card is\n%s\nwant\n%s", got, want)
		}
		if n := len(r.Oracle.Requests()); n != 1 {
			t.Errorf("%d diagnoses, want that of the known cluster alone", n)
		}
		for i := range members {
			members[i] = members[i].Over()
		}
		r.Post(bottest.Webhook(members...))
		bottest.Pass(10 * time.Second)
		if got := r.Slack.Thread(); !strings.HasSuffix(got, "I don't know\n  Over\n") {
			t.Errorf("it never ends:\n%s", got)
		}
	})
}

// A cluster's name is easily misspelt. Once it is right, what still fires gets its
// diagnosis without waiting for Alertmanager to repeat it.
func TestClusterIsConfiguredLater(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Clusters = []routing.Cluster{{Name: "kafka-prd"}}
		r.Start()
		r.Post(bottest.Webhook(bottest.Burst("3"), on("kafka-old", "KafkaDown", "critical")))
		bottest.Pass(10 * time.Second)
		r.WantThread("2 alerts from 2 clusters I don't know\n")
		r.Stop()
		r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod"}}
		r.Start()
		bottest.Pass(10 * time.Second)
		r.WantThread(`
			1 alert from a cluster I don't know
			🟢 A broker's restart — Nothing to do
			  Why I think so
		`)
		r.Stop()
		r.Post(bottest.Webhook(on("kafka-old", "KafkaDown", "critical")))
		bottest.Pass(10 * time.Second)
		r.Config.Clusters = append(r.Config.Clusters, routing.Cluster{Name: "kafka-old"})
		r.Start()
		defer r.Stop()
		bottest.Pass(10 * time.Second)
		if got := r.Slack.Thread(); !strings.HasPrefix(got, "Nothing left here\n") || len(r.Slack.Cards()) != 3 {
			t.Errorf("the thread is\n%s", got)
		}
	})
}

// Beyond the bound on new threads alerts are counted, each with its decision. Ten
// minutes later there is room again.
func TestTooManyThreads(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.MaxNewThreads = 3
		r.Start()
		defer r.Stop()
		var alerts []bottest.Alert
		for i := range 10 {
			alerts = append(alerts, on(fmt.Sprint("c", i), "KafkaLag", "warning"))
			r.Post(bottest.Webhook(alerts[i]))
		}
		bottest.Pass(10 * time.Second)
		cards := r.Slack.Cards()
		if len(cards) != 4 {
			t.Fatalf("the thread is\n%s", r.Slack.Thread())
		}
		if got := bottest.ReadMessage(cards[3].Post.Message); !strings.HasPrefix(got, "7 more alerts from 7 clusters\nI open 3 threads in ten minutes at most") {
			t.Errorf("the card is\n%s", got)
		}
		if n := strings.Count(r.Log.String(), `msg="alert decided"`); n != 10 {
			t.Errorf("%d decisions for 10 alerts", n)
		}
		if n := strings.Count(r.Log.String(), "reason=too_many_threads"); n != 7 {
			t.Errorf("%d alerts are said to be too many, want 7", n)
		}
		r.Post(bottest.Webhook(alerts[9].Over()))
		bottest.Pass(10 * time.Minute)
		r.Post(bottest.Webhook(alerts[9].Again()))
		bottest.Pass(10 * time.Second)
		if n := len(r.Slack.Cards()); n != 5 {
			t.Errorf("%d cards: an alert that comes back gets no thread of its own", n)
		}
	})
}

// Warnings leave room for the critical alert that comes last.
func TestTheWorstGetsAThread(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.MaxNewThreads = 4
		r.Start()
		defer r.Stop()
		for i := range 6 {
			r.Post(bottest.Webhook(on(fmt.Sprint("c", i), "KafkaLag", "warning")))
		}
		r.Post(bottest.Webhook(on("c6", "KafkaDown", "critical")))
		bottest.Pass(10 * time.Second)
		cards := r.Slack.Cards()
		own := slices.ContainsFunc(cards[:len(cards)-1], func(m *bottest.Message) bool { return strings.Contains(bottest.TextOf(m), "KafkaDown") })
		if rest := bottest.TextOf(cards[len(cards)-1]); len(cards) != 5 || !own || !strings.Contains(rest, "3 more alerts") {
			t.Errorf("the thread is\n%s", r.Slack.Thread())
		}
	})
}

// What has been over for longest makes room; what fires does not.
func TestTooManyOpenIncidents(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.MaxOpenIncidents = 2
		r.Start()
		defer r.Stop()
		first := on("c0", "KafkaLag", "warning")
		r.Post(bottest.Webhook(first))
		r.Post(bottest.Webhook(on("c1", "KafkaLag", "warning")))
		bottest.Pass(5 * time.Second)
		r.Post(bottest.Webhook(first.Over()))
		r.Post(bottest.Webhook(on("c2", "KafkaLag", "warning")))
		r.Post(bottest.Webhook(on("c3", "KafkaLag", "warning")))
		bottest.Pass(10 * time.Second)
		if got := r.Slack.Thread(); strings.Count(got, "A broker's restart") != 3 || !strings.Contains(got, "1 more alert from a cluster\n") {
			t.Errorf("the thread is\n%s", got)
		}
	})
}

// What strangers send does not fill the memory, and not the file either.
func TestLongAlertsAreKeptShort(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Start()
		defer r.Stop()
		sent := 0
		for d := range 8 {
			var members []bottest.Alert
			for i := range 200 {
				a := on(fmt.Sprint("x", d, "-", i), "KafkaLag", "warning")
				a.Note = strings.Repeat("n", 1000)
				for j := range 60 {
					a.Labels[fmt.Sprint("l", j)] = strings.Repeat("v", 100)
				}
				members = append(members, a)
			}
			body := bottest.Webhook(members...)
			sent += len(body)
			if code := r.Post(body); code != http.StatusOK {
				t.Fatal(code)
			}
		}
		bottest.Pass(10 * time.Second)
		kept := 0
		for _, st := range r.ListOpen() {
			b, _ := json.Marshal(st)
			kept += len(b)
		}
		if kept > sent/10 {
			t.Errorf("%d kB of webhooks leave %d kB in memory", sent>>10, kept>>10)
		}
	})
}

func TestNoAlertOfAStormIsLost(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		bottest.NewWard(r.Oracle)
		r.Start()
		defer r.Stop()

		const groups, perGroup = 250, 20
		for g := range groups {
			var members []bottest.Alert
			for p := range perGroup {
				labels := map[string]string{"group": fmt.Sprint("g", g), "partition": fmt.Sprint(p), "severity": "warning"}
				if g >= groups-10 {
					labels["severity"] = "critical"
				}
				members = append(members, bottest.Alert{Name: "KafkaLag", Labels: labels, Starts: time.Now()})
			}

			if code := r.Post(bottest.Webhook(members...)); code != http.StatusOK {
				t.Fatal(code)
			}
		}
		bottest.Pass(2 * time.Minute)

		firing := 0
		for _, state := range r.ListOpen() {
			count, _ := state.Counts()
			firing += count
		}
		if firing != groups*perGroup {
			t.Errorf("the incidents count %d alerts", firing)
		}

		var list string
		for _, card := range r.Slack.Cards() {
			if text := bottest.ReadMessage(card.Post.Message); strings.Contains(text, "more alerts") {
				list = text
			}
		}

		if !strings.Contains(list, ".\nKafkaLag (critical) · kafka-prod, group g249 · 20 alerts\n") || strings.Count(list, "g249") != 1 {
			t.Errorf("the list is\n%s", list)
		}
	})
}
