package rules

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func TestADropAtThePollDeadlineIsAPollTimeout(t *testing.T) {
	for _, tc := range []struct {
		recording, truth string
		headline         string
		batches          diagnose.Batches
	}{
		{"streams", "Streams 4.1 sends no LeaveGroup", "probably exceeded max.poll.interval.ms (300 s)", diagnose.BatchesSmall},
		{"streams-slow-record", "Streams commits every 30 s, under a session of 20 s", "max.poll.interval.ms (57 s)", ""},
		{"commits-in-batch", "Java commits each record under KIP-848", "probably exceeded max.poll.interval.ms (300 s)", diagnose.BatchesFull},
		{"empty-sink-no-offsets", "all tasks left, and no record was read", "probably exceeded max.poll.interval.ms", diagnose.BatchesFull},
		{"hung-task", "other groups raise the coordinator's counters", "probably exceeded max.poll.interval.ms (300 s)", diagnose.BatchesSmall},
		{"long-record-with-log", "aiokafka commits by hand, and doesn't log its limit", "exceeded max.poll.interval.ms", diagnose.BatchesSmall},
	} {
		t.Run(tc.recording, func(t *testing.T) {
			lead := classifyRecording(t, tc.recording, asRecorded).Primary()

			if lead.Class != diagnose.PollInterval || !strings.Contains(lead.Headline, tc.headline) {
				t.Errorf("%s, but %s leads: %s", tc.truth, lead.Class, lead.Headline)
			}
			if batches := lead.Dropout().Batches; tc.batches != "" && batches != tc.batches {
				t.Errorf("batches are %q, want %q", batches, tc.batches)
			}
		})
	}
}

// Two consumers left at their poll limit. They work on, and the empty group accepts their commits.
func TestEvictedConsumersThatStillCommitAreNoJob(t *testing.T) {
	for _, finding := range classifyRecording(t, "commits-in-batch", asRecorded).Findings {
		if words := finding.Headline + " " + finding.Summary; strings.Contains(strings.ToLower(words), "job") {
			t.Error(words)
		}
	}
}

// restartOnSlowRecord plays one librdkafka consumer whose timers are both 30 s. One record takes it 53 s, so it leaves.
// Its late commit then ends the process, which restarts on that record.
func restartOnSlowRecord(evictions int, commitsFirst bool) synthetic.Tale {
	const (
		limit   = 30 * time.Second
		period  = 57 * time.Second
		awayFor = 26500 * time.Millisecond
	)

	life := func(n int) synthetic.Who {
		return synthetic.Who{Id: fmt.Sprintf("rdkafka-%d", n), Client: "rdkafka", Host: "/10.2.7.31"}
	}

	tale := synthetic.Tale{
		Turns:  []synthetic.Turn{synthetic.Settled(life(0))},
		Silent: map[string][]synthetic.Span2{},
		Events: map[diagnose.Signal][]synthetic.Event{},
		Stable: 11,
	}

	for n := range evictions {
		left := synthetic.Ago(time.Duration(evictions-n)*period - 10*time.Second)
		back := left.Add(awayFor)
		stopped := left.Add(-limit)

		if n > 0 && commitsFirst {
			stopped = stopped.Add(5 * time.Second)
			left = left.Add(5 * time.Second)
		}

		tale.Silent[life(n).Id] = []synthetic.Span2{{From: stopped.Add(-time.Second), To: synthetic.T0}}
		tale.Silent[life(n+1).Id] = []synthetic.Span2{{From: back, To: synthetic.T0}}
		tale.Turns = append(tale.Turns,
			synthetic.Turn{Start: left, At: left},
			synthetic.Turn{Start: back.Add(-3 * time.Second), At: back, Members: []synthetic.Who{life(n + 1)}})

		addEvent(&tale, diagnose.SignalLeaveRequests, left)
		addEvent(&tale, diagnose.SignalOffsetCommit25, back.Add(-4*time.Second))
	}

	tale.Change = func(e *diagnose.Evidence) {
		for _, record := range e.Groups[0].History.Records {
			for i := range record.Members {
				record.Members[i].SessionTimeoutMS = int32(limit.Milliseconds())
				record.Members[i].RebalanceTimeoutMS = int32(limit.Milliseconds())
			}
		}
	}

	return tale
}

func addEvent(tale *synthetic.Tale, signal diagnose.Signal, at time.Time) {
	tale.Events[signal] = append(tale.Events[signal], synthetic.Event{At: at, N: 1})
}

func TestALeaveAtTwoEqualTimersIsAPollTimeout(t *testing.T) {
	for _, tc := range []struct {
		name            string
		evictions       int
		commitsFirst    bool
		neighboursLeave bool
	}{
		{name: "the first eviction", evictions: 1},
		{name: "a loop", evictions: 3},
		{name: "a second eviction beside neighbours", evictions: 2, neighboursLeave: true},
		{name: "a loop beside neighbours", evictions: 4, neighboursLeave: true},
		{name: "each new process commits first", evictions: 3, commitsFirst: true, neighboursLeave: true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			tale := restartOnSlowRecord(tc.evictions, tc.commitsFirst)
			if tc.neighboursLeave {
				for minutes := 9; minutes > 5; minutes-- {
					addEvent(&tale, diagnose.SignalLeaveRequests, synthetic.Ago(time.Duration(minutes)*time.Minute))
				}
			}

			lead := Classify(tale.Evidence(), diagnose.DefaultLimits()).Primary()
			if lead.Class != diagnose.PollInterval || !strings.Contains(lead.Headline, "max.poll.interval.ms") {
				t.Errorf("%s leads: %s", lead.Class, lead.Headline)
			}
		})
	}
}
