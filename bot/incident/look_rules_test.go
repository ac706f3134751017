package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestWhenADiagnosisStarts(t *testing.T) {
	const look = " look#1 LookSeq=1 Looking=true "
	row := sketchRows(t, func(c sketch) { c.Again, c.LastLook = true, at(-10*s) }, func(c sketch) any {
		if c.startCheck(); len(c.effects) > 0 && c.effects[0].(Look).First {
			return "first"
		}
		return nil
	})
	row("after the gap", look+"-Again -NextLook -Timers.Look", func(c sketch) { c.NextLook, c.Timers.Look = at(m), 7 })
	row("within the gap", "", func(c sketch) { c.LastLook = at(-9 * s) })
	row("asked for", look, func(c sketch) { c.LastLook, c.Again, c.checkNow = start, false, true })
	row("not wanted", "", func(c sketch) { c.Again = false })
	row("one is under way", "", func(c sketch) { c.Looking = true })
	row("closed", "-Again", func(c sketch) { c.Phase = Closed })
	row("about the bot", "-Again", func(c sketch) { c.Kind = KindSelf })
	row("gathered", look+"-Again", func(c sketch) { c.Kind, c.Lead, c.Diagnosis = KindRest, Subject{}, nil })
	row("the first", look+"-Again first Lead.Kind=group Lead.Name=a", func(c sketch) { c.Lead, c.Diagnosis = Subject{}, nil })
	row("after the end", look+"-Again first", func(c sketch) { c.Waking = true })
	row = sketchRows(t, func(c sketch) { c.Edited = start }, func(c sketch) any { LookAsked{}.apply(c.move); return c.checkNow })
	row("check again", "true -Edited", nil)
	row("check again during a check", "false -Edited", func(c sketch) { c.Looking = true })
	row = sketchRows(t, func(c sketch) { c.Looking, c.LookSeq, c.SeenSeq, c.NextLook = true, 2, 1, start }, func(c sketch) any { return c.endCheck(2) })
	row("its result", "true -Looking SeenSeq=2 LastLook=0s -NextLook", nil)
	row("an older result", "true SeenSeq=2 LastLook=0s -NextLook", func(c sketch) { c.LookSeq = 3 })
	row("a result twice", "false", func(c sketch) { c.SeenSeq = 2 })
}

func TestWhenTheNextDiagnosisIs(t *testing.T) {
	in := func(d string) string { return " Timers.Look=1 NextLook=" + d + " look@" + d }
	row := sketchActs(t, func(c sketch) { c.LastLook, c.g().Course.Ailed = start, false }, (*move).scheduleCheck)
	row("by the schedule", in("5m0s"), nil)
	row("the schedule keeps the gap", in("10s"), func(c sketch) { c.Since = at(-50 * s) })
	row("or skips a moment", in("2m9s"), func(c sketch) { c.Since = at(-51 * s) })
	row("at 5 minutes", in("2m0s"), func(c sketch) { c.Since = at(-3 * m) })
	row("after the schedule", in("15m0s"), func(c sketch) { c.Since = at(-h) })
	row("one is under way", "", func(c sketch) { c.Looking = true })
	row("never diagnosed", "", func(c sketch) { c.Kind = KindSelf })
	row("a wish", in("30s"), func(c sketch) { c.checkWithin(30 * s) })
	row("a mention", in("2m0s"), func(c sketch) { c.Mention.At = at(2 * m) })
	row("a step", in("3m0s"), func(c sketch) { c.Done = []Done{{At: start, Wait: 3 * m}} })
	row("trouble", in("1m0s"), func(c sketch) { c.g().Course.Ailed = true })
	row("a recovery to confirm", in("1m0s"), func(c sketch) { c.g().Course.Ailed, c.g().State = true, diagnose.Healthy })
	row("one of two groups is recovering", in("20s"), func(c sketch) { c.addGroup("b").Course.Halt.Moves = 1 })
	row("a confirmed recovery", in("1m0s"), func(c sketch) { c.g().Course.Ailed, c.g().State, c.Gone = true, diagnose.Healthy, start })
	row("an unchecked group", in("10s"), func(c sketch) { c.addAlert("b").Watcher = true })
	row("a fix", in("1m0s"), func(c sketch) { c.Fix.Mended = start })
	row("too early to tell", in("1m0s"), func(c sketch) { c.g().Pending = true })
	row("unmeasured", in("1m0s"), func(c sketch) { c.a().Watcher, c.g().State = true, diagnose.HealthUnknown })
	row("wanted again", in("6s")+" -Again", func(c sketch) { c.Again, c.LastLook = true, at(-4*s) })
	row("wanted after the end", in("0s")+" -Again", func(c sketch) { c.Again, c.LastLook, c.Phase = true, at(-m), Resolved })
	row("planned already", "", func(c sketch) { c.NextLook = at(5 * m) })
	row("planned too late", in("5m0s"), func(c sketch) { c.NextLook = at(6 * m) })
	row("over", "-NextLook -Timers.Look", func(c sketch) { c.Phase, c.NextLook, c.Timers.Look = Resolved, start, 7 })
	row("over, with a step to judge", in("3m0s"), func(c sketch) { c.Phase, c.g().Course.Ailed, c.Done = Resolved, true, []Done{{At: start, Wait: 3 * m}} })

	row = sketchRows(t, func(c sketch) { c.Standings, c.Ended = nil, at(-m) }, func(c sketch) any { return c.needsFollowUp() })
	row("not checked since the end", "true", nil)
	row("checked", "false", func(c sketch) { c.LastLook = start })
	row("provisional", "true", func(c sketch) { c.Ended, c.f().Confidence = at(-20*m+s), diagnose.Provisional })
	row("provisional for 20 minutes", "false", func(c sketch) { c.Ended, c.f().Confidence = at(-20*m), diagnose.Provisional })
	row("health ended it", "false", func(c sketch) { c.addGroup("a") })
	row("seen to be gone", "false", func(c sketch) { c.Over = true })
	row("no verdict", "false", func(c sketch) { c.Diagnosis = nil })
	row("a fix to confirm", "true", func(c sketch) { c.Over, c.Fix.Mended = true, start })
}

