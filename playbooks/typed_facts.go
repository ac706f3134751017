package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// typedFact is a decision or an advised value that Go works out from a finding's facts. It is derived whenever steps
// are filled: in a rule, it would be missing from stored diagnoses, or stale.
type typedFact struct {
	name string
	// unit is left out for a fact with words, which are all the values that it can have.
	unit  diagnose.Unit
	words []string
	// meaning is one sentence for the manual.
	meaning string
	classes []diagnose.Class
	// derive reports false where the fact is unknown. It sees the typed facts that are listed before its own.
	derive func(facts values, diagnosis diagnose.Diagnosis) (value, bool)
}

// yesAndNo are the words of a fact that holds or doesn't.
var yesAndNo = []string{"yes", "no"}

func yesOrNo(holds bool) value { return chooseText(holds, "yes", "no") }

// listTypedFacts returns the typed facts of a class.
func listTypedFacts(class diagnose.Class) []typedFact {
	all := slices.Concat(listPollFacts(), listSessionFacts(), listRebalanceFacts(), listCacheFacts(), listRecordFacts())

	return slices.DeleteFunc(all, func(fact typedFact) bool { return !slices.Contains(fact.classes, class) })
}

func findTypedFact(class diagnose.Class, name string) (typedFact, bool) {
	for _, fact := range listTypedFacts(class) {
		if fact.name == name {
			return fact, true
		}
	}

	return typedFact{}, false
}

// deriveTyped adds the typed facts of a class.
func (v values) deriveTyped(class diagnose.Class, diagnosis diagnose.Diagnosis) {
	for _, fact := range listTypedFacts(class) {
		if derived, isKnown := fact.derive(v, diagnosis); isKnown {
			v[fact.name] = derived
		}
	}
}

func (f typedFact) spec() diagnose.FactSpec {
	spec := diagnose.FactSpec{Name: f.name, Unit: f.unit, Meaning: f.meaning, Optional: true}
	if len(f.words) > 0 {
		spec.Unit = diagnose.UnitText
	}

	return spec
}

// describeCalculations says how the typed facts in a command came about.
func (v values) describeCalculations(command template) richtext.Rich {
	var line richtext.Rich
	for _, name := range command.names() {
		if calculation := v[name].Calculation; calculation != "" {
			line = slices.Concat(line, arithmeticSeparator(line, richtext.T(calculation)), richtext.T(calculation))
		}
	}

	return line
}

func chooseText(holds bool, yes, no string) value {
	if holds {
		return value{Unit: unit(diagnose.UnitText), Text: yes, Original: yes}
	}
	return value{Unit: unit(diagnose.UnitText), Text: no, Original: no}
}
