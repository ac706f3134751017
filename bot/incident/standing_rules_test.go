package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// assessedCase is a diagnosis of one finding and one health.
type assessedCase struct {
	f       diagnose.Finding
	health  diagnose.Health
	traits  Traits
	history time.Time
}

func (c assessedCase) diagnosis() diagnose.Diagnosis {
	return diagnose.Diagnosis{At: start, HistoryFrom: c.history, Findings: []diagnose.Finding{c.f}, Health: []diagnose.Health{c.health}, Partitions: make([]diagnose.PartitionLine, 4)}
}

func TestClusterIsAssessedByItsLeadingFinding(t *testing.T) {
	type in = assessedCase
	type out struct {
		state            diagnose.HealthState
		pending, retired bool
	}
	row := varyInput(t, func() in {
		return in{f: diagnose.Finding{Class: diagnose.CacheThrash, Subject: "broker 3", Urgency: diagnose.CanWait}, health: diagnose.Health{Subject: "broker 3", State: diagnose.Healthy}}
	}, func(c in) out {
		x := Assess(c.diagnosis(), Subject{Kind: SubjectCluster}, c.traits)
		return out{x.State, x.Pending, x.Retired}
	})
	well, unwell := out{state: diagnose.Healthy}, out{state: diagnose.Unhealthy}
	row("a broker's trouble", unwell, nil)
	row("a group's trouble", well, func(c *in) { c.f.Subject = "group a" })
	row("no known urgency", well, func(c *in) { c.f.Urgency = diagnose.UrgencyUnknown })
	row("a restart", out{diagnose.HealthUnknown, true, false}, func(c *in) { c.f.Class = diagnose.BrokerDown })
	row("errors after a restart", well, func(c *in) { c.f.Class, c.f.Urgency = diagnose.RestartBurst, diagnose.NothingToDo })
	row("an unmeasured broker", out{state: diagnose.HealthUnknown}, func(c *in) { c.f.Urgency, c.health.State = diagnose.NothingToDo, diagnose.HealthUnknown })
	row("an unmeasured group", well, func(c *in) {
		c.f.Urgency, c.health = diagnose.NothingToDo, diagnose.Health{Subject: "group a", State: diagnose.HealthUnknown}
	})
	row("deleted", out{diagnose.Healthy, false, true}, func(c *in) { c.traits.Deleted, c.f.Class = true, diagnose.Quiet })
	row("deleted with a cause", unwell, func(c *in) { c.traits.Deleted = true })
	if x := Assess(diagnose.Diagnosis{}, measuredGroup, Traits{}); x.State != "" {
		t.Errorf("no health was measured, and it is %s", x.State)
	}
}

