// Package eviction says when a lost member is back for good, so that all who read a finding agree on it.
package eviction

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// FindReturn returns when the last of a finding's lost members came back, and whether that is for good. It isn't while
// one is away, or in a loop.
func FindReturn(finding diagnose.Finding) (at time.Time, isLasting bool) {
	dropout := finding.Dropout()
	absence, isBack := finding.Fact("return_seconds")

	return dropout.At.Add(time.Duration(absence.Number) * time.Second), isBack && dropout.Period == 0
}

// IsOver reports whether a finding is an eviction whose members are back for good.
func IsOver(finding diagnose.Finding) bool {
	_, isLasting := FindReturn(finding)
	return isLasting && finding.Family == diagnose.FamilyEvictionTrigger
}

// ReadPattern returns what keeps happening to a group's members according to a finding about frequent rebalances: for
// example, consumers keep restarting, or an autoscaler keeps adding and removing them. It returns "" if the finding
// blames something other than members, such as a change of topics.
func ReadPattern(finding diagnose.Finding) diagnose.ChurnPattern {
	changed, _ := finding.Fact("changed")

	switch pattern := diagnose.ChurnPattern(changed.Text); pattern {
	case diagnose.PatternRestarts, diagnose.PatternSwings, diagnose.PatternGrowth:
		return pattern
	default:
		return ""
	}
}

// IsUnexplained reports whether a finding is about a lost member that did harm, and names no trigger.
func IsUnexplained(finding diagnose.Finding) bool {
	isUndecidedLoss := finding.Class == diagnose.Undecided && !finding.Dropout().At.IsZero()
	return isUndecidedLoss && (finding.Urgency.Exceeds(diagnose.CanWait) || finding.IsOver())
}

// IsTold reports whether a finding is about an eviction, with its trigger or without.
func IsTold(finding diagnose.Finding) bool {
	return finding.Family == diagnose.FamilyEvictionTrigger || IsUnexplained(finding)
}
