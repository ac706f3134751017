package lost

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func judgeRecording(t *testing.T, name string) Verdict {
	t.Helper()

	evidence := evidencetest.ReadPacked(t, "../testdata/"+name+".json.gz").Sorted()
	f := facts.New(&evidence, diagnose.DefaultLimits())

	verdict, found := Judge(f, f.GroupsAsked()[0])
	if !found {
		t.Fatalf("%s: nobody went", name)
	}

	return verdict
}

func TestWhatMisledTheClues(t *testing.T) {
	for _, c := range []struct {
		recording string
		want      diagnose.Class
	}{
		{"unreadable-record", diagnose.PollInterval},           // it polled for long without a commit
		{"labelled/slow-start.1", diagnose.PollInterval},       // its poll limit equals its session
		{"labelled/drain-buffer.1", diagnose.RebalanceTimeout}, // Sarama drains its records
		{"labelled/waits-its-turn.1", diagnose.Undecided},      // a new member on the same address proves no kill
	} {
		if got := judgeRecording(t, c.recording).Class(); got != c.want {
			t.Errorf("%s: %s, want %s", c.recording, got, c.want)
		}
	}
}

func TestEvictionsOnOneRecordLeaveTheSameOffset(t *testing.T) {
	if !judgeRecording(t, "unreadable-record").Lead.SameOffset {
		t.Error("the offset moved")
	}
	if judgeRecording(t, "freezes").Lead.SameOffset {
		t.Error("a frozen consumer's records stopped nobody else")
	}
}

func TestTheNewestTroubleLeads(t *testing.T) {
	if got := judgeRecording(t, "freeze-after-poll-timeout").Class(); got != diagnose.SessionTimeout {
		t.Errorf("%s leads", got)
	}
}

func TestADeployThatCannotBeSeenWakesNobody(t *testing.T) {
	verdict := judgeRecording(t, "labelled/reviews.1")
	if verdict.Class() != diagnose.Undecided || verdict.Urgency() != diagnose.CanWait {
		t.Errorf("%s, %s", verdict.Class(), verdict.Urgency())
	}
}
