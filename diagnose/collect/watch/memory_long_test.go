//go:build long

package watch

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// Storms must not eat the memory: 2,000 groups that change at every round.
func TestWatcherMemoryInAStorm(t *testing.T) {
	sample.NeedsAll(t)
	w := newIdleWatcher(t, Config{})
	now := time.Unix(100000, 0).UTC()
	w.cfg.Now = func() time.Time { return now }
	before := heapMB()
	for round := range 70 {
		s := &sweep.Sweep{At: now, Topology: &cluster.Topology{At: now}, Brokers: []sweep.Coordinator{{ID: 1, List: readkafka.ReadingOK("x", now)}}, Groups: map[string]*sweep.Group{}}
		for i := range 2000 {
			g := &sweep.Group{Listing: sweep.Listing{ID: fmt.Sprintf("group-%d", i), Coordinator: 1}, Reading: readkafka.ReadingOK("x", now), LagReading: readkafka.ReadingOK("x", now)}
			g.Snapshot = diagnose.GroupSnapshot{At: now, Until: now, State: "Stable", Epoch: -1}
			for m := range 5 {
				g.Snapshot.Members = append(g.Snapshot.Members, diagnose.Member{
					ID: fmt.Sprintf("consumer-group-%d-%d-%08d-0000-0000-000000000000", i, m, round), ClientID: "consumer-1", Host: "/10.1.2.3",
					Partitions: []diagnose.TopicPartition{kafkatest.TP("topic", int32(m))},
				})
			}
			s.Groups[g.ID] = g
		}
		w.applySweep(s)
		now = now.Add(10 * time.Second)
	}
	if n := w.groups.countEntries(); n > maxEntries {
		t.Errorf("%d member slots, want at most %d", n, maxEntries)
	}
	if len(w.groups.losses) > 2*maxLosses {
		t.Errorf("%d losses, want at most %d", len(w.groups.losses), 2*maxLosses)
	}
	if r := w.groups.reading(now); r.Status != diagnose.StatusPartial || !strings.Contains(r.Error, "memory reaches back") {
		t.Errorf("reading %+v", r)
	}
	if held := heapMB() - before; held > 44 {
		t.Errorf("the memory holds %d MB after the storm", held)
	}
	runtime.KeepAlive(w)
}

// A cluster of 20,000 groups, each with one member and 12 partitions that move all the time.
func TestWatcherRemembers20000Groups(t *testing.T) {
	sample.NeedsAll(t)
	const groups, partitions, samples = 20_000, 12, 30
	reg := prometheus.NewRegistry()
	w, err := New(Config{Interval: 2 * time.Minute, Registerer: reg}, Readers{}, kafkatest.Quiet())
	if err != nil {
		t.Fatal(err)
	}
	now := time.Unix(100000, 0).UTC()
	w.cfg.Now = func() time.Time { return now }
	ids, all := make([]string, groups), make([]diagnose.TopicPartition, partitions)
	for i := range ids {
		ids[i] = fmt.Sprintf("group-%d", i)
	}
	for p := range all {
		all[p] = kafkatest.TP("topic", int32(p))
	}
	before := heapMB()
	for sample := range int64(samples) {
		s := &sweep.Sweep{At: now, Topology: &cluster.Topology{At: now}, Brokers: []sweep.Coordinator{{ID: 1, List: readkafka.ReadingOK("x", now)}}, Groups: make(map[string]*sweep.Group, groups)}
		commits := make([]sweep.Commit, partitions)
		for p := range commits {
			commits[p] = sweep.Commit{TopicPartition: all[p], Offset: 1000 * sample, End: 1000*sample + 6}
		}
		for _, id := range ids {
			s.Groups[id] = &sweep.Group{
				Listing: sweep.Listing{ID: id, Coordinator: 1}, Reading: readkafka.ReadingOK("x", now), LagReading: readkafka.ReadingOK("x", now), Commits: commits,
				Lag:      diagnose.LagPoint{At: now, EndTotal: 12*1000*sample + 72, CommittedTotal: 12 * 1000 * sample, Total: 72},
				Snapshot: diagnose.GroupSnapshot{At: now, Until: now, State: "Stable", Epoch: -1, Members: []diagnose.Member{{ID: id, Partitions: all}}},
			}
		}
		if sample == samples-1 {
			s.Groups[ids[groups-1]].Snapshot.Members = nil
		}
		w.applySweep(s)
		now = now.Add(2 * time.Minute)
	}
	if held := heapMB() - before; held > 66 {
		t.Errorf("the memory holds %d MB", held)
	}
	if m := w.Memory(time.Hour, now); !m.OK() || len(m.Losses) != 1 {
		t.Errorf("%+v, %d losses", m.Reading, len(m.Losses))
	}
	if g, _ := w.RecallGroup(ids[6], time.Time{}, now); len(g.Lag) != samples || g.Lag[samples-1].Total != 72 || g.Lag[samples-1].EndTotal != 12*29_006 || g.Lag[0].At != now.Add(-time.Hour) {
		t.Errorf("lag %+v", g.Lag)
	}
	if n, err := testutil.GatherAndCount(reg, lostMetric); err != nil || n != maxZeroSeries+1 {
		t.Errorf("%d series of lost members, %v; want those of the first %d groups and of the one that lost somebody", n, err, maxZeroSeries)
	}
}
