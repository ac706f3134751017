package bot

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// paced takes one message a second, as Slack does.
type paced struct{ *tinySlack }

func (s paced) Send(ctx context.Context, p slack.Post) (slack.Posted, error) {
	time.Sleep(time.Second)
	return s.tinySlack.Send(ctx, p)
}

// on is an alert about a cluster.
func on(cluster, name, severity string) one {
	return one{name: name, labels: map[string]string{"cluster": cluster, "severity": severity}, starts: time.Now()}
}

// read prints what a person reads of a message first.
func read(m playbooks.Message) string {
	var b strings.Builder
	lines := []playbooks.Rich{m.Title, m.Subject, m.Summary}
	if len(m.Details) > 0 {
		lines = append(lines, m.Details[0].Lines...)
	}
	for _, line := range lines {
		if len(line) > 0 {
			b.WriteString(line.String() + "\n")
		}
	}
	return b.String()
}

// A rule without a cluster label makes a cluster of each job. All of them share a
// thread, and an alert from a cluster that is looked after does not wait for it.
func TestUnknownClustersShareAThread(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.Clusters = []Cluster{{Name: "kafka-prod"}}
		r.open(func(d *Deps) { d.Poster = paced{r.slack} })
		r.begin()
		defer r.stop()
		members := []one{on("job-0", "KafkaLag", "warning"), on("job-1", "KafkaDown", "critical")}
		for i := range 198 {
			members = append(members, on(fmt.Sprint("job-", i+2), "KafkaLag", "warning"))
		}
		r.post(webhook(append(members, burst("3"))...))
		pass(20 * time.Second)
		roots := r.slack.roots()
		if len(roots) != 2 || !strings.HasPrefix(title(roots[0].post.Message), "🟢 A broker's restart") {
			t.Fatalf("the thread is\n%s", r.slack.thread())
		}
		want := `200 alerts from 200 clusters I don't know
I can't look into them. cluster="job-1" fits no configured cluster. Add that cluster, or set labels.clusters: {"job-1": NAME}. I know kafka-prod.
KafkaDown (critical) · job-1
KafkaLag (warning) · job-199
KafkaLag (warning) · job-198
`
		if got := read(roots[1].post.Message); !strings.HasPrefix(got, want) || !strings.HasSuffix(got, "+190 more\n") {
			t.Errorf("the card is\n%s\nwant\n%s", got, want)
		}
		if n := len(r.oracle.requests()); n != 1 {
			t.Errorf("%d diagnoses, want that of the known cluster alone", n)
		}
		for i := range members {
			members[i] = members[i].over()
		}
		r.post(webhook(members...))
		pass(10 * time.Second)
		if got := r.slack.thread(); !strings.HasSuffix(got, "I don't know\n  Over\n") {
			t.Errorf("it never ends:\n%s", got)
		}
	})
}

// A cluster's name is easily misspelt. Once it is right, what still fires gets its
// diagnosis without waiting for Alertmanager to repeat it.
func TestClusterIsConfiguredLater(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.Clusters = []Cluster{{Name: "kafka-prd"}}
		r.start()
		r.post(webhook(burst("3"), on("kafka-old", "KafkaDown", "critical")))
		pass(10 * time.Second)
		r.wantThread("2 alerts from 2 clusters I don't know\n")
		r.stop()
		r.cfg.Clusters = []Cluster{{Name: "kafka-prod"}}
		r.start()
		pass(10 * time.Second)
		r.wantThread(`
			1 alert from a cluster I don't know
			🟢 A broker's restart — Nothing to do
			  Why I think so
		`)
		r.stop()
		r.post(webhook(on("kafka-old", "KafkaDown", "critical")))
		pass(10 * time.Second)
		r.cfg.Clusters = append(r.cfg.Clusters, Cluster{Name: "kafka-old"})
		r.start()
		defer r.stop()
		pass(10 * time.Second)
		if got := r.slack.thread(); !strings.HasPrefix(got, "Nothing left here\n") || len(r.slack.roots()) != 3 {
			t.Errorf("the thread is\n%s", got)
		}
	})
}

