package routing

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// Ref names a group in its cluster, or else a topic.
type Ref struct {
	Cluster string `json:"cluster"`
	Group   string `json:"group"`
	Topic   string `json:"topic,omitempty"`
}

// Subject returns the group or topic as an incident's subject.
func (r Ref) Subject() incident.Subject {
	if r.Topic != "" {
		return incident.Subject{Kind: incident.SubjectTopic, Name: r.Topic}
	}
	return incident.Subject{Kind: incident.SubjectGroup, Name: r.Group}
}

// Describe returns its cluster, and the names by which a command may address it.
func (r Ref) Describe() (cluster string, names []string) {
	return r.Cluster, []string{r.Subject().Name}
}

// ConfigKey is where the configuration has rules for it.
func (r Ref) ConfigKey() string { return "clusters[]." + string(r.Subject().Kind) + "s" }

// RefIn names a group in an incident's cluster.
func (c Config) RefIn(state incident.State, group string) Ref {
	return Ref{Cluster: c.NameCluster(state.Cluster), Group: group}
}

// RefOfDismissal names the group or topic for which a card was closed.
func (c Config) RefOfDismissal(state incident.State) Ref {
	ref := c.RefIn(state, state.Dismissal.Group)
	ref.Topic = state.Dismissal.Topic
	return ref
}

// ListGroups lists the groups that a card is about. Those that a broker's trouble only affects are not among them.
func (c Config) ListGroups(state incident.State) (groups []Ref) {
	for _, subject := range incident.ListSubjects(state) {
		if subject.Kind == incident.SubjectGroup {
			groups = append(groups, c.RefIn(state, subject.Name))
		}
	}
	return groups
}

// ListTopics lists the topics that a card is about. One that was taken off it has no alert there.
func (c Config) ListTopics(state incident.State) (topics []Ref) {
	for _, alert := range state.Alerts {
		if alert.Subject.Kind != incident.SubjectTopic {
			continue
		}

		topic := Ref{Cluster: c.NameCluster(state.Cluster), Topic: alert.Subject.Name}
		if !slices.Contains(topics, topic) {
			topics = append(topics, topic)
		}
	}

	return topics
}

// FindOnOverflow returns the event that takes a group or a topic off the card for alerts without a thread, if it is there.
func (c Config) FindOnOverflow(state incident.State, ref Ref) (_ incident.TakenOff, found bool) {
	if state.Kind != incident.KindRest {
		return incident.TakenOff{}, false
	}

	for _, alert := range state.Alerts {
		if alert.Subject == ref.Subject() && c.NameCluster(alert.Cluster) == ref.Cluster {
			return incident.TakenOff{Cluster: alert.Cluster, Subject: alert.Subject}, true
		}
	}

	return incident.TakenOff{}, false
}
