package incident

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

var joinOrders, joinBilling, joinMail = Subject{SubjectGroup, "orders"}, Subject{SubjectGroup, "billing"}, Subject{SubjectGroup, "mail"}

// joinRow changes a base case. Results are compared as they print.
type joinRow struct {
	name   string
	change func()
	want   any
}

func runJoinRows(t *testing.T, base func(), result func() any, rows []joinRow) {
	t.Helper()
	for _, r := range rows {
		t.Run(r.name, func(t *testing.T) {
			if base(); r.change != nil {
				r.change()
			}
			if got := fmt.Sprint(result()); got != fmt.Sprint(r.want) {
				t.Errorf("got %q, want %q", got, fmt.Sprint(r.want))
			}
		})
	}
}

// joinAlert is a warning whose name says nothing about what it measures.
func joinAlert(id string, sub Subject) Alert {
	return Alert{Fingerprint: id, Name: id, Kind: KindLag, Firing: true, StartsAt: start, Severity: "warning", Subject: sub, Channel: "ops", Occurrence: 1}
}

func joinFinding(c diagnose.Class, sub Subject) diagnose.Finding {
	return diagnose.Finding{Class: c, Family: familyOf(c), Confidence: diagnose.Confirmed, Urgency: diagnose.Today, Subject: sub.String()}
}

// joinCard is an open, diagnosed incident with one alert, which has the incident's id.
func joinCard(id string, sub Subject, c diagnose.Class) State {
	s := State{ID: id, Cluster: "prod", Kind: KindLag, Phase: Firing, Opened: start, Since: start, Occurrence: 1, Subjects: []Subject{sub},
		Alerts: []Alert{joinAlert(id, sub)}, Diagnosis: &diagnose.Diagnosis{At: start, Findings: []diagnose.Finding{joinFinding(c, sub)}}}
	if sub.isGroup() {
		s.Lead = sub
	}
	return s
}

func joinCause(s State) *diagnose.Finding { return &s.Diagnosis.Findings[0] }

// joinStopped is a group whose consumers have hung since the start.
func joinStopped(sub Subject) Standing {
	return Standing{Subject: sub, At: start, State: diagnose.Unhealthy, Class: diagnose.SlowBatch, Cause: sub.String(),
		Sign: diagnose.Sign{Kind: diagnose.SignStalled, Since: start}, Course: Course{Ailed: true, Stopped: start}, Traits: Traits{Hosts: []string{"10.0.0.1"}}}
}

func joinAil(s *State) { s.Standings = []Standing{joinStopped(s.leadSubject())} }

func joinEnd(s *State) {
	s.Phase, s.Ended, s.Alerts[0].Firing, s.Alerts[0].EndsAt = Resolved, start, false, start
}

func joinIndex(all ...State) *Index {
	b := NewIndex(DefaultPolicy())
	for _, s := range all {
		b.Put(s)
	}
	return b
}

func joinID(s State, found bool) string {
	if !found {
		return "none"
	}
	return s.ID
}

func TestAlertBelongsToTheIncidentWhereItFires(t *testing.T) {
	var s, o State
	runJoinRows(t, func() {
		s, o = joinCard("a", joinOrders, diagnose.SlowBatch), joinCard("b", joinOrders, diagnose.SlowBatch)
		o.Alerts[0].Fingerprint = "a"
	}, func() any { return joinID(joinIndex(s, o).Known("a")) }, []joinRow{
		{"it has moved on", nil, "b"},
		{"it has moved to an older one", func() { s.Opened = at(1) }, "b"},
		{"it has ended in the later one", func() { o.Alerts[0].Firing = false }, "a"},
		{"the later one only gathers", func() { o.Kind = KindRest }, "a"},
		{"ended in both, the newer has it", func() { s.Alerts[0].Firing, o.Alerts[0].Firing = false, false }, "b"},
		{"ended in both, the newer keeps it", func() { s.Alerts[0].Firing, o.Alerts[0].Firing, s.Opened = false, false, at(1) }, "a"},
		{"only a gathering has it", func() { s.Phase, o.Kind = Closed, KindRest }, "b"},
		{"both are closed", func() { s.Phase, o.Phase = Closed, Closed }, "none"},
	})
}

