package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// When the next diagnosis is made.

func (LookAsked) apply(m *move) { m.s.Edited, m.lookNow = time.Time{}, !m.s.Looking }

func (m *move) lookWithin(d time.Duration) { m.lookBy = append(m.lookBy, m.now.Add(d)) }

// isDiagnosed reports whether the incident gets diagnoses at all.
func (s *State) isDiagnosed() bool { return s.Phase != Closed && (!s.Gathers() || s.Kind == KindRest) }

// awaitsVerdict reports whether the card is to show a diagnosis, and has none yet.
func (s *State) awaitsVerdict() bool { return s.Diagnosis == nil && !s.Gathers() }

// startLook asks for a diagnosis if one is due. One that is under way goes first.
func (m *move) startLook() {
	s := &m.s
	s.Again = (s.Again || m.lookNow) && s.isDiagnosed()
	if !s.Again || s.Looking || (!m.lookNow && m.now.Sub(s.LastLook) < m.p.MinGap) {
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

// endLook reports whether the result of a diagnosis is new.
func (m *move) endLook(seq int64) bool {
	if seq <= m.s.SeenSeq {
		return false
	}

	m.s.Looking = m.s.Looking && seq != m.s.LookSeq
	m.s.SeenSeq = seq
	m.s.LastLook = m.now
	m.s.NextLook = time.Time{}

	return true
}

// planLook moves the timer for the next diagnosis forward to the earliest of the schedule, a step's
// check, a mention, the next health check, and what the event wished for.
func (m *move) planLook() {
	s := &m.s
	if s.Looking || !s.isDiagnosed() {
		return
	}

	if s.isOver() && !s.Again && !m.needsFollowUp() {
		s.Timers.Look = 0
		s.NextLook = time.Time{}
		return
	}

	wishes := append([]time.Time{s.CheckBy(), s.Mention.At, s.LastLook.Add(s.healthDue()), s.LeadStanding().findVerdictDue()}, m.lookBy...)
	wishes = append(wishes, s.listDecidingChecks()...)
	wishes = slices.DeleteFunc(wishes, func(at time.Time) bool { return !at.After(s.LastLook) })
	at := later(earliest(append(wishes, m.p.nextLook(s.Since, m.now))...), m.now.Add(m.p.MinGap))

	if s.Again {
		at = later(m.now, s.LastLook.Add(m.p.MinGap))
		s.Again = false
	}

	if !earliest(s.NextLook, at).Equal(s.NextLook) {
		s.NextLook = at
		m.setTimer(TimerLook, at)
	}
}

// confirmWithin is how soon a check follows one that found something which it takes two to believe.
const confirmWithin = 20 * time.Second

// healthDue is how soon health has to be measured again, 0 where nothing depends on it.
func (s *State) healthDue() time.Duration {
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
	s := &m.s
	unseen := !s.Ailed() && !s.Over && s.Diagnosis != nil && (!s.LastLook.After(s.Ended) || s.cause().Confidence == diagnose.Provisional)
	return !s.CheckBy().IsZero() || (m.now.Sub(s.Ended) < m.p.Confirm && (s.awaitsFix() || unseen))
}

func (e LookFailed) apply(m *move) {
	if !m.endLook(e.Seq) {
		return
	}
	if m.s.hasUndiagnosedAlert() {
		m.reopenUndiagnosed()
	}
	if m.s.awaitsVerdict() && m.s.Trouble == "" {
		m.say(Say{Line: LineTrouble, Trouble: e.Trouble, Late: true})
	}

	m.s.Trouble = e.Trouble
	m.s.Waking = false
	m.edit = true
	measured := m.s.Since

	for i, x := range m.s.Standings {
		m.s.Standings[i].Course.Wells, m.s.Standings[i].Pending, measured = 0, false, later(measured, x.At)
	}

	if !m.s.isAlerting() && m.now.Sub(measured) > m.p.Reopen { // such as a cluster that is no longer configured
		m.closeIncident()
	}
}
