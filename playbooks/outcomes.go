package playbooks

import (
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/wording"
)

func (s *Set) listOutcomes(asking Step, v View, done []string) richtext.Outcomes {
	if asking.Question == nil || richtext.FindAnswer(v.Situation.Answers, asking.ID, richtext.TraitsOf(&asking).Was) != diagnose.Unknown {
		return richtext.Outcomes{}
	}

	afterYes := s.listStepsAfter(asking, diagnose.Yes, v, done)
	afterNo := s.listStepsAfter(asking, diagnose.No, v, done)
	ifYes := pickOutcomeSteps(afterYes, afterNo)
	ifNo := pickOutcomeSteps(afterNo, afterYes)

	yes := wording.DescribeOutcome(ifYes)
	no := wording.DescribeOutcome(ifNo)

	lines := []Rich{richtext.JoinSentences(richtext.InBold("If yes:"), yes), richtext.JoinSentences(richtext.InBold("If no:"), no)}
	if yes.String() == no.String() {
		lines = []Rich{richtext.JoinSentences(richtext.InBold("Either way:"), yes)}
	}

	isWarnedOf := func(other Step) bool { return warnsOfStep(asking, other) }
	return richtext.Outcomes{Lines: lines, LiftWarning: slices.ContainsFunc(slices.Concat(ifYes, ifNo), isWarnedOf)}
}

func warnsOfStep(s, other Step) bool {
	for _, forbidden := range richtext.TraitsOf(&s).WarnsOf {
		if slices.ContainsFunc(richtext.TraitsOf(&other).Does, forbidden.Includes) {
			return true
		}
	}

	return false
}

// pickOutcomeSteps returns the first of the steps that an answer leads to. If that only looks, the change to the client
// that follows it is added, provided that the other answer doesn't lead there too.
func pickOutcomeSteps(steps, afterOtherAnswer []Step) []Step {
	if len(steps) < 2 || steps[0].MayFix() || steps[0].Question != nil {
		return richtext.First(1, steps)
	}

	fix := steps[1]
	isShared := slices.ContainsFunc(afterOtherAnswer, func(st Step) bool { return st.ID == fix.ID })
	if fix.Safety != ChangeClient || isShared {
		return steps[:1]
	}

	return steps[:2]
}

// listStepsAfter returns the steps that the card would offer after an answer, with the steps before the question done.
func (s *Set) listStepsAfter(asking Step, answer diagnose.Answer, v View, done []string) []Step {
	situation := v.Situation
	situation.Answers = map[string]diagnose.Answer{}
	maps.Copy(situation.Answers, v.Situation.Answers)
	situation.Answers[asking.ID] = answer

	passed := slices.Clone(done)
	for _, st := range v.Steps {
		passed = append(passed, st.ID)
		if st.ID == asking.ID {
			break
		}
	}

	isPassed := func(st Step) bool { return st.IsDone(passed) }
	return slices.DeleteFunc(s.listSteps(*v.Diagnosis, situation), isPassed)
}
