package probe

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

var orders = kafkatest.TP("orders", 0)

// stoppedGroup has left 90 of 100 records unread for ten minutes.
type stoppedGroup struct {
	*fakeKafka
	sharing   Sharing
	committed int64
}

func newStoppedGroup(t *testing.T) *stoppedGroup {
	t.Helper()
	f := newFake(t, 1, kfake.SeedTopics(1, orders.Topic))

	f.Produce(orders.Topic, 1, 10)
	time.Sleep(time.Minute)
	f.Produce(orders.Topic, 1, 90)

	watched := EndHistory{}.Add(map[diagnose.TopicPartition]int64{orders: 100}, time.Now())
	time.Sleep(10*time.Minute + 5*time.Second)

	return &stoppedGroup{f, Sharing{Memory: NewLogMemory(), Routine: true, Watched: watched, Now: time.Now}, 10}
}

func (g *stoppedGroup) share() *Prober {
	g.sharing.Topology = g.Topology()
	g.sharing.Group = &sweep.Group{Commits: []sweep.Commit{{TopicPartition: orders, Offset: g.committed}}}

	return g.prober.Share(g.sharing)
}

// read reads the partition as a diagnosis does, and counts its ListOffsets.
func (g *stoppedGroup) read() (_ diagnose.PartitionProgress, requests int) {
	prober := g.share()
	topo := g.sharing.Topology
	group := g.sharing.Group
	g.Calls.Reset()

	ends, _ := cluster.AskLeaders(g.Ctx(), cluster.ByLeader(topo, group.Partitions(topo)), prober.AskEnds(), cluster.PickOffset)
	group.Commits[0].End = ends[orders]

	logs := prober.ReadEnds(g.Ctx(), topo, []*sweep.Group{group}, g.sharing.Watched, time.Now())
	synctest.Wait()

	return logs.Progress(topo, group, offsetstopic.Log{}).Partitions[0], g.Calls.Of(kmsg.ListOffsets)
}

func TestWaitingRecordIsDatedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		group := newStoppedGroup(t)
		first, _ := group.read()

		time.Sleep(time.Minute)
		second, requests := group.read()

		if first.Oldest.IsZero() || !second.Oldest.Equal(first.Oldest) {
			t.Errorf("dated %s, and then %s", first.Oldest, second.Oldest)
		}
		if requests != int(positionCount) {
			t.Errorf("%d requests, want one for each position", requests)
		}
	})
}

func TestWhoGetsFreshOffsets(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(*stoppedGroup)
		wantEnd int64
	}{
		"a routine check does not": {func(*stoppedGroup) {}, 100},
		"a person":                 {func(g *stoppedGroup) { g.sharing.Routine = false }, 101},
		"a recovery":               {func(g *stoppedGroup) { g.committed++ }, 101},
		"a later check":            {func(*stoppedGroup) { time.Sleep(endShared) }, 101},
		"a check after a sample":   {func(g *stoppedGroup) { g.sharing.SampledAt = time.Now() }, 101},
		"a near retention": {func(g *stoppedGroup) {
			g.SetRetention(orders.Topic, "1500000")
			g.read()
		}, 101},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				group := newStoppedGroup(t)
				group.read()

				time.Sleep(time.Second)
				c.change(group)
				group.Produce(orders.Topic, 1, 1)

				if got, _ := group.read(); got.End != c.wantEnd {
					t.Errorf("the log ends at %d, want %d", got.End, c.wantEnd)
				}
			})
		})
	}
}

func TestRecreatedTopicIsDatedAnew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		group := newStoppedGroup(t)
		group.read()

		admin := kadm.NewClient(group.Admin)
		if _, err := admin.DeleteTopic(t.Context(), orders.Topic); err != nil {
			t.Fatal(err)
		}
		if _, err := admin.CreateTopic(t.Context(), 1, 1, nil, orders.Topic); err != nil {
			t.Fatal(err)
		}

		group.Produce(orders.Topic, 1, 120)

		if got, _ := group.read(); got.End != 120 || time.Since(got.Oldest) > time.Minute {
			t.Errorf("the log ends at %d, and its oldest unread record is %s old", got.End, time.Since(got.Oldest))
		}
	})
}

