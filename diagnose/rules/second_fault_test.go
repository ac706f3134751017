package rules

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func TestAnEarlierLossDoesNotStandForALaterFault(t *testing.T) {
	for _, tc := range []struct{ name, member, says string }{
		{"slow-batch/second-hang", "payments-2", "has stopped committing"},
		{"poll-interval/two-hangs-are-no-loop", "payments-2", "lost a consumer"},
		{"session-timeout/second-of-two-killed", "billing-2", "lost a consumer"},
		{"session-timeout/killed-after-a-pause", "rdkafka", "lost 2 consumers"},
	} {
		d := Classify(evidencetest.CaseNamed(t, tc.name), diagnose.DefaultLimits())
		f := d.Primary()
		if !strings.Contains(f.Headline, tc.says) || f.Scope.Members[0].Name != tc.member {
			t.Errorf("%s: %q about %+v, want %q about %s", tc.name, f.Headline, f.Scope.Members, tc.says, tc.member)
		}
		if period := f.Dropout().Period; period > 0 {
			t.Errorf("%s: a loop of %s", tc.name, period)
		}
		for _, other := range d.Findings[1:] {
			if other.Family == diagnose.FamilyEvictionTrigger && other.Urgency == diagnose.ActNow {
				t.Errorf("%s: the earlier loss is Act now: %s", tc.name, other.Headline)
			}
		}
	}
}

// The consumers of the recording were out 323 s after their last commit.
func TestAHungConsumerThatIsReplacedExceededOnlyALimitThatFits(t *testing.T) {
	for limit, want := range map[int32]diagnose.Class{
		120: diagnose.ProcessReplaced, 300: diagnose.ProcessReplaced, 320: diagnose.PollInterval, 340: diagnose.ProcessReplaced, 900: diagnose.ProcessReplaced,
	} {
		e := evidencetest.Clone(evidencetest.CaseNamed(t, "process-replaced/killed-while-hung"))
		for _, g := range e.Groups {
			for _, r := range g.History.Records {
				for i := range r.Members {
					r.Members[i].RebalanceTimeoutMS = limit * 1000
				}
			}
		}
		if got := Classify(e, diagnose.DefaultLimits()).Primary(); got.Class != want {
			t.Errorf("with a limit of %d s: %s (%s), want %s", limit, got.Class, got.Headline, want)
		}
	}
}
