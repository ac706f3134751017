package wording

import (
	"cmp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// StepResult is what was seen after a step that somebody did.
type StepResult struct {
	Title string
	// Worked says that health was measured to be better. Passed says that only the step's own check
	// passed, and Saw is what that check saw.
	Worked, Passed bool
	Saw            string
	// Uncredited says that health is better, and that nothing shows this to be the step's doing.
	Uncredited bool
	// Before and After are the measure that the step should move. After is empty where nothing is left of it.
	Before, After string
}

// isBetter reports whether health has improved, through the step or not.
func (r StepResult) isBetter() bool { return r.Worked || r.Uncredited }

// StepReply reports a step and what was measured after it, and what is next if the trouble goes on. It never says that
// the step caused the result: something else may have.
func StepReply(v View, r StepResult) richtext.Message {
	message := richtext.Message{Subject: describeReplySubject(v), Summary: richtext.T(describeStepResult(r))}

	sign := v.History.Present.Sign
	fallsBehind := sign.Kind == diagnose.SignBehind && sign.PerMinute > 0
	if r.isBetter() && !fallsBehind {
		message.Title = richtext.InBold("It is better now")
		return finishReply(message, v)
	}

	headline := "No change so far"
	switch {
	case r.isBetter():
		headline = "It commits again, but it isn't catching up yet"
	case r.Passed:
		headline = "Not fixed yet"
	}

	card := BuildCard(v)
	_, urgency := splitTitle(card.Title)
	message.Title = urgency.putAfter(headline)
	message.Next = card.Next
	message.Command = card.Command
	message.Diff = card.Diff

	return finishReply(message, v)
}

func describeStepResult(result StepResult) string {
	words := "The step was: " + richtext.AsSentence(say.Lower(result.Title))
	if result.Passed {
		saw := cmp.Or(strings.TrimSuffix(result.Saw, "."), "something has changed")
		words += " Now " + saw + ", but the trouble goes on."
	}

	switch {
	case result.isBetter() && result.After == "":
		words += " I don't see the problem any more."
	case result.Before != "" && result.Before == result.After:
		words += " Still: " + richtext.AsSentence(result.After)
	case result.Before != "" && result.After != "":
		words += " Before: " + richtext.AsSentence(result.Before) + " Now: " + richtext.AsSentence(result.After)
	}

	return words
}
