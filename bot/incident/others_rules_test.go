package incident

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// joinTwoGroups is a card that orders leads, with the alert x on billing.
func joinTwoGroups() State {
	s := joinCard("a", joinOrders, diagnose.SlowBatch)
	s.Alerts, s.Subjects = append(s.Alerts, joinAlert("x", joinBilling)), append(s.Subjects, joinBilling)
	joinAil(&s)
	return s
}

// joinSplitOff names the alerts that leave the card, and a watcher's by its group.
func joinSplitOff(m *move) (names []string) {
	for _, e := range m.effects {
		split, ok := e.(Split)
		if ok && len(split.Alerts) == 0 {
			names = append(names, "empty")
		}
		for _, a := range split.Alerts {
			if a.Watcher {
				a.Fingerprint = a.Subject.Name
			}
			names = append(names, a.Fingerprint)
		}
	}
	return names
}

func TestWhichOtherSubjectsALookMeasures(t *testing.T) {
	var s State
	ended := func(x Standing) { x.Subject = joinBilling; s.Alerts[1].Firing, s.Standings[0] = false, x }
	runJoinRows(t, func() { s = joinTwoGroups() }, func() any { return s.Others() }, []joinRow{
		{"a group besides the lead", nil, "[{ group billing}]"},
		{"each once", func() { s.Alerts = append(s.Alerts, joinAlert("y", joinBilling)) }, "[{ group billing}]"},
		{"none when closed", func() { s.Phase = Closed }, "[]"},
		{"no broker", func() { s.Alerts[1].Subject = Broker(1) }, "[]"},
		{"a gathered broker", func() { s.Kind, s.Alerts[1].Subject, s.Alerts[1].Cluster = KindRest, Broker(1), "test" }, "[{test broker 1}]"},
		{"not a well one whose alert ended", func() { ended(Standing{State: diagnose.Healthy}) }, "[]"},
		{"one that was unwell", func() { ended(joinStopped(joinBilling)) }, "[{ group billing}]"},
		{"not for being unwell in another cluster", func() { ended(joinStopped(joinBilling)); s.Standings[0].Cluster = "test" }, "[]"},
		{"one that is unknown", func() { ended(Standing{State: diagnose.HealthUnknown}) }, "[{ group billing}]"},
		{"not after the end", func() { ended(joinStopped(joinBilling)); s.Phase = Resolved }, "[]"},
		{"the longest unmeasured first", func() {
			s.Alerts, s.Standings[0].Subject = append(s.Alerts, joinAlert("y", joinMail)), joinBilling
		}, "[{ group mail} { group billing}]"},
	})
}

func TestWhenAWatchersReportIsStillUnchecked(t *testing.T) {
	var s State
	runJoinRows(t, func() { s = joinTwoGroups(); s.Alerts[1].Watcher = true }, func() any { return s.hasUnchecked() }, []joinRow{
		{"an unmeasured group", nil, true},
		{"a measured one", func() { s.Standings[0].Subject = joinBilling }, false},
		{"measured in another cluster", func() { s.Standings[0].Subject, s.Alerts[1].Cluster = joinBilling, "test" }, true},
		{"a sender's alert", func() { s.Alerts[1].Watcher = false }, false},
		{"a broker", func() { s.Alerts[1].Subject = Broker(1) }, false},
		{"a broker beyond the bounds", func() { s.Alerts[1].Subject, s.Kind = Broker(1), KindRest }, true},
		{"a list that isn't diagnosed", func() { s.Kind = KindEarlier }, false},
	})
}

