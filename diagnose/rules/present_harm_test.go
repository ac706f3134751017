package rules

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A broker restarted. Four minutes later a group was reset to earliest, and started with one consumer fewer.
func TestARewindLeadsAfterACoordinatorsRestart(t *testing.T) {
	findings := classifyRecording(t, "rewind-hidden", asRecorded).Findings

	if len(findings) != 2 || findings[0].Class != diagnose.OffsetRewound || findings[1].Class != diagnose.CoordinatorTrouble {
		t.Errorf("%s leads %d findings, want the rewind and then the coordinator", findings[0].Class, len(findings))
	}
}
