package incident

import (
	"reflect"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// varyInput returns a function that tests one row: a change to the base case, and its result.
func varyInput[I, O any](t *testing.T, base func() I, run func(I) O) func(string, O, func(*I)) {
	return func(name string, want O, change func(*I)) {
		t.Helper()
		in := base()
		if change != nil {
			change(&in)
		}
		if got := run(in); !reflect.DeepEqual(got, want) {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got, want)
		}
	}
}

// varyOutcome is varyInput for large results: a row changes the base case, and what differs in its result.
func varyOutcome[I, O any](t *testing.T, base func() (I, O), run func(I) O) func(string, func(*I, *O)) {
	return func(name string, change func(*I, *O)) {
		t.Helper()
		in, want := base()
		if change != nil {
			change(&in, &want)
		}
		varyInput(t, func() I { return in }, run)(name, want, nil)
	}
}

var (
	measuredGroup = Subject{SubjectGroup, "a"}
	measuredOther = Subject{SubjectGroup, "b"}
)

// twoChecks are a measurement and the one before it.
type twoChecks struct{ was, is Standing }

func (c twoChecks) continued() Standing { return c.is.continueCourse(c.was, start) }

func stalledStanding() Standing {
	return Standing{Subject: measuredGroup, At: start, State: diagnose.Unhealthy, Class: diagnose.StuckPartition, Sign: diagnose.Sign{Kind: diagnose.SignStalled, Since: at(-2 * m)}}
}

func TestRecordedMeasurementRewordsAndCountsRestarts(t *testing.T) {
	type in struct {
		s State
		x Standing
	}
	type out struct {
		reworded                     bool
		standings, outages, restarts int
	}
	row := varyInput(t, func() in {
		was := stalledStanding()
		was.Course = Course{Ailed: true, StoppedBy: diagnose.StuckPartition}
		return in{State{Lead: measuredGroup, Standings: []Standing{was}, Known: Known{Outages: []string{"group a"}}}, stalledStanding()}
	}, func(c in) out {
		mv := &move{state: c.s, now: at(m)}
		if x := mv.recordStanding(c.x); x.At != at(m) || !reflect.DeepEqual(x, mv.state.standingOf(x.Cluster, x.Subject)) {
			t.Errorf("not stored: %+v", x)
		}
		return out{mv.needsEdit, len(mv.state.Standings), len(mv.state.Known.Outages), len(mv.state.Restarted)}
	})
	row("the same again", out{false, 1, 1, 0}, nil)
	row("another state", out{true, 1, 1, 0}, func(c *in) { c.x.State = diagnose.HealthUnknown })
	row("another sign", out{true, 1, 1, 0}, func(c *in) { c.x.Sign.Kind = diagnose.SignUnread })
	row("another cause is a new outage", out{false, 1, 0, 0}, func(c *in) { c.x.Class = diagnose.CrashLoop })
	row("a healthy group elsewhere", out{false, 2, 1, 0}, func(c *in) { c.x = Standing{Cluster: "x", Subject: measuredGroup, State: diagnose.Healthy} })
	row("a restart", out{true, 1, 1, 1}, func(c *in) { c.x.Traits.Restarted = []int32{1} })
	row("a restart after the recovery", out{false, 1, 1, 0}, func(c *in) { c.x.Traits.Restarted, c.s.Gone = []int32{1}, start })
	row("a restart that the lead didn't see", out{false, 1, 1, 0}, func(c *in) { c.x.Traits.Restarted, c.s.Lead = []int32{1}, measuredOther })
}

