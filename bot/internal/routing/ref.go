package routing

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
)

// Ref names a group in its cluster, or else a topic.
type Ref struct {
	Cluster string `json:"cluster"`
	Group   string `json:"group"`
	Topic   string `json:"topic,omitempty"`
}

// Subject returns the group or topic as an incident's subject.
func (g Ref) Subject() incident.Subject {
	if g.Topic != "" {
		return incident.Subject{Kind: incident.SubjectTopic, Name: g.Topic}
	}
	return incident.Subject{Kind: incident.SubjectGroup, Name: g.Group}
}

// Describe returns its cluster, and the names by which an order may address it.
func (g Ref) Describe() (cluster string, names []string) {
	return g.Cluster, []string{g.Subject().Name}
}

// ConfigKey is where the configuration has rules for it.
func (g Ref) ConfigKey() string { return "clusters[]." + string(g.Subject().Kind) + "s" }

// RefIn names a group in an incident's cluster.
func (c Config) RefIn(st incident.State, group string) Ref {
	return Ref{Cluster: c.NameCluster(st.Cluster), Group: group}
}

// RefOfDismissal names the group or topic for which a card was closed.
func (c Config) RefOfDismissal(st incident.State) Ref {
	ref := c.RefIn(st, st.Dismissal.Group)
	ref.Topic = st.Dismissal.Topic
	return ref
}

// ListGroups lists the groups that a card is about. Those that a broker's trouble only affects are not among them.
func (c Config) ListGroups(st incident.State) (groups []Ref) {
	for _, sub := range inspect.ListSubjects(st) {
		if sub.Kind == incident.SubjectGroup {
			groups = append(groups, c.RefIn(st, sub.Name))
		}
	}
	return groups
}

// ListTopics lists the topics that a card is about. One that was taken off it has no alert there.
func (c Config) ListTopics(st incident.State) (topics []Ref) {
	for _, a := range st.Alerts {
		if ref := (Ref{Cluster: c.RefIn(st, "").Cluster, Topic: a.Subject.Name}); a.Subject.Kind == incident.SubjectTopic && !slices.Contains(topics, ref) {
			topics = append(topics, ref)
		}
	}
	return topics
}

// FindOnOverflow returns the event that takes a group or a topic off the card for alerts without a thread, if it is there.
func (c Config) FindOnOverflow(st incident.State, ref Ref) (_ incident.TakenOff, found bool) {
	for _, a := range st.Alerts {
		if st.Kind == incident.KindRest && a.Subject == ref.Subject() && c.NameCluster(a.Cluster) == ref.Cluster {
			return incident.TakenOff{Cluster: a.Cluster, Subject: a.Subject}, true
		}
	}
	return incident.TakenOff{}, false
}
