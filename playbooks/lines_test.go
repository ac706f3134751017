package playbooks

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestACardAboutAGroupSaysEachThingOnce(t *testing.T) {
	t.Parallel()

	form := regexp.MustCompile(`^(Why: [^\n]+\n?)?(Now: [^\n]+\n?)?(So far: [^\n]+)?$`)
	doubt := regexp.MustCompile(`(?i)probably|likely|maybe|cause unknown`)
	lag := regexp.MustCompile(`[Ll]ag (is|of) (at least )?\d`)
	ticking := regexp.MustCompile(`for \d+ (second|minute|hour)s?\b|\d+ \w+ behind`)

	set := defaultSet(t)
	for name, d := range corpus(t) {
		finding := d.Primary()
		if !strings.HasPrefix(finding.Subject, "group ") || finding.Basis == diagnose.BasisLogs || finding.Class == diagnose.UnexplainedAlert {
			continue
		}

		card := wording.Card(set.Fill(wording.View{IncidentID: "i", Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, LastCheck: d.At}, nil))
		headline := card.Headline().String()
		summary := card.Summary.String()

		isUnconfirmedLoss := eviction.IsTold(finding) && finding.Confidence != diagnose.Confirmed && strings.Contains(headline, " lost ")
		ownsToDoubt := strings.Contains(headline, "probably") || strings.Contains(headline, "I can't tell")

		switch {
		case !form.MatchString(summary):
			t.Errorf("%s: the summary isn't Why, Now and So far:\n%s", name, summary)
		case doubt.MatchString(summary), strings.Contains(richtext.JoinLines(card.Footer...).String(), "diagnosis"):
			t.Errorf("%s: doubt stands below the headline:\n%s", name, show(card))
		case len(lag.FindAllString(summary, -1)) > 1:
			t.Errorf("%s: the lag is told twice:\n%s", name, summary)
		case isUnconfirmedLoss && !ownsToDoubt, finding.Confidence == diagnose.Confirmed && ownsToDoubt:
			t.Errorf("%s is %s: %s", name, finding.Confidence, headline)
		case ticking.MatchString(headline):
			t.Errorf("%s: the headline would change with each check: %s", name, headline)
		}
	}
}

func TestAFindingOfAnEarlierReleaseKeepsItsSummary(t *testing.T) {
	d := diagnosisOf(t, "poll-interval/aiokafka")
	d.Findings = slices.Clone(d.Findings)
	stored := &d.Findings[0]
	stored.Why, stored.Now, stored.SoFar = "", "", ""
	stored.Summary = "Recovered: it returned; lag is 4."

	card := wording.Card(wording.View{IncidentID: "i", Phase: wording.PhaseFiring, Diagnosis: &d})
	if got := card.Summary.String(); !strings.HasPrefix(got, stored.Summary) {
		t.Errorf("the summary is %q", got)
	}
}

func TestANotificationHasOnlyTheLineNow(t *testing.T) {
	d := diagnosisOf(t, "poll-interval/loop-5-third-round")

	card := wording.Card(wording.View{IncidentID: "i", Phase: wording.PhaseFiring, Diagnosis: &d})
	if !strings.Contains(card.Summary.String(), "evictions since") || strings.Contains(card.Text, "evictions since") || !strings.Contains(card.Text, "Lag is") {
		t.Errorf("the notification is %q", card.Text)
	}
}

func TestAnAnswerAboutTheLogReplacesTheReasonsThatItDecides(t *testing.T) {
	d := diagnosisOf(t, "process-gone/away")
	view := defaultSet(t).Fill(wording.View{IncidentID: "i", Phase: wording.PhaseFiring, Diagnosis: &d}, nil)

	if why := richtext.FindLine(wording.Card(view).Summary, richtext.LabelWhy).String(); !strings.HasPrefix(why, "Either ") {
		t.Fatalf("before the answer: %q", why)
	}

	choice := eviction.StepLogQuestion + richtext.ChoiceMark + string(eviction.SignGap)
	view.Situation.Answers = map[string]diagnose.Answer{choice: diagnose.Yes}
	view.LastAnswer = richtext.T("somebody pressed “Gap in the log”")

	const want = "Somebody pressed “Gap in the log”. That points to a freeze or a crash."
	if why := richtext.FindLine(wording.Card(view).Summary, richtext.LabelWhy).String(); why != want {
		t.Errorf("after the answer: %q", why)
	}
}

func TestWhyExplainsAPollTimeout(t *testing.T) {
	d := diagnosisOf(t, "poll-interval/loop-5-third-round")
	view := defaultSet(t).Fill(wording.View{IncidentID: "i", Phase: wording.PhaseFiring, Diagnosis: &d}, nil)
	readWhy := func() string { return richtext.FindLine(wording.Card(view).Summary, richtext.LabelWhy).String() }

	if why := readWhy(); why != "There was a backlog, which points to batches that are too big." {
		t.Errorf("before the answer: %q", why)
	}

	view.Situation.Answers = map[string]diagnose.Answer{"rule-out-a-hang" + richtext.ChoiceMark + string(eviction.SignHung): diagnose.Yes}
	view.LastAnswer = richtext.T("somebody pressed “A call hung”")

	if why := readWhy(); why != "Somebody pressed “A call hung”. That points to a call without a timeout, or a deadlock." {
		t.Errorf("after the answer: %q", why)
	}
}
