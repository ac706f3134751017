package wording

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const titleSteps = "All steps"

// More is what the button of that name shows: the buttons, the next step in full, the later ones by
// their titles, and the causes that were ruled out nearest to the verdict. [Full] has the rest.
func More(v View) richtext.Message {
	card := buildAnswer(v)
	if !v.hasFindings() {
		return richtext.WithTimes(card, v.now())
	}

	diagnosis := *v.Diagnosis
	finding := primary(v)

	sections := details(surveyDetail(v, len(diagnosis.Health)))
	sections.addList(titleSteps, stepLines(v, false))

	if !v.isCauseEarlier() { // these lines are in the present tense, and an earlier check's would be out of date
		ruledOut := sortNearestFirst(listExcluded(diagnosis), finding.Class)
		decides := sentenceLines(listIfSet(finding.Decides))

		sections.addList(TitleWhyNot, richtext.First(maxRuledOut, ruledOutLines(ruledOut)))
		sections.addLine(decidesLabel(finding)+":", slices.Concat(decides...))
		sections.addList("Also found", richtext.First(maxOthers, otherFindingLines(diagnosis)))
	}

	sections.addLine("Other groups:", v.History.ConcurrentEvents.describeGroups())
	if v.Firing > 1 {
		sections.addLine("Firing:", nameFiringAlerts(v))
	}
	if v.NextMention != "" {
		sections.addLine("Mentions:", richtext.T(v.NextMention))
	}

	more := richtext.Message{Text: card.Text, Title: card.Title, Details: sections, ButtonsFirst: true}
	if len(ListDeferredAnswers(v)) > 0 {
		step, _ := DescribeStep(v.Step.View)
		more.Next = richtext.JoinSentences(step, DescribeQuestion(*v.Step, v.Situation))
	}

	return richtext.WithTimes(more, v.now())
}

// sortNearestFirst puts the causes first that look like a class, then the rest of its family.
func sortNearestFirst(causes []diagnose.RuledOut, class diagnose.Class) []diagnose.RuledOut {
	own, _ := diagnose.Lookup(class)
	lookAlikes := diagnose.LookAlikes(class)

	distance := func(cause diagnose.RuledOut) int {
		rank := slices.IndexFunc(lookAlikes, func(a diagnose.Alike) bool { return a.Class == cause.Class })
		if rank >= 0 {
			return rank
		}
		if entry, _ := diagnose.Lookup(cause.Class); entry.Family == own.Family {
			return len(lookAlikes)
		}

		return len(lookAlikes) + 1
	}

	byDistance := func(a, b diagnose.RuledOut) int { return distance(a) - distance(b) }
	return slices.SortedStableFunc(slices.Values(causes), byDistance)
}

// Full is everything that is known of an incident or an answer, for whoever asks for
// more: all that was read and ruled out, and all steps with their sums.
func Full(v View) richtext.Message {
	message := buildAnswer(v)
	message.Details = append(listAllDetails(v), alertDetails(v)...)
	message.Buttons = nil

	return richtext.FormatTimes(message, v.now(), false)
}

// listAllDetails lists all that a diagnosis holds beyond the card.
func listAllDetails(view View) []richtext.Detail {
	if !view.hasFindings() {
		return nil
	}

	diagnosis := *view.Diagnosis
	finding := diagnosis.Primary()

	sections := details(surveyDetail(view, len(diagnosis.Health)))
	sections.addList(titleSteps, stepLines(view, true))
	sections = append(sections, candidateDetail(view)...)

	if view.isCauseEarlier() {
		sections.addLine("The evidence below is of", richtext.Rich{richtext.DatedSpan(diagnosis.At)})
	}

	sections.addList(TitleWhy, sourcedCitationLines(finding.Citations))
	sections.addList(titleRelated, sourcedCitationLines(diagnosis.RelatedEvidence))
	sections.addList(TitleWhyNot, ruledOutLines(listExcluded(diagnosis)))
	sections.addList(titleUnseen, append(sentenceLines(finding.Missing), blindSpotLines(diagnosis)...))
	sections.addList("What it means", meaningLines(view, finding))
	sections.addList("Also found", otherFindingLines(diagnosis))
	sections.addList(alternativesLabel(finding), alternativeLines(finding))
	sections.addList(decidesLabel(finding), sentenceLines(listIfSet(finding.Decides)))
	sections.addList("Also affected", blastLines(diagnosis.Blast))

	sections = append(sections, memberDetail(finding, len(finding.Members))...)
	if len(diagnosis.Partitions) > 0 {
		sections = append(sections, richtext.Detail{
			Title: TitlePartitions,
			Lines: PartitionLines(diagnosis.Partitions),
			Table: PartitionTable(diagnosis.Partitions),
		})
	}

	return sections
}

// stepLines lists the steps: the next one in full, and the others by their titles unless allInFull is set. A command
// never stands without its step's text, which has its conditions.
func stepLines(view View, allInFull bool) []richtext.Rich {
	var lines []richtext.Rich
	for _, step := range view.Steps {
		isNext := view.Step != nil && view.Step.ID == step.ID

		line := numberedTitle(step.View)
		if isNext && shownStep(view) != nil { // where the card asks for nothing, no step is marked
			line = append(line, richtext.Span{Text: " "}, richtext.Span{Text: "(next)", Style: richtext.Bold})
		}

		if !isNext && !allInFull {
			line = append(line, richtext.Span{Text: " — " + step.Safety.Words() + "."})
			lines = append(lines, line)
			continue
		}

		line = append(line, richtext.Span{Text: " — " + step.Safety.Words() + ". "})
		line = append(line, step.View.Text...)
		lines = append(lines, line)
		lines = append(lines, richtext.ListSnippets(step.View.Diff, step.View.Command)...)

		if isNext {
			lines = append(lines, stepBackgroundLines(step.View)...)
		}
	}

	return append(lines, view.StepsDone...)
}

// numberedTitle returns the title as an item of a list: "2. Restart the consumer".
func numberedTitle(s richtext.StepView) richtext.Rich {
	number := richtext.T(fmt.Sprintf("%d. ", s.Number))
	return append(number, richtext.CloneTitle(s)...)
}

// stepBackgroundLines are what the card leaves out of a step: how its value came about, why not
// the popular fix, and how one sees that it worked.
func stepBackgroundLines(step richtext.StepView) []richtext.Rich {
	var lines []richtext.Rich
	add := func(label string, text richtext.Rich) {
		if len(text) > 0 {
			lines = append(lines, append(richtext.T(label), text...))
		}
	}

	add("Calculation: ", step.Arithmetic)
	if len(step.Why) > 0 {
		add("", slices.Concat(step.Avoid, richtext.T(" "), step.Why))
	}
	add("Check: ", step.Verify)

	return lines
}
