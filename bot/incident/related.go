package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// SharesChannel reports whether two alerts are routed to the same Slack channel and team, which they must be to share a
// card. An alert without a channel, as an earlier release stored them, matches any other.
func (a Alert) SharesChannel(o Alert) bool {
	return a.Channel == "" || o.Channel == "" || a.Owner() == o.Owner()
}

// Resembles reports whether two alerts have the same name or measure the same thing, so that on one subject a single
// diagnosis explains both.
func (a Alert) Resembles(o Alert) bool {
	return a.Name == o.Name || (a.Measure != "" && a.Measure == o.Measure)
}

// firstAlert returns the alert that opened the incident and so chose its Slack channel, or the zero Alert.
func (s *State) firstAlert() Alert {
	if len(s.Alerts) == 0 {
		return Alert{}
	}
	return s.Alerts[0]
}

func (s *State) sharesChannel(a Alert) bool { return s.firstAlert().SharesChannel(a) }

// isWithinReach reports whether the incident is in the given cluster, and has the alert's Slack channel and team.
// Alerts and incidents are never merged across clusters, channels or teams.
func (s *State) isWithinReach(cluster string, a Alert) bool {
	return s.Cluster == cluster && s.sharesChannel(a)
}

// answersAlert reports whether the card's diagnosis also accounts for a further alert on the card's subject. If it
// doesn't, the alert is diagnosed in a new incident, which is merged into this one if the cause is the same.
func (s State) answersAlert(alert Alert) bool {
	hasSimilar := slices.ContainsFunc(s.Alerts, func(known Alert) bool {
		return alert.Resembles(known) && (known.Occurrence == s.Occurrence || s.isOver())
	})
	if hasSimilar || alert.IsOwn() {
		return true
	}

	// A group's diagnosis looks at everything about the group, except its brokers' fetch session caches. So it covers
	// any other alert on the group, unless it has found nothing wrong.
	isOnWholeGroup := alert.Subject.isGroup() && !alert.ErrorName.IsAboutFetchSessions()
	isUnspecific := alert.Measure == "" && !s.Lead.isGroup()
	isCoveredByCheck := isOnWholeGroup || isUnspecific

	if s.Diagnosis == nil {
		return isCoveredByCheck && alert.Rank() < WorstRank
	}

	cause := s.cause()
	return canExplain(cause, alert) || (isCoveredByCheck && cause.Urgency != diagnose.NothingToDo)
}

// canExplain reports whether the finding's kind of fault can affect the metric that an alert is on, such as consumer
// lag, and so be why the alert fires. A harmless finding never explains a critical alert: only a diagnosis made for
// that alert may call it harmless.
func canExplain(finding diagnose.Finding, alert Alert) bool {
	if dismissesCritical(finding, alert) {
		return false
	}

	measured := alert.findMeasure()
	return finding.Class.CanExplain(measured) || (measured == alertrule.Unknown && alert.Kind != KindOther)
}

// dismissesCritical reports whether a new alert has the highest severity, while an existing incident's finding says
// that there is nothing to do. The alert must not join that incident, whose green card would hide it. It gets a
// diagnosis of its own instead.
func dismissesCritical(f diagnose.Finding, a Alert) bool {
	return f.Urgency == diagnose.NothingToDo && a.Rank() == WorstRank
}

// SharesCause reports whether this incident may absorb the incident o of the same Slack channel, because both have the
// same diagnosis: the same cause, or the same unexplained symptom, on the same subject. Full fetch session caches count
// as one cause even on different brokers. It is false if this incident's trouble has ended while that of o goes on.
func (s State) SharesCause(o State) bool {
	own := s.cause()
	other := o.cause()

	switch {
	case own.IsOver() && namesTrouble(other):
		return false
	case !s.canMerge(o), !s.Gone.IsZero():
		return false
	case s.Lead.isOtherGroupThan(own):
		return false
	case own.Class == diagnose.Undecided:
		return isSameOpenQuestion(own, other)
	case !s.hasCause(), own.Confidence == diagnose.Open:
		return false
	}

	isSame := own.Class == other.Class && own.Subject == other.Subject && own.Urgency == other.Urgency
	return isSame || areBoth(own.Class, other.Class, diagnose.FullCache)
}

