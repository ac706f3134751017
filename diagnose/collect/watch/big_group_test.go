package watch

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// bigWatch feeds a watcher with a sample a minute of the group "big". From minute 5 on, a twentieth of its partitions rest.
type bigWatch struct {
	*Watcher
	members, partitions int
	minute              int64
	// release is a part of each member id.
	release int
}

func newBigWatch(t testing.TB, members, partitions int) *bigWatch {
	t.Helper()
	watch := &bigWatch{members: members, partitions: partitions}
	watch.Watcher = newIdleWatcher(t, Config{Interval: time.Minute, Now: watch.now})

	return watch
}

func (w *bigWatch) now() time.Time { return time.Unix(600_000+60*w.minute, 0).UTC() }

func (w *bigWatch) sampleUntil(minute int64) {
	for w.minute < minute {
		w.applySweep(w.nextSweep())
	}
}

func (w *bigWatch) nextSweep() *sweep.Sweep {
	w.minute++
	now := w.now()
	ok := readkafka.ReadingOK("x", now)

	group := &sweep.Group{Listing: sweep.Listing{ID: "big", Coordinator: 1}, Reading: ok, LagReading: ok, Lag: diagnose.LagPoint{At: now}}
	group.Snapshot = diagnose.GroupSnapshot{At: now, Until: now, State: "Stable", Epoch: -1}

	for m := range w.members {
		group.Snapshot.Members = append(group.Snapshot.Members, diagnose.Member{ID: fmt.Sprintf("m%04d-%d", m, w.release)})
	}

	ends := map[diagnose.TopicPartition]int64{}

	for n := range w.partitions {
		commit := sweep.Commit{TopicPartition: kafkatest.TP("t", int32(n)), Offset: 100 * w.minute, End: 100*w.minute + 5}
		if n < w.partitions/20 {
			commit.Offset = min(commit.Offset, 500)
		}

		owner := &group.Snapshot.Members[n*w.members/w.partitions]
		owner.Partitions = append(owner.Partitions, commit.TopicPartition)
		ends[commit.TopicPartition] = commit.End

		group.Commits = append(group.Commits, commit)
		group.Lag.CommittedTotal += commit.Offset
		group.Lag.EndTotal += commit.End
		group.Lag.Total += commit.End - commit.Offset
	}

	return &sweep.Sweep{
		At: now, Topology: &cluster.Topology{At: now}, Brokers: []sweep.Coordinator{{ID: 1, List: ok}},
		Groups: map[string]*sweep.Group{"big": group}, Ends: ends,
	}
}

func TestSamplesCountAllStalledPartitions(t *testing.T) {
	watch := newBigWatch(t, 500, 5000)
	watch.sampleUntil(10)

	sign, _ := watch.groups.byID["big"].health.Sign(diagnose.SignStalled)
	if sign.Count != 250 || sign.Records != 250*505 || !sign.Partial {
		t.Errorf("%+v, want 250 partitions with 505 records each, while others are read", sign)
	}
}

func TestAnExcuseOutlastsAJudgementThatWasUnderWay(t *testing.T) {
	watch := newBigWatch(t, 20, 20)
	watch.sampleUntil(10)

	due := watch.noteSweep(watch.nextSweep())
	due[0].health = watch.measureHealth(due[0])

	group := watch.groups.byID["big"]
	group.health = &diagnose.Health{State: diagnose.Healthy} // as an override does
	watch.noteJudgements(due)

	if due[0].health.Healthy() || !group.isExcused() {
		t.Errorf("judged as %+v, and left as %+v", due[0].health, group.health)
	}
}

func TestABigGroupsStormHidesNoLoss(t *testing.T) {
	watch := newBigWatch(t, 2000, 2000)
	watch.sampleUntil(1)
	watch.groups.addLosses([]diagnose.Loss{{Group: "small", By: watch.now()}})

	watch.release++
	watch.sampleUntil(2)

	if memory := watch.Memory(time.Hour, watch.now(), "big"); len(memory.Losses) != 2001 || !memory.OK() {
		t.Errorf("%d losses and %+v, want all 2,001", len(memory.Losses), memory.Reading)
	}

	losses := watch.Memory(time.Hour, watch.now(), "third").Losses
	hasSmall := slices.ContainsFunc(losses, func(loss diagnose.Loss) bool { return loss.Group == "small" })

	if !hasSmall || len(losses) != maxEvidenceLosses+2 {
		t.Errorf("%d losses, want the newest and one more of each group", len(losses))
	}
}

func TestAMemoryThatWasCutSaysSo(t *testing.T) {
	watch := newBigWatch(t, 2000, 2000)
	for watch.minute < 7 {
		watch.release++
		watch.applySweep(watch.nextSweep())
	}

	memory := watch.Memory(time.Hour, watch.now(), "big")
	if memory.Status != diagnose.StatusPartial || watch.now().Sub(memory.Since) != 2*time.Minute {
		t.Errorf("%+v since %v, want only the last 2 minutes to be whole", memory.Reading, memory.Since)
	}
}

func BenchmarkSampleOfABigGroup(b *testing.B) {
	for _, size := range [][2]int{{200, 2000}, {2000, 20_000}, {1, 2000}, {1, 20_000}} {
		b.Run(fmt.Sprintf("%d members, %d partitions", size[0], size[1]), func(b *testing.B) {
			watch := newBigWatch(b, size[0], size[1])
			watch.sampleUntil(10)

			for b.Loop() {
				watch.applySweep(watch.nextSweep())
			}
		})
	}
}
