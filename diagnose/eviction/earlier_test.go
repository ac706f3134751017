package eviction

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestOnlyAFaultOfOneProcessIsNewWhenItsLoopReachesAnother(t *testing.T) {
	began := time.Date(2026, 3, 4, 7, 2, 0, 0, time.UTC)

	for class, want := range map[diagnose.Class]bool{
		diagnose.SessionTimeout:   true,
		diagnose.PollInterval:     false,
		diagnose.RebalanceTimeout: false,
		diagnose.CrashLoop:        false,
	} {
		answered := diagnose.EarlierLoss{Class: class, Times: 1, First: began, Last: began, Consumer: "mailer-1", Host: "10.0.0.1"}
		loop := answered
		loop.Last, loop.Host = began.Add(5*time.Minute), "10.0.0.2"

		if got := HitsOthers(loop, answered); got != want {
			t.Errorf("%s: %t, want %t", class, got, want)
		}
	}
}
