package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func classifyRecording(t *testing.T, name string, change func(*diagnose.Evidence)) diagnose.Diagnosis {
	t.Helper()
	e := evidencetest.ReadPacked(t, "testdata/"+name+".json.gz")
	change(&e)
	return Classify(e, diagnose.DefaultLimits())
}

// Seven processes with 200 Java consumers were replaced, and each new one joined before the old one closed.
func TestADeploysSurgeIsNotMissing(t *testing.T) {
	deploy := classifyRecording(t, "deploy-with-surge", func(*diagnose.Evidence) {}).Primary()

	if want := "Group checkout was probably redeployed; all 200 consumers are back"; deploy.Headline != want {
		t.Errorf("%q, want %q", deploy.Headline, want)
	}
}

// After that deploy, three consumers exceeded their poll limit and came back. Then a process with two others was stopped.
func TestAFreezeLeadsAfterAPollTimeoutElsewhere(t *testing.T) {
	freeze := classifyRecording(t, "freeze-after-poll-timeout", func(*diagnose.Evidence) {}).Primary()

	if want := "Group checkout lost 2 consumers: probably a session timeout (45 s)"; freeze.Headline != want {
		t.Errorf("%q, want %q", freeze.Headline, want)
	}
	if before, _ := freeze.Fact("baseline_members"); before.Number != 200 {
		t.Errorf("it had %v members before, want 200", before.Number)
	}
}

// One librdkafka process exceeds a poll limit of 45 s, its session timeout too, again and again.
func TestRepeatedPollTimeoutsAreNoCrashes(t *testing.T) {
	for _, name := range []string{"poll-limit-equals-session-first", "poll-limit-equals-session"} {
		for _, change := range []func(*diagnose.Evidence){func(*diagnose.Evidence) {}, func(e *diagnose.Evidence) { e.Departures = diagnose.Departures{} }} {
			d := classifyRecording(t, name, change)
			crashed := slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == diagnose.CrashLoop || f.Class == diagnose.ProcessGone })
			if f := d.Primary(); crashed || f.Class != diagnose.PollInterval && !mayBe(f, diagnose.PollInterval) {
				t.Errorf("%s: %s leads, and a crash is found: %t", name, f.Class, crashed)
			}
		}
	}
}

// A consumer had nothing to read for 13 minutes. It was killed, and dropped 72 s after records came. Its limit is 300 s.
func TestIdleTimeIsNoSignOfAPollTimeout(t *testing.T) {
	for name, want := range map[string]diagnose.Class{
		"killed-after-idling":       diagnose.Undecided,
		"killed-after-idling-later": diagnose.Undecided,
	} {
		lead := classifyRecording(t, name, func(*diagnose.Evidence) {}).Primary()
		if pollCheck, _ := lead.Fact("poll_timeout_open"); lead.Class != want || pollCheck.Text != "yes" {
			t.Errorf("%s: got %s (%s), want %s with a check of the log", name, lead.Class, lead.Headline, want)
		}
	}
}

// KIP-848 consumers exceeded a poll limit of 40 s, beside the broker's session timeout of 45 s.
func TestASilenceThatFitsBothTimersNamesNeither(t *testing.T) {
	lead := classifyRecording(t, "poll-limit-near-session", func(*diagnose.Evidence) {}).Primary()

	if want := "Group search lost 90 consumers; I can't tell why"; lead.Headline != want {
		t.Errorf("got %q, want %q", lead.Headline, want)
	}
	if pollCheck, _ := lead.Fact("poll_timeout_open"); pollCheck.Text != "yes" {
		t.Error("no step checks the log for a poll timeout")
	}
}

// A record blocked a partition for 8 minutes. Its present consumer has had it for 2.
func TestAStallIsCountedThroughRebalances(t *testing.T) {
	lead := classifyRecording(t, "stuck-through-rebalances", func(*diagnose.Evidence) {}).Primary()

	if want := "Group gamid04 is stuck on suzipo04.v1-3"; lead.Headline != want {
		t.Errorf("got %q, want %q", lead.Headline, want)
	}
}

// A deploy of 200 consumers closed its last 39. Four minutes later two others froze, and got UNKNOWN_MEMBER_ID.
func TestLateErrorsAreNotThoseOfMembersThatLeftAtWork(t *testing.T) {
	var classes []diagnose.Class
	for _, finding := range classifyRecording(t, "freeze-after-surge-deploy", func(*diagnose.Evidence) {}).Findings {
		classes = append(classes, finding.Class)
	}

	want := []diagnose.Class{diagnose.SessionTimeout, diagnose.PollInterval, diagnose.RollingDeploy}
	if !slices.Equal(classes, want) {
		t.Errorf("got %v, want %v", classes, want)
	}
}

