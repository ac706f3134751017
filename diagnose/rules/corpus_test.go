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

// undecidedCases have a right answer that their evidence doesn't show. The score counts them as missed.
var undecidedCases = map[string]string{
	"poll-interval/busy-no-offsets": "it has only the group's total lag, once a minute, which a freeze raises alike",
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
			if why, isUndecided := undecidedCases[c.Name]; isUndecided {
				if p.Class != diagnose.Undecided || p.Alternatives[0].Class != c.Primary {
					t.Errorf("%s, but the answer is %s with %v", why, p.Class, p.Alternatives)
				}
				return
			}
			if p.Class != c.Primary {
				t.Errorf("primary is %s (%s), want %s: %s", p.Class, p.Confidence, c.Primary, p.Summary)
			}
			if len(c.Confidence) > 0 && !slices.Contains(c.Confidence, p.Confidence) {
				t.Errorf("confidence is %s, want one of %v (missing %v)", p.Confidence, c.Confidence, p.Missing)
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
