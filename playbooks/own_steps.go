package playbooks

import (
	"reflect"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// What a user's playbook has kept of the built-in one behaves as it does there, and the rest stays as written.

// authorship says what a user has done to a step. It is zero in a built-in playbook.
type authorship struct {
	// isOwn says that its advice is the user's, and isChanged that this or its condition or warning is.
	isOwn, isChanged bool
	// hasOwnCommand says that its command is the user's. With outlivesCommand, a fact that is missing there costs only that.
	hasOwnCommand, outlivesCommand bool
	// replacedRisk is the hazard of the built-in command in whose place an extension has put its own.
	replacedRisk hazard
}

// compareWith makes a playbook a user's, and marks the steps in which it differs from the built-in one.
func (b *playbook) compareWith(builtIn *playbook) {
	b.overlay = true
	b.omitsIf = len(b.Branches) == 0 && !slices.ContainsFunc(b.Steps, func(def StepDef) bool { return def.If != "" })

	if builtIn == nil {
		builtIn = &playbook{}
	} else {
		b.borrowSymptoms(builtIn)
	}

	for i, st := range b.steps {
		var original StepDef
		if found, exists := builtIn.findStep(st.def.ID); exists {
			original = *found.def
		}

		b.steps[i].authorship = b.findAuthorship(*st.def, original)
	}

	b.orderNewSteps(builtIn)
}

func (b *playbook) findAuthorship(def, original StepDef) authorship {
	sameConditions := def.When == original.When && def.Unless == original.Unless
	sameFrame := reflect.DeepEqual(def.Avoid, original.Avoid) && reflect.DeepEqual(def.Asks, original.Asks)

	found := authorship{isOwn: !def.advisesAs(original)}
	found.isChanged = found.isOwn || !sameConditions || !sameFrame
	found.hasOwnCommand = def.Command != "" && def.Command != original.Command

	// A whole playbook's own step may rely on being left out, as where it has a twin for an unknown host.
	onlyGainedCommand := original.Command == "" && def.Title == original.Title
	found.outlivesCommand = found.hasOwnCommand && onlyGainedCommand

	if !b.replaces && def.Command != original.Command {
		found.replacedRisk = findHazard(b.Class, original.Command)
	}

	return found
}

// markAddedCommands lets steps outlive the commands that extensions gave them, also in a user's whole playbook.
func (b *playbook) markAddedCommands(base *playbook) {
	for i, st := range b.steps {
		before, existed := base.findStep(st.def.ID)
		if !existed || before.outlivesCommand || before.def.Command != st.def.Command {
			b.steps[i].outlivesCommand = true
		}
	}
}

// borrowSymptoms gives a user's playbook the symptoms that it lacks, so that people still find it.
func (b *playbook) borrowSymptoms(builtIn *playbook) {
	if own := b.Symptoms; len(own.Errors)+len(own.Logs)+len(own.Alerts)+len(own.Names) == 0 {
		b.Symptoms = builtIn.Symptoms
	} else if len(own.Names) == 0 {
		b.Symptoms.Names = builtIn.Symptoms.Names
	}
}

// orderNewSteps puts a user's new step into an inherited order of the runbook, ahead of all that follow it on the card.
func (b *playbook) orderNewSteps(builtIn *playbook) {
	order := richtext.Without(builtIn.Runbook.Order, b.lacksStep)
	if len(order) == 0 || !slices.Equal(order, b.Runbook.Order) {
		return
	}

	for i, def := range b.Steps {
		followsOnCard := func(id string) bool {
			return slices.ContainsFunc(b.Steps[i+1:], func(later StepDef) bool { return later.ID == id })
		}

		_, isBuiltIn := builtIn.findStep(def.ID)
		if place := slices.IndexFunc(order, followsOnCard); place >= 0 && !isBuiltIn {
			order = slices.Insert(order, place, def.ID)
		}
	}

	b.Runbook.Order = order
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

// forOtherCommand keeps the evidence that a hazard needs and what it costs. The way back holds only for its own command,
// which may have been a dry run.
func (h hazard) forOtherCommand() hazard {
	h.undo = h.undoInGeneral

	return h
}
