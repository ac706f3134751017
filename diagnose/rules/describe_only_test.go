package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The recordings here are of one broker with several troubled groups, and of a bot that has only Describe rights.

// A consumer with default timers loads data for 70 s after its JoinGroup, every 150 s.
func TestARaceIsNamedOnceItsSyncGroupIsRejected(t *testing.T) {
	withoutMetrics := func(e *diagnose.Evidence) { e.Brokers = nil }
	withOnlyTheLog := func(e *diagnose.Evidence) {
		withoutMetrics(e)
		e.Earlier = nil
	}

	// On-call had answered "Gap in the log" about the first eviction, and pasted the line of the second.
	withTheLogAndAnAnswer := func(e *diagnose.Evidence) {
		withoutMetrics(e)
		e.Earlier.Causes = e.Earlier.Causes[:1]
		e.Earlier.Groups[0].Losses = e.Earlier.Groups[0].Losses[:1]
	}

	for name, c := range map[string]struct {
		recording string
		change    func(*diagnose.Evidence)
		want      diagnose.Class
	}{
		"by the broker's count":          {"race-watch", asRecorded, diagnose.JoinSyncRace},
		"by a line about an older loss":  {"race-log-forgotten", withOnlyTheLog, diagnose.JoinSyncRace},
		"by a line, against an answer":   {"race-log-forgotten", withTheLogAndAnAnswer, diagnose.JoinSyncRace},
		"by both, against an old guess":  {"race-log-forgotten", asRecorded, diagnose.JoinSyncRace},
		"before the count is scraped":    {"race-first", asRecorded, diagnose.Undecided},
		"without the count and the line": {"race-watch", withoutMetrics, diagnose.Undecided},
	} {
		lead := classifyRecording(t, c.recording, c.change).Primary()

		isOpen := lead.Class == diagnose.Undecided
		if lead.Class != c.want || (isOpen && !mayBe(lead, diagnose.JoinSyncRace)) {
			t.Errorf("%s: got %s (%s), want %s", name, lead.Class, lead.Headline, c.want)
		}
	}
}

func TestARejectedSyncGroupCountsOnlyAtTheMembersReturn(t *testing.T) {
	lead := classifyRecording(t, "race-watch", func(e *diagnose.Evidence) {
		samples := e.Brokers[0].Signals[diagnose.SignalSyncGroup25].Series[0].Samples

		// Each rejection comes two scrapes later.
		for i := len(samples) - 1; i >= 2; i-- {
			samples[i].V = samples[i-2].V
		}
	}).Primary()

	if lead.Class != diagnose.Undecided {
		t.Errorf("got %s: %s", lead.Class, lead.Headline)
	}
}

// The exporter timed out for two minutes. Meanwhile one consumer froze for 48 s, and another group was scaled in.
func TestFailedScrapesAreNoFreezeWhileKafkaAnswers(t *testing.T) {
	d := classifyRecording(t, "scrape-gap", asRecorded)

	blamesBroker := func(f diagnose.Finding) bool { return f.Class == diagnose.CoordinatorTrouble }
	if lead := d.Primary(); lead.Class != diagnose.SessionTimeout || slices.ContainsFunc(d.Findings, blamesBroker) {
		t.Errorf("got %s: %s", lead.Class, lead.Headline)
	}
}

func TestLossesInTheSameSecondsAreNoFreezeWhileKafkaAnswers(t *testing.T) {
	d := classifyRecording(t, "scrape-gap", func(e *diagnose.Evidence) {
		const sweep = 10 * time.Second

		// All losses are dated to one sweep, and no group of the coordinator is spared.
		e.Watcher.StableGroups = nil
		e.Groups[0].Snapshots[0].Until = e.Groups[0].Snapshots[1].At.Add(-sweep)

		e.Watcher.Losses = slices.DeleteFunc(e.Watcher.Losses, func(lost diagnose.Loss) bool {
			return !lost.By.Equal(e.Groups[0].Snapshots[1].At)
		})
		for i := range e.Watcher.Losses {
			e.Watcher.Losses[i].After = e.Watcher.Losses[i].By.Add(-sweep)
		}
	})

	if lead := d.Primary(); lead.Class != diagnose.SessionTimeout {
		t.Errorf("got %s: %s", lead.Class, lead.Headline)
	}
}