func TestWhatAFailedDiagnosisChanges(t *testing.T) {
	const failed = "SeenSeq=1 Trouble=x stale "
	row := sketchActs(t, func(c sketch) { c.LastLook = start }, LookFailed{1, "x"}.apply)
	row("healthy checks start over", failed+"-Standings0.Course.Wells -Standings0.Pending", func(c sketch) { c.g().Course.Wells, c.g().Pending = 1, true })
	row("seen before", "", func(c sketch) { c.SeenSeq = 1 })
	row("the first is told", failed+"say:trouble say.Trouble=x say.Late=true", func(c sketch) { c.Diagnosis = nil })
	row("the second isn't", failed, func(c sketch) { c.Diagnosis, c.Trouble = nil, "y" })
	row("nor where it gathers", failed, func(c sketch) { c.Diagnosis, c.Kind = nil, KindRest })
	row("the late alert has ended", failed+"-Waking", func(c sketch) { c.Waking, c.Alerts = true, nil })
	row("unmeasured for 12 hours", failed, func(c sketch) { c.Alerts, c.Since, c.g().At = nil, at(-20*h), at(-12*h) })
	row("for longer", failed+"Phase=closed ClosedAt=0s", func(c sketch) { c.Alerts, c.Since, c.g().At = nil, at(-20*h), at(-12*h-s) })
	row("but an alert fires", failed, func(c sketch) { c.Since, c.g().At = at(-20*h), at(-13*h) })
	row("but it began lately", failed, func(c sketch) { c.Alerts, c.g().At = nil, time.Time{} })
}

func TestDiagnosisIsToldWhatItsAlertNames(t *testing.T) {
	c := newSketch()
	c.Kind, c.Lead, c.a().Subject, c.checkNow = KindMembership, Subject{}, Subject{SubjectInstance, "kafka-1:9404"}, true
	c.startCheck()
	if r := c.effects[0].(Look).Request; !r.Scan || r.Unresolved != "kafka-1:9404" || r.Trigger == nil || c.Lead != (Subject{}) {
		t.Errorf("%+v, led by %v", r, c.Lead)
	}
}

func TestWhichChecksAreRoutine(t *testing.T) {
	for name, want := range map[string]struct {
		askedBy            string
		isFirst, isRoutine bool
	}{
		"the bot's own":    {isRoutine: true},
		"check again":      {askedBy: "ana"},
		"an alert's first": {isFirst: true},
	} {
		c := newSketch()
		c.Waking = want.isFirst

		LookAsked{By: want.askedBy}.apply(c.move)
		c.startCheck()

		if got := c.effects[0].(Look).Request.Routine; got != want.isRoutine {
			t.Errorf("%s: routine is %t", name, got)
		}
	}
}
