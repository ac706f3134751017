package eviction

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestALoopEndsOnlyWithTimeOrARestart(t *testing.T) {
	start := time.Date(2031, 3, 4, 13, 0, 0, 0, time.UTC)
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	went := func(kind diagnose.DepartureKind, seconds int) diagnose.EarlierLoss {
		return diagnose.EarlierLoss{Kind: kind, First: at(seconds), Last: at(seconds), Times: 1}
	}
	evicted := func(seconds int) diagnose.EarlierLoss { return went(diagnose.DepartureEvicted, seconds) }

	for name, tc := range map[string]struct {
		departures Departures
		want       time.Time
	}{
		"one eviction":               {Departures{evicted(0)}, time.Time{}},
		"two that went together":     {Departures{evicted(0), evicted(5)}, time.Time{}},
		"a fast loop":                {Departures{evicted(0), evicted(40), evicted(80)}, at(80 + 300)},
		"a slow loop":                {Departures{evicted(0), evicted(400), evicted(700)}, at(700 + 800)},
		"a clean leave amid a loop":  {Departures{evicted(0), evicted(40), went(diagnose.DepartureLeft, 50)}, at(40 + 300)},
		"a restart":                  {Departures{evicted(0), evicted(40), went(diagnose.DepartureRestarted, 60)}, time.Time{}},
		"a restart that didn't help": {Departures{evicted(0), went(diagnose.DepartureRestarted, 30), evicted(100)}, at(100 + 300)},
	} {
		if got := tc.departures.FindLoopEnd(); !got.Equal(tc.want) {
			t.Errorf("%s: the loop ends at %v, want %v", name, got, tc.want)
		}
	}
}
