package incident

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
)

// A playbook step may ask a question, such as what the consumer's log says, and the answer picks the next step. An
// answer about a lost consumer holds for that loss, and is carried over when the same kind of loss repeats. The rules
// also take an answer about the consumer's log as evidence.

// FindAskingStep returns the id of the step that asked a question, given the id under which the answer is stored. An
// answer that picks one of several choices is stored as a Yes under "STEP/CHOICE", for which the result is "STEP".
func FindAskingStep(id string) string {
	step, _, _ := strings.Cut(id, "/")
	return step
}

func (d Done) isChoice() bool { return FindAskingStep(d.Step) != d.Step }

// isClue reports whether a person's answer to a playbook question says what a consumer's log shows, such as a poll
// timeout. Such an answer can change the diagnosis, so a check has to follow at once. "Can't tell" doesn't count.
func (d Done) isClue() bool { return eviction.ReadLogSign(d.toGiven(d.Loss)) != "" }

// Answers returns what people have answered in Slack to the questions of the playbook that the card now shows, keyed by
// the id of the step that asked. Answers that were withdrawn, or were about other trouble, are left out.
func (s State) Answers() map[string]diagnose.Answer {
	answers := map[string]diagnose.Answer{}
	for _, d := range s.Done {
		if d.Question != "" && s.isDoneForCard(d) {
			answers[d.Step] = d.Answer
		}
	}
	return answers
}

// describeShownLoss returns which consumer the group has lost, when and how often, according to the diagnosis whose
// steps the card shows. People's answers are matched against that. It is zero if the card is about other trouble.
func (s *State) describeShownLoss() diagnose.EarlierLoss {
	if s.Advised() == nil {
		return diagnose.EarlierLoss{}
	}
	return eviction.Describe(s.Advised().Primary())
}

func (s *State) isAboutShownLoss(answer Done) bool {
	return answer.Subject == s.Lead && eviction.IsSameLoss(answer.Loss, s.describeShownLoss())
}

// IsAboutEarlierLoss reports whether a person's answer to a playbook question was about an earlier eviction, because
// the card's group has lost a consumer again since.
func (s State) IsAboutEarlierLoss(answer Done) bool {
	return answer.Loss.Times > 0 && eviction.EndsLater(s.describeShownLoss(), answer.Loss)
}

// showsSeparateLoss reports whether the group has lost a consumer in a new, separate event since a person answered the
// card's question. The answer then says nothing about the loss on the card. If the group's evictions repeat at
// intervals, they all count as one event.
func (s *State) showsSeparateLoss(answer Done) bool {
	isLater := s.describeShownLoss().First.After(answer.At)
	return isLater && s.LeadStanding().Course.Period == 0
}

// isCarried reports whether the answer Done[i] still applies although the group has lost a consumer again, so that
// people needn't be asked again. That is so if the new loss is of the same kind as the one that the answer was about,
// and nobody has withdrawn the answer or answered the question anew.
func (s *State) isCarried(i int) bool {
	answer := s.Done[i]
	isSettled := answer.Answer != diagnose.Unknown && answer.WithdrawnBy == ""
	if !isSettled || answer.Subject != s.Lead || s.isDoneForCard(answer) {
		return false
	}

	return !s.isSuperseded(i) && eviction.Repeats(s.describeShownLoss(), answer.Loss)
}

// isSuperseded reports whether a person's answer to a playbook question, stored at s.Done[i], is out of date because
// somebody answered the same question about the same consumer again later. The later answer then counts as evidence in
// its place.
func (s *State) isSuperseded(i int) bool {
	answer := s.Done[i]

	return slices.ContainsFunc(s.Done[i+1:], func(later Done) bool {
		isSameConsumer := later.Loss.Consumer == answer.Loss.Consumer && later.Loss.Host == answer.Loss.Host
		return isSameConsumer && FindAskingStep(later.Step) == FindAskingStep(answer.Step)
	})
}

// CarriedAnswers returns what people have answered, oldest first, when the group lost a consumer earlier in the same
// way as now. The playbooks decide from those answers whether they need to ask again.
func (s State) CarriedAnswers() []diagnose.GivenAnswer {
	var answers []diagnose.GivenAnswer
	for i, answer := range s.Done {
		if s.isCarried(i) {
			answers = append(answers, answer.toGiven(answer.Loss))
		}
	}
	return answers
}

// listGivenAnswers returns what people have answered to the playbook's questions about the card's main group, so that
// the next diagnosis of that group can use the answers as evidence. After a recovery, the steps that people did or
// skipped are listed too, with an empty answer, so that the bot doesn't advise them again.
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

// LastAnswer returns the newest answer that a person has given in Slack to a playbook question, such as what the
// consumer's log shows, and that still applies to the card. An answer about an earlier lost member applies too, if the
// present member was lost in the same way.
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

// AnswerWithdrawn is the event that somebody has taken back the last answer to a playbook question. Step is the id of
// the step that the Slack button was made for. The event is ignored if the last answer is now for another step.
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
	// Text is the question. Yes and No say what each answer means, as clauses for the card.
	Text string `json:"text"`
	Yes  string `json:"yes"`
	No   string `json:"no"`
}

const maxQuestions = 4

// noteQuestion remembers a playbook question that the card has shown, so that a late answer is still accepted. People
// need minutes to look into a log, for example, and a check may put another step on the card meanwhile.
func (m *move) noteQuestion(asked Question) {
	if asked.Step == "" {
		return
	}

	others := slices.DeleteFunc(slices.Clone(m.state.Questions), func(q Question) bool { return q.Step == asked.Step })
	m.state.Questions = keepLast(others, asked, maxQuestions)
}

// FindOpenQuestion returns the question that the card has asked in the given playbook step, such as what a consumer's
// log says, so that a late click on an answer is still accepted. found is false if the card hasn't asked that question
// since the trouble last began, or if somebody has answered or skipped it since then.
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

// followsAnswer reports whether a new finding names another cause for the eviction on the card only because a person
// has answered a playbook's question in Slack, or has taken an answer back. The bot then needn't announce the new cause
// in the thread. before and standing are the group's measurements at the previous check and at this one.
func followsAnswer(cause, finding diagnose.Finding, before, standing Standing) bool {
	restsOnAnswer := before.Evictions.Basis == diagnose.BasisAnswer || standing.Evictions.Basis == diagnose.BasisAnswer
	isSameLoss := cause.Subject == finding.Subject && eviction.IsSameLoss(eviction.Describe(cause), eviction.Describe(finding))

	return restsOnAnswer && isSameLoss && cause.Class != finding.Class && finding.Class == standing.Evictions.Class
}
