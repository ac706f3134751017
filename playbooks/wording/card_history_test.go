package wording

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestCardTellsItsHistory(t *testing.T) {
	stopped := time.Date(2026, 11, 30, 2, 0, 0, 0, time.UTC)
	over := stopped.Add(12 * time.Minute)
	behind := diagnose.Sign{Kind: diagnose.SignBehind, Records: 90}
	both := []StoppedGroup{{Name: "b", Since: stopped, Urgent: true}, {Name: "a", Since: stopped, Well: true}}
	for name, c := range map[string]struct {
		history        History
		title, summary string
	}{
		"a kept cause":         {History{Past: Past{Kept: true}, Present: Reading{Sign: diagnose.Sign{Kind: diagnose.SignUnread, Records: 1200}}}, "🔴 Group a has no consumers — Act now", "Why: The group hung. That comes from work that is slow or hung.\nNow: Lag is 1,200."},
		"kept, and in part":    {History{Past: Past{Kept: true}, Present: Reading{Sign: diagnose.Sign{Kind: diagnose.SignUnread, Partial: true, Count: 2}}}, "🔴 Group a has no consumer for several partitions — Act now", "Why: The group hung."},
		"kept, and stuck":      {History{Past: Past{Kept: true}, Present: Reading{Sign: diagnose.Sign{Kind: diagnose.SignStalled, Since: stopped}}}, "🔴 Group a has stopped committing — Act now", "Now: No commit since 02:00 UTC."},
		"kept, partly stuck":   {History{Past: Past{Kept: true}, Present: Reading{Sign: diagnose.Sign{Kind: diagnose.SignStalled, Since: stopped, Partial: true, Count: 2}}}, "🔴 Group a has stopped committing on several partitions — Act now", "Now: No commit on 2 partitions since 02:00 UTC."},
		"kept, without a sign": {History{Past: Past{Kept: true}}, "🔴 Group a hangs — Act now", "I can't confirm yet"},
		"one record is none":   {History{Past: Past{Kept: true}, Present: Reading{Halted: stopped}, Fix: Fix{Mended: over}}, "🔴 Group a hangs — Act now", "I haven't seen it resume reading since it stopped at 02:00 UTC."},
		"a first batch":        {History{Past: Past{Kept: true}, Present: Reading{Halted: stopped, Moving: true}}, "🔴 Group a hangs — Act now", "I can't confirm yet"},
		"behind, but unmoved":  {History{Group: "a", Past: Past{Kept: true}, Present: Reading{Halted: stopped, Sign: behind}}, "🔴 Group a hangs — Act now", "Now: Lag is 90"},
		"behind, and moving":   {History{Group: "a", Past: Past{Kept: true, Stopped: stopped}, Present: Reading{Halted: stopped, Moving: true, Sign: behind}}, "🔴 Group a commits again, but is still behind — Act now", "Now: Lag is 90"},
		"a further stall":      {History{Group: "a", Past: Past{StallsOnAndOff: true}}, "🔴 Group a stalls on and off — Act now", ""},
		"between two stalls":   {History{Group: "a", Past: Past{Kept: true, Stopped: stopped, StallsOnAndOff: true}, Present: Reading{Sign: behind}}, "🔴 Group a stalls on and off — Act now", "Now: The group commits again"},
		"blind":                {History{Stage: StageUnseen}, "🔴 Group a hangs — Act now", "I can't see"},
		"well once":            {History{Stage: StageWell, Past: Past{Kept: true}}, "🟡 Group a hung — Looks better; nothing to do now", "turns green if it stays healthy"},
		"well, with less lag":  {History{Stage: StageWell, Past: Past{Kept: true, PeakLag: 900}, Present: Reading{Lag: 30}, Group: "a"}, "🟡 Group a looks healthy again — Looks better; nothing to do now", "Lag is down from 900 to 30."},
		"flapping":             {History{Stage: StageWell, Past: Past{Kept: true, Flapping: true}}, "🟠 Group a hung — Fix in working hours", "It is flapping"},
		"recovered":            {History{Stage: StageOver, Past: Past{Stopped: stopped, Recovered: over}}, "🟢 Group a is reading again — Over", "Why: The group hung.\nNow: I don't know what ended it. Nothing to do now."},
		"still catching up":    {History{Stage: StageOver, Past: Past{Recovered: over}, Present: Reading{Backlog: 26000}}, "🟢 Group a has recovered — Over", "still catching up on 26,000 records."},
		"deleted":              {History{Stage: StageOver, Past: Past{Recovered: over}, Retirement: RetiredUnused}, "⚫ Group a is no longer in use — Closed", "Nothing was fixed"},
		"recovered after a step": {
			History{Stage: StageOver, Past: Past{Stopped: stopped, Recovered: over}, Fix: Fix{Step: "End the pause"}},
			"🟢 Group a is reading again — Over", "Now: It ended after the step “End the pause”. Nothing to do now.",
		},
		"one trigger": {
			History{Groups: []StoppedGroup{{Name: "a", Since: stopped, Trigger: diagnose.PollInterval}, {Name: "b", Since: stopped}}},
			"🔴 2 groups stopped committing at 02:00 UTC (1 exceeded max.poll.interval.ms): a and b — Act now", "They share no topic",
		},
		"a loop has ended": {
			History{Stage: StageOver, Past: Past{Recovered: over}, Fix: Fix{Mended: stopped, Confirmed: true}},
			"🟢 Fixed: group a no longer loses consumers", "I have seen no eviction since 02:00 UTC.",
		},
		"common": {History{Groups: both, Shared: Shared{Host: "10.0.0.1"}}, "🔴 2 groups stopped committing at 02:00 UTC: a and b — Act now", "They share host 10.0.0.1.\nNow: Still stopped: b."},
		"fixed": {
			History{Stage: StageOver, Past: Past{Recovered: over}, Fix: Fix{Setting: "session.timeout.ms", Was: "10000", Now: "45000", Confirmed: true}},
			"🟢 Fixed: group a no longer loses consumers", "is now 45000 (was 10000)",
		},
	} {
		c.history.Stage = cmp.Or(c.history.Stage, StageUnhealthy)
		f := diagnose.Finding{Class: diagnose.SlowBatch, Subject: "group a", Headline: "Group a hangs", Past: "Group a hung", Urgency: diagnose.ActNow}
		v := View{Phase: PhaseFiring, LastCheck: over, History: c.history, Diagnosis: &diagnose.Diagnosis{At: over, Findings: []diagnose.Finding{f}}}
		if c.history.Stage == StageOver {
			v.Phase = PhaseResolved
		}
		if m := Card(v); m.Title.String() != c.title || !strings.Contains(m.Summary.String(), c.summary) {
			t.Errorf("%s:\n%s\n%s", name, m.Title, m.Summary)
		}
	}
}

