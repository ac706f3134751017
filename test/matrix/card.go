package matrix

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Press is a button that was pressed before the first changing step.
type Press struct {
	Step   string `json:"step"`
	Asked  string `json:"asked"` // the question, or else the title
	Button string `json:"button"`
}

var answerButtons = map[diagnose.Answer]string{diagnose.Yes: "Yes", diagnose.No: "No", diagnose.Unknown: "Can't tell"}

// pressedCard is a diagnosis's card after some presses.
type pressedCard struct {
	books     *playbooks.Set
	diagnosis *diagnose.Diagnosis
	done      []string
	answers   map[string]diagnose.Answer
}

func newCard(books *playbooks.Set, diagnosis diagnose.Diagnosis) pressedCard {
	return pressedCard{books: books, diagnosis: &diagnosis, answers: map[string]diagnose.Answer{}}
}

// findStep returns nil when all steps are done.
func (c pressedCard) findStep() *richtext.Step {
	view := wording.View{Diagnosis: c.diagnosis, Situation: wording.Situation{Answers: c.answers}}
	return c.books.Fill(view, c.done).Step
}

func (c pressedCard) press(step *richtext.Step, answer diagnose.Answer) pressedCard {
	c.done = append(slices.Clone(c.done), step.ID)
	if step.Question != nil {
		c.answers = maps.Clone(c.answers)
		c.answers[step.ID] = answer
	}
	return c
}

// choose presses the button of one of a step's choices.
func (c pressedCard) choose(choice richtext.Choice) pressedCard {
	c.done = append(slices.Clone(c.done), choice.ID)
	c.answers = maps.Clone(c.answers)
	c.answers[choice.ID] = diagnose.Yes
	return c
}

// findQuestionName also searches the playbooks to which a choice can lead from any other.
func (c pressedCard) findQuestionName(step *richtext.Step) string {
	for _, class := range []diagnose.Class{step.Playbook, diagnose.PollInterval, diagnose.SessionTimeout} {
		book, _ := c.books.Show(class)
		for _, def := range book.Steps {
			if def.ID == step.ID && def.Asks != nil {
				return def.Asks.Name
			}
		}
	}
	return ""
}

// follow presses buttons until a step changes something. That step is nil if none does.
func (c pressedCard) follow(log clientLog) ([]Press, *richtext.Step) {
	var presses []Press

	for {
		step := c.findStep()
		if step == nil || step.MayFix() {
			return presses, step
		}

		if choice, fits := log.choose(step.Choices); fits {
			presses = append(presses, Press{Step: step.ID, Asked: step.Question.Text, Button: choice.Label})
			c = c.choose(choice)

			continue
		}

		answer := diagnose.Unknown
		press := Press{Step: step.ID, Asked: step.Title, Button: "Done"}
		if step.Question != nil {
			answer = log.answer(c.findQuestionName(step))
			press.Asked = step.Question.Text
			press.Button = answerButtons[answer]
		}

		presses = append(presses, press)
		c = c.press(step, answer)
	}
}

// listReachableSteps goes down every path of answers.
func (c pressedCard) listReachableSteps() []*richtext.Step {
	step := c.findStep()
	if step == nil {
		return nil
	}

	answers := []diagnose.Answer{diagnose.Unknown}
	if step.Question != nil && len(step.Choices) == 0 {
		answers = append(answers, diagnose.Yes, diagnose.No)
	}

	steps := []*richtext.Step{step}
	for _, answer := range answers {
		steps = append(steps, c.press(step, answer).listReachableSteps()...)
	}
	for _, choice := range step.Choices {
		steps = append(steps, c.choose(choice).listReachableSteps()...)
	}
	return steps
}

// followCard follows the card of the set-up with all ACLs. It applies nothing.
func (r Run) followCard(pair Pair, books *playbooks.Set, pasteLog bool) (Cure, error) {
	cure := Cure{Pair: pair.Name(), Mechanism: pair.findMechanism()}
	if doubt := r.findDoubt(pair); doubt != nil {
		cure.conclude(doubted, doubt)
		return cure, nil
	}

	verdicts, err := r.replay(pair, fullAccess)
	if err != nil {
		return cure, err
	}

	pasted := pastedNothing
	if pasteLog {
		pasted = pastedClient
	}
	diagnosis := verdicts[slices.Index(pastes, pasted)].Diagnosis
	cure.Headline = diagnosis.Primary().Headline

	presses, step := newCard(books, diagnosis).follow(clientLog(r.logs[pair.Name()].client))
	cure.Presses = presses
	if step != nil {
		cure.Step = step.Title
		cure.StepID = fmt.Sprintf("%s/%s", step.Playbook, step.ID)
		cure.Change = readChange(step.View, pair.PairKind)
	}
	return cure, nil
}

// FollowCards says for each recorded pair what PlayCures would press and apply, with the playbooks of this checkout.
func (r Run) FollowCards(pasteLog bool) ([]Cure, error) {
	books, err := playbooks.Default()
	if err != nil {
		return nil, err
	}

	var cures []Cure
	for _, pair := range r.Pairs {
		if pair.hasNoCureToTry() {
			continue
		}

		cure, err := r.followCard(pair, books, pasteLog)
		if err != nil {
			return nil, err
		}
		cures = append(cures, cure)
	}
	return cures, nil
}
