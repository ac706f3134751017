package wording

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// withPast gives an answer's view what a card has from its incident: the recovery, and the answer that picked the step.
func (v View) withPast() View {
	if !v.hasFindings() || v.IncidentID != "" {
		return v
	}

	finding := primary(v)
	v.LastAnswer = describeGivenAnswer(finding, v.Situation)

	if !v.tellsRecoveredLoss() {
		return v
	}

	if recovered := eviction.ReadTime(finding, eviction.FactRecoveredAt); !recovered.IsZero() {
		v.History.Stage, v.History.Past.Recovered = StagePastLoss, recovered
	}
	v.History.Fix.Mended = eviction.ReadTime(finding, eviction.FactRedeployedAt)

	return v
}

// tellsRecoveredLoss reports whether the leading finding is a loss that is over, and nothing else needs attention.
func (v View) tellsRecoveredLoss() bool {
	finding := primary(v)
	return eviction.HasRecovered(finding) && finding.Urgency == diagnose.NothingToDo
}

func describeGivenAnswer(finding diagnose.Finding, situation Situation) richtext.Rich {
	for _, given := range slices.Backward(finding.Answers) {
		if given.Answer != diagnose.Unknown {
			return richtext.T("somebody " + QuoteAnswer(given.Step, given.Found))
		}
	}

	if len(situation.Carried) == 0 {
		return nil
	}

	last := situation.Carried[len(situation.Carried)-1]
	quote := QuoteAnswer(last.Step, last.Found)

	return richtext.Rich{{Text: "somebody " + quote + " (about the loss at "}, {Time: last.About.Last}, {Text: ")"}}
}
