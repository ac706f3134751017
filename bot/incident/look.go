package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// When the next diagnosis is made.

func (LookAsked) apply(m *move) { m.state.Edited, m.checkNow = time.Time{}, !m.state.Looking }

func (m *move) checkWithin(d time.Duration) { m.wantedChecks = append(m.wantedChecks, m.now.Add(d)) }

// isDiagnosed reports whether the incident gets diagnoses at all.
func (s *State) isDiagnosed() bool { return s.Phase != Closed && (!s.Gathers() || s.Kind == KindRest) }

// awaitsVerdict reports whether the card is to show a diagnosis, and has none yet.
func (s *State) awaitsVerdict() bool { return s.Diagnosis == nil && !s.Gathers() }

// startCheck asks for a diagnosis if one is due. One that is under way goes first.
func (m *move) startCheck() {
	s := &m.state
	s.Again = (s.Again || m.checkNow) && s.isDiagnosed()
	if !s.Again || s.Looking || (!m.checkNow && m.now.Sub(s.LastLook) < m.policy.MinGap) {
		return
	}

	s.Looking = true
	s.Again = false
	s.Timers.Look = 0
	s.NextLook = time.Time{}
	s.LookSeq++
	t, scan := s.Target()

	if t.Group != "" && !s.Gathers() {
		s.Lead = Subject{SubjectGroup, t.Group}
	} else if s.haveBrokersAiled() { // one of their groups may have led meanwhile
		s.Lead = Subject{}
	}

	m.addEffect(Look{
		Seq:     s.LookSeq,
		Request: diagnose.Request{Target: t, Trigger: s.pickTriggerAlert(), Scan: scan, Unresolved: s.findUnresolvedInstance()},
		First:   s.awaitsVerdict() || s.Waking,
	})
}

// endCheck reports whether the result of a diagnosis is new.
func (m *move) endCheck(seq int64) bool {
	if seq <= m.state.SeenSeq {
		return false
	}

	m.state.Looking = m.state.Looking && seq != m.state.LookSeq
	m.state.SeenSeq = seq
	m.state.LastLook = m.now
	m.state.NextLook = time.Time{}

	return true
}

// scheduleCheck moves the timer for the next diagnosis forward to the earliest of the schedule, a step's
// check, a mention, the next health check, and what the event wished for.
func (m *move) scheduleCheck() {
	s := &m.state
	if s.Looking || !s.isDiagnosed() {
		return
	}

	if s.isOver() && !s.Again && !m.needsFollowUp() {
		s.Timers.Look = 0
		s.NextLook = time.Time{}
		return
	}

	wishes := append([]time.Time{s.CheckBy(), s.Mention.At, s.LastLook.Add(s.healthInterval()), s.LeadStanding().findVerdictDue()}, m.wantedChecks...)
	wishes = append(wishes, s.listDecidingChecks()...)
	wishes = slices.DeleteFunc(wishes, func(at time.Time) bool { return !at.After(s.LastLook) })
	at := later(earliest(append(wishes, m.policy.nextLook(s.Since, m.now))...), m.now.Add(m.policy.MinGap))

	if s.Again {
		at = later(m.now, s.LastLook.Add(m.policy.MinGap))
		s.Again = false
	}

	if !earliest(s.NextLook, at).Equal(s.NextLook) {
		s.NextLook = at
		m.setTimer(TimerLook, at)
	}
}

// confirmWithin is how soon a check follows one that found something which it takes two to believe.
const confirmWithin = 20 * time.Second

// healthInterval is how soon health has to be measured again, 0 where nothing depends on it.
func (s *State) healthInterval() time.Duration {
	const ailing = time.Minute
	switch {
	case s.hasUnchecked():
		return time.Second
	case (s.IsAiling() && slices.ContainsFunc(s.listAiled(), Standing.mayBeRecovering)) || slices.ContainsFunc(s.Standings, Standing.isChangingExtent):
		return confirmWithin
	case s.Ailed() && !s.isOver(), s.awaitsFix(), s.LeadStanding().Pending, s.hasOwnAlertOnUnmeasured(), s.isCutOffFromGroup():
		return ailing
	}

	return 0
}

// needsFollowUp reports whether a resolved incident needs another diagnosis: to judge a step, to confirm
// a fix or a provisional verdict, or to see whether the cause of its alert has gone too.
func (m *move) needsFollowUp() bool {
	s := &m.state
	unseen := !s.Ailed() && !s.Over && s.Diagnosis != nil && (!s.LastLook.After(s.Ended) || s.cause().Confidence == diagnose.Provisional)
	return !s.CheckBy().IsZero() || (m.now.Sub(s.Ended) < m.policy.Confirm && (s.awaitsFix() || unseen))
}

func (e LookFailed) apply(m *move) {
	if !m.endCheck(e.Seq) {
		return
	}
	if m.state.hasUndiagnosedAlert() {
		m.reopenUndiagnosed()
	}
	if m.state.awaitsVerdict() && m.state.Trouble == "" {
		m.reply(Say{Line: LineTrouble, Trouble: e.Trouble, Late: true})
	}

	m.state.Trouble = e.Trouble
	m.state.Waking = false
	m.needsEdit = true
	measured := m.state.Since

	for i, x := range m.state.Standings {
		m.state.Standings[i].Course.Wells, m.state.Standings[i].Pending, measured = 0, false, later(measured, x.At)
	}

	if !m.state.isAlerting() && m.now.Sub(measured) > m.policy.Reopen { // such as a cluster that is no longer configured
		m.closeIncident()
	}
}
