package groups

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/cputime"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// historyOf works out the membership history of the only group of some evidence.
func historyOf(e diagnose.Evidence) *groupHistory {
	e = e.Sorted()
	return NewMembership(facts.New(&e, diagnose.DefaultLimits())).histories[0]
}

func TestSilenceIsAnInterval(t *testing.T) {
	slow := synthetic.Overslept()
	slow.Turns[1].Start, slow.Turns[1].At = synthetic.Ago(synthetic.Lasting(374)), synthetic.Ago(synthetic.Lasting(110))
	slow.Silent[synthetic.Bob.Id] = []synthetic.Span2{{From: synthetic.Ago(synthetic.Lasting(419)), To: synthetic.Ago(synthetic.Lasting(110))}}
	onlyRecords := func(e *diagnose.Evidence) { synthetic.NoWatcher(e); e.Groups[0].Snapshots = nil }
	for _, tc := range []struct {
		name   string
		tale   synthetic.Tale
		change func(*diagnose.Evidence)
		lo, hi time.Duration
	}{
		// The last commit is 180 s old at the drop 45 s later; the record follows
		// 2 s after that, and a look every 10 s narrows it.
		{"snapshots", synthetic.Stalled(), func(*diagnose.Evidence) {}, synthetic.Lasting(40), synthetic.Lasting(47)},
		// Records alone: the survivor's last commit is 7 s older than the end of the
		// join phase, a heartbeat is at most 15 s.
		{"records only", synthetic.Stalled(), onlyRecords, synthetic.Lasting(25), synthetic.Lasting(47)},
		// A survivor that was busy for 309 s hides the drop: up to the rebalance
		// timeout of 300 s belongs to its rejoin.
		{"slow survivor", slow, onlyRecords, synthetic.Lasting(10), synthetic.Lasting(310)},
		{"nobody else", alone(), onlyRecords, synthetic.Lasting(45), synthetic.Lasting(45)},
	} {
		t.Run(tc.name, func(t *testing.T) {
			tc.tale.Change = tc.change
			l := historyOf(tc.tale.Evidence()).losses[0]
			if !l.silence.known || l.silence.shortest != tc.lo || l.silence.longest != tc.hi {
				t.Errorf("silence %v to %v (known %v), want %v to %v", l.silence.shortest, l.silence.longest, l.silence.known, tc.lo, tc.hi)
			}
		})
	}
}

// Whoever never had a partition leaves no record unread.
func TestNobodyIsMissedWhereNothingWaits(t *testing.T) {
	l := historyOf(alone().Evidence()).losses[0]
	ok := diagnose.Reading{Status: diagnose.StatusOK}
	for _, tc := range []struct {
		partitions []diagnose.TopicPartition
		waiting    int64
		urgency    diagnose.Urgency
		want       string
	}{
		{nil, 0, diagnose.Today, "no members now."},
		{nil, 7, diagnose.ActNow, "no members now."},
		{[]diagnose.TopicPartition{{Topic: "t"}}, 0, diagnose.ActNow, "no members now."},
	} {
		l.member.Partitions, l.history.group.LagReading, l.history.group.Lag = tc.partitions, ok, []diagnose.LagPoint{{Total: tc.waiting}}
		urgency := l.history.judgeEmptiedGroup(lossScope{l})
		if got := l.history.describeWhereabouts(lossScope{l}, "it"); !strings.HasSuffix(got, tc.want) || urgency != tc.urgency {
			t.Errorf("%+v: %q, %v", tc, got, urgency)
		}
	}
}

// alone is a group of one member that was dropped: its empty record is written
// at once.
func alone() synthetic.Tale {
	return synthetic.Tale{
		Turns:  []synthetic.Turn{synthetic.Settled(synthetic.Alice), {Start: synthetic.Ago(synthetic.Lasting(135)), At: synthetic.Ago(synthetic.Lasting(135))}},
		Silent: map[string][]synthetic.Span2{synthetic.Alice.Id: {{From: synthetic.Ago(synthetic.Lasting(179)), To: synthetic.T0}}},
	}
}

