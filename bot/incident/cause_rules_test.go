package incident

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func (c *verdictScene) blindTo(class diagnose.Class) *verdictScene {
	c.d.BlindSpots = []diagnose.BlindSpot{{LeavesOpen: []diagnose.Class{class}}}
	return c
}

func TestWhichFindingsAreOneTrouble(t *testing.T) {
	g, b := groupVerdict, brokerVerdict
	checkVerdictRows(t, func(c *verdictScene) any { return isSameTrouble(*c.was(), *c.f()) }, []verdictRow{
		{"one class", g(diagnose.CrashLoop, diagnose.CrashLoop), true},
		{"on a group and a broker", g(diagnose.BrokerDown, diagnose.BrokerDown).about("broker 1"), false},
		{"an eviction and the empty group", g(diagnose.PollInterval, diagnose.GroupWithoutMembers), true},
		{"two hangs", g(diagnose.StuckPartition, diagnose.SlowBatch), true},
		{"a stuck partition and an eviction", g(diagnose.StuckPartition, diagnose.PollInterval), false},
		{"two full caches", b(diagnose.CacheThrash, diagnose.CacheNearLimit), true},
		{"an outage and a restart", b(diagnose.DiskFull, diagnose.RestartBurst), true},
		{"an outage and a full cache", b(diagnose.DiskFull, diagnose.CacheThrash), false},
		{"a full cache and an outage", b(diagnose.CacheThrash, diagnose.DiskFull), false},
	})
	checkVerdictRows(t, func(c *verdictScene) any { return c.was().Class.IsSameCause(c.f().Class) }, []verdictRow{
		{"a hang and its eviction", g(diagnose.SlowBatch, diagnose.PollIntervalStatic), true},
		{"two timeouts", g(diagnose.SessionTimeout, diagnose.PollInterval), false},
		{"two hangs", g(diagnose.StuckPartition, diagnose.SlowBatch), true},
		{"a hang and no cause", g(diagnose.StuckPartition, diagnose.Undecided), false},
		{"two faults without a timeout", g(diagnose.CrashLoop, diagnose.OpenTransaction), false},
	})
	checkVerdictRows(t, func(c *verdictScene) any {
		return fmt.Sprint(isRestart(*c.f()), isRestartOrFullCache(*c.f()), isOutage(*c.f()))
	}, []verdictRow{
		{"a burst", b("", diagnose.RestartBurst), "true true true"},
		{"a broker briefly away", b("", diagnose.BrokerDown).urgency(diagnose.CanWait), "true true true"},
		{"one that stays away", b("", diagnose.BrokerDown), "false false true"},
		{"a full cache", b("", diagnose.CacheThrash).urgency(diagnose.CanWait), "false true false"},
		{"an empty group", g("", diagnose.GroupWithoutMembers), "false false false"},
	})
}

func TestWhichGroupsStoppedTogether(t *testing.T) {
	b := func(lead, other diagnose.Class, apart time.Duration) *verdictScene {
		c := groupVerdict(lead, other).hadStopped().sign(diagnose.SignStalled)
		c.lead().Sign.Kind, c.x.Sign.Since = diagnose.SignStalled, at(-h+apart)
		return c
	}
	hung := func() *verdictScene { return b(diagnose.SlowBatch, diagnose.Undecided, 0) }
	checkVerdictRows(t, func(c *verdictScene) any { return c.lead().stoppedWith(c.x) }, []verdictRow{
		{"90 s later", b(diagnose.SlowBatch, diagnose.SlowBatch, 90*s), true},
		{"91 s later", b(diagnose.SlowBatch, diagnose.SlowBatch, 91*s), false},
		{"91 s earlier", b(diagnose.SlowBatch, diagnose.SlowBatch, -91*s), false},
		{"the lead never stopped", hung().with(func(c *verdictScene) { c.lead().Course.Stopped, c.x.Sign.Since = time.Time{}, time.Time{} }), false},
		{"the other is well", hung().well(), false},
		{"by another timeout", b(diagnose.SlowBatch, diagnose.PollInterval, 0).with(func(c *verdictScene) { c.lead().Course.Trigger = diagnose.SessionTimeout }), false},
		{"in another way", hung().sign(diagnose.SignUnread), false},
		{"the other never joins", hung().with(func(c *verdictScene) { c.x.Traits.Reader = diagnose.ReaderJob }), false},
		{"a job and a standby", hung().with(func(c *verdictScene) {
			c.lead().Traits.Reader, c.x.Traits.Reader = diagnose.ReaderJob, diagnose.ReaderMirror
		}), false},
		{"the other reads a retry topic", hung().with(func(c *verdictScene) { c.x.Traits.Reader = diagnose.ReaderRetry }), true},
		{"only the other lost a member", hung().evicted(h + 90*s), false},
		{"long before", hung().evicted(h + 91*s), true},
		{"only the lead lost one", hung().with(func(c *verdictScene) { c.lead().Evicted = at(-h - 90*s) }), false},
		{"the lead long before", hung().with(func(c *verdictScene) { c.lead().Evicted = at(-h - 91*s) }), true},
		{"both did", hung().evicted(h).with(func(c *verdictScene) { c.lead().Evicted = at(-h) }), true},
		{"the lead has its own cause", b(diagnose.StuckPartition, diagnose.SlowBatch, 0), false},
		{"the other has its own", b(diagnose.SlowBatch, diagnose.StuckPartition, 0), false},
		{"most of its partitions are stuck", b(diagnose.SlowBatch, diagnose.StuckPartition, 0).with(func(c *verdictScene) { c.x.Whole = true }), true},
		{"a transaction holds most of them", b(diagnose.SlowBatch, diagnose.OpenTransaction, 0).with(func(c *verdictScene) { c.x.Whole = true }), false},
		{"one cause on one topic", b(diagnose.CrashLoop, diagnose.CrashLoop, 0), true},
		{"on two topics", b(diagnose.CrashLoop, diagnose.CrashLoop, 0).with(func(c *verdictScene) { c.x.Sign.Partition.Topic = "t" }), false},
	})
}