// Beyond the bound on new threads alerts are counted, each with its decision. Ten
// minutes later there is room again.
func TestTooManyThreads(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.MaxNewThreads = 3
		r.start()
		defer r.stop()
		var alerts []one
		for i := range 10 {
			alerts = append(alerts, on(fmt.Sprint("c", i), "KafkaLag", "warning"))
			r.post(webhook(alerts[i]))
		}
		pass(10 * time.Second)
		roots := r.slack.roots()
		if len(roots) != 4 {
			t.Fatalf("the thread is\n%s", r.slack.thread())
		}
		if got := read(roots[3].post.Message); !strings.HasPrefix(got, "7 more alerts from 7 clusters\nI open 3 threads in ten minutes at most") {
			t.Errorf("the card is\n%s", got)
		}
		if n := strings.Count(r.log.String(), `msg="alert decided"`); n != 10 {
			t.Errorf("%d decisions for 10 alerts", n)
		}
		if n := strings.Count(r.log.String(), "reason=too_many_threads"); n != 7 {
			t.Errorf("%d alerts are said to be too many, want 7", n)
		}
		r.post(webhook(alerts[9].over()))
		pass(10 * time.Minute)
		r.post(webhook(alerts[9].again()))
		pass(10 * time.Second)
		if n := len(r.slack.roots()); n != 5 {
			t.Errorf("%d roots: an alert that comes back gets no thread of its own", n)
		}
	})
}

// Warnings leave room for the critical alert that comes last.
func TestTheWorstGetsAThread(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.MaxNewThreads = 4
		r.start()
		defer r.stop()
		for i := range 6 {
			r.post(webhook(on(fmt.Sprint("c", i), "KafkaLag", "warning")))
		}
		r.post(webhook(on("c6", "KafkaDown", "critical")))
		pass(10 * time.Second)
		roots := r.slack.roots()
		own := slices.ContainsFunc(roots[:len(roots)-1], func(m *message) bool { return strings.Contains(text1(m), "KafkaDown") })
		if rest := text1(roots[len(roots)-1]); len(roots) != 5 || !own || !strings.Contains(rest, "3 more alerts") {
			t.Errorf("the thread is\n%s", r.slack.thread())
		}
	})
}

// What has been over for longest makes room; what fires does not.
func TestTooManyOpenIncidents(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.MaxOpenIncidents = 2
		r.start()
		defer r.stop()
		first := on("c0", "KafkaLag", "warning")
		r.post(webhook(first))
		r.post(webhook(on("c1", "KafkaLag", "warning")))
		pass(5 * time.Second)
		r.post(webhook(first.over()))
		r.post(webhook(on("c2", "KafkaLag", "warning")))
		r.post(webhook(on("c3", "KafkaLag", "warning")))
		pass(10 * time.Second)
		if got := r.slack.thread(); strings.Count(got, "A broker's restart") != 3 || !strings.Contains(got, "1 more alert from a cluster\n") {
			t.Errorf("the thread is\n%s", got)
		}
	})
}

// What strangers send does not fill the memory, and not the file either.
func TestLongAlertsAreKeptShort(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.start()
		defer r.stop()
		sent := 0
		for d := range 8 {
			var members []one
			for i := range 200 {
				a := on(fmt.Sprint("x", d, "-", i), "KafkaLag", "warning")
				a.note = strings.Repeat("n", 1000)
				for j := range 60 {
					a.labels[fmt.Sprint("l", j)] = strings.Repeat("v", 100)
				}
				members = append(members, a)
			}
			body := webhook(members...)
			sent += len(body)
			if code := r.post(body); code != http.StatusOK {
				t.Fatal(code)
			}
		}
		pass(10 * time.Second)
		kept := 0
		for _, st := range r.listOpen() {
			b, _ := json.Marshal(st)
			kept += len(b)
		}
		if kept > sent/10 {
			t.Errorf("%d kB of webhooks leave %d kB in memory", sent>>10, kept>>10)
		}
	})
}
