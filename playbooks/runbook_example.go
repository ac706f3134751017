package playbooks

import (
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// exampleFacts returns the values that stand in for those of an incident.
func (b *playbook) exampleFacts() values {
	facts := values{}

	for name, text := range b.Runbook.Example {
		exampleUnit := b.findExampleUnit(name)

		amount, err := strconv.ParseFloat(text, 64)
		if err != nil || unit(exampleUnit).IsText() {
			facts[name] = literal(text)
			continue
		}

		facts[name] = number(exampleUnit, amount)
	}

	return facts
}

// findExampleUnit goes by the name for the facts of rules, since a set doesn't know the rules.
func (b *playbook) findExampleUnit(name string) diagnose.Unit {
	typed, isTyped := findTypedFact(b.Class, name)

	switch {
	case isTyped:
		return typed.spec().Unit
	case strings.HasSuffix(name, "_ms"):
		return diagnose.UnitMillis
	case strings.HasSuffix(name, "_seconds"):
		return diagnose.UnitSeconds
	case strings.HasSuffix(name, "_percent"):
		return diagnose.UnitPercent
	case strings.HasSuffix(name, "_bytes"):
		return diagnose.UnitBytes
	default:
		return diagnose.UnitCount
	}
}
