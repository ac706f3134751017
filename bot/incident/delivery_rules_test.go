package incident

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestKnownAlertIsUpdated(t *testing.T) {
	var in Alert
	var was alertChanges
	i := 0
	run := func(c sketch) any {
		d, why := c.updateAlert(i, in, &was)
		return fmt.Sprint(d, "/", why, strings.Repeat(" began", countTrue(was.began)), strings.Repeat(" ended", countTrue(was.ended)), strings.Repeat(" text", countTrue(was.text)))
	}
	base := func(c sketch) {
		in, was, i = *c.a(), alertChanges{}, 0
		in.Severity, in.Labels = "page", map[string]string{"k": "v"}
	}
	const repeated = "repeated/known_fingerprint Alerts0.LastSeen=0s "
	row := sketchRows(t, base, run)
	row("after 30 s", repeated, func(c sketch) { c.a().LastSeen = at(-30 * s) })
	row("from a replica", "duplicate/sent_again Alerts0.LastSeen=0s", func(c sketch) { c.a().LastSeen = at(-29 * s) })
	row("a reminder", repeated, func(c sketch) { c.a().LastSeen, was.repeat = at(-s), true })
	row("new text", repeated+"text Alerts0.Summary=x", func(c sketch) { in.Summary = "x" })
	row("the watcher's labels follow", repeated+"Alerts0.Severity=page Alerts0.Labels=map[k:v]", func(c sketch) { c.a().Watcher = true })
	const ended = "resolved/known_fingerprint ended -Alerts0.Firing Alerts0.LastSeen=0s Alerts0.EndsAt="
	row("an end without a time", ended+"0s", func(c sketch) { in.Firing = false })
	row("an end at its start", ended+"-10m0s", func(c sketch) { in.Firing, in.EndsAt = false, at(-10*m) })
	row("an end before its start", "ignored/ends_before_its_start", func(c sketch) { in.Firing, in.EndsAt = false, at(-11*m) })
	row("a second end", "duplicate/sent_again", func(c sketch) { in.Firing, c.a().Firing = false, false })

	const back = "refired/after_its_end began A.Firing=true A.StartsAt=-1s -A.EndsAt A.LastSeen=0s A.Occurrence=2 A.Severity=page -A.AtSender -A.Interval "
	const texts, labels = "A.Summary=x A.First=x ", "A.Labels=map[k:v]"
	row = sketchRows(t, func(c sketch) {
		base(c)
		c.a().Firing, c.a().EndsAt, c.a().AtSender, c.a().Interval, c.Occurrence = false, at(-m), SenderInhibits, "night", 2
		c.Alerts, in.StartsAt, in.Summary = slices.Repeat(c.Alerts, 51), at(-s), "x"
	}, run)
	row("it fires again", strings.ReplaceAll(back+texts+labels, "A.", "Alerts49."), func(c sketch) { i = 49 })
	row("beyond those shown", strings.ReplaceAll(back+"-A.Summary", "A.", "Alerts50."), func(c sketch) { i = 50 })
	row("the bot's own keep their labels", strings.ReplaceAll(back+texts+labels, "A.", "Alerts50."), func(c sketch) { i, in.Watcher = 50, true })
	row("it starts at its end", "ignored/starts_before_its_end", func(c sketch) { in.StartsAt = at(-m) })

	row = sketchRows(t, func(c sketch) {
		in = *c.a()
		c.Phase, c.a().Firing, c.a().EndsAt, in.StartsAt = Resolved, false, at(-m), at(-s)
	}, func(c sketch) any { return c.isWokenBy(in) })
	row("not an open incident", "false", func(c sketch) { c.Phase = Firing })
	row("anew after its end", "true", nil)
	row("not at its end", "false", func(c sketch) { in.StartsAt = at(-m) })
	row("an end isn't new", "false", func(c sketch) { in.Firing = false })
	row("another alert is", "true", func(c sketch) { in.Fingerprint = "b" })
}

