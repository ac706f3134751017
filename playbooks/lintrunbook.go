package playbooks

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// lintRunbook checks the frame of the runbook. The bot works without it, so all of this only warns.
func (l *linter) lintRunbook() {
	def := l.playbook.Runbook
	for i, id := range def.Order {
		if !slices.ContainsFunc(l.playbook.Steps, func(s StepDef) bool { return s.ID == id }) {
			l.warn(fmt.Sprintf(".runbook.order[%d]", i), "there is no step %q", id)
		}
	}

	l.lintGeneral(".runbook.first", def.First)
	l.lintGeneral(".runbook.sign", l.playbook.newExampleClient("").word(def.Sign))
	l.lintGeneral(".runbook.fix", l.playbook.newExampleClient("").word(def.Fix))

	for i, own := range def.Libraries {
		at := fmt.Sprintf(".runbook.libraries[%d]", i)

		for _, library := range own.For {
			if !slices.Contains(diagnose.Libraries(), library) {
				l.warn(at+".for", "there is no library %q", library)
			}
		}

		l.lintGeneral(at+".sign", l.playbook.newExampleClient("").word(own.Sign))
		l.lintGeneral(at+".fix", l.playbook.newExampleClient("").word(own.Fix))
	}

	if richtext.ChangingCommand.MatchString(def.Command) {
		l.warn(".runbook.command", "changes something, and is shown without an incident: make it a step")
	}

	for i, text := range def.Prevent {
		l.lintGeneral(fmt.Sprintf(".runbook.prevent[%d]", i), text)
	}

	for i, text := range def.Spring {
		l.lintGeneral(fmt.Sprintf(".runbook.spring[%d]", i), text)
	}
}

// lintBranch checks the words by which a runbook shows a step.
func (l *linter) lintBranch(at string, def *StepDef) {
	if def.Branch() == unworded && !l.playbook.omitsIf {
		l.warn(at+".when", "has no words, so the runbook can't say when the step applies: add them as `if`")
	}
	l.lintGeneral(at+".if", def.If)
	l.lintGeneral(at+".general.title", def.General.Title)
	l.lintGeneral(at+".general.text", def.General.Text)
}

// lintGeneral checks a text that is shown without an incident.
func (l *linter) lintGeneral(at, text string) {
	t, err := parseProse(text)
	switch {
	case err != nil:
		l.warn(at, "%s", err)
	case len(t.names()) > 0:
		l.warn(at, "is shown without an incident, so {%s} has no value", t.names()[0])
	case text != "":
		l.length(at, text, maxText)
	}
}
