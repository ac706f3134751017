package diagnose

import "strings"

// This file parses what findings and incidents are about: "group orders", "broker 3",
// "topic payments", "cluster prod".

// SubjectKind is the first word of a subject.
type SubjectKind string

// The kinds. An instance is a scrape target that could not be mapped to a broker.
const (
	SubjectCluster  SubjectKind = "cluster"
	SubjectBroker   SubjectKind = "broker"
	SubjectGroup    SubjectKind = "group"
	SubjectTopic    SubjectKind = "topic"
	SubjectInstance SubjectKind = "instance"
	// SubjectConnector is one without a group.
	SubjectConnector SubjectKind = "connector"
)

// Subject is a parsed subject. Its name may be empty or hold spaces.
type Subject struct {
	Kind SubjectKind
	Name string
}

// ParseSubject splits a subject.
func ParseSubject(subject string) Subject {
	kind, name, _ := strings.Cut(subject, " ")
	return Subject{SubjectKind(kind), name}
}

// ParseGroupSubject returns the name of a subject, and whether it is a group.
func ParseGroupSubject(subject string) (string, bool) {
	s := ParseSubject(subject)
	return s.Name, s.Kind == SubjectGroup && s.Name != ""
}

// ConnectorSubject is the subject of a connector without a group.
func ConnectorSubject(name string) string { return string(SubjectConnector) + " " + name }
