package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// People are mentioned only for Act now, and again only until somebody acknowledges it.

// maxCalls bounds the mentions of one occurrence while no alert fires.
const maxCalls = 3

// mentionIfDue mentions people if a mention is due, or if another subject has become urgent.
func (m *move) mentionIfDue() {
	at, wanted := m.findNextMention()
	// Whoever acknowledged or silenced the card didn't know of a subject that joined it since.
	isNews := m.newlyUrgent && m.p.Call && m.s.IsAiling() && (m.s.hasActed() || m.untold || m.now.Sub(m.s.Called) > 2*together)
	if !isNews && (!wanted || at.After(m.now)) {
		return
	}
	m.s.Called = m.now
	if !m.s.isAlerting() {
		m.s.Calls++
	}
	// The mention says what a reply of this step would.
	say := Say{Line: LineCall, Now: m.s.Diagnosis}
	m.out = slices.DeleteFunc(m.out, func(e Effect) bool {
		s, ok := e.(Say)
		same := ok && (s.Line == LineWorse || s.Line == LineChanged || s.Line == LineRefired)
		say.Broadcast = say.Broadcast || same && s.Broadcast
		return same
	})
	m.addEffect(say)
}

// findNextMention returns when the next mention is due; wanted is false if there is to be none.
func (m *move) findNextMention() (at time.Time, wanted bool) {
	s := m.s
	muted := s.Inhibited() || s.AckedBy != "" || s.RetiredBy != ""
	usedUp := s.Calls >= maxCalls && !s.isAlerting()
	if !m.p.Call || !s.isUrgent() || muted || usedUp {
		return time.Time{}, false
	}
	if s.Called.IsZero() { // whoever silenced it before doesn't know that it is urgent now
		return m.now, s.isAlerting() || !s.areAllAlerts(SenderSilences)
	}
	at = s.Called.Add(m.p.CallAgain)
	if s.Silence != nil {
		at = later(at, s.Silence.Until) // somebody knows
	}
	return at, m.p.CallAgain > 0
}

func (s State) isUrgent() bool {
	if s.hasRecovered() || s.Hidden {
		return false
	}
	if s.Ailed() {
		return slices.ContainsFunc(s.Standings, func(x Standing) bool { return x.Course.Ailed && x.IsUrgent() })
	}
	return s.Diagnosis != nil && s.Diagnosis.Primary().Urgency == diagnose.ActNow
}
