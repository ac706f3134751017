package playbooks

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestCountsOfOneReadAsOne(t *testing.T) {
	for text, want := range map[string][2]string{
		"Bring all {n} consumers back":    {"Bring the consumer back", "Bring all 2 consumers back"},
		"All {n} members send heartbeats": {"The member sends heartbeats", "All 2 members send heartbeats"},
		"{n} records were deleted":        {"1 record was deleted", "2 records were deleted"},
		"install {n} clients":             {"install 1 client", "install 2 clients"},
	} {
		tpl, err := parseTemplate(text)
		if err != nil {
			t.Fatal(err)
		}
		for i, want := range want {
			if got, err := tpl.fill(values{"n": number(diagnose.UnitCount, float64(i+1))}); err != nil || got.String() != want {
				t.Errorf("%q, want %q: %v", got, want, err)
			}
		}
	}
}

func TestNoCaseMiscountsOne(t *testing.T) {
	t.Parallel()

	miscounted := regexp.MustCompile(`\b[Aa]ll 1 |(^|[^f] )1 (consumer|member|reader|group|record|partition|session|task)(s| are| were| have)\b|of 1 [a-z]+s? are\b`)
	set := defaultSet(t)
	for name, d := range corpus(t) {
		v := set.Fill(wording.View{Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, LastCheck: d.At}, nil)
		if found := miscounted.FindString(show(wording.Full(v))); found != "" {
			t.Errorf("%s: %q", name, found)
		}
	}
}

func TestAConsumerThatWasLostAgainIsCountedOnce(t *testing.T) {
	for consumers, want := range map[float64]string{3: " Repeat for b and c.", 1: "", 2: " (one of 2 lost)"} {
		v := values{"lost_consumers": number(diagnose.UnitCount, consumers)}
		v.addConsumers([]diagnose.ScopeMember{{Name: "a"}, {Name: "b"}, {Name: "c"}})
		if got := v["on_host"].Text + v["same_for_others"].Text; got != want {
			t.Errorf("%v consumers: %q, want %q", consumers, got, want)
		}
	}
	repeats, several := 0, regexp.MustCompile(`\d consumers`)
	for name, d := range corpus(t) {
		f := d.Primary()
		if n, ok := f.Fact("lost_consumers"); ok && n.Number == 1 {
			if repeats++; len(f.Members) > 1 || several.MatchString(f.Headline) {
				t.Errorf("%s: %q, with %d rows", name, f.Headline, len(f.Members))
			}
		}
	}
	if repeats == 0 {
		t.Error("no case loses one consumer several times")
	}
}

func TestNoReplyOnlyRepeatsItsCard(t *testing.T) {
	restated := diagnose.Citation{Value: "the group is Empty, with lag 608", Restated: true}
	bare := wording.AlertLine{Name: "Lag", Severity: "critical", Firing: true}
	for name, c := range map[string]struct {
		citations []diagnose.Citation
		alerts    []wording.AlertLine
		replies   bool
	}{
		"restated":             {[]diagnose.Citation{restated}, nil, false},
		"the card's alert":     {[]diagnose.Citation{restated}, []wording.AlertLine{bare}, false},
		"a second alert":       {[]diagnose.Citation{restated}, []wording.AlertLine{bare, bare}, true},
		"an alert's runbook":   {[]diagnose.Citation{restated}, []wording.AlertLine{{Name: "Lag", Firing: true, RunbookURL: "https://example.org"}}, true},
		"another observation":  {[]diagnose.Citation{restated, {Value: "it ran daily"}}, nil, true},
		"a link to its source": {[]diagnose.Citation{{Value: "lag is 608", Restated: true, Link: "https://example.org"}}, nil, true},
	} {
		d := diag(diagnose.GroupWithoutMembers, diagnose.Confirmed, "group mail")
		d.Findings[0].Summary, d.Findings[0].Citations = "Lag is 608.", c.citations
		m := wording.Thread(wording.View{Diagnosis: &d, Alerts: c.alerts})
		if c.replies && (m.Text == "" || len(m.Details) == 0) || !c.replies && !reflect.DeepEqual(m, richtext.Message{}) {
			t.Errorf("%s: %+v", name, m)
		}
	}
	for name, d := range corpus(t) {
		m := wording.Thread(wording.View{Diagnosis: &d})
		if len(m.Subject) > 0 {
			t.Errorf("%s: the reply begins with %q", name, m.Subject)
		}
		if d.Primary().Class == diagnose.GroupWithoutMembers && len(m.Details) == 1 && m.Details[0].Title == wording.TitleWhy && len(m.Details[0].Lines) == 1 {
			t.Errorf("%s: the reply only says %q", name, m.Details[0].Lines[0])
		}
	}
}

func TestKIP848ClientsAreSearchedForTheirOwnWords(t *testing.T) {
	for _, class := range []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable} {
		for lib, want := range map[diagnose.Library]string{
			"": "FENCED", diagnose.LibraryJava: "to FENCED", diagnose.LibraryLibrdkafka: "member fenced (needs debug=cgrp)", diagnose.LibraryFranzGo: "abandoning assignment",
		} {
			d := withLibrary(pausesAgainAndAgain(), lib)
			d.Findings[0].Class = class
			d.Findings[0].Facts = append(d.Findings[0].Facts, txt("protocol", "consumer"))
			title := ""
			for _, s := range defaultSet(t).Fill(wording.View{Diagnosis: &d}, nil).Steps {
				if s.ID == "read-the-client-log" {
					title = s.Title
				}
			}
			if !strings.Contains(title, want) {
				t.Errorf("%s, %s: %q, want %q", class, lib, title, want)
			}
		}
	}
}
