package rules

import (
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// addNeighbours gives a coordinator five more groups, of which one loses a member every 4 s.
func addNeighbours(e diagnose.Evidence, coordinator int32) diagnose.Evidence {
	e = evidencetest.Clone(e).Sorted()
	f := facts.New(&e, diagnose.DefaultLimits())
	if b := f.Broker(coordinator); b != nil {
		for signal, every := range map[diagnose.Signal]time.Duration{
			diagnose.SignalLeaveRequests: 4 * time.Second, diagnose.SignalHeartbeat27: 2 * time.Second, diagnose.SignalHeartbeat25: 10 * time.Second,
			diagnose.SignalOffsetCommit25: 7 * time.Second, diagnose.SignalGroupBeat25: 20 * time.Second, diagnose.SignalSyncGroup25: 40 * time.Second,
			diagnose.SignalBeatFenced: 10 * time.Second,
		} {
			if !b.Counter(signal).Known {
				continue
			}
			series := diagnose.Series{Labels: map[string]string{"version": "neighbours"}}
			for _, at := range b.Scrapes.Times {
				since := timeline.Later(b.Scrapes.Times[0], b.Scrapes.StartBy(at))
				series.Samples = append(series.Samples, diagnose.Sample{T: at, V: float64(at.Sub(since) / every)})
			}
			m := b.Signals[signal]
			m.Status, m.Series = diagnose.StatusOK, append(m.Series, series)
			b.Signals[signal] = m
		}
	}
	w := &e.Watcher
	for i, at := 0, e.At; w.Usable() && at.After(f.From()); i, at = i+1, at.Add(-4*time.Second) {
		w.Losses = append(w.Losses, diagnose.Loss{Group: fmt.Sprint("neighbour-", i%5), MemberID: fmt.Sprint(i), Coordinator: coordinator, After: at.Add(-10 * time.Second), By: at})
	}
	if i := slices.IndexFunc(w.StableGroups, func(c diagnose.CoordinatorGroups) bool { return c.Broker == coordinator }); i >= 0 {
		w.StableGroups[i].Hurt += 5
	}
	return e
}

// restsOnCounters are the cases that only the coordinator's counters tell from a commoner cause. Beside busy neighbours
// they get that one, as they do without broker metrics.
var restsOnCounters = map[string]diagnose.Class{
	"join-sync-race/default-timeouts":                         diagnose.PollInterval,
	"join-sync-race/heartbeat-only":                           diagnose.PollInterval,
	"join-sync-race/near-committed":                           diagnose.PollInterval,
	"join-sync-race/run-join-sync-race-3.7.2-java-bi0y-after": diagnose.PollInterval,
	"rebalance-timeout/client-busy":                           diagnose.PollInterval,
	"process-replaced/near-called":                            diagnose.ProcessReplaced,
	"sick-leader/near-records-300s":                           diagnose.SickLeader,
}

// Busy neighbours may leave more candidates, in another order. The headline then picks none of them.
// They never replace a cause, confirm one, blame a broker, or raise an alarm about a well group.
func TestNeighboursChangeNoCause(t *testing.T) {
	alarms := func(f diagnose.Finding) bool {
		mayBeRemoval := f.Class == diagnose.RollingDeploy && f.Urgency == diagnose.CanWait && mayBe(f, diagnose.RemovedByAdmin)
		return f.Urgency != diagnose.NothingToDo && f.Urgency != diagnose.UrgencyUnknown && !mayBeRemoval
	}
	picksNone := regexp.MustCompile(`^Group \S+ (lost a consumer(: probably a session timeout .*|; I can't tell wh.*)|had a clean rebalance; .*)$|restarted without a rebalance$`)
	for _, c := range evidencetest.Corpus(t) {
		i := slices.IndexFunc(c.Ev.Groups, func(g diagnose.Group) bool { return g.ID == c.Ev.Target.Group })
		if _, isMissed := missedCases[c.Name]; i < 0 || isMissed {
			continue
		}
		_, h := measureHealth(c.Ev.Sorted())
		was := Classify(c.Ev, diagnose.DefaultLimits()).Primary()
		now := Classify(addNeighbours(c.Ev, c.Ev.Groups[i].Coordinator), diagnose.DefaultLimits()).Primary()
		var fault string
		switch other := now.Class != was.Class && now.Class.Decides(); {
		case !alarms(was) && alarms(now):
			fault = "an alarm"
		case now.Confidence == diagnose.Confirmed && now.Class.Decides() && (other || was.Confidence != diagnose.Confirmed):
			fault = "more confidence"
		case other && (now.Class == c.Injected || (now.Class == restsOnCounters[c.Name] && mayBe(now, was.Class))):
			continue
		case other && (was.Class.Decides() && !mayBe(now, was.Class) || !picksNone.MatchString(now.Headline) || now.Subject != was.Subject):
			fault = "another cause"
		case other:
			t.Logf("%s: %s leads, and %s stays a candidate", c.Name, now.Class, was.Class)
			continue
		case alarms(was) && was.Class.Decides() && now.Urgency == diagnose.NothingToDo && !h.Healthy():
			fault = "an all-clear"
		default:
			continue
		}
		t.Errorf("%s: %s: %s (%s) becomes %s (%s)", c.Name, fault, was.Class, was.Confidence, now.Class, now.Confidence)
	}
}

// Without a watcher, the offsets topic shows whose errors a coordinator may have counted.
func TestDeparturesAccountForErrors(t *testing.T) {
	e := evidencetest.CaseNamed(t, "client-unreachable/no-watcher")
	if used := lostMember(t, e).UsedOldID; used != diagnose.Yes {
		t.Fatalf("alone, the UNKNOWN_MEMBER_ID is its own, but got %v", used)
	}
	e.Departures.Status = diagnose.StatusOK
	e.Departures.Losses = []diagnose.Loss{{Group: "other", Coordinator: e.Groups[0].Coordinator, After: e.At.Add(-140 * time.Second), By: e.At.Add(-130 * time.Second)}}
	if used := lostMember(t, e).UsedOldID; used != diagnose.Unknown {
		t.Errorf("beside a neighbour's loss, the error may be anybody's, but got %v", used)
	}
}

// Between two scrapes nothing tells whose LeaveGroup it was, and some members leave before anything shows them.
func TestANeighboursLeaveMakesNoDeploy(t *testing.T) {
	for _, name := range []string{"session-timeout/default-timeouts", "session-timeout/no-watcher", "session-timeout/busy-frozen"} {
		base := evidencetest.CaseNamed(t, name).Sorted()
		coordinator := base.Groups[0].Coordinator
		scrapes := facts.New(&base, diagnose.DefaultLimits()).Broker(coordinator).Scrapes.Times
		for i := 1; i < len(scrapes); i++ {
			if !sample.Has(fmt.Sprint(name, i), 6) {
				continue
			}
			for _, c := range []struct {
				leaves int
				seen   time.Time // zero: the neighbour's loss isn't known
			}{{1, scrapes[i-1].Add(time.Millisecond)}, {1, scrapes[i].Add(-time.Millisecond)}, {3, time.Time{}}, {1, time.Time{}}} {
				e := evidencetest.Clone(base)
				b := facts.New(&e, diagnose.DefaultLimits()).Broker(coordinator)
				series := diagnose.Series{Labels: map[string]string{"version": "neighbour"}}
				for k, at := range scrapes {
					series.Samples = append(series.Samples, diagnose.Sample{T: at, V: float64(c.leaves * min(1, k/i))})
				}
				m := b.Signals[diagnose.SignalLeaveRequests]
				m.Status, m.Series = diagnose.StatusOK, append(m.Series, series)
				b.Signals[diagnose.SignalLeaveRequests] = m
				e.Departures.Status = diagnose.StatusOK
				if !c.seen.IsZero() {
					e.Departures.Losses = append(e.Departures.Losses, diagnose.Loss{Group: "other", Coordinator: coordinator, After: c.seen, By: c.seen})
				}
				// A lone request that nobody else accounts for may be its own, but the member did stall.
				mayBeOwn := c.leaves == 1 && c.seen.IsZero()
				if f := Classify(e, diagnose.DefaultLimits()).Primary(); f.Urgency == diagnose.NothingToDo || f.Class != diagnose.SessionTimeout && !mayBeOwn {
					t.Fatalf("%s, %+v by %s: %s: %s", name, c, scrapes[i], f.Class, f.Headline)
				}
			}
		}
	}
}

func TestALoneStalledMemberIsNoDeploy(t *testing.T) {
	f := Classify(evidencetest.CaseNamed(t, "client-unreachable/near-closed"), diagnose.DefaultLimits()).Primary()
	if f.Urgency != diagnose.Today || f.Confidence == diagnose.Confirmed || f.Headline != "Group orders: a consumer stalled, then left" {
		t.Errorf("%s, %s: %s", f.Urgency, f.Confidence, f.Headline)
	}
}

// A log that names no client id speaks of a loss at its moment, if it is this group's alone.
func TestALogWithoutClientIDsDecidesOnlyForItsGroup(t *testing.T) {
	e := evidencetest.CaseNamed(t, "poll-interval/live-python-log")
	if f := Classify(e, diagnose.DefaultLimits()).Primary(); mayBe(f, diagnose.SessionTimeout) {
		t.Errorf("its log names the poll timeout, and %+v are left", f.Alternatives)
	}
	e.LogText.Groups++
	if f := Classify(e, diagnose.DefaultLimits()).Primary(); !mayBe(f, diagnose.SessionTimeout) {
		t.Errorf("a line that may be another group's has decided: %s", f.Headline)
	}
}

func TestAStuckPartitionQuotesTheErrorThatBeganWithIt(t *testing.T) {
	e := evidencetest.CaseNamed(t, "stuck-partition/live-with-its-log")
	for _, want := range []bool{true, false} {
		cited := Classify(e, diagnose.DefaultLimits()).Primary().Citations
		if slices.ContainsFunc(cited, func(c diagnose.Citation) bool { return c.Path == "logs.findings[0]" }) != want {
			t.Errorf("an error since %s, want it cited: %v: %+v", e.LogText.Findings[0].First, want, cited)
		}
		e.LogText.Findings[0].First = e.At.Add(-time.Hour)
	}
}
