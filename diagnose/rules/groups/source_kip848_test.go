package groups

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// epochTale is what the records of a KIP-848 group of a, b and c show: session
// 6 s, poll limit 12 s, commits every second until quiet.
type epochTale struct {
	// after are the records after the first, which is 5 min old.
	after []diagnose.GroupRecord
	// quiet is when a, or all, commit last.
	quiet    time.Time
	allQuiet bool
	calls    []synthetic.Event
	session  string // the coordinator's setting, "" = not read
	instance string
}

func (x epochTale) evidence() diagnose.Evidence {
	b := synthetic.Tale{Turns: []synthetic.Turn{synthetic.Settled(synthetic.Alice)}, Events: map[diagnose.Signal][]synthetic.Event{diagnose.SignalGroupBeat25: x.calls}, Stable: 3}
	e := b.Evidence()
	g := &e.Groups[0]
	g.Protocol, g.Snapshots = "consumer", nil
	e.Watcher.Losses = nil
	first := epochRecord(synthetic.Ago(5*time.Minute), 7, inEpoch("a", 7, 0), inEpoch("b", 7, 1), inEpoch("c", 7, 2))
	g.History.Records = append([]diagnose.GroupRecord{first}, x.after...)
	for i := range g.History.Records {
		for k := range g.History.Records[i].Members {
			if m := &g.History.Records[i].Members[k]; strings.HasPrefix(m.ID, "a") {
				m.InstanceID = x.instance
			}
		}
	}
	g.History.Baseline, g.History.Commits = true, nil
	for t := synthetic.Ago(4 * time.Minute); t.Before(synthetic.T0); t = t.Add(time.Second) {
		for p := range int32(3) {
			if t.After(x.quiet) && (p == 0 || x.allQuiet) && t.Before(synthetic.Ago(10*time.Second)) {
				continue
			}
			g.History.Commits = append(g.History.Commits, diagnose.Commit{At: t, TopicPartition: diagnose.TopicPartition{Topic: "orders", Partition: p}, Offset: t.Unix()})
		}
	}
	if x.session != "" {
		for i := range e.Brokers {
			e.Brokers[i].Settings = map[string]diagnose.Setting{"group.consumer.session.timeout.ms": {Reading: synthetic.Ok("kafka: DescribeConfigs"), Value: x.session}}
		}
	}
	return e
}

func epochRecord(at time.Time, epoch int32, ms ...diagnose.RecordMember) diagnose.GroupRecord {
	return diagnose.GroupRecord{At: at, Protocol: "consumer", Generation: epoch, Members: ms}
}

func inEpoch(id string, epoch, partition int32) diagnose.RecordMember {
	return diagnose.RecordMember{ID: id, ClientID: "orders-" + id[:1], Host: "/10.2.7.31", RebalanceTimeoutMS: 12000, Epoch: epoch, State: diagnose.MemberStable,
		StateAt: synthetic.Ago(5 * time.Minute), Partitions: []diagnose.TopicPartition{{Topic: "orders", Partition: partition}}}
}

// asked is a member that was asked to give up its partition.
func asked(m diagnose.RecordMember, at time.Time) diagnose.RecordMember {
	m.State, m.StateAt, m.Revoking = diagnose.MemberUnrevoked, at, m.Partitions
	return m
}

// leftNow is a static member that has left for now.
func leftNow(m diagnose.RecordMember, at time.Time) diagnose.RecordMember {
	m.Epoch, m.StateAt = diagnose.EpochLeftForNow, at
	return m
}

// epochStory is a tale and what has to come of it.
type epochStory struct {
	name    string
	tale    epochTale
	want    map[diagnose.Class]fit
	primary diagnose.Class
}

