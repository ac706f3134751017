package incident

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// SubjectOf returns a target as an incident's subject.
func SubjectOf(target diagnose.Target) Subject {
	switch {
	case target.Group != "":
		return Subject{Kind: SubjectGroup, Name: target.Group}
	case target.Broker != nil:
		return Broker(*target.Broker)
	case target.Topic != "":
		return Subject{Kind: SubjectTopic, Name: target.Topic}
	}

	return Subject{Kind: SubjectCluster}
}

// NameTarget is "group orders", "broker 3", "topic payments" or "cluster".
func NameTarget(target diagnose.Target) string {
	switch {
	case target.Group != "":
		return "group " + target.Group
	case target.Broker != nil:
		return Broker(*target.Broker).String()
	case target.Topic != "":
		return "topic " + target.Topic
	}

	return "cluster"
}

// WorstFirst orders alerts by severity, the newest first among equals.
func WorstFirst(all []Alert) []Alert {
	alerts := slices.Clone(all)
	slices.Reverse(alerts)
	slices.SortStableFunc(alerts, func(a, b Alert) int { return cmp.Compare(b.Rank(), a.Rank()) })
	return alerts
}

// ListSubjects lists what a card is about, the leading group first.
func ListSubjects(state State) (subjects []Subject) {
	add := func(subject Subject) {
		if !slices.Contains(subjects, subject) {
			subjects = append(subjects, subject)
		}
	}

	if state.Lead.Kind == SubjectGroup {
		add(state.Lead)
		for _, standing := range state.Standings {
			if standing.Course.Ailed {
				add(standing.Subject)
			}
		}
	}

	for _, subject := range state.Subjects {
		add(subject)
	}

	return subjects
}

// HasEnded reports whether an incident is over, or closed for good.
func HasEnded(state State) bool {
	return state.Stage() == StageOver || state.Stage() == StageClosed
}

// IsOpen reports whether an incident has neither ended nor been closed by somebody.
func IsOpen(state State) bool { return !HasEnded(state) && state.Dismissal == nil }
