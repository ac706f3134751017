package playbooks

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// More is what the button of that name shows: the buttons, the next step in full, the later ones by
// their titles, and the causes that were ruled out nearest to the verdict. [Full] has the rest.
func More(v View) Message {
	card := buildAnswer(v)
	if v.Diagnosis == nil || len(v.Diagnosis.Findings) == 0 {
		return card.withTimes(v.now())
	}

	d, f := *v.Diagnosis, primary(v)
	out := details(surveyDetail(d, len(d.Health)))
	out.addList(titleSteps, stepLines(v, false))

	if !v.isCauseEarlier() { // they tell the present of their own check
		out.addList(titleWhyNot, first(maxRuledOut, ruledOutLines(sortNearestFirst(d.RuledOut, f.Class))))
		out.addLine(decidesLabel(f)+":", slices.Concat(sentenceLines(listIfSet(f.Decides))...))
		out.addList("Also found", first(maxOthers, otherFindingLines(d)))
	}

	out.addLine("Other groups:", v.Course.Company.describeGroups())
	if v.Firing > 1 {
		out.addLine("Firing:", nameFiringAlerts(v))
	}

	if v.NextMention != "" {
		out.addLine("Mentions:", T(v.NextMention))
	}

	return Message{Text: card.Text, Title: card.Title, Details: out, ButtonsFirst: true}.withTimes(v.now())
}

// nameFiringAlerts names each kind of alert once.
func nameFiringAlerts(v View) Rich {
	var names []string
	for _, a := range v.Alerts {
		if name := Clean(a.Name, maxName); a.Firing && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return T(listNames(names, maxFiring) + " (" + Count(v.Firing+v.Truncated, "alert") + ")")
}

// sortNearestFirst puts first what looks like a class, then the rest of its family.
func sortNearestFirst(all []diagnose.RuledOut, c diagnose.Class) []diagnose.RuledOut {
	own, _ := diagnose.Lookup(c)
	alike := diagnose.LookAlikes(c)
	distance := func(r diagnose.RuledOut) int {
		if i := slices.IndexFunc(alike, func(a diagnose.Alike) bool { return a.Class == r.Class }); i >= 0 {
			return i
		}
		if e, _ := diagnose.Lookup(r.Class); e.Family == own.Family {
			return len(alike)
		}

		return len(alike) + 1
	}

	return slices.SortedStableFunc(slices.Values(all), func(a, b diagnose.RuledOut) int { return distance(a) - distance(b) })
}

// Full is everything that is known of an incident or an answer, for whoever asks for
// more: all that was read and ruled out, and all steps with their sums.
func Full(v View) Message {
	m := buildAnswer(v)
	m.Details = append(listAllDetails(v), alertDetails(v)...)
	m.Buttons = nil
	return m.formatTimes(v.now(), false)
}

// listAllDetails lists all that a diagnosis holds beyond the root.
func listAllDetails(v View) []Detail {
	if v.Diagnosis == nil || len(v.Diagnosis.Findings) == 0 {
		return nil
	}

	d, f := *v.Diagnosis, v.Diagnosis.Primary()
	out := details(surveyDetail(d, len(d.Health)))
	out.addList(titleSteps, stepLines(v, true))

	if v.isCauseEarlier() {
		out.addLine("The evidence below is of", Rich{{Text: d.At.UTC().Format(dateLayout), Time: d.At}})
	}

	out.addList(TitleWhy, sourcedCitationLines(f.Citations))
	out.addList(titleBearing, sourcedCitationLines(d.Bearing))
	out.addList(titleWhyNot, ruledOutLines(d.RuledOut))
	out.addList(titleUnseen, append(sentenceLines(f.Missing), blindSpotLines(d)...))
	out.addList("What it means", meaningLines(v, f))
	out.addList("Also found", otherFindingLines(d))
	out.addList(alternativesLabel(f), alternativeLines(f))
	out.addList(decidesLabel(f), sentenceLines(listIfSet(f.Decides)))
	out.addList("Also affected", blastLines(d.Blast))
	out = append(out, memberDetail(f.Members, len(f.Members))...)

	if len(d.Partitions) > 0 {
		out = append(out, Detail{Title: TitlePartitions, Lines: PartitionLines(d.Partitions), Table: partitionTable(d.Partitions)})
	}

	return out
}

const titleSteps = "All steps"

// stepLines lists the steps. A command never stands without its step's text, which has its conditions.
func stepLines(v View, allInFull bool) []Rich {
	var out []Rich
	for _, s := range v.Steps {
		r := append(Rich{{Text: fmt.Sprintf("%d. ", s.View.Number)}}, s.View.cloneTitle()...)
		next := v.Step != nil && v.Step.ID == s.ID
		if next && shownStep(v) != nil { // where the card asks for nothing, no step is next
			r = append(r, Span{Text: " "}, Span{Text: "(next)", Style: Bold})
		}

		if !next && !allInFull {
			out = append(out, append(r, Span{Text: " — " + s.Safety.Words() + "."}))
			continue
		}

		r = append(r, Span{Text: " — " + s.Safety.Words() + ". "})
		out = append(out, append(r, s.View.Text...))
		if s.View.Command != "" {
			out = append(out, Rich{{Text: s.View.Command, Style: Code}})
		}

		if next {
			out = append(out, stepBackgroundLines(s.View)...)
		}
	}

	return append(out, v.StepsDone...)
}

// stepBackgroundLines is what the card leaves out of a step: how its value came about, why not
// the popular fix, and how one sees that it worked.
func stepBackgroundLines(s StepView) []Rich {
	var out []Rich
	add := func(label string, r Rich) {
		if len(r) > 0 {
			out = append(out, append(T(label), r...))
		}
	}

	add("Calculation: ", s.Arithmetic)
	if len(s.Why) > 0 {
		add("", append(append(slices.Clone(s.Avoid), Span{Text: " "}), s.Why...))
	}

	add("Check: ", s.Verify)
	return out
}
