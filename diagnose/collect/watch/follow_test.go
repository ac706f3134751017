package watch

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

func TestHistoryIsWholeWhetherFollowedOrNot(t *testing.T) {
	for rate, followed := range map[int64]bool{0: true, 1: false, -1: false} {
		synctest.Test(t, func(t *testing.T) {
			f := newFake(t, 2)
			log := f.CreateOffsetsLog(1)
			reg := prometheus.NewRegistry()
			w := f.watch(Config{FollowRate: rate, Registerer: reg})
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
			h, fetched := f.readHistory(w, "orders")
			if !h.OK() || len(h.Commits) != 20 || !slices.Equal(kafkatest.Generations(h.GroupHistory), []int32{1, 2}) {
				t.Errorf("rate %d: %+v", rate, h.GroupHistory)
			}
			if unfollowed := readGauge(t, reg, "kafka_oncall_history_unfollowed_partitions"); (fetched == 0) != followed || (unfollowed == 0) != followed {
				t.Errorf("rate %d: the question fetched %d bytes, %v partitions are unfollowed", rate, fetched, unfollowed)
			}
		})
	}
}

func TestCompactionLosesNothingSilently(t *testing.T) {
	for rate, followed := range map[int64]bool{0: true, -1: false} {
		synctest.Test(t, func(t *testing.T) {
			f := newFake(t, 1)
			log := f.CreateOffsetsLog(1)
			w := f.watch(Config{FollowRate: rate})
			time.Sleep(time.Second)
			log.Record("orders", time.Now(), 1, "a", "b")
			time.Sleep(11 * time.Minute)
			log.Record("orders", time.Now(), 2, "a")
			log.Record("orders", time.Now(), 3, "a", "c")
			time.Sleep(time.Minute)
			log.Record("other", time.Now(), 1, "a") // the active segment isn't compacted
			f.Server.Compact()
			h, _ := f.readHistory(w, "orders")
			if got := kafkatest.Generations(h.GroupHistory); followed && (!h.OK() || !slices.Equal(got, []int32{1, 2, 3})) {
				t.Errorf("followed: generations %v, %+v", got, h.Reading)
			}
			if !followed && (h.Status != diagnose.StatusPartial || !strings.Contains(h.Error, "compaction") || time.Since(h.CompleteFrom) > 2*time.Minute) {
				t.Errorf("on demand: complete from %v, %+v", h.CompleteFrom, h.Reading)
			}
		})
	}
}

func TestMemberThatNoSampleListedMakesASuspect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		log := f.CreateOffsetsLog(1)
		w := f.watch(Config{})
		time.Sleep(time.Second)
		w.mu.Lock()
		ring := &watchedGroup{id: "orders"}
		w.groups.byID["orders"] = ring
		w.mu.Unlock()
		wasUpset := func() bool {
			time.Sleep(15 * time.Second)
			w.mu.Lock()
			defer w.mu.Unlock()
			return !ring.disruptedAt.IsZero()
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

// readHistory reads a group's last ten minutes as a diagnosis does, and says how many bytes that took.
func (f *fakeKafka) readHistory(w *Watcher, group string) (log offsetstopic.Log, fetched int64) {
	now := source.Clock(nil)
	r := f.k.Offsets.NewReader(offsetstopic.ReaderConfig{
		Topology: f.Topology(),
		Window:   offsetstopic.Span{From: now().Add(-10 * time.Minute), To: now()},
		MaxBytes: 1e9,
		Progress: func(bytes int64) { fetched = bytes },
		Now:      now,
	})
	w.follower.Share(r, w.RecallSighting)

	log = r.ReadGroups(f.Ctx(), []string{group})[group]
	return log, fetched
}