func TestComebacks(t *testing.T) {
	elsewhere := synthetic.AliceAgain
	elsewhere.Host = "/10.2.9.9"
	shared := func(letter string) synthetic.Who {
		w := synthetic.Person(letter, 1)
		w.Client, w.Host = "orders", "/10.2.7.1"
		return w
	}
	for _, tc := range []struct {
		name  string
		turns []synthetic.Turn
		want  []string // member id → return, oldest loss first
	}{
		{"same host", synthetic.Stalled().Turns, []string{"orders-a-1 by orders-a-2"}},
		{"still away", synthetic.Stalled().Turns[:2], []string{"orders-a-1 away"}},
		{"another host", []synthetic.Turn{synthetic.Settled(synthetic.Alice, synthetic.Bob), {Start: synthetic.Ago(synthetic.Lasting(135)), At: synthetic.Ago(synthetic.Lasting(133)), Members: []synthetic.Who{synthetic.Bob}}, {Start: synthetic.Ago(synthetic.Lasting(120)), At: synthetic.Ago(synthetic.Lasting(118)), Members: []synthetic.Who{synthetic.Bob, elsewhere}}}, []string{"orders-a-1 by orders-a-2 elsewhere"}},
		{"somebody else joined", []synthetic.Turn{synthetic.Settled(synthetic.Alice, synthetic.Bob), {Start: synthetic.Ago(synthetic.Lasting(135)), At: synthetic.Ago(synthetic.Lasting(133)), Members: []synthetic.Who{synthetic.Bob}}, {Start: synthetic.Ago(synthetic.Lasting(120)), At: synthetic.Ago(synthetic.Lasting(118)), Members: []synthetic.Who{synthetic.Bob, synthetic.Carol}}}, []string{"orders-a-1 away"}},
		{"in the same record", []synthetic.Turn{synthetic.Settled(synthetic.Alice, synthetic.Bob), {Start: synthetic.Ago(synthetic.Lasting(135)), At: synthetic.Ago(synthetic.Lasting(100)), Members: []synthetic.Who{synthetic.AliceAgain, synthetic.Bob}}}, []string{"orders-a-1 by orders-a-2 same record"}},
		// Two of three that share a client id are dropped, one comes back: it
		// counts once.
		{"shared client id", []synthetic.Turn{synthetic.Settled(shared("a"), shared("b"), shared("c")), {Start: synthetic.Ago(synthetic.Lasting(135)), At: synthetic.Ago(synthetic.Lasting(133)), Members: []synthetic.Who{shared("c")}}, {Start: synthetic.Ago(synthetic.Lasting(120)), At: synthetic.Ago(synthetic.Lasting(118)), Members: []synthetic.Who{shared("c"), shared("d")}}}, []string{"orders-a-1 by orders-d-1", "orders-b-1 away"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := historyOf(synthetic.Tale{Turns: tc.turns, Silent: map[string][]synthetic.Span2{synthetic.Alice.Id: {{From: synthetic.Ago(synthetic.Lasting(179)), To: synthetic.T0}}}, Change: func(e *diagnose.Evidence) {
				synthetic.NoWatcher(e)
				e.Groups[0].Snapshots = nil
			}}.Evidence())
			var got []string
			for _, l := range s.losses {
				got = append(got, returnOf(l))
			}
			slices.Sort(got)
			if !slices.Equal(got, tc.want) {
				t.Errorf("losses %q, want %q", got, tc.want)
			}
		})
	}
}

func returnOf(l *loss) string {
	if l.rejoin == nil {
		return l.member.ID + " away"
	}
	s := l.member.ID + " by " + l.rejoin.id
	if l.rejoin.elsewhere {
		s += " elsewhere"
	}
	if l.rejoin.sameRecord {
		s += " same record"
	}
	return s
}

// An answer that lists nobody for a moment, as from a coordinator that does not
// hold the group, loses no classic member: ids are never given back.
func TestAnEmptyAnswerIsNoLoss(t *testing.T) {
	x := synthetic.Tale{Turns: []synthetic.Turn{synthetic.Settled(synthetic.Alice, synthetic.Bob)}, Change: func(e *diagnose.Evidence) {
		g := &e.Groups[0]
		last := g.Snapshots[0]
		g.Snapshots[0].Until = synthetic.Ago(synthetic.Lasting(200))
		last.At = synthetic.Ago(synthetic.Lasting(180))
		g.Snapshots = append(g.Snapshots, diagnose.GroupSnapshot{At: synthetic.Ago(synthetic.Lasting(190)), Until: synthetic.Ago(synthetic.Lasting(190)), State: "Dead", Epoch: -1}, last)
		e.Watcher.Losses = []diagnose.Loss{{Group: "orders", Coordinator: 2, MemberID: synthetic.Alice.Id, After: synthetic.Ago(synthetic.Lasting(200)), By: synthetic.Ago(synthetic.Lasting(190))}}
	}}
	if s := historyOf(x.Evidence()); len(s.losses) != 0 {
		t.Errorf("%d losses, first %s at %v", len(s.losses), s.losses[0].member.ID, s.losses[0].droppedBy)
	}
}

