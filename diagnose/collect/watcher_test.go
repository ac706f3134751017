package collect

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

// watch starts a watcher that ends with the test.
func (f *fakeKafka) watch(cfg WatcherConfig) *Watcher {
	f.T.Helper()
	cfg.Cluster = "c1"
	w, err := NewWatcher(cfg, f.k, kafkatest.Quiet())
	if err != nil {
		f.T.Fatal(err)
	}
	ctx, cancel := context.WithCancel(f.Ctx())
	done := make(chan error, 1)
	go func() { done <- w.Run(ctx) }()
	f.T.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			f.T.Errorf("Run returned %v", err)
		}
	})
	return w
}

const lostMetric = "kafka_oncall_group_member_lost_total"

func TestWatcherSeesAMemberDie(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2, kfake.SeedTopics(4, "t"))
		f.Member("orders", "t")
		f.Commit("idle", "t", 4, 0)
		f.WaitStable("orders", 1)
		victim := f.Member("orders", "t", kgo.ClientID("victim"))
		f.WaitStable("orders", 2)
		reg := prometheus.NewRegistry()
		w := f.watch(WatcherConfig{Registerer: reg})
		time.Sleep(5 * time.Minute)

		want := fmt.Sprintf(`# HELP %[1]s Members that disappeared from a consumer group, however they left. 0 from the moment the group is first seen; beyond 2,000 groups only those that lost somebody are here.
# TYPE %[1]s counter
%[1]s{cluster="c1",group="idle"} 0
%[1]s{cluster="c1",group="orders"} %%d
`, lostMetric)
		if err := testutil.GatherAndCompare(reg, strings.NewReader(fmt.Sprintf(want, 0)), lostMetric); err != nil {
			t.Error(err)
		}
		dead := time.Now()
		victim.Close()
		time.Sleep(2 * time.Minute)

		if err := testutil.GatherAndCompare(reg, strings.NewReader(fmt.Sprintf(want, 1)), lostMetric); err != nil {
			t.Error(err)
		}
		m := w.memory(10*time.Minute, time.Now())
		if !m.OK() || len(m.Losses) != 1 {
			t.Fatalf("memory %+v", m)
		}
		l := m.Losses[0]
		if l.Group != "orders" || l.ClientID != "victim" || l.MemberID == "" || l.Host == "" {
			t.Errorf("loss %+v", l)
		}
		if l.After.After(dead) || l.By.Before(dead) || l.By.Sub(l.After) > 70*time.Second {
			t.Errorf("loss between %s and %s, died %s", l.After, l.By, dead)
		}
		hurt, stable := 0, 0
		for _, c := range m.StableGroups {
			hurt += c.Hurt
			stable += c.Stable
			if c.Hurt > 0 && c.Broker != l.Coordinator {
				t.Errorf("hurt groups on broker %d, the loss was on %d", c.Broker, l.Coordinator)
			}
		}
		if hurt != 1 || stable != 0 {
			t.Errorf("%d hurt and %d stable groups with members, want 1 and 0", hurt, stable)
		}
		mem, known := w.group("orders", time.Time{}, time.Now())
		if !known || len(mem.lag) < 6 {
			t.Fatalf("memory of the group: %+v", mem)
		}
		// There is no offsets topic here, so samples have to time the member's silence.
		for i, p := range mem.lag[1:] {
			if gap := p.At.Sub(mem.lag[i].At); !p.At.After(l.By) && gap > 11*time.Second {
				t.Errorf("no sample for %s before %s", gap, p.At)
			}
		}
		last := mem.snapshots[len(mem.snapshots)-1]
		if len(mem.snapshots[0].Members) != 2 || len(last.Members) != 1 || last.State != "Stable" {
			t.Errorf("snapshots %+v", mem.snapshots)
		}
	})
}

