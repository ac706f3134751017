package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// holdBackBareWaits leaves a wait open that is expected, or is of a group that the watcher hasn't seen work yet, in its
// health and in its findings. Any other cause, such as an eviction or a broker's fault, keeps the group as urgent as it was measured.
func holdBackBareWaits(f *facts.Facts, found []diagnose.Finding) []diagnose.Finding {
	for i, measured := range f.Health {
		subject := measured.Subject

		isOtherCause := func(finding diagnose.Finding) bool {
			isAboutGroup := finding.Subject == subject || finding.Reaches(subject)
			return isAboutGroup && isHarmfulCause(finding) && !finding.Class.Is(diagnose.BareWait)
		}

		group := f.SubjectGroup(subject)
		if group == nil || slices.ContainsFunc(found, isOtherCause) {
			continue
		}

		held, isHeld := health.HoldBack(f, group)
		if !isHeld {
			held, isHeld = health.JudgeExpectedWait(f, group)
		}
		if !isHeld {
			continue
		}

		f.Health[i] = held
		found = slices.DeleteFunc(found, func(finding diagnose.Finding) bool {
			return finding.Subject == subject && finding.Class.Is(diagnose.BareWait)
		})
		if !held.Healthy() {
			found = append(found, diagnose.NewFinding(diagnose.Undecided, describeSign(f, subject, held.Signs[0]), nil))
		}
	}

	slices.SortStableFunc(f.Health, func(a, b diagnose.Health) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })

	return found
}

// tellMissedExpectations adds what was expected to the findings about a wait that has lasted too long.
func tellMissedExpectations(f *facts.Facts, found []diagnose.Finding) {
	for i, finding := range found {
		isSaidByItsRule := finding.Class == diagnose.GroupWithoutMembers
		isOutage := finding.Class.Is(diagnose.BareWait) && finding.Urgency == diagnose.ActNow

		if group := f.SubjectGroup(finding.Subject); group != nil && isOutage && !isSaidByItsRule {
			found[i].Summary = say.Join(finding.Summary, health.DescribeMissedExpectation(f, group))
		}
	}
}
