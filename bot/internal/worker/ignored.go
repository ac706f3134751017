package worker

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// theConfiguration stands where a card names who closed it.
const theConfiguration = "the configuration"

// followIgnoreRules closes the card of a group or topic that the configuration has come to ignore, and opens it again when
// that rule has gone. A user's own alert keeps its card, as it would get a new one.
func (b *Batch) followIgnoreRules(t *touchedIncident) {
	isAlerted := slices.ContainsFunc(t.state.Alerts, func(a incident.Alert) bool { return a.Firing && !a.IsOwn() })
	switch d := t.state.Dismissal; {
	case inspect.HasEnded(t.state), t.state.Hidden:
	case t.state.Kind == incident.KindRest:
		b.takeIgnoredOffOverflow(t)
	case d != nil && d.ByRule:
		if isAlerted || !b.w.Overrides.IsIgnoredByRule(b.w.Config().RefOfDismissal(t.state)) {
			b.Step(t.state, incident.Unmuted{By: say.Upper(theConfiguration)})
		}
	case d == nil && !isAlerted && !t.state.LeadStanding().BrokersDown:
		for _, g := range slices.Concat(b.w.Config().ListGroups(t.state), b.w.Config().ListTopics(t.state)) {
			closure := incident.Dismissal{Reason: incident.AsIgnored, By: theConfiguration, ByRule: true, Group: g.Group, Topic: g.Topic, Until: b.Now.AddDate(100, 0, 0)}
			switch {
			case !b.w.Overrides.IsIgnoredByRule(g):
			case g.Topic != "":
				b.dismissTopic(t.state, closure)
			default:
				b.Step(t.state, incident.Dismissed{Dismissal: closure})
			}
		}
	}
}

// takeIgnoredOffOverflow does the same for the watcher's reports on the card for alerts without a thread.
func (b *Batch) takeIgnoredOffOverflow(t *touchedIncident) {
	for _, a := range t.state.Alerts {
		ref := routing.Ref{Cluster: b.w.Config().NameCluster(a.Cluster), Group: a.Subject.Name}
		if a.Subject.Kind == incident.SubjectTopic {
			ref.Group = ""
			ref.Topic = a.Subject.Name
		}

		if a.Firing && a.IsOwn() && !a.Subject.Wide() && b.w.Overrides.IsIgnoredByRule(ref) {
			b.Step(t.state, incident.TakenOff{Cluster: a.Cluster, Subject: a.Subject})
		}
	}
}