func TestGroupIsAssessedByItsHealthAndItsFinding(t *testing.T) {
	type in = assessedCase
	row := varyOutcome(t, func() (in, Standing) {
		return in{f: diagnose.Finding{Class: diagnose.StuckPartition, Subject: "group a", Headline: "x", Urgency: diagnose.NothingToDo}, health: diagnose.Health{Subject: "group a", State: diagnose.Healthy}, traits: Traits{Lag: 5}},
			Standing{Subject: measuredGroup, At: start, State: diagnose.Healthy, Headline: "x", Traits: Traits{Lag: 5}}
	}, func(c in) Standing {
		x := Assess(c.diagnosis(), measuredGroup, c.traits)
		if x.Class != c.f.Class || x.Cause != c.f.Subject || x.Urgency != c.f.Urgency {
			t.Errorf("not the leading finding: %+v", x)
		}
		x.Class, x.Cause, x.Urgency = "", "", ""
		return x
	})
	sign := func(c *in, w *Standing, x diagnose.Sign) {
		c.health.Signs, w.Sign, w.State = append(c.health.Signs, x), x, x.State
	}
	evict := func(c *in, w *Standing) {
		c.f.Class, c.health.Signs, w.Evicted, w.Lost = diagnose.CrashLoop, []diagnose.Sign{{Kind: diagnose.SignMembersLost, State: diagnose.Unhealthy, Since: start}}, start, start
		w.Onset = start
	}
	early := diagnose.Sign{Kind: diagnose.SignUnread, State: diagnose.HealthUnknown}
	row("well", nil)
	row("not measured", func(c *in, w *Standing) { c.health.Subject, w.State = "group b", diagnose.HealthUnknown })
	row("unknown", func(c *in, w *Standing) { c.health.State, w.State = diagnose.HealthUnknown, diagnose.HealthUnknown })
	row("half of it stalls", func(c *in, w *Standing) { sign(c, w, diagnose.Sign{State: diagnose.Unhealthy, Count: 2}) })
	row("most of it stalls", func(c *in, w *Standing) {
		sign(c, w, diagnose.Sign{State: diagnose.Unhealthy, Count: 3})
		w.Whole = true
	})
	row("abandoned", func(c *in, w *Standing) {
		sign(c, w, diagnose.Sign{Kind: diagnose.SignAbandoned, State: diagnose.Healthy})
		w.Retired = true
	})
	row("time will tell", func(c *in, w *Standing) {
		sign(c, w, diagnose.Sign{State: diagnose.HealthUnknown, Due: at(m)})
		w.Pending = true
	})
	row("a lost member is past", evict)
	row("the finding dates the loss", func(c *in, w *Standing) {
		evict(c, w)
		c.f.Facts, w.Lost = []diagnose.Fact{diagnose.FactTime("dropped_at", at(m))}, at(m)
	})
	row("a loop", func(c *in, w *Standing) {
		evict(c, w)
		c.f.Facts, w.Period, w.State = []diagnose.Fact{diagnose.FactSeconds("loop_seconds", m)}, m, diagnose.Unhealthy
	})
	row("its last consumer was evicted", func(c *in, w *Standing) {
		evict(c, w)
		sign(c, w, early)
		c.f.Urgency, w.State = diagnose.ActNow, diagnose.Unhealthy
	})
	row("empty, not urgent", func(c *in, w *Standing) { evict(c, w); sign(c, w, early); c.f.Urgency = diagnose.Today })
	row("empty, not evicted", func(c *in, w *Standing) { sign(c, w, early); c.f.Urgency = diagnose.ActNow })
	row("evicted and unmeasured", func(c *in, w *Standing) {
		evict(c, w)
		c.f.Urgency, c.health.State, w.State = diagnose.ActNow, diagnose.HealthUnknown, diagnose.HealthUnknown
	})
	row("hidden harm", func(c *in, w *Standing) { c.f.Urgency, w.State = diagnose.Today, diagnose.Unhealthy })
	row("what can wait is no harm", func(c *in, _ *Standing) { c.f.Urgency = diagnose.CanWait })
	row("no known urgency", func(c *in, _ *Standing) { c.f.Urgency = diagnose.UrgencyUnknown })
	row("catching up", func(c *in, _ *Standing) { c.f.Urgency, c.health.State = diagnose.Today, diagnose.Recovering })
	row("catching up, Act now", func(c *in, w *Standing) {
		c.f.Urgency, c.health.State, w.State = diagnose.ActNow, diagnose.Recovering, diagnose.Unhealthy
	})
	row("harm that offsets would show", func(c *in, _ *Standing) { c.f.Urgency, c.f.Class = diagnose.Today, diagnose.CrashLoop })
	row("undecided", func(c *in, _ *Standing) { c.f.Urgency, c.f.Class = diagnose.ActNow, diagnose.Undecided })
	row("a deploy", func(c *in, _ *Standing) { c.f.Urgency, c.f.Class = diagnose.ActNow, diagnose.RollingDeploy })
	row("a broker's outage", func(c *in, w *Standing) {
		c.f.Urgency, c.f.Class, c.f.Subject, w.BrokersDown = diagnose.ActNow, diagnose.BrokerDown, "broker 3", true
	})
}