// Fast rebalances leave no trace in the lists: the full look finds them.
func TestWatcherDescribesLittle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(4, "t"))
		f.Member("orders", "t")
		f.WaitStable("orders", 1)
		f.CreateOffsetsLog(1)
		f.watch(WatcherConfig{FullInterval: 5 * time.Minute, LagInterval: time.Minute})
		time.Sleep(11 * time.Second)
		f.Calls.Reset()
		time.Sleep(5 * time.Minute)
		for key, want := range map[kmsg.Key]int{kmsg.ListGroups: 30, kmsg.DescribeGroups: 1, kmsg.OffsetFetch: 5} {
			if n := f.Calls.To(0, key); n != want {
				t.Errorf("%s: %d requests in 5 min, want %d", kmsg.NameForKey(key.Int16()), n, want)
			}
		}
	})
}

func TestWatcherTellsRestartsOfStaticMembersFromLosses(t *testing.T) {
	m := func(id, instance string) diagnose.Member { return diagnose.Member{ID: id, InstanceID: instance} }
	look := func(at int, ms ...diagnose.Member) diagnose.GroupSnapshot {
		when := time.Unix(int64(at), 0).UTC()
		return diagnose.GroupSnapshot{At: when, Until: when, State: "Stable", Members: ms}
	}
	for _, tc := range []struct {
		name   string
		first  diagnose.GroupSnapshot
		second diagnose.GroupSnapshot
		lost   []string
	}{
		{"nothing happened", look(1, m("a", "")), look(2, m("a", "")), nil},
		{"left", look(1, m("a", ""), m("b", "")), look(2, m("b", "")), []string{"a"}},
		{"evicted and back under a new id", look(1, m("a", "")), look(2, m("a2", "")), []string{"a"}},
		{"joined", look(1, m("a", "")), look(2, m("a", ""), m("b", "")), nil},
		{"static restart", look(1, m("a", "i")), look(2, m("a2", "i")), nil},
		{"static lost", look(1, m("a", "i"), m("b", "j")), look(2, m("b", "j")), []string{"a"}},
		{"all gone", look(1, m("a", ""), m("b", "")), look(2), []string{"a", "b"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r := &groupRing{id: "g", coordinator: 3}
			if l := r.add(tc.first); l != nil {
				t.Errorf("the first look lost %v", l)
			}
			var got []string
			for _, l := range r.add(tc.second) {
				got = append(got, l.MemberID)
				if l.Group != "g" || l.Coordinator != 3 || !l.After.Equal(tc.first.At) || !l.By.Equal(tc.second.At) {
					t.Errorf("loss %+v", l)
				}
			}
			if !slices.Equal(got, tc.lost) {
				t.Errorf("lost %v, want %v", got, tc.lost)
			}
		})
	}
}

// While a coordinator does not answer, or has just moved, its groups are
// unknown, not lost.
func TestWatcherDoesNotInventLosses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 3, kfake.SeedTopics(4, "t"))
		f.Member("orders", "t")
		f.WaitStable("orders", 1)
		w := f.watch(WatcherConfig{})
		time.Sleep(2 * time.Minute)
		node := f.Server.CoordinatorFor("orders")
		f.Silence(node, kmsg.ListGroups)
		time.Sleep(2 * time.Minute)
		m := w.memory(10*time.Minute, time.Now())
		if len(m.Losses) != 0 {
			t.Errorf("losses while the coordinator was silent: %+v", m.Losses)
		}
		if m.Status != diagnose.StatusPartial || !strings.Contains(m.Error, fmt.Sprintf("broker %d", node)) {
			t.Errorf("reading %+v", m.Reading)
		}
		f.Unsilence(node, kmsg.ListGroups)
		time.Sleep(time.Minute)
		if m := w.memory(10*time.Minute, time.Now()); len(m.Losses) != 0 || !m.OK() {
			t.Errorf("after it came back: %+v", m)
		}
	})
}

