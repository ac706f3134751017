package playbooks

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A step's question for a reader who has no buttons to answer it.

// describeQuestion words a step's question, with its answer if somebody has given one.
func describeQuestion(st Step, situation Situation) Rich {
	if st.Question == nil {
		return nil
	}

	question := bold(st.Question.Text)

	switch findAnswer(situation.Answers, st.ID, st.was) {
	case diagnose.Yes:
		return joinSentences(question, T("Yes: "+st.Question.Yes+"."))
	case diagnose.No:
		return joinSentences(question, T("No: "+st.Question.No+"."))
	default:
		return question
	}
}

// outcomes say what to do after each answer to an open question, in a line each.
type outcomes struct {
	lines []Rich
	// liftWarning says that an answer leads to what the step's Don't postpones. The lines then take its place.
	liftWarning bool
}

// shownOutcomes returns those of the next step, unless buttons take its answer.
func (v View) shownOutcomes() outcomes {
	if v.IncidentID != "" && !v.lacksButtons {
		return outcomes{}
	}
	return v.Step.outcomes
}

func (s *Set) listOutcomes(asking Step, v View, done []string) outcomes {
	if asking.Question == nil || findAnswer(v.Situation.Answers, asking.ID, asking.was) != diagnose.Unknown {
		return outcomes{}
	}

	afterYes := s.listStepsAfter(asking, diagnose.Yes, v, done)
	afterNo := s.listStepsAfter(asking, diagnose.No, v, done)
	ifYes := pickOutcomeSteps(afterYes, afterNo)
	ifNo := pickOutcomeSteps(afterNo, afterYes)

	yes := describeOutcome(ifYes)
	no := describeOutcome(ifNo)

	lines := []Rich{joinSentences(bold("If yes:"), yes), joinSentences(bold("If no:"), no)}
	if yes.String() == no.String() {
		lines = []Rich{joinSentences(bold("Either way:"), yes)}
	}

	return outcomes{lines: lines, liftWarning: slices.ContainsFunc(slices.Concat(ifYes, ifNo), asking.warnsOfStep)}
}

func (s Step) warnsOfStep(other Step) bool {
	for _, forbidden := range s.warnsOf {
		if slices.ContainsFunc(other.does, forbidden.Includes) {
			return true
		}
	}

	return false
}

// pickOutcomeSteps returns the first of the steps that an answer leads to. If that only looks, the change to the client
// that follows it is added, provided that the other answer doesn't lead there too.
func pickOutcomeSteps(steps, afterOtherAnswer []Step) []Step {
	if len(steps) < 2 || steps[0].MayFix() || steps[0].Question != nil {
		return first(1, steps)
	}

	fix := steps[1]
	isShared := slices.ContainsFunc(afterOtherAnswer, func(st Step) bool { return st.ID == fix.ID })
	if fix.Safety != ChangeClient || isShared {
		return steps[:1]
	}

	return steps[:2]
}

func describeOutcome(steps []Step) Rich {
	if len(steps) == 0 {
		return T("I have no further step for that.")
	}

	line := summarizeStep(steps[0].View)
	for _, fix := range steps[1:] {
		line = slices.Concat(line, T(" "), bold("Fix:"), T(" "), summarizeStep(fix.View))
	}

	return line
}

// summarizeStep returns a step's title, its settings and what it tells. A shell command is left out, since it must not
// stand without the step's whole text.
func summarizeStep(step StepView) Rich {
	line := withPeriod(step.cloneTitle())

	if settings := listChangedSettings(step); len(settings) > 0 && !containsEveryLine(line.String(), step.Command) {
		replacePeriodWithColon(line)

		for _, setting := range settings {
			code, remark, hasRemark := strings.Cut(strings.Replace(setting, "  // ", commentMark, 1), commentMark)

			line = append(line, Span{Text: code, Style: Code})
			if hasRemark {
				line = append(line, Span{Text: " (" + remark + ")"})
			}

			line = append(line, Span{Text: " and "})
		}

		line[len(line)-1].Text = "."
	}

	if len(step.Tells) == 0 && isBrief(step.Text) {
		return joinSentences(line, step.Text)
	}
	return joinSentences(line, step.Tells)
}

// listChangedSettings returns the lines that a step adds to a configuration, with their remarks.
func listChangedSettings(step StepView) []string {
	commands := strings.Split(step.Command, "\n")

	var added []string
	for line := range strings.SplitSeq(step.Diff, "\n") {
		if setting, isAdded := strings.CutPrefix(line, string(lineAdded)); isAdded {
			added = append(added, setting)
		}
	}

	switch {
	case step.Command != "" && containsEveryLine(step.Diff, step.Command):
		return added
	case assignment.MatchString(commands[0]):
		return commands
	default:
		return nil
	}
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
