package watch

import (
	"fmt"
	"log/slog"
	"runtime"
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
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

const lostMetric = "kafka_oncall_group_member_lost_total"

func TestWatcherSeesAMemberDie(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2, kfake.SeedTopics(4, "t"))
		f.Commit("orders", "t", 4, 0)
		f.Member("orders", "t")
		f.Commit("idle", "t", 4, 0)
		f.WaitStable("orders", 1)
		victim := f.Member("orders", "t", kgo.ClientID("victim"))
		f.WaitStable("orders", 2)
		reg := prometheus.NewRegistry()
		w := f.watch(Config{Registerer: reg})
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
		m := w.Memory(10*time.Minute, time.Now())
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
		mem, known := w.RecallGroup("orders", time.Time{}, time.Now())
		if !known || len(mem.Lag) < 6 {
			t.Fatalf("memory of the group: %+v", mem)
		}
		last := mem.Snapshots[len(mem.Snapshots)-1]

		// There is no offsets topic here, so samples have to time the member's silence.
		lost := w.RecallLostMembers("orders", last, time.Now())
		if len(lost) != 1 || lost[0].ID != l.MemberID || l.By.Sub(lost[0].SampledUntil()) > 11*time.Second {
			t.Errorf("the offsets of the member that was lost by %s are %+v", l.By, lost)
		}
		if len(mem.Snapshots[0].Members) != 2 || len(last.Members) != 1 || last.State != "Stable" {
			t.Errorf("snapshots %+v", mem.Snapshots)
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
		f.watch(Config{FullInterval: 5 * time.Minute, LagInterval: time.Minute})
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

// While a coordinator does not answer, or has just moved, its groups are
// unknown, not lost.
func TestWatcherDoesNotInventLosses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 3, kfake.SeedTopics(4, "t"))
		f.Member("orders", "t")
		f.WaitStable("orders", 1)
		w := f.watch(Config{})
		time.Sleep(2 * time.Minute)
		node := f.Server.CoordinatorFor("orders")
		f.Silence(node, kmsg.ListGroups)
		time.Sleep(2 * time.Minute)
		m := w.Memory(10*time.Minute, time.Now())
		if len(m.Losses) != 0 {
			t.Errorf("losses while the coordinator was silent: %+v", m.Losses)
		}
		if m.Status != diagnose.StatusPartial || !strings.Contains(m.Error, fmt.Sprintf("broker %d", node)) {
			t.Errorf("reading %+v", m.Reading)
		}
		f.Unsilence(node, kmsg.ListGroups)
		time.Sleep(time.Minute)
		if m := w.Memory(10*time.Minute, time.Now()); len(m.Losses) != 0 || !m.OK() {
			t.Errorf("after it came back: %+v", m)
		}
	})
}

// A group that no broker lists any more is gone, on the second list.
func TestWatcherSeesAGroupVanish(t *testing.T) {
	w := newIdleWatcher(t, Config{})
	now := time.Unix(1000, 0).UTC()
	w.cfg.Now = func() time.Time { return now }
	sample := func(listed bool) {
		s := &sweep.Sweep{At: now, Topology: &cluster.Topology{At: now}, Brokers: []sweep.Coordinator{{ID: 1, List: readkafka.ReadingOK("x", now)}}, Groups: map[string]*sweep.Group{}}
		if listed {
			g := &sweep.Group{Listing: sweep.Listing{ID: "g", Coordinator: 1}, Reading: readkafka.ReadingOK("x", now)}
			g.Snapshot = diagnose.GroupSnapshot{At: now, Until: now, State: "Stable", Epoch: -1, Members: []diagnose.Member{{ID: "m"}}}
			s.Groups["g"] = g
		}
		w.applySweep(s)
		now = now.Add(10 * time.Second)
	}
	sample(true)
	sample(false)
	if !w.poller.staleTopo {
		t.Error("the next list would leave out a broker that has come back")
	}
	sample(true) // only moving
	if len(w.groups.losses) != 0 {
		t.Fatalf("lost %v", w.groups.losses)
	}
	sample(false)
	if len(w.groups.losses) != 0 {
		t.Fatalf("lost on the first list without it: %v", w.groups.losses)
	}
	sample(false)
	if len(w.groups.losses) != 1 || w.groups.losses[0].MemberID != "m" || w.groups.losses[0].By != time.Unix(1030, 0).UTC() {
		t.Fatalf("losses %+v", w.groups.losses)
	}
	sample(false)
	if len(w.groups.losses) != 1 {
		t.Errorf("counted again: %+v", w.groups.losses)
	}
	now = now.Add(2 * time.Hour)
	sample(false)
	if len(w.groups.byID) != 0 || len(w.groups.losses) != 0 {
		t.Errorf("still remembered after two hours: %v %v", w.groups.byID, w.groups.losses)
	}
}