func TestClosedIncidentLeavesNoTraceInTheIndex(t *testing.T) {
	s, o := joinCard("a", joinOrders, diagnose.SlowBatch), joinCard("b", joinOrders, diagnose.SlowBatch)
	s.Joined, s.Alerts, o.Alerts = []Subject{joinBilling}, append(s.Alerts, o.Alerts[0]), append(o.Alerts, joinAlert("c", joinOrders))
	b := joinIndex(s, o)
	if got := joinID(b.About("prod", joinBilling)) + joinID(b.About("test", joinBilling)); got != "anone" {
		t.Errorf("a joined group is found in %s", got)
	}
	s.Phase, o.Phase = Closed, Closed
	b.Put(s)
	if got := joinID(b.Known("b")) + joinID(b.About("prod", joinOrders)) + joinID(b.About("prod", joinBilling)); got != "bbnone" {
		t.Errorf("after closing one: %s", got)
	}
	if b.Put(o); len(b.byID)+len(b.byFingerprint)+len(b.bySubject) > 0 {
		t.Errorf("left over: %+v", b)
	}
}

func TestWhichIncidentAnswersForASubject(t *testing.T) {
	var s, o State
	runJoinRows(t, func() {
		s, o = joinCard("a", joinOrders, diagnose.SlowBatch), joinCard("b", joinOrders, diagnose.SlowBatch)
	}, func() any {
		return joinID(joinIndex(s, o).About("prod", joinOrders)) + joinID(joinIndex(o, s).About("prod", joinOrders)) + " oldest " + joinIndex(o, s).All()[0].ID
	}, []joinRow{
		{"of one age, the later id", nil, "bb oldest a"},
		{"the newer", func() { s.Opened = at(1) }, "aa oldest b"},
		{"an open one before a newer", func() { o.Opened, o.Phase = at(1), Resolved }, "aa oldest a"},
		{"an ended one before a gathering", func() { s.Phase, o.Kind = Resolved, KindRest }, "aa oldest a"},
	})
}

func TestWhereANewAlertIsPlaced(t *testing.T) {
	var s State
	var a Alert
	onBroker := func() { s, a.Subject = joinCard("a", Broker(1), diagnose.DiskFull), Broker(1) }
	explained := func() {
		a.Subject, a.Kind = joinBilling, KindMembership
		joinCause(s).Touched = []diagnose.Touched{{Subject: "group billing", Until: start}}
	}
	runJoinRows(t, func() { s, a = joinCard("a", joinOrders, diagnose.SlowBatch), joinAlert("x", joinOrders) }, func() any {
		id, why, ok := joinIndex(s).Place("prod", a, "", start)
		return fmt.Sprintf("%s/%s/%t", id, why, ok)
	}, []joinRow{
		{"with its subject", nil, "a/same_subject/true"},
		{"an end that never fired", func() { a.Firing = false }, "/never_fired/false"},
		{"not across channels", func() { a.Channel = "dev" }, "//false"},
		{"not across clusters", func() { s.Cluster = "test" }, "//false"},
		{"not where the card is no answer", func() { s.Diagnosis, a.Severity = nil, "critical" }, "//false"},
		{"a group is back with any kind", func() { s.Phase, a.Kind = Resolved, KindMembership }, "a/same_subject/true"},
		{"a broker is back with the same kind", func() { onBroker(); s.Phase = Resolved }, "a/same_subject/true"},
		{"a broker is not back with another kind", func() { onBroker(); s.Phase, a.Kind = Resolved, KindFetch }, "//false"},
		{"an open broker takes any kind", func() { onBroker(); a.Kind = KindFetch }, "a/same_subject/true"},
		{"with what explains it", explained, "a/explained/true"},
		{"not explained by another cluster", func() { explained(); s.Cluster = "test" }, "//false"},
		{"not explained by what has recovered", func() { explained(); s.Gone = start }, "//false"},
		{"not explained in another channel", func() { explained(); a.Channel = "dev" }, "//false"},
		{"the watcher's is never explained", func() { explained(); a.Watcher = true }, "//false"},
	})
}

