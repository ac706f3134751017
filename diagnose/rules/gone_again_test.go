package rules

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A KIP-848 consumer froze, rejoined and froze again. Its last commit is too recent to tell the second loss from a deploy.
func TestAReturnIsNoRecoveryWhileALaterLossStands(t *testing.T) {
	f := classifyRecording(t, "gone-again", func(*diagnose.Evidence) {}).Primary()
	if f.Class != diagnose.SessionTimeout || strings.Contains(f.Summary, "Recovered") || !strings.Contains(f.Summary, "gone again since") {
		t.Errorf("%s: %s", f.Class, f.Summary)
	}
}
