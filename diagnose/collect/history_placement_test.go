package collect

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// Wherever a cluster keeps a group's records, a healthy group is not Act now. A hung one is, if
// the bot knows the place or has watched it.
func TestGroupsAreJudgedWhereverTheirRecordsAre(t *testing.T) {
	sample.SkipLong(t)
	for _, x := range []struct {
		name, clusterID string
		place           func(group string) int32
		found           bool
	}{
		{"Apache Kafka", "apache", func(g string) int32 { return offsets.Partition(g, 6) }, true},
		{"Redpanda", "redpanda.1", func(g string) int32 { return placeOnRedpanda(g, 6) }, true},
		{"an unknown hash", "other", func(g string) int32 { return (offsets.Partition(g, 6) + 1) % 6 }, false},
	} {
		if testing.Short() && x.name != "Redpanda" {
			continue
		}
		t.Run(x.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tr := newTraffic(t, kfake.ClusterID(x.clusterID))
				tr.place = x.place
				healthy, hung := tr.start("billing"), tr.start("shipping")
				w := tr.watch(WatcherConfig{})
				tr.run(3 * time.Minute)
				hung.hung = true
				tr.run(5 * time.Minute)
				for _, w := range []*Watcher{nil, w} {
					r := tr.runner(nil, w)
					e := tr.collect(r, diagnose.Request{Target: diagnose.Target{Group: healthy.group}})
					if g := e.Groups[0]; g.History.CompleteFrom.IsZero() == x.found || g.Progress.Since.IsZero() == x.found {
						t.Errorf("watched %v: history %+v, commits known since %v", w != nil, g.History.Reading, g.Progress.Since)
					}
					if f := tr.diagnose(r, healthy.group).Primary(); f.Urgency.Exceeds(diagnose.UrgencyUnknown) {
						t.Errorf("watched %v: the healthy group is %s: %s", w != nil, f.Urgency, f.Headline)
					}
					want := diagnose.ActNow
					if !x.found && w == nil {
						want = diagnose.UrgencyUnknown
					}
					if f := tr.diagnose(r, hung.group).Primary(); f.Urgency != want {
						t.Errorf("watched %v: the hung group is %s, want %s: %s", w != nil, f.Urgency, want, f.Headline)
					}
				}
			})
		})
	}
}

func TestWhenNoCommitProvesThatThereWasNone(t *testing.T) {
	const parts = 4
	ago := func(d time.Duration) time.Time { return time.Now().Add(-d) }
	// neighbours fills the group's partition with more than one read takes, of groups that belong there or not.
	neighbours := func(belong bool) func(*kafkatest.OffsetsLog) {
		return func(l *kafkatest.OffsetsLog) {
			n := 0
			l.Commits("orders", ago(3*time.Hour), ago(3*time.Hour), 1)
			for _, id := range kafkatest.GroupNames(100) {
				if (offsets.Partition(id, parts) == offsets.Partition("orders", parts)) != belong || n == 20 {
					continue
				}
				n++
				for range 50 {
					l.Write("orders", ago(time.Minute), append([]byte{0, 2, 0, byte(len(id))}, id...), nil)
				}
			}
		}
	}
	for _, x := range []struct {
		name     string
		write    func(*kafkatest.OffsetsLog)
		unproven bool
	}{
		{"its membership is there", func(l *kafkatest.OffsetsLog) { l.Record("orders", ago(time.Hour), 3, "a") }, false},
		{"the whole log lacks it", func(*kafkatest.OffsetsLog) {}, true},
		{"commits can't be decoded", func(l *kafkatest.OffsetsLog) {
			l.Record("orders", ago(time.Hour), 3, "a")
			l.Write("orders", ago(time.Minute), []byte("\x00\x01\x00\x06orders\x00\x01t\x00\x00\x00\x00"), []byte{0, 3, 1})
		}, true},
		{"read in part, among groups of the same hash", neighbours(true), false},
		{"read in part, among groups of another hash", neighbours(false), true},
	} {
		t.Run(x.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, 1)
				x.write(f.CreateOffsetsLog(parts))
				h := f.newReader(span{ago(10 * time.Minute), time.Now()}, RunnerConfig{HistoryBytes: 1}).readHistories(f.Ctx(), []string{"orders"})["orders"]
				if h.unproven != x.unproven || len(h.trail) > 0 {
					t.Errorf("unproven %v, commits %v, reading %+v", h.unproven, h.trail, h.Reading)
				}
			})
		})
	}
}

// The broker that the hash names isn't the coordinator, and the one that is doesn't answer.
func TestGroupOfASilentCoordinatorIsNotDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newTraffic(t)
		i := slices.IndexFunc(kafkatest.GroupNames(100), func(id string) bool { return tr.Server.CoordinatorFor(id) == 2 && tr.place(id)%trafficBrokers != 2 })
		a := tr.start(kafkatest.GroupNames(100)[i])
		tr.SetRoute(2, kafkatest.RouteRefuses)
		e := tr.collect(tr.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: a.group}})
		if !e.TargetReading.OK() || e.Groups[0].Usable() {
			t.Errorf("target %+v, group %+v", e.TargetReading, e.Groups[0].Reading)
		}
	})
}

func TestScanOfUndecodedRecordsIsPartial(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		f.CreateOffsetsLog(2).Write("orders", time.Now(), []byte("\x00\x02\x00\x06orders"), []byte{0, 3, 1})
		if s := f.scan(span{time.Now().Add(-time.Minute), time.Now()}); s.reading.Status != diagnose.StatusPartial {
			t.Errorf("%+v", s.reading)
		}
	})
}

func placeOnRedpanda(group string, partitions int) int32 {
	topo := &cluster.Topology{ClusterID: "redpanda.1", Topics: map[string]*cluster.Topic{cluster.OffsetsTopic: {Partitions: make([]cluster.Partition, partitions)}}}
	partition, _, _ := cluster.FindOffsetsPartition(topo, group)
	return partition
}