func TestWhereAKnownAlertIsPlaced(t *testing.T) {
	var s, o State
	var a Alert
	const stays = "a/known_fingerprint"
	atCoordinator := func() { a.Subject, a.Kind = Broker(1), KindMembership }
	runJoinRows(t, func() {
		s, o, a = joinCard("a", joinOrders, diagnose.SlowBatch), joinCard("b", joinOrders, diagnose.PollInterval), joinAlert("a", joinOrders)
		joinEnd(&s)
		a.StartsAt = at(time.Second)
	}, func() any {
		id, why, _ := joinIndex(s, o).Place("prod", a, "", start)
		return id + "/" + string(why)
	}, []joinRow{
		{"on its group's open card", nil, "b/same_subject"},
		{"its own is still open", func() { s.Phase = Firing }, stays},
		{"a late repeat", func() { a.StartsAt = start }, stays},
		{"the other card is over", func() { o.Phase = Resolved }, stays},
		{"the other card has another lead", func() { o.Lead = joinBilling }, stays},
		{"the other card is in another channel", func() { o.Alerts[0].Channel = "dev" }, stays},
		{"a gathered one is placed anew", func() { s.Kind, s.Phase = KindRest, Firing }, "b/same_subject"},
		{"a gathered one ends where it is", func() { s.Kind, a.Firing = KindRest, false }, stays},
		{"a gathered one repeats where it is", func() { s.Kind, s.Phase, s.Alerts[0].Firing = KindRest, Firing, true }, stays},
		{"a coordinator's that nothing explains", atCoordinator, stays},
		{"a coordinator's for another group", func() {
			atCoordinator()
			joinCause(o).Coordinator = "broker 1"
		}, "b/explained"},
	})
}

func TestWhichCardTakesInADiagnosedIncident(t *testing.T) {
	var s, o, third State
	byBroker := func() {
		s, o.Standings = joinCard("a", Broker(1), diagnose.BrokerDown), []Standing{{Subject: joinOrders, ByBroker: true}}
	}
	found := func() { joinCause(s).Class, o.Alerts[0].Subject = diagnose.HotPartition, Broker(1) }
	runJoinRows(t, func() {
		s, o, third = joinCard("a", joinOrders, diagnose.SlowBatch), joinCard("b", joinOrders, diagnose.SlowBatch), State{Phase: Closed}
	}, func() any { return joinID(joinIndex(s, o, third).FindHome(o)) }, []joinRow{
		{"one with its cause", nil, "a"},
		{"the oldest with its cause", func() { third = joinCard("c", joinOrders, diagnose.SlowBatch); third.Opened = at(-1) }, "c"},
		{"not an unposted one", func() { s.Hidden = true }, "none"},
		{"not a gathering", func() { s = NewGathering("a", "ops", KindRest) }, "none"},
		{"not a closed card", func() { s.Dismissal = &Dismissal{} }, "none"},
		{"not for another cause", func() { joinCause(s).Class = diagnose.HotPartition }, "none"},
		{"one that began with it", func() { s = joinCard("a", joinBilling, diagnose.SlowBatch); joinAil(&s); joinAil(&o) }, "a"},
		{"not one that shares only the time", func() {
			s = joinCard("a", joinBilling, diagnose.SlowBatch)
			joinAil(&s)
			joinAil(&o)
			o.Standings[0].Traits.Hosts = []string{"10.0.0.2"}
		}, "none"},
		{"the outage behind it", byBroker, "a"},
		{"the outage, even if closed", func() { byBroker(); s.Dismissal = &Dismissal{} }, "a"},
		{"not an outage that is over", func() { byBroker(); s.Phase = Resolved }, "none"},
		{"not an unrelated outage", func() { byBroker(); o.Standings = nil }, "none"},
		{"not a broker's lesser trouble", func() { byBroker(); joinCause(s).Class = diagnose.ISRFlapping }, "none"},
		{"not once acknowledged", func() { byBroker(); o.AckedBy = "anna" }, "none"},
		{"not across clusters", func() { byBroker(); s.Cluster = "test" }, "none"},
		{"that of the group it found", found, "a"},
		{"not that of another group", func() { found(); s.Subjects = []Subject{joinBilling} }, "none"},
		{"not an unposted one of that group", func() { found(); s.Hidden = true }, "none"},
		{"not where it found no group", func() { found(); o.Lead, s.Subjects = Subject{}, []Subject{Broker(2)} }, "none"},
		{"a rolling restart", func() {
			s, o = joinCard("a", Broker(1), diagnose.RestartBurst), joinCard("b", Broker(2), diagnose.RestartBurst)
			s.Restarted = []int32{1}
		}, "a"},
	})
}

