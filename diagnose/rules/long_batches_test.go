package rules

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// letTimePass moves the evidence of a single group on, as if nothing was written or committed meanwhile.
func letTimePass(e *diagnose.Evidence, wait time.Duration) {
	e.At = e.At.Add(wait)

	group := &e.Groups[0]
	group.Snapshots[len(group.Snapshots)-1].Until = e.At
	group.Lag[len(group.Lag)-1].At = e.At
}

// Four consumers work through a burst, one partition after another. The last commit came 46 s ago, the first 71 s ago.
func TestTheNextPartitionsTurnBeginsWhenTheLastIsWorkedOff(t *testing.T) {
	for _, finding := range classifyRecording(t, "first-long-batch", asRecorded).Findings {
		if finding.Class == diagnose.StuckPartition || finding.Urgency.Exceeds(diagnose.UrgencyUnknown) {
			t.Errorf("%s: %s", finding.Urgency, finding.Headline)
		}
	}

	later := classifyRecording(t, "first-long-batch", func(e *diagnose.Evidence) { letTimePass(e, time.Minute) })
	if finding := later.Primary(); finding.Urgency != diagnose.ActNow {
		t.Errorf("2 minutes into its turn, a partition that stands is %s: %s", finding.Urgency, finding.Headline)
	}
}

// The consumer's last commit was about 3½ minutes ago.
func TestAChosenPollLimitSaysHowLongABatchMayTake(t *testing.T) {
	for name, c := range map[string]struct {
		limit, wait time.Duration
		want        diagnose.Urgency
	}{
		"the default limit":        {5 * time.Minute, time.Minute, diagnose.ActNow},
		"well within the limit":    {15 * time.Minute, time.Minute, diagnose.UrgencyUnknown},
		"beyond half of the limit": {15 * time.Minute, 6 * time.Minute, diagnose.Today},
		"beyond the limit":         {15 * time.Minute, 13 * time.Minute, diagnose.ActNow},
		"a timer that is off":      {time.Hour, time.Minute, diagnose.ActNow},
	} {
		diagnosis := classifyRecording(t, "kip848-hung", func(e *diagnose.Evidence) {
			setPollLimit(c.limit)(e)
			letTimePass(e, c.wait)
		})
		if finding := diagnosis.Primary(); finding.Urgency != c.want {
			t.Errorf("%s: %s, want %s: %s", name, finding.Urgency, c.want, finding.Headline)
		}
	}
}

func TestAPollLimitExcusesNoPartitionOfAConsumerThatPolls(t *testing.T) {
	evidence := evidencetest.Clone(evidencetest.CaseNamed(t, "stuck-partition/live-poison"))
	setPollLimit(15 * time.Minute)(&evidence)

	findings := Classify(evidence, diagnose.DefaultLimits()).Findings
	isStuck := func(f diagnose.Finding) bool {
		return f.Class == diagnose.StuckPartition && f.Urgency == diagnose.ActNow
	}
	if !slices.ContainsFunc(findings, isStuck) {
		t.Errorf("%s: %s", findings[0].Urgency, findings[0].Headline)
	}
}

// The only consumer took 47 s a record. Its timer committed the batch before 2 s after its last poll.
func TestATimersCommitDatesTheLastPoll(t *testing.T) {
	if finding := classifyRecording(t, "timer-commit-after-last-poll", asRecorded).Primary(); finding.Class != diagnose.PollInterval {
		t.Errorf("%s: %s", finding.Class, finding.Headline)
	}
}