func epochCases() []epochStory {
	a, b, c := inEpoch("a", 7, 0), inEpoch("b", 7, 1), inEpoch("c", 7, 2)
	at := func(s float64) time.Time { return synthetic.Ago(synthetic.Lasting(s)) }
	back := epochRecord(at(20), 9, inEpoch("a", 9, 2), b, c)
	all := []diagnose.RecordMember{a, b, c}
	return []epochStory{
		{"session ran out, back under the same id", epochTale{
			after: []diagnose.GroupRecord{epochRecord(at(54), 8, b, c), back}, quiet: at(60), session: "6000", calls: []synthetic.Event{{At: at(21), N: 1}},
		}, map[diagnose.Class]fit{diagnose.SessionTimeout: fits, diagnose.PollInterval: unlikely, diagnose.ProcessGone: excluded, diagnose.RebalanceTimeout: excluded}, diagnose.SessionTimeout},
		{"librdkafka past its max.poll.interval.ms: silent, fenced one session later", epochTale{
			after: []diagnose.GroupRecord{epochRecord(at(lasting60(17.5)), 8, b, c), back}, quiet: at(60), session: "6000", calls: []synthetic.Event{{At: at(21), N: 1}},
		}, map[diagnose.Class]fit{diagnose.PollInterval: fits, diagnose.ProcessGone: excluded, diagnose.RollingDeploy: excluded}, diagnose.PollInterval},
		{"as long, and the session timeout is not known", epochTale{
			after: []diagnose.GroupRecord{epochRecord(at(lasting60(17.5)), 8, b, c), back}, quiet: at(60), calls: []synthetic.Event{{At: at(21), N: 1}},
		}, map[diagnose.Class]fit{diagnose.PollInterval: possible}, diagnose.SessionTimeout},
		{"too slow to give up: one rebalance timeout after it was asked", epochTale{
			after: []diagnose.GroupRecord{epochRecord(at(58), 8, asked(a, at(58)), b, c), epochRecord(at(46), 9, b, c), back}, quiet: at(60), session: "6000", calls: []synthetic.Event{{At: at(21), N: 1}},
		}, map[diagnose.Class]fit{diagnose.RebalanceTimeout: fits, diagnose.PollInterval: excluded, diagnose.SessionTimeout: excluded}, ""},
		{"asked to give up when it had not polled for long", epochTale{
			after: []diagnose.GroupRecord{epochRecord(at(50), 8, asked(a, at(50)), b, c), epochRecord(at(lasting60(12.5)), 9, b, c), back}, quiet: at(60), session: "6000", calls: []synthetic.Event{{At: at(21), N: 1}},
		}, map[diagnose.Class]fit{diagnose.PollInterval: fits, diagnose.RebalanceTimeout: excluded}, diagnose.PollInterval},
		{"franz-go in its callback: the session runs out instead", epochTale{
			after: []diagnose.GroupRecord{epochRecord(at(60), 8, asked(a, at(60)), b, c), epochRecord(at(54), 9, b, c), back}, quiet: at(60), session: "6000", calls: []synthetic.Event{{At: at(21), N: 1}},
		}, map[diagnose.Class]fit{diagnose.SessionTimeout: fits, diagnose.RebalanceTimeout: possible}, diagnose.SessionTimeout},
		{"static member closed and not started again", epochTale{
			after: []diagnose.GroupRecord{epochRecord(at(60), 7, leftNow(a, at(60)), b, c), epochRecord(at(54), 8, b, c)}, quiet: at(60), session: "6000", instance: "i-1",
		}, map[diagnose.Class]fit{diagnose.SessionTimeout: excluded, diagnose.ProcessGone: excluded, diagnose.PollIntervalStatic: unlikely}, diagnose.RollingDeploy},
		{"all static members closed at once", epochTale{
			after: []diagnose.GroupRecord{epochRecord(at(60), 7, leftNow(a, at(60)), leftNow(b, at(60)), leftNow(c, at(60))), epochRecord(at(54), 8)},
			quiet: at(60), allQuiet: true, session: "6000", instance: "i-1",
		}, map[diagnose.Class]fit{diagnose.RemovedByAdmin: excluded}, diagnose.RollingDeploy},
		{"static member past its max.poll.interval.ms", epochTale{
			after: []diagnose.GroupRecord{epochRecord(at(48), 7, leftNow(a, at(48)), b, c), epochRecord(at(42), 8, b, c)}, quiet: at(60), session: "6000", instance: "i-1",
		}, map[diagnose.Class]fit{diagnose.PollIntervalStatic: fits, diagnose.SessionTimeout: excluded, diagnose.PollInterval: excluded}, ""},
		{"closed, and back as a new process", epochTale{
			after: []diagnose.GroupRecord{epochRecord(at(60), 8, b, c), epochRecord(at(50), 9, inEpoch("a-new", 9, 0), b, c)}, quiet: at(61), session: "6000",
		}, map[diagnose.Class]fit{diagnose.RollingDeploy: fits, diagnose.SessionTimeout: excluded, diagnose.PollInterval: unlikely}, diagnose.RollingDeploy},
		{"all fenced one after the other within two milliseconds", epochTale{
			after: []diagnose.GroupRecord{epochRecord(at(54), 8, b, c), epochRecord(at(53.999), 9, c), epochRecord(at(53.998), 10), epochRecord(at(20), 12, all...)},
			quiet: at(60), allQuiet: true, session: "6000", calls: []synthetic.Event{{At: at(21), N: 3}},
		}, map[diagnose.Class]fit{diagnose.SessionTimeout: fits}, diagnose.SessionTimeout},
	}
}

