// Package health measures how groups, brokers and the cluster are doing. It is pure and
// knows no cause: rules explain its signs, and can't make them go away.
package health

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Measure measures what was asked about, worst first.
func Measure(f *facts.Facts) []diagnose.Health {
	out := Cluster(f)
	for _, g := range f.GroupsAsked() {
		if !f.OutOfScope(facts.OfGroup(g.ID)) {
			out = append(out, Group(f, g))
		}
	}

	slices.SortStableFunc(out, func(a, b diagnose.Health) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })
	return out
}

// FromSigns sums up a subject's signs. Without any it is well only if it was read whole.
func FromSigns(subject string, signs []diagnose.Sign, readWhole bool) diagnose.Health {
	slices.SortStableFunc(signs, func(a, b diagnose.Sign) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })
	h := diagnose.Health{Subject: subject, State: diagnose.Well, Urgency: diagnose.NothingToDo, Signs: signs}
	if len(signs) > 0 {
		h.State = signs[0].State
		h.Urgency = signs[0].Urgency
	}

	if h.Healthy() && !readWhole {
		h.State = diagnose.HealthUnknown
		h.Urgency = diagnose.UrgencyUnknown
	}

	return h
}
