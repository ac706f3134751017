//go:build long

package main

import (
	"fmt"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/score"
)

// falselyQuiet is filled as the corpus is scored.
var falselyQuiet []string

// A gap is never taken for health: whatever is taken away from evidence that
// names what is wrong, the answer is not that nothing is.
func TestDegradationIsNeverHealth(t *testing.T) {
	wholeScore(t)
	for _, gap := range falselyQuiet {
		t.Error(gap)
	}
}

// findQuietGaps lists the degradations that turn a case's fault into quiet. known has
// the diagnoses that the scorer made already; it makes none for partial telemetry.
func findQuietGaps(c score.Case, known map[string]diagnose.Diagnosis) []string {
	// Where the truth is a doubt, the case lies at a threshold on purpose.
	if truth := c.True(); c.Set == score.HeldOut || truth == diagnose.Quiet || truth == diagnose.Undecided {
		return nil
	}
	var out []string
	for _, row := range score.Degradations() {
		d, ok := known[row.Name]
		if !ok {
			d = rules.Classify(row.Apply(c.Evidence), diagnose.DefaultLimits())
		}
		if p := d.Primary(); p.Class == diagnose.Quiet {
			out = append(out, fmt.Sprintf("%s, %s: %s", c.Name, row.Name, p.Summary))
		}
	}
	return out
}
