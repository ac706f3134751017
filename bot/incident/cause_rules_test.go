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
	checkVerdictRows(t, func(c *verdictScene) any { return hasKey(*c.f(), listKeys(*c.was())...) }, []verdictRow{
		{"one class", g(diagnose.CrashLoop, diagnose.CrashLoop), true},
		{"on a group and a broker", g(diagnose.BrokerDown, diagnose.BrokerDown).about("broker 1"), false},
		{"an eviction and the empty group", g(diagnose.PollInterval, diagnose.GroupWithoutMembers), true},
		{"two hangs", g(diagnose.StuckPartition, diagnose.SlowBatch), true},
		{"a hang and its eviction", g(diagnose.SlowBatch, diagnose.PollInterval), true},
		{"a hang and a dead process", g(diagnose.SlowBatch, diagnose.ProcessGone), false},
		{"a broker that hangs, and is fenced", b(diagnose.BrokerUnresponsive, diagnose.BrokerDown), true},
		{"two brokers", b(diagnose.BrokerDown, diagnose.BrokerDown).about("broker 2"), false},
		{"one of several brokers", b(diagnose.BrokerDown, diagnose.BrokerDown).about("cluster c").with(func(c *verdictScene) {
			c.f().Facts = []diagnose.Fact{diagnose.FactText("brokers", "12, 1 and 3")}
		}), true},
		{"two full caches", b(diagnose.CacheThrash, diagnose.CacheNearLimit), true},
		{"a full disk and a restart", b(diagnose.DiskFull, diagnose.RestartBurst), false},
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
		return fmt.Sprint(isRestart(*c.f()), isRestartOrFullCache(*c.f()), isBrokerFaultOrRestart(*c.f()))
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

func TestOnlyACacheIsAwayWithItsBroker(t *testing.T) {
	b := func(was diagnose.Class) *verdictScene {
		return brokerVerdict(was, diagnose.DiskFull).health(diagnose.Healthy)
	}
	checkVerdictMoves(t, func(c *verdictScene) {
		c.elsewhere.OpensThreads = true
		c.judgeDiagnosis(c.d, Traits{Offline: []int32{2}})
	}, []verdictRow{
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
