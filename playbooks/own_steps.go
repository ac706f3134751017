package playbooks

import (
	"reflect"
	"slices"
)

// What a user's playbook has kept of the built-in one behaves as it does there, and the rest stays as written.

// compareWith makes a playbook a user's, and marks the steps in which it differs from the built-in one.
func (b *playbook) compareWith(builtIn *playbook) {
	b.overlay = true
	b.borrowWords(builtIn)

	var theirs []StepDef
	if builtIn != nil {
		theirs = builtIn.Steps
	}

	for i := range b.steps {
		b.steps[i].isOwn = !slices.ContainsFunc(theirs, b.steps[i].def.advisesAs)
	}
}

// advisesAs reports whether two steps say the same on a card, whenever each is offered.
func (s StepDef) advisesAs(other StepDef) bool {
	sameWords := s.Title == other.Title && s.Words() == other.Words()
	sameChange := s.Command == other.Command && s.Diff == other.Diff && s.Remedy == other.Remedy

	return sameWords && sameChange && reflect.DeepEqual(s.Variants(), other.Variants())
}

// keepsAsWritten reports whether a step is a user's own in a whole playbook. Those of an extension get the built-in guards.
func (b *playbook) keepsAsWritten(st step) bool { return b.replaces && st.isOwn }

// takesSharedStep reports whether the card may put a shared step before the playbook's. It doesn't where a user wrote
// them all, or where the playbook has a step with that id itself.
func (b *playbook) takesSharedStep(id string) bool {
	isBuiltIn := func(st step) bool { return !b.keepsAsWritten(st) }
	hasID := func(st step) bool { return st.def.ID == id }

	return slices.ContainsFunc(b.steps, isBuiltIn) && !slices.ContainsFunc(b.steps, hasID)
}
