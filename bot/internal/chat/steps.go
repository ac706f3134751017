package chat

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// markStep marks the step that the button was made for as done, skipped or answered.
func (b *batch) markStep(st incident.State, c slack.Click) string {
	_, made, _ := strings.Cut(c.Value, ".")
	made, shown, _ := strings.Cut(made, ".") // cards of earlier releases name no step

	done := st.DoneSteps()
	count, err := strconv.Atoi(made)
	if err != nil || count != len(done) || st.Diagnosis == nil {
		b.tell(c.ID, c.ResponseURL, "That step was marked already; the card shows the next one.")
		return "repeated"
	}

	open := slices.DeleteFunc(b.chat.Cards.View(st).Steps, func(step playbooks.Step) bool { return slices.Contains(done, step.ID) })
	if len(open) == 0 {
		b.tell(c.ID, c.ResponseURL, "All steps are done.")
		return "repeated"
	}

	i := slices.IndexFunc(open, func(step playbooks.Step) bool { return shown == "" || step.ID == shown })
	if i < 0 {
		b.tell(c.ID, c.ResponseURL, "That step no longer applies, so I marked nothing. I'm checking again, and the card will show the next one.")
		b.Step(st, incident.LookAsked{By: who(c.UserName, c.UserID)})
		return "repeated"
	}

	b.Step(st, newStepDone(st, open[i], c))
	return "ok"
}

func newStepDone(st incident.State, step playbooks.Step, c slack.Click) incident.StepDone {
	done := incident.StepDone{
		Step:    step.ID,
		Title:   step.Title,
		By:      who(c.UserName, c.UserID),
		ByID:    c.UserID,
		Class:   st.Advised().Primary().Class,
		Count:   len(st.DoneSteps()),
		Skipped: c.Action == playbooks.ActionSkip,
	}

	if step.MayFix() {
		done.Wait = step.Wait
		done.Restarts = step.Safety == playbooks.Restart
	}

	if step.Question == nil {
		return done
	}

	done.Question = step.Question.Text
	switch c.Action {
	case playbooks.ActionYes:
		done.Answer = diagnose.Yes
		done.Found = step.Question.Yes
	case playbooks.ActionNo:
		done.Answer = diagnose.No
		done.Found = step.Question.No
	default: // Can't tell, which is also what Done means on a card from before the step had a question
		done.Found = step.Question.Yes
	}

	return done
}

// withdrawAnswer opens the check again whose answer the button was made for.
func (b *batch) withdrawAnswer(st incident.State, c slack.Click) string {
	_, step, _ := strings.Cut(c.Value, ".")
	if last, found := st.LastAnswer(); !found || last.Step != step {
		b.tell(c.ID, c.ResponseURL, "That is no longer the last answer, so I took nothing back.")
		return "repeated"
	}

	b.Step(st, incident.AnswerWithdrawn{Step: step, By: who(c.UserName, c.UserID)})
	return "ok"
}

func (*Chat) canWithdraw(st incident.State) bool {
	_, hasAnswer := st.LastAnswer()
	return hasAnswer && st.Phase != incident.Closed
}
