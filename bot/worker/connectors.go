package worker

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A connector without a group is a subject of its own, so that one which has long been down hides neither another
// connector's failure nor a broker's outage. Those that the watcher reports together share a card.

func isOfConnector(a incident.Alert) bool { return a.Subject.Kind == incident.SubjectConnector }

// askAboutConnectors narrows an incident's request to its connectors, unless a sender's alert wants a full diagnosis.
func askAboutConnectors(request diagnose.Request, state incident.State) diagnose.Request {
	var names []string
	for _, alert := range state.Alerts {
		if isOfConnector(alert) {
			names = append(names, alert.Subject.Name)
		}
	}

	if len(names) == 0 || state.Gathers() {
		return request
	}
	if request.Trigger.Fires() || !request.Target.IsCluster() {
		return request
	}

	request.Trigger = nil
	request.Connectors = &diagnose.Connectors{Names: names}

	return request
}

// IsFedBy reports whether a card is about a source connector that a group or a topic depends on.
func IsFedBy(state incident.State, target diagnose.Target) bool {
	if state.Diagnosis == nil || !slices.ContainsFunc(state.Alerts, isOfConnector) {
		return false
	}

	affected := state.Diagnosis.Blast
	return slices.Contains(affected.Groups, target.Group) || slices.Contains(affected.Topics, target.Topic)
}
