package rules

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A partition gets a record every 30 s, so samples date the consumer's stop only to within a session.
func TestASessionTimeoutIsNamedOnRareRecords(t *testing.T) {
	for _, name := range []string{"sampled-freeze-rare-records", "sampled-cut-rare-records"} {
		lead := classifyRecording(t, name, asRecorded).Primary()

		if lead.Class != diagnose.SessionTimeout || !mayBe(lead, diagnose.PollInterval) {
			t.Errorf("%s: %s, beside %v", name, lead.Headline, lead.Alternatives)
		}
	}
}

// One pod is killed four times. Twice it is back before its old session has run out, and no record waits at any drop.
func TestCrashesOnRareRecordsAreALoop(t *testing.T) {
	lead := classifyRecording(t, "sampled-crashes-rare-records", asRecorded).Primary()

	if lead.Urgency != diagnose.Today || !strings.Contains(lead.Headline, "keeps losing") {
		t.Errorf("%s: %s", lead.Urgency, lead.Headline)
	}
}

// In these simulated groups, idle consumers are stopped together, and one's last commit lies a poll limit back.
func TestIdleConsumersThatAreStoppedTogetherHadNoPollTimeout(t *testing.T) {
	for _, name := range []string{"idle-group-stopped", "idle-group-replaced"} {
		for _, finding := range classifyRecording(t, name, asRecorded).Findings {
			if finding.Class == diagnose.PollInterval {
				t.Errorf("%s: %s", name, finding.Headline)
			}
		}
	}
}

// A simulated consumer has nothing to read for 9 minutes, and is killed. Records come 22 s before its session runs out.
func TestIdleTimeBeforeTheLastRecordsIsNoStall(t *testing.T) {
	lead := classifyRecording(t, "idle-until-just-before", asRecorded).Primary()

	if lead.Class != diagnose.GroupWithoutMembers {
		t.Errorf("%s: %s", lead.Class, lead.Headline)
	}
}
