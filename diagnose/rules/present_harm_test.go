package rules

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A broker restarted. Four minutes later a group was reset to earliest, and started with one consumer fewer.
func TestARewindLeadsAfterACoordinatorsRestart(t *testing.T) {
	findings := classifyRecording(t, "rewind-hidden", asRecorded).Findings

	if len(findings) != 2 || findings[0].Class != diagnose.OffsetRewound || findings[1].Class != diagnose.CoordinatorTrouble {
		t.Errorf("%s leads %d findings, want the rewind and then the coordinator", findings[0].Class, len(findings))
	}
}

// Consumers crashed on a record every few seconds, until it was skipped. The last one left 117 s before the check.
func TestShortLivedMembersAreOverAfterACalm(t *testing.T) {
	if lead := classifyRecording(t, "cured-roll-back", asRecorded).Primary(); lead.Urgency != diagnose.NothingToDo {
		t.Errorf("%s is %s: %s", lead.Class, lead.Urgency, lead.Headline)
	}
}

// A process has two consumers for two topics, with one group.instance.id. Each topic is unread half of the time.
func TestASharedInstanceIDExplainsAnUnreadTopic(t *testing.T) {
	findings := classifyRecording(t, "one-id-twice", asRecorded).Findings

	if lead := findings[0]; len(findings) != 1 || lead.Class != diagnose.DuplicateStaticID || lead.Urgency != diagnose.ActNow {
		t.Errorf("%s (%s) leads %d findings", lead.Class, lead.Urgency, len(findings))
	}
}

// Both consumers exceed a poll limit of 30 s at once, for the third time, and only samples show it.
func TestALoopLeadsWhileItsGroupIsEmpty(t *testing.T) {
	lead := classifyRecording(t, "sampled-loop-while-empty", asRecorded).Primary()

	if lead.Class != diagnose.Undecided || lead.Urgency != diagnose.ActNow || !mayBe(lead, diagnose.PollInterval) {
		t.Errorf("%s is %s: %s", lead.Class, lead.Urgency, lead.Headline)
	}
	if !strings.Contains(lead.Now, "no members now") {
		t.Errorf("it says %q of an empty group", lead.Now)
	}
}

// A liveness probe restarts consumers in every rebalance. Their log has LeaveGroup requests that timed out meanwhile.
func TestARequestBehindAJoinDisplacesNoMeasuredFinding(t *testing.T) {
	lead := classifyRecording(t, "probe-restarts-with-log", asRecorded).Primary()

	if want := "Group notifications keeps rebalancing: its consumers keep restarting"; lead.Headline != want {
		t.Errorf("%q, want %q", lead.Headline, want)
	}
}

// A consumer hangs, and is still away. Somebody pastes its producer's warning about an unknown topic.
func TestAPastedErrorDisplacesNoEviction(t *testing.T) {
	findings := classifyRecording(t, "hang-with-producers-warning", asRecorded).Findings

	if len(findings) != 2 || findings[0].Class != diagnose.PollInterval || findings[1].Class != diagnose.TopicMissing {
		t.Errorf("%s leads %d findings, want the poll timeout and then the topic", findings[0].Class, len(findings))
	}
}

// A record of catalog-in-1 makes every poll fail. That stopped catalog-in-0 minutes later, and both have a new owner since.
func TestTheSuspectIsTheLoggedPartitionOrTheFirstToStop(t *testing.T) {
	dropLog := func(e *diagnose.Evidence) { e.LogText = diagnose.LogText{} }
	blameOther := func(e *diagnose.Evidence) {
		for _, line := range e.LogText.Findings {
			for i := range line.Records {
				line.Records[i] = diagnose.LogRecord{Partition: "catalog-in-0", Offset: 239, Count: 2}
			}
		}
	}

	for name, tc := range map[string]struct {
		change func(*diagnose.Evidence)
		want   string
	}{
		"as recorded":             {asRecorded, "catalog-in-1"},
		"without the log":         {dropLog, "catalog-in-1"},
		"the log names the other": {blameOther, "catalog-in-0"},
	} {
		lead := classifyRecording(t, "unreadable-record-later", tc.change).Primary()
		if partition, _ := lead.Fact("partition"); lead.Class != diagnose.StuckPartition || partition.Text != tc.want {
			t.Errorf("%s: %s of %q, want %s", name, lead.Class, partition.Text, tc.want)
		}
	}
}

func TestOnlyAPossibleReleaseIsSuspectedOfNotCommitting(t *testing.T) {
	pressDone := func(e *diagnose.Evidence) {
		e.Earlier = &diagnose.Earlier{Groups: []diagnose.EarlierGroup{{ID: "reports"}}}
		e.Earlier.Groups[0].RestartsDone = append(e.Earlier.Groups[0].RestartsDone, e.At)
	}
	useOneHost := func(e *diagnose.Evidence) {
		for _, group := range e.Groups {
			for _, record := range group.History.Records {
				for i := range record.Members {
					record.Members[i].Host = "/127.0.7.32"
				}
			}
		}
	}

	for name, tc := range map[string]struct {
		recording string
		change    func(*diagnose.Evidence)
		want      bool
	}{
		"a process rejoined after its session timeout": {"paused-after-rejoin", asRecorded, false},
		"a closed consumer was started elsewhere":      {"first-batch-after-restart", asRecorded, true},
		"a closed consumer was started on its host":    {"first-batch-after-restart", useOneHost, true},
		"the start applied a step":                     {"first-batch-after-restart", pressDone, false},
	} {
		lead := classifyRecording(t, tc.recording, tc.change).Primary()
		if _, isSuspected := lead.Fact("started"); !lead.Class.Is(diagnose.Hangs) || isSuspected != tc.want {
			t.Errorf("%s: %s: %s", name, lead.Class, lead.Headline)
		}
	}
}
