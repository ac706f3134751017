package main

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// findOneRule returns the playbooks, and the rule of the one cause that some words name.
func findOneRule(source playbookSource, words string) (*playbooks.Set, diagnose.Rule, error) {
	set, err := source.load()
	if err != nil {
		return nil, diagnose.Rule{}, asUsage(err)
	}

	found := intent.FindPlaybooks(words, set)
	if len(found.Classes) > 1 {
		return nil, diagnose.Rule{}, usage("%s leads to several playbooks; name one of %s", found.Term, found.Classes)
	}

	for _, rule := range rules.Rules() {
		if slices.Contains(found.Classes, rule.Class) {
			return set, rule, nil
		}
	}

	return nil, diagnose.Rule{}, noPlaybook(words)
}

// previewCard prints a cause's first card, and then the user's other steps as a card would show them.
func (a *app) previewCard(source playbookSource, words string) error {
	set, rule, err := findOneRule(source, words)
	if err != nil {
		return err
	}

	out := &render.Printer{Out: a.stdout}
	out.Line("This preview has example values. An incident's evidence may lead to another first step.")

	for i, view := range set.Preview(rule, a.now()) {
		card := wording.Card(view)
		card.Footer = nil

		if i > 0 {
			card = richtext.Message{
				Title:   richtext.T("When the card offers the step " + view.Step.ID + ":"),
				Next:    card.Next,
				Command: card.Command,
				Diff:    card.Diff,
				Avoid:   card.Avoid,
			}
		}

		out.Line("")
		if err := a.writeCard(*view.Diagnosis, card, true); err != nil {
			return err
		}
	}

	return out.Err
}

// printFacts lists what a cause's playbook can use.
func (a *app) printFacts(source playbookSource, words string) error {
	_, rule, err := findOneRule(source, words)
	if err != nil {
		return err
	}

	out := &render.Printer{Out: a.stdout, Width: render.WidthOf(a.stdout)}
	for _, fact := range playbooks.ListFacts(rule) {
		kind := string(fact.Unit)
		if fact.Unit == diagnose.UnitNone {
			kind = "number"
		}
		if fact.Optional {
			kind += ", may be missing"
		}

		out.Line("%s (%s)", fact.Name, kind)
		out.Wrapped("    ", fact.Meaning)
	}

	return out.Err
}