func TestAnEvictionKeepsItsUrgencyWhileItsGroupMayCatchUp(t *testing.T) {
	now := time.Date(2031, 3, 1, 2, 0, 0, 0, time.UTC)
	present := Reading{CatchUpBy: now.Add(4 * time.Minute), Deadline: now.Add(time.Hour)}

	for family, want := range map[diagnose.Family]string{
		diagnose.FamilyEvictionTrigger: "Fix in working hours",
		diagnose.FamilyStall:           "Wait until 02:04 UTC: it may catch up",
	} {
		finding := diagnose.Finding{Class: diagnose.PollInterval, Family: family, Subject: "group a", Headline: "Group a", Urgency: diagnose.Today}
		diagnosis := diagnose.Diagnosis{At: now, Findings: []diagnose.Finding{finding}}

		card := Card(View{Phase: PhaseFiring, Diagnosis: &diagnosis, History: History{Stage: StageUnhealthy, Present: present}})
		if title := card.Title.String(); !strings.HasSuffix(title, want) {
			t.Errorf("%s: %q, want %q", family, title, want)
		}
	}
}

func TestOpenIncidentKeepsAHeadlineWithATime(t *testing.T) {
	since := time.Date(2031, 3, 1, 2, 0, 0, 0, time.UTC)
	d := diagnose.Diagnosis{At: since, Findings: []diagnose.Finding{{Class: diagnose.SlowBatch, Subject: "group a", Headline: "Group a hangs", Urgency: diagnose.ActNow}}}
	x := NewOpenIncident(View{Phase: PhaseFiring, Diagnosis: &d, History: History{Groups: []StoppedGroup{{Name: "a", Since: since}, {Name: "b", Since: since}}}})
	if x.Headline != "2 groups stopped committing at 02:00 UTC: a and b" || x.mark.words != "Act now" {
		t.Errorf("%+v", x)
	}
}

// viewOfGroups is a common outage that group a leads.
func viewOfGroups(groups ...StoppedGroup) View {
	v := sentences(diagnose.SlowBatch, "group a", "Group a hangs", "Lag is 9.", richtext.StepView{Do: richtext.T("Take a thread dump")})
	v.Diagnosis.Findings[0].Urgency, v.History = diagnose.ActNow, History{Stage: StageUnhealthy, Groups: groups}
	return v
}

