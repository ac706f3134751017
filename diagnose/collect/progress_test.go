package collect

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// One read shows where a group stood before, with as many requests for many partitions as
// for a few.
func TestWhereAGroupStands(t *testing.T) {
	for _, partitions := range []int32{3, 300} {
		inFakeTime(t, func(t *testing.T) {
			f := newFake(t, 1, kfake.SeedTopics(partitions, "t"))
			log := f.offsetsLog(4)
			f.produce("t", partitions, 10)
			f.commit("orders", "t", partitions, 10)
			start := time.Now()
			time.Sleep(20 * time.Minute)
			f.produce("t", partitions, 5)
			log.commits("orders", start, start.Add(time.Minute), 10)
			time.Sleep(8 * time.Minute)
			f.member("orders", "t", kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()), kgo.DisableAutoCommit())
			f.waitStable("orders", 1)
			f.calls.reset()
			e := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
			// Each connection begins with ApiVersions; a running bot has them already. Four
			// requests check that the timestamps of this late group's records can be believed.
			if _, most := f.calls.total(); most-f.calls.by[0][kmsg.ApiVersions.Int16()] > 19 {
				t.Errorf("%d requests to one broker, want 19 at most: %v", most, f.calls.by)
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
