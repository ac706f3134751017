package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A KIP-848 consumer froze, rejoined and froze again. Its last commit is too recent to tell the second loss from a deploy.
func TestAReturnIsNoRecoveryWhileALaterLossStands(t *testing.T) {
	f := classifyRecording(t, "gone-again", func(*diagnose.Evidence) {}).Primary()
	if f.Class != diagnose.SessionTimeout || strings.Contains(f.Summary, "Recovered") || !strings.Contains(f.Headline, "keeps losing consumers") {
		t.Errorf("%s: %s", f.Class, f.Summary)
	}
}

// Members of cooperative groups died, and the next owners committed their partitions before they had fetched them.
func TestAnUnchangedFirstCommitDoesNotHideWaitingRecords(t *testing.T) {
	for name, want := range map[string]string{
		"commit-before-first-fetch": "Group mailer lost 4 consumers: probably a session timeout (30 s)",
		"deaths-after-poll-timeout": "Group ledger lost 30 consumers: probably a session timeout (30 s)",
	} {
		if got := classifyRecording(t, name, func(*diagnose.Evidence) {}).Primary().Headline; got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

// Twelve members exceeded their poll limit and came back. Then 30 others died, which is undecided without their arrivals.
func TestAnUndecidedLossLeadsAfterAnEvictionThatIsOver(t *testing.T) {
	findings := classifyRecording(t, "deaths-after-poll-timeout", func(e *diagnose.Evidence) {
		isRecent := func(arrival diagnose.Arrival) bool { return e.At.Sub(arrival.After) < 4*time.Minute }

		for _, group := range e.Groups {
			for i, partition := range group.Progress.Partitions {
				group.Progress.Partitions[i].Arrivals = slices.DeleteFunc(partition.Arrivals, isRecent)
			}
		}
	}).Findings

	if want := " consumers; I can't tell why"; !strings.HasSuffix(findings[0].Headline, want) {
		t.Fatalf("%q, want %q", findings[0].Headline, want)
	}
	if want := "Committing. Lag is 0. The lost consumers came back, but 30 consumers are missing now."; !strings.HasPrefix(findings[1].Summary, want) {
		t.Errorf("the earlier eviction says %q, want %q", findings[1].Summary, want)
	}
}