func TestOnlyAnAbnormalLossIsAnEviction(t *testing.T) {
	type in = assessedCase
	row := varyInput(t, func() in {
		return in{f: diagnose.Finding{Class: diagnose.SessionTimeout, Family: diagnose.FamilyEvictionTrigger, Subject: "group a", Facts: []diagnose.Fact{diagnose.FactTime("dropped_at", start)}},
			health: diagnose.Health{Subject: "group a", Signs: []diagnose.Sign{{Kind: diagnose.SignMembersLost, Since: at(-m)}}}, history: at(-h)}
	}, func(c in) time.Time { return findEviction(c.diagnosis(), c.health, c.traits) })
	deploy := []diagnose.Alternative{{Class: diagnose.RollingDeploy}}
	row("a timeout", start, nil)
	row("a later loss", at(m), func(c *in) { c.health.Signs[0].Since = at(m) })
	row("another group's", time.Time{}, func(c *in) { c.f.Subject = "group b" })
	row("a process is gone", start, func(c *in) { c.f.Class = diagnose.ProcessGone })
	row("a process is replaced", start, func(c *in) { c.f.Class = diagnose.ProcessReplaced })
	row("replaced after a stall, by samples alone", start, func(c *in) { c.f.Class, c.history = diagnose.ProcessReplaced, time.Time{} })
	row("replaced without a stall, by samples alone", time.Time{}, func(c *in) {
		c.f.Class, c.history, c.health.Signs = diagnose.ProcessReplaced, time.Time{}, nil
	})
	row("a timeout, by samples alone", start, func(c *in) { c.history = time.Time{} })
	row("Streams times out", start, func(c *in) { c.traits.Streams, c.f.Alternatives = true, deploy })
	row("Streams is gone", time.Time{}, func(c *in) { c.traits.Streams, c.f.Class = true, diagnose.ProcessGone })
	row("Streams may be replaced", time.Time{}, func(c *in) {
		c.traits.Streams, c.f.Alternatives = true, []diagnose.Alternative{{Class: diagnose.ProcessReplaced}}
	})
	row("a spare leaves in a deploy", time.Time{}, func(c *in) { c.traits.Spare, c.health.Signs, c.f.Alternatives = true, nil, deploy })
	row("it may be a deploy, and nobody fell silent", time.Time{}, func(c *in) { c.health.Signs, c.f.Alternatives = nil, deploy })
	row("a spare and a silent member", start, func(c *in) { c.traits.Spare, c.f.Alternatives = true, deploy })
	row("a spare without a deploy", start, func(c *in) { c.traits.Spare, c.health.Signs = true, nil })
	row("a crash loop", at(-m), func(c *in) { c.f.Family, c.f.Class = "", diagnose.CrashLoop })
	row("one of several causes", at(-m), func(c *in) { c.f.Family, c.f.Class, c.f.Alternatives = "", diagnose.Undecided, deploy })
	row("no cause at all", time.Time{}, func(c *in) { c.f.Family, c.f.Class = "", diagnose.Undecided })
	row("a cause that evicts nobody", time.Time{}, func(c *in) { c.f.Family, c.f.Class, c.f.Alternatives = "", diagnose.HotPartition, deploy })
}

func TestEvictionIsTroubleOnceAndOnlyIfItsOwn(t *testing.T) {
	row := varyInput(t, func() Standing { return Standing{Evicted: at(31 * s)} }, func(x Standing) bool { return x.showsTrouble(Standing{Evicted: start}) })
	row("a new one", true, nil)
	row("the same one", false, func(x *Standing) { x.Evicted = at(30 * s) })
	row("by a restart", false, func(x *Standing) { x.Remedy = true })
	row("by a broker", false, func(x *Standing) { x.ByBroker = true })
	row("unwell anyway", true, func(x *Standing) { *x = Standing{State: diagnose.Unhealthy, Remedy: true, ByBroker: true} })
}

func TestRecoveryIsAwaitedConfirmedAndLongAgo(t *testing.T) {
	type out struct{ awaited, confirmed, longAgo bool }
	row := varyInput(t, func() Standing {
		return Standing{State: diagnose.Healthy, Course: Course{Ailed: true, Wells: 1, WellSince: at(-h)}}
	},
		func(x Standing) out { return out{x.mayBeRecovering(), x.HasRecovered(), x.hasLongRecovered(start)} })
	row("well once", out{}, nil)
	row("unmeasured", out{}, func(x *Standing) { x.State = diagnose.HealthUnknown })
	row("a first move", out{awaited: true}, func(x *Standing) { x.State, x.Course.Halt.Moves = diagnose.HealthUnknown, 1 })
	row("well for an hour", out{false, true, true}, func(x *Standing) { x.Course.Wells = 2 })
	row("well for less", out{confirmed: true}, func(x *Standing) { x.Course.Wells, x.Course.WellSince = 2, at(-h+s) })
	st := State{Lead: Subject{SubjectBroker, "3"}, Standings: []Standing{{Subject: measuredGroup}, {Subject: Subject{Kind: SubjectCluster}, At: start}}}
	if st.LeadStanding().At != start {
		t.Error("the cluster doesn't stand for a broker")
	}
}

func TestLastOfSeveralEvictionsCounts(t *testing.T) {
	trigger := diagnose.Finding{Family: diagnose.FamilyEvictionTrigger}
	last := trigger
	last.Facts = []diagnose.Fact{diagnose.FactTime("dropped_at", start)}
	d := diagnose.Diagnosis{Findings: []diagnose.Finding{trigger, last, trigger, {Class: diagnose.CrashLoop}}}
	if got := findEviction(d, diagnose.Health{}, Traits{}); got != start {
		t.Errorf("evicted at %s, want %s", got, start)
	}
}
