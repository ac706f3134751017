package incident

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const factWrites, factReads = "produce_per_second", "consume_per_second"

// lagBy makes group a fall behind with these rates, of which the named one has changed.
func (w *world) lagBy(changed string, writes, reads float64) {
	w.set("a", diagnose.LagStableGroup, diagnose.SignBehind, behind, func(d *diagnose.Diagnosis) {
		f := &d.Findings[0]
		f.Headline, f.Facts = changed, []diagnose.Fact{diagnose.FactCount(factWrites, writes), diagnose.FactCount(factReads, reads)}
		if changed != "" {
			f.Facts = append(f.Facts, diagnose.FactYes(changed, true))
		}
	})
}

func TestANewCauseTakesTheCardOnceTwoChecksAgree(t *testing.T) {
	w := newWorld(t, KindLag)
	w.lagBy(factWritesRose, 80, 41)
	w.step(delivery(w.notice("a")))
	w.lagBy(factReadsFell, 80, 2.5)
	if w.pass(m); w.s.cause().Headline != factWritesRose {
		t.Error("one check was enough")
	}
	w.pass(confirmWithin)
	if reads, _ := w.s.cause().Fact(factReads); w.s.cause().Headline != factReadsFell || reads.Number != 2.5 {
		t.Errorf("the card has %+v", w.s.cause())
	}
	w.pass(10 * m)
	w.want(diagnose.LagStableGroup, true, LineChanged)
	if !slices.ContainsFunc(w.s.History, func(v Verdict) bool { return v.Shift.WritesRose }) {
		t.Errorf("the first cause isn't in %+v", w.s.History)
	}
}

func TestACauseThatOneCheckFindsLeavesNoTrace(t *testing.T) {
	w := newWorld(t, KindLag)
	w.lagBy(factWritesRose, 80, 41)
	w.step(delivery(w.notice("a")))
	w.lagBy(factReadsFell, 80, 2.5)
	w.pass(m)
	w.lagBy(factWritesRose, 80, 41)
	w.pass(5 * m)
	if w.want(diagnose.LagStableGroup, true); len(w.s.History) != 1 {
		t.Errorf("the history is %+v", w.s.History)
	}
}

func TestNoColourLastsOnlySeconds(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.SlowBatch, diagnose.SignStalled)
	w.set("a", diagnose.Quiet, "")
	w.step(LookAsked{})
	w.lagBy("", 80, 41)
	w.pass(10 * s)
	if w.step(LookAsked{}); w.s.LeadStanding().State != diagnose.Unhealthy {
		t.Fatal("worse news had to wait")
	}
	w.set("a", diagnose.Quiet, "")
	w.pass(10 * s)
	if w.step(LookAsked{}); w.s.LeadStanding().State != diagnose.Unhealthy {
		t.Error("it was orange for 10 s")
	}
	if w.pass(shortestColour); w.s.LeadStanding().State != diagnose.Healthy {
		t.Error("it stays orange")
	}
}

func TestADeployIsNoCauseToKeep(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.RollingDeploy, "")
	w.step(delivery(w.alert("a")))
	w.set("a", diagnose.Undecided, diagnose.SignStalled)
	w.pass(m)
	w.want(diagnose.Undecided, true, LineCall)
}

func TestABacklogThatDrainsIsYellowUntilItsRecordsAreYoung(t *testing.T) {
	w := newWorld(t, KindLag)
	w.traits.Lag, w.traits.Wait = 9000, 9*m
	w.lagBy(factWritesRose, 80, 41)
	w.step(delivery(w.notice("a")))
	draining := func(d *diagnose.Diagnosis) {
		d.Findings[0].Urgency, d.Health[0].State, d.Health[0].Signs[0].State = diagnose.NothingToDo, diagnose.Recovering, diagnose.Recovering
	}
	for _, isDoubted := range []bool{false, false, true, true, false} {
		if w.set("a", diagnose.Quiet, diagnose.SignBehind, draining); isDoubted {
			w.set("a", diagnose.Undecided, diagnose.SignBehind, behind)
		}
		w.traits.Lag -= 1000
		if w.pass(m); w.s.LeadStanding().State != diagnose.Healthy || !w.s.IsAiling() {
			t.Fatalf("at a lag of %d it is %s, and ailing: %t", w.traits.Lag, w.s.LeadStanding().State, w.s.IsAiling())
		}
	}
	w.traits.Wait = 4 * m
	w.pass(m)
	w.want(diagnose.LagStableGroup, false)
}

func TestABrokersCardStaysOpenAsAGroupLeavesIt(t *testing.T) {
	outage := diagnosis(diagnose.BrokerDown, diagnose.Confirmed, 0).Primary()
	outage.Subject, outage.Urgency = "broker 1", diagnose.ActNow
	w := newWorld(t, KindLag)
	w.set("a", diagnose.Undecided, diagnose.SignStalled, func(d *diagnose.Diagnosis) { d.Findings = []diagnose.Finding{outage} })
	w.step(delivery(w.notice("a")))
	ofBroker := w.s.makeWatcherAlert(w.s.firstAlert(), Broker(1))
	ofBroker.Kind, ofBroker.Firing = KindBroker, true
	w.s.Alerts = append(w.s.Alerts, ofBroker)
	w.set("a", diagnose.CrashLoop, diagnose.SignStalled, func(d *diagnose.Diagnosis) { d.Findings = append(d.Findings, outage) })

	w.s.Looking, w.s.LookSeq = true, w.s.LookSeq+1
	st, effects := w.p.Step(w.s, Examined{Diagnosed: Diagnosed{Seq: w.s.LookSeq, Diagnosis: w.groups["a"]()}}, w.now)
	if !slices.ContainsFunc(effects, func(e Effect) bool { _, isSplit := e.(Split); return isSplit }) {
		t.Error("the group gets no card of its own")
	}
	if st.Lead.isGroup() || st.cause().Class != diagnose.BrokerDown || !st.IsAiling() {
		t.Errorf("the card is about %s, has %s, and is ailing: %t", st.Lead, st.cause().Class, st.IsAiling())
	}
}
