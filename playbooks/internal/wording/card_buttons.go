package wording

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const describeMore = "Show me the steps and what was ruled out"

// listButtons returns the buttons of an incident's card. One that would do nothing is not shown.
func listButtons(view View) []Button {
	if view.IncidentID == "" {
		return nil
	}

	buttons := append(listOwnerButtons(view), listStepButtons(view)...)

	if view.Course.MayBeJob && !view.Course.isCommonOutage() {
		buttons = append(buttons, Button{Action: ActionJob, Label: "It's a job", Describe: "Say how often this group runs"})
	}
	if view.Phase != PhaseLooking || view.Trouble != "" {
		buttons = append(buttons, Button{Action: ActionLookAgain, Label: "Check again", Describe: "Read the evidence again now"})
	}
	if view.Diagnosis != nil || view.Trouble != "" {
		buttons = append(buttons, Button{Action: ActionMore, Label: "More", Describe: describeMore})
	}

	for i := range buttons {
		buttons[i].Value = view.IncidentID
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
func listOwnerButtons(view View) []Button {
	isOver := view.hasEnded() && view.Course.AckedUntil.IsZero()

	switch {
	case isOver, view.Course.isClosed():
		return nil
	case view.AckedBy == "":
		return []Button{{
			Action:   ActionAcknowledge,
			Label:    "Acknowledge",
			Primary:  view.awaitsOwner(),
			Describe: "Say that you are on it",
		}}
	}

	return []Button{{Action: ActionRelease, Label: "Unacknowledge", Describe: "Say that nobody is on it any more"}}
}

// listStepButtons returns Done for the card's step, or the answers to its question.
func listStepButtons(view View) []Button {
	const longestHint = 75

	step := shownStep(view)
	if step == nil || view.withholdsStep() {
		return nil
	}

	if asked := view.Step.Question; asked != nil {
		return []Button{
			{Action: ActionYes, Label: "Yes", Describe: Clean("Say that "+asked.Yes, longestHint)},
			{Action: ActionNo, Label: "No", Describe: Clean("Say that "+asked.No, longestHint)},
			{Action: ActionDone, Label: "Can't tell", Describe: "Say that you can't tell, and show the next step"},
		}
	}

	hint := fmt.Sprintf("Mark step %d, %s, as done and show the next one", step.Number, step.Title)
	return []Button{{
		Action:   ActionDone,
		Label:    "Done → next",
		Primary:  !view.awaitsOwner(),
		Describe: Clean(hint, longestHint),
	}}
}