// 59 consumers share 40 slots.
func TestThrashingIsNamedWithoutTheSlotsSetting(t *testing.T) {
	lead := classifyRecording(t, "thrash-describe-only", asRecorded).Primary()

	capacity, _ := lead.Fact("capacity")
	_, statesSlots := lead.Fact("slots")
	if lead.Class != diagnose.CacheThrash || lead.Confidence != diagnose.Likely || capacity.Number != 40 || statesSlots {
		t.Fatalf("got %s, %s, with %v", lead.Class, lead.Confidence, lead.Facts)
	}
	if !strings.Contains(strings.Join(lead.Missing, " "), "DescribeConfigs") {
		t.Errorf("the right isn't named in %q", lead.Missing)
	}
}

func TestSessionsThatStillRiseShowNoCacheSize(t *testing.T) {
	lead := classifyRecording(t, "thrash-describe-only", func(e *diagnose.Evidence) {
		samples := e.Brokers[0].Signals[diagnose.SignalSessions].Series[0].Samples
		samples[len(samples)-1].V = 60
	}).Primary()

	if lead.Class != diagnose.Undecided {
		t.Errorf("got %s: %s", lead.Class, lead.Headline)
	}
}

// Both consumers polled on until their buffers were full, and left 320 s after their last commit. Their limit is 300 s.
func TestAPollTimeoutMayComeSlightlyLate(t *testing.T) {
	if lead := classifyRecording(t, "late-by-20-seconds", asRecorded).Primary(); lead.Class != diagnose.PollInterval {
		t.Errorf("got %s: %s", lead.Class, lead.Headline)
	}

	farTooLate := classifyRecording(t, "late-by-20-seconds", func(e *diagnose.Evidence) {
		for _, record := range e.Groups[0].History.Records {
			for i := range record.Members {
				record.Members[i].RebalanceTimeoutMS = 120_000
			}
		}
	}).Primary()

	if farTooLate.Class == diagnose.PollInterval {
		t.Errorf("under a limit of 120 s: %s", farTooLate.Headline)
	}
}

// A topic's writes fell in the first two recordings. In the first and the last, other groups got UNKNOWN_MEMBER_ID.
func TestASingleDiagnosisLeadsWithWhatWasAsked(t *testing.T) {
	for name, want := range map[string]struct{ subject, words string }{
		"stalled-writes-fell": {"group invoices", "has a backlog"},
		"error-writes-fell":   {"broker 1", "fetch session cache"},
		"healthy-neighbour":   {"group audit", "looks fine"},
	} {
		lead := classifyRecording(t, name, asRecorded).Primary()

		if lead.Subject != want.subject || !strings.Contains(lead.Headline, want.words) {
			t.Errorf("%s: got %q about %s, want %v", name, lead.Headline, lead.Subject, want)
		}
	}
}

// Two consumers hung when their broker restarted, and were evicted 73 s after its start.
func TestABrokersRestartComesJustBeforeEvictionsWithUnknownTimers(t *testing.T) {
	justBefore := classifyRecording(t, "hung-after-restart", asRecorded).Changes.JustBefore

	if len(justBefore) != 1 || justBefore[0].Kind != diagnose.ChangeStarted {
		t.Errorf("got %+v, want the broker's last start", justBefore)
	}
}

// An exporter saw a cron job's last run end, before the watcher's first check.
func TestAJobBetweenItsRunsHasLostNoConsumer(t *testing.T) {
	lead := classifyRecording(t, "job-after-restart", asRecorded).Primary()

	if lead.Urgency.Exceeds(diagnose.UrgencyUnknown) {
		t.Errorf("it is %s: %s", lead.Urgency, lead.Headline)
	}
}

// A consumer of billing keeps crashing, while two other groups of its coordinator have their SyncGroups rejected.
func TestANeighboursRejectedSyncGroupNamesNoRace(t *testing.T) {
	if lead := classifyRecording(t, "crash-beside-a-race", asRecorded).Primary(); lead.Class.Trigger() != diagnose.SessionTimeout {
		t.Errorf("got %s: %s", lead.Class, lead.Headline)
	}
}

// The consumers exceed a poll limit of 30 s in rebalances, before their first commits. Three other timers fit better.
func TestAnOpenPollTimeoutIsNeverCalledRare(t *testing.T) {
	lead := classifyRecording(t, "sampled-many-causes-open", asRecorded).Primary()

	if lead.Class != diagnose.Undecided || !strings.Contains(lead.Summary, "poll timeout") {
		t.Errorf("%s: %s", lead.Class, lead.Summary)
	}
}
