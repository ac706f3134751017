// Package subjects parses what findings and incidents are about: "group orders", "broker 3",
// "topic payments", "cluster prod".
package subjects

import "strings"

// Kind is the first word of a subject.
type Kind string

// The kinds. An instance is a scrape target that could not be mapped to a broker.
const (
	Cluster  Kind = "cluster"
	Broker   Kind = "broker"
	Group    Kind = "group"
	Topic    Kind = "topic"
	Instance Kind = "instance"
	// Connector is one without a group.
	Connector Kind = "connector"
)

// Subject is a parsed subject. Its name may be empty or hold spaces.
type Subject struct {
	Kind Kind
	Name string
}

// Parse splits a subject.
func Parse(subject string) Subject {
	kind, name, _ := strings.Cut(subject, " ")
	return Subject{Kind(kind), name}
}

// GroupName returns the name of a subject, and whether it is a group.
func GroupName(subject string) (string, bool) {
	s := Parse(subject)
	return s.Name, s.Kind == Group && s.Name != ""
}

// OfConnector is the subject of a connector without a group.
func OfConnector(name string) string { return string(Connector) + " " + name }
