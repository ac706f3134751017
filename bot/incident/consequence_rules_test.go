package incident

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestWhichBrokerOutageCountsForAGroup(t *testing.T) {
	b := func() *verdictScene { return brokerVerdict(diagnose.BrokerDown, "").fires("critical") }
	own := func(c *verdictScene) { c.state.ID = "asks" }
	checkVerdictRows(t, func(c *verdictScene) any {
		c.lead().Course.OutageAt = start
		if c.state.History == nil {
			c.state.History = []Verdict{verdictOf(c.state.cause(), c.state.Since)}
		}
		index := Index{byID: map[string]State{c.state.ID: c.state}}
		return index.FindOutage(State{ID: "asks", Cluster: "c", Alerts: []Alert{{Channel: "ops"}}}).Equal(start)
	}, []verdictRow{
		{"one with a thread", b(), true},
		{"in another cluster", b().with(func(c *verdictScene) { c.state.Cluster = "d" }), false},
		{"in another channel", b().with(func(c *verdictScene) { c.state.Alerts[0].Channel = "dev" }), false},
		{"told in an earlier occurrence", b().with(func(c *verdictScene) { c.state.History = []Verdict{verdictOf(c.state.cause(), c.state.Since.Add(-h))} }), false},
		{"a fault that stops no client", brokerVerdict(diagnose.DiskFull, ""), false},
		{"the card's own, for joined groups", b().with(own), true},
		{"a group's own card", groupVerdict(diagnose.BrokerDown, "").with(own), false},
		{"another group's card", groupVerdict(diagnose.BrokerDown, ""), true},
	})
}

func (c *verdictScene) outage(ago time.Duration) *verdictScene { c.outageAt = at(-ago); return c }

func TestWhatFollowsFromABrokerOutage(t *testing.T) {
	g := func(now diagnose.Class) *verdictScene { return groupVerdict("", now) }
	checkVerdictRows(t, func(c *verdictScene) any { return c.followsOutage(c.x) }, []verdictRow{
		{"the diagnosis says so", g(diagnose.BrokerDown).outage(3*m - s), true},
		{"3 minutes after it", g(diagnose.BrokerDown).outage(3 * m), false},
		{"brokers themselves", brokerVerdict("", diagnose.BrokerDown).outage(m), false},
		{"trouble without a date", g(diagnose.SlowBatch).outage(m), false},
		{"a stop during it", g(diagnose.SlowBatch).outage(m).with(func(c *verdictScene) { c.x.Sign.Since = at(-m) }), true},
		{"a loss 89 s after it", g(diagnose.SessionTimeout).outage(2 * m).evicted(31 * s), true},
		{"90 s after it", g(diagnose.SessionTimeout).outage(2 * m).evicted(30 * s), false},
		{"brokers are down, and don't touch it", g(diagnose.SessionTimeout).outage(m).evicted(m).with(func(c *verdictScene) { c.x.BrokersDown = true }), false},
		{"a cause of its own", g(diagnose.CrashLoop).outage(m).evicted(m), false},
		{"still unwell long after", g(diagnose.SessionTimeout).outage(h).evicted(h), false},
		{"well long after", g(diagnose.SessionTimeout).outage(h).evicted(h).well(), true},
	})
}

// killed dates a loss by how long after the trouble's beginning the consumer fell silent.
func (c *verdictScene) killed(after time.Duration) *verdictScene {
	c.lead().Course.Began, c.x.Lost = at(-h), at(-h+after+45*s)
	return c
}

func TestOnlyARecognisedRestartIsTheRemedy(t *testing.T) {
	restart := func() *verdictScene { return groupVerdict(diagnose.SlowBatch, diagnose.RollingDeploy) }

	checkVerdictRows(t, func(c *verdictScene) any { return c.x.isRemedy(c.lead().Course) }, []verdictRow{
		{"a restart after a hang", restart(), true},
		{"a process that died", groupVerdict(diagnose.SlowBatch, diagnose.ProcessGone), false},
		{"nothing was wrong", restart().neverAiled(), false},
		{"it begins an outage", restart().sign(diagnose.SignUnread), false},
		{"during an outage", restart().sign(diagnose.SignUnread).halted(), true},
	})
}