func TestGroupStopsAnewOnlyForAnotherCauseAfterReading(t *testing.T) {
	type in = twoChecks
	row := varyInput(t, func() in { return in{Standing{Course: Course{StoppedBy: diagnose.CrashLoop}}, stalledStanding()} },
		func(c in) bool { return c.is.stopsForNewCause(c.was.Course) })
	row("another cause", true, nil)
	row("only behind", false, func(c *in) { c.is.Sign.Kind = diagnose.SignBehind })
	row("it had not read again", false, func(c *in) { c.was.Course.Halt.Kind = diagnose.SignStalled })
	row("the same cause", false, func(c *in) { c.is.Class = diagnose.CrashLoop })
	row("its first stop", false, func(c *in) { c.was.Course.StoppedBy = "" })
	row("a phase of a loop", false, func(c *in) { c.is.Course.Period = m })
}

func TestCourseRemembersTheTrouble(t *testing.T) {
	type in = twoChecks
	row := varyOutcome(t, func() (in, Course) {
		return in{is: Standing{State: diagnose.Unhealthy}}, Course{Ailed: true, Began: at(-5 * m), UnwellSince: start}
	}, func(c in) Course { return c.continued().Course })
	row("growing lag began five minutes ago", nil)
	row("a higher lag", func(c *in, w *Course) { c.was.Course.PeakLag, c.is.Traits.Lag, w.PeakLag = 500, 620, 620 })
	row("a lower lag", func(c *in, w *Course) { c.was.Course.PeakLag, c.is.Traits.Lag, w.PeakLag = 620, 80, 620 })
	row("lag after the recovery", func(c *in, w *Course) { c.was.Course.Wells, c.is.Traits.Lag = 2, 900 })
	row("a sign has its date", func(c *in, w *Course) { c.is.Sign.Since, w.Began = at(-m), at(-m) })
	row("a session before the eviction", func(c *in, w *Course) { c.is.Evicted, w.Began = at(-m), at(-105*s) })
	row("and a period before that", func(c *in, w *Course) { c.is.Evicted, c.is.Period, w.Period, w.Began = at(-m), m, m, at(-165*s) })
	row("a known beginning stays", func(c *in, w *Course) { c.was.Course.Began, w.Began = at(-h), at(-h) })
	row("only the first trouble is dated", func(c *in, w *Course) { c.was.Course.Ailed, w.Began = true, time.Time{} })
	row("health is no trouble", func(c *in, w *Course) { c.is.State, *w = diagnose.Healthy, Course{WellSince: start, Wells: 1} })
	row("Act now", func(c *in, w *Course) { c.is.Urgency, w.Urgent, w.Extent = diagnose.ActNow, true, ExtentPart })
	row("Act now for a broker", func(c *in, w *Course) {
		c.is.Class, c.is.Urgency, w.Urgent, w.OutageAt, w.Extent = diagnose.BrokerDown, diagnose.ActNow, true, start, ExtentPart
	})
	row("Act now, unmeasured", func(c *in, w *Course) {
		c.is.Urgency, c.is.State, *w = diagnose.ActNow, diagnose.HealthUnknown, Course{Extent: ExtentPart}
	})
	row("a restart is no trigger", func(c *in, w *Course) { c.is.Remedy, c.is.Class, w.Restarted = true, diagnose.RollingDeploy, true })
	row("the last trigger", func(c *in, w *Course) {
		c.was.Course.Trigger, c.is.Class, w.Trigger = diagnose.PollInterval, diagnose.ProcessGone, diagnose.SessionTimeout
	})
	row("the trigger stays", func(c *in, w *Course) { c.was.Course.Trigger, w.Trigger = diagnose.PollInterval, diagnose.PollInterval })
	row("the last backlog", func(c *in, w *Course) {
		c.was.Course.Backlog, c.is.Backlog, w.Backlog = diagnose.Yes, diagnose.No, diagnose.No
	})
	row("the backlog stays", func(c *in, w *Course) { c.was.Course.Backlog, w.Backlog = diagnose.Yes, diagnose.Yes })
	row("the longest period stays", func(c *in, w *Course) { c.was.Course.Period, c.is.Period, w.Period = 2*m, m, 2*m })
	row("a longer period", func(c *in, w *Course) { c.was.Course.Period, c.is.Period, w.Period = m, 2*m, 2*m })
}

