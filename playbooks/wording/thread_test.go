package wording

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// replyLines returns the first reply of a diagnosis, each line behind its title.
func replyLines(d diagnose.Diagnosis) []string {
	var out []string
	for _, x := range Thread(View{Diagnosis: &d}).Details {
		for _, r := range append(x.Lines, x.Text) {
			if len(r) > 0 {
				out = append(out, x.Title+" "+r.String())
			}
		}
	}
	return out
}

func TestFirstReplySaysNothingTwice(t *testing.T) {
	d := diag(diagnose.SessionTimeout, diagnose.Confirmed, "group mail")
	d.Findings[0].Summary = "Lag is 15. It froze for 9 s."
	d.Findings[0].Citations = []diagnose.Citation{{Value: "it froze for 9 s", Restated: true}, {Value: "it didn't leave: no LeaveGroup", Excludes: diagnose.PollInterval}, {Value: "lag is 1"}}
	d.RuledOut = []diagnose.RuledOut{{Class: diagnose.PollInterval, Because: "it didn't leave"}}
	if got, want := replyLines(d), []string{TitleWhy + " lag is 1", "Not a poll timeout: it didn't leave"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	d.Findings[0].Citations = d.Findings[0].Citations[:1]
	if got := replyLines(d)[0]; got != TitleWhy+" it froze for 9 s" {
		t.Errorf("the only reason is gone: %q", got)
	}
}

func TestLessLikelyCausesStandOnlyInTheThread(t *testing.T) {
	d := diag(diagnose.SessionTimeout, diagnose.Likely, "group mail")
	d.Findings[0] = diagnose.NewFinding(diagnose.SessionTimeout, diagnose.Outcome{
		Answer: diagnose.Yes, Subject: "group mail", Headline: "It probably froze", Summary: "It is back.",
		Alternatives: []diagnose.Alternative{{Class: diagnose.ClientUnreachable}},
	}, nil)

	card, reply := Card(View{Diagnosis: &d}).Summary.String(), replyLines(d)
	if strings.Contains(card, "network") || !slices.Contains(reply, "Less likely: network failure") {
		t.Errorf("card %q, reply %q", card, reply)
	}
}

func TestOtherFindingsAreNamedUrgentFirst(t *testing.T) {
	d := diag(diagnose.PollInterval, diagnose.Confirmed, "group mail")
	d.Findings = append(d.Findings,
		diagnose.Finding{Class: diagnose.DiskFull, Subject: "broker 1", Headline: "Broker 1's disk is nearly full", Urgency: diagnose.Today},
		diagnose.Finding{Class: diagnose.BrokerDown, Subject: "broker 3", Headline: "Broker 3 is offline", Urgency: diagnose.ActNow})
	if got := buildAlsoLine(View{}, d).String(); got != "Also: broker 3 is offline." {
		t.Errorf("card: %q", got)
	}
	if got := replyLines(d); !slices.Equal(got, []string{"Also found: broker 1's disk is nearly full"}) {
		t.Errorf("reply: %q", got)
	}
}

func TestFirstReplyNamesTheGapsThatMatter(t *testing.T) {
	for name, tc := range map[string]struct {
		class, open diagnose.Class
		status      diagnose.Status
		named       bool
	}{
		"skipped, about another cause": {diagnose.RestartBurst, diagnose.PollInterval, diagnose.StatusSkipped, false},
		"skipped, about this cause":    {diagnose.RestartBurst, diagnose.RestartBurst, diagnose.StatusSkipped, true},
		"failed":                       {diagnose.RestartBurst, diagnose.PollInterval, diagnose.StatusForbidden, true},
		"under an all-clear":           {diagnose.Quiet, diagnose.PollInterval, diagnose.StatusSkipped, true},
	} {
		d := diag(tc.class, diagnose.Provisional, "broker 3")
		d.BlindSpots = []diagnose.BlindSpot{{Reading: string(diagnose.NeedOffsets), Status: tc.status, LeavesOpen: []diagnose.Class{tc.open}}}
		if got := replyLines(d); len(got) > 0 != tc.named {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestReplyUnderACommonCardSaysWhoseEvidenceItIs(t *testing.T) {
	d := diag(diagnose.StuckPartition, diagnose.Confirmed, "group mail")
	d.Findings[0].Citations = []diagnose.Citation{{Value: "offset 7 has stood for 5 min"}}
	if got := Thread(View{Diagnosis: &d, History: History{Groups: make([]StoppedGroup, 3)}}).Subject.String(); got != "group mail, one of 3 groups" {
		t.Errorf("got %q", got)
	}
}
