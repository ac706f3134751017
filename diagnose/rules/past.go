package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// unkeptByKafka is what no diagnosis of a past moment can see.
const unkeptByKafka = "Kafka keeps no history of offline brokers, leaders, ISR, disks, configs, quotas or unfinished rebalances"

// tellAsPast says that a diagnosis is about a past moment, and what it can't see of that.
func tellAsPast(f *facts.Facts, d *diagnose.Diagnosis) {
	for i := range d.Findings {
		finding := &d.Findings[i]
		finding.Headline = cmp.Or(finding.Past, finding.Headline)
	}

	d.NextLookSeconds = 0 // asking again shows the same

	lead := &d.Findings[0]
	lead.Summary = strings.TrimSpace("As of " + say.Clock(f.At()) + ": " + say.Lower(cmp.Or(lead.Summary, "no cause is visible.")))
	if group := describePastGroup(f); group != "" && !strings.Contains(lead.Summary, group) {
		lead.Summary += " " + group
	}

	lead.Summary += " " + unkeptByKafka + "."

	detail := unkeptByKafka
	if len(f.GroupsAsked()) > 0 {
		detail += "; a group's preferred coordinator stands in for that of then"
	}

	// Whatever the admin API failed to show, the reason is the same.
	admin := diagnose.BlindSpot{
		Reading:    string(diagnose.NeedAdmin),
		Status:     diagnose.StatusUnsupported,
		LeavesOpen: []diagnose.Class{},
		Detail:     detail,
	}

	var others []diagnose.BlindSpot
	for _, spot := range d.BlindSpots {
		if spot.Reading == admin.Reading {
			admin.LeavesOpen = append(admin.LeavesOpen, spot.LeavesOpen...)
		} else {
			others = append(others, spot)
		}
	}

	slices.SortFunc(admin.LeavesOpen, diagnose.ByCatalogue)
	admin.LeavesOpen = slices.Compact(admin.LeavesOpen)

	d.BlindSpots = slices.Insert(others, 0, admin)
}

// describePastGroup gives the members and the lag that the group of the question had, as far as they are known.
func describePastGroup(f *facts.Facts) string {
	g := f.Group(f.Evidence.Target.Group)
	if g == nil {
		return ""
	}

	members := "I found no record of its members."
	if state, known := facts.State(g); known {
		members = "It had " + say.Plural(len(state.Members), "member", "members") + "."
	}

	if lag, known := history.LastLag(g); known {
		return members + " Lag was " + say.Count(lag.Total) + ", and I can't see whether it still committed."
	}

	return members + " I can't see its lag."
}
