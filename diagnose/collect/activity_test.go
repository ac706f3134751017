package collect

import (
	"reflect"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestISRHistory(t *testing.T) {
	for name, c := range map[string]struct {
		// isrs are successive ISRs of replicas 1, 2 and 3, the leader first.
		isrs             [][]int32
		dropped, elected []int32
	}{
		"flapping":         {[][]int32{{1, 2}, {1, 2, 3}, {1, 2}}, []int32{3, 3}, nil},
		"staying behind":   {[][]int32{{1, 2}, {1, 2}, {1, 2}}, []int32{3}, nil},
		"clean election":   {[][]int32{{1, 2}, {2}}, []int32{3, 1}, nil},
		"leader returns":   {[][]int32{{1}, {}, {1}}, []int32{2, 3}, nil},
		"unclean election": {[][]int32{{1}, {}, {3}}, []int32{2, 3, 1}, []int32{3}},
	} {
		var h isrHistory
		for i, isr := range c.isrs {
			topo := &topology{at: time.Unix(int64(i), 0)}
			if len(isr) < 3 {
				topo.faults = []diagnose.FaultyPartition{{Leader: append(isr, -1)[0], Replicas: []int32{1, 2, 3}, InSync: isr}}
			}
			h = h.add(topo)
		}
		var dropped, elected []int32
		for _, d := range h.drops {
			dropped = append(dropped, d.Follower)
		}
		for _, e := range h.changes {
			elected = append(elected, e.To)
		}
		if !reflect.DeepEqual(dropped, c.dropped) || !reflect.DeepEqual(elected, c.elected) {
			t.Errorf("%s: dropped %v, elected %v; want %v, %v", name, dropped, elected, c.dropped, c.elected)
		}
	}
}

func TestWritesOfAnHourlyJob(t *testing.T) {
	f := newFake(t, 1, kfake.SeedTopics(2, "hourly", "empty"))
	now, producer := time.Now().Truncate(time.Second), f.kgo()
	last := now.Add(-10 * time.Minute)
	for ago := 5 * time.Hour; ago >= 0; ago -= time.Hour {
		if err := producer.ProduceSync(f.ctx(), &kgo.Record{Topic: "hourly", Timestamp: last.Add(-ago)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	if w, _ := f.k.prober.readWrites(f.ctx(), f.topology(), "hourly", now); !w.OK() || !w.Last.Equal(last) || w.PauseSeconds < 1800 || w.PauseSeconds > 3600 {
		t.Errorf("%+v, want the last write at %v and most of an hour's pause", w, last)
	}
	if w, _ := f.k.prober.readWrites(f.ctx(), f.topology(), "empty", now); !w.OK() || !w.Last.IsZero() {
		t.Errorf("%+v, want no write", w)
	}
}

func TestPausesOfPartitionsAreLookedUpOnceSomeAreSilent(t *testing.T) {
	f := newFake(t, 1, kfake.SeedTopics(3, "orders"))
	now, producer := time.Now().Truncate(time.Second), f.kgo(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for ago := 20 * time.Minute; ago >= 0; ago -= 20 * time.Second {
		for partition, isWritten := range []bool{true, ago >= 5*time.Minute, ago%(10*time.Minute) == 0} {
			if !isWritten {
				continue
			}
			if err := producer.ProduceSync(f.ctx(), &kgo.Record{Topic: "orders", Partition: int32(partition), Timestamp: now.Add(-ago)}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
	}
	_, parts := f.k.prober.readWrites(f.ctx(), f.topology(), "orders", now)
	isSteady := map[int32]bool{}
	for _, p := range parts {
		isSteady[p.Partition] = p.PauseSeconds > 0 && p.PauseSeconds <= 20
	}
	if !reflect.DeepEqual(isSteady, map[int32]bool{0: true, 1: true, 2: false}) {
		t.Errorf("%+v, want only the last one to have paused", parts)
	}
}
