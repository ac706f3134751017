package rules

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// The alert on a coordinator's errors joins an eviction's card by this, and may come after its diagnosis.
func TestAnEvictionNamesItsCoordinatorWithoutItsMetrics(t *testing.T) {
	e := evidencetest.Clone(evidencetest.CaseNamed(t, "session-timeout/live-4.4.0"))
	for i := range e.Brokers {
		e.Brokers[i].Signals = nil
	}
	if f := Classify(e, diagnose.DefaultLimits()).Primary(); f.Coordinator != "broker 1" {
		t.Errorf("%s has the coordinator %q", f.Class, f.Coordinator)
	}
}
