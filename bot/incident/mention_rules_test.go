package incident

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestFirstReasonThatFitsDecidesAMention(t *testing.T) {
	decide := func(c sketch) any {
		d := c.decideMention()
		if d.At.IsZero() {
			return d.Reason
		}
		return fmt.Sprint(d.Reason, "@", d.At.Sub(start))
	}
	const again, fresh = "not_acknowledged@10m0s", "new_outage@0s"
	row := sketchRows(t, sketch.told, decide)
	row("15 minutes after the last", again, nil)
	row("not Act now", "not_urgent", func(c sketch) { c.g().Urgency = diagnose.Today })
	row("recovered", "not_urgent", func(c sketch) { c.Gone = start })
	row("not posted", "not_urgent", func(c sketch) { c.Hidden = true })
	row("a group that never ailed is no outage", again, func(c sketch) { c.addGroup("b").Course.Ailed = false })
	row("unmeasured, the cause decides", again, func(c sketch) { c.Standings = nil })
	row("unmeasured and mild", "not_urgent", func(c sketch) { c.Standings, c.f().Urgency = nil, diagnose.Today })
	row("closed", "closed_by_order@1h0m0s", func(c sketch) { c.Dismissal = &Dismissal{Until: at(h)} })
	row("nobody to mention", "nobody_configured", func(c sketch) { c.policy.Call = false })
	row("inhibited", "inhibited", func(c sketch) { c.a().AtSender = SenderInhibits })
	row("inhibited from the start", "inhibited", func(c sketch) { c.a().AtSender, c.Known = SenderInhibits, Known{} })
	row("inhibited, with a further outage", fresh, func(c sketch) { c.a().AtSender = SenderInhibits; c.addGroup("b") })
	row("the watcher is silenced", "silenced", func(c sketch) { c.a().AtSender, c.a().Watcher = SenderSilences, true })
	row("a silenced alert hides no new outage", fresh, func(c sketch) { c.a().AtSender, c.Known = SenderSilences, Known{} })
	row("a further group despite an acknowledgement", fresh, func(c sketch) { c.acked(); c.addGroup("b") })
	row("the same name in another cluster", fresh, func(c sketch) { c.g().Cluster = "x" })
	row("brokers go by their cause", again, func(c sketch) {
		c.g().Subject, c.g().Cause, c.Known.Outages = Subject{Kind: SubjectCluster}, "broker 1", []string{"broker 1"}
	})
	row("that broker in another cluster", fresh, func(c sketch) {
		c.g().Subject, c.g().Cause, c.g().Cluster, c.Known.Outages = Subject{Kind: SubjectCluster}, "broker 1", "x", []string{"broker 1"}
	})
	row("acknowledged", "acknowledged", sketch.acked)
	row("retired", "silenced", func(c sketch) { c.RetiredBy = "ana" })
	row("silenced", "silenced@1s", func(c sketch) { c.Silence = &Silence{Until: at(s)} })
	row("the silence is up", again, func(c sketch) { c.Silence = &Silence{Until: start} })
	row("known but never mentioned", fresh, func(c sketch) { c.Called = time.Time{} })
	row("repeats are off", "no_more_repeats", func(c sketch) { c.policy.CallAgain = 0 })
	row("two mentions without an alert", again, func(c sketch) { c.Calls, c.Alerts = 2, nil })
	row("three without an alert", "no_more_repeats", func(c sketch) { c.Calls, c.Alerts = 3, nil })
	row("three, and an alert fires", again, func(c sketch) { c.Calls = 3 })

	row = sketchRows(t, func(c sketch) {
		c.policy.FirstStart, c.a().Watcher, c.g().Sign.Kind = start, true, diagnose.SignUnread
		c.Outages = []Outage{{Subject: c.g().Subject, Hold: Hold{Reason: HoldMayBeJob}}}
	}, decide)
	row("an earlier release took it for a job", "may_be_a_job", nil)
	runs := func(c sketch) {
		c.g().Sign.Kind, c.g().Course.Halt.Moves, c.g().Course.LastStopped = diagnose.SignStalled, 1, c.g().At
	}
	row("its next run begins", "may_be_a_job", func(c sketch) { runs(c); c.Mention.Reason = QuietMayBeJob })
	row("that run stops", fresh, func(c sketch) { runs(c); c.Mention.Reason, c.g().Course.Halt.Moves = QuietMayBeJob, 0 })
	catchesUp := func(c sketch) {
		c.Mention.Reason = QuietMayBeJob
		c.g().Traits = Traits{Members: 2}
		c.g().Sign.Kind = diagnose.SignBehind
	}
	row("that run has yet to commit", "may_be_a_job", func(c sketch) { catchesUp(c); c.g().Course.Halt.Kind = diagnose.SignUnread })
	row("it has read half at once", "may_be_a_job", func(c sketch) { catchesUp(c); c.g().Course.Resumed = c.g().At })
	row("it doesn't catch up", fresh, func(c sketch) { catchesUp(c); c.g().Course.Resumed = at(-6 * m) })
	row("a job beside mild trouble", "may_be_a_job", func(c sketch) { c.addGroup("b").Urgency = diagnose.Today })
	row("a job beside an outage", fresh, func(c sketch) { c.addGroup("b") })
	row("nothing was measured", fresh, func(c sketch) { c.Standings = nil })
	row("the user's alert fires", fresh, func(c sketch) { c.a().Watcher = false })
	row("a shipped alert fires", "may_be_a_job", func(c sketch) { c.a().Watcher, c.a().Expression = false, TroubleSeries })
	row("no release took it for one", fresh, func(c sketch) { c.Outages = nil })
	row("it hangs", fresh, func(c sketch) { c.g().Sign.Kind = diagnose.SignStalled })
	row("it stopped at the first start", fresh, func(c sketch) { c.g().Sign.Since = start })
	row("it was evicted", fresh, func(c sketch) { c.g().Evicted = at(-h) })
}

