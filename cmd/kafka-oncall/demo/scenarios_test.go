package demo

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

func TestEachScenarioHasItsRecording(t *testing.T) {
	for _, p := range Scenarios() {
		r, err := LoadRecording(p.Name)
		if err != nil {
			t.Fatal(err)
		}
		if got := rules.Classify(r.Snapshots[0], diagnose.DefaultLimits()).Primary().Class; got != p.expect {
			t.Errorf("%s is judged %s", p.Name, got)
		}
	}
}

// A recording that is moved to the present must not deny the evictions that the card has just counted.
func TestThrashingEndsAfterItsRepair(t *testing.T) {
	p, err := FindScenario("cache-thrash")
	if err != nil {
		t.Fatal(err)
	}
	r, err := LoadRecording(p.Name)
	if err != nil {
		t.Fatal(err)
	}
	fixed := r.Fixed[0]
	up, ok := rules.Classify(fixed, diagnose.DefaultLimits()).Primary().Fact("up_seconds")
	if !ok || up.Number > p.repairTakes.Seconds() {
		t.Errorf("the repaired broker has been up for %.0f s, but only %s pass after Done", up.Number, p.repairTakes)
	}
}

func TestEachScenarioAnswersAboutANamedError(t *testing.T) {
	for _, scenario := range Scenarios() {
		recording, err := LoadRecording(scenario.Name)
		if err != nil {
			t.Fatal(err)
		}
		player := NewPlayer(recording, time.Now)

		for _, name := range []diagnose.ErrorName{diagnose.FetchSessionIDNotFound, diagnose.UnknownMemberID} {
			evidence, err := player.Collect(t.Context(), diagnose.Request{Target: diagnose.Target{Cluster: Cluster}, ErrorName: name})
			if err != nil {
				t.Fatal(err)
			}

			diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())
			lead := diagnosis.Primary()
			said := lead.Headline
			if scenario.expect.Trigger() == "" { // only an eviction must never come before the answer
				said += diagnosis.ErrorNote
			}

			if !name.CanComeFrom(lead.Class) && !strings.Contains(said, string(name)) {
				t.Errorf("%s, asked about %s: %s", scenario.Name, name, said)
			}
		}
	}
}