// isSameOpenQuestion reports whether two findings that name no cause describe the same unexplained symptom of one group
// or broker, so that their incidents should be merged. The kinds of symptom, such as a stall, must match. If neither
// finding gives a kind, they must have a possible cause in common. A finding that is undecided for lack of evidence
// matches no other.
func isSameOpenQuestion(own, other diagnose.Finding) bool {
	isAlike := own.Class == other.Class && own.Subject == other.Subject && own.Urgency == other.Urgency
	if !isAlike || sawTooLittle(own) || sawTooLittle(other) {
		return false
	}

	ownSign, ownHasSign := own.Fact("sign")
	otherSign, otherHasSign := other.Fact("sign")
	if ownHasSign || otherHasSign {
		return ownSign.Text == otherSign.Text
	}

	return slices.ContainsFunc(own.Alternatives, func(a diagnose.Alternative) bool { return mayBe(other, a.Class) })
}

func sawTooLittle(finding diagnose.Finding) bool {
	blind, _ := finding.Fact("blind")
	return blind.Text == "yes"
}

// holdsTroubleOf reports whether the incident other duplicates this open incident, so that one card is enough. Both
// must be about brokers. Either this card already shows the other's fault, or this card shows a rolling restart and the
// fault is that restart going wrong, as when a broker stays away.
func (s State) holdsTroubleOf(other State) bool {
	finding := other.cause()
	if !s.hasClusterCause() || s.hasRecovered() || !other.hasClusterCause() || !isOfBrokersOrCluster(finding) {
		return false
	}

	isHeld := isTrouble(finding) && s.holds(finding)
	isBurstOfLoop := isRestart(finding) && s.cause().IsRestartLoop() && finding.Subject == s.cause().Subject

	return s.isRollBrokenBy(finding) || (s.Ailed() && (isHeld || isBurstOfLoop))
}

// beganWith reports whether the group of incident o stopped consuming at the same time and in the same way as the group
// of this open incident, so that the two may have one cause.
func (s State) beganWith(o State) bool {
	return s.IsAiling() && s.Lead != o.Lead && s.LeadStanding().stoppedWith(o.LeadStanding())
}

// takesRestart reports whether the other incident is a broker's restart that belongs on this card: it continues this
// card's rolling restart, or may be rolling out the fix for this card's full cache.
func (s State) takesRestart(other State) bool {
	isLongOver := s.hasRecovered() && other.Opened.Sub(timeline.Later(s.Ended, s.Gone)) > recentRestart
	if !isRestart(other.cause()) || isLongOver {
		return false
	}

	mayBeItsFix := s.cause().Class.Is(diagnose.FullCache) && s.Ailed()
	return s.countRolled() > 0 || mayBeItsFix
}

// countsAtCoordinator reports whether the alert comes from a broker's counter of lost group members, and so names the
// coordinator but no group.
func (a Alert) countsAtCoordinator() bool {
	return a.Kind == KindMembership && a.Subject.Kind == SubjectBroker
}

func (s State) canMerge(o State) bool { return !s.isOver() && o.canMoveTo(s) }

// canMoveTo reports whether this incident may be merged into another. Both must have the same cluster and Slack
// channel. This incident must be open, must not have had a relapse, and nobody must have acknowledged or closed its
// card.
func (s State) canMoveTo(into State) bool {
	if s.ID == into.ID || !into.isWithinReach(s.Cluster, s.firstAlert()) {
		return false
	}

	isInFirstOccurrence := !s.isOver() && s.Occurrence <= 1
	isUntouched := s.AckedBy == "" && s.Dismissal == nil

	return !s.Gathers() && isInFirstOccurrence && isUntouched
}

// adoptJoined handles alerts that joined the card because its cause explained them, and that still fire after the
// card's trouble and its own alerts have ended. They must have another cause, so they become the card's own alerts and
// get a check.
func (m *move) adoptJoined() {
	state := &m.state

	hasOwnTrouble := state.IsAiling() || state.hasFiring(func(a Alert) bool { return !a.Joined })
	if hasOwnTrouble {
		return
	}

	cause := state.cause()
	isPastOutage := !state.Gone.IsZero() && cause.Family == diagnose.FamilyBasics
	if cause.Class.Decides() && !isPastOutage { // the cause still explains them
		return
	}

	for alert := range state.firing() {
		if !alert.Subject.isGroup() || !state.Ailed() { // the groups of an outage are measured anyway
			alert.Joined = false
			state.Again = true
		}
	}
}
