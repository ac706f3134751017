package main

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestExitCodeZeroNeedsHealth(t *testing.T) {
	for _, c := range []struct {
		state          diagnose.HealthState
		urgency        diagnose.Urgency
		unjudged, want int
	}{
		{diagnose.Healthy, diagnose.NothingToDo, 0, exitQuiet},
		{diagnose.Recovering, diagnose.NothingToDo, 0, exitQuiet},
		{diagnose.HealthUnknown, diagnose.UrgencyUnknown, 0, exitUndecided},
		{diagnose.Healthy, diagnose.UrgencyUnknown, 3, exitUndecided},
	} {
		d := diagnose.Diagnosis{
			Findings: []diagnose.Finding{{Class: diagnose.Quiet, Urgency: c.urgency}},
			Health:   []diagnose.Health{{State: c.state}}, Survey: diagnose.Survey{Unjudged: c.unjudged},
		}
		if got := exitCode(d); got != c.want {
			t.Errorf("%+v: exit code %d", c, got)
		}
	}
}
