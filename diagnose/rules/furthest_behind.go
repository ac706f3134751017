package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// listFurthestBehind returns the groups with the most lag, for an answer about the whole cluster.
func listFurthestBehind(f *facts.Facts) []diagnose.GroupLag {
	evidence := f.Evidence
	if evidence.Survey.Groups == 0 || !evidence.Target.IsCluster() {
		return nil
	}

	lags := slices.Clone(evidence.OtherLags)
	for i := range evidence.Groups {
		group := &evidence.Groups[i]

		// The timeline's figure is the one that the group's own finding gives.
		if lag, isKnown := timeline.Of(f, group).CountLag(); isKnown {
			lags = append(lags, diagnose.GroupLag{Group: group.ID, Lag: lag})
		}
	}

	return diagnose.PickFurthestBehind(lags)
}
