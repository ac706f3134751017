package incident

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestSilenceBeginsAndEnds(t *testing.T) {
	const begun = sketchLearnt + "Silence.By=bo Silence.Until=1h0m0s say:silenced +say.Silence silence@1h0m0s Timers.Silence=1 stale "
	row := sketchActs(t, nil, Silenced{"bo", at(h)}.apply)
	row("in Alertmanager", begun, nil)
	row("without Alertmanager", begun+"Silence.Local=true", func(c sketch) { c.policy.Ask = 0 })
	row("without an alert", begun+"Silence.Local=true", func(c sketch) { c.Alerts = nil })
	row("over", "", func(c sketch) { c.Phase = Resolved })
	row("its time is up", "", func(c sketch) { c.now = at(h) })
	row = sketchActs(t, func(c sketch) { c.Silence, c.Timers.Silence = &Silence{}, 7 }, (*move).handleSilenceEnd)
	row("the sender is asked", "Silence.Over=true ask[a]", func(c sketch) { c.addAlert("b").Watcher = true })
	row("none", "", func(c sketch) { c.Silence = nil })
	row("the trouble goes on", "-Silence -Timers.Silence stale say:silence_over +say.Silence", func(c sketch) { c.Alerts = nil })
	row("all is well", "-Silence -Timers.Silence stale", func(c sketch) { c.Alerts, c.Gone = nil, start })
	row = sketchActs(t, func(c sketch) { c.g().Sign.Kind = diagnose.SignUnread }, Retired{"bo"}.apply)
	row("retired", sketchLearnt+"RetiredBy=bo say:retired say.By=bo stale", nil)
	row("twice", "", func(c sketch) { c.RetiredBy = "ana" })
	row("recovered", "", func(c sketch) { c.Gone = start })
	row("it has members", "", func(c sketch) { c.g().Sign.Kind = diagnose.SignStalled })
	row("one of several", "", func(c sketch) { c.g().Course.Stopped = start; c.addGroup("b").Course.Stopped = start })
}

// Alertmanager notifies of the card's alert, which came after the silence was made for an earlier one.
func TestAPostedSilenceOutlastsItsAlerts(t *testing.T) {
	row := sketchActs(t, func(c sketch) {
		c.Silence = &Silence{By: "bo", Until: at(h)}
		c.a().AtSender = SenderTells
	}, func(x *move) { x.syncSilence(nil) })

	row("somebody else's has been expired", "-Silence stale say:silence_over +say.Silence", nil)
	row("the bot's own ends by its id", "", func(c sketch) { c.Silence.Posted = true })
}
