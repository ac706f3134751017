package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/measure"
)

// SharesChannel reports whether two alerts are routed to one channel and team.
func (a Alert) SharesChannel(o Alert) bool {
	return a.Channel == "" || o.Channel == "" || a.Owner() == o.Owner()
}

// Resembles reports whether one diagnosis answers two alerts on one subject.
func (a Alert) Resembles(o Alert) bool {
	return a.Name == o.Name || (a.Measure != "" && a.Measure == o.Measure)
}

// firstAlert is the one that chose the channel.
func (s *State) firstAlert() Alert {
	if len(s.Alerts) == 0 {
		return Alert{}
	}
	return s.Alerts[0]
}

func (s *State) sharesChannel(a Alert) bool { return s.firstAlert().SharesChannel(a) }

// isWithinReach reports whether the incident is of an alert's cluster and channel. Nothing joins across either.
func (s *State) isWithinReach(cluster string, a Alert) bool {
	return s.Cluster == cluster && s.sharesChannel(a)
}

// answersAlert reports whether the incident's card answers another alert on its subject. An alert
// that it doesn't answer is diagnosed apart, and merged if the cause is the same.
func (s State) answersAlert(a Alert) bool {
	hasLike := slices.ContainsFunc(s.Alerts, func(k Alert) bool { return a.Resembles(k) && (k.Occurrence == s.Occurrence || s.isOver()) })
	if hasLike || a.IsOwn() {
		return true
	}

	// A group is diagnosed as a whole, its brokers' caches aside, so only a green card may have missed the point.
	whole := (a.Subject.isGroup() && !a.ErrorName.IsAboutFetchSessions()) || (a.Measure == "" && !s.Lead.isGroup())
	if s.Diagnosis == nil {
		return whole && a.Rank() < WorstRank
	}

	f := s.cause()
	return canExplain(f, a) || (whole && f.Urgency != diagnose.NothingToDo)
}

// canExplain reports whether a finding's class can move what an alert measures. A critical
// alert is called harmless only by a diagnosis of its own.
func canExplain(f diagnose.Finding, a Alert) bool {
	m := a.findMeasure()
	return !dismissesCritical(f, a) && (f.Class.CanExplain(m) || (m == measure.Unknown && a.Kind != KindOther))
}

func dismissesCritical(f diagnose.Finding, a Alert) bool {
	return f.Urgency == diagnose.NothingToDo && a.Rank() == WorstRank
}

// SharesCause reports whether two open incidents of one channel were diagnosed with the same
// cause on the same subject, or with a full cache on any brokers. An episode that is over takes in none that goes on.
func (s State) SharesCause(o State) bool {
	a := s.cause()
	b := o.cause()
	if a.IsOver() && namesTrouble(b) {
		return false
	}

	same := (a.Class == b.Class && a.Subject == b.Subject && a.Urgency == b.Urgency) || areBoth(a.Class, b.Class, diagnose.FullCache)
	return s.canMerge(o) && s.Gone.IsZero() && s.hasCause() && !s.Lead.isOtherGroupThan(a) && a.Confidence != diagnose.Open && same
}

// beganWith reports whether the other incident's group stopped together with this one's.
func (s State) beganWith(o State) bool {
	return s.IsAiling() && s.Lead != o.Lead && s.LeadStanding().stoppedWith(o.LeadStanding())
}

// takesRestart reports whether the other incident is a broker's restart that goes on with this
// one's rolling restart, or may carry out its fix.
func (s State) takesRestart(o State) bool {
	longOver := s.hasRecovered() && o.Opened.Sub(later(s.Gone, s.Ended)) > recentRestart
	return isRestart(o.cause()) && !longOver && (s.countRolled() > 0 || (s.cause().Class.Is(diagnose.FullCache) && s.Ailed()))
}

// countsAtCoordinator reports whether the alert is about lost members, and names only their coordinator.
func (a Alert) countsAtCoordinator() bool {
	return a.Kind == KindMembership && a.Subject.Kind == SubjectBroker
}

func (s State) canMerge(o State) bool { return !s.isOver() && o.canMoveTo(s) }

// canMoveTo reports whether this incident may be merged into another of its cluster and channel: only during its
// first occurrence, and before somebody has taken it on or closed it.
func (s State) canMoveTo(into State) bool {
	return s.ID != into.ID && into.isWithinReach(s.Cluster, s.firstAlert()) && !s.Gathers() && !s.isOver() && s.Occurrence <= 1 && s.AckedBy == "" && s.Dismissal == nil
}

// adoptJoined makes joined alerts the incident's own, and asks for their diagnosis, if they still fire after the
// outage and its own alerts have ended: they have another cause.
func (m *move) adoptJoined() {
	s, f := &m.state, m.state.cause()
	own := s.IsAiling() || s.hasFiring(func(a Alert) bool { return !a.Joined })
	if own || (f.Class.Decides() && (s.Gone.IsZero() || f.Family != diagnose.FamilyBasics)) {
		return
	}

	for a := range s.firing() {
		if !a.Subject.isGroup() || !s.Ailed() { // the groups of an outage are measured anyway
			a.Joined = false
			s.Again = true
		}
	}
}
