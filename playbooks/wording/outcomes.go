package wording

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// A step's question for a reader who has no buttons to answer it.

// DescribeQuestion words a step's question, with its answer if somebody has given one.
func DescribeQuestion(st richtext.Step, situation Situation) richtext.Rich {
	if st.Question == nil {
		return nil
	}

	question := richtext.InBold(st.Question.Text)

	for _, choice := range st.Choices {
		if situation.Answers[choice.ID] == diagnose.Yes {
			return richtext.JoinSentences(question, richtext.T("Answer: "+choice.Label+"."))
		}
	}

	switch richtext.FindAnswer(situation.Answers, st.ID, richtext.TraitsOf(&st).Was) {
	case diagnose.Yes:
		return richtext.JoinSentences(question, richtext.T("Yes: "+st.Question.Yes+"."))
	case diagnose.No:
		return richtext.JoinSentences(question, richtext.T("No: "+st.Question.No+"."))
	default:
		return question
	}
}

// shownOutcomes returns those of the next step, unless buttons take its answer.
func (v View) shownOutcomes() richtext.Outcomes {
	if v.IncidentID != "" && !v.lacksButtons {
		return richtext.Outcomes{}
	}
	return richtext.TraitsOf(v.Step).Outcomes
}

// DescribeOutcome words the steps that an answer leads to, in one line.
func DescribeOutcome(steps []richtext.Step) richtext.Rich {
	if len(steps) == 0 {
		return richtext.T("I have no further step for that.")
	}

	line := summarizeStep(steps[0].View)
	for _, fix := range steps[1:] {
		line = slices.Concat(line, richtext.T(" "), richtext.InBold("Fix:"), richtext.T(" "), summarizeStep(fix.View))
	}

	return line
}

// summarizeStep returns a step's title, its settings and what it tells. A shell command is left out, since it must not
// stand without the step's whole text.
func summarizeStep(step richtext.StepView) richtext.Rich {
	line := richtext.WithPeriod(richtext.CloneTitle(step))

	if settings := listChangedSettings(step); len(settings) > 0 && !richtext.ContainsEveryLine(line.String(), step.Command) {
		richtext.ReplacePeriodWithColon(line)

		for _, setting := range settings {
			code, remark, hasRemark := strings.Cut(strings.Replace(setting, "  // ", richtext.CommentMark, 1), richtext.CommentMark)

			line = append(line, richtext.Span{Text: code, Style: richtext.Code})
			if hasRemark {
				line = append(line, richtext.Span{Text: " (" + remark + ")"})
			}

			line = append(line, richtext.Span{Text: " and "})
		}

		line[len(line)-1].Text = "."
	}

	if len(step.Tells) == 0 && isBrief(step.Text) {
		return richtext.JoinSentences(line, step.Text)
	}
	return richtext.JoinSentences(line, step.Tells)
}

// listChangedSettings returns the lines that a step adds to a configuration, with their remarks.
func listChangedSettings(step richtext.StepView) []string {
	commands := strings.Split(step.Command, "\n")

	var added []string
	for line := range strings.SplitSeq(step.Diff, "\n") {
		if setting, isAdded := strings.CutPrefix(line, string(richtext.LineAdded)); isAdded {
			added = append(added, setting)
		}
	}

	switch {
	case step.Command != "" && richtext.ContainsEveryLine(step.Diff, step.Command):
		return added
	case richtext.Assignment.MatchString(commands[0]):
		return commands
	default:
		return nil
	}
}
