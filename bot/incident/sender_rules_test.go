package incident

import (
	"testing"
	"time"
)

func TestWhenTheSenderIsAsked(t *testing.T) {
	row := sketchActs(t, nil, (*move).askSenderIfDue)
	row("regularly", "ask[a]", nil)
	row("no alert", "", func(c sketch) { c.Alerts = nil })
	row("news isn't due", "news@4h29m0s Timers.News=1", func(c sketch) { c.policy.Ask = 0 })
	row("news is due", "ask[a]", func(c sketch) { c.policy.Ask, c.policy.News = 0, m })
	row = sketchActs(t, nil, (*move).scheduleSenderCheck)
	row("without Alertmanager", "news@4h30m0s Timers.News=1", func(c sketch) { c.policy.Ask = 0 })
	row("news is due first", "news@1m0s Timers.News=1", func(c sketch) { c.policy.News = m })
	var e Delivered
	row = sketchActs(t, func(sketch) { e = delivery(Placed{}) }, func(x *move) { x.askAboutRemainingAlerts(e) })
	row("after only ends", "ask[a]", nil)
	row("one fired", "", func(sketch) { e.Alerts[0].Firing = true })
	row("nobody to ask", "", func(c sketch) { c.policy.Ask = 0 })
	row("none remains", "", func(c sketch) { c.Alerts = nil })
	row("gathered", "", func(c sketch) { c.Kind = KindRest })
}

func TestSendersAnswerChangesAlerts(t *testing.T) {
	var e Asked
	const next, ended = " news@5m0s Timers.News=1 ", " -Alerts0.Firing Alerts0.EndsAt=0s stale "
	const missed = " Phase=unknown say:unknown say.Lasted=1m0s close@12h0m0s Timers.Close=1 Timers.News=2 stale "
	row := sketchActs(t, func(c sketch) { e, c.Peak, c.Standings, c.a().AtSender = Asked{Known: true}, 2, nil, SenderTells }, func(x *move) { e.apply(x) })
	row("first seen there", next+"LastNews=0s Alerts0.AtSender=tells", func(c sketch) { e, c.a().AtSender = held("a"), "" })
	row("no longer muted", next+"LastNews=0s Alerts0.AtSender=tells -Alerts0.Interval stale", func(c sketch) { e, c.a().AtSender, c.a().Interval = held("a"), SenderInhibits, "night" })
	row("muted at night", next+"LastNews=0s Alerts0.AtSender=inhibits Alerts0.Interval=night stale", func(sketch) { e.Firing, e.Muted = []string{"a"}, []Muted{{Fingerprint: "a", Interval: "night"}} })
	row("missing once", "news@5m0s news@2m0s Timers.News=2 Alerts0.AtSender=forgot Alerts0.Missed=0s", nil)
	row("missing twice", ended, func(c sketch) { c.a().AtSender = SenderForgot })
	row("never seen there", next, func(c sketch) { c.a().AtSender = "" })
	row("missing and overdue", ended+"LastNews=0s", func(c sketch) { c.policy.News = m })
	row("missing after a silence", ended+"LastNews=0s -Silence", func(c sketch) { c.Silence = &Silence{Over: true, Local: true} })
	row("Grafana's stays", ended+next+"LastNews=0s", func(c sketch) { c.LastNews = at(-5 * h); c.addAlert("b").Grafana = true })
	row("the watcher's stays", ended+"LastNews=0s", func(c sketch) { c.LastNews = at(-5 * h); c.addAlert("b").Watcher = true })
	row("one of two changed", next+"LastNews=0s Alerts0.AtSender=tells stale", func(c sketch) {
		e, c.a().AtSender = held("a", "b"), SenderInhibits
		c.addAlert("b").AtSender = SenderTells
	})
	row("it fires after a silence", next+"LastNews=0s -Silence stale say:silence_over +say.Silence", func(c sketch) { e, c.Silence = held("a"), &Silence{Over: true, Local: true} })
	row("listed after no news", next+"LastNews=0s Phase=firing say:news_again stale", func(c sketch) { e, c.Phase = held("a"), Unknown })
	row("no alert", "", func(c sketch) { c.Alerts, c.policy.Ask = nil, 0 })
	row("no answer", next, func(sketch) { e.Known = false })
	row("no answer, overdue", missed+"news@4h30m0s", func(c sketch) { e.Known, c.policy.Ask = false, 0 })
	row("only Grafana's, overdue", missed+"news@1m0s", func(c sketch) { c.a().Grafana, c.policy.News = true, m })
	row("no answer, but trouble", next, func(c sketch) { e.Known, c.LastNews = false, at(-5*h); c.addGroup("a") })
	row("no answer after a silence", next+"-Silence stale say:silence_over_unknown +say.Silence", func(c sketch) { e.Known, c.Silence = false, &Silence{Over: true} })
	row("no answer during one", next, func(c sketch) { e.Known, c.Silence = false, &Silence{} })
}

func TestSilenceFollowsAlertmanager(t *testing.T) {
	var until time.Time
	row := sketchActs(t, func(c sketch) {
		until, c.Silence, c.a().AtSender = at(h), &Silence{By: "bo", Until: at(h)}, SenderSilences
	}, func(x *move) { x.syncSilence([]Muted{{By: "bo", Until: until}, {}}) })
	const moved = "Silence.Until=1h0m0s silence@1h0m0s Timers.Silence=1 stale "
	row("made there", moved+sketchLearnt+"Silence.By=bo say:silenced +say.Silence", func(c sketch) { c.Silence = nil })
	row("on one of two alerts", "", func(c sketch) { c.Silence = nil; c.addAlert("b") })
	row("extended", moved, func(c sketch) { c.Silence.Until = at(h - 2*s) })
	row("shortened, whatever the watcher reports", moved, func(c sketch) { c.Silence.Until = at(2 * h); c.addAlert("b").Watcher = true })
	row("rounded", "", func(c sketch) { c.Silence.Until = at(h - s) })
	row("in the past", "", func(sketch) { until = start })
	row("expired", "-Silence stale say:silence_over +say.Silence", func(c sketch) { until, c.a().AtSender, c.Standings = time.Time{}, SenderTells, nil })
	row("only the bot keeps it", "", func(c sketch) { until, c.a().AtSender, c.Silence.Local = time.Time{}, SenderTells, true })
	row("another alert is still silenced", "", func(c sketch) { until, c.a().AtSender = at(2*h), SenderTells })
	row("inhibited", "", func(c sketch) { until, c.a().AtSender = time.Time{}, SenderInhibits })
	row = sketchActs(t, func(c sketch) { c.a().Watcher = true }, WatcherMuted{Muted{Fingerprint: "a", Until: at(h)}}.apply)
	row("the watcher is silenced", moved+sketchLearnt+"Alerts0.AtSender=silences say:silenced +say.Silence", nil)
	row("one of two that the watcher reports", "Alerts0.AtSender=silences", func(c sketch) { c.addAlert("b").Watcher = true })
	row("an alert goes first", "", func(c sketch) { c.addAlert("b") })
	row("not on this card", "", func(c sketch) { c.Alerts = nil })
}