func TestCommonCardHasAStepForEveryGroup(t *testing.T) {
	hangs := func(name string) StoppedGroup { return StoppedGroup{Name: name, Class: diagnose.SlowBatch} }
	empty, well := StoppedGroup{Name: "c", Class: diagnose.GroupWithoutMembers}, StoppedGroup{Name: "a", Well: true}
	for want, groups := range map[string][]StoppedGroup{
		"for group a, take a thread dump. Do the same for b.":                                                         {hangs("a"), hangs("b")},
		"for group a, take a thread dump. Do the same for b. Then ask /kafka-diagnose group c for that group's step.": {hangs("a"), hangs("b"), empty},
		"for group a, take a thread dump. Then ask /kafka-diagnose group b for that group's step.":                    {hangs("a"), {Name: "b", Class: diagnose.SlowBatch, Together: true}},
		"for group a, take a thread dump. Then ask /kafka-diagnose group s for that group's step.":                    {hangs("a"), {Name: "s", Class: diagnose.SlowBatch, Reader: diagnose.ReaderSink}},
		"ask /kafka-diagnose group b for that group's step, and likewise for c.":                                      {well, hangs("b"), empty},
	} {
		if got := Card(viewOfGroups(groups...)).Next.String(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestOnlyGroupsOfTheLeadsKindDoTheSame(t *testing.T) {
	for _, tc := range []struct {
		lead, other diagnose.ReaderKind
		same        bool
	}{
		{diagnose.ReaderStreams, diagnose.ReaderStreams, true}, {"", diagnose.ReaderRetry, true},
		{diagnose.ReaderStreams, "", false}, {diagnose.ReaderStreams, diagnose.ReaderSink, false}, {"", diagnose.ReaderMirror, false},
	} {
		v := viewOfGroups(StoppedGroup{Name: "a", Class: diagnose.SlowBatch, Reader: tc.lead}, StoppedGroup{Name: "b", Class: diagnose.SlowBatch, Reader: tc.other})
		v.Diagnosis.Findings[0].Reader.Kind = tc.lead
		if next := Card(v).Next.String(); strings.Contains(next, "Do the same for b") != tc.same {
			t.Errorf("%q beside %q: %s", tc.lead, tc.other, next)
		}
	}
}

func TestLaterRepliesStandAlone(t *testing.T) {
	v := viewOfGroups()
	for name, m := range map[string]richtext.Message{"call": CallReply(v), "back": BackReply(v), "change": ChangeReply(v, diag(diagnose.Undecided, diagnose.Open, "group a"), *v.Diagnosis)} {
		if title := m.Title.String(); !strings.Contains(title, "Group a hangs") || strings.Count(title, "Act now") != 1 || !strings.HasSuffix(m.Text, "Next: take a thread dump.") {
			t.Errorf("%s:\n%s", name, show(m))
		}
	}
}

func TestAStepAfterTheEndSaysWhenToDoIt(t *testing.T) {
	v := sentences(diagnose.PollInterval, "group a", "Group a lost a consumer", "", richtext.StepView{Do: richtext.T("Lower max.poll.records")})
	v.Phase, v.History = PhaseResolved, History{Stage: StageOver, Past: Past{Recovered: at}}
	if got := Card(v).Title.String(); got != "🟢 Group a has recovered — Over. Follow up in working hours" {
		t.Errorf("card: %q", got)
	}
	if got := EndReply(v); got.Title.String() != "Over: Group a has recovered" || got.Next.String() != "in working hours, lower max.poll.records." {
		t.Errorf("reply:\n%s", show(got))
	}
}

func TestALongHeadlineLeavesRoomForTheUrgency(t *testing.T) {
	title := makeTitle(marks[diagnose.Today], "Group a — b "+strings.Repeat("x", 200))
	if headline, m := splitTitle(title); m != marks[diagnose.Today] || !strings.HasPrefix(headline.String(), "Group a — b") || len([]rune(title.String())) > 150 {
		t.Errorf("%q", title)
	}
}

func TestAStallKeepsItsHeadlineThroughACheckThatCannotNameIt(t *testing.T) {
	for name, c := range map[string]struct {
		stalled, checked time.Duration
		want             string
	}{
		"the same stall":   {-3 * time.Minute, time.Minute, "Group a hangs"},
		"it has committed": {time.Second, time.Minute, "has stopped committing"},
		"minutes later":    {-3 * time.Minute, 3 * time.Minute, "Group a hangs"},
	} {
		hang := diag(diagnose.SlowBatch, diagnose.Provisional, "group a")
		hang.Findings[0].Headline = "Group a hangs"

		stall := diagnose.Sign{Kind: diagnose.SignStalled, Since: hang.At.Add(c.stalled)}
		history := History{Stage: StageUnhealthy, Past: Past{Kept: true}, Present: Reading{Sign: stall}, Group: "a"}
		view := View{Phase: PhaseFiring, Diagnosis: &hang, History: history, LastCheck: hang.At.Add(c.checked)}

		if got := Card(view).Title.String(); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestGroupsThatShareOnlyAMinuteGetNoAdvice(t *testing.T) {
	got := ConcurrentEvents{Slowed: []string{"b"}}.describeGroups().String()
	if got != "Group b slowed down then too, perhaps by chance." {
		t.Error(got)
	}
}
