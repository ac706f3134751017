package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// What a check or an alert does to a card that has ended. Only the same trouble of the same subject reopens it.

// alertLingers is how long an alert may fire on after its cause has gone: rules look back some
// minutes, and Alertmanager tells an end with its next group interval.
const alertLingers = 15 * time.Minute

// judgeAfterEnd tells a relapse from an alert that is late, or that has another cause.
func (m *move) judgeAfterEnd(diagnosis diagnose.Diagnosis, standing Standing) {
	state := &m.state
	cause := state.cause()
	finding := diagnosis.Primary()

	known := state.recallAfterEnd("", state.leadSubject())
	isWorseUnmeasured := standing.State == "" && cause.Subject == finding.Subject && isMoreUrgent(cause, finding)
	hasTrouble := standing.showsTrouble(known) || isWorseUnmeasured
	isMeasuredWell := state.Ailed() && standing.State == diagnose.Well

	wasWoken := state.Waking
	isAlertUnanswered := state.hasUndiagnosedAlert() && !state.isEcho(finding, m.now)
	alertOutlivesCause := !state.hasOnlyOwnAlerts() && !state.Flapping && m.now.Sub(state.Gone) >= alertLingers

	// A relapse would end the command. Once that is taken back, an alert wakes the card.
	isIgnored := state.Dismissal != nil && state.Dismissal.Reason == AsIgnored && m.now.Before(state.Dismissal.Until)
	staysClosed := isIgnored && state.isOver()
	mayRelapse := wasWoken || (state.Ailed() && !staysClosed)

	state.Waking = false

	switch {
	case hasTrouble && mayRelapse, isAlertUnanswered && !isMeasuredWell:
		m.showRelapse(diagnosis, standing)

	case state.Ailed(), standing.ByBroker: // the recovery holds
		former := state.standingOf("", groupOf(cause))
		standing = m.recordStanding(standing)
		if !standing.Course.Ailed && former.Course.Ailed {
			state.Lead = former.Subject // the other group led only to see whether it has relapsed
		}

		state.Over = !state.Flapping
		if alertOutlivesCause || isAlertUnanswered { // this card keeps its cause, and the alert gets its own
			m.moveAlerts(func(a Alert) bool { return !a.IsOwn() })
		}

	case hasTrouble, alertOutlivesCause, state.isAmidRestart(diagnosis), !state.isOver() && !state.findsOnlyTheEnd(finding):
		m.reopen(false) // no trouble had been measured, so the end was no recovery
		fallthrough

	case cause.Class == finding.Class:
		m.recordStanding(standing)
		m.reviseVerdict(verdict{diagnosis: diagnosis})
		m.shown = true

	default:
		m.recordStanding(standing)
		state.Over = true
	}
}

// showRelapse begins a new occurrence with a diagnosis, and replies unless that is harmless or the card was flapping.
func (m *move) showRelapse(diagnosis diagnose.Diagnosis, standing Standing) {
	state := &m.state
	wasFlapping := state.Flapping

	named := diagnosis
	if standing.Remedy && !standing.HasStopped() { // the last remedy is no cause of new lag
		named = *state.Diagnosis
	}

	m.reopen(true)
	m.showFirstVerdict(named, standing)

	if !named.At.Equal(diagnosis.At) {
		m.shown = false
		m.isNamed = false
	}

	if diagnosis.Primary().Urgency != diagnose.NothingToDo && !wasFlapping {
		m.reply(Say{
			Line:       LineRefired,
			Occurrence: state.Occurrence,
			Now:        state.Diagnosis,
			Broadcast:  m.policy.BroadcastRefired,
		})
	}
}

// isEcho reports whether the alerts that have woken the card only report what it has told already.
func (s *State) isEcho(finding diagnose.Finding, now time.Time) bool {
	cause := s.cause()
	isNewKey := (namesTrouble(finding) && !s.holds(finding)) || s.isOfUnknownGroup(finding)
	needsOwnAnswer := func(a Alert) bool { return !a.IsOwn() && (!canExplain(cause, a) || a.Rank() == WorstRank) }

	switch {
	case s.coversRestart(finding, now) && (s.countRolled() > 0 || s.holdsKind(troubleCache)):
		return true
	case s.hasOnlyOwnAlerts() && s.Lead.isGroup():
		return true
	}

	hasJustRecovered := s.Ailed() && now.Sub(s.Gone) < alertLingers
	return hasJustRecovered && !isNewKey && !s.hasFiring(needsOwnAnswer)
}

// NeedsDiagnosisOf reports whether an alert that [Index.Place] gives to this incident should be diagnosed first, in a
// new one that has this as its [State.Suspected]. The ended card then stays as it is unless its own trouble is back.
//
// A card that somebody has closed or silenced checks for itself, as does one of several groups, topics or connectors.
func (s State) NeedsDiagnosisOf(alert Alert) bool {
	isOfBrokers := func(sub Subject) bool { return sub.Wide() && sub.Kind != SubjectConnector }
	isShared := len(slices.DeleteFunc(slices.Clone(s.Subjects), isOfBrokers)) > 1
	isMuted := s.Dismissal != nil || s.Silence != nil

	return s.isWokenBy(alert) && s.Diagnosis != nil && !isShared && !isMuted
}

// takesBack reports whether the first verdict of an incident that suspects this one makes its alerts this one's: it has
// found the same key, or nothing new.
func (s State) takesBack(other State) bool {
	finding := other.cause()

	// An alert that has ended meanwhile would wake nothing, and its trouble would be lost.
	wouldBeChecked := !s.isOver() || other.hasFiring(s.isWokenBy)
	if other.Diagnosis == nil || !wouldBeChecked || !other.canMoveTo(s) {
		return false
	}

	switch {
	case s.holds(finding), !other.Ailed() && !finding.Class.Decides():
		return true
	case s.Lead.isGroup() && s.Lead == other.Lead:
		return !other.Ailed() || !finding.Class.Decides() || s.Knows(*other.Diagnosis, other.LastLook)
	}

	return s.coversRestart(finding, other.LastLook)
}

// staysAsItEnded reports whether the card needs no edit, because all that has happened since its end is that an alert
// came late, or for another card.
func (m *move) staysAsItEnded() bool {
	state := &m.state
	isUntouched := !state.Woken.IsZero() && !state.Edited.After(state.Woken) && !state.Edited.IsZero()
	hasNews := m.isNamed || state.Fix.At.Equal(m.now)

	return m.isRoutine && isUntouched && state.hasRecovered() && !hasNews
}
