package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Whoever silenced an alert knows of it and isn't called again. What got worse since then
// they don't know.
func TestASilenceKeepsPeopleFromBeingCalledAgain(t *testing.T) {
	p := DefaultPolicy()
	p.Call, p.CallAgain = true, 10*m
	mild, urgent := diagnosis(diagnose.UnderReplicated, diagnose.Likely, 0), diagnosis(diagnose.BrokerDown, diagnose.Confirmed, 0)
	mild.Findings[0].Urgency, urgent.Findings[0].Urgency = diagnose.Today, diagnose.ActNow
	s := New("inc-1", "kafka-prod", KindFetch)
	for i, x := range []struct {
		at     time.Duration
		event  Event
		called bool
	}{
		{0, delivery(fired("a", Broker(3), start)), false},
		{m, Diagnosed{Seq: 1, Diagnosis: mild}, false},
		{2 * m, Silenced{By: "ana", Until: at(60 * m)}, false},
		{5 * m, Diagnosed{Seq: 2, Diagnosis: urgent}, true},
		{20 * m, Diagnosed{Seq: 3, Diagnosis: urgent}, false},
		{59 * m, Diagnosed{Seq: 4, Diagnosis: urgent}, false},
		{59 * m, TimerDue{Timer: TimerSilence, Seq: 0}, false}, // of another silence
		{61 * m, Diagnosed{Seq: 5, Diagnosis: urgent}, true},
	} {
		next, effects := p.Step(s, x.event, at(x.at))
		called := false
		for _, f := range effects {
			say, ok := f.(Say)
			called = called || ok && say.Line == LineCall
		}
		if called != x.called {
			t.Errorf("line %d: called %v", i, called)
		}
		s = next
	}
}

func TestTheMentionForAnOutgrownSilenceOutlastsThatSilence(t *testing.T) {
	card := newSketch()
	card.policy.Paging = PageAll
	card.told()
	card.Called = at(-5 * s)
	SilencePosted{By: "ana", Until: at(h)}.apply(card.move)

	card.addAlert("b")
	card.addGroup("b")
	card.Looking = true // the mention waits for this check

	outgrown, _ := card.finish()
	if !outgrown.Silence.Outgrown || outgrown.Mention.Reason != MentionNew {
		t.Fatalf("with a second group the silence is %+v, and the mention %+v", outgrown.Silence, outgrown.Mention)
	}

	expired, _ := card.policy.Step(outgrown, SilenceExpired{}, at(s))
	if expired.Mention.Reason != MentionNew {
		t.Errorf("after the silence the mention is %+v, want it still due", expired.Mention)
	}
}
