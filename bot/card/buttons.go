package card

import (
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// buttonsInRow is how many buttons Slack shows side by side. More has all that find no room.
const buttonsInRow = 5

// buttonsBesideStep is how many buttons a card has besides those of its step.
const buttonsBesideStep = 4

// listCardButtons returns one row: the owner's button, the step's, as many others as fit, and More. The answers to a
// question that a log can settle get a row of their own above it, so that there is room for Paste log. offered are the
// buttons that the playbooks gave the card.
func (w *Writer) listCardButtons(state incident.State, view wording.View, offered []richtext.Button) []richtext.Button {
	asks := view.Step != nil && view.Step.Question != nil && slices.ContainsFunc(offered, isStepAction)
	hasChoices := asks && len(view.Step.Choices) > 0
	takesLog := hasChoices || wantsLog(state) || (asks && state.Cause().Class.Is(diagnose.TellsLosses))
	hasAnswerRow := hasChoices || (asks && takesLog && w.HasForms)

	var answers, row, spare, more []richtext.Button
	for _, button := range offered {
		button.Value = writeButtonValue(state, view, button)

		switch {
		case button.Action == richtext.ActionMore:
			more = append(more, button)
		case button.Action == richtext.ActionCheckAgain:
			spare = append(spare, button)
		case hasAnswerRow && isStepAction(button):
			answers = append(answers, button)
		case button.Action == richtext.ActionDone && !asks:
			skip := richtext.Button{
				Action:   richtext.ActionSkip,
				Label:    "Skip",
				Value:    button.Value,
				Describe: "Pass over this step, and show the next one",
			}
			row = append(row, button, skip)
		default:
			row = append(row, button)
		}
	}

	// Slack may hide a row's sixth button, which here would be Can't tell.
	if len(answers) > buttonsInRow {
		row = slices.Concat(answers[buttonsInRow:], row)
		answers = answers[:buttonsInRow]
	}

	spare = append(w.listSpareButtons(state, takesLog), spare...)
	others := slices.DeleteFunc(slices.Clone(row), func(b richtext.Button) bool { return isStepAction(b) || b.Action == richtext.ActionSkip })
	room := max(0, min(buttonsInRow-len(row), buttonsBesideStep-len(others))-len(more))

	row = slices.Concat(row, spare[:min(room, len(spare))], more)
	if hasAnswerRow && len(row) > 0 {
		row[0].NewRow = true
	}

	return append(answers, row...)
}

// writeButtonValue names the incident, and for a step's button its number and id: a card may be a minute behind its
// diagnosis.
func writeButtonValue(state incident.State, view wording.View, button richtext.Button) string {
	value := state.ID + "." + strconv.Itoa(len(state.DoneSteps()))

	switch {
	case button.Action == richtext.ActionChoice:
		return value + "." + button.Value
	case isStepAction(button):
		return value + "." + view.Step.ID
	}
	return value
}

// ListDeferredAnswers returns the buttons for a question that the card leaves to More.
func ListDeferredAnswers(state incident.State, view wording.View) []richtext.Button {
	answers := wording.ListDeferredAnswers(view)
	for i := range answers {
		answers[i].Value = writeButtonValue(state, view, answers[i])
		answers[i].NewRow = i%buttonsInRow == 0
	}
	return answers
}

// isStepAction reports whether a button marks the card's step as done, or answers its question.
func isStepAction(button richtext.Button) bool {
	return button.Action == richtext.ActionDone ||
		button.Action == richtext.ActionYes ||
		button.Action == richtext.ActionNo ||
		button.Action == richtext.ActionChoice
}

// listSpareButtons returns the buttons that stand on the card if it has room, the most useful first.
func (w *Writer) listSpareButtons(state incident.State, takesLog bool) (spare []richtext.Button) {
	if state.Diagnosis() == nil || state.Closure() != nil || !state.IsOpen() {
		return nil
	}

	answer, hasAnswer := state.LastAnswer()
	if hasAnswer && (state.Done[len(state.Done)-1].Question != "" || answer.Occurrence < state.Occurrence) {
		spare = append(spare, NewWithdrawButton(state))
	}
	if !w.HasForms {
		return spare
	}

	// A group without members is more often planned than a case for a log.
	isEmptyGroup := state.Cause().Class == diagnose.GroupWithoutMembers
	if takesLog && !isEmptyGroup {
		spare = append(spare, richtext.Button{
			Action: richtext.ActionPasteLog, Label: PasteLogLabel, Value: state.ID, Describe: PasteLogHint,
		})
	}

	canMute := !state.IsTroubled() || state.IsInTrouble()
	if canMute {
		spare = append(spare, NewExpectedButton(state.ID))
	}
	if canMute && w.CanSilence(state) {
		spare = append(spare, richtext.Button{
			Action: richtext.ActionSilence, Label: SilenceLabel, Value: state.ID, Describe: SilenceHint,
		})
	}

	return spare
}

// wantsLog reports whether a consumer's or a coordinator's log could decide what a group's card leaves open.
func wantsLog(state incident.State) bool {
	cause := state.Cause()
	target := state.Target()

	group, isOfGroup := diagnose.ParseGroupSubject(cause.Subject)
	if !isOfGroup || group != target.Group {
		return false
	}

	isUnconfirmedLoss := cause.Class.Is(diagnose.TellsLosses) && cause.Confidence != diagnose.Confirmed
	return isUnconfirmedLoss || cause.Class == diagnose.GroupWithoutMembers || !cause.Class.Decides()
}

// describeLogAndPlan returns the card's small print on what people have told the bot: a pasted log, and planned work.
func describeLogAndPlan(state incident.State, view wording.View) (line richtext.Rich) {
	addPart := func(spans ...richtext.Span) {
		if len(line) > 0 {
			line = append(line, richtext.Span{Text: " · "})
		}
		line = append(line, spans...)
	}

	if pasted, found := state.FindDecidingLog(); found {
		addPart(
			richtext.Span{Text: "the cause rests on the log that "},
			richtext.Somebody(pasted.By, pasted.ByID),
			richtext.Span{Text: " gave"},
		)
	}

	if !view.PlannedUntil.IsZero() && state.IsOpen() {
		plan := state.FindMute(incident.MutePlanned).Plan

		// The planner's name is plain text: as a Slack mention, it would notify them with each new card.
		addPart(richtext.Span{Text: richtext.Clean(plan.By, MaxName) + " has planned this until "}, Dated(plan.Until))
		if plan.Words != "" {
			line = append(line, richtext.Span{Text: ": “" + richtext.Clean(plan.Words, MaxListedNote) + "”"})
		}
	}

	return line
}

// NewExpectedButton opens the form for planned work, a job, a retired group or a false alarm.
func NewExpectedButton(id string) richtext.Button {
	return richtext.Button{Action: richtext.ActionExpected, Label: ExpectedLabel, Value: id, Describe: ExpectedHint}
}

// NewWithdrawButton returns the button that takes back an incident's last answer, and no later one.
func NewWithdrawButton(state incident.State) richtext.Button {
	last, _ := state.LastAnswer()
	return richtext.Button{
		Action:   richtext.ActionWithdraw,
		Label:    WithdrawLabel,
		Value:    state.ID + "." + last.Step,
		Describe: WithdrawHint,
	}
}

// The words of the buttons that stand on the card or under More.
const (
	SilenceLabel  = "Silence…"
	SilenceHint   = "Choose for how long these alerts stay quiet"
	ExpectedLabel = "Expected…"
	ExpectedHint  = "Say that it is planned work, a job, retired, or a false alarm"
	WithdrawLabel = "Undo answer"
	WithdrawHint  = "Take back the last answer, and ask its question again"
	PasteLogLabel = "Paste log…"
	PasteLogHint  = "Give log lines as evidence"
)
