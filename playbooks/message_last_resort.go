package playbooks

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// needsLastResort reports whether an incident's card is red, and its playbook has no step left that fits.
func needsLastResort(v View, card Message) bool {
	_, urgency := splitTitle(card.Title)
	isIncident := v.IncidentID != "" || v.Course.Ailed

	return isIncident && urgency.urgency() == diagnose.ActNow && len(card.Next) == 0
}

// describeLastResort is the step of such a card: to bring in the owner, with the facts to pass on.
func describeLastResort(v View, f diagnose.Finding) Rich {
	owner := nameOwner(v, f)
	if by := v.Course.CatchUpBy; by.After(v.now()) {
		return T("let it catch up. If lag isn't falling at " + say.Clock(by) + ", bring in " + owner + ".")
	}

	facts := []string{"the cause is unknown"}
	if f.Class.Decides() {
		facts[0] = "the diagnosis is " + say.Cause(f.Class) + " (" + describeConfidence(f) + ")"
	}

	if n := len(v.StepsDone); n > 0 {
		facts = append(facts, say.Plural(n, "step hasn't", "steps haven't")+" ended it")
	}

	return T("bring in " + owner + ". Send them this thread, and say that " + say.List(facts) + ".")
}

func nameOwner(v View, f diagnose.Finding) string {
	switch subject := subjects.Parse(findSubject(v, f)); subject.Kind {
	case subjects.Group, subjects.Topic:
		return "the team that owns " + string(subject.Kind) + " " + Clean(subject.Name, maxName)
	default:
		return "the team that runs this cluster"
	}
}
