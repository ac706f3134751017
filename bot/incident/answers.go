package incident

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
)

// A step may ask a question, such as what the consumer's log says, and the answer picks the next step. An answer about
// a lost consumer holds for that loss, and is carried over when the same kind of loss repeats.

// FindAskingStep returns the id of the step that asked a question. A choice is stored as a Yes under "STEP/CHOICE".
func FindAskingStep(id string) string {
	step, _, _ := strings.Cut(id, "/")
	return step
}

func (d Done) isChoice() bool { return FindAskingStep(d.Step) != d.Step }

// isClue reports whether an answer says what a log shows, and so can change the diagnosis.
func (d Done) isClue() bool { return eviction.ReadLogSign(d.toGiven(d.Loss)) != "" }

func (d Done) toGiven(about diagnose.EarlierLoss) diagnose.GivenAnswer {
	return diagnose.GivenAnswer{Step: d.Step, Answer: d.Answer, Found: d.Found, At: d.At, About: about}
}

// Answers returns the answers to the questions of the card's playbook, by the id of the step that asked.
func (s State) Answers() map[string]diagnose.Answer {
	answers := map[string]diagnose.Answer{}
	for _, step := range s.Done {
		if step.Question != "" && s.countsAsDone(step) {
			answers[step.Step] = step.Answer
		}
	}
	return answers
}

// describeShownLoss returns the loss that the card's steps are about, and zero for other trouble.
func (s State) describeShownLoss() diagnose.EarlierLoss {
	return eviction.Describe(cmp.Or(s.Lead().Advised(), &diagnose.Diagnosis{}).Primary())
}

// IsAboutEarlierLoss reports whether the group has lost another consumer since an answer.
func (s State) IsAboutEarlierLoss(answer Done) bool {
	return answer.Loss.Times > 0 && eviction.EndsLater(s.describeShownLoss(), answer.Loss)
}

// isCarried reports whether the answer Done[i] applies to a new loss of the same kind, so that nobody is asked again.
func (s State) isCarried(i int) bool {
	answer := s.Done[i]
	isSettled := answer.Answer != diagnose.Unknown && answer.WithdrawnBy == ""
	if !isSettled || answer.Subject != s.Lead().Subject || s.countsAsDone(answer) {
		return false
	}
	return !s.isSuperseded(i) && eviction.Repeats(s.describeShownLoss(), answer.Loss)
}

// isSuperseded reports whether somebody has answered the question of Done[i] again, about the same consumer.
func (s State) isSuperseded(i int) bool {
	answer := s.Done[i]
	return slices.ContainsFunc(s.Done[i+1:], func(later Done) bool {
		isSameConsumer := later.Loss.Consumer == answer.Loss.Consumer && later.Loss.Host == answer.Loss.Host
		return isSameConsumer && FindAskingStep(later.Step) == FindAskingStep(answer.Step)
	})
}

// CarriedAnswers returns the answers about earlier losses of the present kind, oldest first.
func (s State) CarriedAnswers() (answers []diagnose.GivenAnswer) {
	for i, answer := range s.Done {
		if s.isCarried(i) {
			answers = append(answers, answer.toGiven(answer.Loss))
		}
	}
	return answers
}

// listGivenAnswers returns the answers about the leading group, as evidence for its next diagnosis. After a recovery the
// steps that were done or skipped are listed too, so that they aren't advised again.
func (s State) listGivenAnswers() (answers []diagnose.GivenAnswer) {
	lead := s.Lead()
	shown := s.describeShownLoss()

	for i, answer := range s.Done {
		switch {
		case answer.Question == "", answer.WithdrawnBy != "", answer.Subject != lead.Subject:
		case s.countsAsDone(answer) && (shown.Times > 0 || lead.IsOpen()):
			answers = append(answers, answer.toGiven(shown))
		case answer.Loss.Times > 0 && !s.isSuperseded(i):
			answers = append(answers, answer.toGiven(answer.Loss))
		}
	}

	if shown.Times == 0 || lead.IsOpen() {
		return answers
	}

	for _, step := range slices.Concat(s.Done, s.Skipped) {
		if step.Question == "" && s.countsAsDone(step) {
			answers = append(answers, step.toGiven(shown))
		}
	}
	return answers
}

// LastAnswer returns the newest answer that applies to the card.
func (s State) LastAnswer() (_ Done, found bool) {
	if i := s.findLastAnswer(); i >= 0 {
		return s.Done[i], true
	}
	return Done{}, false
}

func (s State) findLastAnswer() int {
	for i, step := range slices.Backward(s.Done) {
		if step.Question != "" && (s.countsAsDone(step) || s.isCarried(i)) {
			return i
		}
	}
	return -1
}

// AnswerWithdrawn takes back the last answer, if that is still the one to Step.
type AnswerWithdrawn struct{ Step, By string }

func (e AnswerWithdrawn) apply(m *move) {
	state := &m.state
	i := state.findLastAnswer()
	if i < 0 || state.Done[i].Step != e.Step {
		return
	}

	state.Done = slices.Clone(state.Done)
	state.Done[i].WithdrawnBy = e.By
	m.log(Entry{What: TakenBack, By: e.By, Step: new(state.Done[i])})
	m.checksNow = state.Done[i].isClue()
}

// Question is a step that asks something, as the card showed it.
type Question struct {
	Class diagnose.Class `json:"class"`
	Step  string         `json:"step"`
	Title string         `json:"title"`
	// Text is the question. Yes and No say what each answer means, as clauses for the card.
	Text string `json:"text"`
	Yes  string `json:"yes"`
	No   string `json:"no"`
}

// noteQuestion keeps the last few questions of the card. People need minutes to read a log, and a check may put another
// step on the card meanwhile.
func (s *State) noteQuestion(asked Question) {
	const most = 4
	if asked.Step != "" {
		s.Questions = keepLast(without(s.Questions, func(q Question) bool { return q.Step == asked.Step }), asked, most)
	}
}

// FindOpenQuestion returns a question that the card has asked in this occurrence, unless it was answered or skipped.
func (s State) FindOpenQuestion(step string) (_ Question, found bool) {
	isAnswered := slices.ContainsFunc(slices.Concat(s.Done, s.Skipped), func(done Done) bool {
		return FindAskingStep(done.Step) == step && done.Occurrence == s.Occurrence && done.WithdrawnBy == ""
	})

	i := slices.IndexFunc(s.Questions, func(q Question) bool { return q.Step == step })
	if i < 0 || isAnswered {
		return Question{}, false
	}
	return s.Questions[i], true
}
