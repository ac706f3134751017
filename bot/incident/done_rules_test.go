package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

func TestDoneIsRecordedOnceForTheShownVerdict(t *testing.T) {
	type in struct {
		s State
		e StepDone
	}
	want := []Done{{Class: diagnose.CacheThrash, Step: "raise", Title: "Raise", By: "ana", ByID: "U1", At: start, Wait: m, Restarts: true, Occurrence: 2,
		Subject: measuredGroup, Urgency: diagnose.Today, Before: "observation of " + string(diagnose.CacheThrash)}}
	row := varyInput(t, func() in {
		d := diagnosis(diagnose.CacheThrash, diagnose.Likely, 0)
		d.Findings[0].Urgency = diagnose.Today
		return in{State{Occurrence: 2, Lead: measuredGroup, Diagnosis: &d}, StepDone{Step: "raise", Title: "Raise", By: "ana", ByID: "U1", Class: diagnose.CacheThrash, Wait: m, Restarts: true}}
	}, func(c in) []Done {
		mv := &move{state: c.s, now: start}
		c.e.apply(mv)
		added := append([]Done(nil), mv.state.Done[len(c.s.Done):]...)
		if mv.needsEdit != (added != nil) || timeline.EarliestKnown(mv.wantedChecks...).Equal(at(m)) != mv.needsEdit {
			t.Errorf("added %v: edit %v, next check %v", added, mv.needsEdit, mv.wantedChecks)
		}
		return added
	})
	row("the first step", want, nil)
	row("no verdict", nil, func(c *in) { c.s.Diagnosis, c.e.Class = nil, "" })
	row("another verdict", nil, func(c *in) { c.e.Class = diagnose.CrashLoop })
	row("pressed twice", nil, func(c *in) { c.s.Done = want })
	row("a step too far", nil, func(c *in) { c.e.Count = 1 })
	row("the second step", want, func(c *in) { c.s.Done, c.e.Count = want, 1 })
	row("done in an earlier occurrence", want, func(c *in) { c.s.Done = []Done{{Class: diagnose.CacheThrash, Occurrence: 1}} })
	row("done for another cause", want, func(c *in) { c.s.Done = []Done{{Class: diagnose.CrashLoop, Occurrence: 2}} })
	row("the last that is kept", want, func(c *in) { c.s.Done = make([]Done, 49) })
	row("too many", nil, func(c *in) { c.s.Done = make([]Done, 50) })
}

func TestStepIsMeasuredByLagOrByItsObservation(t *testing.T) {
	row := varyInput(t, func() Standing { return Standing{Class: diagnose.CrashLoop, Traits: Traits{Lag: 5}} },
		func(x Standing) string {
			return x.describeMeasure(diagnosis(diagnose.CrashLoop, diagnose.Likely, 0), x.Class)
		})
	row("its observation", "observation of "+string(diagnose.CrashLoop), nil)
	row("no longer found", "", func(x *Standing) { x.Class = diagnose.CacheThrash })
	row("it had stopped", "lag 5", func(x *Standing) { x.Course.Stopped = start })
	row("it is behind", "lag 9", func(x *Standing) { x.Sign = diagnose.Sign{Kind: diagnose.SignBehind, Records: 9} })
}

