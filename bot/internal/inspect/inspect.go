// Package inspect answers the small questions about an incident or a target that several parts of the bot ask.
package inspect

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Earlier returns the earlier of two times. A zero time is the earliest.
func Earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// SubjectOf returns a target as an incident's subject.
func SubjectOf(t diagnose.Target) incident.Subject {
	switch {
	case t.Group != "":
		return incident.Subject{Kind: incident.SubjectGroup, Name: t.Group}
	case t.Broker != nil:
		return incident.Broker(*t.Broker)
	case t.Topic != "":
		return incident.Subject{Kind: incident.SubjectTopic, Name: t.Topic}
	}

	return incident.Subject{Kind: incident.SubjectCluster}
}

// NameTarget is "group orders", "broker 3", "topic payments" or "cluster".
func NameTarget(t diagnose.Target) string {
	switch {
	case t.Group != "":
		return "group " + t.Group
	case t.Broker != nil:
		return incident.Broker(*t.Broker).String()
	case t.Topic != "":
		return "topic " + t.Topic
	}

	return "cluster"
}

// WorstFirst orders alerts by severity, the newest first among equals.
func WorstFirst(all []incident.Alert) []incident.Alert {
	alerts := slices.Clone(all)
	slices.Reverse(alerts)
	slices.SortStableFunc(alerts, func(a, b incident.Alert) int { return cmp.Compare(b.Rank(), a.Rank()) })
	return alerts
}

// ListSubjects lists what a card is about, the leading group first.
func ListSubjects(st incident.State) (subjects []incident.Subject) {
	add := func(sub incident.Subject) {
		if !slices.Contains(subjects, sub) {
			subjects = append(subjects, sub)
		}
	}

	if st.Lead.Kind == incident.SubjectGroup {
		add(st.Lead)
		for _, x := range st.Standings {
			if x.Course.Ailed {
				add(x.Subject)
			}
		}
	}

	for _, sub := range st.Subjects {
		add(sub)
	}

	return subjects
}

// HasEnded reports whether an incident is over, or closed for good.
func HasEnded(st incident.State) bool {
	return st.Stage() == incident.StageOver || st.Stage() == incident.StageClosed
}

// IsOpen reports whether an incident has neither ended nor been closed by somebody.
func IsOpen(st incident.State) bool { return !HasEnded(st) && st.Dismissal == nil }
