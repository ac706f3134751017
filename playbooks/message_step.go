package playbooks

import (
	"cmp"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// StepResult is what was seen after a step that somebody did.
type StepResult struct {
	Title string
	// Worked says that health was measured to be better. Passed says that only the step's own check
	// did, and Saw what that saw.
	Worked, Passed bool
	Saw            string
	// Uncredited says that health is better, and that nothing shows this to be the step's doing.
	Uncredited bool
	// Before and After are the measure that the step should move. After is empty where nothing is left of it.
	Before, After string
	// Later is a change that came after the step, nil without one.
	Later *diagnose.Change
	// StillStopped is how long after the step its group was last seen stopped; 0 or less if it wasn't.
	StillStopped time.Duration
}

// StepReply reports a step and what was measured after it, and what is next if the trouble stands. It never says that
// the step did that: something else may have.
func StepReply(v View, r StepResult) Message {
	isBetter := r.Worked || r.Uncredited
	fallsBehind := v.Course.Sign.Kind == diagnose.SignBehind && v.Course.Sign.PerMinute > 0
	m := Message{Subject: describeReplySubject(v), Summary: T(describeStepResult(r))}

	verdict := "No change so far"
	switch {
	case isBetter && !fallsBehind:
		m.Title = bold("It is better now")
		return finishReply(m, v)
	case isBetter:
		verdict = "It commits again, but it isn't catching up yet"
	case r.Passed:
		verdict = "Not fixed yet"
	}

	card := buildCard(v)
	_, urgency := splitTitle(card.Title)
	m.Title = urgency.putAfter(verdict)
	m.Next = card.Next
	m.Command = card.Command

	return finishReply(m, v)
}

func describeStepResult(r StepResult) string {
	words := "The step was: " + asSentence(say.Lower(r.Title))
	if r.Passed {
		saw := cmp.Or(strings.TrimSuffix(r.Saw, "."), "something has changed")
		words += " Now " + saw + ", but the trouble goes on."
	}

	switch {
	case (r.Worked || r.Uncredited) && r.After == "":
		words += " I don't see the problem any more."
	case r.Before != "" && r.Before == r.After:
		words += " Still: " + asSentence(r.After)
	case r.Before != "" && r.After != "":
		words += " Before: " + asSentence(r.Before) + " Now: " + asSentence(r.After)
	}

	return words
}

// VerifiedReply is [StepReply] for a step that has worked or changed nothing.
func VerifiedReply(v View, title string, worked bool, before, now string) Message {
	return StepReply(v, StepResult{Title: title, Worked: worked, Before: before, After: now})
}
