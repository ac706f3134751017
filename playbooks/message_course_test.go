package playbooks

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestCardTellsItsCourse(t *testing.T) {
	stopped := time.Date(2026, 11, 30, 2, 0, 0, 0, time.UTC)
	over := stopped.Add(12 * time.Minute)
	both := []StoppedGroup{{Name: "b", Since: stopped, Urgent: true}, {Name: "a", Since: stopped, Well: true}}
	for name, c := range map[string]struct {
		course         Course
		title, summary string
	}{
		"a kept cause": {Course{Kept: true, Sign: diagnose.Sign{Kind: diagnose.SignUnread, Records: 1200}}, "🔴 Group a hung — Act now", "lag is 1,200"},
		"blind":        {Course{Blind: true}, "🔴 Group a hangs — Act now", "I can't see"},
		"well once":    {Course{Kept: true, Well: true}, "🟡 Group a hung — Looks better, checking", "I'm checking"},
		"flapping":     {Course{Kept: true, Well: true, Flapping: true}, "🟠 Group a hung — Fix in working hours", "It is flapping"},
		"recovered":    {Course{Stopped: stopped, Recovered: over}, "🟢 Group a is reading again, after 12 minutes — Over", "Before: group a hung."},
		"deleted":      {Course{Recovered: over, Retired: true}, "⚫ Group a is no longer in use — Closed", "Nothing was fixed"},
		"one trigger": {
			Course{Groups: []StoppedGroup{{Name: "a", Since: stopped, Trigger: diagnose.PollInterval}, {Name: "b", Since: stopped}}},
			"🔴 2 groups stopped committing at 02:00 UTC, and 1 exceeded max.poll.interval.ms: a and b — Act now", "They share no topic",
		},
		"a loop has ended": {
			Course{Recovered: over, Fix: Fix{Mended: stopped, Confirmed: true}},
			"🟢 Fixed: group a keeps its consumers", "No consumer has been evicted since 02:00 UTC.",
		},
		"common": {Course{Groups: both, Shared: Shared{Host: "10.0.0.1"}}, "🔴 2 groups stopped committing at 02:00 UTC: a and b — Act now", "They share host 10.0.0.1. Group a hangs. Still stopped: b."},
		"fixed": {
			Course{Recovered: over, Fix: Fix{Setting: "session.timeout.ms", Was: "10000", Now: "45000", Confirmed: true}},
			"🟢 Fixed: group a keeps its consumers", "is now 45000 (was 10000)",
		},
	} {
		c.course.Ailed = true
		f := diagnose.Finding{Class: diagnose.SlowBatch, Subject: "group a", Headline: "Group a hangs", Past: "Group a hung", Urgency: diagnose.ActNow}
		v := View{Phase: PhaseFiring, LastLook: over, Course: c.course, Diagnosis: &diagnose.Diagnosis{At: over, Findings: []diagnose.Finding{f}}}
		if !c.course.Recovered.IsZero() {
			v.Phase, v.Gone = PhaseResolved, true
		}
		if m := Root(v); m.Title.String() != c.title || !strings.Contains(m.Summary.String(), c.summary) {
			t.Errorf("%s:\n%s\n%s", name, m.Title, m.Summary)
		}
	}
}

func TestOpenIncidentKeepsAHeadlineWithATime(t *testing.T) {
	since := time.Date(2031, 3, 1, 2, 0, 0, 0, time.UTC)
	d := diagnose.Diagnosis{At: since, Findings: []diagnose.Finding{{Class: diagnose.SlowBatch, Subject: "group a", Headline: "Group a hangs", Urgency: diagnose.ActNow}}}
	x := NewOpenIncident(View{Phase: PhaseFiring, Diagnosis: &d, Course: Course{Groups: []StoppedGroup{{Name: "a", Since: since}, {Name: "b", Since: since}}}})
	if x.Headline != "2 groups stopped committing at 02:00 UTC: a and b" || x.mark.words != "Act now" {
		t.Errorf("%+v", x)
	}
}
