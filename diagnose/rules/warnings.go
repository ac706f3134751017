package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// isWarning reports whether a finding is about an eviction that hasn't happened.
func isWarning(finding diagnose.Finding) bool { return finding.Class == diagnose.NearEviction }

// dropOvertakenWarnings drops the warning of a group whose members are in trouble already, whether or not the cause of
// that is known. A clean deploy is no such trouble.
func dropOvertakenWarnings(all []diagnose.Finding) []diagnose.Finding {
	if !slices.ContainsFunc(all, isWarning) {
		return all
	}

	troubled := map[string]bool{}
	for _, finding := range all {
		isAboutMembers := !isWarning(finding) && listMeasures(finding).Has(alertrule.Membership)
		if isAboutMembers && finding.Urgency != diagnose.NothingToDo {
			troubled[finding.Subject] = true
		}
	}

	return slices.DeleteFunc(all, func(finding diagnose.Finding) bool { return isWarning(finding) && troubled[finding.Subject] })
}