func TestTruncatedLogIsDatedAnew(t *testing.T) {
	for name, earlier := range map[string]knownPosition{
		"it is shorter":                  {offset: 150},
		"it has grown under a new epoch": {offset: 50, leaderEpoch: -2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				group := newStoppedGroup(t)

				// The fake can't truncate, so the memory is given the log as it was before.
				earlier.askedAt = time.Now()
				lost := cluster.Mark{Offset: group.committed, At: time.Now().Add(-time.Hour)}

				group.share().shared.withLog(orders, func(log *knownLog) {
					log.positions[logEnd] = earlier
					group.sharing.Memory.waiting[logReader{log: log}] = knownRecord{lost.Offset, lost, lost, time.Now()}
				})

				time.Sleep(endShared)
				if got, _ := group.read(); time.Since(got.Oldest).Round(2*time.Minute) != 10*time.Minute {
					t.Errorf("the oldest unread record is %s old, want 10 min", time.Since(got.Oldest))
				}
			})
		})
	}
}

func TestDiagnosesAtOnceShareOneRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topics := []string{"a", "b", "c"}
		f := newFake(t, 1, kfake.SeedTopics(1, topics...))
		sharing := Sharing{Memory: NewLogMemory(), Topology: f.Topology(), Routine: true, Now: time.Now}

		probers := map[string]*Prober{}
		for _, topic := range topics {
			sharing.Group = &sweep.Group{Commits: []sweep.Commit{{TopicPartition: kafkatest.TP(topic, 0)}}}
			probers[topic] = f.prober.Share(sharing)
		}

		var diagnoses sync.WaitGroup
		for topic, prober := range probers {
			diagnoses.Go(func() {
				own := cluster.ByLeader(sharing.Topology, sharing.Topology.PartitionsOf(topic))
				starts, _ := cluster.AskLeaders(t.Context(), own, prober.askStarts(), cluster.PickOffset)

				if _, isRead := starts[kafkatest.TP(topic, 0)]; !isRead || len(starts) != 1 {
					t.Errorf("%s got %v", topic, starts)
				}
			})
		}

		diagnoses.Wait()
		synctest.Wait()

		if requests := f.Calls.Of(kmsg.ListOffsets); requests != 1 {
			t.Errorf("%d requests, want 1", requests)
		}
	})
}

func TestMemoryIsBounded(t *testing.T) {
	memory := NewLogMemory()
	now := time.Unix(1e9, 0)

	for n := range int32(maxKnownRecords + 1) {
		memory.addLog(1, kafkatest.TP("orders", n), logIdentity{}, now)
		keepRecord(memory.next, logMoment{unixMS: int64(n)}, knownRecord{neededAt: now})
	}

	if len(memory.logs[1]) != maxKnownLogs || len(memory.next) != maxKnownRecords {
		t.Errorf("it holds %d logs and %d records", len(memory.logs[1]), len(memory.next))
	}

	memory.prune(now.Add(forgetAfter))
	if memory.logCount+len(memory.next) != 0 {
		t.Errorf("%d logs and %d records are never forgotten", memory.logCount, len(memory.next))
	}
}

func TestStableEndIsReadAgainWhereATransactionMayHoldTheGroup(t *testing.T) {
	for committed, want := range map[int64]int{10: 1, 99: 2} {
		synctest.Test(t, func(t *testing.T) {
			group := newStoppedGroup(t)
			group.committed = committed
			group.read()

			time.Sleep(endShared)
			if got, requests := group.read(); requests != want || got.Stable != 100 {
				t.Errorf("at offset %d: %d requests, want %d; the stable end is %d", committed, requests, want, got.Stable)
			}
		})
	}
}