func TestStaticRestartIsNoLoss(t *testing.T) {
	static, again := synthetic.Alice, synthetic.AliceAgain
	static.Instance, again.Instance = "inst-a", "inst-a"
	x := synthetic.Tale{Turns: []synthetic.Turn{synthetic.Settled(static, synthetic.Bob), {Start: synthetic.Ago(synthetic.Lasting(60)), At: synthetic.Ago(synthetic.Lasting(60)), Generation: 4, Members: []synthetic.Who{again, synthetic.Bob}}}}
	s := historyOf(x.Evidence())
	if len(s.losses) != 0 || len(s.replaced) != 1 {
		t.Errorf("%d losses and %d replaced, want a replaced static member", len(s.losses), len(s.replaced))
	}
}

func TestCoordinatorCountersAreAttributed(t *testing.T) {
	stranger := func(after, by float64) []diagnose.Loss {
		return []diagnose.Loss{{Group: "billing", Coordinator: 2, MemberID: "x", After: synthetic.Ago(synthetic.Lasting(after)), By: synthetic.Ago(synthetic.Lasting(by))}}
	}
	for _, tc := range []struct {
		name          string
		change        func(x *synthetic.Tale)
		leave, called diagnose.Answer
	}{
		{"nothing", func(x *synthetic.Tale) { x.Events = nil }, diagnose.No, diagnose.No},
		{"called", func(*synthetic.Tale) {}, diagnose.No, diagnose.Yes},
		{"left", func(x *synthetic.Tale) {
			x.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalLeaveRequests: {{At: synthetic.Ago(synthetic.Lasting(135)), N: 1}}}
		}, diagnose.Yes, diagnose.No},
		{"left, but the drop is not dated", func(x *synthetic.Tale) {
			x.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalLeaveRequests: {{At: synthetic.Ago(synthetic.Lasting(200)), N: 1}}}
			x.Change = func(e *diagnose.Evidence) {
				synthetic.NoOffsets(e)
				synthetic.NoWatcher(e)
				e.Groups[0].Snapshots[0].Until = synthetic.Ago(synthetic.Lasting(300))
			}
		}, diagnose.Unknown, diagnose.No},
		{"left long before", func(x *synthetic.Tale) {
			x.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalLeaveRequests: {{At: synthetic.Ago(synthetic.Lasting(300)), N: 5}}}
		}, diagnose.No, diagnose.No},
		{"one leave for two losses", func(x *synthetic.Tale) {
			x.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalLeaveRequests: {{At: synthetic.Ago(synthetic.Lasting(135)), N: 1}}}
			x.Strangers = stranger(140, 130)
		}, diagnose.Unknown, diagnose.No},
		{"two leaves for two losses", func(x *synthetic.Tale) {
			x.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalLeaveRequests: {{At: synthetic.Ago(synthetic.Lasting(135)), N: 2}}}
			x.Strangers = stranger(140, 130)
		}, diagnose.Yes, diagnose.No},
		{"another group lost a member earlier", func(x *synthetic.Tale) { x.Strangers = stranger(310, 300) }, diagnose.No, diagnose.Unknown},
		{"another coordinator's group", func(x *synthetic.Tale) {
			x.Strangers = stranger(310, 300)
			x.Strangers[0].Coordinator = 3
		}, diagnose.No, diagnose.Yes},
		{"refused all the time", func(x *synthetic.Tale) {
			x.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalOffsetCommit25: synthetic.Waves(8, synthetic.Ago(synthetic.Lasting(500)), synthetic.Ago(synthetic.Lasting(300)), synthetic.Ago(synthetic.Lasting(100)))}
		}, diagnose.No, diagnose.Unknown},
		{"somebody was refused once, before", func(x *synthetic.Tale) {
			x.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalOffsetCommit25: {{At: synthetic.Ago(synthetic.Lasting(300)), N: 3}}}
		}, diagnose.No, diagnose.No},
		// The member is back at 118 s; whoever is refused at 20 s is somebody else.
		{"refused long after its return", func(x *synthetic.Tale) {
			x.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalOffsetCommit25: {{At: synthetic.Ago(synthetic.Lasting(10)), N: 3}}}
		}, diagnose.No, diagnose.No},
		{"not exported", func(x *synthetic.Tale) { x.Change = synthetic.NoBrokerMetrics }, diagnose.Unknown, diagnose.Unknown},
	} {
		t.Run(tc.name, func(t *testing.T) {
			x := synthetic.Stalled()
			tc.change(&x)
			l := historyOf(x.Evidence()).losses[0]
			if l.leave.answer != tc.leave || l.oldIDUse.answer != tc.called {
				t.Errorf("leave %v (%s), called %v (%s); want %v, %v", l.leave.answer, l.leave.why, l.oldIDUse.answer, l.oldIDUse.why, tc.leave, tc.called)
			}
			if l.leave.answer == diagnose.Unknown && l.leave.why == "" || l.oldIDUse.answer == diagnose.Unknown && l.oldIDUse.why == "" {
				t.Error("an unknown answer has no reason")
			}
		})
	}
}

