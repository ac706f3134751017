package incident

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func (w *world) commit(offset, end int64) {
	w.traits.Offsets, w.traits.Lag = []Offset{{Committed: offset, End: end}}, end-offset
}

func behind(d *diagnose.Diagnosis) {
	d.Findings[0].Urgency, d.Health[0].Signs[0].Urgency, d.Health[0].Signs[0].Since = diagnose.Today, diagnose.Today, time.Time{}
}

func TestOutageStandsUntilProgressIsMeasured(t *testing.T) {
	for name, c := range map[string]struct {
		// offsets are those of the checks after a stop at 100, with the log's end at 1,100.
		offsets  []int64
		progress bool
	}{
		"nothing":             {[]int64{100, 100}, false},
		"one record, twice":   {[]int64{101, 102}, false},
		"one batch":           {[]int64{599, 599, 599}, false},
		"half of what waited": {[]int64{600}, true},
		"two batches":         {[]int64{102, 104}, true},
		"a reset that reads":  {[]int64{0, 10}, true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, KindLag)
			w.commit(100, 1100)
			w.stop(diagnose.SlowBatch, diagnose.SignStalled)
			w.set("a", diagnose.LagStableGroup, diagnose.SignBehind, behind)
			for _, offset := range c.offsets {
				w.commit(offset, 1200)
				w.step(LookAsked{})
			}
			if f := w.s.cause(); f.Class != diagnose.SlowBatch || (f.Urgency == diagnose.ActNow) == c.progress || w.s.IsCatchingUp() != c.progress {
				t.Errorf("%s is %s, catching up: %v", f.Class, f.Urgency, w.s.IsCatchingUp())
			}
		})
	}
}

// The partitions that had seemed stopped don't move in this story.
func TestOnlyALastingCatchUpEndsAnOutage(t *testing.T) {
	w := newWorld(t, KindLag)
	w.commit(100, 1100)
	w.stop(diagnose.SlowBatch, diagnose.SignStalled)
	w.set("a", diagnose.Undecided, diagnose.SignBehind, behind, func(d *diagnose.Diagnosis) { d.Health[0].Signs[0].QueuedCount = 1 })

	w.pass(90 * s)
	if got := w.s.cause().Urgency; got != diagnose.ActNow {
		t.Errorf("after 90 s it is %s, want %s", got, diagnose.ActNow)
	}

	w.pass(2 * m)
	if got := w.s.cause().Urgency; got != diagnose.Today {
		t.Errorf("after 3½ minutes it is %s, want %s", got, diagnose.Today)
	}
}

func TestLastRecordIsProgress(t *testing.T) {
	w := newWorld(t, KindLag)
	w.commit(100, 101)
	w.stop(diagnose.StuckPartition, diagnose.SignStalled)
	w.commit(101, 101)
	w.set("a", diagnose.Quiet, "")
	w.pass(2 * m)
	w.want(diagnose.StuckPartition, false, LineCall, LineResolved)
}

func TestRecoveryNeedsTwoHealthyChecksInARow(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.SlowBatch, diagnose.SignStalled)
	w.set("a", diagnose.Quiet, "")
	w.step(LookAsked{})
	w.want(diagnose.SlowBatch, true, LineCall)
	w.step(LookFailed{Seq: w.s.SeenSeq + 1, Trouble: "no answer"})
	w.s.LookSeq = w.s.SeenSeq
	w.pass(m)
	w.want(diagnose.SlowBatch, true, LineCall)
	w.step(LookAsked{}) // seconds later, it counts as the same check
	w.want(diagnose.SlowBatch, true, LineCall)
	w.pass(m)
	w.want(diagnose.SlowBatch, false, LineCall, LineResolved)
}

func TestGroupThatMayPauseClosesWithoutReadingAgain(t *testing.T) {
	w := newWorld(t, KindLag)
	w.commit(100, 1100)
	w.stop(diagnose.GroupWithoutMembers, diagnose.SignUnread)
	w.traits.Excused = true
	w.set("a", diagnose.Quiet, "", func(d *diagnose.Diagnosis) {
		d.Health[0].Signs = []diagnose.Sign{{Kind: diagnose.SignBetweenRuns, State: diagnose.Healthy, Since: start.Add(-2 * m), UsualPauseSeconds: 300}}
	})
	if w.pass(2 * m); w.s.Stage() != StageOver || !w.s.LeadStanding().Retired {
		t.Errorf("it is %s: %+v", w.s.Stage(), w.s.LeadStanding())
	}
}