func TestShownCauseLeadsItsDiagnosis(t *testing.T) {
	b := brokerVerdict
	checkVerdictRows(t, func(c *verdictScene) any {
		aside, again := *c.was(), *c.was()
		aside.Headline, aside.Aside, again.Unrelated = "aside", true, true
		c.d.Findings = append(c.d.Findings, aside, again, diagnose.Finding{Headline: "last"})
		order := ""
		for _, f := range c.state.putShownCauseFirst(c.d).Findings {
			if order += f.Headline[:1]; f.Unrelated {
				order += "?"
			}
		}
		return order
	}, []verdictRow{
		{"before another fault", b(diagnose.CacheThrash, diagnose.DiskFull), "onal"},
		{"it leads already", b(diagnose.DiskFull, diagnose.DiskFull).unrelated(), "n?ao?l"},
		{"a group's order stays", groupVerdict(diagnose.CrashLoop, diagnose.OpenTransaction), "nao?l"},
		{"no cause is shown", b(diagnose.Undecided, diagnose.DiskFull), "nao?l"},
		{"a fault supersedes a restart", b(diagnose.RestartBurst, diagnose.CacheThrash), "nao?l"},
		{"a group's doesn't", b(diagnose.RestartBurst, diagnose.CrashLoop).about("group b"), "onal"},
		{"an unrelated one doesn't", b(diagnose.RestartBurst, diagnose.CacheThrash).unrelated(), "on?al"},
		{"no cause doesn't", b(diagnose.RestartBurst, diagnose.Undecided), "onal"},
	})
	c := b(diagnose.CacheThrash, diagnose.DiskFull)
	if c.d.Findings = append(c.d.Findings, *c.was()); c.state.putShownCauseFirst(c.d).Primary().Headline != "old" {
		t.Error("the shown cause stays in second place")
	}
}