func TestWhichGroupsStayOnACard(t *testing.T) {
	var s State
	var before, x Standing
	apart := func() { x.Sign.Since = at(time.Hour) }
	ailed := func() { before, x.Class = joinStopped(joinBilling), diagnose.OpenTransaction }
	longWell := func() { x.ByBroker, before.Course = true, Course{Wells: 2, WellSince: at(-time.Hour)} }
	otherTimer := func() {
		before, x.Class, s.Standings[0].Course.Trigger = joinStopped(joinBilling), diagnose.SessionTimeout, diagnose.PollInterval
	}
	well := func() { x.State = diagnose.Healthy }
	own := func() { well(); s.Alerts[0].Watcher, s.Alerts[1].Watcher = true, true }
	runJoinRows(t, func() { s, before, x = joinTwoGroups(), Standing{}, joinStopped(joinBilling) }, func() any {
		return (&move{state: s, now: start}).belongsOnCard(s.LeadStanding(), before, x)
	}, []joinRow{
		{"it stopped with the lead", nil, true},
		{"it stopped at another time", apart, false},
		{"the card has recovered", func() { s.Gone = start }, false},
		{"its health isn't measured", func() { x.State = "" }, true},
		{"brokers stopped it", func() { apart(); x.ByBroker = true }, true},
		{"it has the lead's cause", func() { apart(); x.Cause = "group orders" }, true},
		{"another class on the lead's subject", func() { apart(); x.Cause, x.Class = "group orders", diagnose.HotPartition }, false},
		{"it stops after an hour of health", longWell, false},
		{"it stops within the hour", func() { longWell(); before.Course.WellSince = at(1 - time.Hour) }, true},
		{"it stays healthy", func() { longWell(); well() }, true},
		{"it stops after an hour on a green card", func() { longWell(); s.Gone = start }, true},
		{"one eviction by another timer", otherTimer, true},
		{"a loop by another timer", func() { otherTimer(); x.Period = time.Minute }, false},
		{"a backlog and another timer", func() { otherTimer(); x.Backlog = diagnose.Yes }, false},
		{"a loop by the same timer", func() { otherTimer(); x.Period, x.Class = time.Minute, diagnose.PollInterval }, true},
		{"it gets a fault of its own", ailed, false},
		{"it is well again", func() { ailed(); well() }, true},
		{"it keeps its fault", func() { ailed(); before.Class = x.Class }, true},
		{"it shows a symptom", func() { ailed(); x.Class = diagnose.LagStableGroup }, true},
		{"it is cut off", func() { ailed(); x.Class = diagnose.BrokerDown }, true},
		{"a symptom on a brokers' card", func() { ailed(); x.Class, s.Lead = diagnose.LagStableGroup, Subject{} }, false},
		{"it never was unwell", well, false},
		{"nor was the lead", func() { well(); s.Standings[0].Course.Ailed = false }, true},
		{"well, and explained", func() { well(); s.Joined = []Subject{joinBilling} }, true},
		{"well, and only the watcher's", own, true},
		{"well, and not yet posted", func() { own(); s.Hidden = true }, false},
	})
}

func TestWhatAnotherGroupsMeasurementDoesToACard(t *testing.T) {
	var s State
	var x Standing
	const format = "%s leads, again %t, occurrence %d, %d measured, split %v"
	want := func(lead string, again bool, occurrence, measured int, split ...string) string {
		return fmt.Sprintf(format, lead, again, occurrence, measured, split)
	}
	runJoinRows(t, func() { s, x = joinTwoGroups(), joinStopped(joinBilling) }, func() any {
		m := &move{state: s, now: start}
		m.keepOrSplitOthers([]Standing{x})
		return want(m.state.Lead.Name, m.state.Again, m.state.Occurrence, len(m.state.Standings), joinSplitOff(m)...)
	}, []joinRow{
		{"it is kept", nil, want("orders", false, 1, 2)},
		{"it is split off", func() { x.Sign.Since = at(time.Hour) }, want("orders", false, 1, 1, "x")},
		{"it shares only the time", func() { x.Traits = Traits{} }, want("orders", false, 1, 1, "x")},
		{"a gathering keeps it", func() { x.Sign.Since, s.Kind = at(time.Hour), KindRest }, want("orders", false, 1, 2)},
		{"it has left meanwhile", func() { x.Subject = joinMail }, want("orders", false, 1, 1)},
		{"it leads by now", func() { x.Subject, s.Standings = joinOrders, nil }, want("orders", false, 1, 0)},
		{"it takes over from a well lead", func() { s.Standings[0].State = diagnose.Healthy }, want("billing", true, 1, 2)},
		{"it relapses", func() {
			s.Gone, s.Standings[0].State, x.Cause = start, diagnose.Healthy, "group orders"
			s.Standings = append(s.Standings, Standing{Subject: joinBilling, At: start, State: diagnose.Healthy})
		}, want("billing", true, 1, 2)},
		{"it stays well", func() { s.Gone, x.Cause, x.State = start, "group orders", diagnose.Healthy }, want("orders", false, 1, 2)},
		{"it reopens a gathering", func() { s.Gone, s.Kind, s.Lead = start, KindRest, Subject{} }, want("", false, 2, 1)},
	})
}

