package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// What a check or an alert does to a card that has ended. Only the same trouble of the same subject reopens it.

// alertLingers is how long an alert may keep firing after its cause has gone. Alert rules look back some minutes, and
// Alertmanager reports an end only at its next group_interval.
const alertLingers = 15 * time.Minute

// judgeAfterEnd applies a check to a card whose trouble was over. If the trouble is back, the card reopens. An alert
// that is merely slow to resolve changes nothing, and an alert with another cause moves to a new card.
func (m *move) judgeAfterEnd(diagnosis diagnose.Diagnosis, standing Standing) {
	state := &m.state
	cause := state.cause()
	finding := diagnosis.Primary()

	known := state.recallAfterEnd("", state.leadSubject())
	isWorseUnmeasured := standing.State == "" && cause.Subject == finding.Subject && isMoreUrgent(cause, finding)
	hasTrouble := standing.showsTrouble(known) || isWorseUnmeasured
	isMeasuredWell := state.Ailed() && standing.State == diagnose.Healthy

	wasWoken := state.Waking
	isAlertUnanswered := state.hasUndiagnosedAlert() && !state.isEcho(finding, m.now)
	alertOutlivesCause := !state.hasOnlyOwnAlerts() && !state.Flapping && m.now.Sub(state.Gone) >= alertLingers

	// Somebody has told the bot to ignore the subject, and a relapse would drop that dismissal. So a check alone
	// doesn't reopen the card. Once the dismissal is taken back, a new alert does.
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

// showRelapse reopens the card when a check finds trouble again after a recovery. The incident counts one more
// occurrence of the trouble, and the card shows the diagnosis. The bot also replies in the thread that the trouble is
// back, unless the finding is harmless or the trouble was already known to keep coming and going.
func (m *move) showRelapse(diagnosis diagnose.Diagnosis, standing Standing) {
	state := &m.state
	wasFlapping := state.Flapping

	named := diagnosis
	if standing.Remedy && !standing.HasStopped() { // the restart that fixed the group is no cause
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

// isEcho reports whether the alerts that fire after the card's end are only late reports of what the card has already
// shown. An example is a lag alert that fires a few minutes after the group has recovered.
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

// NeedsDiagnosisOf reports whether an alert that [Index.Place] gives to this ended incident should first be diagnosed
// in a new incident, which has this one as its [State.Suspected]. The ended card then stays untouched unless its own
// trouble is back.
//
// It is false for a card that somebody has closed or silenced, and for a card of several groups, topics or connectors.
// Such a card takes the alert and runs the check itself.
func (s State) NeedsDiagnosisOf(alert Alert) bool {
	isOfBrokers := func(sub Subject) bool { return sub.Wide() && sub.Kind != SubjectConnector }
	isShared := len(slices.DeleteFunc(slices.Clone(s.Subjects), isOfBrokers)) > 1
	isMuted := s.Dismissal != nil || s.Silence != nil

	return s.isWokenBy(alert) && s.Diagnosis != nil && !isShared && !isMuted
}

// takesBack reports whether the new incident other is to be merged into this ended one. When an ended incident's alert
// fires again, the alert is first diagnosed in such a new incident. It comes back here if that diagnosis has found the
// old trouble again, or nothing new.
func (s State) takesBack(other State) bool {
	finding := other.cause()

	// If other's alerts have resolved meanwhile, they would start no check on this ended incident, and the trouble that
	// other has found would be lost.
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

// staysAsItEnded reports whether the edit of an ended card in Slack can be skipped. It can if all that has happened
// since the end is an alert that fired late, or that turned out to belong on another card.
func (m *move) staysAsItEnded() bool {
	state := &m.state
	isUntouched := !state.Woken.IsZero() && !state.Edited.After(state.Woken) && !state.Edited.IsZero()
	hasNews := m.isNamed || state.Fix.At.Equal(m.now)

	return m.isRoutine && isUntouched && state.hasRecovered() && !hasNews
}