func TestEffectsLeaveTheStateToHealth(t *testing.T) {
	cut := func() *verdictScene {
		return groupVerdict(diagnose.SlowBatch, diagnose.BrokerDown).outage(m).sign(diagnose.SignStalled)
	}
	kill := func(sign diagnose.HealthState) *verdictScene {
		return groupVerdict(diagnose.SlowBatch, diagnose.RollingDeploy).killed(10 * m).with(func(c *verdictScene) { c.x.Sign.State = sign })
	}
	checkVerdictRows(t, func(c *verdictScene) any {
		c.x.Urgency = diagnose.ActNow
		x := c.markConsequence(c.x)
		return fmt.Sprintf("%s %v %s %s", x.State, x.Pending, x.Urgency, x.Sign.Kind)
	}, []verdictRow{
		{"stopped by brokers", cut(), "unknown true unknown "},
		{"well despite them", cut().well(), "well false act-now stalled"},
		{"its own trouble", cut().outage(h), "unwell false act-now stalled"},
		{"a restart of a healthy group", kill(""), "well false today "},
		{"of one that can't be measured", kill("").standingState(diagnose.HealthUnknown), "unknown false act-now "},
		{"of an unwell one", kill(diagnose.Unhealthy), "unwell false act-now "},
		{"during a loop", kill("").loops(), "unwell false act-now "},
		{"too early to tell", kill(diagnose.HealthUnknown), "unknown true act-now "},
	})
	checkVerdictRows(t, func(c *verdictScene) any { return c.markConsequence(c.x).Traits.Excused }, []verdictRow{
		{"nobody allowed pauses", cut(), false},
		{"the configuration does", cut().with(func(c *verdictScene) { c.x.Traits.Excused = true }), true},
		{"it's a job", cut().with(func(c *verdictScene) { c.state.Dismissal = &Dismissal{Reason: AsJob} }), true},
		{"it is ignored", cut().with(func(c *verdictScene) { c.state.Dismissal = &Dismissal{Reason: AsIgnored} }), false},
	})
}

func TestWhichFindingIsOnlyAnEffect(t *testing.T) {
	g := groupVerdict
	checkVerdictRows(t, func(c *verdictScene) any { return c.state.explainsAsConsequence(*c.f(), *c.lead(), c.x) }, []verdictRow{
		{"the remedy", g(diagnose.SlowBatch, diagnose.ProcessGone).remedy(), true},
		{"the empty group after an eviction", g(diagnose.PollInterval, diagnose.GroupWithoutMembers), true},
		{"on a card of brokers", brokerVerdict(diagnose.PollInterval, diagnose.GroupWithoutMembers), false},
		{"without a cause", g(diagnose.Undecided, diagnose.SlowBatch).hadStopped(), false},
		{"the cause itself", g(diagnose.SlowBatch, diagnose.SlowBatch).hadStopped(), false},
		{"of another group's cause", g(diagnose.PollInterval, diagnose.GroupWithoutMembers).wasAbout("group b"), false},
		{"an outage after the group's own cause", g(diagnose.SlowBatch, diagnose.BrokerDown), true},
		{"after another outage", g(diagnose.NoCoordinator, diagnose.BrokerDown).wasAbout("broker 1"), false},
		{"a symptom of a group that reads", g(diagnose.StuckPartition, diagnose.LagStableGroup), false},
		{"of one that had stopped", g(diagnose.StuckPartition, diagnose.LagStableGroup).hadStopped(), true},
		{"no cause after a cause", g(diagnose.StuckPartition, diagnose.Undecided), true},
		{"no cause after a symptom", g(diagnose.LagStableGroup, diagnose.Undecided), true},
		{"a likely eviction in a crash loop", g(diagnose.CrashLoop, diagnose.ProcessGone).likely(), true},
		{"in an outage", g(diagnose.BrokerDown, diagnose.SessionTimeout).likely(), true},
		{"likely crashes of a failed task", g(diagnose.ConnectTaskFailed, diagnose.CrashLoop).likely(), true},
		{"a confirmed one", g(diagnose.CrashLoop, diagnose.ProcessGone), false},
		{"after a hang", g(diagnose.SlowBatch, diagnose.PollInterval).likely(), false},
		{"no eviction", g(diagnose.CrashLoop, diagnose.OpenTransaction).likely(), false},
	})
	stopped := func(c *verdictScene) { c.x.Course.Stopped = at(-h) }
	checkVerdictRows(t, func(c *verdictScene) any { return isOwnEviction(*c.was(), *c.f(), c.x) }, []verdictRow{
		{"any eviction without an outage", g(diagnose.SessionTimeout, diagnose.PollInterval), true},
		{"no eviction", g(diagnose.CrashLoop, diagnose.CrashLoop), false},
		{"another group's", g(diagnose.PollInterval, diagnose.PollInterval).about("group b"), false},
		{"by the remedy", g(diagnose.PollInterval, diagnose.PollInterval).remedy(), false},
		{"by brokers", g(diagnose.PollInterval, diagnose.PollInterval).with(func(c *verdictScene) { c.x.ByBroker = true }), false},
		{"the outage's own", g(diagnose.PollInterval, diagnose.PollInterval).with(stopped), true},
		{"another after the hang", g(diagnose.SlowBatch, diagnose.ProcessGone).with(stopped), false},
		{"another by the same timeout", g(diagnose.SessionTimeout, diagnose.ProcessGone).with(stopped), false},
	})
}

