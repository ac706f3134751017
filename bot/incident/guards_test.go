package incident

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// An open incident must not hide the next outage.

func TestRecoveredGroupOfACommonCardIsHeardAgain(t *testing.T) {
	for _, ack := range []bool{true, false} {
		w := newWorld(t, KindLag)
		w.set("a", diagnose.GroupWithoutMembers, diagnose.SignUnread)
		w.set("b", diagnose.GroupWithoutMembers, diagnose.SignUnread)
		w.step(delivery(w.notice("a"), w.notice("b")))
		if ack {
			w.step(Acknowledged{By: "ana"})
		}
		w.pass(10 * m)
		w.set("b", diagnose.Quiet, "")
		w.pass(24 * h) // a was switched off for good
		w.said = nil
		w.set("b", diagnose.SlowBatch, diagnose.SignStalled)
		w.pass(2 * h)
		if len(w.split) != 1 || w.split[0].Subject.Name != "b" {
			t.Errorf("ack %v: b stopped again a day later: split off %v", ack, w.split)
		}
	}
}

func TestAcknowledgedFlappingDoesNotSwallowAnOutage(t *testing.T) {
	w := newWorld(t, KindLag)
	for i := range 48 { // a day of recovered evictions, never Act now
		w.set("a", diagnose.SessionTimeout, "")
		w.step(delivery(w.notice("a")))
		if i == 0 {
			w.step(Acknowledged{By: "ana"})
		}
		w.pass(30 * m)
	}
	w.said = nil
	w.set("a", diagnose.SessionTimeout, diagnose.SignUnread)
	w.pass(3 * h)
	if len(w.said) < maxCalls || w.said[0] != LineCall || w.s.AckedBy != "" {
		t.Errorf("3 h of Act now: said %v, flapping %v, acked by %q", w.said, w.s.Flapping, w.s.AckedBy)
	}
}

func (w *world) setFindings(fs ...diagnose.Finding) {
	w.brokers = func() diagnose.Diagnosis {
		d := diagnosis(fs[0].Class, diagnose.Confirmed, 60)
		d.Findings = slices.Clone(fs)
		d.Health = []diagnose.Health{{Subject: "cluster c", State: diagnose.Healthy}}
		return d
	}
}

func newFinding(c diagnose.Class, subject string, u diagnose.Urgency) diagnose.Finding {
	return diagnose.Finding{Class: c, Family: familyOf(c), Subject: subject, Urgency: u, Confidence: diagnose.Confirmed, Headline: string(c)}
}

func TestSecondUrgentBrokerMentionsAgain(t *testing.T) {
	w := newWorld(t, KindBroker)
	disk := newFinding(diagnose.DiskFull, "broker 1", diagnose.ActNow)
	w.setFindings(disk)
	a := fired(WatcherFingerprint("c", "", Subject{Kind: SubjectCluster}), Subject{Kind: SubjectCluster}, w.now)
	a.Watcher, a.Kind = true, KindBroker
	w.step(delivery(a))
	w.step(Acknowledged{By: "ana"})
	w.pass(5 * h)
	w.said = nil
	w.setFindings(newFinding(diagnose.BrokerDown, "broker 2", diagnose.ActNow), disk)
	w.pass(h)
	if !slices.Equal(w.said, []Line{LineCall, LineCall, LineCall}) {
		t.Errorf("broker 2 is down: said %v; the card shows %s", w.said, w.s.Diagnosis.Primary().Class)
	}
}

func TestBrokerThatStaysAwayLeavesTheCardOfItsFix(t *testing.T) {
	w := newWorld(t, KindFetch)
	thrash := newFinding(diagnose.CacheThrash, "broker 3", diagnose.Today)
	w.setFindings(thrash)
	w.step(delivery(fired("a", Broker(3), start)))
	w.pass(30 * m)
	o := newWorld(t, KindBroker)
	o.s.ID, o.now = "o", w.now
	o.setFindings(newFinding(diagnose.BrokerDown, "broker 1", diagnose.CanWait))
	down := fired("down", Broker(1), w.now)
	down.Name, down.Kind = "KafkaBrokerDown", KindBroker
	o.step(delivery(down))
	index := NewIndex(w.p)
	index.Put(w.s)
	home, found := index.FindHome(o.s)
	if !found {
		t.Fatal("the restart is not taken for the fix")
	}
	var effects []Effect
	w.s, _, effects = w.p.Absorb(home, o.s, w.now)
	w.take(effects)
	w.said = nil
	w.setFindings(newFinding(diagnose.BrokerDown, "broker 1", diagnose.ActNow), thrash)
	w.pass(h)
	if len(w.split) != 1 || w.split[0].Fingerprint != "down" {
		t.Errorf("broker 1 is Act now for an hour: split off %v", w.split)
	}
}

func TestLackOfNewsDoesNotCloseAnOutage(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.Quiet, "")
	w.step(delivery(w.alert("a")))
	w.pass(5 * h)
	w.step(Asked{})
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.pass(13 * h)
	if w.s.Phase == Closed {
		t.Errorf("closed while ailing %v", w.s.IsAiling())
	}
}

func TestOutageDoesNotEndByPassingForAJob(t *testing.T) {
	w := newWorld(t, KindLag)
	restsSince := func(since time.Time) func(*diagnose.Diagnosis) {
		return func(d *diagnose.Diagnosis) {
			d.Health[0].Signs = []diagnose.Sign{{Kind: diagnose.SignBetweenRuns, State: diagnose.Healthy, Since: since, UsualPauseSeconds: 300}}
		}
	}
	w.set("a", diagnose.GroupWithoutMembers, diagnose.SignUnread)
	w.step(delivery(w.notice("a")))
	w.set("a", diagnose.Quiet, "", restsSince(start.Add(-2*m)))
	w.pass(5 * m)
	w.want(diagnose.GroupWithoutMembers, true, LineCall)
	w.set("a", diagnose.Quiet, "", restsSince(w.now)) // it has run
	w.pass(2 * m)
	w.want(diagnose.GroupWithoutMembers, false, LineCall, LineResolved)
}