func TestCoordinatorHealth(t *testing.T) {
	for _, tc := range []struct {
		name   string
		tale   func() synthetic.Tale
		want   diagnose.Answer
		reason string
	}{
		{"others commit", synthetic.Stalled, diagnose.Yes, "commits of other members"},
		{"other groups are fine", func() synthetic.Tale { x := alone(); x.Stable = 11; return x }, diagnose.Yes, "11 other groups"},
		{"nobody shows it", alone, diagnose.Unknown, "no other group"},
		{"everybody at once", func() synthetic.Tale {
			x := alone()
			x.Turns[0] = synthetic.Settled(synthetic.Alice, synthetic.Bob)
			x.Silent[synthetic.Bob.Id] = []synthetic.Span2{{From: synthetic.Ago(synthetic.Lasting(179)), To: synthetic.T0}}
			return x
		}, diagnose.Unknown, "no other group or member"},
		{"two groups at once, without broker metrics", func() synthetic.Tale {
			x := synthetic.Stalled()
			x.Silent[synthetic.Bob.Id], x.Stable = x.Silent[synthetic.Alice.Id], 0
			x.Strangers = []diagnose.Loss{{Group: "billing", Coordinator: 2, MemberID: "x", After: synthetic.Ago(synthetic.Lasting(140)), By: synthetic.Ago(synthetic.Lasting(133))}}
			x.Change = synthetic.NoBrokerMetrics
			return x
		}, diagnose.No, "1 other group"},
		{"two groups at once, and the broker answered every scrape", func() synthetic.Tale {
			x := synthetic.Stalled()
			x.Silent[synthetic.Bob.Id], x.Stable = x.Silent[synthetic.Alice.Id], 0
			x.Strangers = []diagnose.Loss{{Group: "billing", Coordinator: 2, MemberID: "x", After: synthetic.Ago(synthetic.Lasting(140)), By: synthetic.Ago(synthetic.Lasting(133))}}
			return x
		}, diagnose.Unknown, "no other group"},
		{"two groups at once, and eleven kept their members", func() synthetic.Tale {
			x := synthetic.Stalled()
			x.Silent[synthetic.Bob.Id] = x.Silent[synthetic.Alice.Id]
			x.Strangers = []diagnose.Loss{{Group: "billing", Coordinator: 2, MemberID: "x", After: synthetic.Ago(synthetic.Lasting(140)), By: synthetic.Ago(synthetic.Lasting(133))}}
			return x
		}, diagnose.Yes, "11 other groups"},
		{"two groups at once, and another member went on", func() synthetic.Tale {
			x := synthetic.Stalled()
			x.Strangers = []diagnose.Loss{{Group: "billing", Coordinator: 2, MemberID: "x", After: synthetic.Ago(synthetic.Lasting(140)), By: synthetic.Ago(synthetic.Lasting(133))}}
			return x
		}, diagnose.Yes, "commits of other members"},
		{"two groups 20 s apart", func() synthetic.Tale {
			x := synthetic.Stalled()
			x.Strangers = []diagnose.Loss{{Group: "billing", Coordinator: 2, MemberID: "x", After: synthetic.Ago(synthetic.Lasting(160)), By: synthetic.Ago(synthetic.Lasting(153))}}
			return x
		}, diagnose.Yes, "commits of other members"},
		{"not scraped for 40 s", func() synthetic.Tale {
			x := synthetic.Stalled()
			x.Silent[synthetic.Bob.Id] = x.Silent[synthetic.Alice.Id]
			x.Change = func(e *diagnose.Evidence) {
				for sig, m := range e.Brokers[1].Signals {
					for i := range m.Series {
						m.Series[i].Samples = slices.DeleteFunc(m.Series[i].Samples, func(s diagnose.Sample) bool {
							return s.T.After(synthetic.Ago(synthetic.Lasting(178))) && s.T.Before(synthetic.Ago(synthetic.Lasting(130)))
						})
					}
					e.Brokers[1].Signals[sig] = m
				}
			}
			return x
		}, diagnose.No, "could not be scraped"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			c := historyOf(tc.tale().Evidence()).losses[0].coordinator
			if c.healthy != tc.want || !strings.Contains(c.why, tc.reason) {
				t.Errorf("well %v: %s; want %v: %s", c.healthy, c.why, tc.want, tc.reason)
			}
		})
	}
}

