package watch

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestEpisodesOfAWatcher(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(4, "t"))
		f.Produce("t", 4, 10)
		f.Commit("orders", "t", 4, 3)
		f.Member("orders", "t", kgo.DisableAutoCommit())
		f.WaitStable("orders", 1)
		victim := f.Member("orders", "t", kgo.ClientID("victim"), kgo.DisableAutoCommit())
		f.WaitStable("orders", 2)
		w := f.watch(Config{})
		time.Sleep(2 * time.Minute)
		if got := w.TakeEpisodes(); len(got) != 0 {
			t.Errorf("before anything has happened: %+v", got)
		}
		dead := time.Now()
		victim.Close()
		time.Sleep(2 * time.Minute)
		got := w.TakeEpisodes()
		if len(got) != 1 {
			t.Fatalf("after a loss: %+v", got)
		}
		s := got[0]
		if s.Cluster != "c1" || s.Group != "orders" || s.Rebalances != 1 || s.Losses != 1 || s.Lost[0].Client != "victim" || s.Lost[0].Host == "" || s.Still != nil ||
			s.From.Before(dead) || s.To.Sub(dead) > 70*time.Second {
			t.Errorf("after a loss at %s: %+v", dead, s)
		}
		if again := w.TakeEpisodes(); len(again) != 0 {
			t.Errorf("handed over twice: %+v", again)
		}
		time.Sleep(4 * time.Minute) // nothing was committed for 8 minutes
		got = w.TakeEpisodes()
		if len(got) != 1 || got[0].Still == nil || got[0].Still.Topic != "t" || got[0].Still.Lasted() < 6*time.Minute || got[0].Rebalances != 0 {
			t.Errorf("while it stands still: %+v", got)
		}
	})
}

func TestRebalancesBetweenTwoSamples(t *testing.T) {
	sample := func(state string, epoch int32, ms ...diagnose.Member) diagnose.GroupSnapshot {
		return diagnose.GroupSnapshot{State: state, Epoch: epoch, Members: ms}
	}
	m := func(id, instance string, parts ...int32) diagnose.Member {
		out := diagnose.Member{ID: id, InstanceID: instance}
		for _, p := range parts {
			out.Partitions = append(out.Partitions, diagnose.TopicPartition{Topic: "t", Partition: p})
		}
		return out
	}
	for _, tc := range []struct {
		name     string
		was, now diagnose.GroupSnapshot
		want     int
	}{
		{"seen in the middle", sample("Stable", -1, m("a", "", 1)), sample("PreparingRebalance", -1, m("a", "")), 1},
		{"the same one goes on", sample("PreparingRebalance", -1, m("a", "")), sample("CompletingRebalance", -1, m("a", "")), 0},
		{"and ends", sample("CompletingRebalance", -1, m("a", "")), sample("Stable", -1, m("a", "", 1)), 0},
		{"over before anybody looked", sample("Stable", -1, m("a", "", 1, 2)), sample("Stable", -1, m("a", "", 1), m("b", "", 2)), 1},
		{"a static member restarts", sample("Stable", -1, m("a", "i", 1)), sample("Stable", -1, m("b", "i", 1)), 0},
		{"the first comes", sample("Empty", -1), sample("Stable", -1, m("a", "", 1)), 1},
		{"the last goes", sample("Stable", -1, m("a", "", 1)), sample("Empty", -1), 0},
		{"the group counts", sample("Stable", 4, m("a", "", 1)), sample("Stable", 7, m("a", "", 1)), 3},
		{"and is gone", sample("Stable", 4, m("a", "", 1)), sample("Dead", -1), 0},
	} {
		if got := countRebalances(tc.was, tc.now); got != tc.want {
			t.Errorf("%s: %d, want %d", tc.name, got, tc.want)
		}
	}
}