func TestWhenAnotherGroupTakesTheLead(t *testing.T) {
	var s State
	const passed, kept = "billing true act-now", "orders false today"
	runJoinRows(t, func() {
		s = joinTwoGroups()
		s.Standings = append([]Standing{joinStopped(joinBilling)}, s.Standings...)
		s.Standings[0].Urgency, s.Standings[1].State = diagnose.ActNow, diagnose.Healthy
	}, func() any {
		m := move{state: s}
		m.passLead()
		return fmt.Sprintf("%s %t %s", m.state.Lead.Name, m.state.Again, m.state.cause().Urgency)
	}, []joinRow{
		{"the lead is well", nil, passed},
		{"the lead is unknown", func() { s.Standings[1].State = diagnose.HealthUnknown }, kept},
		{"the other is unknown", func() { s.Standings[0].State = diagnose.HealthUnknown }, kept},
		{"the other never ailed", func() { s.Standings[0].Course.Ailed = false }, kept},
		{"the lead has left", func() { s.Standings[0].State, s.Standings = diagnose.Healthy, s.Standings[:1] }, passed},
		{"the other is no group", func() { s.Standings[0].Subject = Broker(1) }, kept},
		{"brokers lead", func() { s.Lead = Subject{} }, " false today"},
		{"there is no verdict", func() { s.Diagnosis = nil }, "orders false "},
	})
}

func TestGroupThatIsSplitOffTakesItsAlertsAlong(t *testing.T) {
	s, d := joinTwoGroups(), &Dismissal{Reason: AsJob}
	s.Alerts, s.Joined = append(s.Alerts, joinAlert("y", joinBilling)), []Subject{joinBilling, joinOrders}
	s.Standings = append(s.Standings, joinStopped(joinBilling))
	s.Alerts[1].Firing = false
	for i := range s.Standings {
		s.Standings[i].Course.Began, s.Standings[i].Course.PeakLag = start, 900
		s.Standings[i].Course.BeganWith = diagnose.SlowBatch
	}
	watcher := func(a Alert, group Subject) Alert {
		a.Fingerprint, a.Subject, a.Firing, a.Watcher = WatcherFingerprint("prod", "ops", group), group, true, true
		return a
	}
	split := func(group Subject, want Alert) *move {
		m := &move{state: s.clone()}
		first := Verdict{Class: diagnose.SlowBatch, Subject: group.String(), At: s.standingOf("", group).Course.Stopped}
		carried := map[Subject][]Carried{joinBilling: {{joinBilling, s.ID, start, 900, first}}, joinOrders: {{joinOrders, s.ID, start, 900, first}}}[group]
		if m.splitSubjects([]Subject{group}, d); !reflect.DeepEqual(m.effects, []Effect{Split{Alerts: []Alert{want}, Dismissal: d, Carried: carried}}) || !m.needsEdit {
			t.Errorf("%s: effects %+v, reworded %t", group, m.effects, m.needsEdit)
		}
		return m
	}
	left := split(joinBilling, s.Alerts[2]).state
	if got := fmt.Sprint(left.Subjects, left.Joined, len(left.Alerts), len(left.Standings)); got != "[group orders] [group orders] 1 1" {
		t.Errorf("the card keeps %s", got)
	}
	if lead := split(joinOrders, s.Alerts[0]).state.Lead; lead != joinBilling {
		t.Errorf("%s leads", lead)
	}
	s.Alerts[2].Firing = false
	split(joinBilling, watcher(s.Alerts[1], joinBilling))
	split(joinMail, watcher(s.Alerts[0], joinMail))
}

