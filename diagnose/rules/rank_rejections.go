package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
)

// findOnset returns since when the alert's expression has held, which is its rule's `for` before it fired. For a
// question it is the present.
func findOnset(e *diagnose.Evidence) time.Time {
	if e.Trigger == nil {
		return e.At
	}

	return cmp.Or(e.Alert.ActiveAt, e.Trigger.StartsAt, e.At)
}

// alertsOnRejections reports whether an alert fires on UNKNOWN_MEMBER_ID, and names no group.
func alertsOnRejections(e *diagnose.Evidence) bool {
	trigger := e.Trigger
	if !trigger.Fires() || e.Target.Group != "" {
		return false
	}

	return alertrule.CountsUnknownMembers(cmp.Or(e.Alert.Expression, trigger.Expression), trigger.Labels, trigger.AlertName)
}

// cannotExplainRejections reports whether a finding's lost members can't have got the errors that the alert counts.
// An alert on the clients' own series may count errors that no broker sent.
func cannotExplainRejections(f *groups.Membership, finding diagnose.Finding) bool {
	if !alertsOnRejections(f.Evidence) || !readsAlertSeries(f.Evidence.Alert) {
		return false
	}

	rating, isRated := f.RateRejections(finding, findOnset(f.Evidence))

	return isRated && rating == 0
}

// leadWithRejectedGroup puts first the group whose lost members explain UNKNOWN_MEMBER_ID best, however severe the
// others' trouble is. A lead that isn't about a group's lost members, such as their coordinator, stays.
func leadWithRejectedGroup(f *groups.Membership, causes []diagnose.Finding) []diagnose.Finding {
	onset := findOnset(f.Evidence)

	bestRating, isRated := f.RateRejections(causes[0], onset)
	if !isRated {
		return causes
	}

	bestGroup := causes[0].Subject
	for _, cause := range causes {
		if rating, _ := f.RateRejections(cause, onset); rating > bestRating {
			bestRating = rating
			bestGroup = cause.Subject
		}
	}

	i := slices.IndexFunc(causes, func(cause diagnose.Finding) bool { return cause.Subject == bestGroup })

	return slices.Concat(causes[i:i+1], causes[:i], causes[i+1:])
}
