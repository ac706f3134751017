package rules

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// These recordings are of Python consumers with default timeouts on Kafka 4.4.0, without metrics.

func asRecorded(*diagnose.Evidence) {}

func TestARestartWithinTheSessionShowsInRecordsAlone(t *testing.T) {
	for name, want := range map[string]struct {
		consumers int
		loops     bool
	}{
		"crashes-after-deploy":     {1, false},
		"crashes-own-client-id":    {1, true},
		"crashes-shared-client-id": {1, true},
		"each-killed-once":         {3, false},
	} {
		d := classifyRecording(t, name, asRecorded)
		f := d.Primary()
		loops := f.Dropout().Period > 0
		if f.Class != diagnose.ProcessReplaced || loops != want.loops || len(f.Scope.Members) != want.consumers {
			t.Errorf("%s: %s, of %v", name, f.Headline, f.Scope.Members)
		}
		if slices.ContainsFunc(d.Changes.JustBefore, changelog.IsDeploy) {
			t.Errorf("%s: a deploy came just before: %+v", name, d.Changes.JustBefore)
		}
	}
}

func TestAFreezeAndASlowRestartLookAlike(t *testing.T) {
	for _, name := range []string{"freezes", "crashes-slow-restart"} {
		f := classifyRecording(t, name, asRecorded).Primary()
		if f.Dropout().Period == 0 || !mayBe(f, diagnose.ProcessGone) || strings.Contains(f.Headline, "froze") || !strings.Contains(f.Headline, "session timeout") {
			t.Errorf("%s: %s", name, f.Headline)
		}
	}
}

func TestNoDeployHidesOrExplainsLossesOfUnknownCause(t *testing.T) {
	for _, name := range []string{"crashes-after-deploy", "crashes-shared-client-id"} {
		d := classifyRecording(t, name, func(e *diagnose.Evidence) {
			h := &e.Groups[0].History
			h.Commits = slices.DeleteFunc(h.Commits, func(c diagnose.Commit) bool { return e.At.Sub(c.At) < 8*time.Minute })
		})
		if _, blamed := changelog.FindSuspect(d); blamed || d.Primary().Urgency == diagnose.NothingToDo {
			t.Errorf("%s: %s; a change is blamed: %t", name, d.Primary().Headline, blamed)
		}
	}
}

func TestGrowingBatchesEndInAPollTimeout(t *testing.T) {
	f := classifyRecording(t, "poll-limit-after-slow-batches", asRecorded).Primary()
	if f.Class != diagnose.PollInterval || f.Dropout().Batches != diagnose.BatchesFull {
		t.Errorf("%s; batches are %q", f.Headline, f.Dropout().Batches)
	}
	f = classifyRecording(t, "poll-limit-after-slow-batches", setPollLimit(280*time.Second)).Primary()
	if f.Class == diagnose.ProcessGone {
		t.Errorf("its absence alone made it dead: %s", f.Headline)
	}
}

// Its last commit was about 210 s ago; without the setting, a session lasts 45 s.
func TestAHungMemberMayStayForASessionAfterItsPollLimit(t *testing.T) {
	for limit, want := range map[time.Duration]diagnose.Class{175 * time.Second: diagnose.SlowBatch, 100 * time.Second: diagnose.StuckPartition} {
		d := classifyRecording(t, "kip848-hung", func(e *diagnose.Evidence) {
			setPollLimit(limit)(e)
			e.Groups[0].Settings, e.Brokers[0].Settings = nil, nil
		})
		if f := d.Primary(); f.Class != want {
			t.Errorf("limit %s: %s, want %s", limit, f.Class, want)
		}
	}
}

func setPollLimit(limit time.Duration) func(*diagnose.Evidence) {
	return func(e *diagnose.Evidence) {
		for _, r := range e.Groups[0].History.Records {
			for i := range r.Members {
				r.Members[i].RebalanceTimeoutMS = int32(limit.Milliseconds())
			}
		}
	}
}

func TestAnEvictionThatIsOverYieldsToWhatCameAfter(t *testing.T) {
	for name, want := range map[string]diagnose.Class{"slow-after-poll-timeout": diagnose.LagStableGroup, "crash-after-poll-timeout": diagnose.ProcessReplaced} {
		found := classifyRecording(t, name, asRecorded).Findings
		if len(found) < 2 || found[0].Class != want || found[1].Class != diagnose.PollInterval {
			t.Errorf("%s: %s leads %d findings, want %s and then the poll timeout", name, found[0].Class, len(found), want)
		}
	}
}

func TestACrashLoopGoesOnThroughADeathThatFollowedAPause(t *testing.T) {
	if f := classifyRecording(t, "crashes-one-after-pause", asRecorded).Primary(); f.Dropout().Period == 0 {
		t.Errorf("no loop: %s", f.Headline)
	}
}

