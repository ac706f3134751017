package playbooks

import (
	"slices"
	"strings"
)

// borrowWords gives a user's playbook, which may be a copy from before these words existed, those
// of the built-in one for whatever it has left unchanged.
func (b *playbook) borrowWords(builtIn *playbook) {
	b.predatesIf = !slices.ContainsFunc(b.Steps, func(def StepDef) bool { return def.If != "" })
	if builtIn == nil {
		return
	}

	if own := b.Symptoms; len(own.Errors)+len(own.Logs)+len(own.Alerts)+len(own.Names) == 0 {
		b.Symptoms = builtIn.Symptoms
	} else if len(own.Names) == 0 {
		b.Symptoms.Names = builtIn.Symptoms.Names
	}

	same := func(x, y string) bool { return slices.Equal(strings.Fields(x), strings.Fields(y)) }
	for i := range b.Steps {
		own := &b.Steps[i]
		j := slices.IndexFunc(builtIn.Steps, func(def StepDef) bool { return def.ID == own.ID })
		if j < 0 {
			continue
		}

		theirs := builtIn.Steps[j]
		if own.If == "" && same(own.When, theirs.When) && same(b.Conditions[own.When], builtIn.Conditions[own.When]) {
			own.If = theirs.If
		}

		if own.General == (General{}) && same(own.Title, theirs.Title) && same(own.Words(), theirs.Words()) {
			own.General = theirs.General
		}
	}

	if b.Runbook.Order == nil && b.hasStepsOf(builtIn) {
		b.Runbook.Order = slices.DeleteFunc(slices.Clone(builtIn.Runbook.Order), b.lacksStep)
	}
}

// hasStepsOf reports whether a user's playbook has the built-in one's steps, in their order. A copy from before checks
// had answers lacks the steps that came with them.
func (b *playbook) hasStepsOf(builtIn *playbook) bool {
	expected := slices.DeleteFunc(slices.Clone(builtIn.Steps), func(def StepDef) bool {
		cameWithAnswers := def.Asks != nil || len(builtIn.listAnswersIn(def.When)) > 0

		return cameWithAnswers && b.lacksStep(def.ID)
	})

	return slices.EqualFunc(b.Steps, expected, func(own, theirs StepDef) bool { return own.ID == theirs.ID })
}

func (b *playbook) lacksStep(id string) bool {
	return !slices.ContainsFunc(b.Steps, func(def StepDef) bool { return def.ID == id })
}
