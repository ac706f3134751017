package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// unkeptByKafka is what no diagnosis of a past moment can see.
const unkeptByKafka = "Kafka keeps no history of offline brokers, leaders, ISR, disks, configs, quotas or unfinished rebalances"

// tellAsPast rewords a diagnosis of a past moment, and says what can't be seen of that moment any more.
func tellAsPast(f *facts.Facts, diagnosis *diagnose.Diagnosis) {
	for i := range diagnosis.Findings {
		finding := &diagnosis.Findings[i]
		finding.Headline = cmp.Or(finding.Past, finding.Headline)
	}

	lead := &diagnosis.Findings[0]
	lead.Summary = describePastMoment(f, lead.Summary)

	diagnosis.NextCheckSeconds = 0 // asking again shows the same
	diagnosis.BlindSpots = mergeAdminBlindSpots(f, diagnosis.BlindSpots)
}

// describePastMoment dates the leading finding's summary, and adds the group's state and what Kafka doesn't keep.
func describePastMoment(f *facts.Facts, summary string) string {
	summary = cmp.Or(summary, "no cause is visible.")
	summary = strings.TrimSpace("As of " + say.Clock(f.At()) + ": " + say.Lower(summary))

	if group := describePastGroup(f); group != "" && !strings.Contains(summary, group) {
		summary += " " + group
	}

	return summary + " " + unkeptByKafka + "."
}

// mergeAdminBlindSpots puts one blind spot for the admin API first, in place of those that there are.
// Whatever that API failed to show of a past moment, the reason is the same.
func mergeAdminBlindSpots(f *facts.Facts, spots []diagnose.BlindSpot) []diagnose.BlindSpot {
	admin := diagnose.BlindSpot{
		Reading:    string(diagnose.NeedAdmin),
		Status:     diagnose.StatusUnsupported,
		LeavesOpen: []diagnose.Class{},
		Detail:     unkeptByKafka,
	}

	if len(f.GroupsAsked()) > 0 {
		admin.Detail += "; a group's preferred coordinator stands in for that of then"
	}

	var others []diagnose.BlindSpot
	for _, spot := range spots {
		if spot.Reading == admin.Reading {
			admin.LeavesOpen = append(admin.LeavesOpen, spot.LeavesOpen...)
		} else {
			others = append(others, spot)
		}
	}

	slices.SortFunc(admin.LeavesOpen, diagnose.ByCatalogue)
	admin.LeavesOpen = slices.Compact(admin.LeavesOpen)

	return slices.Insert(others, 0, admin)
}

// describePastGroup gives the members and the lag that the group of the question had, as far as they are known.
func describePastGroup(f *facts.Facts) string {
	g := f.Group(f.Evidence.Target.Group)
	if g == nil {
		return ""
	}

	members := "I found no record of its members."
	if state, known := diagnose.LatestState(g); known {
		members = "It had " + say.Plural(len(state.Members), "member", "members") + "."
	}

	if lag, known := diagnose.LastLag(g); known {
		return members + " Lag was " + say.Count(lag.Total) + ", and I can't see whether it still committed."
	}

	return members + " I can't see its lag."
}
