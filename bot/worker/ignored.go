package worker

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// theConfiguration stands where a card names who closed it.
const theConfiguration = "the configuration"

// followIgnoreRules closes the card of a group or topic that the configuration has come to ignore, and opens it again
// when that rule has gone. A user's own alert keeps its card open, as it would only get a new one.
func (b *Batch) followIgnoreRules(touched *touchedIncident) {
	state := touched.state
	hasUsersAlert := slices.ContainsFunc(state.Alerts, func(alert incident.Alert) bool {
		return alert.Firing && !alert.IsOwn()
	})

	switch {
	case incident.HasEnded(state), state.Hidden: // there is no open card
	case state.Kind == incident.KindRest:
		b.takeIgnoredOffOverflow(touched)
	case state.Dismissal != nil && state.Dismissal.ByRule:
		dismissed := b.w.Config().RefOfDismissal(state)
		if hasUsersAlert || !b.w.Overrides.IsIgnoredByRule(dismissed) {
			b.Step(state, incident.Unmuted{By: say.Upper(theConfiguration)})
		}
	case state.Dismissal == nil && !hasUsersAlert && !state.LeadStanding().BrokersDown:
		b.dismissIgnored(touched)
	}
}

// dismissIgnored dismisses each of a card's groups and topics that the configuration ignores.
func (b *Batch) dismissIgnored(touched *touchedIncident) {
	groups := b.w.Config().ListGroups(touched.state)
	topics := b.w.Config().ListTopics(touched.state)

	for _, ref := range slices.Concat(groups, topics) {
		if !b.w.Overrides.IsIgnoredByRule(ref) {
			continue
		}

		dismissal := incident.Dismissal{
			Reason: incident.AsIgnored,
			By:     theConfiguration,
			ByRule: true,
			Group:  ref.Group,
			Topic:  ref.Topic,
			Until:  b.Now.AddDate(100, 0, 0), // for as long as the rule is there
		}

		if ref.Topic != "" {
			b.dismissTopic(touched.state, dismissal)
		} else {
			b.Step(touched.state, incident.Dismissed{Dismissal: dismissal})
		}
	}
}

// takeIgnoredOffOverflow takes the watcher's reports on ignored groups and topics off the card for alerts without a
// thread.
func (b *Batch) takeIgnoredOffOverflow(touched *touchedIncident) {
	for _, alert := range touched.state.Alerts {
		ref := routing.Ref{Cluster: b.w.Config().NameCluster(alert.Cluster), Group: alert.Subject.Name}
		if alert.Subject.Kind == incident.SubjectTopic {
			ref.Group = ""
			ref.Topic = alert.Subject.Name
		}

		isWatchersReport := alert.Firing && alert.IsOwn()
		if isWatchersReport && !alert.Subject.Wide() && b.w.Overrides.IsIgnoredByRule(ref) {
			b.Step(touched.state, incident.TakenOff{Cluster: alert.Cluster, Subject: alert.Subject})
		}
	}
}