// One consumer takes 105 or 160 s a batch and starves some partitions; then more consumers join.
func TestAScaleUpGetsTheTimeOfItsSlowBatches(t *testing.T) {
	for name, hangsAfter := range map[string]time.Duration{"scale-up-waits": 2 * time.Minute, "scale-up-first-batch": 6 * time.Minute, "scale-up-thinned-commits": 6 * time.Minute} {
		for wait, urgent := range map[time.Duration]bool{0: false, hangsAfter: true} {
			f := classifyRecording(t, name, func(e *diagnose.Evidence) {
				g := &e.Groups[0]
				e.At = e.At.Add(wait)
				g.Snapshots[len(g.Snapshots)-1].At, g.Lag[len(g.Lag)-1].At = e.At, e.At
			}).Primary()
			if (f.Urgency == diagnose.ActNow) != urgent || f.Urgency == diagnose.NothingToDo {
				t.Errorf("%s, %s later: %s is %s", name, wait, f.Headline, f.Urgency)
			}
		}
	}
}

func TestThePollLimitRunsOutBeforeALingeringMemberIsEvicted(t *testing.T) {
	var polled time.Time
	f := classifyRecording(t, "kip848-hung", func(e *diagnose.Evidence) {
		polled = e.Groups[0].Progress.Partitions[0].Still
	}).Primary()
	if want := "At " + say.Clock(polled.Add(5*time.Minute)); !strings.Contains(f.Summary, want) {
		t.Errorf("no %q in: %s", want, f.Summary)
	}
	justOver := func(e *diagnose.Evidence) { setPollLimit(e.At.Sub(polled) - time.Second)(e) }
	if f = classifyRecording(t, "kip848-hung", justOver).Primary(); !strings.Contains(f.Summary, "eviction is due") {
		t.Errorf("after the limit: %s", f.Summary)
	}
	if f = classifyRecording(t, "kip848-hung", setPollLimit(200*time.Second)).Primary(); strings.Contains(f.Summary, "expires") || strings.Contains(f.Summary, "is due") {
		t.Errorf("after the limit and the eviction's time: %s", f.Summary)
	}
}

// 120 records a minute arrive, and each consumer reads 75: first one after an outage, then four.
func TestThePaceOfSlowBatchesIsThatOfThePresentMembers(t *testing.T) {
	for name, want := range map[string]float64{"slow-batches-after-outage": 45, "scale-up-catches-up": -180} {
		d := classifyRecording(t, name, asRecorded)
		i := slices.IndexFunc(d.Health, func(h diagnose.Health) bool { return h.Subject == "group billing" })
		if s, _ := d.Health[i].Sign(diagnose.SignBehind); math.Abs(s.PerMinute-want) > 5 {
			t.Errorf("%s: lag grows by %v a minute, want %v", name, s.PerMinute, want)
		}
	}
	if read, _ := classifyRecording(t, "slow-batches-after-outage", asRecorded).Primary().Fact("consume_per_second"); math.Abs(read.Number-1.25) > 0.1 {
		t.Errorf("the advice assumes %v records a second, want 1.25", read.Number)
	}
}

func TestALoopSaysThatNoConsumerIsLeft(t *testing.T) {
	if f := classifyRecording(t, "loop-without-members", asRecorded).Primary(); !strings.Contains(f.Summary, "no members now") {
		t.Error(f.Summary)
	}
}

// Both groups read more slowly than records arrive, in batches of 90 s.
func TestASlowBatchExcusesNoLag(t *testing.T) {
	for name, want := range map[string]diagnose.HealthState{"first-slow-batch": diagnose.Unhealthy, "scale-up-too-small": diagnose.HealthUnknown} {
		d := classifyRecording(t, name, asRecorded)
		i := slices.IndexFunc(d.Health, func(h diagnose.Health) bool { return h.Subject == "group "+d.Target.Group })
		if got := d.Health[i].State; got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

// The card says that 4 records a second are written and 1.5 read, which makes 93 minutes.
func TestTheDeadlineFollowsFromTheRatesOnTheCard(t *testing.T) {
	f := classifyRecording(t, "first-slow-batch", asRecorded).Primary()
	if got := time.Duration(f.Impact.UrgentInSeconds) * time.Second; got != 90*time.Minute {
		t.Errorf("urgent in %s: %s", got, f.Summary)
	}
}

// Two consumers exceeded max.poll.interval.ms and rejoined. Before any card was open, somebody replaced them.
func TestAConsumerThatRejoinsAndIsReplacedIsEvictedOnce(t *testing.T) {
	// In the second recording, the first to rejoin had taken over the other's partition.
	for _, name := range []string{"restart-after-rejoin", "restart-after-takeover"} {
		diagnosis := classifyRecording(t, name, func(*diagnose.Evidence) {})

		if got := diagnosis.EvictionsOf("triggers"); got.Count != 2 || diagnosis.Primary().Dropout().Period != 0 {
			t.Errorf("%s: want 2 evictions and no loop, got %d: %s", name, got.Count, diagnosis.Primary().Headline)
		}
	}
}
