package logs_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/givenlogtest"
)

const (
	recordings = "../rules/testdata/"
	matrixPlay = "../../test/matrix/testdata/seed-2/"
)

func findLead(evidence diagnose.Evidence) diagnose.Finding {
	return rules.Classify(evidence, diagnose.DefaultLimits()).Primary()
}

func pasteRecorded(t *testing.T, evidence diagnose.Evidence, log string) diagnose.Evidence {
	t.Helper()

	text, err := logs.Read(strings.NewReader(log), logs.Options{Now: evidence.At})
	if err != nil {
		t.Fatal(err)
	}

	lines, _ := logs.SelectGiven(text, evidence.Target.Group, evidence.At.Add(-10*time.Minute), evidence.At)
	return logs.AttachGiven(evidence, lines)
}

func TestAPastedCrashDecides(t *testing.T) {
	evidence := evidencetest.ReadPacked(t, recordings+"out-of-memory.json.gz")
	without := findLead(evidence)

	const (
		outOfMemory = "Exception in thread \"main\" java.lang.OutOfMemoryError: Java heap space\n"
		started     = " INFO [Consumer clientId=consumer-gamidariza-1, groupId=gamidariza] Subscribed to topic(s): in\n"
	)

	// A new member has joined from the same host, so the process was restarted whether or not the log shows that.
	for _, log := range []string{
		outOfMemory,
		"Terminating due to java.lang.OutOfMemoryError: Java heap space",
		`Exception in thread "main" java.lang.IllegalStateException: no such account`,
		"panic: runtime error: index out of range [3] with length 3",
		"Traceback (most recent call last):\n  File \"/app/main.py\", line 9, in <module>\nKeyError: 'id'\n",
		"[2027-01-02 02:42:40,000] INFO rendering\n" + outOfMemory + "[2027-01-02 02:44:00,000]" + started,
	} {
		with := findLead(pasteRecorded(t, evidence, log))
		fate, _ := with.Fact("process_log")

		if effect := logs.CompareFindings(without, with); with.Class != diagnose.ProcessGone || fate.Text != "restarted" || effect != logs.Decides {
			t.Errorf("%s\ngives %s, process_log %q and effect %s", log, with.Class, fate.Text, effect)
		}
	}

	for _, log := range []string{
		`Exception in thread "metrics" java.lang.IllegalStateException: no such gauge`,
		"Picked up JAVA_TOOL_OPTIONS: -XX:+ExitOnOutOfMemoryError",
		"2026-12-20T10:00:00Z " + outOfMemory,
	} {
		if fate, found := findLead(pasteRecorded(t, evidence, log)).Fact("process_log"); found {
			t.Errorf("%s\ngives process_log %q", log, fate.Text)
		}
	}
}

func TestPastedSettingsAloneCount(t *testing.T) {
	evidence := evidencetest.ReadPacked(t, recordings+"out-of-memory.json.gz")

	if batch, _ := findLead(pasteRecorded(t, evidence, "\tmax.poll.records = 7\n")).Fact("logged_batch_records"); batch.Number != 7 {
		t.Errorf("logged_batch_records is %v", batch.Number)
	}
}

func TestRealLogsShowWhatBecameOfTheProcess(t *testing.T) {
	for pair, want := range map[string]string{
		"java-crash-restart":      "restarted",
		"kafka-go-crash-back-off": "restarted",
		"java-frozen-long":        "lived",
		"kafka-python-frozen":     "lived",
		"kafkajs-blocked-loop":    "lived",
		"sarama-frozen":           "lived",
		"spring-static-frozen":    "lived",
		"java-hang":               "",
	} {
		evidence := evidencetest.ReadPacked(t, matrixPlay+pair+"/full.json.gz")
		lead := findLead(givenlogtest.Attach(t, evidence, matrixPlay+pair+"/client.log.gz"))

		if fate, _ := lead.Fact("process_log"); fate.Text != want {
			t.Errorf("%s: %s has process_log %q, want %q", pair, lead.Class, fate.Text, want)
		}
	}
}

// While the group waited for a slow Sarama consumer, another one gave up on its JoinGroup and sent a second. The id of
// the first then expired, just as the slow consumer learnt of its own eviction.
func TestALogIsNotTakenForThatOfAnAbandonedJoin(t *testing.T) {
	recorded := evidencetest.ReadPacked(t, recordings+"abandoned-join.json.gz")

	withoutLog := recorded
	withoutLog.LogText = diagnose.LogText{}
	withoutLog.Logs = evidencetest.Skipped

	const inOtherZone = `[sarama] 2027/01/02 02:45:01 consumergroup/session/sarama-aacb7095-7394-4241-8d82-46c0568ee1aa/4 heartbeat loop stopped
[sarama] 2027/01/02 02:45:10 kafka: error while consuming gamidar-in/0: kafka server: The provided member is not known in the current generation`

	for name, evidence := range map[string]diagnose.Evidence{
		"no log":           withoutLog,
		"by time":          recorded,
		"by its member id": pasteRecorded(t, withoutLog, inOtherZone),
	} {
		lead := findLead(evidence)
		_, usesLog := lead.Fact("process_log")

		if lead.Class != diagnose.RebalanceTimeout || usesLog != evidence.Logs.Usable() {
			t.Errorf("%s: %s (uses the log: %t)", name, lead.Headline, usesLog)
		}
	}
}

func TestLinesDecideTheTriggerThatKafkaLeavesOpen(t *testing.T) {
	for name, want := range map[string]struct {
		class      diagnose.Class
		confidence diagnose.Confidence
		headline   string
	}{
		"poll-interval-java":         {diagnose.PollInterval, diagnose.Confirmed, "it exceeded max.poll.interval.ms"},
		"poll-interval-librdkafka":   {diagnose.PollInterval, diagnose.Confirmed, "it exceeded max.poll.interval.ms (90 s)"},
		"join-sync-race-broker":      {diagnose.JoinSyncRace, diagnose.Confirmed, "it stalled between JoinGroup and SyncGroup"},
		"session-timeout-java":       {diagnose.SessionTimeout, diagnose.Likely, "probably a session timeout"},
		"session-timeout-librdkafka": {diagnose.SessionTimeout, diagnose.Likely, "probably a session timeout"},
	} {
		e := evidencetest.ReadPacked(t, filepath.Join("testdata", name+".json.gz"))
		lines := e.LogText.Findings
		e.Logs, e.LogText = diagnose.Reading{}, diagnose.LogText{}
		without, with := rules.Classify(e, diagnose.DefaultLimits()).Primary(), rules.Classify(logs.AttachGiven(e, lines), diagnose.DefaultLimits()).Primary()
		if logs.CompareFindings(without, with) != logs.Decides || with.Class != want.class || with.Confidence != want.confidence || !strings.HasSuffix(with.Headline, want.headline) {
			t.Errorf("%s: %s (%s) becomes %s (%s): %s", name, without.Class, without.Confidence, with.Class, with.Confidence, with.Headline)
		}
	}
}
