package rules

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// classifyAfter diagnoses a recording as if an earlier check had put all of its losses down to a class.
func classifyAfter(t *testing.T, recording string, class diagnose.Class, isConfirmed bool) diagnose.Finding {
	t.Helper()

	evidence := evidencetest.ReadPacked(t, "testdata/"+recording+".json.gz")
	verdict := eviction.Describe(Classify(evidence, diagnose.DefaultLimits()).Primary())
	verdict.Class, verdict.Confirmed = class, isConfirmed

	past := diagnose.EarlierGroup{ID: evidence.Target.Group, Losses: []diagnose.EarlierLoss{verdict}}
	evidence.Earlier = &diagnose.Earlier{Groups: []diagnose.EarlierGroup{past}}

	return Classify(evidence, diagnose.DefaultLimits()).Primary()
}

func TestALoopKeepsItsCauseWhileThatStillFits(t *testing.T) {
	for name, c := range map[string]struct {
		recording   string
		earlier     diagnose.Class
		isConfirmed bool
		want        diagnose.Class
		isHedged    bool
	}{
		"confirmed":                 {"long-message", diagnose.PollInterval, true, diagnose.PollInterval, false},
		"only likely":               {"long-message", diagnose.PollInterval, false, diagnose.PollInterval, true},
		"another cause is decided":  {"long-message", diagnose.SessionTimeout, true, diagnose.PollInterval, true},
		"undecided now":             {"evicted-again", diagnose.PollInterval, true, diagnose.PollInterval, false},
		"undecided, and was likely": {"evicted-again", diagnose.PollInterval, false, diagnose.PollInterval, true},
	} {
		got := classifyAfter(t, c.recording, c.earlier, c.isConfirmed)
		if got.Class != c.want || strings.Contains(got.Headline, "probably") != c.isHedged {
			t.Errorf("%s: got %s: %s", name, got.Class, got.Headline)
		}
	}
}

// The limit was raised after an eviction, and set back 11 minutes later.
func TestAnEvictionAfterARollbackBeginsAnew(t *testing.T) {
	diagnosis := Classify(evidencetest.ReadPacked(t, "testdata/limit-rolled-back.json.gz"), diagnose.DefaultLimits())

	loss := eviction.Describe(diagnosis.Primary())
	if loss.Class != diagnose.PollInterval || !loss.First.Equal(loss.Last) {
		t.Errorf("got %+v, want a single poll timeout", loss)
	}
}
