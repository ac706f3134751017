package incident

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestCommandClosesOnlyWhatItNames(t *testing.T) {
	var d Dismissal
	const said = " say:dismissed +say.Dismissal stale "
	const closed = said + sketchLearnt + "Again=true Dismissal.At=0s Dismissal.Until="
	row := sketchActs(t, func(sketch) { d = Dismissal{} }, func(x *move) { Dismissed{d}.apply(x) })
	row("for an hour", closed+"1h0m0s -Flapping", func(c sketch) { c.Flapping = true })
	row("its group, until the given time", closed+"2h0m0s Dismissal.Group=a", func(c sketch) { d = Dismissal{Group: "a", Until: at(2 * h)}; c.addGroup("b").Course.Ailed = false })
	row("a card of several groups", strings.Replace(closed, "group_a", "group_a_group_b", 1)+"1h0m0s", func(c sketch) { c.addGroup("b") })
	row("a healthy group that doesn't lead", said+"Alerts#1 split:1", func(c sketch) { d.Group, c.g().Course.Ailed = "b", false; c.addAlert("b") })
	row("over already", "", func(c sketch) { c.Phase = Resolved })
	row("a gathering card as a whole", closed+"1h0m0s", func(c sketch) { c.Kind = KindRest })
	row("a gathered group", said+"Standings#1", func(c sketch) { c.Kind, d.Group = KindRest, "b"; c.addGroup("b") })
	row("a group that doesn't lead", said+"Standings#1 split:1", func(c sketch) { d.Group = "b"; c.addGroup("b") })
	row("the brokers' outage stays", said, func(c sketch) { d.Group, c.f().Class = "a", diagnose.KafkaUnreachable })

	const lifted = " -Dismissal -Called -Calls stale +say.Dismissal "
	const back = lifted + "say:reinstated"
	row = sketchActs(t, func(c sketch) { c.told(); c.Dismissal, c.checked = &Dismissal{Until: at(s)}, true }, (*move).reinstateIfWorse)
	row("it holds", "", nil)
	row("Act now when its time is up", back+" -AckedBy -AckedID", func(c sketch) { c.Dismissal.Until = start; c.acked() })
	row("only after a check", "", func(c sketch) { c.Dismissal.Until, c.checked = start, false })
	row("mild when its time is up", "", func(c sketch) { c.Dismissal.Until, c.g().Urgency = start, diagnose.Today })
	row("a further outage", back, func(c sketch) { c.addGroup("b") })
	row("more urgent", back, func(c sketch) { c.Known.Urgency, c.g().Urgency = diagnose.CanWait, diagnose.Today })
	row("unknown isn't worse", "", func(c sketch) { c.Known.Urgency, c.g().Urgency = diagnose.NothingToDo, diagnose.UrgencyUnknown })
	row("ignored", "", func(c sketch) {
		c.Known.Urgency, c.Dismissal.Reason, c.Dismissal.Group = diagnose.Today, AsIgnored, "a"
	})
	row("ignored, and another group ails", back, func(c sketch) { c.Dismissal.Reason, c.Dismissal.Group = AsIgnored, "a"; c.addGroup("b") })
	row("moved from another card", sketchLearnt, func(c sketch) { c.Known, c.Dismissal.Group = Known{}, "a" })
	row("closed before a verdict", back, func(c sketch) { c.Known = Known{} })
	row("brokers with their own thread", "", func(c sketch) { c.Dismissal.Group, c.f().Class, c.g().ByBroker = "a", diagnose.KafkaUnreachable, true })
	row("brokers that don't stop it", "", func(c sketch) {
		c.Dismissal.Group, c.f().Class, c.g().Urgency = "a", diagnose.KafkaUnreachable, diagnose.Today
	})

	const undone = " say:unmuted say.By=bo Again=true "
	row = sketchActs(t, sketch.told, Unmuted{"bo"}.apply)
	row("nothing to undo", "", nil)
	row("undo a command", undone+lifted, func(c sketch) { c.Dismissal = &Dismissal{} })
	row("undo the bot's silence", undone+"stale -Silence -Timers.Silence", func(c sketch) { c.Silence, c.Timers.Silence = &Silence{Local: true}, 7 })
	row("Alertmanager's stays", "", func(c sketch) { c.Silence = &Silence{} })
	row("undo a retirement", undone+"stale -RetiredBy", func(c sketch) { c.RetiredBy = "ana" })
}
