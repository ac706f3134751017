package collect

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

func TestHistoryIsWholeWhetherFollowedOrNot(t *testing.T) {
	for rate, followed := range map[int64]bool{0: true, 1: false, -1: false} {
		synctest.Test(t, func(t *testing.T) {
			f := newFake(t, 2)
			log := f.CreateOffsetsLog(1)
			w := f.watch(WatcherConfig{FollowRate: rate})
			time.Sleep(time.Second)
			log.Record("orders", time.Now(), 1, "a", "b")
			log.Commits("orders", time.Now(), time.Now(), 20)
			time.Sleep(time.Minute)
			_, leader, _ := cluster.FindOffsetsPartition(f.Topology(), "orders")
			if err := f.Server.MoveTopicPartition(cluster.OffsetsTopic, 0, 1-leader); err != nil {
				t.Fatal(err)
			}
			log.Record("orders", time.Now(), 2, "a")
			time.Sleep(5 * time.Minute)
			r := f.newReader(span{time.Now().Add(-10 * time.Minute), time.Now()}, RunnerConfig{Watcher: w})
			h := r.readHistories(f.Ctx(), []string{"orders"})["orders"]
			if !h.OK() || len(h.Commits) != 20 || !slices.Equal(generations(h.GroupHistory), []int32{1, 2}) {
				t.Errorf("rate %d: %+v", rate, h.GroupHistory)
			}
			if unfollowed := testutil.ToFloat64(w.follower.unfollowed); (r.bytes.Load() == 0) != followed || (unfollowed == 0) != followed {
				t.Errorf("rate %d: the question fetched %d bytes, %v partitions are unfollowed", rate, r.bytes.Load(), unfollowed)
			}
		})
	}
}

func TestCompactionLosesNothingSilently(t *testing.T) {
	for rate, followed := range map[int64]bool{0: true, -1: false} {
		synctest.Test(t, func(t *testing.T) {
			f := newFake(t, 1)
			log := f.CreateOffsetsLog(1)
			w := f.watch(WatcherConfig{FollowRate: rate})
			time.Sleep(time.Second)
			log.Record("orders", time.Now(), 1, "a", "b")
			time.Sleep(11 * time.Minute)
			log.Record("orders", time.Now(), 2, "a")
			log.Record("orders", time.Now(), 3, "a", "c")
			time.Sleep(time.Minute)
			log.Record("other", time.Now(), 1, "a") // the active segment isn't compacted
			f.Server.Compact()
			r := f.newReader(span{time.Now().Add(-10 * time.Minute), time.Now()}, RunnerConfig{Watcher: w})
			h := r.readHistories(f.Ctx(), []string{"orders"})["orders"]
			if got := generations(h.GroupHistory); followed && (!h.OK() || !slices.Equal(got, []int32{1, 2, 3})) {
				t.Errorf("followed: generations %v, %+v", got, h.Reading)
			}
			if !followed && (h.Status != diagnose.StatusPartial || !strings.Contains(h.Error, "compaction") || time.Since(h.CompleteFrom) > 2*time.Minute) {
				t.Errorf("on demand: complete from %v, %+v", h.CompleteFrom, h.Reading)
			}
		})
	}
}

// The commit that an earlier read saw last is not where the group stood minutes later:
// taken for that, it shows a backlog that has since been worked off.
func TestCommitsCompactedBetweenTwoReadsAreUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		log := f.CreateOffsetsLog(1)
		w := f.watch(WatcherConfig{FollowRate: -1})
		read := func() groupLog {
			r := f.newReader(span{time.Now().Add(-10 * time.Minute), time.Now()}, RunnerConfig{Watcher: w})
			return r.readHistories(f.Ctx(), []string{"orders"})["orders"]
		}
		log.Record("orders", time.Now().Add(-time.Hour), 1, "a", "b")
		log.Commits("orders", time.Now().Add(-10*time.Minute), time.Now(), 2)
		read()
		time.Sleep(5 * time.Minute)
		log.Commits("orders", time.Now().Add(-5*time.Minute), time.Now(), 40)
		f.Server.Compact()
		p := kafkatest.TP("t", 0)
		ends := &logEnds{at: time.Now(), end: map[diagnose.TopicPartition]int64{p: 50}}
		for range moments {
			ends.before = append(ends.before, map[diagnose.TopicPartition]cluster.Mark{p: {Offset: 30, At: time.Now()}})
		}
		x := diagnose.PartitionProgress{TopicPartition: p, End: 50, Committed: 38}
		ends.walk(&x, read())
		if want := []diagnose.Sample{{T: time.Now().Add(-10 * time.Minute), V: 0}}; len(x.Ends) != 2 || !slices.Equal(x.Commits, want) {
			t.Errorf("commits %v at the ends %v, want only the one that the first read saw", x.Commits, x.Ends)
		}
	})
}