func TestCourseKeepsTheLastEvictionAndRedeploy(t *testing.T) {
	type in = twoChecks
	type out = [2]time.Time
	row := varyInput(t, func() in {
		x := Standing{Evicted: at(-9 * m), Mended: at(-8 * m), Lost: at(-m), Traits: Traits{Settings: []Setting{{Value: "1"}}, Offsets: []Offset{{}}}}
		return in{x, x}
	}, func(c in) out {
		x := c.continued()
		if x.Traits.Offsets != nil {
			t.Error("offsets are kept")
		}
		return out{x.Evicted, x.Mended}
	})
	same := out{at(-9 * m), at(-8 * m)}
	row("no change", same, nil)
	row("older dates", same, func(c *in) { c.is.Evicted, c.is.Mended = at(-h), at(-h) })
	row("newer dates", out{at(-3 * m), at(-2 * m)}, func(c *in) { c.is.Evicted, c.is.Mended = at(-3*m), at(-2*m) })
	row("a new timeout", out{same[0], start}, func(c *in) { c.is.Traits.Settings = []Setting{{Value: "2"}} })
	row("a timeout that wasn't read", same, func(c *in) { c.is.Traits.Settings = nil })
	row("a timeout that is first read", same, func(c *in) { c.was.Traits.Settings = nil })
}

func TestStopIsDatedAndItsRestartNoticed(t *testing.T) {
	type in = twoChecks
	row := varyOutcome(t, func() (in, Course) {
		return in{is: stalledStanding()}, Course{Began: at(-2 * m), Halt: Halt{Kind: diagnose.SignStalled, At: start},
			Stopped: at(-2 * m), LastStopped: start, BeganWith: diagnose.StuckPartition, StoppedBy: diagnose.StuckPartition, Rested: at(-2 * m), Extent: ExtentAll}
	}, func(c in) Course {
		c.is.Course = c.was.Course
		c.is.followHalt(c.was)
		return withoutLastExtent(c.is.Course)
	})
	row("the first stop", func(_ *in, w *Course) { w.Stops = 1 })
	row("a second stop", func(c *in, w *Course) {
		c.was.Course = Course{Began: at(-h), Stopped: at(-h), LastStopped: at(-h), Rested: at(-h), BeganWith: diagnose.CrashLoop, StoppedBy: diagnose.CrashLoop, Restarted: true, Extent: ExtentPart}
		w.Stopped, w.Restarted, w.BeganWith = at(-h), true, diagnose.CrashLoop
		c.was.Course.Stops, w.Stops = 1, 2
	})
	row("it goes on", func(c *in, w *Course) {
		c.was.Course.Halt.Kind, c.was.Course.Began, w.Began = diagnose.SignStalled, at(-h), at(-h)
	})
	row("new consumers hang", func(c *in, w *Course) {
		c.was.Course.Halt.Kind, w.Began, w.Restarted = diagnose.SignUnread, time.Time{}, true
	})
	row("it stays empty", func(c *in, w *Course) {
		c.was.Course.Halt.Kind, c.is.Sign.Kind, w.Halt.Kind, w.Began = diagnose.SignUnread, diagnose.SignUnread, diagnose.SignUnread, time.Time{}
		w.Extent = ExtentEmpty
	})
}

