package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// An incident stores its done steps and answers by id, and may outlive an upgrade that renames or merges steps.

// IsDone reports whether done has the step's id, or one that the step had earlier.
func (s Step) IsDone(done []string) bool {
	return slices.ContainsFunc(done, func(id string) bool { return id == s.ID || slices.Contains(s.was, id) })
}

// findStep returns the step that has an id, or else the one that had it.
func (b *playbook) findStep(id string) (step, bool) {
	index := slices.IndexFunc(b.steps, func(st step) bool { return st.def.ID == id })
	if index < 0 {
		index = slices.IndexFunc(b.steps, func(st step) bool { return slices.Contains(st.def.Was, id) })
	}

	if index < 0 {
		return step{}, false
	}

	return b.steps[index], true
}

// listFormerIDs returns a step's earlier ids, without those that another step has taken since.
func (b *playbook) listFormerIDs(def *StepDef) []string {
	return without(def.Was, func(id string) bool { return !b.lacksStep(id) })
}

// findAnswer returns what a person answered at a step, under its id or an earlier one.
func findAnswer(given map[string]diagnose.Answer, id string, was []string) diagnose.Answer {
	for _, candidate := range append([]string{id}, was...) {
		if given[candidate] != diagnose.Unknown {
			return given[candidate]
		}
	}

	return diagnose.Unknown
}
