package routing

import (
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

// RefOfClosure returns the group or topic for which somebody has closed an incident's card.
func (c Config) RefOfClosure(state incident.State) Ref {
	closure := state.Closure()
	return Ref{Cluster: c.NameCluster(state.Lead().Cluster), Group: closure.Group, Topic: closure.Topic}
}

// RefOfCase returns a case's group or topic. It is false for any other subject.
func (c Config) RefOfCase(of *incident.Case) (Ref, bool) {
	ref := Ref{Cluster: c.NameCluster(of.Cluster), Group: of.Subject.Name}
	if of.Subject.Kind == incident.SubjectTopic {
		ref.Group, ref.Topic = "", of.Subject.Name
	}
	return ref, ref.Subject() == of.Subject
}

// ListGroups lists the groups that a card is about. Those that a broker's trouble only affects are not among them.
func (c Config) ListGroups(state incident.State) []Ref {
	return c.listRefs(state, incident.SubjectGroup)
}

// ListTopics lists the topics that a card is about. One that was ignored while the card stays open isn't.
func (c Config) ListTopics(state incident.State) []Ref {
	return c.listRefs(state, incident.SubjectTopic)
}

func (c Config) listRefs(state incident.State, kind incident.SubjectKind) (refs []Ref) {
	if state.IsList() {
		return nil
	}

	for _, subject := range state.ListSubjects() {
		isClosedAlone := func(c *incident.Case) bool {
			return c.Subject == subject && c.Closure() != nil && state.Closure() == nil
		}
		if subject.Kind == kind && len(state.ListCases(isClosedAlone)) == 0 {
			ref, _ := c.RefOfCase(&incident.Case{Key: incident.Key{Cluster: state.Cluster, Subject: subject}})
			refs = append(refs, ref)
		}
	}
	return refs
}

// FindCase returns an incident's case of a group or topic, or nil.
func (c Config) FindCase(state incident.State, ref Ref) *incident.Case {
	for i := range state.Cases {
		if own, ok := c.RefOfCase(&state.Cases[i]); ok && own == ref {
			return &state.Cases[i]
		}
	}
	return nil
}
