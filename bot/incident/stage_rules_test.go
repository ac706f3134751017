package incident

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestWhatKeepsAnIncidentOpen(t *testing.T) {
	row := sketchRows(t, func(c sketch) { c.a().Firing, c.g().Course.Ailed = false, false }, func(c sketch) any { return c.mayEnd() })
	row("nothing", "true", nil)
	row("an alert", "false", func(c sketch) { c.a().Firing = true })
	row("an undiagnosed alert", "false", func(c sketch) { c.Waking = true })
	row("not posted", "false", func(c sketch) { c.Hidden = true })
	row("trouble", "false", func(c sketch) { c.g().Course.Ailed = true })
	row("an unchecked group", "false", func(c sketch) { c.addAlert("b").Watcher = true })
	row("an unmeasured group", "false", func(c sketch) { c.a().Watcher, c.g().State = true, diagnose.HealthUnknown })
	row("recovered", "true", func(c sketch) { c.g().Course.Ailed, c.Gone = true, start })
	row("recovered, a check is wanted", "false", func(c sketch) { c.g().Course.Ailed, c.Gone, c.Again = true, start, true })
	row("recovered, a check runs", "false", func(c sketch) { c.g().Course.Ailed, c.Gone, c.Looking = true, start, true })
	row("older trouble is listed", "false", func(c sketch) { c.Kind, c.a().Watcher, c.a().Firing = KindEarlier, true, true })
	row("the list is empty", "true", func(c sketch) { c.Kind, c.g().Pending = KindEarlier, true })
	row("the first verdict is near", "false", func(c sketch) { c.Diagnosis, c.Looking, c.Since = nil, true, at(-59*s) })
	row("it took a minute", "true", func(c sketch) { c.Diagnosis, c.Looking, c.Since = nil, true, at(-m) })
	row("none is under way", "true", func(c sketch) { c.Diagnosis, c.Since = nil, start })
	row("a later verdict", "true", func(c sketch) { c.Looking, c.Since = true, start })
	row("too early to tell", "false", func(c sketch) { c.g().Pending = true })
	row("too early, but recovered", "true", func(c sketch) { c.g().Pending, c.Gone = true, start })
}

func TestStageFollowsEachEvent(t *testing.T) {
	row := sketchRows(t, nil, func(c sketch) any { c.settleStage(); return c.Stage() })
	row("open", "open", nil)
	row("partly resolved", "open Phase=partly_resolved", func(c sketch) { c.addAlert("b").Firing = false })
	row("trouble outlasts its alerts", "open Phase=firing", func(c sketch) { c.Phase, c.a().Firing = Partly, false })
	row("seems over, also if closed", "seems_over", func(c sketch) { c.Gone, c.Dismissal = start, &Dismissal{} })
	row("closed by somebody", "dismissed", func(c sketch) { c.told(); c.Dismissal = &Dismissal{} })
	row("over", "over", func(c sketch) { c.Phase = Resolved })
	row("no news", "no_news", func(c sketch) { c.Phase, c.Standings = Unknown, nil })
	row("no news, but trouble", "open Phase=firing -Timers.Close stale", func(c sketch) { c.Phase, c.Timers.Close = Unknown, 7 })
	const over = "over Phase=resolved Ended=0s ToldOver=true close@12h0m0s Timers.Close=1 stale "
	row("it ends", over+"-Timers.News -Alerts0.Firing Alerts0.EndsAt=0s", func(c sketch) { c.Gone, c.a().Watcher, c.Timers.News = start, true, 7 })
	row("the end is told", over+"HasEndReply=true say:resolved +say.Now say.Lasted=10m0s say.Occurrence=1", func(c sketch) { c.told(); c.Gone, c.Alerts = start, nil })

	row = sketchActs(t, func(c sketch) { c.Hidden, c.a().Watcher, c.g().Course.Ailed = true, true, false }, (*move).settleStage)
	row("checking", "", nil)
	row("borne out", "root -Hidden", func(c sketch) { c.g().Course.Ailed = true })
	row("an alert fires", "root -Hidden", func(c sketch) { c.a().Watcher = false })
	row("gathered", "root -Hidden", func(c sketch) { c.Kind = KindEarlier })
	row("not borne out", "Phase=closed ClosedAt=0s split:0", func(c sketch) { c.checked, c.effects = true, []Effect{Say{}, Split{}} })

	row = sketchActs(t, nil, (*move).markUnknown)
	row("news is missed", "Phase=unknown say:unknown say.Lasted=1m0s close@12h0m0s Timers.Close=1 stale", nil)
	row("only once", "", func(c sketch) { c.Phase = Unknown })
	sketchRows(t, func(c sketch) { c.Looking, c.Again, c.NextLook, c.Timers = true, true, start, Timers{1, 2, 3, 4, 9} }, func(c sketch) any { c.closeIncident(); return c.Timers.Last })(
		"closing stops everything", "9 Phase=closed ClosedAt=0s -Looking -Again -NextLook -Timers.Look -Timers.News -Timers.Close -Timers.Silence stale", nil)
	sketchRows(t, nil, func(c sketch) any {
		c.resolveIncident()
		*c.State, c.effects = newSketch().state, nil
		return c.wantedChecks[0].Sub(start)
	})("an end is checked within a minute", "1m0s stale", nil)
}
