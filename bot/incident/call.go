package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Most of what is posted can be read in the morning. People are called only where they have
// to act now, and again only while nobody has said that they are on it.

// maxCalls bounds the mentions of one occurrence while no alert fires.
const maxCalls = 3

// call notifies people if it is time.
func (m *move) call() {
	at, wanted := m.callAt()
	// Whoever acknowledged or silenced the card didn't know of a subject that joined it since.
	unknown := m.newlyUrgent && m.p.Call && m.s.IsAiling() && (m.s.hasActed() || m.untold || m.now.Sub(m.s.Called) > 2*together)
	if !unknown && (!wanted || at.After(m.now)) {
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
	m.do(say)
}

// callAt is when people are to be called; wanted is false when they aren't.
func (m *move) callAt() (at time.Time, wanted bool) {
	s := m.s
	if !m.p.Call || !s.isUrgent() || s.Inhibited() || s.AckedBy != "" || s.RetiredBy != "" || s.Calls >= maxCalls && !s.isAlerting() {
		return time.Time{}, false
	}
	if s.Called.IsZero() { // whoever silenced it before doesn't know that it is urgent now
		return m.now, s.isAlerting() || !s.stand(SenderSilences)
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