func TestEpochStories(t *testing.T) {
	for _, tc := range epochCases() {
		t.Run(tc.name, func(t *testing.T) {
			s := historyOf(tc.tale.evidence())
			if len(s.losses) == 0 {
				t.Fatal("no loss")
			}
			l := s.losses[0]
			for c, want := range tc.want {
				if v := l.decision.assessmentOf(c); v.fit != want {
					t.Errorf("%s: %d (%s), want %d", c, v.fit, l.explainAssessment(v), want)
				}
			}
			if tc.primary != "" && !l.decision.is(tc.primary) {
				t.Errorf("primary %q, want %q", l.decision.class(), tc.primary)
			}
			if l.silence.shortest != l.silence.longest || !l.silence.known {
				t.Errorf("the silence is %v to %v, want one number: nobody has to rejoin first", l.silence.shortest, l.silence.longest)
			}
			if !slices.Equal(l.member.Partitions, []diagnose.TopicPartition{{Topic: "orders", Partition: 0}}) {
				t.Errorf("it held %v before the eviction, want %v", l.member.Partitions, "orders-0")
			}
		})
	}
}

// lasting60 is a moment, in seconds before now, so long after a last commit 60 s
// ago.
func lasting60(silence float64) float64 { return 60 - silence }

func TestMembersFencedAtOneMomentAreLostTogether(t *testing.T) {
	b, c := inEpoch("b", 7, 1), inEpoch("c", 7, 2)
	at := synthetic.Ago(54 * time.Second)
	s := historyOf(epochTale{after: []diagnose.GroupRecord{epochRecord(at, 8, b, c), epochRecord(at.Add(time.Millisecond), 9, c), epochRecord(at.Add(2*time.Millisecond), 10)}, quiet: synthetic.Ago(time.Minute)}.evidence())
	for _, l := range s.losses {
		if l.together != 3 || l.survivors != 0 {
			t.Errorf("%s: lost with %d, %d stayed; want 3 and none", l.member.ID, l.together, l.survivors)
		}
	}
	if len(s.losses) != 3 {
		t.Errorf("%d losses", len(s.losses))
	}
}

// An operator's removal: the member is back under its id in a fraction of a
// second, and its own records leave no doubt that it was gone.
func TestBackAtOnceIsALoss(t *testing.T) {
	b, c := inEpoch("b", 7, 1), inEpoch("c", 7, 2)
	x := epochTale{after: []diagnose.GroupRecord{epochRecord(synthetic.Ago(54*time.Second), 8, b, c), epochRecord(synthetic.Ago(synthetic.Lasting(53.6)), 9, inEpoch("a", 9, 0), b, c)}, quiet: synthetic.Ago(54 * time.Second)}
	s := historyOf(x.evidence())
	if len(s.losses) != 1 || s.losses[0].rejoin == nil || !s.losses[0].rejoin.sameID || s.losses[0].rejoin.at.Sub(s.losses[0].droppedBy) != 400*time.Millisecond {
		t.Errorf("losses %+v", s.losses)
	}
}

