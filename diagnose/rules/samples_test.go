package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/givenlogtest"
)

// The recordings here are of a bot that has only Describe rights. Those that end in "metrics" also have the consumers'.

func TestSamplesNameTheTrigger(t *testing.T) {
	for name, want := range map[string]diagnose.Class{
		"sampled-freeze":            diagnose.SessionTimeout,
		"sampled-freeze-kip848":     diagnose.SessionTimeout,
		"sampled-network-cut":       diagnose.SessionTimeout,
		"sampled-crash-loop":        diagnose.SessionTimeout,
		"sampled-crash-loop-kip848": diagnose.SessionTimeout,
		"sampled-blocked-handler":   diagnose.SessionTimeout,
		"sampled-slow-batches":      diagnose.PollInterval,
		"sampled-commits-in-batch":  diagnose.PollInterval,
		"sampled-hang":              diagnose.PollInterval,
		"sampled-hang-static":       diagnose.PollIntervalStatic,
		"sampled-slow-assignor":     diagnose.SickLeader,
	} {
		t.Run(name, func(t *testing.T) {
			d := classifyRecording(t, name, asRecorded)
			lead := d.Primary()

			if lead.Class != want || !hasLostMembers(d) {
				t.Errorf("got %s (%s), want %s with a lost member", lead.Class, lead.Headline, want)
			}
			if lead.Confidence == diagnose.Confirmed || !strings.Contains(lead.Headline, "probably") {
				t.Errorf("an estimate is %s: %s", lead.Confidence, lead.Headline)
			}

			for _, timer := range []string{"poll_limit_seconds", "session_timeout_seconds"} {
				if fact, isStated := lead.Fact(timer); isStated {
					t.Errorf("%s is %v, although it wasn't read", timer, fact.Number)
				}
			}
		})
	}
}

func TestAMemberThatCommittedUntilItLeftWasNotEvicted(t *testing.T) {
	for _, name := range []string{"sampled-deploy", "sampled-restart-rare-commits", "sampled-scale-down"} {
		d := classifyRecording(t, name, asRecorded)

		if lead := d.Primary(); lead.Urgency.Exceeds(diagnose.CanWait) || hasLostMembers(d) {
			t.Errorf("%s is %s: %s", name, lead.Urgency, lead.Headline)
		}
	}
}

func TestAStatedSessionShowsThatADeployWasClean(t *testing.T) {
	lead := classifyRecording(t, "sampled-deploy", func(e *diagnose.Evidence) { e.Groups[0].SessionTimeoutMS = 45_000 }).Primary()

	if lead.Class != diagnose.RollingDeploy {
		t.Errorf("got %s: %s", lead.Class, lead.Headline)
	}
}

// A consumer hung under a poll limit of 180 s, which is no default.
func TestAnUnusualTimerIsShownOnlyOnceItIsStated(t *testing.T) {
	d := classifyRecording(t, "sampled-hang-own-limit", asRecorded)
	guess := d.Primary()

	listsBoth := guess.Class == diagnose.PollInterval && mayBe(guess, diagnose.SessionTimeout)
	if _, hasNumber := guess.Fact("poll_limit_seconds"); hasNumber || !listsBoth || !hasLostMembers(d) {
		t.Errorf("without the timer: %s (%s)", guess.Class, guess.Headline)
	}

	stated := classifyRecording(t, "sampled-hang-own-limit", func(e *diagnose.Evidence) {
		e.Groups[0].SessionTimeoutMS = 45_000
		e.Groups[0].MaxPollIntervalMS = 180_000
	}).Primary()

	if stated.Class != diagnose.PollInterval || !strings.Contains(stated.Headline, "180 s") {
		t.Errorf("with the timer: %s (%s)", stated.Class, stated.Headline)
	}
}

// A liveness probe killed a KIP-848 consumer 40 s after each hang. Its poll limit is 600 s.
func TestRestartsOnOneHostAreNoPollTimeouts(t *testing.T) {
	lead := classifyRecording(t, "sampled-probe-kills", asRecorded).Primary()

	if lead.Class.Trigger() == diagnose.PollInterval {
		t.Error(lead.Headline)
	}
}

func TestAStatedTimerOutranksTheDefault(t *testing.T) {
	lead := classifyRecording(t, "sampled-freeze", func(e *diagnose.Evidence) {
		e.Groups[0].SessionTimeoutMS = 120_000
		e.Groups[0].MaxPollIntervalMS = 45_000
	}).Primary()

	if lead.Class != diagnose.PollInterval {
		t.Errorf("a stall of 45 s under those timers is %s: %s", lead.Class, lead.Headline)
	}
}