// A group that no broker lists any more is gone, on the second list.
func TestWatcherSeesAGroupVanish(t *testing.T) {
	w := newIdleWatcher(t, WatcherConfig{})
	now := time.Unix(1000, 0).UTC()
	w.cfg.Now = func() time.Time { return now }
	look := func(listed bool) {
		s := &sweep.Sweep{At: now, Topology: &cluster.Topology{At: now}, Brokers: []sweep.Coordinator{{ID: 1, List: outcome.OK("x", now)}}, Groups: map[string]*sweep.Group{}}
		if listed {
			g := &sweep.Group{Listing: sweep.Listing{ID: "g", Coordinator: 1}, Reading: outcome.OK("x", now)}
			g.Snapshot = diagnose.GroupSnapshot{At: now, Until: now, State: "Stable", Epoch: -1, Members: []diagnose.Member{{ID: "m"}}}
			s.Groups["g"] = g
		}
		w.apply(s)
		now = now.Add(10 * time.Second)
	}
	look(true)
	look(false)
	if !w.poller.staleTopo {
		t.Error("the next list would leave out a broker that has come back")
	}
	look(true) // only moving
	if len(w.groups.losses) != 0 {
		t.Fatalf("lost %v", w.groups.losses)
	}
	look(false)
	if len(w.groups.losses) != 0 {
		t.Fatalf("lost on the first list without it: %v", w.groups.losses)
	}
	look(false)
	if len(w.groups.losses) != 1 || w.groups.losses[0].MemberID != "m" || w.groups.losses[0].By != time.Unix(1030, 0).UTC() {
		t.Fatalf("losses %+v", w.groups.losses)
	}
	look(false)
	if len(w.groups.losses) != 1 {
		t.Errorf("counted again: %+v", w.groups.losses)
	}
	now = now.Add(2 * time.Hour)
	look(false)
	if len(w.groups.rings) != 0 || len(w.groups.losses) != 0 {
		t.Errorf("still remembered after two hours: %v %v", w.groups.rings, w.groups.losses)
	}
}

// The watch starts anew after a gap without any answer.
func TestWatcherKnowsSinceWhen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		f.Commit("g", "t", 1, 0)
		start := time.Now()
		w := f.watch(WatcherConfig{})
		time.Sleep(time.Minute)
		if got := w.memory(time.Hour, time.Now()).Since; got.Sub(start) > time.Second {
			t.Errorf("since %s, started %s", got, start)
		}
		var broken atomic.Bool
		broken.Store(true)
		f.Server.ControlKey(kmsg.ListGroups.Int16(), func(kreq kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			resp := kreq.ResponseKind().(*kmsg.ListGroupsResponse)
			resp.ErrorCode = 15 // COORDINATOR_NOT_AVAILABLE
			return resp, nil, broken.Load()
		})
		time.Sleep(2 * time.Minute)
		if m := w.memory(time.Hour, time.Now()); m.Status != diagnose.StatusPartial {
			t.Errorf("reading in the gap: %+v", m.Reading)
		}
		healed := time.Now()
		broken.Store(false)
		time.Sleep(time.Minute)
		m := w.memory(time.Hour, time.Now())
		if m.Since.Before(healed) || !m.OK() {
			t.Errorf("since %s (%+v), healed %s", m.Since, m.Reading, healed)
		}
		if old := w.memory(time.Hour, start.Add(-time.Hour)); old.Status != diagnose.StatusEmpty {
			t.Errorf("a moment before the watch: %+v", old.Reading)
		}
	})
}

func TestWatcherBoundsGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		for _, g := range kafkatest.GroupNames(20) {
			f.Commit(g, "t", 1, 0)
		}
		reg := prometheus.NewRegistry()
		w := f.watch(WatcherConfig{MaxGroups: 15, Registerer: reg})
		time.Sleep(time.Minute)
		m := w.memory(time.Hour, time.Now())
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

