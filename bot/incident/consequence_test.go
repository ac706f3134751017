package incident

import (
	"reflect"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestBrokersOutageKeepsWhatItDoesToAGroup(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.SessionTimeout, "")
	w.mend(h)
	w.outageAt = w.now
	w.stop(diagnose.Undecided, diagnose.SignStalled)
	w.pass(2 * m)
	w.step(delivery(w.notice("a")))
	w.want(diagnose.SessionTimeout, false)
	w.pass(70 * s)
	w.step(delivery(w.notice("a")))
	w.want(diagnose.Undecided, true, LineCall)
}

func TestAlertThatOutlivesARecoveryGetsItsOwnCard(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.step(delivery(w.alert("a")))
	if w.mend(14 * m); w.s.Stage() != StageSeemsOver || len(w.split) > 0 {
		t.Fatalf("it is %s, split off %v", w.s.Stage(), w.split)
	}
	w.pass(2 * m)
	if w.want(diagnose.SlowBatch, false); w.s.Stage() != StageOver || len(w.split) != 1 {
		t.Errorf("it is %s, split off %v", w.s.Stage(), w.split)
	}
}

func TestEveryFieldDeclaresItsLifetime(t *testing.T) {
	declared := len(fieldsByLife[oneThread]) + len(fieldsByLife[oneOccurrence]) + len(fieldsByLife[oneCheck])
	if all := reflect.TypeFor[State]().NumField(); declared != all {
		t.Errorf("%d of %d fields have a lifetime: %v", declared, all, fieldsByLife)
	}
}

// What an earlier release stored has no Mention, and doesn't say what an acknowledgement or a step was for.
func TestStoredIncidentGoesOn(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.StuckPartition, diagnose.SignStalled)
	w.step(Acknowledged{By: "ana"})
	w.s.Mention, w.s.Known, w.s.Standings[0].Course.Halt = Mention{}, Known{}, Halt{}
	w.s.Done = []Done{{Class: diagnose.StuckPartition, Step: "yesterday's", At: at(-24 * h)}, {Class: diagnose.StuckPartition, Step: "today's", At: w.now}}
	w.s = roundTrip(t, w.s)
	if got := w.s.DoneSteps(); len(got) != 1 || got[0] != "today's" {
		t.Errorf("done: %v", got)
	}
	w.set("a", diagnose.LagStableGroup, diagnose.SignBehind, behind)
	w.pass(4 * m)
	w.wantMention(QuietAcknowledged, 1)
	w.pass(2 * m)
	w.wantMention(QuietNotUrgent, 1)
}

func TestStepAgainstALoopWaitsForTheNextEviction(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.PollInterval, "", looping)
	w.step(delivery(w.notice("a")))
	w.pass(m)
	w.step(StepDone{Step: "restart", Class: diagnose.PollInterval, Wait: 2 * m})
	if w.pass(5 * m); !w.s.Done[0].Pending() {
		t.Fatalf("it was judged before any eviction: %+v", w.s.Done[0])
	}
	w.set("a", diagnose.PollInterval, "", looping)
	if w.pass(m); w.s.Done[0].Pending() || w.s.Done[0].Worked {
		t.Errorf("after the next eviction: %+v", w.s.Done[0])
	}
}

func TestKeptCauseLeavesTheDeadlineToTheLatestCheck(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.SlowBatch, diagnose.SignStalled)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled, func(d *diagnose.Diagnosis) { d.Findings[0].Impact = &diagnose.Impact{Lag: 7} })
	w.pass(2 * m)
	w.set("a", diagnose.Undecided, diagnose.SignBehind, func(d *diagnose.Diagnosis) {
		d.Findings[0].Urgency, d.Findings[0].Impact = diagnose.Today, &diagnose.Impact{UrgentInSeconds: 2400}
		d.Health[0].Signs[0].BehindSeconds = 600
	})
	w.pass(7 * m)
	x := w.s.LeadStanding()
	if latest := w.s.LatestDiagnosis().Primary(); latest.Impact.UrgentInSeconds != 2400 {
		t.Errorf("the latest check has %+v", latest.Impact)
	}
	if f := w.s.cause(); f.Class != diagnose.SlowBatch || *f.Impact != (diagnose.Impact{Lag: 7}) || !x.CatchUpBy().IsZero() {
		t.Errorf("the cause is %s with %+v, and waits until %v", f.Class, f.Impact, x.CatchUpBy())
	}
	if x.At = x.Course.LastStopped.Add(3 * m); x.CatchUpBy().Sub(x.At) != 2*m {
		t.Errorf("3 minutes after the stop it waits until %v", x.CatchUpBy())
	}
}

func TestAHangRemembersItsMembers(t *testing.T) {
	for class, want := range map[diagnose.Class]int{diagnose.SlowBatch: 3, diagnose.ProcessGone: 0} {
		var before Standing
		for _, members := range []int{3, 4, 2} {
			x := Standing{State: diagnose.Unhealthy, Class: class, Sign: diagnose.Sign{Kind: diagnose.SignStalled}, Traits: Traits{Members: members}}
			before = x.continueCourse(before, start)
		}
		if got := before.Course.HungWith; got != want {
			t.Errorf("%s: %d, want %d", class, got, want)
		}
	}
}

func TestLagThatOutlastsAnEvictionHasTheCardUntilTheNext(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.PollInterval, diagnose.SignStalled)
	w.s.Standings[0].Course.Restarted = true
	for _, class := range []diagnose.Class{diagnose.LagStableGroup, diagnose.Undecided, diagnose.LagStableGroup, diagnose.PollInterval} {
		w.set("a", class, diagnose.SignBehind, func(d *diagnose.Diagnosis) { d.Findings[0].Urgency = diagnose.Today })
		if class == diagnose.Undecided {
			class = diagnose.LagStableGroup
		}
		if w.pass(8 * m); w.s.advisedClass() != class || w.s.cause().Class != class {
			t.Errorf("the cause is %s, and the steps are for %s; want %s", w.s.cause().Class, w.s.advisedClass(), class)
		}
	}
}

func TestAnOldEvictionThatLeadsAgainBringsNoStepsBack(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.PollInterval, diagnose.SignStalled)
	w.s.Standings[0].Course.Restarted = true
	evicted := diagnose.FactTime("dropped_at", w.s.LeadStanding().Evicted)
	for _, class := range []diagnose.Class{diagnose.LagStableGroup, diagnose.PollInterval} {
		w.set("a", class, diagnose.SignBehind, func(d *diagnose.Diagnosis) {
			d.Findings[0].Urgency, d.Findings[0].Facts = diagnose.Today, []diagnose.Fact{evicted}
		})
		if w.pass(8 * m); w.s.advisedClass() != diagnose.LagStableGroup {
			t.Errorf("with %s the steps are for %s", class, w.s.advisedClass())
		}
	}
}

func TestLagKeepsItsCauseThroughARebalance(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.LagStableGroup, diagnose.SignBehind, behind)
	w.step(delivery(w.notice("a")))
	w.set("a", diagnose.Undecided, diagnose.SignBehind, behind)
	w.pass(2 * m)
	w.want(diagnose.LagStableGroup, true)
}
