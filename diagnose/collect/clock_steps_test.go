package collect

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

// clockRig has watched the healthy group "orders" for five minutes, by a wall clock that a test can step.
type clockRig struct {
	t       *testing.T
	orders  *scriptedkafka.Group
	watcher *watch.Watcher
	runner  *Runner

	// offset is how far the wall clock is ahead of the brokers', and steps how far it has left the monotonic clock.
	offset, steps atomic.Int64
	// interrupt is called by the reading of the clock at which countdown reaches zero.
	countdown atomic.Int64
	interrupt func()
}

func newClockRig(t *testing.T, mayRead bool) *clockRig {
	t.Helper()

	kafka := scriptedkafka.New("127.0.0.1", 9092, 1)
	kafka.CreateTopic("purchases", 2, 10)
	if !mayRead {
		kafka.HideOffsetsTopic()
	}

	rig := &clockRig{t: t, orders: kafka.AddGroup("orders", "purchases", 2, 100_000, time.Now())}
	go kafka.Run(t.Context())

	options := readkafka.Options{Dialer: kafka.Dial, SumClockSteps: func() time.Duration { return time.Duration(rig.steps.Load()) }}
	client, err := NewKafkaWith(readkafka.Config{BootstrapServers: []string{"127.0.0.1:9092"}}, kafkatest.Quiet(), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)

	rig.watcher, err = NewWatcher(watch.Config{Now: rig.now}, client, kafkatest.Quiet())
	if err != nil {
		t.Fatal(err)
	}
	rig.runner = NewRunner(RunnerConfig{Cluster: "c", Kafka: client, Watcher: rig.watcher, Now: rig.now}, kafkatest.Quiet())

	time.Sleep(2 * time.Second) // so that the rounds fall between two commits
	rig.watchFor(5 * time.Minute)

	return rig
}

func (r *clockRig) now() time.Time {
	if r.countdown.Add(-1) == 0 {
		r.interrupt()
	}

	return time.Now().Add(time.Duration(r.offset.Load()))
}

func (r *clockRig) step(by time.Duration) {
	r.offset.Add(int64(by))
	r.steps.Add(int64(by))
}

// sleep stops the machine, which shows as a step. The monotonic clock of fake time goes on, so only a sleep of less
// than two minutes moves the estimate of the brokers' clocks.
func (r *clockRig) sleep(length time.Duration) {
	time.Sleep(length)
	r.steps.Add(int64(length))
}

func (r *clockRig) watchFor(length time.Duration) {
	for range length / (10 * time.Second) {
		r.watcher.Sample(r.t.Context())
		time.Sleep(10 * time.Second)
	}
}

func (r *clockRig) diagnose() diagnose.Finding {
	return rules.Classify(askAbout(r.t, r.runner, "orders"), diagnose.DefaultLimits()).Primary()
}

func (r *clockRig) isUrgentBySamples() bool {
	return slices.ContainsFunc(r.watcher.Suspects().Groups, func(s watch.Suspect) bool { return s.Urgency == diagnose.ActNow })
}

// wantCalmFor asks the watcher and a diagnosis before each round.
func (r *clockRig) wantCalmFor(length time.Duration) {
	r.t.Helper()

	for passed := time.Duration(0); passed < length; passed += 10 * time.Second {
		if r.isUrgentBySamples() {
			r.t.Fatalf("after %s, the samples show an outage", passed)
		}
		if found := r.diagnose(); found.Urgency == diagnose.ActNow {
			r.t.Fatalf("after %s: %s", passed, found.Headline)
		}

		r.watchFor(10 * time.Second)
	}
}

// timeOutage returns how long it takes until the watcher suspects the group, and a diagnosis finds an outage.
func (r *clockRig) timeOutage() time.Duration {
	r.t.Helper()

	for passed := time.Duration(0); passed < 10*time.Minute; passed += 10 * time.Second {
		if len(r.watcher.Suspects().Groups) > 0 && r.diagnose().Urgency == diagnose.ActNow {
			return passed
		}

		r.watchFor(10 * time.Second)
	}

	r.t.Fatal("the outage isn't found")
	return 0
}

