package playbooks

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func (s *Set) listOutcomes(asking richtext.Step, v wording.View, done []string) richtext.Outcomes {
	if asking.Question == nil || richtext.FindAnswer(v.Situation.Answers, asking.ID, richtext.TraitsOf(&asking).Was) != diagnose.Unknown {
		return richtext.Outcomes{}
	}

	var outcomes richtext.Outcomes
	var groups []outcomeGroup

	answers := listAnswers(asking)
	isWarnedOf := func(other richtext.Step) bool { return warnsOfStep(asking, other) }

	picks := s.pickStepsOfAnswers(asking, v, done)
	for i, picked := range picks {
		outcomes.LiftWarning = outcomes.LiftWarning || slices.ContainsFunc(picked, isWarnedOf)
		groups = addOutcome(groups, answers[i].label, wording.DescribeOutcome(picked))
	}

	last := len(groups) - 1
	for i, group := range groups {
		heading := "If " + strings.Join(group.labels, " or ") + ":"
		if len(groups) == 1 {
			heading = "Either way:"
		} else if i == last && len(group.labels) > maxJoinedLabels {
			heading = "Otherwise:"
		}

		outcomes.Lines = append(outcomes.Lines, richtext.JoinSentences(richtext.InBold(heading), group.description))
	}

	// A question is no fix itself. Where the last line leads to one, its own answers follow.
	lastAnswer := slices.IndexFunc(answers, func(answer possibleAnswer) bool { return answer.label == groups[last].labels[0] })
	if picked := picks[lastAnswer]; len(picked) > 0 && mayListAnswersBelow(asking, picked[0]) {
		v.Situation = answers[lastAnswer].addTo(v.Situation)
		v.Steps = s.listSteps(*v.Diagnosis, v.Situation)

		outcomes.Lines[last] = richtext.JoinSentences(outcomes.Lines[last], wording.DescribeQuestion(picked[0], v.Situation))
		outcomes.Lines = append(outcomes.Lines, s.listOutcomes(picked[0], v, done).Lines...)
	}

	return outcomes
}

// maxJoinedLabels is how many answers the last line's heading names before it says "Otherwise".
const maxJoinedLabels = 2

// mayListAnswersBelow reports whether the answers to a following question can stand in one list with those to the first.
// Two pairs of "If yes" and "If no" couldn't be told apart.
func mayListAnswersBelow(asking, following richtext.Step) bool {
	return isHangQuestion(following) || (following.Question != nil && !following.MayFix() && len(asking.Choices) > 0)
}

// listFurtherSteps says what follows a step that doesn't help. A log alone gets no later check, so a second
// diagnosis would only repeat the first step.
func (s *Set) listFurtherSteps(v wording.View, done []string) []richtext.Rich {
	done = append(slices.Clone(done), v.Step.ID)

	following, found := findFirstOpen(v.Steps, done)
	if !found {
		return nil
	}

	line := richtext.JoinSentences(richtext.InBold("If it goes on:"), wording.DescribeOutcome([]richtext.Step{*following}))
	line = richtext.JoinSentences(line, wording.DescribeQuestion(*following, v.Situation))

	return append([]richtext.Rich{line}, s.listOutcomes(*following, v, done).Lines...)
}

// pickStepsOfAnswers returns the steps to name for each of [listAnswers].
func (s *Set) pickStepsOfAnswers(asking richtext.Step, v wording.View, done []string) (picked [][]richtext.Step) {
	var following [][]richtext.Step
	for _, answer := range listAnswers(asking) {
		following = append(following, s.listStepsAfter(asking, answer, v, done))
	}

	for i, steps := range following {
		others := slices.Concat(following[:i], following[i+1:])
		picked = append(picked, pickOutcomeSteps(steps, slices.Concat(others...)))
	}

	return picked
}

// possibleAnswer is an answer to a step's question, with the id under which it would be given.
type possibleAnswer struct {
	label, id string
	answer    diagnose.Answer
}

// addTo returns the situation as it would be after the answer.
func (a possibleAnswer) addTo(situation wording.Situation) wording.Situation {
	answers := map[string]diagnose.Answer{}
	maps.Copy(answers, situation.Answers)
	answers[a.id] = a.answer
	situation.Answers = answers

	return situation
}

func listAnswers(asking richtext.Step) []possibleAnswer {
	if len(asking.Choices) == 0 {
		return []possibleAnswer{{label: "yes", id: asking.ID, answer: diagnose.Yes}, {label: "no", id: asking.ID, answer: diagnose.No}}
	}

	var answers []possibleAnswer
	for _, choice := range asking.Choices {
		answers = append(answers, possibleAnswer{label: lowerLabel(choice.Label), id: choice.ID, answer: diagnose.Yes})
	}

	return answers
}

// lowerLabel fits a label into a sentence. A request's name, such as SyncGroup, keeps its capitals.
func lowerLabel(label string) string {
	if rest := label[1:]; rest != strings.ToLower(rest) {
		return label
	}

	return say.Lower(label)
}

// outcomeGroup has the answers that lead to the same steps.
type outcomeGroup struct {
	labels      []string
	description richtext.Rich
}

func addOutcome(groups []outcomeGroup, label string, description richtext.Rich) []outcomeGroup {
	for i := range groups {
		if groups[i].description.String() == description.String() {
			groups[i].labels = append(groups[i].labels, label)

			return groups
		}
	}

	return append(groups, outcomeGroup{labels: []string{label}, description: description})
}

func warnsOfStep(s, other richtext.Step) bool {
	for _, forbidden := range richtext.TraitsOf(&s).WarnsOf {
		if slices.ContainsFunc(richtext.TraitsOf(&other).Does, forbidden.Includes) {
			return true
		}
	}

	return false
}

// pickOutcomeSteps returns the first of the steps that an answer leads to. If that only looks, the change to the client
// that follows it is added, provided that no other answer leads there too.
func pickOutcomeSteps(steps, afterOtherAnswers []richtext.Step) []richtext.Step {
	if len(steps) < 2 || steps[0].MayFix() || steps[0].Question != nil {
		return richtext.First(1, steps)
	}

	fix := steps[1]
	isShared := slices.ContainsFunc(afterOtherAnswers, func(st richtext.Step) bool { return st.ID == fix.ID })
	if fix.Safety != richtext.ChangeClient || isShared {
		return steps[:1]
	}

	return steps[:2]
}

// listStepsAfter returns the steps that the card would offer after an answer, with the steps before the question done.
func (s *Set) listStepsAfter(asking richtext.Step, answer possibleAnswer, v wording.View, done []string) []richtext.Step {
	passed := slices.Clone(done)
	for _, st := range v.Steps {
		passed = append(passed, st.ID)
		if st.ID == asking.ID {
			break
		}
	}

	isPassed := func(st richtext.Step) bool { return st.IsDone(passed) }
	return slices.DeleteFunc(s.listSteps(*v.Diagnosis, answer.addTo(v.Situation)), isPassed)
}
