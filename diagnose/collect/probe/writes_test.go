package probe

import (
	"reflect"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestWritesOfAnHourlyJob(t *testing.T) {
	f := newFake(t, 1, kfake.SeedTopics(2, "hourly", "empty"))
	now, producer := time.Now().Truncate(time.Second), f.NewKgo()
	last := now.Add(-10 * time.Minute)
	for ago := 5 * time.Hour; ago >= 0; ago -= time.Hour {
		if err := producer.ProduceSync(f.Ctx(), &kgo.Record{Topic: "hourly", Timestamp: last.Add(-ago)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	if w, _ := f.prober.ReadWrites(f.Ctx(), f.Topology(), "hourly", now); !w.OK() || !w.Last.Equal(last) || w.PauseSeconds < 1800 || w.PauseSeconds > 3600 {
		t.Errorf("%+v, want the last write at %v and most of an hour's pause", w, last)
	}
	if w, _ := f.prober.ReadWrites(f.Ctx(), f.Topology(), "empty", now); !w.OK() || !w.Last.IsZero() {
		t.Errorf("%+v, want no write", w)
	}
}

func TestPausesOfPartitionsAreLookedUpOnceSomeAreSilent(t *testing.T) {
	f := newFake(t, 1, kfake.SeedTopics(3, "orders"))
	now, producer := time.Now().Truncate(time.Second), f.NewKgo(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for ago := 20 * time.Minute; ago >= 0; ago -= 20 * time.Second {
		for partition, isWritten := range []bool{true, ago >= 5*time.Minute, ago%(10*time.Minute) == 0} {
			if !isWritten {
				continue
			}
			if err := producer.ProduceSync(f.Ctx(), &kgo.Record{Topic: "orders", Partition: int32(partition), Timestamp: now.Add(-ago)}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
	}
	_, parts := f.prober.ReadWrites(f.Ctx(), f.Topology(), "orders", now)
	isSteady := map[int32]bool{}
	for _, p := range parts {
		isSteady[p.Partition] = p.PauseSeconds > 0 && p.PauseSeconds <= 20
	}
	if !reflect.DeepEqual(isSteady, map[int32]bool{0: true, 1: true, 2: false}) {
		t.Errorf("%+v, want only the last one to have paused", parts)
	}
}
