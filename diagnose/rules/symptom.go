package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions"
)

// symptoms lists all symptoms of the subjects in scope.
func symptoms(f *groups.Membership) []facts.Symptom {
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

// unexplained leaves the symptoms that no finding accounts for.
func unexplained(all []facts.Symptom, findings []diagnose.Finding) []facts.Symptom {
	var out []facts.Symptom
	for _, s := range all {
		if !accounted(s, findings) {
			out = append(out, s)
		}
	}
	return out
}

func accounted(s facts.Symptom, findings []diagnose.Finding) bool {
	for _, f := range findings {
		if f.Subject == s.Subject && (s.ByAny || slices.Contains(s.By, f.Class)) {
			return true
		}
		// That nobody reads a group is true however its members left, and so is that they die
		// at the same place again and again.
		if (f.Class == diagnose.GroupWithoutMembers || f.Class == diagnose.CrashLoop) && f.Subject == s.Subject {
			return true
		}
		if f.Class == diagnose.CoordinatorTrouble && s.Under != "" && f.Subject == s.Under {
			return true
		}
	}
	return false
}