func TestClientMetricsTellWhoStoodStill(t *testing.T) {
	same := func(v float64) func(time.Time) float64 { return func(time.Time) float64 { return v } }
	for _, tc := range []struct {
		name         string
		polls        map[string]func(time.Time) float64
		still, slept diagnose.Answer
	}{
		{"not exported", nil, diagnose.Unknown, diagnose.Unknown},
		{"no such client", map[string]func(time.Time) float64{"other": same(500)}, diagnose.Unknown, diagnose.Unknown},
		{"kept polling", map[string]func(time.Time) float64{"orders-a": same(500)}, diagnose.No, diagnose.No},
		{"just below the silence", map[string]func(time.Time) float64{"orders-a": same(29_900)}, diagnose.No, diagnose.No},
		{"as long as a heartbeat interval of 15 s allows", map[string]func(time.Time) float64{"orders-a": same(30_000)}, diagnose.Unknown, diagnose.No},
		{"just below the default of 3 s", map[string]func(time.Time) float64{"orders-a": same(41_900)}, diagnose.Unknown, diagnose.No},
		{"as long as the default of 3 s allows", map[string]func(time.Time) float64{"orders-a": same(42_000)}, diagnose.Yes, diagnose.No},
		{"as long as the max.poll.interval.ms", map[string]func(time.Time) float64{"orders-a": same(300_000)}, diagnose.Yes, diagnose.Yes},
		{"a gap in its scrapes", synthetic.FrozenPolls(synthetic.Ago(synthetic.Lasting(179)), synthetic.T0), diagnose.Yes, diagnose.Unknown},
	} {
		t.Run(tc.name, func(t *testing.T) {
			x := synthetic.Stalled()
			x.Polls = tc.polls
			l := historyOf(x.Evidence()).losses[0]
			if got := l.processFroze(); got != tc.still {
				t.Errorf("stood still: %v, want %v (%+v)", got, tc.still, l.client)
			}
			if got := l.exceededPollLimit(); got != tc.slept {
				t.Errorf("overslept: %v, want %v (%+v)", got, tc.slept, l.client)
			}
		})
	}
}

// A process that was scraped all the time and did not poll neither stood still nor
// died; one whose scrapes have a hole as long as its session may have.
func TestMetricsTellABlockedPollFromAFrozenProcess(t *testing.T) {
	for _, tc := range []struct {
		name       string
		last, next time.Time
		hole       synthetic.Span2
		busy       bool
		still      diagnose.Answer
	}{
		{"did not poll for the silence", synthetic.Ago(synthetic.Lasting(180)), synthetic.Ago(synthetic.Lasting(121)), synthetic.Span2{}, true, diagnose.Unknown},
		{"polled again after 29 s", synthetic.Ago(synthetic.Lasting(180)), synthetic.Ago(synthetic.Lasting(151)), synthetic.Span2{}, false, diagnose.No},
		{"not scraped for 30 s of it", synthetic.Ago(synthetic.Lasting(180)), synthetic.Ago(synthetic.Lasting(121)), synthetic.Span2{From: synthetic.Ago(synthetic.Lasting(175)), To: synthetic.Ago(synthetic.Lasting(145))}, false, diagnose.Yes},
	} {
		t.Run(tc.name, func(t *testing.T) {
			x := synthetic.Stalled()
			x.Change = func(e *diagnose.Evidence) { synthetic.LastPolls(e, tc.last, tc.next, tc.hole) }
			l := historyOf(x.Evidence()).losses[0]
			if l.ranWithoutPolling() != tc.busy || l.processFroze() != tc.still {
				t.Errorf("busy %v, stood still %v: %+v", l.ranWithoutPolling(), l.processFroze(), l.client)
			}
		})
	}
}

