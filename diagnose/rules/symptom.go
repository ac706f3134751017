package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions"
)

// listSymptoms lists all symptoms of the subjects in scope.
func listSymptoms(f *groups.Membership) []facts.Symptom {
	out := append(sessions.BrokerSymptoms(f.Facts), groups.GroupSymptoms(f)...)
	out = append(out, groups.ExportedSymptoms(f)...)
	for _, s := range groups.LagSymptoms(f) {
		// Lag follows from what is odd about the group already.
		if !slices.ContainsFunc(out, func(o facts.Symptom) bool { return o.Subject == s.Subject }) {
			out = append(out, s)
		}
	}

	return out
}

// keepUnexplained leaves the symptoms that no finding accounts for.
func keepUnexplained(all []facts.Symptom, findings []diagnose.Finding) []facts.Symptom {
	return slices.DeleteFunc(all, func(s facts.Symptom) bool {
		return slices.ContainsFunc(findings, func(f diagnose.Finding) bool {
			absorbs := findRule(f.Class).Absorbs
			return (f.Subject == s.Subject && (s.ByAny || slices.Contains(s.By, f.Class))) || (absorbs != nil && absorbs(f, s))
		})
	})
}
