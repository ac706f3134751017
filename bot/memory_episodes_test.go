package bot

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// lose has the group lose a member now, and rebalance.
func (o *oracle) lose(group, host string) {
	now := time.Now().UTC()
	e := ledger.Of([]diagnose.Loss{{Host: "/" + host, ClientID: "pay-a", By: now}}, nil)
	e.Rebalances = 2
	o.mu.Lock()
	defer o.mu.Unlock()
	o.episodes = append(o.episodes, ledger.Episode{Cluster: "kafka-prod", Group: group, Broker: 2, From: now, To: now, Events: e})
}

// Each night at ten past two the same consumer is lost. The third time the thread says so,
// although the bot was restarted every day.
func TestTheSameConsumerEachNight(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.set(diagnose.SessionTimeout, diagnose.Likely)
		pass(2*time.Hour + 10*time.Minute)
		const said = "that only 10.2.7.31 (pay-a) left the group"
		for night := range 3 {
			r.start()
			if strings.Contains(r.slack.thread(), said) {
				t.Fatalf("said before night %d:\n%s", night+1, r.slack.thread())
			}
			r.oracle.lose("orders", "10.2.7.31")
			r.oracle.lose("other", "10.2.7.32")
			a := one{name: "KafkaGroupMemberLost", labels: map[string]string{"group": "orders"}, starts: time.Now()}
			r.post(webhook(a))
			pass(20 * time.Minute)
			r.post(webhook(a.over()))
			pass(10 * time.Minute)
			if night == 2 {
				break
			}
			r.stop()
			pass(23*time.Hour + 30*time.Minute)
		}
		defer r.stop()
		want := "Third time in 7 days " + said + ", always between 2000-01-03T02:00:00Z and 2000-01-03T03:00:00Z.\n"
		if got := r.slack.thread(); strings.Count(got, want) != 1 || strings.Count(got, "The same happened") != 1 {
			t.Errorf("the thread doesn't say once: %s\n%s", want, got)
		}

		r.command("c1", "history group orders")
		pass(time.Second)
		m := r.slack.answers[0].message
		if got := m.Summary.String(); !strings.HasPrefix(got, "Third time in 7 days") {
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

// A group that never settles doesn't fill the disk, and keeps its oldest days.
func TestARestlessGroupIsSummedUp(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.open() // its loops would look at each second of a week
		defer r.stop()
		for n := range 7 * 24 * 3 {
			r.oracle.lose("orders", "10.2.7.31")
			if err := EpisodesOf(r.server).Flush(t.Context()); err != nil {
				t.Fatal(err)
			}
			if n%3 == 0 {
				if err := EpisodesOf(r.server).Condense(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(20 * time.Minute)
		}
		got, err := past.Episodes(t.Context(), EnvOf(r.server).Store, store.EpisodeQuery{Cluster: "kafka-prod"})
		if err != nil {
			t.Fatal(err)
		}
		rebalances := 0
		for _, x := range got {
			rebalances += x.Rebalances
		}
		if len(got) > ledger.MostOfGroup+3 || rebalances != 2*7*24*3 || got[len(got)-1].From.Format("02 15:04") != "01 00:00" {
			t.Errorf("%d episodes with %d rebalances since %s", len(got), rebalances, got[len(got)-1].From)
		}
	})
}
