package playbooks

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

func TestOldOffsetsOfAMovedServiceOnlyNeedACleanUp(t *testing.T) {
	evidence := readEvidenceFile(t, "../diagnose/testdata/corpus/unowned-partition/shared-id-scaled/evidence.json.gz")
	before := rules.Classify(evidence, diagnose.DefaultLimits()).Primary()
	if before.Urgency != diagnose.ActNow {
		t.Fatalf("without a new group, it is %s: %s", before.Urgency, before.Headline)
	}

	topics := evidence.Groups[0].Progress.Topics
	for i := range topics {
		if topics[i].Topic == before.Scope.Partitions[0].Topic {
			topics[i].MovedTo = "its-own"
		}
	}

	after := rules.Classify(evidence, diagnose.DefaultLimits())
	if finding := after.Primary(); finding.Urgency != diagnose.CanWait {
		t.Errorf("with a new group, it is %s: %s", finding.Urgency, finding.Headline)
	}

	want := []string{"save-its-offsets", "ask-who-needs-the-topic"}
	if got := collectIDs(defaultSet(t).Steps(after)); !slices.Equal(got, want) {
		t.Errorf("steps: %v, want %v", got, want)
	}
}
