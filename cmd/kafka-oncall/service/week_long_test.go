//go:build long

package service

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// A server that knows no schedules watches deploys, jobs and dead groups for a week, and posts only the faults.
func TestWeek(t *testing.T) {
	sample.NeedsAll(t)
	size := weekSize{apps: 10, podServices: 2, jobs: 2, dead: 3, deploysPerDay: 4, flapsFor: 150 * time.Minute, watchInterval: 30 * time.Second}
	if *fullWeek {
		size = weekSize{apps: 160, podServices: 10, jobs: 10, dead: 300, deploysPerDay: 40, flapsFor: scale(6 * day), watchInterval: 30 * time.Second}
	}
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(3 * day) // to a Tuesday: jobs have a schedule by the weekend, and a run after it
		w := newWeek(size)
		ch := serveScripted(t, w.kafka, size.watchInterval)
		w.scripts.Go(w.playDeploys)
		w.playJobs()
		w.playFaults()
		for n := 1; n <= 7; n++ {
			w.sleepUntil(scale(time.Duration(n)*day) + 7*time.Second) // the log was compacted, and no sweep is under way
			t.Logf("day %d: live heap %.1f MB, %d goroutines", n, measureHeapMB(), runtime.NumGoroutine())
		}
		w.scripts.Wait()
		w.checkThreads(t, ch.listThreads())
	})
}

// Groups that stop together are one thread soon after their patience. test/bench measures that among 20,000.
func TestGroupsThatStopTogetherAreOneThread(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWeek(weekSize{apps: 60})
		ch := serveScripted(t, w.kafka, 10*time.Second)
		w.sleepUntil(10*time.Minute + 17*time.Second)
		stopped := time.Now()
		for _, g := range w.apps[:40] {
			g.Hang(2)
		}
		time.Sleep(10 * time.Minute)
		threads := ch.listThreads()
		if len(threads) != 1 {
			t.Fatalf("%d threads, want 1: %v", len(threads), threads)
		}
		if th, late := threads[0], threads[0].opened.Sub(stopped)-patience; late > 90*time.Second || th.mentions == 0 || th.isOverAt(time.Now()) {
			t.Errorf("%v after the end of their patience: %v", late, th)
		}
	})
}