func TestRareSamplesNameNoTrigger(t *testing.T) {
	const sweep = time.Minute

	lead := classifyRecording(t, "sampled-freeze", func(e *diagnose.Evidence) {
		offsets := &e.Groups[0].LostMembers[0]
		lastSweep := offsets.SampledUntil().Add(-sweep)

		offsets.Samples = slices.DeleteFunc(offsets.Samples, func(s diagnose.OffsetSample) bool { return s.At.After(lastSweep) })
	}).Primary()

	if lead.Class != diagnose.Undecided || !strings.Contains(lead.Summary, "too far apart") {
		t.Errorf("got %s: %s %s", lead.Class, lead.Headline, lead.Summary)
	}
}

func TestTheConsumersMetricsNeedNoTimer(t *testing.T) {
	for name, want := range map[string]struct {
		class  diagnose.Class
		reason string
	}{
		"sampled-gc-metrics":             {diagnose.SessionTimeout, "gc"},
		"sampled-freeze-metrics":         {diagnose.SessionTimeout, "froze"},
		"sampled-crash-loop-metrics":     {diagnose.ProcessGone, "crash"},
		"sampled-hang-own-limit-metrics": {diagnose.PollInterval, ""},
		"network-cut-metrics":            {diagnose.ClientUnreachable, "network"},
		"sampled-short-cut-metrics":      {diagnose.ClientUnreachable, "network"},
		"freeze-behind-nat":              {diagnose.SessionTimeout, "froze"},
	} {
		lead := classifyRecording(t, name, asRecorded).Primary()

		if reason, _ := lead.Fact("reason"); lead.Class != want.class || reason.Text != want.reason {
			t.Errorf("%s: got %s because of %q, want %v", name, lead.Class, reason.Text, want)
		}
	}
}

// keepOnlyThePresent leaves what a single diagnosis reads.
func keepOnlyThePresent(e *diagnose.Evidence) {
	e.Watcher = diagnose.Watcher{}
	e.Earlier = nil

	group := &e.Groups[0]
	group.LostMembers = nil
	group.Lag = group.Lag[len(group.Lag)-1:]
	group.Snapshots = group.Snapshots[len(group.Snapshots)-1:]
	group.Snapshots[0].At = group.Snapshots[0].Until

	for i := range group.Progress.Partitions {
		group.Progress.Partitions[i].Still = time.Time{}
	}
}

func TestASingleDiagnosisReadsTheConsumersMetrics(t *testing.T) {
	for name, want := range map[string]diagnose.Class{
		"sampled-slow-batches-metrics":   diagnose.PollInterval,
		"sampled-hang-own-limit-metrics": diagnose.PollInterval,
		"sampled-gc-metrics":             diagnose.SessionTimeout,
	} {
		if lead := classifyRecording(t, name, keepOnlyThePresent).Primary(); lead.Class != want {
			t.Errorf("%s: got %s (%s), want %s", name, lead.Class, lead.Headline, want)
		}
	}
}

func TestALogLeadsWhereTheGroupsPastIsHidden(t *testing.T) {
	lead := classifyRecording(t, "sampled-freeze", func(e *diagnose.Evidence) {
		keepOnlyThePresent(e)

		line := e.At.Add(-4*time.Minute).Format(time.DateTime) + " ERROR Application maximum poll interval (60000ms) exceeded by 268ms"
		found, err := logs.Read(strings.NewReader(line), logs.Options{Now: e.At})
		if err != nil {
			t.Fatal(err)
		}

		logs.Attach(e, found, "log text")
	}).Primary()

	if lead.Class != diagnose.PollInterval {
		t.Errorf("got %s: %s", lead.Class, lead.Headline)
	}
}

// A static member logged two poll timeouts, each about 20 s before the coordinator dropped it.
func TestOneLogIsAboutBothLossesOfAMemberWithUnknownTimers(t *testing.T) {
	const pair = "../../test/matrix/testdata/seed-2/java-static-slow-batch/"

	evidence := givenlogtest.Attach(t, evidencetest.ReadPacked(t, pair+"restricted.json.gz"), pair+"client.log.gz")

	for _, finding := range Classify(evidence, diagnose.DefaultLimits()).Findings {
		if finding.Class != diagnose.PollIntervalStatic {
			t.Errorf("got %s: %s", finding.Class, finding.Headline)
		}
	}
}
