package rules

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/evidencetest"
)

func classifyRecording(t *testing.T, name string, change func(*diagnose.Evidence)) diagnose.Diagnosis {
	t.Helper()
	e := evidencetest.ReadPacked(t, "testdata/"+name+".json.gz")
	change(&e)
	return Classify(e, diagnose.DefaultLimits())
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
