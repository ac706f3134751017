package incident

import (
	"reflect"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func withFacts(facts ...diagnose.Fact) func(*diagnose.Diagnosis) {
	return func(d *diagnose.Diagnosis) { d.Findings[0].Facts = append(d.Findings[0].Facts, facts...) }
}

func TestTheDiagnosisThatNamedTheCauseIsNeverEdited(t *testing.T) {
	w := newWorld(t, KindLag)
	w.lagBy(factReadsFell, 80, 41)
	w.step(delivery(w.notice("a")))
	named, history := *w.s.Diagnosis, len(w.s.History)

	w.traits.Measured, w.traits.Members = true, 1
	w.set("a", diagnose.Undecided, diagnose.SignBehind, behind, func(d *diagnose.Diagnosis) {
		d.Findings[0].Urgency = diagnose.ActNow
	})
	w.pass(2 * m)

	if !reflect.DeepEqual(*w.s.Diagnosis, named) || named.Primary().Urgency == diagnose.ActNow {
		t.Errorf("it was %+v, and is %+v", named, *w.s.Diagnosis)
	}
	if cause := w.s.Cause(); cause.Class != diagnose.LagStableGroup || cause.Urgency != diagnose.ActNow || !w.s.Kept {
		t.Errorf("the card has %+v", cause)
	}
	if latest := w.s.LatestDiagnosis(); latest.Primary().Class != diagnose.Undecided || !latest.At.After(named.At) {
		t.Errorf("the latest is %+v", latest)
	}
	if len(w.s.History) != history {
		t.Errorf("no check named a cause, and the history is %+v", w.s.History)
	}

	w.lagBy(factReadsFell, 80, 30)
	w.pass(2 * m)
	if w.s.Latest != nil || w.s.LatestDiagnosis() != w.s.Diagnosis {
		t.Error("a check that names the cause is kept twice")
	}
}

func TestACheckThatSeesNothingLeavesTheLastFigures(t *testing.T) {
	w := newWorld(t, KindLag)
	w.traits.Measured, w.traits.Members, w.traits.Lag = true, 2, 900
	w.lagBy(factReadsFell, 80, 41)
	w.step(delivery(w.notice("a")))
	measured := w.now

	w.traits = Traits{}
	w.set("a", diagnose.Undecided, "", func(d *diagnose.Diagnosis) {
		d.Findings[0].Urgency = diagnose.UrgencyUnknown
		d.Health[0].State = diagnose.HealthUnknown
	})
	w.pass(3 * m)

	want := Figures{At: measured, Members: 2, Lag: 900}
	if got := w.s.LeadStanding().Course.LastMeasured; got != want {
		t.Errorf("the last figures are %+v, want %+v", got, want)
	}
	if !w.s.IsBlind() || w.s.Latest != nil || !w.s.HasEvidenceForChanges() {
		t.Errorf("blind: %t, latest: %v, keeps its step: %t", w.s.IsBlind(), w.s.Latest, w.s.HasEvidenceForChanges())
	}
}

func TestAMissingConsumerOutlastsItsDiagnosis(t *testing.T) {
	w := newWorld(t, KindLag)
	w.traits.Measured, w.traits.Members = true, 2
	w.lagBy(factReadsFell, 80, 41)
	w.step(delivery(w.notice("a")))
	w.pass(10 * m)

	lostAt := w.now.Truncate(time.Second)
	w.traits.Members = 1
	w.set("a", diagnose.ProcessGone, diagnose.SignBehind, behind, withFacts(
		diagnose.FactText("who", "a-1"), diagnose.FactTime("dropped_at", lostAt),
		diagnose.FactSeconds("away_seconds", m), diagnose.FactCount("baseline_members", 2),
	))
	w.pass(2 * m)
	if w.s.cause().Class != diagnose.LagStableGroup || w.s.advisedClass() != diagnose.ProcessGone {
		t.Errorf("the cause is %s, and the steps are those of %s", w.s.cause().Class, w.s.advisedClass())
	}

	w.lagBy(factReadsFell, 80, 20)
	w.pass(20 * m)
	if got := w.s.LeadStanding().Missing; got.Consumer != "a-1" || !got.At.Equal(lostAt) || got.MembersBefore != 2 {
		t.Errorf("it misses %+v", got)
	}

	w.traits.Members = 2
	w.pass(m)
	if got := w.s.LeadStanding().Missing; got != (Missing{}) {
		t.Errorf("with both consumers it misses %+v", got)
	}
}

func TestAPollTimeoutCorrectsAGuessedCrashLoop(t *testing.T) {
	for confidence, want := range map[diagnose.Confidence]diagnose.Class{
		diagnose.Likely:    diagnose.PollInterval,
		diagnose.Confirmed: diagnose.CrashLoop,
	} {
		w := newWorld(t, KindLag)
		w.set("a", diagnose.CrashLoop, diagnose.SignStalled, func(d *diagnose.Diagnosis) { d.Findings[0].Confidence = confidence })
		w.step(delivery(w.notice("a")))

		w.set("a", diagnose.PollInterval, diagnose.SignStalled, func(d *diagnose.Diagnosis) { d.Findings[0].Confidence = diagnose.Likely })
		w.pass(2 * m)
		if got := w.s.cause().Class; got != want {
			t.Errorf("after a crash loop that was %s, the cause is %s", confidence, got)
		}
	}
}

func TestTheNextCheckIsToldOfTheEarlierOnes(t *testing.T) {
	w := newWorld(t, KindLag)
	onset := w.now.Add(-7 * m)
	w.set("a", diagnose.LagStableGroup, diagnose.SignBehind, behind, withFacts(
		diagnose.FactYes(factReadsFell, true),
		diagnose.FactCount("produce_before_per_second", 15), diagnose.FactCount("consume_before_per_second", 14),
	), func(d *diagnose.Diagnosis) { d.Changes = &diagnose.ChangeReport{Onset: onset} })
	w.step(delivery(w.notice("a")))

	earlier := w.s.Earlier(time.Time{})
	if !earlier.Began.Equal(onset) || len(earlier.Causes) != 1 || earlier.Rates.Read != 14 || !earlier.Rates.ReadsFell {
		t.Errorf("during the trouble: %+v", earlier)
	}

	w.set("a", diagnose.Quiet, "")
	w.pass(5 * m)
	if want := (&diagnose.Earlier{Recovered: w.s.Gone}); w.s.Gone.IsZero() || !reflect.DeepEqual(w.s.Earlier(time.Time{}), want) {
		t.Errorf("a relapse would have its own onset, but it is told %+v", w.s.Earlier(time.Time{}))
	}
}

func TestAnAnswerCanBeTakenBackAndChangesNoUrgency(t *testing.T) {
	w := newWorld(t, KindLag)
	w.lagBy(factReadsFell, 80, 41)
	w.step(delivery(w.notice("a")))
	urgency := w.s.Cause().Urgency

	w.step(StepDone{Step: "ask", Class: diagnose.LagStableGroup, By: "anna", Question: "Is it slow?", Answer: diagnose.Yes, Found: "it is slow"})
	if got := w.s.Answers(); got["ask"] != diagnose.Yes || w.s.Cause().Urgency != urgency {
		t.Fatalf("the answers are %v, at %s", got, w.s.Cause().Urgency)
	}

	w.step(AnswerWithdrawn{Step: "another", By: "ben"})
	if len(w.s.Answers()) != 1 {
		t.Error("the button of another step took it back")
	}

	w.step(AnswerWithdrawn{Step: "ask", By: "ben"})
	if len(w.s.Answers())+len(w.s.DoneSteps()) > 0 || w.s.Done[0].WithdrawnBy != "ben" {
		t.Errorf("after it was taken back: %+v", w.s.Done)
	}
}
