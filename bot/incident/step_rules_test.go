package incident

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestCardIsEditedAndTimersRing(t *testing.T) {
	const edited = "edit Edited=0s stale "
	row := sketchActs(t, func(c sketch) { c.Edited = at(-m); c.updateConclusion() }, (*move).refreshCard)
	row("nothing new", "", nil)
	row("figures after a minute", edited, func(c sketch) { c.checked = true })
	row("another conclusion", edited+"details Conclusion.Cause.Class=slow-batch", func(c sketch) { c.checked, c.Conclusion.Class = true, diagnose.Undecided })
	row("not sooner", "", func(c sketch) { c.checked, c.Edited = true, at(-59*s) })
	row("not after the end", "", func(c sketch) { c.checked, c.Phase = true, Resolved })
	row("ever more rarely", "", func(c sketch) { c.checked, c.Since, c.Edited = true, at(-h), at(-5*m) })
	row("but twice an hour", edited, func(c sketch) { c.checked, c.Since, c.Edited = true, at(-24*h), at(-30*m) })
	row("only the card", edited+"Reworded=0s", func(c sketch) { c.needsEdit = true })
	row("no details without a verdict", edited+"Reworded=0s", func(c sketch) { c.requestEdit(); c.Diagnosis = nil })
	row("just posted", "root Edited=0s Reworded=0s stale", func(c sketch) { c.needsEdit, c.effects = true, []Effect{OpenRoot{}} })
	sketchActs(t, func(c sketch) { c.Dismissal = &Dismissal{} }, func(x *move) {
		for _, l := range []Line{LineChanged, LineWorse, LineStep, LineFixed, LineResolved, LineRefired, LineLoud} {
			x.reply(Say{Line: l})
		}
	})("a closed card gets no replies about its trouble", "say:silence_over stale", nil)
	var seq int64
	row = sketchRows(t, func(c sketch) { c.Timers.Look, c.NextLook, seq = 2, start, 2 }, func(c sketch) any { TimerDue{TimerLook, seq}.apply(c.move); return c.checkNow })
	row("the current timer", "true -Timers.Look -NextLook", nil)
	row("a superseded one", "false", func(c sketch) { c.Timers.Look = 3 })
	row("none", "false", func(c sketch) { c.Timers.Look, seq = 0, 0 })
	row = sketchActs(t, nil, Corrected{Correction{By: "ana"}}.apply)
	row("the 20th correction", "Corrections#20 say:corrected +say.Correction", func(c sketch) { c.Corrections = make([]Correction, 19) })
	row("the 21st", "", func(c sketch) { c.Corrections = make([]Correction, 20) })
}

func TestCorrectionIsKeptWithItsTime(t *testing.T) {
	c := newSketch()
	Corrected{Correction{By: "ana", Words: "a deploy"}}.apply(c.move)
	if want := (Correction{By: "ana", Words: "a deploy", At: start}); c.Corrections[0] != want || *c.effects[0].(Say).Correction != want {
		t.Errorf("kept %+v, said %+v", c.Corrections, c.effects)
	}
}