func TestDueMentionIsCarriedOut(t *testing.T) {
	const called = " say:call +say.Now Called=0s Unanswered.At=0s Unanswered.Outages#1 Unanswered.Lead.Kind=group Unanswered.Lead.Name=a "
	const call = called + "Mention.Reason=not_acknowledged Mention.At=15m0s stale "
	const first = call + sketchLearnt + "say.Reason=new_outage say.Outage=group_a "
	const reminder = "say.Reason=not_acknowledged Unanswered.IsReminder=true "
	row := sketchActs(t, nil, (*move).mentionIfDue)
	row("a new outage", first, nil)
	row("counted without an alert", first+"Calls=1", func(c sketch) { c.Alerts = nil })
	row("it ends an acknowledgement", first+"say.By=ana -AckedBy -AckedID", sketch.acked)
	row("it waits for a diagnosis", "Mention.Reason=new_outage Mention.At=0s", func(c sketch) { c.Looking = true })
	row("it stands for replies that repeat it", first+"say:step!", func(c sketch) {
		c.effects = []Effect{Say{Line: LineWorse}, Say{Line: LineChanged}, Say{Line: LineRefired}, Say{Line: LineStep, Broadcast: true}}
	})
	row("it inherits their broadcast", strings.Replace(first, "say:call", "say:call!", 1), func(c sketch) { c.effects = []Effect{Say{Line: LineWorse, Broadcast: true}, Say{Line: LineChanged}} })
	row("a new inhibited outage ends an acknowledgement", "Mention.Reason=inhibited Known={0___[group_a]} -AckedBy -AckedID stale", func(c sketch) { c.acked(); c.a().AtSender = SenderInhibits })
	row = sketchActs(t, sketch.told, (*move).mentionIfDue)
	row("a repeat on time", call+sketchLearnt+reminder, func(c sketch) { c.Called = at(-15 * m) })
	row("not a second early", "Mention.Reason=not_acknowledged Mention.At=1s", func(c sketch) { c.Called = at(-15*m + s) })
	row("the third without an alert is the last", sketchLearnt+called+reminder+"Calls=3 Mention.Reason=no_more_repeats stale", func(c sketch) { c.Called, c.Calls, c.Alerts = at(-h), 2, nil })
	row("a known inhibited outage", "Mention.Reason=inhibited", func(c sketch) { c.acked(); c.a().AtSender = SenderInhibits })
	row("used up stays so", "Mention.Reason=no_more_repeats", func(c sketch) { c.Calls, c.Alerts = 3, nil })
	row("muted mentions resume in full", "Mention.Reason=acknowledged -Calls", sketch.acked)
	row("but not while it flaps", "Mention.Reason=acknowledged", func(c sketch) { c.acked(); c.Flapping = true })
}

