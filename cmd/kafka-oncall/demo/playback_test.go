package demo

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A recording from long ago is seen as if it happened now: one check after another, and
// what came after the repair only when somebody has repaired it.
func TestPlayerShowsWhatWasSeenByNow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin, then := time.Now(), time.Date(2026, 11, 30, 9, 0, 0, 0, time.UTC)
		check := func(controller int32, after time.Duration) diagnose.Evidence {
			return diagnose.Evidence{At: then.Add(after), Target: diagnose.Target{Group: "orders"}, Cluster: diagnose.Cluster{ControllerID: controller}}
		}
		p := NewPlayer(Recording{
			Snapshots: []diagnose.Evidence{check(1, 0), check(2, 4*time.Minute)}, Fixed: []diagnose.Evidence{check(3, 9*time.Hour)},
		}, time.Now)
		see := func(want int32, at time.Duration) {
			t.Helper()
			e, err := p.Collect(context.Background(), diagnose.Request{})
			if err != nil || e.Cluster.ControllerID != want || !e.At.Equal(begin.Add(at)) {
				t.Errorf("after %s: look %d of %s (%v), want %d of %s", time.Since(begin), e.Cluster.ControllerID, e.At.Sub(begin), err, want, at)
			}
		}
		see(1, 0)
		time.Sleep(3 * time.Minute)
		see(1, 0)
		time.Sleep(2 * time.Minute)
		see(2, 4*time.Minute)
		p.Fix()
		see(3, 5*time.Minute)
		time.Sleep(time.Hour)
		p.Fix() // a second press changes nothing
		see(3, 5*time.Minute)
	})
}

// However long somebody waits with the repair, the bot sees each check of the run, with its own time.
func TestPlayerKeepsTheTimesOfEvictions(t *testing.T) {
	then := time.Date(2026, 11, 30, 9, 0, 0, 0, time.UTC)
	check := func(after time.Duration) diagnose.Evidence { return diagnose.Evidence{At: then.Add(after)} }
	for wait, want := range map[time.Duration][3]time.Duration{
		0:             {0, 2 * time.Minute, 6 * time.Minute},
		3 * time.Hour: {2 * time.Minute, 6 * time.Minute, 6 * time.Minute},
	} {
		begin := then.AddDate(0, 1, 0)
		now := begin
		p := NewPlayer(Recording{
			Snapshots: []diagnose.Evidence{check(0)}, Fixed: []diagnose.Evidence{check(2 * time.Minute), check(6 * time.Minute)}, KeepsTimes: true,
		}, func() time.Time { return now })
		now = now.Add(wait)
		p.Fix()
		for i, at := range want {
			if e, err := p.Collect(t.Context(), diagnose.Request{}); err != nil || e.At.Sub(begin) != at {
				t.Errorf("repaired after %s, look %d is of %s (%v), want %s", wait, i, e.At.Sub(begin), err, at)
			}
			now = now.Add(3 * time.Minute)
		}
	}
}

func TestPlayerOffersTheRecordingsNames(t *testing.T) {
	r, err := LoadRecording("poll-interval")
	if err != nil {
		t.Fatal(err)
	}
	names := NewPlayer(r, time.Now).Names(t.Context(), "")
	if !slices.Equal(names.Groups, []string{"orders"}) || names.Topics["purchases"] != 2 || names.Brokers[3] == nil {
		t.Errorf("%+v", names)
	}
}

func TestPlayerSaysWhatItCanBeAsked(t *testing.T) {
	three, four := int32(3), int32(4)
	p := NewPlayer(Recording{Snapshots: []diagnose.Evidence{{At: time.Now(), Target: diagnose.Target{Broker: &three}}}}, time.Now)
	for _, c := range []struct {
		asked diagnose.Target
		ok    bool
	}{
		{diagnose.Target{Cluster: "kafka-prod"}, true},
		{diagnose.Target{Broker: &three}, true},
		{diagnose.Target{Broker: &four}, false},
		{diagnose.Target{Group: "orders"}, false},
		{diagnose.Target{Topic: "orders"}, false},
	} {
		_, err := p.Collect(context.Background(), diagnose.Request{Target: c.asked})
		var safe interface{ Safe() string }
		if c.ok != (err == nil) || err != nil && (!errors.As(err, &safe) || safe.Safe() != "Only broker 3 was recorded for this demo. Ask about that.") {
			t.Errorf("%+v: %v", c.asked, err)
		}
	}
}

// The clock begins in the past, catches up, and from then on shows the time of day.
func TestClockCatchesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewClock(4*time.Minute, 8*time.Second, 0)
		if ago := time.Since(c.Now()); ago != 4*time.Minute {
			t.Errorf("it begins %s ago", ago)
		}
		time.Sleep(4 * time.Second)
		if ago := time.Since(c.Now()); ago != 2*time.Minute {
			t.Errorf("half-way it is %s behind", ago)
		}
		for _, d := range []time.Duration{time.Second, time.Minute, 5 * time.Minute, time.Hour} {
			due := c.Now().Add(d)
			time.Sleep(c.Real(d))
			if early := due.Sub(c.Now()); early > time.Microsecond || early < -time.Microsecond {
				t.Errorf("after the wait for %s it is still %s to go", d, early)
			}
		}
		if !c.Now().Equal(time.Now()) {
			t.Error("it has not caught up")
		}
	})
}

func TestClockKeepsItsReserveUntilItIsSpent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewClock(30*time.Second, 2*time.Second, 5*time.Minute)
		time.Sleep(time.Hour)
		if ago, takes := time.Since(c.Now()), c.Real(time.Minute); ago != 5*time.Minute || takes != time.Minute {
			t.Errorf("it is %s behind, and a minute takes %s", ago, takes)
		}
		c.Spend(4 * time.Second)
		for _, want := range []time.Duration{5 * time.Minute, 150 * time.Second, 0, 0} {
			if ago := time.Since(c.Now()); ago != want {
				t.Errorf("it is %s behind, want %s", ago, want)
			}
			time.Sleep(2 * time.Second)
		}
	})
}

func TestClockSkipsNoMoreThanItsReserve(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewClock(30*time.Second, 2*time.Second, 20*time.Minute)
		time.Sleep(time.Minute)
		for _, want := range []time.Duration{6 * time.Minute, 0} {
			c.Skip(14 * time.Minute)
			if ago := time.Since(c.Now()); ago != want {
				t.Errorf("it is %s behind, want %s", ago, want)
			}
		}
	})
}

func TestSlowedClockLeavesTimeToRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewClock(0, time.Second, 9*time.Minute)
		c.SlowDown(3 * time.Minute)
		c.Spend(6 * time.Second)

		if takes := c.Real(4 * time.Minute); takes != time.Minute {
			t.Errorf("four minutes take %s, want one", takes)
		}
	})
}