// The log tells when groups begin to be left out and when that is over, not each
// time.
func TestWatcherLogsItsLimitOnce(t *testing.T) {
	var log strings.Builder
	w, err := NewWatcher(WatcherConfig{MaxGroups: 1}, nil, slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Unix(1000, 0).UTC()
	w.cfg.Now = func() time.Time { return now }
	for _, groups := range [][]string{{"a"}, {"a", "b"}, {"a", "b", "c"}, {"a", "b"}, {"a"}, {"a"}} {
		s := &sweep.Sweep{At: now, Brokers: []sweep.Coordinator{{ID: 1, List: outcome.OK("x", now)}}, Groups: map[string]*sweep.Group{}, Topology: &cluster.Topology{}}
		for _, id := range groups {
			s.Groups[id] = &sweep.Group{Listing: sweep.Listing{ID: id}, Reading: outcome.OK("x", now), LagReading: outcome.Skipped("")}
		}
		w.apply(s)
		now = now.Add(10 * time.Second)
	}
	if begun, over := strings.Count(log.String(), "more groups than the watcher keeps"), strings.Count(log.String(), "watched again"); begun != 1 || over != 1 {
		t.Errorf("said %d times that it begins and %d times that it is over:\n%s", begun, over, &log)
	}
}

// Brokers that are not written in Java may hand on a group's name as its client
// sent it, and a label that is no UTF-8 makes the metrics library panic.
func TestWatcherTakesAnyGroupName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		f.Server.ControlKey(kmsg.ListGroups.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			resp := req.ResponseKind().(*kmsg.ListGroupsResponse)
			g := kmsg.NewListGroupsResponseGroup()
			g.Group, g.ProtocolType = "orders\xff", "consumer"
			resp.Groups = append(resp.Groups, g)
			return resp, nil, true
		})
		w := f.watch(WatcherConfig{Registerer: prometheus.NewRegistry()})
		time.Sleep(time.Minute)
		if m := w.memory(time.Minute, time.Now()); !m.OK() {
			t.Errorf("%+v", m.Reading)
		}
	})
}

// A panic in one look, here in a goroutine below it, costs that look only.
func TestWatcherSurvivesAPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		f.Commit("g", "t", 1, 0)
		var calls atomic.Int32
		w, err := NewWatcher(WatcherConfig{Now: func() time.Time {
			if calls.Add(1) == 4 { // the first one beside the others
				panic("no time")
			}
			return time.Now()
		}}, f.k, kafkatest.Quiet())
		if err != nil {
			t.Fatal(err)
		}
		w.Look(t.Context())
		if m := w.memory(time.Minute, time.Now()); m.Usable() {
			t.Fatalf("the look did not fail: %+v", m.Reading)
		}
		w.Look(t.Context())
		if m := w.memory(time.Minute, time.Now()); !m.OK() {
			t.Errorf("%+v", m.Reading)
		}
	})
}

// A group's own leader writes the assignment, and no broker checks it.
func TestWatcherCountsPartitions(t *testing.T) {
	w := newIdleWatcher(t, WatcherConfig{})
	now := time.Unix(100000, 0).UTC()
	w.cfg.Now = func() time.Time { return now }
	before := heapMB()
	for look := range int32(60) {
		g := &sweep.Group{Listing: sweep.Listing{ID: "g", Coordinator: 1}, Reading: outcome.OK("x", now), LagReading: outcome.Skipped("")}
		ps := make([]diagnose.TopicPartition, 50_000)
		for i := range ps {
			ps[i] = kafkatest.TP("t", int32(i)+look)
		}
		g.Snapshot = diagnose.GroupSnapshot{At: now, Until: now, State: "Stable", Epoch: -1, Members: []diagnose.Member{{ID: "m", Partitions: ps}}}
		w.apply(&sweep.Sweep{At: now, Brokers: []sweep.Coordinator{{ID: 1, List: outcome.OK("x", now)}}, Groups: map[string]*sweep.Group{"g": g}, Topology: &cluster.Topology{}})
		now = now.Add(10 * time.Second)
	}
	if held := heapMB() - before; held > 24 {
		t.Errorf("one group with one member holds %d MB", held)
	}
	runtime.KeepAlive(w)
}