func TestStepWorksOnlyWithHealth(t *testing.T) {
	for name, c := range map[string]struct {
		passes, recovers bool
		worked, passed   bool
		after            string
	}{
		"its check passes, and nothing is read": {true, false, false, true, "lag 1,100"},
		"nothing changes":                       {false, false, false, false, "lag 1,100"},
		"its check passes, and the group reads": {true, true, true, false, "lag 0"},
		"the group recovers":                    {false, true, true, false, "lag 0"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, KindLag)
			w.commit(100, 1100)
			w.stop(diagnose.PollInterval, diagnose.SignUnread)
			w.step(StepDone{Step: "restart", Class: diagnose.PollInterval, Wait: 5 * m})
			if w.commit(100, 1200); c.recovers {
				w.commit(1200, 1200)
				w.set("a", diagnose.Quiet, "")
			}
			if c.passes {
				w.passes = []string{"restart"}
			}
			if w.pass(5*m - 10*s); slices.Contains(w.said, LineStep) {
				t.Fatal("an eviction's step was judged before its wait was over")
			}
			w.pass(20 * s)
			if d := w.s.Done[0]; d.Pending() || d.Worked != c.worked || d.Passed != c.passed || d.Before != "lag 1,000" || d.After != c.after {
				t.Errorf("%+v", d)
			}
		})
	}
}

func TestStepIsNotJudgedBlind(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.StuckPartition, diagnose.SignStalled)
	w.step(StepDone{Step: "restart", Class: diagnose.StuckPartition, Wait: m})
	w.set("a", diagnose.Undecided, "", blind)
	w.pass(10 * m)
	w.want(diagnose.StuckPartition, true, LineCall)
	w.set("a", diagnose.StuckPartition, diagnose.SignStalled)
	w.pass(m)
	w.want(diagnose.StuckPartition, true, LineCall, LineStep)
}

func TestStepsBeginAgainWithARelapse(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.StuckPartition, diagnose.SignStalled)
	w.step(StepDone{Step: "keep-a-copy", Class: diagnose.StuckPartition, Wait: h})
	if got := w.s.DoneSteps(); len(got) != 1 {
		t.Fatalf("done: %v", got)
	}
	w.mend(m)
	w.stop(diagnose.StuckPartition, diagnose.SignStalled)
	if w.pass(h); len(w.s.DoneSteps()) > 0 || len(w.s.Done) != 1 || slices.Contains(w.said, LineStep) {
		t.Errorf("done: %v of %v; said %v", w.s.DoneSteps(), w.s.Done, w.said)
	}
}

func TestOnlyARaisedTimeoutIsTheFix(t *testing.T) {
	for timeout, fixed := range map[string]bool{"6000": false, "120000": true} {
		w := newWorld(t, KindLag)
		w.traits.Settings = []Setting{{"group a", diagnose.SettingSessionTimeout, "45000"}}
		w.stop(diagnose.SessionTimeout, "")
		w.traits.Settings = []Setting{{"group a", diagnose.SettingSessionTimeout, timeout}}
		if w.pass(7 * m); slices.Contains(w.said, LineFixed) {
			t.Errorf("%s: fixed before 6 minutes of health", timeout)
		}
		if w.pass(3 * m); slices.Contains(w.said, LineFixed) != fixed {
			t.Errorf("%s: said %v", timeout, w.said)
		}
	}
}

func TestAnAlertsEndIsOverOnlyAfterAnotherCheck(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	a := w.alert("a")
	w.step(delivery(a))
	w.mend(40 * s)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	if w.step(delivery(resolved(a, w.now))); w.s.Stage() != StageOpen || w.s.Occurrence != 2 {
		t.Errorf("it is %s, in occurrence %d", w.s.Stage(), w.s.Occurrence)
	}
}
