package worker

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A connector without a group is a subject of its own, so that one which has long been down hides neither the next nor a
// broker's outage. Those that the watcher reports together share a card.

func isOfConnector(a incident.Alert) bool { return a.Subject.Kind == incident.SubjectConnector }

// askAboutConnectors narrows an incident's request to its connectors, unless a sender's alert wants a full diagnosis.
func askAboutConnectors(r diagnose.Request, st incident.State) diagnose.Request {
	var names []string
	for _, a := range st.Alerts {
		if isOfConnector(a) {
			names = append(names, a.Subject.Name)
		}
	}

	if len(names) > 0 && !r.Trigger.Fires() && r.Target.IsCluster() && !st.Gathers() {
		r.Trigger = nil
		r.Connectors = &diagnose.Connectors{Names: names}
	}

	return r
}

// IsFedBy reports whether a card is about a source connector that a group or a topic depends on.
func IsFedBy(st incident.State, t diagnose.Target) bool {
	d := st.Diagnosis
	return d != nil && slices.ContainsFunc(st.Alerts, isOfConnector) && (slices.Contains(d.Blast.Groups, t.Group) || slices.Contains(d.Blast.Topics, t.Topic))
}
