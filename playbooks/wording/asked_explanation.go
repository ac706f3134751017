package wording

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// People ask about a diagnosis in more ways than phrases can match: "which trigger was it?", "why 189?". One explanation
// answers most of them.

// explainCause puts the card's step with its calculation, the evidence and the other causes below a direct answer.
func (a answerer) explainCause(lead ...string) reply {
	return a.stateCauseAndStep(lead...).
		andList(TitleWhy, a.listEvidence(maxAnswered)).
		andList(alternativesLabel(a.finding), richtext.First(MaxReasons, alternativeLines(a.finding))).
		andList("Also found", a.listFoundRivals()).
		andList(a.titleRuledOut(), a.listRuledOut())
}

// stateCauseAndStep follows a lead that names the cause with its trigger and the card's step.
func (a answerer) stateCauseAndStep(lead ...string) reply {
	answer := a.addCalculatedStep(replyWith(lead...))

	// A headline such as "its process froze" doesn't say which timeout ran out.
	if trigger := a.finding.Class.Trigger(); trigger != "" {
		answer.details.addLine("Trigger:", richtext.T(say.Lower(NameClass(trigger))+" (diagnosis "+string(a.finding.Confidence)+")"))
	}

	return answer
}

// addCalculatedStep returns the answer with the card's step, and how its number came about.
func (a answerer) addCalculatedStep(answer reply) reply {
	if step := a.step(); step != nil {
		answer.details.addLine("Calculation:", step.Arithmetic)
	}
	return answer.andNext()
}

// stateCause says what the cause is, or that it isn't known.
func (a answerer) stateCause() string {
	if !a.finding.Class.Decides() {
		return "I don't know the cause. " + a.describeCause()
	}
	return a.describeCause()
}

// mainTriggers are the reasons for an eviction that people know by name.
var mainTriggers = []diagnose.Class{diagnose.SessionTimeout, diagnose.PollInterval, diagnose.JoinSyncRace}

// listRivals lists the causes that the asker may have in mind in place of the finding's, those of the question first.
func (a answerer) listRivals() []diagnose.Class {
	candidates := slices.Clone(a.Classes)
	if a.finding.Family == diagnose.FamilyEvictionTrigger {
		candidates = append(candidates, mainTriggers...)
	}
	for _, alike := range diagnose.LookAlikes(a.finding.Class) {
		candidates = append(candidates, alike.Class)
	}

	var rivals []diagnose.Class
	for _, class := range candidates {
		// A static member's poll timeout is a poll timeout, although the class of that name is ruled out.
		isOwn := class == a.finding.Class || class == a.finding.Class.Trigger()
		if class.Decides() && !isOwn && !slices.Contains(rivals, class) {
			rivals = append(rivals, class)
		}
	}

	return rivals
}

// listRuledOut says of the first excluded rivals what rules them out.
func (a answerer) listRuledOut() []richtext.Rich {
	var lines []richtext.Rich
	for _, class := range a.listRivals() {
		if because, isExcluded := FindExclusion(*a.view.Diagnosis, class); isExcluded {
			lines = append(lines, causeLine(class, because))
		}
	}

	return richtext.First(maxRuledOut, lines)
}

func (a answerer) titleRuledOut() string {
	if a.finding.Confidence == diagnose.Provisional {
		return TitleWhyNot + " so far"
	}
	return TitleWhyNot
}

// listFoundRivals names the rivals that were found too, and so can't be ruled out.
func (a answerer) listFoundRivals() []richtext.Rich {
	findings := a.view.Diagnosis.Findings

	var lines []richtext.Rich
	for _, class := range a.listRivals() {
		i := slices.IndexFunc(findings, func(f diagnose.Finding) bool { return f.Class == class })
		if i < 0 {
			continue
		}

		words := richtext.AsSentence(nameFinding(findings[i]))
		if class == diagnose.RestartBurst && a.finding.Class == diagnose.CacheThrash {
			words = findings[i].Subject + " restarted, but that doesn't explain the evictions. " +
				"A restart gives each client one error, and evicts no session."
		}

		lines = append(lines, causeLine(class, words))
	}

	return lines
}

// mergeSuspects makes one question of "is it this or that?" where one of the two is the cause. That gets the cause first,
// and what speaks against the other.
func mergeSuspects(questions []question.Question, cause diagnose.Class) []question.Question {
	isSuspect := func(q question.Question) bool { return q.Kind == question.Suspect }

	choice := question.Question{Kind: question.Why}
	for _, q := range questions {
		if isSuspect(q) {
			choice.Classes = append(choice.Classes, q.Classes...)
		}
	}

	others := richtext.Without(questions, isSuspect)
	if len(questions)-len(others) < 2 || !slices.Contains(choice.Classes, cause) {
		return questions
	}

	return slices.Insert(others, slices.IndexFunc(questions, isSuspect), choice)
}
