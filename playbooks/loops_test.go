package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestThePollTimeoutsFirstStepFitsTheEvidence(t *testing.T) {
	set, err := Default()
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		name, step, says string
		urgency          diagnose.Urgency
	}{
		{"loop-1-first-eviction", "cap-the-batch", "The same batch of puralute-0 gets redelivered", diagnose.ActNow},
		{"loop-3-rebalance-waits", "cap-the-batch", "The same batch gets redelivered", diagnose.ActNow},
		{"loop-5-third-round", "cap-the-batch", "evictions since", diagnose.ActNow},
		{"loop-6-restarted", "see-whether-it-helped", "are back", diagnose.Today},
		{"loop-7-catching-up", "let-it-catch-up", "evictions since", diagnose.Today},
		{"live-auto-commit", "find-the-blocked-call", "no backlog", diagnose.Today},
	} {
		d := diagnosisOf(t, "poll-interval/"+tc.name)
		step, ok := set.Next(d, nil)
		if p := d.Primary(); !ok || step.ID != tc.step || p.Urgency != tc.urgency || !strings.Contains(p.Summary+p.Repeats, tc.says) {
			t.Errorf("%s: %s, %s Next: %+v", tc.name, p.Urgency, p.Summary, step)
		}
	}
}
