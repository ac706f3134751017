package collect

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// One read shows where a group stood before, with as many requests for many partitions as
// for a few.
func TestWhereAGroupStands(t *testing.T) {
	sample.SkipLong(t)
	for _, partitions := range []int32{3, 300} {
		synctest.Test(t, func(t *testing.T) {
			f := newFake(t, 1, kfake.SeedTopics(partitions, "t"))
			log := f.CreateOffsetsLog(4)
			f.Produce("t", partitions, 10)
			f.Commit("orders", "t", partitions, 10)
			start := time.Now()
			time.Sleep(20 * time.Minute)
			f.Produce("t", partitions, 5)
			log.Commits("orders", start, start.Add(time.Minute), 10)
			time.Sleep(8 * time.Minute)
			f.Member("orders", "t", kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()), kgo.DisableAutoCommit())
			f.WaitStable("orders", 1)
			f.Calls.Reset()
			e := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
			// Each connection begins with ApiVersions; a running bot has them already. Four
			// requests check that the timestamps of this late group's records can be believed,
			// and one is kadm's first lookup of its coordinator.
			if _, most := f.Calls.Total(); most-f.Calls.To(0, kmsg.ApiVersions) > 20 {
				t.Errorf("%d requests to one broker, want 20 at most: %v", most, f.Calls)
			}
			p := e.Groups[0].Progress
			if !p.OK() || len(p.Partitions)+p.Rest.Partitions != int(partitions) {
				t.Fatalf("progress %+v, want %d partitions", p.Reading, partitions)
			}
			x := p.Partitions[0]
			if x.End != 15 || x.Committed != 10 || x.Owner == "" || x.Waiting() != 5 {
				t.Errorf("partition %+v", x)
			}
			if age := e.At.Sub(x.Oldest); age < 7*time.Minute || age > 9*time.Minute {
				t.Errorf("the oldest unread record is %s old, want 8 min", age)
			}
		})
	}
}

func TestCaughtUpAtTheLastCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		f.Produce("t", 1, 10)
		time.Sleep(time.Minute)
		left := time.Now()
		f.Produce("t", 1, 5)
		c := &collection{r: f.runner(nil, nil), topo: f.Topology()}
		for committed, want := range map[int64]bool{10: true, 4: false} {
			var g diagnose.Group
			g.History.Records = []diagnose.GroupRecord{{Generation: 2}}
			g.Progress.Partitions = []diagnose.PartitionProgress{{TopicPartition: diagnose.TopicPartition{Topic: "t"}, End: 15, Committed: committed, CommitAt: left}}
			if got := c.markCaughtUp(f.Ctx(), []diagnose.Group{g})[0].Progress.Partitions[0].CaughtUpAtCommit; got != want {
				t.Errorf("committed %d of 10: caught up %t", committed, got)
			}
		}
	})
}

func TestFirstRecordIsDatedWhereTheOffsetLiesPastTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		written := time.Now()
		f.Produce("t", 1, 10)
		f.Commit("orders", "t", 1, 15)
		time.Sleep(time.Hour)
		e := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
		if x := e.Groups[0].Progress.Partitions[0]; x.FirstAt.Sub(written).Abs() > time.Minute {
			t.Errorf("written at %s: %+v", written, x)
		}
	})
}