func TestTwoWatchersShareARegistry(t *testing.T) {
	reg := prometheus.NewRegistry()
	for _, c := range []string{"a", "b"} {
		if _, err := NewWatcher(WatcherConfig{Cluster: c, Registerer: reg}, nil, kafkatest.Quiet()); err != nil {
			t.Errorf("cluster %s: %v", c, err)
		}
	}
	if _, err := NewWatcher(WatcherConfig{Cluster: "a", Registerer: reg}, nil, kafkatest.Quiet()); err == nil {
		t.Error("the same cluster twice was accepted")
	}
}

// heapMB is signed, as what earlier tests left may be freed between two calls.
func heapMB() int64 {
	runtime.GC()
	runtime.GC() // pools keep their buffers for one more cycle
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc >> 20)
}

func TestRingSnapshotsOfASpan(t *testing.T) {
	at := func(s int) time.Time { return time.Unix(int64(s), 0).UTC() }
	r := &groupRing{id: "g"}
	for i, s := range []int{0, 100, 200} {
		r.add(diagnose.GroupSnapshot{At: at(s), Until: at(s + 50), State: fmt.Sprint(i)})
	}
	for _, tc := range []struct {
		from, to int
		want     string
	}{{0, 300, "012"}, {120, 300, "12"}, {160, 190, "1"}, {0, 150, "01"}, {250, 300, "2"}} {
		got := ""
		for _, s := range r.snapshots(at(tc.from), at(tc.to)) {
			got += s.State
			if s.Until.After(at(tc.to)) {
				t.Errorf("span %d–%d: snapshot until %s", tc.from, tc.to, s.Until)
			}
		}
		if got != tc.want {
			t.Errorf("span %d–%d: %q, want %q", tc.from, tc.to, got, tc.want)
		}
	}
	r.forget(at(180))
	if len(r.snaps) != 2 {
		t.Errorf("%d snapshots after forgetting, want the one in force and the last", len(r.snaps))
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
		w := f.watch(WatcherConfig{Registerer: reg})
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

// The look at the basics stays within one more request to each broker a minute.
func TestWatcherAsksLittleForTheBasics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 3, kfake.SeedTopics(4, "t"))
		f.watch(WatcherConfig{})
		time.Sleep(11 * time.Second)
		f.Calls.Reset()
		time.Sleep(10 * time.Minute)
		if n := f.Calls.Of(kmsg.DescribeLogDirs) + f.Calls.Of(kmsg.DescribeQuorum) + f.Calls.Of(kmsg.DescribeConfigs); n == 0 || n > 30 {
			t.Errorf("%d requests in 10 min, want 1 to 30", n)
		}
	})
}

// docs/metrics.md lists what the watcher serves, in the words of the metrics.
func TestWatcherMetricsAreOnThePage(t *testing.T) {
	page, err := os.ReadFile(filepath.Join("..", "..", "docs", "metrics.md"))
	if err != nil {
		t.Fatal(err)
	}
	w, err := NewWatcher(WatcherConfig{}, nil, kafkatest.Quiet())
	if err != nil {
		t.Fatal(err)
	}
	form := regexp.MustCompile(`fqName: "(.*?)", help: "(.*?)", .*variableLabels: \{(.*?)\}`)
	for _, c := range append(w.metrics.all(), newBasicsMetrics(w)) {
		descs := make(chan *prometheus.Desc, 20)
		c.Describe(descs)
		close(descs)
		for d := range descs {
			m := form.FindStringSubmatch(d.String())
			labels := ""
			if m[3] != "" {
				labels = "`" + strings.ReplaceAll(m[3], ",", "`, `") + "`"
			}
			if row := fmt.Sprintf("| `%s` | %s | %s |\n", m[1], labels, m[2]); !strings.Contains(string(page), row) {
				t.Errorf("docs/metrics.md lacks this row:\n%s", row)
			}
		}
	}
}

// newIdleWatcher returns a watcher without a cluster, whose memory a test fills.
func newIdleWatcher(t *testing.T, cfg WatcherConfig) *Watcher {
	t.Helper()
	w, err := NewWatcher(cfg, nil, kafkatest.Quiet())
	if err != nil {
		t.Fatal(err)
	}
	return w
}
