package incident

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// listAiling returns the groups, brokers, topics or connectors of the card that checks have found in trouble, and that
// don't count as recovered yet. Mentions and pages are decided from this list.
func (s *State) listAiling() []ailing {
	if s.hasRecovered() || s.Hidden {
		return nil
	}
	if !s.Ailed() {
		return s.listUnmeasuredAiling()
	}

	var all []ailing
	for _, standing := range s.Standings {
		isHeldUp := standing.ByBroker && standing.State != diagnose.Healthy
		wasInTrouble := standing.Course.Ailed || isHeldUp
		if !wasInTrouble || s.hasRecoveredAlone(standing) {
			continue
		}

		standing.ByBroker = isHeldUp
		for _, subject := range s.listSubjectsOf(standing) {
			all = append(all, ailing{
				subject:  subject,
				standing: standing,
				name:     standing.outageName(),
				isOutage: standing.Course.Ailed && standing.IsUrgent(),
			})
		}
	}

	return all
}

// listUnmeasuredAiling says what is in trouble when the card's diagnosis names a cause, although no check has measured
// any group or cluster as unhealthy. It returns what that cause is about, such as "broker 3". The result is empty
// unless the card's urgency is "Act now" or "Today".
func (s *State) listUnmeasuredAiling() []ailing {
	cause := s.cause()
	if cause.Urgency != diagnose.ActNow && cause.Urgency != diagnose.Today {
		return nil
	}

	standing := Standing{Subject: s.leadSubject(), Class: cause.Class, Cause: cause.Subject}

	var all []ailing
	for _, subject := range s.listSubjectsOf(standing) {
		all = append(all, ailing{
			subject:  subject,
			standing: standing,
			name:     cause.Subject,
			isOutage: cause.Urgency == diagnose.ActNow,
		})
	}

	return all
}

// hasRecoveredAlone reports whether one group, broker or topic has recovered while its card stays open for others. x is
// that subject's latest measurement. Its page can then end before the incident does. The result is false while the
// card's trouble keeps coming and going.
func (s *State) hasRecoveredAlone(x Standing) bool {
	if !x.HasRecovered() || s.Flapping {
		return false
	}

	isAnotherUnwell := func(other Standing) bool { return other.Course.Ailed && !other.HasRecovered() }
	return s.Gathers() || slices.ContainsFunc(s.Standings, isAnotherUnwell)
}

// listSubjectsOf returns the groups, brokers, topics or connectors that a health measurement (a [Standing]) covers.
// Each group is measured by itself. Brokers, topics and connectors share one measurement of the whole cluster, so the
// affected ones are taken from its finding, such as "broker 3", or else from the firing alerts.
func (s *State) listSubjectsOf(standing Standing) []Subject {
	if standing.Subject.Kind != SubjectCluster || s.Gathers() {
		return []Subject{standing.Subject}
	}

	var all []Subject
	if cause := diagnose.ParseSubject(standing.Cause); cause.Kind == diagnose.SubjectBroker {
		all = append(all, Subject{SubjectBroker, cause.Name})
	}

	if standing.Class.Is(diagnose.CutsOffClients) {
		for _, id := range standing.Traits.Offline {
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

// findOpener returns the alert that fired first since the incident began or, after a relapse, since the trouble came
// back. It returns the zero Alert if one of the bot's checks noticed the relapse, and no alert has fired for it.
func (s *State) findOpener() Alert {
	for _, alert := range s.Alerts {
		if alert.Occurrence == s.Occurrence {
			return alert
		}
	}
	return Alert{}
}