func TestWhenACardCoversWhatTheWatcherSaw(t *testing.T) {
	var s State
	var a Alert
	otherLead := func() { s.Lead, s.Alerts[0].Firing, s.Standings[0].Subject = joinBilling, false, joinBilling }
	outage := func() {
		s, a.Subject = joinCard("a", Broker(1), diagnose.BrokerDown), Subject{Kind: SubjectCluster}
		joinAil(&s)
	}
	runJoinRows(t, func() {
		s, a = joinCard("a", joinOrders, diagnose.SlowBatch), joinAlert("x", joinOrders)
		joinAil(&s)
	}, func() any { return joinIndex(s).Covers("prod", a, start) }, []joinRow{
		{"its own trouble", nil, true},
		{"another group's", func() { a.Subject = joinMail }, false},
		{"another cluster's", func() { s.Cluster = "test" }, false},
		{"gathered from that cluster", func() { s.Cluster, s.Alerts[0].Cluster = "", "prod" }, true},
		{"a former group", otherLead, false},
		{"only its alert fires", func() { otherLead(); s.Alerts[0].Firing = true }, true},
		{"it only leads", func() { otherLead(); s.Lead = joinOrders }, true},
		{"it only was unwell", func() { otherLead(); s.Standings[0].Subject = joinOrders }, true},
		{"a harmless card", func() { s.Standings = nil }, false},
		{"a card that is being diagnosed", func() { s.Standings, s.Looking = nil, true }, true},
		{"seen at the recovery", func() { s.Gone = start }, false},
		{"seen before the recovery", func() { s.Gone = at(1) }, true},
		{"seen before a harmless card's end", func() { s.Gone, s.Standings = at(1), nil }, false},
		{"a warning in another channel", func() { a.Channel = "dev" }, true},
		{"urgent in another channel", func() { a.Channel, a.Severity = "dev", "critical" }, false},
		{"urgent in its channel", func() { a.Severity = "critical" }, true},
		{"the brokers' outage", outage, true},
		{"another cluster's outage", func() { outage(); s.Cluster = "test" }, false},
		{"an unmeasured outage", func() { outage(); s.Standings, s.Looking = nil, true }, false},
		{"a full cache is no outage", func() { outage(); joinCause(s).Class = diagnose.CacheThrash }, false},
	})
}

