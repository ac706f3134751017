package rules

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// A case that says what must come out is read by every test here and has a golden:
// it was seen while rules were written, and cannot be held out.
func TestWhatWasSeenIsNotHeldOut(t *testing.T) {
	sample.SkipLong(t)
	dirs, err := filepath.Glob(evidencetest.Path("corpus", "*", "*", "case.json"))
	if err != nil || len(dirs) == 0 {
		t.Fatalf("%d cases: %v", len(dirs), err)
	}
	for _, p := range dirs {
		c := evidencetest.LoadMeta(t, filepath.Dir(p))
		if c.Set != "held-out" {
			continue
		}
		if c.Primary != "" || hasFullGolden(c) {
			t.Errorf("%s is held out and says what must come out, or has a golden", c.Name)
		}
	}
}

// missedCases get another answer than the one that they ask for. That answer is never confirmed.
var missedCases = map[string]struct {
	answer diagnose.Class
	why    string
}{
	"poll-interval/busy-no-offsets":              {diagnose.Undecided, "it has only the group's total lag, once a minute, which a freeze raises alike"},
	"rebalance-timeout/records-and-beats":        {diagnose.Undecided, "no snapshot shows when the rebalance began"},
	"rebalance-timeout/near-records-late-beats":  {diagnose.Undecided, "no snapshot shows when the rebalance began"},
	"removed-by-admin/no-offsets":                {diagnose.Undecided, "nothing shows that the members worked until they went"},
	"session-timeout/kip848-4.4.0":               {diagnose.Undecided, "neither its commits nor its timers were read"},
	"session-timeout/kip848-poll-breach-4.4.0":   {diagnose.Undecided, "neither its commits nor its timers were read"},
	"poll-interval/near-299s":                    {diagnose.PollInterval, "a timer may commit a second after the last poll"},
	"process-replaced/streams-deploy-slow-start": {diagnose.ProcessGone, "the last process had no successor when its session ended"},
	"rebalance-timeout/near-leave":               {diagnose.RebalanceTimeout, "a consumer whose callback blocks leaves at its poll limit too"},
	"rebalance-timeout/near-counters-missing":    {diagnose.RebalanceTimeout, "that is what happened, though it may have left at its poll limit"},
	"session-timeout/near-rare-commits":          {diagnose.RollingDeploy, "that is what happened, though nothing shows its LeaveGroup"},
	"sick-leader/near-records-carol":             {diagnose.SickLeader, "a member that joins skips a generation, as a missing assignment does"},
	"sick-leader/near-slow-assignor":             {diagnose.SickLeader, "the group had waited for an assignment just before"},
}

// TestCorpus judges every case: the truth and the near misses.
func TestCorpus(t *testing.T) {
	sample.SkipLong(t)
	for _, c := range evidencetest.WholeCorpus(t) {
		if c.Primary == "" {
			continue // only scored
		}
		t.Run(c.Name, func(t *testing.T) {
			d := Classify(c.Ev, diagnose.DefaultLimits())
			p := d.Primary()
			if missed, isMissed := missedCases[c.Name]; isMissed {
				if p.Class != missed.answer || p.Confidence == diagnose.Confirmed {
					t.Errorf("%s, but the answer is %s (%s)", missed.why, p.Class, p.Confidence)
				}
				return
			}
			if p.Class != c.Primary {
				t.Errorf("primary is %s (%s), want %s: %s", p.Class, p.Confidence, c.Primary, p.Summary)
			}
			if len(c.Confidence) > 0 && !slices.Contains(c.Confidence, p.Confidence) {
				t.Errorf("confidence is %s, want one of %v (missing %v, open %v)", p.Confidence, c.Confidence, p.Missing, p.Alternatives)
			}
			for _, f := range d.Findings {
				if slices.Contains(c.Not, f.Class) || c.Near && f.Class == c.Class {
					t.Errorf("%s must not be found: %s", f.Class, f.Summary)
				}
			}
		})
	}
}

// The card may keep any finding of a diagnosis as its cause, so each has to be true by itself.
func TestNobodyTakesOverDuringARebalance(t *testing.T) {
	rebalancing := 0
	for _, c := range evidencetest.Corpus(t) {
		if len(c.Ev.Groups) != 1 {
			continue
		}
		if state, _ := diagnose.LatestState(&c.Ev.Groups[0]); state.State != "PreparingRebalance" {
			continue
		}
		rebalancing++
		for _, f := range Classify(c.Ev, diagnose.DefaultLimits()).Findings {
			if strings.Contains(f.Summary, "; the others took over") {
				t.Errorf("%s: %s", c.Name, f.Summary)
			}
		}
	}
	if rebalancing == 0 {
		t.Error("no case is in a rebalance")
	}
}
