package eviction

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func atMinute(minute int) time.Time { return time.Date(2026, 3, 4, 7, minute, 0, 0, time.UTC) }

func evicted(minute int, class diagnose.Class) diagnose.EarlierLoss {
	return diagnose.EarlierLoss{Kind: diagnose.DepartureEvicted, Class: class, Times: 1, First: atMinute(minute), Last: atMinute(minute)}
}

func restarted(minute int) diagnose.EarlierLoss {
	entry := evicted(minute, diagnose.RollingDeploy)
	entry.Kind = diagnose.DepartureRestarted

	return entry
}

func TestTheListNamesAndCountsALoop(t *testing.T) {
	const poll, session = diagnose.PollInterval, diagnose.SessionTimeout

	logged := evicted(0, poll)
	logged.Basis = diagnose.BasisLogLine

	for name, c := range map[string]struct {
		list    Departures
		present diagnose.Class
		class   diagnose.Class
		count   int
	}{
		"most evictions name it":           {Departures{evicted(0, session), evicted(2, poll), evicted(4, poll)}, session, poll, 3},
		"a tie keeps the present cause":    {Departures{evicted(0, poll), evicted(2, session)}, session, session, 2},
		"a death is a session that ended":  {Departures{evicted(0, session), evicted(2, diagnose.ProcessGone), evicted(4, poll)}, poll, diagnose.ProcessGone, 3},
		"undecided ones only count":        {Departures{evicted(0, poll), evicted(2, diagnose.Undecided), evicted(4, diagnose.Undecided)}, "", poll, 3},
		"a log outranks guesses":           {Departures{logged, evicted(2, session), evicted(4, session)}, session, poll, 3},
		"a restart is no eviction":         {Departures{evicted(0, poll), restarted(3)}, poll, poll, 1},
		"a relapse names it anew":          {Departures{evicted(0, poll), evicted(2, poll), restarted(3), evicted(5, session)}, poll, session, 3},
		"hourly evictions add up":          {Departures{evicted(0, poll), evicted(60, poll)}, "", poll, 2},
		"an earlier fault is another one":  {Departures{evicted(0, session), evicted(60, poll)}, "", poll, 1},
		"a restart alone names no trigger": {Departures{restarted(0)}, "", "", 0},
	} {
		if got := c.list.SumUp(c.present); got.Class != c.class || got.Count != c.count {
			t.Errorf("%s: %d of %q, want %d of %q", name, got.Count, got.Class, c.count, c.class)
		}
	}
}

func TestARolloutIsOneRestartUntilAnEvictionPartsIt(t *testing.T) {
	for name, c := range map[string]struct {
		list        Departures
		began, size int
	}{
		"pods 3 minutes apart":  {Departures{restarted(0), restarted(3), restarted(6)}, 0, 3},
		"an eviction amid them": {Departures{restarted(0), evicted(1, diagnose.PollInterval), restarted(3)}, 3, 1},
		"two deploys":           {Departures{restarted(0), restarted(20), evicted(25, diagnose.PollInterval)}, 20, 1},
	} {
		if got := c.list.FindRestart(); len(got) != c.size || !got[0].First.Equal(atMinute(c.began)) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