// A group's own session timeout replaces that of its coordinator; where it could
// not be read the coordinator's holds.
func TestTheGroupsOwnSessionTimeoutCounts(t *testing.T) {
	e := epochTale{after: []diagnose.GroupRecord{epochRecord(synthetic.Ago(54*time.Second), 8, inEpoch("b", 7, 1), inEpoch("c", 7, 2))}, quiet: synthetic.Ago(time.Minute), session: "45000"}.evidence()
	for _, tc := range []struct {
		own  diagnose.Setting
		want time.Duration
	}{
		{diagnose.Setting{}, 45 * time.Second},
		{diagnose.Setting{Reading: synthetic.Ok("kafka: DescribeConfigs of the group"), Value: "6000", Origin: "GROUP_CONFIG"}, 6 * time.Second},
		{diagnose.Setting{Reading: diagnose.Reading{Status: diagnose.StatusForbidden}}, 45 * time.Second},
		{diagnose.Setting{Reading: synthetic.Ok("kafka: DescribeConfigs of the group"), Value: "-1"}, 45 * time.Second},
	} {
		e.Groups[0].Settings = map[string]diagnose.Setting{"consumer.session.timeout.ms": tc.own}
		if got := historyOf(e).losses[0].sessionTimeout(); got != tc.want {
			t.Errorf("%+v: %v, want %v", tc.own, got, tc.want)
		}
	}
}

// A look at the group just after the return changes nothing of that.
func TestALookAfterTheReturnForgetsNoLoss(t *testing.T) {
	b, c := inEpoch("b", 7, 1), inEpoch("c", 7, 2)
	x := epochTale{after: []diagnose.GroupRecord{epochRecord(synthetic.Ago(1500*time.Millisecond), 8, b, c), epochRecord(synthetic.Ago(time.Second), 9, inEpoch("a", 9, 0), b, c)}, quiet: synthetic.Ago(1500 * time.Millisecond)}
	e := x.evidence()
	e.Groups[0].Reading, e.GroupsReading = synthetic.Ok("kafka: ConsumerGroupDescribe"), synthetic.Ok("kafka: ListGroups")
	look := diagnose.GroupSnapshot{At: synthetic.Ago(synthetic.Lasting(0.2)), Until: synthetic.Ago(synthetic.Lasting(0.2)), State: "Stable", Epoch: 9}
	for _, m := range x.after[1].Members {
		look.Members = append(look.Members, diagnose.Member{ID: m.ID, ClientID: m.ClientID, Host: m.Host})
	}
	e.Groups[0].Snapshots = []diagnose.GroupSnapshot{look}
	if s := historyOf(e); len(s.losses) != 1 || s.losses[0].rejoin == nil {
		t.Errorf("losses %+v", s.losses)
	}
}

// An implied epoch 1 is no beginning: only the reader knows where a KIP-848
// group's log begins.
func TestFirstEpochIsNoBaseline(t *testing.T) {
	e := epochTale{quiet: synthetic.T0}.evidence()
	h := &e.Groups[0].History
	h.Baseline, h.Records[0].Generation = false, 1
	synthetic.NoWatcher(&e)
	if historyOf(e).baselineKnown() {
		t.Error("the membership before the window is claimed to be known")
	}
}

// The watcher was cut off for minutes, and the member left early in that time.
func TestALeaveThatTheWatcherSawLateCountsOnce(t *testing.T) {
	left := synthetic.Ago(3 * time.Minute)
	e := epochTale{
		after:   []diagnose.GroupRecord{epochRecord(left, 8, inEpoch("b", 7, 1), inEpoch("c", 7, 2))},
		quiet:   left,
		session: "6000",
	}.evidence()

	group := &e.Groups[0]
	e.Watcher.Losses = []diagnose.Loss{{
		Group: group.ID, Coordinator: group.Coordinator, MemberID: "a", After: left.Add(-20 * time.Second), By: synthetic.Ago(5 * time.Second),
	}}

	losses := NewMembership(facts.New(&e, diagnose.DefaultLimits())).History(group).losses
	if len(losses) != 1 || !losses[0].decision.is(diagnose.RollingDeploy) {
		t.Errorf("%d losses, want one normal close", len(losses))
	}
}

func TestALossThatOnlyTheWatcherSawIsInNoRebalance(t *testing.T) {
	e := epochTale{session: "6000"}.evidence()

	group := &e.Groups[0]
	e.Watcher.Losses = []diagnose.Loss{{
		Group: group.ID, Coordinator: group.Coordinator, MemberID: "unlisted", After: synthetic.Ago(time.Minute), By: synthetic.Ago(50 * time.Second),
	}}

	losses := NewMembership(facts.New(&e, diagnose.DefaultLimits())).History(group).losses
	i := slices.IndexFunc(losses, func(l *loss) bool { return l.member.ID == "unlisted" })
	if i < 0 || losses[i].wait.at >= 0 {
		t.Errorf("loss %d of %d: want one that no snapshot shows in a rebalance", i, len(losses))
	}
}