func TestATopicIsNotQuietWhileItsReaderRests(t *testing.T) {
	if f := classifyRecording(t, "topic-of-stalled-group", func(*diagnose.Evidence) {}).Primary(); f.Class != diagnose.Undecided || f.Subject != "group hung" {
		t.Errorf("%s of %s: %s", f.Class, f.Subject, f.Headline)
	}
}

// While its leader moves, one partition's lag can't be read. That takes no excuse away.
func TestARetiredGroupWakesNobodyDuringARestart(t *testing.T) {
	for _, f := range classifyRecording(t, "retired-group-in-restart", func(*diagnose.Evidence) {}).Findings {
		if f.Urgency == diagnose.ActNow {
			t.Error(f.Headline)
		}
	}
}

// One librdkafka consumer works off a burst in under 3 minutes. It is done with one partition first, and reads the others in slices.
func TestAPartitionThatWaitsItsTurnIsNotStuck(t *testing.T) {
	for _, name := range []string{"first-then-last-in-a-batch", "burst-read-in-slices"} {
		for _, f := range classifyRecording(t, name, asRecorded).Findings {
			if f.Class == diagnose.StuckPartition || f.Urgency == diagnose.ActNow && strings.HasPrefix(f.Subject, "group ") {
				t.Errorf("%s: %s: %s", name, f.Urgency, f.Headline)
			}
		}
	}
}

// The error may be a neighbour's, so the stall needs a finding of its own.
func TestAnAsideLeavesAStallToNoDeploy(t *testing.T) {
	f := classifyRecording(t, "no-commit-beside-an-error", func(*diagnose.Evidence) {}).Primary()
	if f.Class == diagnose.RollingDeploy || f.Urgency != diagnose.ActNow || !strings.Contains(f.Headline, "stopped committing") {
		t.Errorf("%s is %s: %s", f.Class, f.Urgency, f.Headline)
	}
}

func TestLeadersThatTradePlacesAreNoSharedAddress(t *testing.T) {
	for _, f := range classifyRecording(t, "leaders-trade-places", func(*diagnose.Evidence) {}).Findings {
		if f.Class == diagnose.MisroutedSessions {
			t.Errorf("found: %s", f.Headline)
		}
	}
}

// 152 clients share 128 slots. Thirty of them are in groups that are moving back to a restarted coordinator.
func TestAFullCacheIsNotSaidToHaveRoomInARoll(t *testing.T) {
	cache := classifyRecording(t, "groups-move-in-a-roll", func(*diagnose.Evidence) {}).Primary()

	if want := "All fetch session slots of broker 3 are taken"; cache.Headline != want {
		t.Errorf("%q, want %q", cache.Headline, want)
	}
}

// One record takes longer than both timers, and ends the process each time. The check falls into its sixth try.
func TestAnUnexplainedLoopStandsForItsStall(t *testing.T) {
	lead := classifyRecording(t, "loop-between-evictions", func(*diagnose.Evidence) {}).Primary()

	if want := "Group replacers keeps losing consumers; I can't tell why"; lead.Headline != want || lead.Urgency != diagnose.ActNow {
		t.Errorf("%q is %s, want %q", lead.Headline, lead.Urgency, want)
	}
}

// Two consumers block a rebalance. A third gives up its JoinGroup as they are evicted, and joins under another id.
func TestAnAbandonedJoinIsNoEvictionInSnapshots(t *testing.T) {
	diagnosis := classifyRecording(t, "abandoned-join-describe-only", func(*diagnose.Evidence) {})

	if got := diagnosis.EvictionsOf("oplog").Count; got != 2 {
		t.Errorf("%d evictions, want 2", got)
	}
}

// A Spring consumer is cut off from the brokers for the second time, and its commit blocks for a minute.
func TestACommitThatTheNetworkBlocksIsNoPollTimeout(t *testing.T) {
	diagnosis := classifyRecording(t, "cut-off-in-commit", func(*diagnose.Evidence) {})

	for _, finding := range diagnosis.Findings {
		if finding.Class != diagnose.ClientUnreachable {
			t.Errorf("%s: %s", finding.Class, finding.Headline)
		}
	}
}

// A pod is killed for the second time, in a rebalance, and is back before its old session has run out. The gap in its
// scrapes is as long as a session.
func TestAProcessThatStartedAnewDidNotFreeze(t *testing.T) {
	diagnosis := classifyRecording(t, "killed-again-in-rebalance", func(*diagnose.Evidence) {})

	for _, finding := range diagnosis.Findings {
		if !finding.Class.Is(diagnose.ProcessDied) {
			t.Errorf("%s: %s", finding.Class, finding.Headline)
		}
	}
}