func TestHaltedGroupDoesNotPassForWell(t *testing.T) {
	type out struct {
		state                     diagnose.HealthState
		sign                      diagnose.SignKind
		pending, retired, resumed bool
	}
	row := varyInput(t, func() Standing {
		return Standing{At: start, State: diagnose.Healthy, Traits: Traits{Offsets: []Offset{{End: 100}}}, Course: Course{Halt: Halt{Kind: diagnose.SignStalled, Offset: Offset{End: 100}}}}
	}, func(x Standing) out {
		x.followHalt(x)
		return out{x.State, x.Sign.Kind, x.Pending, x.Retired, x.Course.Resumed.Equal(start)}
	})
	unknown, job := out{state: diagnose.HealthUnknown, pending: true}, out{state: diagnose.Healthy, sign: diagnose.SignBetweenRuns, retired: true}
	pause := diagnose.Sign{Kind: diagnose.SignBetweenRuns, UsualPauseSeconds: 60}
	row("well without progress", unknown, nil)
	row("behind without progress", unknown, func(x *Standing) { x.State, x.Sign.Kind = diagnose.Unhealthy, diagnose.SignBehind })
	row("unwell otherwise", out{state: diagnose.Unhealthy}, func(x *Standing) { x.State = diagnose.Unhealthy })
	row("never halted", out{state: diagnose.Healthy}, func(x *Standing) { x.Course = Course{} })
	row("retired", out{state: diagnose.Healthy, retired: true}, func(x *Standing) { x.Retired = true })
	row("progress", out{state: diagnose.Healthy, resumed: true}, func(x *Standing) { x.Traits.Offsets[0].Committed = 100 })
	row("a learned pause", unknown, func(x *Standing) { x.Sign = pause })
	row("an allowed pause", job, func(x *Standing) { x.Sign, x.Traits.Excused = pause, true })
	row("a pause without a schedule", job, func(x *Standing) { x.Sign.Kind = diagnose.SignBetweenRuns })
}

func TestUrgencyHoldsThroughHaltsLoopsAndBlindness(t *testing.T) {
	type in = twoChecks
	type out struct {
		class   diagnose.Class
		words   string
		urgency diagnose.Urgency
	}
	row := varyInput(t, func() in {
		return in{Standing{Class: diagnose.CrashLoop, Cause: "a", Headline: "b", Urgency: diagnose.ActNow},
			Standing{At: start, State: diagnose.Unhealthy, Class: diagnose.Quiet, Urgency: diagnose.CanWait, Course: Course{Ailed: true}}}
	}, func(c in) out {
		c.is.holdUrgency(c.was)
		return out{c.is.Class, c.is.Cause + c.is.Headline, c.is.Urgency}
	})
	falls, holds := out{diagnose.Quiet, "", diagnose.CanWait}, out{diagnose.Quiet, "", diagnose.ActNow}
	row("measured", falls, nil)
	row("unmeasured", out{diagnose.CrashLoop, "ab", diagnose.ActNow}, func(c *in) { c.is.State = diagnose.HealthUnknown })
	row("unmeasured, never unwell", falls, func(c *in) { c.is.State, c.is.Course.Ailed = diagnose.HealthUnknown, false })
	row("unmeasured with progress", out{diagnose.CrashLoop, "ab", diagnose.Today}, func(c *in) { c.is.State, c.is.Course.Resumed = diagnose.HealthUnknown, start })
	row("unmeasured after progress", out{diagnose.CrashLoop, "ab", diagnose.ActNow}, func(c *in) { c.is.State, c.is.Course.Resumed = diagnose.HealthUnknown, at(-m) })
	row("unmeasured isn't green", out{diagnose.CrashLoop, "ab", diagnose.Today}, func(c *in) { c.is.State, c.was.Urgency = diagnose.HealthUnknown, diagnose.NothingToDo })
	row("a halt", holds, func(c *in) { c.is.Course.Halt.Kind = diagnose.SignStalled })
	row("a halt that wasn't urgent", falls, func(c *in) { c.is.Course.Halt.Kind, c.was.Urgency = diagnose.SignStalled, diagnose.Today })
	row("a retired group", falls, func(c *in) { c.is.Course.Halt.Kind, c.is.Retired = diagnose.SignStalled, true })
	row("a loop", holds, func(c *in) { c.is.Period = m })
	row("a loop after health", falls, func(c *in) { c.is.Period, c.was.State = m, diagnose.Healthy })
	outlasted := func(c *in) {
		c.is.Period, c.is.Traits.Offsets, c.is.Course.Began, c.is.Course.Resumed = 9*m, []Offset{{}}, at(-6*m), at(-3*m)
	}
	row("a loop that has read as long as it stood", falls, outlasted)
	row("it stood longer", holds, func(c *in) { outlasted(c); c.is.Course.Began = at(-7 * m) })
	row("it has just lost a member", holds, func(c *in) { outlasted(c); c.is.Evicted = at(-m) })
	row("its offsets are unread", holds, func(c *in) { outlasted(c); c.is.Traits.Offsets = nil })
	row("it is behind", holds, func(c *in) { outlasted(c); c.is.Sign.Kind = diagnose.SignBehind })
	row("it has fallen before", holds, func(c *in) { outlasted(c); c.is.Course.Eased = true })
	row("a restarted loop", falls, func(c *in) { c.is.Period, c.is.Remedy = m, true })
}