func TestTimePerRecord(t *testing.T) {
	// 150 records every 5 s on three partitions.
	const each = 5 * time.Second / 150
	lagged := func(x *synthetic.Tale, total func(i int) int64) {
		for i := range 20 {
			x.Lag = append(x.Lag, diagnose.LagPoint{At: synthetic.Ago(time.Duration(600-30*i) * time.Second), Total: total(i)})
		}
	}
	for _, c := range []struct {
		name   string
		change func(x *synthetic.Tale)
		each   time.Duration
		atMost time.Duration
	}{
		{"a backlog before the stall", func(x *synthetic.Tale) { lagged(x, func(int) int64 { return 5000 }) }, each, 0},
		{"no lag", func(*synthetic.Tale) {}, 0, each},
		{"the backlog was empty once", func(x *synthetic.Tale) {
			lagged(x, func(i int) int64 {
				if i == 5 {
					return 0
				}
				return 5000
			})
			x.Silent[synthetic.AliceAgain.Id] = []synthetic.Span2{{From: synthetic.Ago(synthetic.Lasting(600)), To: synthetic.T0}}
			x.Silent[synthetic.Bob.Id] = x.Silent[synthetic.AliceAgain.Id]
		}, 0, each},
	} {
		t.Run(c.name, func(t *testing.T) {
			x := synthetic.Overslept()
			c.change(&x)
			p := historyOf(x.Evidence()).losses[0].measureTimePerRecord()
			if p.perRecord != c.each || p.atMost != c.atMost {
				t.Errorf("%+v, want %v, at most %v", p, c.each, c.atMost)
			}
		})
	}
}

func TestCausesAreOrderedByFitAndThenByHowCommon(t *testing.T) {
	vs := []assessment{
		{&pollInterval, unlikely, ""}, {&clientUnreachable, possible, ""}, {&sessionTimeout, possible, ""}, {&processGone, fits, ""}, {&coordinatorTrouble, excluded, ""}, {&joinSyncRace, fits, ""},
	}
	slices.SortStableFunc(vs, compareAssessments)
	var got []diagnose.Class
	for _, v := range vs {
		got = append(got, v.Class)
	}
	want := []diagnose.Class{diagnose.ProcessGone, diagnose.JoinSyncRace, diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.PollInterval, diagnose.CoordinatorTrouble}
	if !slices.Equal(got, want) {
		t.Errorf("order %v, want %v", got, want)
	}
}

func TestDurationsInWords(t *testing.T) {
	for d, want := range map[time.Duration]string{
		6 * time.Second: "6 s", synthetic.Lasting(6.25): "6.3 s", synthetic.Lasting(302.6): "303 s", 12 * time.Minute: "12 min", 0: "0 s",
	} {
		if got := say.Seconds(d); got != want {
			t.Errorf("seconds(%v) = %q, want %q", d, got, want)
		}
	}
	for _, tc := range []struct {
		x    silence
		want string
	}{
		{silence{shortest: synthetic.Lasting(44), longest: synthetic.Lasting(45)}, "45 s"},
		{silence{shortest: synthetic.Lasting(4), longest: synthetic.Lasting(8)}, "4 s to 8 s"},
		{silence{shortest: synthetic.Lasting(10), longest: synthetic.Lasting(310)}, "10 s to 310 s"},
	} {
		if got := tc.x.format(); got != tc.want {
			t.Errorf("%v to %v: %q, want %q", tc.x.shortest, tc.x.longest, got, tc.want)
		}
	}
}

