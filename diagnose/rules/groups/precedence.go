package groups

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// declarePrecedence says how these causes stand to the other findings of a diagnosis.
func declarePrecedence(m *Membership, rules []facts.Rule) []facts.Rule {
	for i := range rules {
		switch r := &rules[i]; r.Class { //nolint:exhaustive // most causes need no more than Explains
		case diagnose.CrashLoop:
			r.Absorbs = facts.AbsorbOwn
		case diagnose.CoordinatorTrouble:
			r.Absorbs = func(cause diagnose.Finding, s facts.Symptom) bool { return cause.Subject == s.Under }
		case diagnose.DuplicateStaticID: // the fenced process dies of it, or looks as if it had
			r.Precedes = diagnose.FamilyEvictionTrigger
		case diagnose.GroupMetadataLost:
			r.Caveat = m.describeUnseenBirth
		}
	}

	return rules
}

// describeUnseenBirth warns that a group which lost its state looks like a new one.
func (f *Membership) describeUnseenBirth(subject string) (diagnose.Outcome, bool) {
	g := f.SubjectGroup(subject)
	if g == nil || f.History(g) == nil || len(f.History(g).Invisible()) > 0 {
		return diagnose.Outcome{}, false
	}

	at, unseen := f.History(g).UnseenBirth()
	return diagnose.Outcome{
		Headline: say.Upper(subject) + " looks fine, if it is new",
		Summary:  "The group was created at " + say.Clock(at) + "; if it existed before, it lost its offsets.",
		Because:  "the first record of " + subject + " is from " + say.Clock(at) + ": it is new, or its state was lost",
		Decides:  "whether " + subject + " is older than " + say.Clock(at),
	}, unseen
}

// CausesOfAbsence lists what makes a group vanish. A KIP-848 group whose records were wiped
// is listed no longer, and its clients stop for good (seen on 4.4.0).
func CausesOfAbsence() []diagnose.Alternative {
	return []diagnose.Alternative{{Class: diagnose.GroupMetadataLost, Because: "if it was there before, Kafka has lost its state and its offsets"}}
}
