package groups

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// Log text that cannot be meant is refused, and says where.
func TestLogTextIsValidated(t *testing.T) {
	good := evidencetest.CaseNamed(t, "poll-interval/first-batch")
	for name, f := range map[string]diagnose.LogFinding{
		"no kind":  {Count: 1},
		"no count": {Kind: diagnose.LogJoined},
	} {
		e := good
		e.LogText = diagnose.LogText{Findings: []diagnose.LogFinding{f}}
		if err := e.Validate(); err == nil || !strings.Contains(err.Error(), "logs.findings[0]") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
