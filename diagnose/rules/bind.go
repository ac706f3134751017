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

// allRules returns every rule in the catalogue's order, ready for one diagnosis. Two families hold state,
// so their rules are replaced by new ones: the group rules are bound to membership, and the progress rules
// remember their tables.
func allRules(membership *groups.Membership) []facts.Rule {
	rules := slices.Clone(declared())

	for _, family := range [][]facts.Rule{groups.Rules(membership), progress.Rules()} {
		for _, bound := range family {
			i := slices.IndexFunc(rules, func(rule facts.Rule) bool { return rule.Class == bound.Class })
			if i >= 0 {
				rules[i] = bound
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