func TestStepIsJudgedByItsCheckAndByHealth(t *testing.T) {
	type in struct {
		s      State
		x      Standing
		step   Done
		d      diagnose.Diagnosis
		passed []string
	}
	row := varyInput(t, func() in {
		return in{State{Occurrence: 1}, Standing{Subject: measuredGroup, At: start, State: diagnose.Healthy, Course: Course{Ailed: true, Stopped: at(-h), LastStopped: at(-s)}},
			Done{Class: diagnose.PollInterval, Step: "fix", At: at(-m), Wait: m, Occurrence: 1, Subject: measuredGroup}, diagnose.Diagnosis{At: start}, []string{"fix"}}
	}, func(c in) string {
		c.s.Standings, c.s.Done = []Standing{c.x}, []Done{c.step}
		mv := &move{state: c.s, now: start}
		mv.checkSteps(Examined{Diagnosed: Diagnosed{Diagnosis: c.d, Worked: c.passed}})
		got := mv.state.Done[0]
		switch {
		case len(mv.effects) == 0 && got == c.step:
			return "untouched"
		case len(mv.effects) == 0 && got.Wait == 0:
			return "dropped"
		case got.Worked && len(mv.effects) > 0, !got.Worked && (words(mv.effects) != "say:"+string(LineStep) || *mv.effects[0].(Say).Step != got):
			return "a wrong reply"
		case got.Judged != start || got.After != "lag 0" || got.LastStopped != at(-s):
			return "a wrong record"
		}
		return map[[2]bool]string{{true, false}: "worked", {false, true}: "not fixed:", {}: "no change"}[[2]bool{got.Worked, got.Passed}] + got.Saw
	})
	row("passed and well", "worked", func(c *in) { c.x.Traits.Members = 2 })
	row("judged before", "untouched", func(c *in) { c.step.Judged = at(-s) })
	row("nothing tells", "untouched", func(c *in) { c.step.Wait = 0 })
	row("an earlier occurrence", "dropped", func(c *in) { c.s.Occurrence = 2 })
	row("its group left the card", "dropped", func(c *in) { c.x.Subject = measuredOther })
	row("another step's check", "no change", func(c *in) { c.passed = []string{"other"} })
	row("a diagnosis from before", "no change", func(c *in) { c.d.At = c.step.At })
	row("an intermittent fault", "untouched", func(c *in) { c.step.Wait = m + s })
	loop := func(c *in) {
		c.passed, c.step.At, c.step.Wait = nil, at(-2*m), h
		c.x.State, c.x.Period, c.x.Course.Period, c.x.Evicted = diagnose.Unhealthy, 5*m, 5*m, start
	}
	row("the evictions go on", "no change", loop)
	row("a session that ran out just after the step", "untouched", func(c *in) { loop(c); c.step.At = at(-90 * s) })
	row("a batch that began before the step", "untouched", func(c *in) { loop(c); c.x.Course.Trigger = diagnose.PollInterval })
	restarted := func(relapses int) func(*in) {
		return func(c *in) {
			loop(c)
			c.step.StopsConsumers = true
			c.x.Evictions = diagnose.Evictions{Last: start, Restart: diagnose.GroupRestart{At: at(-m), Relapses: relapses}}
		}
	}
	row("a restarted consumer is evicted", "no change", restarted(1))
	row("one that the rollout hasn't reached is evicted", "untouched", restarted(0))
	row("the deploy came later than Done", "untouched", func(c *in) { loop(c); c.x.Mended = at(-m) })
	row("an eviction outside of a loop", "untouched", func(c *in) { loop(c); c.x.Period = 0 })
	row("a continuous fault", "worked", func(c *in) { c.step.Wait, c.step.Class = h, diagnose.BrokerDown })
	row("recovered since", "worked", func(c *in) { c.passed, c.s.Gone = nil, start })
	row("recovered before", "no change", func(c *in) { c.passed, c.s.Gone = nil, c.step.At })
	row("recovered within the wait", "untouched", func(c *in) { c.passed, c.s.Gone, c.step.Wait = nil, start, h })
	row("a restart, and recovered within the wait", "worked", func(c *in) { c.passed, c.s.Gone, c.step.Wait, c.step.Restarts = nil, start, h, true })
	row("a restart, and only well so far", "untouched", func(c *in) { c.step.Wait, c.step.Restarts = h, true })
	row("over, and never unwell", "no change", func(c *in) { c.passed, c.s.Gone, c.x.Course.Ailed = nil, start, false })
	row("unmeasured", "untouched", func(c *in) { c.x.State = diagnose.HealthUnknown })
	row("unmeasured, never unwell", "worked", func(c *in) { c.x.State, c.x.Course.Ailed = diagnose.HealthUnknown, false })
	row("the same without its check", "no change", func(c *in) { c.x.State, c.x.Course.Ailed, c.passed = diagnose.HealthUnknown, false, nil })
	row("still halted", "not fixed:", func(c *in) { c.x.Course.Halt.Kind = diagnose.SignStalled })
	row("a member joined", "not fixed:the group has 1 member", func(c *in) { c.x.State, c.x.Traits.Members = diagnose.Unhealthy, 1 })
	row("its cause is ruled out", "not fixed:polls", func(c *in) {
		c.x.State, c.x.Traits.Members, c.d.RuledOut = diagnose.Unhealthy, 1, []diagnose.RuledOut{{Class: diagnose.PollInterval, Because: "polls"}}
	})
	row("it reads again", "worked", func(c *in) { c.x.State, c.x.Course.Resumed = diagnose.Unhealthy, start })
	row("it read before", "not fixed:", func(c *in) { c.x.State, c.x.Course.Resumed = diagnose.Unhealthy, c.step.At })
	row("it reads, still Act now", "not fixed:", func(c *in) { c.x.State, c.x.Course.Resumed, c.x.Urgency = diagnose.Unhealthy, start, diagnose.ActNow })
}

func TestNextCheckIsThatOfTheFirstPendingStep(t *testing.T) {
	st := State{Done: []Done{{At: start}, {At: start, Wait: s, Judged: start}}}
	for _, wait := range []time.Duration{3 * m, 2 * m, 4 * m} {
		st.Done = append(st.Done, Done{At: start, Wait: wait})
	}
	if got := st.CheckBy(); got != at(2*m) {
		t.Errorf("due at %s", got)
	}
}

func TestStepGetsCreditOnlyForItsOwnEffect(t *testing.T) {
	for name, c := range map[string]struct {
		unseen      []string
		stoppedOnly time.Duration
		worked      bool
	}{
		"its effect, and then progress":     {worked: true},
		"progress without its effect":       {unseen: []string{"restart"}},
		"progress minutes after its effect": {stoppedOnly: 3 * m},
	} {
		done := at(-5 * m)
		x := Standing{Subject: measuredGroup, At: start, State: diagnose.Healthy, Course: Course{Ailed: true, Stopped: at(-h), LastStopped: done.Add(c.stoppedOnly)}}
		step := Done{Class: diagnose.SlowBatch, Step: "restart", At: done, Wait: m, Occurrence: 1, Subject: measuredGroup}
		mv := &move{state: State{Occurrence: 1, Standings: []Standing{x}, Done: []Done{step}}, now: start}
		mv.checkSteps(Examined{Diagnosed: Diagnosed{Diagnosis: diagnose.Diagnosis{At: start}, Worked: []string{"restart"}}, Unseen: c.unseen})
		if got := mv.state.Done[0]; got.Worked != c.worked || got.Uncredited == c.worked {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
