package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Silence is one that somebody made from the thread. Meanwhile Alertmanager doesn't even
// say that an alert has ended, so it is asked when the silence is over.
type Silence struct {
	By    string    `json:"by"`
	Until time.Time `json:"until"`
	// Over says that its time is up, and that Alertmanager is being asked.
	Over bool `json:"over,omitempty"`
	// Local says that Alertmanager doesn't know it, and so can't end it.
	Local bool `json:"local,omitempty"`
}

func (m *move) beginSilence(e Silenced, local bool) {
	if m.s.isOver() || !e.Until.After(m.now) {
		return
	}
	m.s.Silence = &Silence{By: e.By, Until: e.Until, Local: local}
	m.addEffect(Say{Line: LineSilenced, Silence: m.s.Silence})
	m.setTimer(TimerSilence, e.Until)
	m.editCard()
}

// checkAfterSilence handles the end of a silence. If alerts fired, Alertmanager is asked whether they still do.
func (m *move) checkAfterSilence() {
	if m.s.Silence == nil {
		return
	}
	if !m.s.isAlerting() {
		if m.s.Silence = nil; !m.s.isOver() {
			m.mentionIfDue()
			m.editCard()
		}
		return
	}
	s := *m.s.Silence
	s.Over = true
	m.s.Silence = &s
	m.addEffect(AskSender{m.listFiringFingerprints()})
}

// takeExpiredSilence takes away a silence whose time is up, and returns it.
func (m *move) takeExpiredSilence() *Silence {
	s := m.s.Silence
	if s == nil || !s.Over {
		return nil
	}
	m.s.Silence = nil
	m.editCard()
	return s
}

func (m *move) retireGroup(e Retired) {
	if m.s.MayRetire() && m.s.RetiredBy == "" {
		m.s.RetiredBy = e.By
		m.addEffect(Say{Line: LineRetired})
		m.editCard()
	}
}

// MayRetire reports whether the incident is about one group that nobody reads.
func (s State) MayRetire() bool {
	return s.IsAiling() && s.Common() == nil && s.LeadStanding().Sign.Kind == diagnose.SignUnread
}
