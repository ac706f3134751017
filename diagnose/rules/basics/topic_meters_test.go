package basics

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
)

func TestTopicMetersTellWhoseErrorItIs(t *testing.T) {
	read := diagnose.Reading{Status: diagnose.StatusOK}
	for name, c := range map[string]struct {
		writes    diagnose.TopicWrites
		code      string
		perMinute float64
		other     bool
	}{
		"its own size":             {diagnose.TopicWrites{MetersReading: read, Rejected: true, Oversized: true}, "MESSAGE_TOO_LARGE", 9, false},
		"its own timestamps":       {diagnose.TopicWrites{MetersReading: read, Rejected: true, Failed: true}, "INVALID_TIMESTAMP", 9, false},
		"a neighbour's size":       {diagnose.TopicWrites{MetersReading: read, Rejected: true, Failed: true}, "MESSAGE_TOO_LARGE", 9, true},
		"nothing is rejected":      {diagnose.TopicWrites{MetersReading: read}, "INVALID_RECORD", 9, true},
		"over before the meters":   {diagnose.TopicWrites{MetersReading: read}, "MESSAGE_TOO_LARGE", 0, false},
		"no meter counts it":       {diagnose.TopicWrites{MetersReading: read}, "INVALID_PRODUCER_EPOCH", 9, false},
		"a recording without kind": {diagnose.TopicWrites{MetersReading: read, Rejected: true}, "MESSAGE_TOO_LARGE", 9, false},
		"no meters":                {diagnose.TopicWrites{}, "MESSAGE_TOO_LARGE", 9, false},
	} {
		var e diagnose.Evidence
		e.Basics.Activity.Writes = c.writes
		x := health.RequestFailure{Sign: diagnose.Sign{Request: "Produce", Error: c.code, PerMinute: c.perMinute}}
		if got := isOtherTopicsError(&facts.Facts{Evidence: &e}, x); got != c.other {
			t.Errorf("%s: another topic's error is %v, want %v", name, got, c.other)
		}
	}
}
