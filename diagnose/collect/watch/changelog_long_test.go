//go:build long

package watch

import (
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestTheChangeLogOfALargeCluster(t *testing.T) {
	sample.NeedsAll(t)
	synctest.Test(t, func(t *testing.T) {
		kafka := scriptedkafka.NewLarge(scriptedkafka.Size{Brokers: 30, Topics: 5000, Groups: 3000, Mirrors: 10}, kafkatest.Ports(30), 0)
		w, err := New(Config{FollowRate: -1}, newReaders(kafkatest.DialScripted(t, kafka.Dial)), kafkatest.Quiet())
		if err != nil {
			t.Fatal(err)
		}
		go kafka.Run(t.Context())
		w.Sample(t.Context())
		heap := func() int64 {
			var m runtime.MemStats
			synctest.Wait() // a reading that is under way holds memory too
			runtime.GC()
			runtime.GC() // pools keep their buffers for one more cycle
			runtime.ReadMemStats(&m)
			return int64(m.HeapAlloc)
		}
		runChangeLog(t, w)
		time.Sleep(time.Minute)
		w.Sample(t.Context())
		kafka.TakeUsage()
		const minutes = 8
		for minute := range minutes {
			time.Sleep(time.Minute)
			for _, c := range w.ChangeLog().Coverage(wholeCluster, time.Now()) {
				isRead := slices.Contains([]diagnose.Aspect{diagnose.AspectTopicSettings, diagnose.AspectBrokerSettings, diagnose.AspectQuotas}, c.Aspect)
				if isRead && minute >= 3 && (!c.OK() || time.Since(c.AsOf) > 4*time.Minute) {
					t.Errorf("minute %d: %+v", minute, c)
				}
			}
		}
		bytes := kafka.TakeUsage().Sum().Bytes / minutes
		c, err := w.ChangeLog().Checkpoint()
		stored, with := len(c.Readings), heap()
		w.ChangeLog().Close()
		memory := with - heap()
		t.Logf("%d kB a minute, %d kB of heap, a checkpoint of %d kB", bytes/1e3, memory/1e3, stored/1e3)
		if err != nil || bytes > 27e6/4 || memory > 20<<20 { // the collector lets the heap grow to twice what is live
			t.Errorf("%d bytes a minute, %d of heap, %v", bytes, memory, err)
		}
	})
}
