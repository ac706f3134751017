package givenlog

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/ask/intent"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/evidencetest"
)

func TestOnlyProofKeepsALineOut(t *testing.T) {
	now := time.Date(2031, 3, 1, 10, 0, 0, 0, time.UTC)
	java := func(stamp, group string) string {
		return stamp + " WARN [Consumer clientId=c-1, groupId=" + group + "] consumer poll timeout has expired.\n"
	}
	librdkafka := func(ago time.Duration) string {
		return fmt.Sprintf("%%4|%d.000|MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) exceeded by 9ms\n", now.Add(-ago).Unix())
	}
	for name, c := range map[string]struct {
		text string
		want Fit
	}{
		"no time":                    {java("", "orders"), Fits},
		"another zone, unnamed":      {java("2031-03-01 01:58:00,000", "orders"), Fits},
		"another zone, named":        {java("2031-03-01T01:58:00.000-08:00", "orders"), Fits},
		"eight hours ago":            {java("2031-03-01T01:58:00.000Z", "orders"), OtherTime},
		"two days ago":               {java("2031-02-27 09:58:00,000", "orders"), OtherTime},
		"Unix time":                  {librdkafka(time.Minute), Fits},
		"Unix time of an hour ago":   {librdkafka(time.Hour), OtherTime},
		"another group":              {java("", "billing"), OtherGroup},
		"a line in another's log":    {java("", "billing") + librdkafka(time.Minute), OtherGroup},
		"both groups":                {java("", "billing") + java("", "orders"), Fits},
		"nothing that Kafka logs so": {"the database is slow again", Unrecognised},
	} {
		lines, got := Select(intent.ReadLog(c.text, logs.Options{Now: now}), "orders", now.Add(-5*time.Minute), now)
		if got != c.want || (len(lines) == 1) != (got == Fits) {
			t.Errorf("%s: fit %d with %d lines, want %d", name, got, len(lines), c.want)
		}
	}
}

func TestLongLogLosesItsRoutineFirst(t *testing.T) {
	text := diagnose.LogText{Findings: []diagnose.LogFinding{{Kind: diagnose.LogPollTimeout}}}
	for range 2 * maxLines {
		text.Findings = append(text.Findings, diagnose.LogFinding{Kind: diagnose.LogJoined})
	}
	if lines, _ := Select(text, "orders", time.Time{}, time.Time{}); len(lines) != maxLines || lines[0].Kind != diagnose.LogPollTimeout {
		t.Errorf("kept %+v", lines)
	}
}

func TestCompare(t *testing.T) {
	without := diagnose.Finding{Class: diagnose.SessionTimeout, Confidence: diagnose.Likely, Urgency: diagnose.ActNow}
	for want, change := range map[Effect]func(*diagnose.Finding){
		None: func(f *diagnose.Finding) { f.Class = diagnose.ProcessGone },
		Decides: func(f *diagnose.Finding) {
			f.Confidence, f.Citations = diagnose.Confirmed, []diagnose.Citation{{Path: "logs.findings[0]"}}
		},
		Calms: func(f *diagnose.Finding) { f.Class, f.Urgency = diagnose.RollingDeploy, diagnose.NothingToDo },
	} {
		with := without
		if change(&with); Compare(without, with) != want {
			t.Errorf("%+v: %s, want %s", with, Compare(without, with), want)
		}
	}
}

// Each was recorded on Kafka 4.4 without the ACL on __consumer_offsets, after the client's or the broker's own lines were pasted.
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
		without, with := rules.Classify(e, diagnose.DefaultLimits()).Primary(), rules.Classify(Attach(e, lines), diagnose.DefaultLimits()).Primary()
		if Compare(without, with) != Decides || with.Class != want.class || with.Confidence != want.confidence || !strings.HasSuffix(with.Headline, want.headline) {
			t.Errorf("%s: %s (%s) becomes %s (%s): %s", name, without.Class, without.Confidence, with.Class, with.Confidence, with.Headline)
		}
	}
}
