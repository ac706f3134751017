package rules

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func TestEvictionsOfOneRollAreNothingToDo(t *testing.T) {
	full := synthetic.Small(synthetic.Alike([]synthetic.Event{
		{At: synthetic.Ago(270 * time.Second), N: 4},
		{At: synthetic.Ago(90 * time.Second), N: 4},
	}))
	full.Consumers = 60
	full.Bytes = synthetic.Stable(3).Bytes // nobody is refused a session

	first := synthetic.Burstless(1, synthetic.Ago(5*time.Minute))
	second := synthetic.Burstless(2, synthetic.Ago(2*time.Minute))

	findings := askAbout(nil, first, second, full).Findings
	i := slices.IndexFunc(findings, func(f diagnose.Finding) bool { return f.Class == diagnose.FollowerChurn })
	if i < 0 {
		t.Fatalf("nothing blames the followers: %v", findings)
	}

	found := findings[i]
	if _, isRoll := found.Fact("rolling_restart"); !isRoll || found.Urgency != diagnose.NothingToDo {
		t.Errorf("got %s (%s): %s", found.Class, found.Urgency, found.Headline)
	}
}
