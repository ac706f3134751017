package rules

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

func TestWhatExplainsAGroupsAlertThatNamesTheError(t *testing.T) {
	e := fireAlert(diagnose.Evidence{Target: diagnose.Target{Group: "feed"}}, "ErrorLogLines", "log_lines_total > 0")
	e.Trigger.ErrorName = diagnose.FetchSessionIDNotFound
	f := facts.New(&e, diagnose.DefaultLimits())

	for _, c := range []struct {
		finding diagnose.Finding
		want    bool
	}{
		{diagnose.Finding{Class: diagnose.CacheThrash, Subject: "broker 3", Aside: true}, true},
		{diagnose.Finding{Class: diagnose.RestartBurst, Subject: "broker 3"}, true},
		{diagnose.Finding{Class: diagnose.ISRFlapping, Subject: "broker 3"}, false},
		{diagnose.Finding{Class: diagnose.SlowBatch, Subject: "group feed", Urgency: diagnose.ActNow}, true},
		{diagnose.Finding{Class: diagnose.SessionTimeout, Subject: "group feed", Urgency: diagnose.Today}, false},
	} {
		if got := explainsAlert(f, f.AlertMeasure(), c.finding); got != c.want {
			t.Errorf("%s of %s explains it: %v, want %v", c.finding.Class, c.finding.Subject, got, c.want)
		}
	}
}
