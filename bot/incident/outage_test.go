package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestOutageAccountsOnlyForWhatBeganWithIt(t *testing.T) {
	left := at(-5 * time.Minute)
	for name, c := range map[string]struct {
		sign    diagnose.Sign
		evicted time.Time
		want    bool
	}{
		"its last commit came just before": {diagnose.Sign{Kind: diagnose.SignStalled, Since: left.Add(-20 * time.Second)}, time.Time{}, true},
		"it had stalled minutes before":    {diagnose.Sign{Kind: diagnose.SignStalled, Since: left.Add(-3 * time.Minute)}, time.Time{}, false},
		"its members expired meanwhile":    {diagnose.Sign{Kind: diagnose.SignUnread, Since: left.Add(time.Minute)}, left.Add(time.Minute), true},
		"its members had expired before":   {diagnose.Sign{Kind: diagnose.SignUnread, Since: left.Add(-20 * time.Second)}, left.Add(-20 * time.Second), false},
	} {
		m := &move{now: start, outageAt: at(-time.Minute), outageFrom: left}
		x := Standing{Subject: joinOrders, State: diagnose.Unhealthy, Class: diagnose.SessionTimeout, Sign: c.sign, Evicted: c.evicted}
		if got := m.followsOutage(x); got != c.want {
			t.Errorf("%s: follows the outage: %t", name, got)
		}
	}
}

func TestOutageAccountsForNothingThatCameLaterToAGroupThatItSpared(t *testing.T) {
	left := at(-10 * time.Minute)
	for name, c := range map[string]struct {
		served, stalled time.Time
		want            bool
	}{
		"spared, and it stalled minutes later": {at(-time.Hour), left.Add(5 * time.Minute), false},
		"spared, but it stalled with it":       {at(-time.Hour), left.Add(time.Minute), true},
		"not spared":                           {at(-time.Minute), left.Add(5 * time.Minute), true},
		"seen to read again after a gap":       {left.Add(2 * time.Minute), left.Add(5 * time.Minute), false},
		"not watched":                          {time.Time{}, left.Add(5 * time.Minute), true},
	} {
		m := &move{now: start, outageAt: at(-time.Minute), outageFrom: left}
		x := Standing{Subject: joinOrders, State: diagnose.Unhealthy, Class: diagnose.SlowBatch, Traits: Traits{ServedSince: c.served},
			Sign: diagnose.Sign{Kind: diagnose.SignStalled, Since: c.stalled}}
		if got := m.followsOutage(x); got != c.want {
			t.Errorf("%s: follows the outage: %t", name, got)
		}
	}
}