func TestAbortedCommitsAreNoProgress(t *testing.T) {
	d, at := offsets.NewDecoder(), time.Unix(1e9, 0)
	d.FollowCommits()
	commit := func(ts transactions, record int64) {
		k, v := kmsg.OffsetCommitKey{Version: 1, Group: "g", Topic: "t"}, kmsg.OffsetCommitValue{Version: 3, Offset: record}
		ts.add(d, &readkafka.Record{Offset: record})
		d.Add(offsets.Record{Offset: record, At: at, Key: k.AppendTo(nil), Value: v.AppendTo(nil)})
	}
	earlier, later := transactions{}, transactions{}
	later.add(d, &readkafka.Record{Offset: 4, At: at, Control: true, Key: []byte{0, 0, 0, 0}})
	commit(earlier, 1)
	earlier.add(d, &readkafka.Record{Offset: 2, At: at, Control: true, Key: []byte{0, 0, 0, 1}})
	commit(earlier, 3)
	joinTransactions(d, earlier, later)
	for _, when := range []string{"read", "forgotten"} {
		if steps := d.Trail("g")[kafkatest.TP("t", 0)]; len(steps) != 1 || steps[0].Offset != 1 {
			t.Errorf("%s: %+v, want only the committed offset 1", when, steps)
		}
		d.Forget(at.Add(time.Hour))
	}
}

func TestAGroupQuestionListsNoGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(2, "t"))
		log := f.CreateOffsetsLog(2)
		for _, g := range []string{"orders", "neighbour"} {
			log.Record(g, time.Now(), 1, "a", "b")
			log.Record(g, time.Now(), 2, "a")
		}
		f.Member("orders", "t")
		f.WaitStable("orders", 1)
		f.Calls.Reset()
		e := f.runner(nil, nil).Collect(f.Ctx(), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
		if n := f.Calls.To(0, kmsg.ListGroups); n > 0 || !e.Groups[0].OK() || len(e.Departures.Losses) != 2 {
			t.Errorf("%d ListGroups requests, group %+v, departures %+v", n, e.Groups[0].Reading, e.Departures)
		}
	})
}

func TestMemberThatNoSampleListedMakesASuspect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		log := f.CreateOffsetsLog(1)
		w := f.watch(WatcherConfig{})
		time.Sleep(time.Second)
		w.mu.Lock()
		ring := &groupRing{id: "orders"}
		w.groups.rings["orders"] = ring
		w.mu.Unlock()
		wasUpset := func() bool {
			time.Sleep(15 * time.Second)
			w.mu.Lock()
			defer w.mu.Unlock()
			return !ring.upset.IsZero()
		}
		log.Record("orders", time.Now(), 1, "a")
		log.Record("orders", time.Now(), 2, "a", "b")
		if wasUpset() {
			t.Error("a new member is a loss")
		}
		log.Record("orders", time.Now(), 3, "a")
		if !wasUpset() {
			t.Error("the dropped member went unnoticed")
		}
	})
}

func TestEveryReplacedMemberIDIsADrop(t *testing.T) {
	at := time.Date(2026, 12, 18, 11, 40, 0, 0, time.UTC)
	type members = []diagnose.RecordMember
	static, dynamic := diagnose.RecordMember{ID: "a-1", InstanceID: "a"}, diagnose.RecordMember{ID: "b-1"}
	for name, tc := range map[string]struct {
		next members
		want time.Time
	}{
		"the static member has a new id":  {members{{ID: "a-2", InstanceID: "a"}, dynamic}, at},
		"nobody changed":                  {members{static, dynamic}, time.Time{}},
		"the static member is gone":       {members{dynamic}, at},
		"the dynamic member has a new id": {members{static, {ID: "b-2"}}, at},
	} {
		records := []diagnose.GroupRecord{{At: at.Add(-time.Hour), Members: members{static, dynamic}}, {At: at, Members: tc.next}, {At: at.Add(time.Minute), Members: tc.next}}
		if got := findLastDrop(records); !got.Equal(tc.want) {
			t.Errorf("%s: last drop at %v, want %v", name, got, tc.want)
		}
	}
}
