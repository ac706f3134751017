package incident

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestEarlierReleasesIncidentIsCompleted(t *testing.T) {
	const began = " Standings0.Course.Began=-10m0s "
	row := sketchActs(t, func(c sketch) { c.g().Sign.Kind = diagnose.SignBehind }, func(x *move) { x.state.upgrade() })
	row("it began with the card", began, nil)
	row("or when it stopped", "Standings0.Course.Began=-1h0m0s Standings0.Course.Halt.Kind="+string(diagnose.SignStalled)+" Standings0.Course.Halt.At=-1m0s", func(c sketch) { c.g().Course.Stopped, c.g().Sign.Kind = at(-h), diagnose.SignStalled })
	row("of this release", "", func(c sketch) { c.Mention.Reason = QuietNobody })
	row("without an event", "", func(c sketch) { c.Phase = "" })
	row("unmeasured", "Standings#1 Lead.Name=b", func(c sketch) { c.Standings, c.Diagnosis.Target.Group = nil, "b" })
	row("recovered", "", func(c sketch) { c.Standings, c.Gone = nil, start })
	row("no verdict", "", func(c sketch) { c.Standings, c.Diagnosis = nil, nil })
	row("steps", began+"Done0.Occurrence=1 Done1.Occurrence=2 Done0.Subject.Kind=group Done0.Subject.Name=a", func(c sketch) { c.Occurrence, c.Done = 2, []Done{{At: at(-h)}, {At: c.Since, Subject: c.Lead}} })
	row("mentioned", began+sketchLearnt, func(c sketch) { c.Called = start })
	row("silenced", began+sketchLearnt, func(c sketch) { c.Silence = &Silence{} })
	row("retired", began+sketchLearnt, func(c sketch) { c.RetiredBy = "ana" })
	row("only acknowledged", began, sketch.acked)
}
