package incident

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/eviction"
)

// A step may ask a question, and the answer picks the playbook's branch. An answer about a lost consumer holds for that
// loss, and is carried over to its repeats. The rules also take an answer about the consumer's log as a clue.

// FindAskingStep returns the id of the step that an id belongs to. A choice among several answers is stored as a Yes
// under STEP/CHOICE.
func FindAskingStep(id string) string {
	step, _, _ := strings.Cut(id, "/")
	return step
}

func (d Done) isChoice() bool { return FindAskingStep(d.Step) != d.Step }

// isClue reports whether the rules weigh the answer, so that a check has to follow it at once.
func (d Done) isClue() bool { return eviction.ReadLogSign(d.toGiven(d.Loss)) != "" }

// Answers returns the answers that hold for the card's playbook, by the id of the step that asked.
func (s State) Answers() map[string]diagnose.Answer {
	answers := map[string]diagnose.Answer{}
	for _, d := range s.Done {
		if d.Question != "" && s.isDoneForCard(d) {
			answers[d.Step] = d.Answer
		}
	}
	return answers
}

// describeShownLoss describes the finding that the card's steps are for.
func (s *State) describeShownLoss() diagnose.EarlierLoss {
	if s.Advised() == nil {
		return diagnose.EarlierLoss{}
	}
	return eviction.Describe(s.Advised().Primary())
}

func (s *State) isAboutShownLoss(answer Done) bool {
	return answer.Subject == s.Lead && eviction.IsSameLoss(answer.Loss, s.describeShownLoss())
}

// IsAboutEarlierLoss reports whether the card's group has lost a consumer again since an answer's loss.
func (s State) IsAboutEarlierLoss(answer Done) bool {
	return answer.Loss.Times > 0 && eviction.EndsLater(s.describeShownLoss(), answer.Loss)
}

// showsSeparateLoss reports whether the card has gone on to a later loss than an answer's, other than in a loop.
func (s *State) showsSeparateLoss(answer Done) bool {
	isLater := s.describeShownLoss().First.After(answer.At)
	return isLater && s.LeadStanding().Course.Period == 0
}

// isCarried reports whether Done[i] is the last word on its question, and was said of an earlier loss like the card's.
func (s *State) isCarried(i int) bool {
	answer := s.Done[i]
	isSettled := answer.Answer != diagnose.Unknown && answer.WithdrawnBy == ""
	if !isSettled || answer.Subject != s.Lead || s.isDoneForCard(answer) {
		return false
	}

	return !s.isSuperseded(i) && eviction.Repeats(s.describeShownLoss(), answer.Loss)
}

// isSuperseded reports whether somebody has since answered the same question about the same consumer.
func (s *State) isSuperseded(i int) bool {
	answer := s.Done[i]

	return slices.ContainsFunc(s.Done[i+1:], func(later Done) bool {
		isSameConsumer := later.Loss.Consumer == answer.Loss.Consumer && later.Loss.Host == answer.Loss.Host
		return isSameConsumer && FindAskingStep(later.Step) == FindAskingStep(answer.Step)
	})
}

// CarriedAnswers returns the answers about earlier losses that the card's loss repeats, oldest first. The playbooks
// decide whether they count.
func (s State) CarriedAnswers() []diagnose.GivenAnswer {
	var answers []diagnose.GivenAnswer
	for i, answer := range s.Done {
		if s.isCarried(i) {
			answers = append(answers, answer.toGiven(answer.Loss))
		}
	}
	return answers
}

