package logs

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestLongLogLosesItsRoutineFirst(t *testing.T) {
	text := diagnose.LogText{Findings: []diagnose.LogFinding{{Kind: diagnose.LogPollTimeout}}}
	for range 2 * maxLines {
		text.Findings = append(text.Findings, diagnose.LogFinding{Kind: diagnose.LogJoined})
	}
	if lines, _ := SelectGiven(text, "orders", time.Time{}, time.Time{}); len(lines) != maxLines || lines[0].Kind != diagnose.LogPollTimeout {
		t.Errorf("kept %+v", lines)
	}
}

func TestCompare(t *testing.T) {
	without := diagnose.Finding{Class: diagnose.SessionTimeout, Confidence: diagnose.Likely, Urgency: diagnose.ActNow}
	for want, change := range map[Effect]func(*diagnose.Finding){
		NoEffect: func(f *diagnose.Finding) { f.Class = diagnose.ProcessGone },
		Decides: func(f *diagnose.Finding) {
			f.Confidence, f.Citations = diagnose.Confirmed, []diagnose.Citation{{Path: "logs.findings[0]"}}
		},
		Calms: func(f *diagnose.Finding) { f.Class, f.Urgency = diagnose.RollingDeploy, diagnose.NothingToDo },
	} {
		with := without
		if change(&with); CompareFindings(without, with) != want {
			t.Errorf("%+v: %s, want %s", with, CompareFindings(without, with), want)
		}
	}
}

// Each was recorded on Kafka 4.4 without the ACL on __consumer_offsets, after the client's or the broker's own lines were pasted.
