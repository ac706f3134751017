package rules

import (
	"slices"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/progress"
)

// declared is built once: declaring and sorting the rules costs a fifth of a diagnosis.
var declared = sync.OnceValue(declareRules)

// allRules returns every rule in the catalogue's order, with the group rules bound to m.
// The progress rules are made anew too: they remember the tables of one diagnosis.
func allRules(m *groups.Membership) []facts.Rule {
	rules := slices.Clone(declared())
	for _, family := range [][]facts.Rule{groups.Rules(m), progress.Rules()} {
		for _, bound := range family {
			for i := range rules {
				if rules[i].Class == bound.Class {
					rules[i] = bound
					break
				}
			}
		}
	}

	return rules
}

// findRule returns what a class declares. Its functions are bound to no diagnosis.
func findRule(c diagnose.Class) facts.Rule {
	if i := slices.IndexFunc(declared(), func(r facts.Rule) bool { return r.Class == c }); i >= 0 {
		return declared()[i]
	}
	return facts.Rule{}
}
