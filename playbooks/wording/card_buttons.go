package wording

import (
	"cmp"
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const describeMore = "Show me the steps and what was ruled out"

// longestHint is what Slack allows for the description of a button.
const longestHint = 75

// listButtons returns the buttons of an incident's card. One that would do nothing is not shown.
func listButtons(view View) []richtext.Button {
	if view.IncidentID == "" {
		return nil
	}

	buttons := append(listOwnerButtons(view), listStepButtons(view)...)

	if view.Phase != PhaseLooking || view.Trouble != "" {
		buttons = append(buttons, richtext.Button{Action: richtext.ActionCheckAgain, Label: "Check again", Describe: "Read the evidence again now"})
	}
	if view.Diagnosis != nil || view.Trouble != "" {
		buttons = append(buttons, richtext.Button{Action: richtext.ActionMore, Label: "More", Describe: describeMore})
	}

	for i := range buttons {
		buttons[i].Value = cmp.Or(buttons[i].Value, view.IncidentID)
	}

	return buttons
}

// awaitsOwner reports whether the card is red, and nobody has said that they are on it.
func (v View) awaitsOwner() bool {
	if v.AckedBy != "" || v.Diagnosis == nil {
		return false
	}
	return chooseMark(v, primary(v)).urgency() == diagnose.ActNow
}

// listOwnerButtons returns Acknowledge or Unacknowledge, or neither once an acknowledgement has no effect.
func listOwnerButtons(view View) []richtext.Button {
	isOver := view.hasEnded() && view.History.AckedUntil.IsZero()

	switch {
	case isOver, view.History.isClosed():
		return nil
	case view.AckedBy == "":
		return []richtext.Button{{
			Action:   richtext.ActionAcknowledge,
			Label:    "Acknowledge",
			Primary:  view.awaitsOwner(),
			Describe: "Say that you are on it",
		}}
	}

	return []richtext.Button{{Action: richtext.ActionRelease, Label: "Unacknowledge", Describe: "Say that nobody is on it any more"}}
}

// listStepButtons returns Done for the card's step, or the answers to its question.
func listStepButtons(view View) []richtext.Button {
	step := shownStep(view)
	if step == nil || view.withholdsStep() {
		return nil
	}

	if view.defersQuestion() {
		return nil
	}
	if view.Step.Question != nil {
		return listAnswerButtons(*view.Step)
	}

	hint := fmt.Sprintf("Mark step %d, %s, as done and show the next one", step.Number, step.Title)
	return []richtext.Button{{
		Action:   richtext.ActionDone,
		Label:    "Done → next",
		Primary:  !view.awaitsOwner(),
		Describe: richtext.Clean(hint, longestHint),
	}}
}

// defersQuestion reports whether the step's question stands under More, because the card is green or waits for a fix.
func (v View) defersQuestion() bool {
	asks := v.IncidentID != "" && !v.isAskedForStep && shownStep(v) != nil && v.Step.Question != nil
	return asks && (v.isCheckingFix() || chooseMark(v, primary(v)).urgency() == diagnose.NothingToDo)
}

// ListDeferredAnswers returns the buttons for a question that the card leaves to More.
func ListDeferredAnswers(view View) []richtext.Button {
	if !view.defersQuestion() || view.withholdsStep() {
		return nil
	}
	return listAnswerButtons(*view.Step)
}

// listAnswerButtons returns a button for each answer to a step's question. That of a choice has its id as the value.
func listAnswerButtons(step richtext.Step) []richtext.Button {
	describe := func(found string) string { return richtext.Clean("Say that "+found, longestHint) }

	var buttons []richtext.Button
	for _, choice := range step.Choices {
		buttons = append(buttons, richtext.Button{Action: richtext.ActionChoice, Label: choice.Label, Value: choice.ID, Describe: describe(choice.Found)})
	}

	if len(buttons) == 0 {
		buttons = []richtext.Button{
			{Action: richtext.ActionYes, Label: "Yes", Describe: describe(step.Question.Yes)},
			{Action: richtext.ActionNo, Label: "No", Describe: describe(step.Question.No)},
		}
	}

	return append(buttons, richtext.Button{Action: richtext.ActionDone, Label: "Can't tell", Describe: "Say that you can't tell, and show the next step"})
}
