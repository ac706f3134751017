// Package health measures how groups, brokers and the cluster are doing. It is pure and
// knows no cause: rules explain its signs, and can't make them go away.
//
// [Group] shows the order in which a group's signs are found, and [Cluster] does so for brokers and the cluster. A sign
// that is left open has an unknown urgency, and its Due says when that can be decided.
package health

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Measure measures what was asked about, worst first.
func Measure(f *facts.Facts) []diagnose.Health {
	measured := Cluster(f)
	for _, g := range f.GroupsAsked() {
		if !f.OutOfScope(facts.OfGroup(g.ID)) {
			groupHealth := Group(f, g)
			groupHealth.LacksOffsets = timeline.Of(f, g).LacksOffsets()
			measured = append(measured, groupHealth)
		}
	}

	slices.SortStableFunc(measured, func(a, b diagnose.Health) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })

	return measured
}

// FromSigns sums up a subject's signs, which it sorts. Without any the subject is well only if it was read whole.
func FromSigns(subject string, signs []diagnose.Sign, readWhole bool) diagnose.Health {
	slices.SortStableFunc(signs, func(a, b diagnose.Sign) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })

	health := diagnose.Health{Subject: subject, State: diagnose.Healthy, Urgency: diagnose.NothingToDo, Signs: signs}
	if len(signs) > 0 {
		health.State = signs[0].State
		health.Urgency = signs[0].Urgency
	}

	if health.Healthy() && !readWhole {
		health.State = diagnose.HealthUnknown
		health.Urgency = diagnose.UrgencyUnknown
	}

	return health
}
