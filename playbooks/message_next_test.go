package playbooks

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestASecondChangeIsAdvisedOnlyOnRequest(t *testing.T) {
	v := view(t, thrash(), "raise-slots")
	v.Checking = true
	v.CheckBy = v.LastCheck.Add(time.Minute)
	v.AwaitedStep = "raise-slots"

	card := wording.Card(v)
	if !strings.HasPrefix(card.Next.String(), "wait for your last step to take effect. Expected: no eviction") {
		t.Errorf("the card doesn't say what it waits for:\n%s", show(card))
	}

	hasDone := slices.ContainsFunc(card.Buttons, func(b richtext.Button) bool { return b.Action == richtext.ActionDone })
	if hasDone || card.Command != "" || len(card.Avoid) > 0 {
		t.Errorf("the card has a part of the next step:\n%s", show(card))
	}

	for asked, wantsStep := range map[string]bool{"what now?": true, "why?": false, "did the fix work?": false} {
		if answer := askAbout(v, asked); strings.Contains(answer.Next.String(), v.Step.Title[1:]) != wantsStep {
			t.Errorf("%s\n%s", asked, show(answer))
		}
	}
}

func TestWithoutButtonsEachAnswerHasItsLine(t *testing.T) {
	v := view(t, withRates("no", "yes", "yes"))
	if card := wording.Card(v); len(card.Outcomes) > 0 {
		t.Errorf("a card with buttons:\n%s", show(card))
	}

	answer := wording.Answer(v)
	if !strings.HasSuffix(answer.Next.String(), "Is the database or service slow?") || len(answer.Outcomes) != 2 {
		t.Fatal(show(answer))
	}

	for i, want := range []string{"If yes: Call the owner", "If no: Scale group mail up to 4"} {
		if got := answer.Outcomes[i].String(); !strings.HasPrefix(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAStaticMembersPollTimeoutKeepsTheTriggerOpen(t *testing.T) {
	d := diagnosisOf(t, "poll-interval-static/client-metrics")
	if !slices.ContainsFunc(d.RuledOut, func(r diagnose.RuledOut) bool { return r.Class == diagnose.PollInterval }) {
		t.Fatal("the case no longer rules out a dynamic member's poll timeout")
	}

	if because, isExcluded := wording.FindExclusion(d, diagnose.PollInterval); isExcluded {
		t.Errorf("not a poll timeout: %s", because)
	}
}

func TestAnAnswersLineReplacesTheWarningThatItLifts(t *testing.T) {
	v := view(t, withRates("no", "yes", "yes"))

	if card := wording.Card(v); !strings.HasPrefix(card.Avoid.String(), "Don't add consumers yet") {
		t.Errorf("the card doesn't warn:\n%s", show(card))
	}
	if answer := wording.Answer(v); len(answer.Avoid) > 0 {
		t.Errorf("the answer warns of its own advice:\n%s", show(answer))
	}
}
