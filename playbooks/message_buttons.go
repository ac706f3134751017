package playbooks

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// listButtons follow the state: a button that would do nothing is not shown.
func listButtons(v View) []Button {
	if v.IncidentID == "" {
		return nil
	}

	out := append(listOwnerButtons(v), listStepButtons(v)...)

	if v.Course.MayBeJob && len(v.Course.Groups) == 0 {
		out = append(out, Button{Action: ActionJob, Label: "It's a job", Describe: "Say how often this group runs"})
	}
	if v.Phase != PhaseLooking || v.Trouble != "" {
		out = append(out, Button{Action: ActionLookAgain, Label: "Check again", Describe: "Read the evidence again now"})
	}
	if v.Diagnosis != nil || v.Trouble != "" {
		out = append(out, Button{Action: ActionMore, Label: "More", Describe: describeMore})
	}

	for i := range out {
		out[i].Value = v.IncidentID
	}

	return out
}

// awaitsOwner reports whether the card is red, and nobody has said that they are on it.
func (v View) awaitsOwner() bool {
	return v.AckedBy == "" && v.Diagnosis != nil && chooseMark(v, primary(v)).urgency() == diagnose.ActNow
}

func listOwnerButtons(v View) []Button {
	isOver := v.Phase == PhaseResolved && v.Course.AckedUntil.IsZero()

	switch {
	case isOver, v.Course.Closure.As != "":
		return nil
	case v.AckedBy == "":
		return []Button{{Action: ActionAcknowledge, Label: "Acknowledge", Primary: v.awaitsOwner(), Describe: "Say that you are on it"}}
	}

	return []Button{{Action: ActionRelease, Label: "Unacknowledge", Describe: "Say that nobody is on it any more"}}
}

func listStepButtons(v View) []Button {
	step := shownStep(v)
	if step == nil {
		return nil
	}

	const longestHint = 75
	if question := findQuestion(v); question != nil {
		return []Button{
			{Action: ActionYes, Label: "Yes", Describe: Clean("Say that "+question.Yes, longestHint)},
			{Action: ActionNo, Label: "No", Describe: Clean("Say that "+question.No, longestHint)},
			{Action: ActionDone, Label: "Can't tell", Describe: "Say that you can't tell, and show the next step"},
		}
	}

	hint := fmt.Sprintf("Mark step %d, %s, as done and show the next one", step.Number, step.Title)
	return []Button{{Action: ActionDone, Label: "Done → next", Primary: !v.awaitsOwner(), Describe: Clean(hint, longestHint)}}
}

// askQuestion ends a step that asks one. Without buttons to answer it, it says where each answer leads.
func askQuestion(v View) Rich {
	if question := findQuestion(v); question != nil {
		return bold(question.Text)
	}
	return v.Step.branches
}

// findQuestion returns what the step of an incident's card asks, nil if it asks nothing. An answer has no buttons for that.
func findQuestion(v View) *Question {
	if v.IncidentID == "" || shownStep(v) == nil {
		return nil
	}
	return v.Step.Question
}
