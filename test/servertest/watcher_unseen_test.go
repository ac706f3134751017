package servertest_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func TestStatusAndReadinessTellWhatIsUnseen(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r, _ := bottest.NewWatched(t)
		r.LoseGroups()
		r.Start()
		defer r.Stop()
		bottest.Pass(time.Minute)
		if code, text := r.Get("/-/ready"); code != http.StatusOK || text != "ready\n" {
			t.Errorf("with all in view /-/ready is %d %q", code, text)
		}
		r.LoseGroups(bottest.LostOrders())
		r.Command("c1", "status")
		bottest.Pass(2 * time.Second)
		const want = "cluster kafka-prod: groups: 9 monitored, 2 ignored, 1 not visible (1: no answer in time); brokers: 3 monitored, 0 not visible"
		if code, text := r.Get("/-/ready"); code != http.StatusOK || text != "ready\nunseen: "+want+"\n" {
			t.Errorf("/-/ready is %d %q", code, text)
		}
		r.Slack.Set(func(s *bottest.TinySlack) {
			if got := bottest.ReadMessage(s.Answers[0].Message); !strings.Contains(got, want) {
				t.Errorf("status is %s", got)
			}
		})
	})
}

func TestPauseOfTheProcessLosesNoGroup(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r, _ := bottest.NewWatched(t)
		r.LoseGroups(bottest.LostOrders()) // so it looks until the first round after the pause
		r.Start()
		defer r.Stop()
		bottest.Pass(15 * time.Second)
		r.LoseGroups()
		bottest.Pass(time.Minute)
		r.WantThread("")
	})
}

func TestCardOfLostGroupsNamesTheSilentBroker(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r, _ := bottest.NewWatched(t)
		groups := diagnose.Census{Judged: 9, Unseen: []diagnose.CoverageGap{bottest.LostOrders()}}
		brokers := diagnose.Census{Judged: 2, Unseen: []diagnose.CoverageGap{{Name: "2", Reason: diagnose.GapTimeout}}}
		r.Oracle.Change(func(o *bottest.Oracle) {
			o.Watcher = func() []watcher.Report {
				return []watcher.Report{{Cluster: "kafka-prod", Complete: true, Coverage: diagnose.Coverage{At: time.Now(), Groups: groups, Brokers: brokers}}}
			}
		})
		r.Start()
		defer r.Stop()
		bottest.Pass(time.Minute)
		r.WantOnlyCard("I can't see 1 of 10 groups", "I get no answer from broker 2")
	})
}