func TestWhichFindingIsIndependent(t *testing.T) {
	g, b := groupVerdict, brokerVerdict
	burst := func() *verdictScene { return b(diagnose.RestartBurst, diagnose.CacheThrash).provisional() }
	checkVerdictRows(t, func(c *verdictScene) any { return c.state.isIndependent(*c.f()) }, []verdictRow{
		{"another group's", g(diagnose.SlowBatch, diagnose.SlowBatch).about("group b"), true},
		{"a broker's, while a group ails", g(diagnose.SlowBatch, diagnose.DiskFull).about("broker 1"), false},
		{"an unknown group's, beside unexplained trouble", b(diagnose.Undecided, diagnose.CrashLoop).about("group b"), true},
		{"without trouble", b(diagnose.Undecided, diagnose.CrashLoop).about("group b").neverAiled(), false},
		{"a known group's", b(diagnose.Undecided, diagnose.CrashLoop).about("group b").with(func(c *verdictScene) { c.state.Subjects = []Subject{{SubjectGroup, "b"}} }), false},
		{"the first cause", b(diagnose.Undecided, diagnose.DiskFull), false},
		{"another fault while the group ails", g(diagnose.SlowBatch, diagnose.OpenTransaction), false},
		{"after its recovery", g(diagnose.SlowBatch, diagnose.OpenTransaction).gone(m), true},
		{"the same after its recovery", g(diagnose.SlowBatch, diagnose.PollInterval).gone(m), false},
		{"a group's on a broker's card", b(diagnose.DiskFull, diagnose.Undecided).about("group b"), true},
		{"on a card that shows a group's", b(diagnose.CrashLoop, diagnose.CrashLoop).about("group b").wasAbout("group b"), false},
		{"the lead's after a broker's cause", g(diagnose.BrokerDown, diagnose.Quiet).wasAbout("broker 1").gone(m), false},
		{"a restart after a full cache", b(diagnose.CacheThrash, diagnose.RestartBurst).provisional(), true},
		{"a restart after an outage", b(diagnose.BrokerDown, diagnose.RestartBurst), false},
		{"no cause", b(diagnose.CacheThrash, diagnose.Quiet), false},
		{"another fault of brokers", b(diagnose.CacheThrash, diagnose.DiskFull), true},
		{"it corrects a provisional verdict", burst(), false},
		{"not in a rolling restart", burst().restarted(1, 2), true},
		{"not once that seems over", burst().gone(m).neverAiled(), true},
		{"not after measured trouble", burst().over(), true},
		{"but in the follow-up", burst().over().neverAiled(), false},
	})
}

func TestCauseIsClearedOnlyWhereItCouldBeSeen(t *testing.T) {
	b := brokerVerdict
	checkVerdictRows(t, func(c *verdictScene) any {
		x := c.state.clearCause(c.d, c.x)
		return fmt.Sprint(x.State, " ", x.Pending)
	}, []verdictRow{
		{"it has gone", b(diagnose.CacheThrash, diagnose.DiskFull), "well false"},
		{"nothing was measured", b(diagnose.CacheThrash, diagnose.KafkaUnreachable).standingState(""), " false"},
		{"unknown stays so", b(diagnose.CacheThrash, diagnose.DiskFull).standingState(diagnose.HealthUnknown), "unknown false"},
		{"a blind spot", b(diagnose.CacheThrash, diagnose.DiskFull).blindTo(diagnose.CacheThrash), "unknown false"},
		{"one on another cause", b(diagnose.CacheThrash, diagnose.DiskFull).blindTo(diagnose.DiskFull), "well false"},
		{"Kafka can't be reached", b(diagnose.CacheThrash, diagnose.KafkaUnreachable), "unknown false"},
	})
}

func TestOnlyACacheIsAwayWithItsBroker(t *testing.T) {
	b := func(was diagnose.Class) *verdictScene {
		return brokerVerdict(was, diagnose.DiskFull).health(diagnose.Well)
	}
	checkVerdictMoves(t, func(c *verdictScene) { c.judgeDiagnosis(c.d, Traits{Offline: []int32{2}}) }, []verdictRow{
		{"a full cache", b(diagnose.CacheThrash), "state=unknown"},
		{"another cause", b(diagnose.TopicSilent), "state=well"},
	})
}

func TestRollingRestartCountsBrokersThatAreBack(t *testing.T) {
	b := func(was diagnose.Class, offline ...int32) *verdictScene {
		return brokerVerdict(was, was).with(func(c *verdictScene) { c.lead().Traits = Traits{Brokers: 5, Offline: offline} })
	}
	checkVerdictRows(t, func(c *verdictScene) any { return fmt.Sprint(c.state.RollingRestart()) }, []verdictRow{
		{"one is back", b(diagnose.RestartBurst).restarted(1), "1 5 false"},
		{"and the next away", b(diagnose.RestartBurst, 2).restarted(1), "1 5 true"},
		{"on another card", b(diagnose.DiskFull).restarted(1, 2), "2 5 false"},
	})
	checkVerdictRows(t, func(c *verdictScene) any {
		c.countRestarts(Traits{Restarted: []int32{1}, Offline: []int32{2}})
		return fmt.Sprint(c.state.Restarted, c.needsEdit)
	}, []verdictRow{
		{"one more", b(diagnose.RestartBurst).restarted(3), "[1 3] true"},
		{"the same again", b(diagnose.RestartBurst).restarted(1, 3), "[1 3] false"},
		{"one is away again", b(diagnose.RestartBurst).restarted(1, 2), "[1] true"},
	})
}
