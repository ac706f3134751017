package changelog

import (
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// traffic writes to a topic each second, and has the change log count about once a minute.
type traffic struct {
	j              *ChangeLog
	random         *rand.Rand
	now            time.Time
	records, bytes float64
	isDown         bool
}

func newTraffic(seed uint64) *traffic {
	return &traffic{j: New(), random: rand.New(rand.NewPCG(seed, 0)), now: t0}
}

func (x *traffic) run(d time.Duration, rate, size float64) {
	for end := x.now.Add(d); x.now.Before(end); {
		written := rate * (0.8 + 0.4*x.random.Float64())
		x.now, x.records, x.bytes = x.now.Add(time.Second), x.records+written, x.bytes+written*size
		if x.now.Second() == 0 && !x.isDown {
			counts := []Count{{Of: Topic("t"), Records: int64(x.records), Bytes: int64(x.bytes)}}
			x.j.ObserveCounts(diagnose.AspectRates, x.now, counts)
			x.j.ObserveCounts(diagnose.AspectRecordSizes, x.now, counts)
		}
	}
}

func (x *traffic) list() []diagnose.Change { return x.j.List(t0, x.now, everything) }

func TestAStepIsRecordedOnceWithinFiveMinutes(t *testing.T) {
	for seed := range uint64(*histories) {
		x := newTraffic(seed)
		low := 2 + 500*x.random.Float64()
		before, after := low, low*(3+20*x.random.Float64())
		if seed%2 == 1 {
			before, after = after, before
		}
		aspect, run := diagnose.AspectRates, func(d time.Duration, v float64) { x.run(d, v, 100) }
		if seed%3 == 0 {
			aspect, run = diagnose.AspectRecordSizes, func(d time.Duration, v float64) { x.run(d, 50, v) }
		}
		run(time.Duration(420+x.random.IntN(3000))*time.Second, before)
		at := x.now
		run(5*time.Minute, after)
		inTime := len(x.list())
		run(30*time.Minute, after)
		all := x.list()
		if inTime != 1 || len(all) != 1 {
			t.Fatalf("seed %d: %d in time of %+v", seed, inTime, all)
		}
		isAbout := func(text string, want float64) bool {
			got, _ := strconv.ParseFloat(text, 64)
			return got > want/1.2 && got < want*1.2
		}
		if c := all[0]; c.Aspect != aspect || c.From.After(at) || c.To.Before(at) || !isAbout(c.Before, before) || !isAbout(c.After, after) {
			t.Errorf("seed %d: from %.0f to %.0f at %s is %+v", seed, before, after, at, c)
		}
	}
}

func TestUsualTrafficIsNoChange(t *testing.T) {
	x := newTraffic(1)
	for range 30 { // bursts, and a slow climb to three times the rate
		x.run(2*time.Minute, 400, 100)
		x.run(5*time.Minute, 10, 100)
	}
	for rate := 10.0; rate < 30; rate *= 1.02 {
		x.run(time.Minute, rate, 100)
	}
	if all := x.list(); len(all) > 0 {
		t.Errorf("recorded %+v", all)
	}
}

func TestANightlyLoadIsAChangeOnlyOnce(t *testing.T) {
	x := newTraffic(1)
	for day, c := range []struct {
		rate float64
		want int
	}{{300, 2}, {300, 0}, {300, 0}, {3000, 1}} {
		began := x.now
		x.run(12*time.Hour+10*time.Minute, 5, 100)
		x.run(2*time.Hour, c.rate, 100)
		x.run(9*time.Hour+50*time.Minute, 5, 100)
		if got := x.j.List(began, x.now, everything); len(got) != c.want {
			t.Errorf("day %d: want %d, got %+v", day, c.want, got)
		}
	}
}

func TestAStepWhileTheBotWasDownHasThatSpan(t *testing.T) {
	x := newTraffic(1)
	x.run(20*time.Minute, 6, 100)
	saved, err := x.j.Checkpoint()
	stopped := x.now
	x.isDown = true
	x.run(40*time.Minute, 90, 100)
	x.j, x.isDown = New(), false
	if err != nil || x.j.Open(saved.Readings, saved.Changes, x.now) != nil {
		t.Fatal("the checkpoint doesn't open", err)
	}
	back := x.now
	x.run(10*time.Minute, 90, 100)
	if all := x.list(); len(all) != 1 || all[0].From.After(stopped) || all[0].To.Before(back) {
		t.Errorf("down from %s to %s: %+v", stopped, back, all)
	}
}

func TestIrregularTrafficIsNamedAsNotCompared(t *testing.T) {
	x := newTraffic(1)
	for range 10 {
		x.run(15*time.Minute, 5, 100)
		x.run(15*time.Minute, 100, 100)
	}
	rates := x.j.coverRates(diagnose.AspectRates, diagnose.Surroundings{Subject: Topic("t")})
	if got := len(x.list()); got != stepBurst || rates.OK() {
		t.Errorf("%d changes, and compared: %+v", got, rates)
	}
}

func TestOddMinutesHideNoStep(t *testing.T) {
	type phase struct {
		minutes int
		rate    float64
	}
	for name, c := range map[string]struct {
		phases []phase
		want   int
	}{
		"a spike just before":  {[]phase{{20, 6}, {1, 60}, {2, 6}, {60, 90}}, 1},
		"a spike yesterday":    {[]phase{{30, 6}, {1, 100}, {24*60 - 10, 6}, {30, 90}}, 1},
		"a pause, and its end": {[]phase{{20, 100}, {3, 0}, {60, 100}}, 2},
	} {
		x := newTraffic(1)
		for _, p := range c.phases {
			x.run(time.Duration(p.minutes)*time.Minute, p.rate, 100)
		}
		if got := x.list(); len(got) != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAStepThatIsNotRecordedWasNotCompared(t *testing.T) {
	x := newTraffic(1)
	for _, rate := range []float64{5, 100, 5, 100, 5} {
		x.run(15*time.Minute, rate, 100)
	}
	at := x.now
	x.run(8*time.Hour, 900, 100)
	if c := x.j.coverRates(diagnose.AspectRates, diagnose.Surroundings{Subject: Topic("t")}); !c.OK() || c.Since.Before(at) {
		t.Errorf("a step at %s, and compared: %+v", at, c)
	}
}

func TestNothingIsComparedAfterTheLastReading(t *testing.T) {
	x := newTraffic(1)
	x.run(time.Hour, 5, 100)
	x.j.Observe(Reading{Aspect: diagnose.AspectQuotas, Extent: All, Began: t0, Ended: t0})
	search := x.j.NewSearch(Topic("t"), x.now.Add(time.Hour), x.now.Add(2*time.Hour))
	for _, c := range search.Report(t0).Compared {
		if c.Usable() {
			t.Errorf("compared: %+v", c)
		}
	}
}

func TestABurstAfterAStepIsNotItsNewRate(t *testing.T) {
	for minutes := range time.Duration(minutesAfter) {
		x := newTraffic(1)
		x.run(20*time.Minute, 1, 100)
		x.run(minutes*time.Minute+10*time.Second, 15, 100)
		x.run(time.Second, 3000, 100)
		x.run(10*time.Minute, 15, 100)
		if all := x.list(); len(all) != 1 || all[0].After != "15" {
			t.Errorf("with a burst in minute %d, recorded %+v", minutes, all)
		}
	}
}
