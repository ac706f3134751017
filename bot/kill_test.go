package bot_test

import (
	"context"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// kill ends the server without letting anything finish: what it was doing is
// cancelled, nothing more is written.
func kill(r *bottest.Rig) {
	bot.EnvOf(r.Server).Loops.Cancel()
	ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond)
	defer cancel()
	_ = r.Server.Stop(ctx)
}

// A killed process answers after its restart.
func TestCommandSurvivesAKill(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.After(5*time.Second, diagnose.Quiet, diagnose.Confirmed)
		r.Start()
		r.Command("c1", "broker 3")
		bottest.Pass(2 * time.Second)
		kill(r)
		r.Start()
		defer r.Stop()
		bottest.Pass(7 * time.Second)
		r.WantAnswers("url-c1: I'm looking into broker 3.\nurl-c1: 🟢 No problem found — Nothing to do\n")
	})
}

func partitionsAdded(before, after string, from, to time.Time) diagnose.Change {
	return diagnose.Change{
		Aspect: diagnose.AspectTopics, Of: changelog.Topic("orders"), Kind: diagnose.ChangePartitions, Before: before, After: after, From: from, To: to,
	}
}

func wantChanges(t *testing.T, s *bot.Server, want ...diagnose.Change) {
	t.Helper()
	got, err := bot.ChangeLogsOf(s).Search(t.Context(), diagnose.Target{Cluster: "kafka-prod"}, time.Time{}, time.Time{})
	if err != nil || !reflect.DeepEqual(got.List, want) {
		t.Errorf("the changes are %+v (%v), want %+v", got.List, err, want)
	}
}

func TestTheChangeLogGoesOnAfterATakeover(t *testing.T) {
	for _, crashes := range []bool{false, true} {
		bottest.InFakeTime(t, func(t *testing.T) {
			r := bottest.NewRig(t)
			first, second := bottest.NewChronicler(r.Oracle), bottest.NewChronicler(r.Oracle)
			r.StartWith(first)
			began := first.ReadTopics(map[string]int{"orders": 3, "payments": 1})
			second.ReadTopics(map[string]int{"orders": 3}) // it stands by
			bottest.Pass(time.Minute)
			saved := first.ReadTopics(map[string]int{"orders": 4, "payments": 1})
			want := []diagnose.Change{partitionsAdded("3", "4", began, saved)}
			wantChanges(t, r.Server, want...)
			bottest.Pass(memory.ChangeLogEvery + 10*time.Second)
			last := first.ReadTopics(map[string]int{"orders": 5, "payments": 1})
			if crashes {
				kill(r)
			} else {
				r.Stop()
			}
			bottest.Pass(10 * time.Minute)

			r.StartWith(second)
			defer r.Stop()
			found := second.ReadTopics(map[string]int{"orders": 6, "payments": 1})
			if crashes { // the last reading was lost with its change
				want = append(want, partitionsAdded("4", "6", saved, found))
			} else {
				want = append(want, partitionsAdded("4", "5", saved, last), partitionsAdded("5", "6", last, found))
			}
			wantChanges(t, r.Server, want...)
			bottest.Pass(2 * memory.ChangeLogEvery)
			second.ReadTopics(map[string]int{"orders": 6, "payments": 1})
			wantChanges(t, r.Server, want...)
			if first.ChangeLog.IsOpen() || second.ChangeLog.HasUnsaved() {
				t.Errorf("crash %t: the first still takes readings, or the second hasn't saved", crashes)
			}
		})
	}
}

// restart is what a new process knows: its watch begins now.
func restart(w *bottest.Ward) {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	w.Began = time.Now()
}

// Whenever the process dies, the next one finds the same trouble again.
func TestReportedTroubleOutlivesAKill(t *testing.T) {
	sample.SkipLong(t)
	for _, after := range []time.Duration{0, worker.WatchEvery, worker.WatchEvery + time.Second, 5 * time.Minute} {
		t.Run(after.String(), func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r, w := bottest.NewWatched(t)
				r.Start()
				bottest.Pass(time.Minute)
				w.Stop("orders", diagnose.StuckPartition, 30*time.Second)
				time.Sleep(after)
				kill(r)
				restart(w)
				r.Start()
				defer r.Stop()
				bottest.Pass(5 * time.Minute)
				r.WantThread(bottest.StoppedThread)
			})
		})
	}
}

func TestEarlierTroubleIsOneMessageWithoutAMention(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		for _, group := range []string{"old-a", "old-b", "old-c"} {
			w.Stop(group, diagnose.GroupWithoutMembers, 5*time.Hour)
		}
		r.Start()
		bottest.Pass(time.Minute)
		r.WantThread("Unhealthy before I started: 3 problems\n")
		kill(r)
		restart(w)
		r.Start()
		defer r.Stop()
		w.Mend("old-b")
		bottest.Pass(5 * time.Minute)
		r.WantThread("Unhealthy before I started: 2 problems\n")
		if got := bottest.ReadMessage(r.Slack.Cards()[0].Post.Message); !strings.Contains(got, "old-a") || strings.Contains(got, "old-b") || len(r.Mentioned()) > 0 {
			t.Errorf("mentioned %v with\n%s", r.Mentioned(), got)
		}
	})
}

// Neither an Alertmanager that doesn't know it ends the card, nor a new process that doesn't know the groups.
func TestCardOfLostGroupsLastsUntilTheyAreSeen(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r, _ := bottest.NewWatched(t)
		r.Asker = &bottest.SilenceList{}
		r.LoseGroups(bottest.LostOrders())
		r.Start()
		bottest.Pass(time.Minute)
		rule := bottest.Alert{Name: card.UnseenAlert, Starts: time.Now()}
		r.Post(bottest.Webhook(rule))
		bottest.Pass(time.Minute)
		r.Post(bottest.Webhook(rule.Over()))
		bottest.Pass(25 * time.Minute) // Alertmanager is asked twice
		r.WantOnlyCard("I can't see 1 of 10 groups in kafka-prod", "Group orders, since", "no answer in time", "CPU")
		t.Log(bottest.ReadMessage(r.Slack.Cards()[0].Post.Message), r.Slack.Thread())

		kill(r)
		r.LoseGroups(diagnose.CoverageGap{Name: "orders", Reason: diagnose.GapTimeout})
		r.Start()
		defer r.Stop()
		bottest.Pass(10 * time.Minute)
		r.WantOnlyCard("I can't see 1 of 10 groups")
		r.LoseGroups()
		bottest.Pass(10 * time.Second)
		r.WantOnlyCard("🟢", "no longer miss")
		t.Log(bottest.ReadMessage(r.Slack.Cards()[0].Post.Message), r.Slack.Thread())
		if len(r.Mentioned())+len(r.Oracle.Requests()) > 0 {
			t.Errorf("mentioned %v, and diagnosed %v", r.Mentioned(), r.Oracle.Requests())
		}
	})
}
