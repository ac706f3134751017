package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
)

// waitClasses are the findings that a healthy job or sink gets too, for nothing but its wait.
var waitClasses = []diagnose.Class{
	diagnose.GroupWithoutMembers,
	diagnose.RollingDeploy,
	diagnose.StuckPartition,
	diagnose.SlowBatch,
	diagnose.LagStableGroup,
	diagnose.Undecided,
}

// holdBackBareWaits leaves the wait of a group open that the watcher hasn't seen work yet, in its health and in its
// findings. Any other cause, such as an eviction or a broker's fault, keeps the group as urgent as it was measured.
func holdBackBareWaits(f *facts.Facts, found []diagnose.Finding) []diagnose.Finding {
	for i, measured := range f.Health {
		subject := measured.Subject

		isOtherCause := func(finding diagnose.Finding) bool {
			isAboutGroup := finding.Subject == subject || finding.Reaches(subject)
			return isAboutGroup && isHarmfulCause(finding) && !slices.Contains(waitClasses, finding.Class)
		}

		group := f.SubjectGroup(subject)
		if group == nil || slices.ContainsFunc(found, isOtherCause) {
			continue
		}

		held, isHeld := health.HoldBack(f, group)
		if !isHeld {
			continue
		}

		f.Health[i] = held
		found = slices.DeleteFunc(found, func(finding diagnose.Finding) bool {
			return finding.Subject == subject && slices.Contains(waitClasses, finding.Class)
		})
		found = append(found, diagnose.NewFinding(diagnose.Undecided, describeSign(f, subject, held.Signs[0]), nil))
	}

	slices.SortStableFunc(f.Health, func(a, b diagnose.Health) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })

	return found
}