func TestMovedAlertEndsHereAndBeginsThere(t *testing.T) {
	for waking, begins := range map[bool]time.Time{false: at(time.Hour), true: start} {
		m := &move{state: joinTwoGroups(), now: at(time.Hour)}
		m.state.Waking = waking
		moved, ended := m.state.Alerts[1], m.state.Alerts[1]
		moved.StartsAt, ended.Firing, ended.EndsAt, ended.Occurrence = begins, false, m.now, 0
		m.moveAlerts(func(a Alert) bool { return a.Subject == joinBilling })
		if !reflect.DeepEqual(m.effects, []Effect{Split{Alerts: []Alert{moved}}}) || m.needsEdit == waking {
			t.Errorf("waking %t: effects %+v, reworded %t", waking, m.effects, m.needsEdit)
		}
		if !reflect.DeepEqual(m.state.Alerts, []Alert{joinAlert("a", joinOrders), ended}) {
			t.Errorf("waking %t: the card keeps %+v", waking, m.state.Alerts)
		}
	}
}

func TestWhichAlertsAnIndependentCauseTakes(t *testing.T) {
	var s State
	var f diagnose.Finding
	groups := func() { s, f = joinTwoGroups(), joinFinding(diagnose.OpenTransaction, joinOrders); f.Unrelated = true }
	runJoinRows(t, func() {
		s, f = joinCard("a", Broker(1), diagnose.CacheThrash), joinFinding(diagnose.DiskFull, Broker(1))
	}, func() any {
		m := &move{state: s, now: start}
		m.splitAlerts(f)
		return joinSplitOff(m)
	}, []joinRow{
		{"what it explains", nil, "[a]"},
		{"none if it is unrelated", func() { f.Unrelated = true }, "[]"},
		{"not what it can't move", func() { s.Alerts[0].Kind = KindOther }, "[]"},
		{"none if it is harmless", func() { f.Urgency = diagnose.NothingToDo }, "[]"},
		{"harmless, after the recovery", func() { f.Urgency, s.Gone = diagnose.NothingToDo, start }, "[a]"},
		{"all that came after the end", func() { f.Unrelated, s.Waking = true, true }, "[a]"},
		{"all of the lead's, and no other group's", groups, "[a]"},
		{"all if it is no group's", func() { groups(); f.Subject = "broker 1" }, "[a x]"},
		{"another group's takes only what it explains", func() { groups(); f.Subject = "group billing" }, "[]"},
		{"another group's takes that group's", func() { groups(); f.Subject, f.Unrelated = "group billing", false }, "[x]"},
		{"the lead goes along where no alert names it", func() { groups(); s.Alerts[0].Subject = Broker(1) }, "[orders a]"},
	})
}

func TestCommonOutageNeedsTwoStoppedGroups(t *testing.T) {
	var s State
	runJoinRows(t, func() {
		s = joinTwoGroups()
		s.Standings = append(s.Standings, Standing{Subject: joinMail}, joinStopped(joinBilling))
	}, func() any { return len(s.Common()) }, []joinRow{
		{"two of three", nil, 2},
		{"one", func() { s.Standings = s.Standings[:2] }, 0},
		{"brokers lead", func() { s.Lead = Subject{} }, 0},
	})
}