func TestPartitionNames(t *testing.T) {
	var l loss
	for p, want := range []string{"orders-0", "orders-0 and orders-1", "3 partitions"} {
		l.member.Partitions = append(l.member.Partitions, diagnose.TopicPartition{Topic: "orders", Partition: int32(p)})
		if got := (lossScope{&l}).namePartitions(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Time grows with the members of a group, not with their square. The bound is wide:
// counting them anew for each loss takes ten times as long.
func TestFollowingALargeGroupIsLinear(t *testing.T) {
	sample.SkipLong(t)
	const n = 20_000
	var ms []diagnose.RecordMember
	for i := range n {
		ms = append(ms, diagnose.RecordMember{ID: fmt.Sprintf("m-%d", i), ClientID: fmt.Sprint(i)})
	}
	e := synthetic.Stalled().Evidence()
	e.Watcher, e.Groups[0].Snapshots, e.Groups[0].History.Commits = diagnose.Watcher{}, nil, nil
	e.Groups[0].History.Records = []diagnose.GroupRecord{{At: synthetic.Ago(synthetic.Lasting(300)), Generation: 1, Members: ms}, {At: synthetic.Ago(synthetic.Lasting(100)), Generation: 2, Members: ms[:1]}}
	var s *groupHistory
	took := cputime.Measure(func() {
		s = newHistory(&Membership{Facts: &facts.Facts{Evidence: &e, Limits: diagnose.DefaultLimits()}}, &e.Groups[0])
	})
	if took > 5*time.Second {
		t.Errorf("took %s", took)
	}
	if len(s.losses) != n-1 || s.losses[0].survivors != 1 || s.losses[0].together != n-1 {
		t.Errorf("%d losses, the first with %d survivors and %d that went together", len(s.losses), s.losses[0].survivors, s.losses[0].together)
	}
}

// The pace is only known from a backlog before the stall: the stall makes one. A lag
// that a consumer with auto-commit always has is none: here 300 records in 5 s.
func TestPaceNeedsABacklogBefore(t *testing.T) {
	lag := func(n int64, at ...float64) []diagnose.LagPoint {
		var out []diagnose.LagPoint
		for _, a := range at {
			out = append(out, diagnose.LagPoint{At: synthetic.Ago(synthetic.Lasting(a)), Total: n})
		}
		return out
	}
	for name, c := range map[string]struct {
		lag  []diagnose.LagPoint
		want bool
	}{
		"two looks before": {lag(5000, 500, 490), true}, "one look before": {lag(5000, 490), false},
		"looks after only": {lag(5000, 470, 460, 450), false}, "one before, one after": {lag(5000, 490, 470), false},
		"what came since the last commit": {lag(300, 500, 490), false},
	} {
		e := synthetic.Overslept().Evidence()
		e.Groups[0].LagReading, e.Groups[0].Lag = synthetic.Ok("kafka: lag"), c.lag
		span := timeline.Span{From: synthetic.Ago(synthetic.Lasting(500)), To: synthetic.Ago(synthetic.Lasting(480))}
		if got := historyOf(e).hadBacklogIn(timeline.LastWork{Span: span, Requests: 5, GroupRecords: 1000}); got != c.want {
			t.Errorf("%s: backlog %v, want %v", name, got, c.want)
		}
	}
}

// A deploy brings two consumers that hang in their first batch. Only the leader's SyncGroup leaves a record.
func TestAFollowerThatGoesLikeItsLeaderHasTheSameCause(t *testing.T) {
	leader, follower := synthetic.Person("a", 2), synthetic.Person("b", 2)
	joined, dropped := synthetic.Ago(synthetic.Lasting(420)), synthetic.Ago(synthetic.Lasting(120))
	s := historyOf(synthetic.Tale{
		Turns: []synthetic.Turn{
			synthetic.Settled(synthetic.Alice, synthetic.Bob),
			{Start: joined, At: joined, Members: []synthetic.Who{leader, follower}},
			{Start: dropped, At: dropped},
		},
		Silent: map[string][]synthetic.Span2{leader.Id: {{From: joined, To: synthetic.T0}}, follower.Id: {{From: joined, To: synthetic.T0}}},
		Change: func(e *diagnose.Evidence) {
			e.Brokers = nil
			e.Groups[0].History.Records[1].Leader = leader.Id
		},
	}.Evidence())
	for _, who := range []synthetic.Who{leader, follower} {
		i := slices.IndexFunc(s.losses, func(l *loss) bool { return l.member.ID == who.Id })
		if got := s.losses[i].decision.class(); got != diagnose.PollInterval {
			t.Errorf("%s: %q", who.Id, got)
		}
	}
}
