package service

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// diagnosisBudget is the default.
const diagnosisBudget = 10 * time.Second

// load is a scanner whose suspects, and the durations of whose diagnoses, a test chooses.
type load struct {
	*scanner

	mu       sync.Mutex
	suspects []watch.Suspect
	// draw is how long a diagnosis takes. One that takes its budget reads nothing.
	draw func() time.Duration
	// turns are the groups in the order of their diagnoses, read those that one has read.
	turns         []string
	read          map[string]bool
	running, most int
}

func startLoad(t *testing.T, suspects []watch.Suspect, draw func() time.Duration) *load {
	t.Helper()
	x := &load{suspects: suspects, draw: draw, read: map[string]bool{}}
	x.scanner = newScanner(&cluster{name: "prod"}, diagnose.DefaultLimits(), slog.New(slog.DiscardHandler), nil)
	began := time.Now()
	x.scanner.suspects = func() watch.Suspicion {
		x.mu.Lock()
		defer x.mu.Unlock()
		return watch.Suspicion{Since: began, Groups: slices.Clone(x.suspects)}
	}
	x.coverage = func() diagnose.Coverage { return diagnose.Coverage{Groups: diagnose.Census{Judged: 5000}} }
	x.collect, x.recall = x.collectSlowly, func(q diagnose.Request) (diagnose.Evidence, bool) { return makeStopped(q), true }
	x.noteOutage = func(string, time.Time) {}
	var running sync.WaitGroup
	running.Go(func() { x.run(t.Context()) })
	t.Cleanup(running.Wait)
	return x
}

func (x *load) change(how func()) {
	x.mu.Lock()
	defer x.mu.Unlock()
	how()
}

func (x *load) collectSlowly(_ context.Context, q diagnose.Request) diagnose.Evidence {
	var took time.Duration
	x.change(func() {
		took, x.turns, x.running = x.draw(), append(x.turns, q.Target.Group), x.running+1
		x.most = max(x.most, x.running)
	})
	time.Sleep(took)
	e := diagnose.Evidence{At: time.Now(), Target: q.Target}
	e.Cluster.Status = diagnose.StatusTimeout
	x.change(func() {
		if x.running--; took < diagnosisBudget {
			e.Cluster.Status, x.read[q.Target.Group] = diagnose.StatusOK, true
			if slices.ContainsFunc(x.suspects, func(s watch.Suspect) bool { return s.Stopped && s.Group == q.Target.Group }) {
				e = makeStopped(q)
			}
		}
	})
	return e
}

// makeStopped is the evidence of a group whose last consumer left five minutes ago.
func makeStopped(q diagnose.Request) diagnose.Evidence {
	now, ok := time.Now(), diagnose.Reading{Status: diagnose.StatusOK}
	left := now.Add(-5 * time.Minute)
	e := diagnose.Evidence{At: now, WindowSeconds: 600, Target: q.Target, GroupsReading: ok, Groups: []diagnose.Group{{
		Reading: ok, ID: q.Target.Group, Protocol: "classic", ProtocolType: "consumer", LagReading: ok,
		Snapshots: []diagnose.GroupSnapshot{{At: left, Until: now, State: "Empty"}},
		Lag:       []diagnose.LagPoint{{At: now, Total: 900, CommittedTotal: 100, EndTotal: 1000}},
	}}}
	e.Cluster.Reading, e.Basics.Unread = ok, []diagnose.UnreadGroup{{Group: q.Target.Group, Waiting: 900, LastCommit: left}}
	return e
}

// drawSuspects returns groups that have stopped, that may have, and that have only lost a member.
func drawSuspects(r *rand.Rand, n int) (all []watch.Suspect) {
	for i := range n {
		s := watch.Suspect{Group: fmt.Sprintf("app-%d", i), Changed: time.Now()}
		if kind := r.IntN(3); kind > 0 {
			s.Sign, s.Urgency, s.Stopped = diagnose.SignUnread, diagnose.ActNow, kind == 2
		}
		all = append(all, s)
	}
	return all
}

func always(took time.Duration) func() time.Duration { return func() time.Duration { return took } }

// Whatever the suspects and however slow their diagnoses: a stopped group is trouble within a round, any other is read
// or unseen, and all is level 2 minutes after the end, if their diagnoses then fit into one.
func TestEverySuspectIsJudgedOrUnseenUnderLoad(t *testing.T) {
	sample.SkipLong(t)
	for seed, n := range []int{1, 2, 3, 5, 10, 20, 40, 40, 40, 100, 300, sample.Size(3000, 300)} {
		synctest.Test(t, func(t *testing.T) {
			r := rand.New(rand.NewPCG(uint64(seed), 2))
			suspects, least := drawSuspects(r, n), time.Duration(r.IntN(11))*time.Second
			x := startLoad(t, suspects, func() time.Duration { return min(diagnosisBudget, least+time.Duration(r.IntN(8000))*time.Millisecond) })
			time.Sleep(scanEvery + scannerBudget + diagnosisBudget + time.Second)
			judged := map[string]bool{}
			for _, trouble := range x.report().Troubles {
				judged[trouble.Subject.Name] = true
			}
			for _, s := range suspects {
				if judged[s.Group] != s.Stopped {
					t.Fatalf("seed %d: %+v is trouble: %t", seed, s, judged[s.Group])
				}
			}

			// A lost member makes a suspect for no longer than this.
			time.Sleep(diagnose.CoverageLostAfter - scannerBudget - diagnosisBudget)
			x.change(func() {
				x.suspects = slices.DeleteFunc(slices.Clone(suspects), func(s watch.Suspect) bool { return s.Sign == "" })
			})
			time.Sleep(30 * time.Second)
			for _, g := range x.report().Coverage.ListLost() {
				if judged[g.Name] || g.Reason != diagnose.GapBehind && g.Reason != diagnose.GapTimeout {
					t.Fatalf("seed %d: lost is %+v", seed, g)
				}
				judged[g.Name] = true
			}
			x.change(func() {
				if i := slices.IndexFunc(suspects, func(s watch.Suspect) bool { return !judged[s.Group] && !x.read[s.Group] }); i >= 0 {
					t.Errorf("seed %d: nothing is said of %+v", seed, suspects[i])
				}
				x.suspects, x.draw = nil, always(min(time.Second, time.Minute/time.Duration(n)))
			})

			time.Sleep(2 * time.Minute)
			if report := x.report(); len(report.Coverage.Groups.Unseen) > 0 {
				t.Errorf("seed %d: %d are still unseen", seed, len(report.Coverage.Groups.Unseen))
			}
			x.change(func() {
				if x.most > scannerParallel {
					t.Errorf("seed %d: %d diagnoses ran at once", seed, x.most)
				}
			})
		})
	}
}

func TestScannerAsksLessWhileItIsSlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := startLoad(t, drawSuspects(rand.New(rand.NewPCG(0, 3)), 400), always(diagnosisBudget))
		measure := func() (turns, most int) {
			time.Sleep(30 * time.Second)
			x.change(func() { x.turns, x.most = nil, 0 })
			time.Sleep(time.Minute)
			x.change(func() { turns, most = len(x.turns), x.most })
			return turns, most
		}
		if turns, most := measure(); most != 1 || turns < 3 || turns > 4 {
			t.Errorf("while slow: %d diagnoses a minute, %d at once", turns, most)
		}
		x.change(func() { x.draw = always(time.Second) })
		if turns, most := measure(); most != scannerParallel || turns < 100 {
			t.Errorf("afterwards: %d diagnoses a minute, %d at once", turns, most)
		}
	})
}

// Urgent news overtakes a line of any length, and however much of it comes, the line moves.
func TestUrgentSuspectsGoFirstAndNobodyStarves(t *testing.T) {
	sample.SkipLong(t)
	for seed := range uint64(4) {
		synctest.Test(t, func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 4))
			calm := drawSuspects(r, 10+r.IntN(20))
			for i := range calm {
				calm[i] = watch.Suspect{Group: calm[i].Group}
			}
			x := startLoad(t, calm, func() time.Duration { return slowDiagnosis + time.Duration(r.IntN(5001))*time.Millisecond })
			time.Sleep(time.Minute)
			var before int
			var turns []string
			x.change(func() { before = len(x.turns) + scannerParallel }) // a round may be under way
			for n := 0; len(turns) < before+oldestEvery*len(calm); n++ {
				x.change(func() {
					x.suspects, turns = append(x.suspects, watch.Suspect{Group: fmt.Sprint("urgent-", n), Urgency: diagnose.ActNow}), slices.Clone(x.turns)
				})
				time.Sleep(scanEvery)
			}
			isCalm := func(group string) bool { return group[0] == 'a' }
			if n := len(slices.DeleteFunc(slices.Clone(turns[before:]), isCalm)); n < (oldestEvery-1)*len(calm) {
				t.Errorf("seed %d: urgent groups had %d of %d turns", seed, n, len(turns)-before)
			}
			if i := slices.IndexFunc(calm, func(s watch.Suspect) bool { return !slices.Contains(turns, s.Group) }); i >= 0 {
				t.Errorf("seed %d: %s had no turn", seed, calm[i].Group)
			}
		})
	}
}

func TestEvictionThatIsFoundLateIsReported(t *testing.T) {
	now := time.Unix(1e9, 0)
	evicted := now
	l := newScanner(&cluster{name: "prod"}, diagnose.DefaultLimits(), nil, func() time.Time { return now })
	l.listDue(watch.Suspicion{Groups: []watch.Suspect{{Group: "orders", Changed: evicted}}}, now)
	group := incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}
	e := makeStopped(l.request(group))
	e.Groups[0].History.Status, e.Groups[0].Lag[0].Total = diagnose.StatusTimeout, 0
	hasty := l.assess(e, group)
	if hasty.State != diagnose.Healthy {
		t.Fatalf("without lag and commits: %+v", hasty)
	}
	l.keep(hasty)
	now = now.Add(2 * evictionShown)
	for _, sub := range l.listDue(watch.Suspicion{}, now) {
		var x assessment
		x.Subject, x.State, x.Evicted = sub, diagnose.Healthy, evicted
		l.keep(x)
	}
	for _, want := range []int{1, 0} {
		if l.listDue(watch.Suspicion{}, now); len(l.report().Troubles) != want {
			t.Errorf("%s after it, want %d: %+v", now.Sub(evicted), want, l.report().Troubles)
		}
		now = now.Add(evictionShown)
	}
}

func TestLongDiagnosisHoldsUpNoStoppedGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := startLoad(t, []watch.Suspect{{Group: "big", Changed: time.Now()}}, always(4*diagnosisBudget))
		time.Sleep(scanEvery + time.Second)

		stopped := watch.Suspect{Group: "small", Sign: diagnose.SignUnread, Urgency: diagnose.ActNow, Stopped: true}
		x.change(func() { x.suspects = append(x.suspects, stopped) })
		time.Sleep(scanEvery + scannerBudget)

		if troubles := x.report().Troubles; len(troubles) != 1 || troubles[0].Subject.Name != stopped.Group {
			t.Errorf("the troubles are %+v", troubles)
		}
	})
}