func TestWhichAlertsADiagnosisExplains(t *testing.T) {
	var s State
	var a Alert
	var f *diagnose.Finding
	var now time.Time
	second := func() { s.Diagnosis.Findings = []diagnose.Finding{joinFinding(diagnose.HotPartition, joinMail), *f} }
	lag := []diagnose.Class{diagnose.LagStableGroup}
	onBroker := func() { a.Subject, f.Touched[0].Subject = Broker(2), "broker 2" }
	runJoinRows(t, func() {
		s, a, now = joinCard("a", Broker(1), diagnose.BrokerDown), joinAlert("x", joinOrders), at(15*time.Minute)
		f, a.Kind = joinCause(s), KindMembership
		f.Touched = []diagnose.Touched{{Subject: "group orders", Until: start}}
	}, func() any { return s.Explains(a, DefaultPolicy(), now) }, []joinRow{
		{"a touched group, for 15 minutes", nil, true},
		{"no longer", func() { now = now.Add(1) }, false},
		{"longer after a new verdict", func() { now, s.History = now.Add(1), []Verdict{{At: at(1)}} }, true},
		{"none before a verdict", func() { s.Diagnosis = nil }, false},
		{"none by an open finding", func() { f.Confidence = diagnose.Open }, false},
		{"none by an undecided one", func() { f.Class = diagnose.Undecided }, false},
		{"by a later finding", func() { second(); joinCause(s).Confidence = diagnose.Open }, true},
		{"no critical one on a green card", func() { second(); joinCause(s).Urgency, a.Severity = diagnose.NothingToDo, "critical" }, false},
		{"not an untouched group", func() { a.Subject = joinBilling }, false},
		{"not what began later", func() { a.StartsAt = at(1) }, false},
		{"not lag as such", func() { a.Kind = KindLag }, false},
		{"lag that the class explains", func() { a.Kind, f.Explains = KindLag, lag }, true},
		{"not a group's other alerts", func() { a.Kind, f.Explains = KindBroker, lag }, false},
		{"a touched broker's replicas", func() { onBroker(); a.Kind = KindBroker }, true},
		{"not a touched broker's members", onBroker, false},
		{"not a touched broker's lag", func() { onBroker(); a.Kind, f.Explains = KindLag, lag }, false},
		{"the cause's own subject", func() { a.Subject = Broker(1) }, true},
		{"not what the class can't move", func() { a.Subject, a.Kind = Broker(1), KindOther }, false},
		{"not a basic fault named in passing", func() { a.Subject = Broker(1); second() }, false},
		{"another fault named in passing", func() { a.Subject, *f = Broker(1), joinFinding(diagnose.CacheThrash, Broker(1)); second() }, true},
	})
}

func TestWhenAnEvictionExplainsItsCoordinatorsAlert(t *testing.T) {
	var s State
	var a Alert
	cite := func(coordinator, path string) {
		joinCause(s).Coordinator, joinCause(s).Citations = coordinator, []diagnose.Citation{{Path: path}}
	}
	runJoinRows(t, func() {
		s, a = joinCard("a", joinOrders, diagnose.PollInterval), joinAlert("x", Broker(1))
		a.Kind, a.StartsAt, joinCause(s).Coordinator = KindMembership, at(time.Minute), "broker 1"
	}, func() any { return s.Explains(a, DefaultPolicy(), start) }, []joinRow{
		{"it began within a minute", nil, true},
		{"it began later", func() { a.StartsAt = a.StartsAt.Add(1) }, false},
		{"another coordinator", func() { joinCause(s).Coordinator = "broker 12" }, false},
		{"an earlier release's finding cites it", func() { cite("", "brokers[1].errors") }, true},
		{"an earlier release's finding cites another", func() { cite("", "brokers[12].errors") }, false},
		{"it is cited, and another is the coordinator", func() { cite("broker 12", "brokers[1].errors") }, false},
		{"it is not about members", func() { a.Kind = KindFetch }, false},
		{"it is not about a broker", func() { a.Subject.Kind = SubjectTopic }, false},
		{"the finding is no eviction", func() { joinCause(s).Family = diagnose.FamilyStall }, false},
		{"the finding names no group", func() { joinCause(s).Subject = "cluster" }, false},
	})
}