func TestNewAlertIsStored(t *testing.T) {
	var in Placed
	row := sketchRows(t, func(sketch) {
		in = fired("b", Broker(1), start)
		in.EndsAt, in.Labels, in.RunbookURL, in.SourceURL, in.Expression, in.ClusterAdvice = at(h), map[string]string{"k": "v"}, "r", "s", "e", "c"
	}, func(c sketch) any {
		var did alertChanges
		d, why := c.applyAlert(in, JoinedIt, &did)
		if !did.began {
			return fmt.Sprint(d, "/", why)
		}
		a := c.Alerts[len(c.Alerts)-1]
		if d != JoinedIt || why != in.Why || !a.LastSeen.Equal(start) || a.Occurrence != 1 || !a.EndsAt.IsZero() || a.First != a.Summary {
			t.Errorf("%s/%s: %+v", d, why, a)
		}
		return fmt.Sprint(a.Joined, len(a.Labels), " ", a.Summary+a.RunbookURL+a.SourceURL+a.Expression+a.ClusterAdvice)
	})
	const whole = " 1 20 errorsrsec "
	row("a new subject", "false Alerts#2 Subjects#2"+whole, nil)
	row("explained", "true Alerts#2 Joined#1"+whole, func(c sketch) { in.Why = WhyExplained })
	row("on a subject that joined", "true Alerts#2"+whole, func(c sketch) { c.Joined = []Subject{Broker(1)} })
	row("gathered", "false Alerts#2"+whole, func(c sketch) { c.Kind = KindRest })
	row("never fired", "ignored/never_fired", func(c sketch) { in.Firing = false })
	row("the 50th", "false Alerts#50 Subjects#2"+whole, func(c sketch) { c.Alerts = slices.Repeat(c.Alerts, 49) })
	row("the 51st", "false 0 Alerts#51 Subjects#2", func(c sketch) { c.Alerts = slices.Repeat(c.Alerts, 50) })
	row("the 51st is the bot's own", "false Alerts#51 Subjects#2"+whole, func(c sketch) { c.Alerts, in.Watcher = slices.Repeat(c.Alerts, 50), true })
	row("the 2000th", "false 0 Alerts#2000 Subjects#2", func(c sketch) { c.Alerts = slices.Repeat(c.Alerts, 1999) })
	row("over the limit", "dropped/over_limit", func(c sketch) { c.Alerts = slices.Repeat(c.Alerts, 2000) })
}

func TestCutAlertsAreCountedOnce(t *testing.T) {
	c := newSketch()
	c.Alerts = slices.Repeat(c.Alerts, maxAlerts)
	for range 3 {
		e := delivery(fired("b", Broker(1), start), fired("c", Broker(2), start))
		e.Truncated = 5
		if e.apply(c.move); c.Truncated != 7 {
			t.Fatalf("the sender cut 5 and the incident 2, counted as %d", c.Truncated)
		}
	}
}

func TestChangedAlertsReachTheCard(t *testing.T) {
	var did alertChanges
	row := sketchActs(t, func(c sketch) { did, c.Peak = alertChanges{alerting: true}, 2 }, func(x *move) { x.followAlerts(did) })
	row("nothing changed", "", nil)
	row("a further alert", "Again=true stale", func(c sketch) { did.began = true })
	row("the first", "Phase=firing Again=true stale news@5m0s Timers.News=1", func(c sketch) { c.Phase, did = "", alertChanges{began: true} })
	row("none began", "", func(c sketch) { c.Phase, did = "", alertChanges{} })
	row("new text", "stale", func(c sketch) { did.text = true })
	row("one of several ended", "stale", func(c sketch) { did.ended = true })
	row("the last ended", "stale Again=true", func(c sketch) { did.ended, c.Alerts = true, nil })
	row("the last ended, without trouble", "stale", func(c sketch) { did.ended, c.Alerts, c.Standings = true, nil, nil })
	row("a wish and an edit stay", "stale", func(c sketch) { c.Again, c.needsEdit, c.Alerts = true, true, nil })
	row("closed", "", func(c sketch) { c.Phase, did.began = Closed, true })
	row("the peak doesn't fall", "", func(c sketch) { c.Peak = 3 })
	row("over", "", func(c sketch) { c.Phase, did.began = Resolved, true })
	row("news again", "Phase=firing say:news_again stale", func(c sketch) { c.Phase, did.news = Unknown, true })
	row("still no news", "", func(c sketch) { c.Phase = Unknown })
	row("news only of an end", "", func(c sketch) { c.Phase, did.news, c.Alerts = Unknown, true, nil })
	row("more severe", "Peak=3 say:severity! say.Severity=page stale", func(c sketch) { c.addAlert("b").Severity = "page"; c.addAlert("c").Severity = "high" })
	row("above info", "Peak=2 say:severity! say.Severity=warning stale", func(c sketch) { c.Peak = 1 })
	row("the first severity", "Peak=2", func(c sketch) { c.Peak = 0 })
	row("the watcher's doesn't count", "", func(c sketch) { c.a().Severity, c.a().Watcher = "page", true })
	row("undiagnosed after the end", "Peak=3", func(c sketch) { c.a().Severity, c.Waking, did.text = "page", true, true })

	var e Delivered
	row = sketchActs(t, func(c sketch) { e, c.Peak, c.LastNews, c.policy.Ask = Delivered{}, 2, start, 0 }, func(x *move) { e.apply(x) })
	row("any delivery is news", "LastNews=0s", func(c sketch) { c.LastNews = at(-h) })
	row("cut by the sender", "Truncated=3 stale", func(c sketch) { e.Truncated = 3 })
	row("the count stays", "", func(c sketch) { c.Truncated = 3 })
	row("the 20th key", "GroupKeys#20", func(c sketch) { e.GroupKey, c.GroupKeys = "k", make([]string, 19) })
	row("the 21st key", "", func(c sketch) { e.GroupKey, c.GroupKeys = "k", make([]string, 20) })
	sketchActs(t, func(c sketch) { c.addAlert("b") }, MovedOut{"a"}.apply)("moved out", "Alerts#1 stale", nil)
}
