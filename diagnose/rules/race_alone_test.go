package rules

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// In these recordings, a new group's only consumer polls until it has sent its JoinGroup, and then works for 70 s.

func TestAConsumerThatIsAloneMissesItsSyncGroup(t *testing.T) {
	for _, name := range []string{"race-alone", "race-alone-watched", "race-alone-sampled"} {
		lead := classifyRecording(t, name, asRecorded).Primary()

		if lead.Class != diagnose.JoinSyncRace || lead.Urgency != diagnose.Today {
			t.Errorf("%s: %s is %s: %s", name, lead.Class, lead.Urgency, lead.Headline)
		}
		if mayBe(lead, diagnose.SickLeader) || mayBe(lead, diagnose.RebalanceTimeout) {
			t.Errorf("%s: nobody waited for it, but the open causes are %v", name, lead.Alternatives)
		}
		if lost, _ := lead.Fact("lost_members"); lost.Number != 1 {
			t.Errorf("%s: %v members were lost, want 1", name, lost.Number)
		}
	}
}

// A script that joins and closes skips a generation too. The broker's rejected heartbeats are other groups'.
func TestASkippedGenerationAloneIsNoEviction(t *testing.T) {
	lead := classifyRecording(t, "race-alone", func(e *diagnose.Evidence) {
		delete(e.Brokers[0].Signals, diagnose.SignalSyncGroup25)
	}).Primary()

	if !strings.Contains(lead.Headline, "looks fine") {
		t.Errorf("%s: %s", lead.Class, lead.Headline)
	}
	if lacks, _ := lead.Fact("lacks"); lacks.Text != "client-logs" {
		t.Errorf("it lacks %q, want the log that nobody gave", lacks.Text)
	}
}

// The consumer misses its SyncGroup at every join, so no record ever lists it.
func TestSkippedGenerationsInARowAreOneConsumers(t *testing.T) {
	lead := classifyRecording(t, "race-alone-again", asRecorded).Primary()

	members, _ := lead.Fact("lost_members")
	consumers, _ := lead.Fact("lost_consumers")
	if lead.Class != diagnose.JoinSyncRace || members.Number != 2 || consumers.Number != 1 {
		t.Errorf("%v losses of %v consumers: %s", members.Number, consumers.Number, lead.Headline)
	}
}

// A script closes before its SyncGroup, just as the broker rejects that of another group's consumer.
func TestALeaveGroupBeforeTheSyncGroupIsNoRace(t *testing.T) {
	for _, name := range []string{"closed-before-sync", "closed-before-sync-watched"} {
		lead := classifyRecording(t, name, asRecorded).Primary()

		if lead.Class != diagnose.Quiet && lead.Class != diagnose.Undecided {
			t.Errorf("%s: %s: %s", name, lead.Class, lead.Headline)
		}
	}
}
