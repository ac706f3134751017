package collect

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

func TestWatcherBoundsGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		for _, g := range kafkatest.GroupNames(20) {
			f.Commit(g, "t", 1, 0)
		}
		reg := prometheus.NewRegistry()
		w := f.watch(watch.Config{MaxGroups: 15, Registerer: reg})
		time.Sleep(time.Minute)
		m := w.Memory(time.Hour, time.Now())
		if m.Status != diagnose.StatusPartial || !strings.Contains(m.Error, "5 groups") {
			t.Errorf("reading %+v", m.Reading)
		}
		if err := testutil.GatherAndCompare(reg, strings.NewReader(`# HELP kafka_oncall_watcher_groups_unwatched Consumer groups beyond the watcher's limit. Members that they lose are not counted.
# TYPE kafka_oncall_watcher_groups_unwatched gauge
kafka_oncall_watcher_groups_unwatched{cluster="c1"} 5
`), "kafka_oncall_watcher_groups_unwatched"); err != nil {
			t.Error(err)
		}
		r := f.runner(nil, w)
		watched, beyond := kafkatest.GroupNames(20)[0], kafkatest.GroupNames(20)[19]
		if e := f.collect(r, diagnose.Request{Target: diagnose.Target{Group: beyond}}); e.Watcher.Usable() || !strings.Contains(e.Watcher.Error, "not among them") {
			t.Errorf("a group that is not watched: %+v", e.Watcher)
		}
		if e := f.collect(r, diagnose.Request{Target: diagnose.Target{Group: watched}}); !e.Watcher.Usable() {
			t.Errorf("a group that is watched: %+v", e.Watcher)
		}
	})
}

func TestTwoWatchersShareARegistry(t *testing.T) {
	reg := prometheus.NewRegistry()
	for _, c := range []string{"a", "b"} {
		if _, err := NewWatcher(watch.Config{Cluster: c, Registerer: reg}, nil, kafkatest.Quiet()); err != nil {
			t.Errorf("cluster %s: %v", c, err)
		}
	}
	if _, err := NewWatcher(watch.Config{Cluster: "a", Registerer: reg}, nil, kafkatest.Quiet()); err == nil {
		t.Error("the same cluster twice was accepted")
	}
}

// What is wrong with brokers, partitions, disks and groups is served as metrics; what
// is not known has no series.
func TestWatcherServesTheBasics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2, kfake.SeedTopics(2, "t"))
		f.Server.ControlKey(kmsg.DescribeLogDirs.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			resp := r.ResponseKind().(*kmsg.DescribeLogDirsResponse)
			d := kmsg.NewDescribeLogDirsResponseDir()
			d.Dir, d.TotalBytes, d.UsableBytes = "/a", 1000, 10
			resp.Dirs = append(resp.Dirs, d)
			return resp, nil, true
		})
		f.Produce("t", 2, 5)
		f.Commit("replay", "t", 2, 0) // never had a member
		cl := f.Member("orders", "t")
		f.WaitStable("orders", 1)
		reg := prometheus.NewRegistry()
		w := f.watch(watch.Config{Registerer: reg})
		time.Sleep(2 * time.Minute)
		cl.Close()
		f.Commit("orders", "t", 2, 2)
		time.Sleep(3 * time.Minute)
		want := `
# HELP kafka_oncall_broker_up 1 for a broker that the cluster lists, 0 for one that is missing.
# TYPE kafka_oncall_broker_up gauge
kafka_oncall_broker_up{broker="0",cluster="c1"} 1
kafka_oncall_broker_up{broker="1",cluster="c1"} 1
# HELP kafka_oncall_disk_usable_bytes Free bytes of the file system of a log directory (Kafka 3.3 and later).
# TYPE kafka_oncall_disk_usable_bytes gauge
kafka_oncall_disk_usable_bytes{broker="0",cluster="c1",dir="/a"} 10
kafka_oncall_disk_usable_bytes{broker="1",cluster="c1",dir="/a"} 10
# HELP kafka_oncall_group_unread_records Lag of a group without members. Only groups that consumed within a day, the 100 largest.
# TYPE kafka_oncall_group_unread_records gauge
kafka_oncall_group_unread_records{cluster="c1",group="orders"} 6
# HELP kafka_oncall_kafka_reachable 1 while Kafka answers the bot, 0 while no broker does.
# TYPE kafka_oncall_kafka_reachable gauge
kafka_oncall_kafka_reachable{cluster="c1"} 1
`
		served := []string{"kafka_oncall_broker_up", "kafka_oncall_disk_usable_bytes", "kafka_oncall_group_unread_records", "kafka_oncall_kafka_reachable"}
		if err := testutil.GatherAndCompare(reg, strings.NewReader(want), served...); err != nil {
			t.Error(err)
		}
		f.Server.Close()
		time.Sleep(2 * time.Minute)
		want = want[strings.Index(want, "# HELP kafka_oncall_kafka_reachable"):]
		if err := testutil.GatherAndCompare(reg, strings.NewReader(strings.Replace(want, "} 1", "} 0", 1)), served...); err != nil {
			t.Error(err)
		}
		b := f.collect(f.runner(nil, w), diagnose.Request{}).Basics
		if len(b.Addresses) != 1 || len(b.Disks) != 2 || b.DisksReading.Status != diagnose.StatusPartial {
			t.Errorf("after the end: %+v, want the address and the disks as they were", b)
		}
	})
}
