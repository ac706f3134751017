package health

import (
	"testing"
	"time"
)

func TestFindRestartLoop(t *testing.T) {
	now := time.Unix(1e9, 0)
	for name, c := range map[string]struct {
		minutesAgo []int
		want       int
	}{
		"an upgrade":               {[]int{3, 1}, 0},
		"three":                    {[]int{14, 8, 4}, 3},
		"the first is too old":     {[]int{20, 8, 4}, 0},
		"the first has aged since": {[]int{16, 3, 1}, 3},
		"it has stayed up":         {[]int{9, 8, 7, 6}, 0},
		"one is after the clock":   {[]int{2, 1, -1}, 0},
	} {
		var restarts []time.Time
		for _, m := range c.minutesAgo {
			restarts = append(restarts, now.Add(-time.Duration(m)*time.Minute))
		}
		if got := FindRestartLoop(restarts, now); len(got) != c.want {
			t.Errorf("%s: a loop of %d, want %d", name, len(got), c.want)
		}
	}
}

func TestRollsAreNoLoop(t *testing.T) {
	at := func(minutes ...int) []time.Time {
		var times []time.Time
		for _, m := range minutes {
			times = append(times, time.Unix(int64(m)*60, 0))
		}
		return times
	}

	for name, c := range map[string]struct {
		own, second, third []time.Time
		want               bool
	}{
		"a restart, a roll, and the start of another": {at(0, 5, 11), at(6), at(7), true},
		"only one other broker followed":              {at(0, 5, 11), at(6), nil, false},
		"three restarts beside a roll":                {at(0, 3, 5, 11), at(6), at(7), false},
		"all brokers keep restarting":                 {at(0, 5, 10), at(1, 6), at(2, 7), false},
	} {
		if got := isMostlyRolls(c.own, map[int32][]time.Time{2: c.second, 3: c.third}); got != c.want {
			t.Errorf("%s: taken for rolls: %v", name, got)
		}
	}
}