type clockGap struct {
	name   string
	happen func(*clockRig)
}

var (
	clockSteps = []clockGap{
		{"5 min forward", func(r *clockRig) { r.step(5 * time.Minute) }},
		{"2 h forward", func(r *clockRig) { r.step(2 * time.Hour) }},
		{"1 h back", func(r *clockRig) { r.step(-time.Hour) }},
	}
	suspensions = []clockGap{
		{"suspended for 5 min", func(*clockRig) { time.Sleep(5 * time.Minute) }},
		{"asleep for 90 s", func(r *clockRig) { r.sleep(90 * time.Second) }},
		{"asleep for 2 h", func(r *clockRig) { r.sleep(2 * time.Hour) }},
	}
)

// forEachGap runs a test with and without the right to read the offsets topic.
func forEachGap(t *testing.T, gaps []clockGap, test func(t *testing.T, gap clockGap, mayRead bool)) {
	t.Helper()

	for _, gap := range gaps {
		for _, mayRead := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s, read %v", gap.name, mayRead), func(t *testing.T) { test(t, gap, mayRead) })
		}
	}
}

// wantUsualTime plays a story with a gap and without, and compares when its outage is found.
func wantUsualTime(t *testing.T, gaps []clockGap, story func(r *clockRig, gap func(*clockRig))) {
	t.Helper()

	forEachGap(t, gaps, func(t *testing.T, gap clockGap, mayRead bool) {
		play := func(happen func(*clockRig)) (took time.Duration) {
			synctest.Test(t, func(t *testing.T) {
				rig := newClockRig(t, mayRead)
				story(rig, happen)
				took = rig.timeOutage()
			})
			return took
		}

		// Without the offsets topic, the difference of the clocks is unknown. That costs the same time whether a step has
		// made it, or it was always there.
		tolerance := 10 * time.Second
		if !mayRead {
			tolerance = time.Minute
		}

		usual := play(func(*clockRig) {})
		if took := play(gap.happen); (took - usual).Abs() > tolerance {
			t.Errorf("the outage is found after %s, and after %s without the gap", took, usual)
		}
	})
}

func TestAClockGapIsNoStallAndHidesNone(t *testing.T) {
	wantUsualTime(t, slices.Concat(clockSteps, suspensions), func(r *clockRig, gap func(*clockRig)) {
		gap(r)
		r.wantCalmFor(time.Minute)
		r.orders.Hang(2)
	})
}

func TestAStallKeepsItsAgeAcrossAClockStep(t *testing.T) {
	wantUsualTime(t, clockSteps, func(r *clockRig, gap func(*clockRig)) {
		r.orders.Hang(2)
		r.watchFor(70 * time.Second)
		gap(r)
	})
}

func TestAStopAtTheEndOfTheMachinesSleepIsFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rig := newClockRig(t, true)

		rig.sleep(90 * time.Second)
		rig.orders.Hang(2)
		rig.wantCalmFor(10 * time.Second) // this diagnosis finds the last commit in the future

		if took := rig.timeOutage(); took > 140*time.Second {
			t.Errorf("the outage is found after %s", took)
		}
	})
}

// The gap comes at each reading of the clock in turn, in a diagnosis and then in a round.
func TestAClockGapBetweenTwoRequestsIsNoStall(t *testing.T) {
	forEachGap(t, []clockGap{clockSteps[0], suspensions[0]}, func(t *testing.T, gap clockGap, mayRead bool) {
		synctest.Test(t, func(t *testing.T) {
			rig := newClockRig(t, mayRead)
			rig.interrupt = func() { gap.happen(rig) }

			for reading := int64(1); rig.countdown.Load() <= 0; reading++ {
				rig.countdown.Store(reading)
				rig.wantCalmFor(10 * time.Second)
			}

			time.Sleep(10 * time.Minute) // a suspended request may have been left behind
		})
	})
}
