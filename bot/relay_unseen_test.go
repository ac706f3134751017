package bot

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// loseGroups makes the watcher report ten groups, of which these are unseen.
func (r *rig) loseGroups(gaps ...coverage.Gap) {
	r.oracle.change(func(o *oracle) {
		o.reports = func() []Report {
			c := coverage.Cluster{At: time.Now(), Groups: coverage.Census{Judged: 10 - len(gaps), Ignored: 2, Unseen: gaps}, Brokers: coverage.Census{Judged: 3}}
			return []Report{{Cluster: "kafka-prod", Complete: true, Coverage: c}}
		}
	})
}

func lostOrders() coverage.Gap {
	return coverage.Gap{Name: "orders", Reason: coverage.Timeout, Since: time.Now().Add(-coverage.LostAfter)}
}

func (r *rig) wantOnlyCard(words ...string) {
	r.t.Helper()
	roots := r.slack.roots()
	if len(roots) != 1 {
		r.t.Fatalf("want one card:\n%s", r.slack.thread())
	}
	for _, w := range words {
		if card := read(roots[0].post.Message); !strings.Contains(card, w) {
			r.t.Fatalf("the card lacks %q:\n%s", w, card)
		}
	}
}

func TestStatusAndReadinessTellWhatIsUnseen(t *testing.T) {
	in(t, func(t *testing.T) {
		r, _ := newWatched(t)
		r.loseGroups()
		r.start()
		defer r.stop()
		pass(time.Minute)
		if code, text := get(r, "/-/ready"); code != http.StatusOK || text != "ready\n" {
			t.Errorf("with all in view /-/ready is %d %q", code, text)
		}
		r.loseGroups(lostOrders())
		r.command("c1", "status")
		pass(2 * time.Second)
		const want = "cluster kafka-prod: groups: 9 monitored, 2 ignored, 1 not visible (1: no answer in time); brokers: 3 monitored, 0 not visible"
		if code, text := get(r, "/-/ready"); code != http.StatusOK || text != "ready\nunseen: "+want+"\n" {
			t.Errorf("/-/ready is %d %q", code, text)
		}
		r.slack.set(func(s *tinySlack) {
			if got := read(s.answers[0].message); !strings.Contains(got, want) {
				t.Errorf("status is %s", got)
			}
		})
	})
}

func TestPauseOfTheProcessLosesNoGroup(t *testing.T) {
	in(t, func(t *testing.T) {
		r, _ := newWatched(t)
		r.loseGroups(lostOrders()) // so it looks until the first round after the pause
		r.start()
		defer r.stop()
		pass(15 * time.Second)
		r.loseGroups()
		pass(time.Minute)
		r.wantThread("")
	})
}

// Neither an Alertmanager that doesn't know it ends the card, nor a new process that doesn't know the groups.
func TestCardOfLostGroupsLastsUntilTheyAreSeen(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r, _ := newWatched(t)
		r.asker = &silenceList{}
		r.loseGroups(lostOrders())
		r.start()
		pass(time.Minute)
		rule := one{name: card.UnseenAlert, starts: time.Now()}
		r.post(webhook(rule))
		pass(time.Minute)
		r.post(webhook(rule.over()))
		pass(25 * time.Minute) // Alertmanager is asked twice
		r.wantOnlyCard("I can't see 1 of 10 groups in kafka-prod", "Group orders, since", "no answer in time", "CPU")
		t.Log(read(r.slack.roots()[0].post.Message), r.slack.thread())

		kill(r)
		r.loseGroups(coverage.Gap{Name: "orders", Reason: coverage.Timeout})
		r.start()
		defer r.stop()
		pass(10 * time.Minute)
		r.wantOnlyCard("I can't see 1 of 10 groups")
		r.loseGroups()
		pass(10 * time.Second)
		r.wantOnlyCard("🟢", "no longer miss")
		t.Log(read(r.slack.roots()[0].post.Message), r.slack.thread())
		if len(r.mentioned())+len(r.oracle.requests()) > 0 {
			t.Errorf("mentioned %v, and diagnosed %v", r.mentioned(), r.oracle.requests())
		}
	})
}

func TestCardOfLostGroupsNamesTheSilentBroker(t *testing.T) {
	in(t, func(t *testing.T) {
		r, _ := newWatched(t)
		groups := coverage.Census{Judged: 9, Unseen: []coverage.Gap{lostOrders()}}
		brokers := coverage.Census{Judged: 2, Unseen: []coverage.Gap{{Name: "2", Reason: coverage.Timeout}}}
		r.oracle.change(func(o *oracle) {
			o.reports = func() []Report {
				return []Report{{Cluster: "kafka-prod", Complete: true, Coverage: coverage.Cluster{At: time.Now(), Groups: groups, Brokers: brokers}}}
			}
		})
		r.start()
		defer r.stop()
		pass(time.Minute)
		r.wantOnlyCard("I can't see 1 of 10 groups", "I get no answer from broker 2")
	})
}
