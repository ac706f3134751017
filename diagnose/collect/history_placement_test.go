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

func placeOnRedpanda(group string, partitions int) int32 {
	topo := &cluster.Topology{ClusterID: "redpanda.1", Topics: map[string]*cluster.Topic{cluster.OffsetsTopic: {Partitions: make([]cluster.Partition, partitions)}}}
	partition, _, _ := cluster.FindOffsetsPartition(topo, group)
	return partition
}