func TestWhenAnEffectNeedsItsOwnSteps(t *testing.T) {
	g := groupVerdict
	b := func(stopped time.Duration) *verdictScene {
		return g(diagnose.SlowBatch, diagnose.LagStableGroup).with(func(c *verdictScene) { c.x.Course.LastStopped = at(-stopped) })
	}
	checkVerdictRows(t, func(c *verdictScene) any { return needsOwnSteps(*c.was(), *c.f(), c.x) }, []verdictRow{
		{"lag 5 minutes after the stop", b(5 * m), true},
		{"sooner", b(5*m - s), false},
		{"a stop at once", b(0).sign(diagnose.SignStalled), true},
		{"unmeasured", b(h).standingState(diagnose.HealthUnknown), false},
		{"in a loop", b(h).loops(), false},
		{"the group that the cause emptied", g(diagnose.PollInterval, diagnose.GroupWithoutMembers), false},
		{"empty after a restart", g(diagnose.PollInterval, diagnose.GroupWithoutMembers).with(func(c *verdictScene) { c.x.Course.Restarted = true }), true},
		{"an outage of brokers", g(diagnose.PollInterval, diagnose.BrokerDown), true},
		{"no cause", g(diagnose.SlowBatch, diagnose.Undecided), false},
		{"the same cause", g(diagnose.SlowBatch, diagnose.StuckPartition), false},
		{"the remedy", b(h).remedy(), false},
		{"new consumers never come", b(h).remedy().sign(diagnose.SignUnread), true},
	})
}

func TestCardSaysThatAGroupCatchesUp(t *testing.T) {
	b := func(was diagnose.Class) *verdictScene {
		return groupVerdict(was, diagnose.LagStableGroup).with(func(c *verdictScene) { c.state.Kept, c.lead().Course.Resumed = true, at(-m) })
	}
	checkVerdictRows(t, func(c *verdictScene) any { return c.state.IsCatchingUp() }, []verdictRow{
		{"it reads again", b(diagnose.SlowBatch), true},
		{"the cause is current", b(diagnose.SlowBatch).with(func(c *verdictScene) { c.state.Kept = false }), false},
		{"other steps are due", b(diagnose.SlowBatch).with(func(c *verdictScene) { c.state.Present = &c.d }), false},
		{"it never resumed", b(diagnose.SlowBatch).with(func(c *verdictScene) { c.lead().Course.Resumed = time.Time{} }), false},
		{"it has stopped again", b(diagnose.SlowBatch).halted(), false},
		{"an eviction may come back", b(diagnose.PollInterval), false},
	})
	checkVerdictRows(t, func(c *verdictScene) any { return c.state.advisedClass() }, []verdictRow{
		{"the cause's steps", b(diagnose.SlowBatch), diagnose.SlowBatch},
		{"those for what is wrong now", b(diagnose.SlowBatch).with(func(c *verdictScene) { c.state.Present = &c.d }), diagnose.LagStableGroup},
		{"none before a verdict", b("").undiagnosed(), diagnose.Class("")},
	})
}

func TestWhatACardHasAccountedFor(t *testing.T) {
	g := func(now diagnose.Class) *verdictScene { return groupVerdict(diagnose.SlowBatch, now).killed(0) }
	kill := func() *verdictScene {
		return g(diagnose.RollingDeploy).lost(m).with(func(c *verdictScene) {
			c.d.Health[0].Signs = []diagnose.Sign{{Kind: diagnose.SignBehind, State: diagnose.Unhealthy}}
		})
	}
	checkVerdictRows(t, func(c *verdictScene) any { return c.state.Knows(c.d, start) }, []verdictRow{
		{"health after its trouble", g(diagnose.Quiet).healthy(), true},
		{"a group that was never unwell", g(diagnose.Quiet).healthy().neverAiled(), false},
		{"a group that can't be measured", g(diagnose.Quiet), false},
		{"a new eviction", g(diagnose.PollInterval).lost(m), false},
		{"a known one", g(diagnose.PollInterval).lost(m).with(func(c *verdictScene) { c.lead().Evicted = at(-m) }), true},
		{"a Streams process that closed", g(diagnose.ProcessGone).lost(m).gone(h).with(func(c *verdictScene) { c.lead().Traits.Streams = true }), true},
		{"the remedy", kill(), true},
		{"trouble after the recovery", kill().gone(m).with(func(c *verdictScene) { c.state.Known.Occurrence = 1 }), false},
	})
}
