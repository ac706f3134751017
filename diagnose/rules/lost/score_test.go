//go:build long

package lost_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/truthtest"
)

// baseline is the score to keep. A recording that is added raises one of its figures.
var baseline = truthtest.Tally{truthtest.Right: 1394, truthtest.Undecided: 229, truthtest.Wrong: 26, truthtest.FalselyGreen: 6}

// With -v, this prints the score of each set and lists the misses, except for the held-out ones.
func TestScoreOnRecordings(t *testing.T) {
	total := truthtest.Tally{}
	bySet := map[truthtest.Set]truthtest.Tally{}

	for _, c := range truthtest.List(t) {
		lead := rules.Classify(c.Read(t), diagnose.DefaultLimits()).Primary()
		grade := c.Truth.Grade(lead)

		if bySet[c.Set] == nil {
			bySet[c.Set] = truthtest.Tally{}
		}
		bySet[c.Set][grade]++
		total[grade]++

		if grade != truthtest.Right && c.Set != truthtest.HeldOut {
			t.Logf("%s: %s/%s is %s, and got %s (%s)", grade, c.Set, c.Name, c.Truth, lead.Class, lead.Urgency)
		}
	}

	t.Log("right/undecided/wrong/green")
	for _, set := range slices.Sorted(maps.Keys(bySet)) {
		t.Logf("%s: %v", set, bySet[set])
	}
	t.Logf("in all: %v, against a baseline of %v", total, baseline)

	if 100*total[truthtest.Right] < 99*baseline[truthtest.Right] {
		t.Errorf("%d answers are right, want at least 99 %% of %d", total[truthtest.Right], baseline[truthtest.Right])
	}
	for _, grade := range []truthtest.Grade{truthtest.Wrong, truthtest.FalselyGreen} {
		if total[grade] > baseline[grade] {
			t.Errorf("%d answers are %s, want at most %d", total[grade], grade, baseline[grade])
		}
	}
}
