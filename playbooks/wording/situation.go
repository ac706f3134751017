package wording

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Situation is what an incident knows beyond the diagnosis whose steps its card shows. It is zero for a diagnosis that
// stands alone.
type Situation struct {
	// Answers are what people found in their checks, by the id of the step that asked. Unknown is "can't tell".
	// Where it is nil, Answers and Carried are those of the leading finding.
	Answers map[string]diagnose.Answer
	// Carried are answers about an earlier loss like this one. playbooks.Set.Fill drops them unless they pick the step.
	Carried []diagnose.GivenAnswer
	// Now is set where that diagnosis is an earlier one.
	Now *Present
	// Recovered says that the trouble is over, so that a stopgap comes too late.
	Recovered bool

	extra ExtraFacts
}

// ExtraFacts are the facts of a situation that come from the playbooks, and not from an incident.
type ExtraFacts struct {
	// Team is that of the playbooks in use.
	Team string
	// Examples outrank all other facts in a preview.
	Examples map[string]richtext.Value
}

// ExtraFactsOf returns a situation's extra facts, to read or to set. A field or a method would be public through
// Situation.
func ExtraFactsOf(situation *Situation) *ExtraFacts { return &situation.extra }

// Present is what the latest check measured.
type Present struct {
	Urgency diagnose.Urgency
	// Members counts the group's consumers, if Measured.
	Members  int
	Measured bool
}