func TestHealthyChecksAreCountedInARow(t *testing.T) {
	type in = twoChecks
	row := varyInput(t, func() in {
		return in{is: Standing{At: start, State: diagnose.Healthy, Course: Course{UnwellSince: at(-h), WellSince: at(-m), Wells: 1}}}
	}, func(c in) Course { c.is.countWells(c.was); return c.is.Course })
	first, second := Course{Improved: start, WellSince: start, Wells: 1}, Course{Improved: start, WellSince: at(-m), Wells: 2}
	row("the second", second, nil)
	row("the first, and it was never unwell", Course{WellSince: start, Wells: 1}, func(c *in) { c.is.Course = Course{} })
	row("still unwell", Course{UnwellSince: at(-h)}, func(c *in) { c.is.State = diagnose.Unhealthy })
	row("newly unwell", Course{UnwellSince: start}, func(c *in) { c.is.State, c.is.Course.UnwellSince = diagnose.Unhealthy, time.Time{} })
	row("unmeasured", Course{UnwellSince: at(-h)}, func(c *in) { c.is.State = diagnose.HealthUnknown })
	row("just evicted", Course{Improved: start}, func(c *in) { c.is.Evicted = at(-2*m + s) })
	row("just evicted, by the check before", Course{Improved: start}, func(c *in) { c.was.Evicted = at(-2*m + s) })
	row("evicted two minutes ago", second, func(c *in) { c.was.Evicted = at(-2 * m) })
	row("evicted between two checks", first, func(c *in) { c.is.Evicted = at(-2 * m) })
	oldBacklog := func(lag int64) func(*in) {
		return func(c *in) {
			c.was.Traits.Lag, c.is.Traits, c.is.Sign.State = 23, Traits{Lag: lag, Wait: 9 * m}, diagnose.Recovering
		}
	}
	row("an old backlog that has shrunk", Course{Improved: start, WellSince: at(-m), Wells: 1}, oldBacklog(22))
	row("an old backlog that hasn't", Course{Improved: start, WellSince: at(-m), Wells: 1}, oldBacklog(26))
	afterLoop := func(c *in) { oldBacklog(22)(c); c.is.Course.Period = 5 * m }
	row("a loop's backlog that has shrunk", Course{Period: 5 * m, Improved: start, WellSince: at(-m), Wells: 2}, afterLoop)
	row("the same, while a partition rests", Course{Period: 5 * m, Improved: start, WellSince: at(-m), Wells: 1}, func(c *in) {
		afterLoop(c)
		c.is.Traits.Resting = []diagnose.TopicPartition{{Topic: "orders"}}
	})
	row("it rests between two long batches", Course{Period: 5 * m, Improved: start, WellSince: at(-m), Wells: 2}, func(c *in) {
		afterLoop(c)
		p := diagnose.TopicPartition{Topic: "orders"}
		c.is.Traits.Resting, c.is.Traits.Offsets = []diagnose.TopicPartition{p}, []Offset{{p, 1120, 1142}}
	})
}
