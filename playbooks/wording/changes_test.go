package wording

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

func TestASharedCardTellsThatEachGroupHadALikeChange(t *testing.T) {
	stopped := time.Date(2026, 3, 4, 2, 0, 0, 0, time.UTC)
	f := diagnose.Finding{Class: diagnose.SlowBatch, Subject: "group a", Headline: "Group a hangs", Urgency: diagnose.ActNow, Facts: []diagnose.Fact{diagnose.FactTime("since", stopped)}}
	d := afterChanges(diagnose.Diagnosis{At: stopped.Add(3 * time.Minute), Findings: []diagnose.Finding{f}},
		diagnose.Change{Aspect: diagnose.AspectGroups, Kind: diagnose.ChangeMembers, Before: "2", After: "2", Left: 2, Joined: 2},
		diagnose.Change{Aspect: diagnose.AspectTopicSettings, Of: changelog.Topic("t"), Kind: diagnose.ChangeSetting, Key: "retention.ms", After: "1"})
	v := View{Phase: PhaseFiring, LastCheck: d.At, Diagnosis: &d, History: History{Stage: StageUnhealthy, Groups: []StoppedGroup{
		{Name: "a", Since: stopped, AfterLikeChange: true}, {Name: "b", Since: stopped, AfterLikeChange: true},
	}}}
	const want = "Just before a stopped: at about 2026-03-04T01:58:00Z group a had all its consumers restart or rejoin. The same kind of change came for b."
	if got := buildBeforeLine(v).String(); got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if summary := Card(v).Summary.String(); strings.Contains(summary, "depend on") {
		t.Errorf("each has a change of its own, and the card says: %s", summary)
	}
}

func TestWhatChangedLeadsWithTheRateThatTheCardTells(t *testing.T) {
	at := time.Date(2026, 3, 4, 2, 0, 0, 0, time.UTC)
	f := diagnose.Finding{Class: diagnose.LagStableGroup, Subject: "group a", Summary: "Writes rose from 10 to 100 records/s. Lag is 5.", Facts: []diagnose.Fact{diagnose.FactTime("rates_changed_at", at)}}
	d := afterChanges(diagnose.Diagnosis{At: at.Add(3 * time.Minute), Findings: []diagnose.Finding{f}})
	if got := (answerer{view: View{Diagnosis: &d}, finding: f}).answerChanged().lead.String(); !strings.HasPrefix(got, "Writes rose from 10 to 100") {
		t.Error(got)
	}
}
