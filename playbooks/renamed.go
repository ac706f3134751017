package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// An incident stores its done steps and answers by id, and may outlive an upgrade that renames or merges steps.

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
	return richtext.Without(def.Was, func(id string) bool { return !b.lacksStep(id) })
}

func (b *playbook) lacksStep(id string) bool {
	return !slices.ContainsFunc(b.Steps, func(def StepDef) bool { return def.ID == id })
}
