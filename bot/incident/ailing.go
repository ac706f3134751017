package incident

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// listAiling returns the subjects of a card that are in trouble, as far as was last measured.
func (s *State) listAiling() []ailing {
	if s.hasRecovered() || s.Hidden {
		return nil
	}
	if !s.Ailed() {
		return s.listUnmeasuredAiling()
	}

	var all []ailing
	for _, x := range s.Standings {
		isHeldUp := x.ByBroker && x.State != diagnose.Well
		if (!x.Course.Ailed && !isHeldUp) || s.hasRecoveredAlone(x) {
			continue
		}

		x.ByBroker = isHeldUp
		for _, sub := range s.listSubjectsOf(x) {
			all = append(all, ailing{subject: sub, standing: x, name: x.outageName(), isOutage: x.Course.Ailed && x.IsUrgent()})
		}
	}

	return all
}

// listUnmeasuredAiling returns what a card's cause is about, where no health was measured to be wrong.
func (s *State) listUnmeasuredAiling() []ailing {
	cause := s.cause()
	if cause.Urgency != diagnose.ActNow && cause.Urgency != diagnose.Today {
		return nil
	}

	x := Standing{Subject: s.leadSubject(), Class: cause.Class, Cause: cause.Subject}

	var all []ailing
	for _, sub := range s.listSubjectsOf(x) {
		all = append(all, ailing{subject: sub, standing: x, name: cause.Subject, isOutage: cause.Urgency == diagnose.ActNow})
	}

	return all
}

// hasRecoveredAlone reports whether a subject has recovered, and only others keep its card open.
func (s *State) hasRecoveredAlone(x Standing) bool {
	if !x.HasRecovered() || s.Flapping {
		return false
	}

	isAnotherUnwell := func(other Standing) bool { return other.Course.Ailed && !other.HasRecovered() }
	return s.Gathers() || slices.ContainsFunc(s.Standings, isAnotherUnwell)
}

// listSubjectsOf names what a measurement is about. Brokers, topics and connectors are measured together, as the cluster.
func (s *State) listSubjectsOf(x Standing) []Subject {
	if x.Subject.Kind != SubjectCluster || s.Gathers() {
		return []Subject{x.Subject}
	}

	var all []Subject
	if cause := subjects.Parse(x.Cause); cause.Kind == subjects.Broker {
		all = append(all, Subject{SubjectBroker, cause.Name})
	}

	if x.Class.Is(diagnose.CutsOffClients) {
		for _, id := range x.Traits.Offline {
			all = appendNew(all, Broker(id))
		}
	}

	if len(all) > 0 {
		return all
	}

	for alert := range s.firing() {
		isTopicOrConnector := alert.Subject.Kind == SubjectTopic || alert.Subject.Kind == SubjectConnector
		if isTopicOrConnector && !alert.Joined {
			all = appendNew(all, alert.Subject)
		}
	}

	if len(all) > 0 {
		return all
	}

	return []Subject{cmp.Or(s.findOpener().Subject, s.firstAlert().Subject)}
}

// findOpener returns the alert that began this occurrence, zero for a relapse that a check has found.
func (s *State) findOpener() Alert {
	for _, alert := range s.Alerts {
		if alert.Occurrence == s.Occurrence {
			return alert
		}
	}
	return Alert{}
}
