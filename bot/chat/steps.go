package chat

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// markStep marks the step that the button was made for as done, skipped or answered.
func (b *batch) markStep(state incident.State, click slack.Click) string {
	// The value is INCIDENT.COUNT.STEP. COUNT is how many steps were done when the button was made. Cards of earlier
	// releases name no step, and a choice's button names the choice.
	_, rest, _ := strings.Cut(click.Value, ".")
	number, named, _ := strings.Cut(rest, ".")
	shown := incident.FindAskingStep(named)

	choice, isChoice := wording.LookupChoice(named)
	if isChoice != (click.Action == richtext.ActionChoice) {
		b.tell(click.ID, click.ResponseURL, "I don't know that answer, so I marked nothing.")
		return "repeated"
	}

	done := state.DoneSteps()
	if answer, isLate := b.findLateAnswer(state, shown, click); isLate {
		b.Step(state, withChoice(answer, choice))
		return "ok"
	}

	count, err := strconv.Atoi(number)
	if err != nil || count != len(done) || state.Diagnosis() == nil {
		b.tell(click.ID, click.ResponseURL, "That step was marked already; the card shows the next one.")
		return "repeated"
	}

	isDone := func(step richtext.Step) bool { return step.IsDone(done) }
	open := slices.DeleteFunc(b.chat.Cards.View(state).Steps, isDone)
	if len(open) == 0 {
		b.tell(click.ID, click.ResponseURL, "All steps are done.")
		return "repeated"
	}

	i := slices.IndexFunc(open, func(step richtext.Step) bool { return shown == "" || step.ID == shown })
	if i < 0 {
		b.tell(click.ID, click.ResponseURL, "That step no longer applies, so I marked nothing. "+
			"I'm checking again, and the card will show the next one.")
		b.Step(state, incident.CheckAsked{By: nameOrID(click.UserName, click.UserID)})
		return "repeated"
	}

	b.Step(state, withChoice(newStepDone(state, open[i], click), choice))
	return "ok"
}

// withChoice returns the event as a Yes under the id of the choice, if one was made.
func withChoice(done incident.StepDone, choice richtext.Choice) incident.StepDone {
	if choice.ID != "" {
		done.Step = choice.ID
		done.Answer = diagnose.Yes
		done.Found = choice.Found
	}

	return done
}

// findLateAnswer returns the event for an answer to a question that a check has taken off the card meanwhile.
func (b *batch) findLateAnswer(state incident.State, stepID string, click slack.Click) (_ incident.StepDone, found bool) {
	asked, isOpen := state.FindOpenQuestion(stepID)
	isAnswer := click.Action == richtext.ActionYes || click.Action == richtext.ActionNo || click.Action == richtext.ActionChoice
	isAsked := func(step richtext.Step) bool { return step.ID == stepID }

	if !isOpen || !isAnswer || slices.ContainsFunc(b.chat.Cards.View(state).Steps, isAsked) {
		return incident.StepDone{}, false
	}

	question := richtext.Question{Text: asked.Text, Yes: asked.Yes, No: asked.No}
	answer := newStepDone(state, richtext.Step{ID: asked.Step, Title: asked.Title, Question: &question}, click)
	answer.Class = asked.Class

	return answer, true
}

func newStepDone(state incident.State, step richtext.Step, click slack.Click) incident.StepDone {
	done := incident.StepDone{Count: len(state.DoneSteps()), Skipped: click.Action == richtext.ActionSkip}
	done.Done = incident.Done{
		Step:  step.ID,
		Title: step.Title,
		By:    nameOrID(click.UserName, click.UserID),
		ByID:  click.UserID,
		Class: state.Lead().Advised().Primary().Class,
	}

	if step.MayFix() {
		done.Wait = step.Wait
		done.Restarts = step.Safety == richtext.Restart
		done.StopsConsumers = step.Safety != richtext.ChangeBroker && step.Question == nil
	}

	if step.Question == nil {
		return done
	}

	done.Question = step.Question.Text
	switch click.Action {
	case richtext.ActionYes:
		done.Answer = diagnose.Yes
		done.Found = step.Question.Yes
	case richtext.ActionNo:
		done.Answer = diagnose.No
		done.Found = step.Question.No
	default: // Can't tell, which is also what Done means on a card from before the step had a question
		done.Found = step.Question.Yes
	}

	return done
}

// withdrawAnswer takes back the last answer to a step's question, if the button was made for that step.
func (b *batch) withdrawAnswer(state incident.State, click slack.Click) string {
	_, step, _ := strings.Cut(click.Value, ".")
	if last, found := state.LastAnswer(); !found || last.Step != step {
		b.tell(click.ID, click.ResponseURL, "That is no longer the last answer, so I took nothing back.")
		return "repeated"
	}

	b.Step(state, incident.AnswerWithdrawn{Step: step, By: nameOrID(click.UserName, click.UserID)})
	return "ok"
}

func (*Chat) canWithdraw(state incident.State) bool {
	_, hasAnswer := state.LastAnswer()
	return hasAnswer && state.Phase != incident.Closed
}