// The watch starts anew after a gap without any answer.
func TestWatcherKnowsSinceWhen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		f.Commit("g", "t", 1, 0)
		start := time.Now()
		w := f.watch(Config{})
		time.Sleep(time.Minute)
		if got := w.Memory(time.Hour, time.Now()).Since; got.Sub(start) > time.Second {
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
		if m := w.Memory(time.Hour, time.Now()); m.Status != diagnose.StatusPartial {
			t.Errorf("reading in the gap: %+v", m.Reading)
		}
		healed := time.Now()
		broken.Store(false)
		time.Sleep(time.Minute)
		m := w.Memory(time.Hour, time.Now())
		if m.Since.Before(healed) || !m.OK() {
			t.Errorf("since %s (%+v), healed %s", m.Since, m.Reading, healed)
		}
		if old := w.Memory(time.Hour, start.Add(-time.Hour)); old.Status != diagnose.StatusEmpty {
			t.Errorf("a moment before the watch: %+v", old.Reading)
		}
	})
}

// The log tells when groups begin to be left out and when that is over, not each
// time.
func TestWatcherLogsItsLimitOnce(t *testing.T) {
	var log strings.Builder
	w, err := New(Config{MaxGroups: 1}, Readers{}, slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Unix(1000, 0).UTC()
	w.cfg.Now = func() time.Time { return now }
	for _, groups := range [][]string{{"a"}, {"a", "b"}, {"a", "b", "c"}, {"a", "b"}, {"a"}, {"a"}} {
		s := &sweep.Sweep{At: now, Brokers: []sweep.Coordinator{{ID: 1, List: readkafka.ReadingOK("x", now)}}, Groups: map[string]*sweep.Group{}, Topology: &cluster.Topology{}}
		for _, id := range groups {
			s.Groups[id] = &sweep.Group{Listing: sweep.Listing{ID: id}, Reading: readkafka.ReadingOK("x", now), LagReading: readkafka.ReadingSkipped("")}
		}
		w.applySweep(s)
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
		w := f.watch(Config{Registerer: prometheus.NewRegistry()})
		time.Sleep(time.Minute)
		if m := w.Memory(time.Minute, time.Now()); !m.OK() {
			t.Errorf("%+v", m.Reading)
		}
	})
}

// A panic in one round, here in a goroutine below it, costs that round only.
func TestWatcherSurvivesAPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		f.Commit("g", "t", 1, 0)
		var calls atomic.Int32
		w, err := New(Config{Now: func() time.Time {
			if calls.Add(1) == 4 { // the first one beside the others
				panic("no time")
			}
			return time.Now()
		}}, f.k, kafkatest.Quiet())
		if err != nil {
			t.Fatal(err)
		}
		w.Sample(t.Context())
		if m := w.Memory(time.Minute, time.Now()); m.Usable() {
			t.Fatalf("the look did not fail: %+v", m.Reading)
		}
		w.Sample(t.Context())
		if m := w.Memory(time.Minute, time.Now()); !m.OK() {
			t.Errorf("%+v", m.Reading)
		}
	})
}

// A group's own leader writes the assignment, and no broker checks it.
func TestWatcherCountsPartitions(t *testing.T) {
	w := newIdleWatcher(t, Config{})
	now := time.Unix(100000, 0).UTC()
	w.cfg.Now = func() time.Time { return now }
	before := heapMB()
	for sample := range int32(60) {
		g := &sweep.Group{Listing: sweep.Listing{ID: "g", Coordinator: 1}, Reading: readkafka.ReadingOK("x", now), LagReading: readkafka.ReadingSkipped("")}
		ps := make([]diagnose.TopicPartition, 50_000)
		for i := range ps {
			ps[i] = kafkatest.TP("t", int32(i)+sample)
		}
		g.Snapshot = diagnose.GroupSnapshot{At: now, Until: now, State: "Stable", Epoch: -1, Members: []diagnose.Member{{ID: "m", Partitions: ps}}}
		w.applySweep(&sweep.Sweep{At: now, Brokers: []sweep.Coordinator{{ID: 1, List: readkafka.ReadingOK("x", now)}}, Groups: map[string]*sweep.Group{"g": g}, Topology: &cluster.Topology{}})
		now = now.Add(10 * time.Second)
	}
	if held := heapMB() - before; held > 24 {
		t.Errorf("one group with one member holds %d MB", held)
	}
	runtime.KeepAlive(w)
}

// The look at the basics stays within one more request to each broker a minute.
func TestWatcherAsksLittleForTheBasics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 3, kfake.SeedTopics(4, "t"))
		f.watch(Config{})
		time.Sleep(11 * time.Second)
		f.Calls.Reset()
		time.Sleep(10 * time.Minute)
		if n := f.Calls.Of(kmsg.DescribeLogDirs) + f.Calls.Of(kmsg.DescribeQuorum) + f.Calls.Of(kmsg.DescribeConfigs); n == 0 || n > 30 {
			t.Errorf("%d requests in 10 min, want 1 to 30", n)
		}
	})
}
