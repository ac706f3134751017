package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestFixHasToOutlastTheLoopByAQuarter(t *testing.T) {
	for period, want := range map[time.Duration]time.Duration{0: 6 * m, 4 * m: 6 * m, 8 * m: 10 * m} {
		if got := (Course{Period: period}).outlastLoop(6 * m); got != want {
			t.Errorf("period %s: %s, want %s", period, got, want)
		}
	}
}

func TestEvictionsThatNeedAnotherStepDiffer(t *testing.T) {
	type in struct{ own, other Standing }
	row := varyInput(t, func() in {
		return in{Standing{Class: diagnose.ProcessGone, Course: Course{Trigger: diagnose.SessionTimeout, Backlog: diagnose.Yes}}, Standing{Class: diagnose.ClientUnreachable, Backlog: diagnose.Yes}}
	}, func(c in) bool { return c.own.differsInEvictions(c.other) })
	row("alike", false, nil)
	row("another timer", true, func(c *in) { c.other.Class = diagnose.PollInterval })
	row("another backlog", true, func(c *in) { c.other.Backlog = diagnose.No })
	row("nothing known of the other", false, func(c *in) { c.other = Standing{} })
	row("nothing known of this one", false, func(c *in) { c.own = Standing{} })
	row("only the other returns", true, func(c *in) { c.other.Period = s })
	row("both return", false, func(c *in) { c.other.Period, c.own.Course.Period = m, m })
	row("this one didn't die", false, func(c *in) { c.other.Period, c.own.Class = m, diagnose.SessionTimeout })
}

func TestLoopIsReadFromTheGroupsOwnFindings(t *testing.T) {
	type in struct {
		x Standing
		f diagnose.Finding
	}
	type out struct {
		period  time.Duration
		backlog diagnose.Answer
		mended  time.Time
	}
	row := varyOutcome(t, func() (in, out) {
		return in{Standing{Subject: measuredGroup, Evicted: start}, diagnose.Finding{Subject: "group a", Class: diagnose.PollInterval,
			Facts: []diagnose.Fact{diagnose.FactTime("dropped_at", start), diagnose.FactSeconds("loop_seconds", m)}}}, out{period: m}
	}, func(c in) out {
		c.x.readLoop(diagnose.Diagnosis{Findings: []diagnose.Finding{{Subject: "broker 3"}, c.f, {Subject: "group a"}}})
		return out{c.x.Period, c.x.Backlog, c.x.Mended}
	})
	batches := func(c *in, b diagnose.Batches) {
		c.f.Facts = append(c.f.Facts, diagnose.FactText("batches", string(b)))
	}
	row("a loop", nil)
	row("another group's", func(c *in, w *out) { c.f.Subject, w.period = "group b", 0 })
	row("no eviction", func(c *in, w *out) { c.x.Evicted, w.period = time.Time{}, 0 })
	row("the longest period", func(c *in, w *out) { c.x.Period, w.period = h, h })
	row("full batches", func(c *in, w *out) { batches(c, diagnose.BatchesFull); w.backlog = diagnose.Yes })
	row("small batches", func(c *in, w *out) {
		batches(c, diagnose.BatchesSmall)
		c.x.Backlog, w.backlog = diagnose.Yes, diagnose.No
	})
	row("batches finish, which is no change of anybody's", func(c *in, _ *out) { batches(c, diagnose.BatchesFinishing) })
	row("a deploy", func(c *in, w *out) { c.f.Class, w.mended = diagnose.RollingDeploy, start })
	row("a new process", func(c *in, w *out) { c.f.Class, w.mended = diagnose.ProcessReplaced, start })
	row("a recognised restart", func(c *in, w *out) { c.x.Evictions.Restart.At, w.mended = at(-m), at(-m) })
	row("the last deploy", func(c *in, w *out) { c.f.Class, c.x.Mended, w.mended = diagnose.RollingDeploy, at(m), at(m) })
}

func TestLoopIsMendedByADeployAroundItsLastEviction(t *testing.T) {
	row := varyInput(t, func() Standing { return Standing{Evicted: start, Mended: at(m), Course: Course{Period: 5 * m}} }, func(x Standing) time.Time {
		st := State{Since: at(-h), Standings: []Standing{{}, x, {Mended: at(-30 * m), Course: Course{Period: m}}}}
		return st.findLastRedeploy()
	})
	row("a deploy after it", at(m), nil)
	row("a deploy when it had long been over", time.Time{}, func(x *Standing) { x.Mended = at(8 * m) })
	row("the loop goes on", time.Time{}, func(x *Standing) { x.Period = m })
	row("only the other group looped", at(-30*m), func(x *Standing) { x.Course.Period = 0 })
	row("a deploy before the incident", time.Time{}, func(x *Standing) { x.Evicted, x.Mended = at(-2*h), at(-h) })
	row("an old session ends", start, func(x *Standing) { x.Mended = at(-89 * s) })
	row("evicted after the deploy", time.Time{}, func(x *Standing) { x.Mended = at(-90 * s) })
	row("an old batch ends", start, func(x *Standing) { x.Mended, x.Course.Trigger = at(-5*m+s), diagnose.PollInterval })
	row("a new batch is too slow", time.Time{}, func(x *Standing) { x.Mended, x.Course.Trigger = at(-5*m), diagnose.PollInterval })
	row("a short batch", start, func(x *Standing) { x.Mended, x.Course = at(-89*s), Course{Trigger: diagnose.PollInterval, Period: m} })
}
