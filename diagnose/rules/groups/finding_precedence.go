package groups

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// declarePrecedence sets how some rules rank against the other findings of a diagnosis. For example, a crash loop
// absorbs its group's symptoms, and a duplicate instance id comes before the evictions that it causes.
func declarePrecedence(m *Membership, rules []facts.Rule) []facts.Rule {
	for i := range rules {
		rule := &rules[i]

		switch rule.Class { //nolint:exhaustive // most causes need no more than Explains
		case diagnose.CrashLoop:
			rule.Absorbs = facts.AbsorbOwn
		case diagnose.RebalanceStorm:
			rule.Absorbs = func(cause diagnose.Finding, symptom facts.Symptom) bool {
				return eviction.ReadPattern(cause) != "" && facts.AbsorbOwn(cause, symptom)
			}
		case diagnose.CoordinatorTrouble:
			rule.Absorbs = func(cause diagnose.Finding, symptom facts.Symptom) bool { return cause.Subject == symptom.Under }
		case diagnose.DuplicateStaticID: // the fenced process exits, and so looks like one that was evicted
			rule.Precedes = diagnose.FamilyEvictionTrigger
		case diagnose.GroupMetadataLost:
			rule.Caveat = m.warnOfUnseenCreation
		}
	}

	return rules
}

// warnOfUnseenCreation returns a caveat for a group whose first record lies in the window, with nobody watching before.
// The group is either new, or its coordinator has lost its state and offsets. The two look the same.
func (f *Membership) warnOfUnseenCreation(subject string) (diagnose.Outcome, bool) {
	group := f.SubjectGroup(subject)
	if group == nil {
		return diagnose.Outcome{}, false
	}

	past := f.History(group)
	if past == nil || len(past.Invisible()) > 0 {
		return diagnose.Outcome{}, false
	}

	created, unseen := past.UnseenBirth()
	at := say.Clock(created)

	return diagnose.Outcome{
		Headline: say.Upper(subject) + " looks fine, if it is new",
		Summary:  "The group was created at " + at + "; if it existed before, it lost its offsets.",
		Because:  "the first record of " + subject + " is from " + at + ": it is new, or its state was lost",
		Decides:  "whether " + subject + " is older than " + at,
	}, unseen
}

// CausesOfAbsence returns the possible causes when a group that was asked about doesn't exist. The only one is that
// Kafka has lost the group's state. A KIP-848 group whose records were wiped is no longer listed, and its clients stop
// for good (seen on 4.4.0).
func CausesOfAbsence() []diagnose.Alternative {
	return []diagnose.Alternative{
		{Class: diagnose.GroupMetadataLost, Because: "if it was there before, Kafka has lost its state and its offsets"},
	}
}
