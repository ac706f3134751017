package collect

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// newBusyPartition returns a cluster, and a group that shares its partition of the offsets topic with a mirror.
func newBusyPartition(t *testing.T, uncompacted time.Duration) (*scriptedkafka.Large, *scriptedkafka.LargeGroup) {
	t.Helper()
	size := scriptedkafka.Size{Brokers: 3, Topics: 150, Groups: 100, Mirrors: 1, Uncompacted: uncompacted}
	kafka := scriptedkafka.NewLarge(size, kafkatest.Ports(size.Brokers), 0)
	for n := 1; n < size.Groups; n++ {
		if g := kafka.Group(n); offsets.Partition(g.ID, 50) == offsets.Partition(kafka.Group(0).ID, 50) {
			return kafka, g
		}
	}
	t.Fatal("no group shares the mirror's partition")
	return nil, nil
}

// watchFor takes a sample each minute.
func watchFor(t *testing.T, w *watch.Watcher, minutes int) {
	t.Helper()
	for range minutes {
		time.Sleep(time.Minute)
		w.Sample(t.Context())
	}
}

func describeVerdict(e diagnose.Evidence) string {
	h, d := e.Groups[0].History, rules.Classify(e, diagnose.DefaultLimits())
	from := e.At.Add(-time.Duration(e.WindowSeconds) * time.Second)
	out := fmt.Sprintln(h.Status, h.Baseline)
	for i, r := range h.Records {
		if i+1 == len(h.Records) || h.Records[i+1].At.After(from) {
			out += fmt.Sprintln("generation", r.Generation, "of", len(r.Members), "at", r.At)
		}
	}
	for _, f := range d.Findings {
		out += fmt.Sprintln(f.Class, f.Confidence, f.Urgency, f.Subject)
	}
	for _, x := range d.Health {
		out += fmt.Sprintln(x.Subject, x.State, x.Urgency)
		for _, s := range x.Signs {
			out += fmt.Sprintln(s.Kind, s.Since)
		}
	}
	return out
}

func TestAStableGroupCostsItsWindowHoweverLongTheLog(t *testing.T) {
	sample.SkipLong(t)
	var fetched []int64
	for _, uncompacted := range []time.Duration{12 * time.Minute, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			kafka, g := newBusyPartition(t, uncompacted)
			r, w := watchScripted(t, readkafka.Options{Dialer: kafka.Dial}, kafka.Run)
			w.Follower().Tails = &offsetstopic.Tails{}
			watchFor(t, w, 1)
			g.Leave(2)
			watchFor(t, w, 2)
			kafka.TakeUsage()
			h := askAbout(t, r, g.ID).Groups[0].History
			if !h.OK() || !slices.Equal(kafkatest.Generations(h), []int32{11, 12}) {
				t.Errorf("%+v with the generations %v", h.Reading, kafkatest.Generations(h))
			}
			fetched = append(fetched, kafka.TakeUsage()[kmsg.Fetch].Bytes)
		})
	}
	if fetched[1] > fetched[0]*11/10 {
		t.Errorf("%d bytes, and %d on the short log", fetched[1], fetched[0])
	}
}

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
				w := tr.watch(watch.Config{})
				tr.run(3 * time.Minute)
				hung.hung = true
				tr.run(5 * time.Minute)
				for _, w := range []*watch.Watcher{nil, w} {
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
