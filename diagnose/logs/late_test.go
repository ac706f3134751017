package logs_test

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestLateRejoinIsMeasured(t *testing.T) {
	const (
		began  = "INFO heartbeat errored; group: mail, err: REBALANCE_IN_PROGRESS"
		commit = "WARN unable to commit offsets; group: mail, err: UNKNOWN_MEMBER_ID"
		beat   = "INFO heartbeat errored; group: mail, err: UNKNOWN_MEMBER_ID"
	)
	checkSpellings(t, []spelling{
		{"80 s", stamped(0, began) + stamped(80, commit), diagnose.RebalanceTimeout, "80 s after a rebalance had begun", ""},
		{"310 s", stamped(0, began) + stamped(310, commit), diagnose.RebalanceTimeout, "310 s after a rebalance had begun", ""},
		{"told twice", stamped(0, began) + stamped(200, began) + stamped(310, commit), diagnose.RebalanceTimeout, "at least 110 s after", ""},
		{"a heartbeat after a silence", stamped(0, began) + stamped(80, beat), diagnose.Undecided, "rebalance timeout", ""},
	})
	d, _ := classify(t, stamped(0, began)+stamped(80, commit))
	if c := d.Primary().Citations; len(c) != 2 || !strings.Contains(c[1].Value, "heartbeat rebalancing, 10:00:00") {
		t.Errorf("the rebalance's start isn't cited: %v", c)
	}
}