func TestWhatPeopleKnowFollowsTheTrouble(t *testing.T) {
	known := func(n int, class diagnose.Class, rest string) string {
		return fmt.Sprintf(" Known={%d_%s_%s} ", n, class, rest)
	}
	const reset = " -AckedBy -AckedID -Called -Calls stale "
	row := sketchActs(t, func(c sketch) { c.told(); c.acked(); c.Occurrence = 2 }, (*move).reviewKnown)
	row("a relapse with the same cause", known(2, diagnose.SlowBatch, "act-now_[group_a]"), nil)
	row("nobody knew", "", func(c sketch) { c.Known = Known{} })
	row("a relapse without a cause yet", "", func(c sketch) { c.f().Class, c.f().Urgency = diagnose.Undecided, diagnose.Today })
	row("an urgent one without a cause", "-Known"+reset, func(c sketch) { c.f().Class = diagnose.Undecided })
	row("another cause", "-Known"+reset, func(c sketch) { c.f().Class, c.f().Urgency = diagnose.OpenTransaction, diagnose.Today })
	row("more urgent", "-Known"+reset, func(c sketch) { c.Known.Urgency = diagnose.Today })
	row("a silence holds", known(2, diagnose.SlowBatch, "today_[group_a]")+reset, func(c sketch) { c.Known.Urgency, c.Silence = diagnose.Today, &Silence{} })
	row("one occurrence follows its cause", known(1, diagnose.Undecided, "act-now_[group_a]"), func(c sketch) { c.Occurrence, c.f().Class, c.f().Urgency = 1, diagnose.Undecided, diagnose.Today })

	forgot := known(1, diagnose.SlowBatch, "act-now_[]")
	row = sketchActs(t, func(c sketch) { c.told(); c.g().Course.Wells, c.g().Course.WellSince = 2, at(-h+s) }, (*move).reviewKnown)
	row("a recovered group's next outage is news", forgot, nil)
	row("one healthy check is no recovery", "", func(c sketch) { c.g().Course.Wells = 1 })
	row("unless acknowledged", "", func(c sketch) { c.acked(); c.g().Course.WellSince = at(-10*m + s) })
	row("which holds for ten minutes", forgot, func(c sketch) { c.acked(); c.g().Course.WellSince = at(-10 * m) })
	row("unless silenced", "", func(c sketch) { c.Silence = &Silence{} })
	row("unless it flaps", "", func(c sketch) { c.Flapping = true })
	row("always after an hour", forgot, func(c sketch) { c.acked(); c.g().Course.WellSince = at(-h) })

	row = sketchActs(t, func(c sketch) { c.told(); c.Called = at(-3 * m); c.addGroup("b"); shareTopic(c, "t") }, (*move).reviewKnown)
	row("two groups that share nothing may have stopped by chance", "", func(c sketch) { shareTopic(c) })
	row("it had stopped before the mention", known(1, diagnose.SlowBatch, "act-now_[group_a_group_b]"), nil)
	row("the mention is older than 3 minutes", "", func(c sketch) { c.Called = at(-3*m - s) })
	row("it stopped with the mention", "", func(c sketch) { c.Standings[1].Sign.Since = c.Called })
	row("it only lags", "", func(c sketch) { c.Standings[1].Sign.Kind = diagnose.SignBehind })
	row("the mention was answered", "", sketch.acked)
	row("the thread gathers", "", func(c sketch) { c.Kind = KindRest })
}

func TestAcknowledgementAndWhoIsInvolved(t *testing.T) {
	row := sketchActs(t, nil, Acknowledged{"bo", "U2"}.apply)
	row("the first", "AckedBy=bo AckedID=U2 stale"+sketchLearnt, nil)
	row("the second", "", sketch.acked)
	row = sketchActs(t, nil, Released{}.apply)
	row("released", "-AckedBy -AckedID stale", sketch.acked)
	row("nothing to release", "", nil)
	row = sketchRows(t, nil, func(c sketch) any { return c.isInvolved() })
	row("nobody", "false", nil)
	row("mentioned", "true", sketch.told)
	row("a step", "true", func(c sketch) { c.Done = []Done{{Occurrence: 1}} })
	row("only last time", "false", func(c sketch) { c.told(); c.Occurrence, c.Done = 2, []Done{{Occurrence: 1}} })
	row = sketchRows(t, func(c sketch) { c.g().Urgency = diagnose.CanWait }, func(c sketch) any { return c.urgency() })
	row("the worst group", "today", func(c sketch) { c.addGroup("b").Urgency = diagnose.Today })
	row("only groups that ailed", "can-wait", func(c sketch) { c.addGroup("b").Course.Ailed = false })
	row("else the cause", "act-now", func(c sketch) { c.Standings = nil })
}

func shareTopic(c sketch, topics ...string) {
	for i := range c.Standings {
		c.Standings[i].Traits.Topics, c.Standings[i].Course.Stopped = topics, at(-5*m+time.Duration(i)*m)
	}
}