// listGivenAnswers returns the answers that may hold in a fresh diagnosis of the leading group. After a recovery, a
// step that was done or skipped counts as one without a result, so that no answer advises it again.
func (s *State) listGivenAnswers() []diagnose.GivenAnswer {
	shown := s.describeShownLoss()

	var answers []diagnose.GivenAnswer
	for i, answer := range s.Done {
		isAboutLoss := answer.Loss.Times > 0

		switch {
		case answer.Question == "", answer.WithdrawnBy != "", answer.Subject != s.Lead:
		case s.isDoneForCard(answer) && (shown.Times > 0 || !s.hasRecovered()):
			answers = append(answers, answer.toGiven(shown))
		case isAboutLoss && !s.isSuperseded(i):
			answers = append(answers, answer.toGiven(answer.Loss))
		}
	}

	if shown.Times == 0 || !s.hasRecovered() {
		return answers
	}

	for _, step := range slices.Concat(s.Done, s.Skipped) {
		if step.Question == "" && s.isDoneForCard(step) {
			answers = append(answers, step.toGiven(shown))
		}
	}

	return answers
}

func (d Done) toGiven(about diagnose.EarlierLoss) diagnose.GivenAnswer {
	return diagnose.GivenAnswer{Step: d.Step, Answer: d.Answer, Found: d.Found, At: d.At, About: about}
}

// LastAnswer returns the step with the newest of the [State.Answers] and the [State.CarriedAnswers].
func (s State) LastAnswer() (_ Done, found bool) {
	if i := s.findLastAnswer(); i >= 0 {
		return s.Done[i], true
	}
	return Done{}, false
}

func (s *State) findLastAnswer() int {
	for i := len(s.Done) - 1; i >= 0; i-- {
		if s.Done[i].Question != "" && (s.isDoneForCard(s.Done[i]) || s.isCarried(i)) {
			return i
		}
	}
	return -1
}

// AnswerWithdrawn says that somebody took back the last answer. Step is the one that their button was made for.
type AnswerWithdrawn struct{ Step, By string }

func (e AnswerWithdrawn) apply(m *move) {
	i := m.state.findLastAnswer()
	if i < 0 || m.state.Done[i].Step != e.Step {
		return
	}

	m.state.Done[i].WithdrawnBy = e.By
	m.requestEdit()
	m.checkNow = m.checkNow || m.state.Done[i].isClue()
}

// Question is a step that asks something, as the card showed it.
type Question struct {
	Class diagnose.Class `json:"class"`
	Step  string         `json:"step"`
	Title string         `json:"title"`
	// Text is the question. Yes and No word its answers as clauses.
	Text string `json:"text"`
	Yes  string `json:"yes"`
	No   string `json:"no"`
}

const maxQuestions = 4

// noteQuestion remembers what the card has asked. Finding out takes minutes, in which a check may change the step and
// the next one change it back.
func (m *move) noteQuestion(asked Question) {
	if asked.Step == "" {
		return
	}

	others := slices.DeleteFunc(slices.Clone(m.state.Questions), func(q Question) bool { return q.Step == asked.Step })
	m.state.Questions = keepLast(others, asked, maxQuestions)
}

// FindOpenQuestion returns a question that the card has asked in this occurrence, unless it has an answer.
func (s State) FindOpenQuestion(step string) (_ Question, found bool) {
	isAnswered := slices.ContainsFunc(slices.Concat(s.Done, s.Skipped), func(done Done) bool {
		return FindAskingStep(done.Step) == step && s.isOfOccurrence(done) && done.WithdrawnBy == ""
	})

	i := slices.IndexFunc(s.Questions, func(q Question) bool { return q.Step == step })
	if i < 0 || isAnswered {
		return Question{}, false
	}

	return s.Questions[i], true
}

// followsAnswer reports whether a finding tells the card's loss under another cause, because somebody has given an answer
// about it or taken one back. before is the group's standing at the previous check.
func followsAnswer(cause, finding diagnose.Finding, before, standing Standing) bool {
	restsOnAnswer := before.Evictions.Basis == diagnose.BasisAnswer || standing.Evictions.Basis == diagnose.BasisAnswer
	isSameLoss := cause.Subject == finding.Subject && eviction.IsSameLoss(eviction.Describe(cause), eviction.Describe(finding))

	return restsOnAnswer && isSameLoss && cause.Class != finding.Class && finding.Class == standing.Evictions.Class
}
