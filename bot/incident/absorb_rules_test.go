package incident

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestIncidentIsAbsorbedOnlyIfAllOfItIsExplained(t *testing.T) {
	var s, o State
	runJoinRows(t, func() {
		s, o = joinCard("a", Broker(1), diagnose.BrokerDown), joinCard("b", Broker(1), diagnose.Undecided)
	}, func() any { return s.Absorbs(o, DefaultPolicy(), start) }, []joinRow{
		{"all is explained", nil, true},
		{"one alert isn't", func() { o.Alerts = append(o.Alerts, joinAlert("x", joinOrders)) }, false},
		{"that one has ended", func() { o.Alerts = append(o.Alerts, Alert{Subject: joinOrders}) }, true},
		{"the watcher reported it", func() { o.Alerts[0].Watcher = true }, false},
		{"it can't move", func() { o.Occurrence = 2 }, false},
	})
}

func TestWhatAnAbsorbedIncidentBringsAlong(t *testing.T) {
	var s, o State
	const format = "%s about %v, explains %v, %d measured, news after %v"
	want := func(phase Phase, about, joined string, measured int, news time.Duration) string {
		return fmt.Sprintf(format, phase, "[group orders"+about+"]", "["+joined+"]", measured, news)
	}
	runJoinRows(t, func() {
		s, o = joinCard("a", joinOrders, diagnose.SlowBatch), joinCard("b", joinBilling, diagnose.SlowBatch)
		s.LastNews, o.LastNews, s.GroupKeys, o.GroupKeys = start, at(time.Second), []string{"k"}, []string{"l"}
		joinAil(&s)
		joinAil(&o)
	}, func() any {
		into, closed, _ := DefaultPolicy().Absorb(s, o, at(time.Minute))
		if got := fmt.Sprintf("%s %s %s %v", closed.ID, closed.Phase, closed.Into, into.GroupKeys); got != "b closed a [k l]" {
			return got
		}
		if !into.Looking || !into.Edited.Equal(at(time.Minute)) && !into.Waking {
			return "no diagnosis or no edit"
		}
		return fmt.Sprintf(format, into.Phase, into.Subjects, into.Joined, len(into.Standings), into.LastNews.Sub(start))
	}, []joinRow{
		{"a group that stopped with it", nil, want(Firing, " group billing", "", 2, time.Second)},
		{"a newer measurement", func() { s.Standings = append(s.Standings, Standing{Subject: joinBilling}) }, want(Firing, " group billing", "", 2, time.Second)},
		{"a broker's alert is only explained", func() { o.Alerts[0].Subject = Broker(1) }, want(Firing, "", "broker 1", 2, time.Second)},
		{"a group that stopped apart is too", func() { o.Standings[0].Sign.Since = at(time.Hour) }, want(Firing, "", "group billing", 1, time.Second)},
		{"no older news", func() { o.LastNews = at(-time.Second) }, want(Firing, " group billing", "", 2, 0)},
		{"it wakes one that is over", func() { joinEnd(&s) }, want(Partly, "", "group billing", 1, time.Second)},
	})
}

func TestAbsorbingEditsTheCardWithoutANewAlert(t *testing.T) {
	s, o := joinCard("a", Broker(1), diagnose.BrokerDown), joinCard("b", Broker(1), diagnose.BrokerDown)
	o.Alerts = s.Alerts
	if into, _, _ := DefaultPolicy().Absorb(s, o, at(time.Second)); !into.Edited.Equal(at(time.Second)) {
		t.Errorf("edited at %v", into.Edited)
	}
}

func TestAbsorbingStartsTheWaitForNewsOnlyWithTheFirstAlert(t *testing.T) {
	for _, watcher := range []bool{false, true} {
		s, o := joinCard("a", Broker(1), diagnose.BrokerDown), joinCard("b", Broker(1), diagnose.BrokerDown)
		s.Alerts[0].Watcher, o.LastNews = watcher, start
		if into, _, _ := DefaultPolicy().Absorb(s, o, start); (into.Timers.News != 0) != watcher {
			t.Errorf("only the watcher's before: %t, timers %+v", watcher, into.Timers)
		}
	}
}
