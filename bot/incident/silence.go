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

func (m *move) silenced(e Silenced, local bool) {
	if m.s.over() || !e.Until.After(m.now) {
		return
	}
	m.s.Silence = &Silence{By: e.By, Until: e.Until, Local: local}
	m.do(Say{Line: LineSilenced, Silence: m.s.Silence})
	m.set(TimerSilence, e.Until)
	m.edit()
}

// silenceDue asks whether there is anything left to be told about.
func (m *move) silenceDue() {
	if m.s.Silence == nil {
		return
	}
	if !m.s.isAlerting() {
		if m.s.Silence = nil; !m.s.over() {
			m.call()
			m.edit()
		}
		return
	}
	s := *m.s.Silence
	s.Over = true
	m.s.Silence = &s
	m.do(AskSender{m.firing()})
}

// silenceEnded takes away a silence whose time is up, and returns it.
func (m *move) silenceEnded() *Silence {
	s := m.s.Silence
	if s == nil || !s.Over {
		return nil
	}
	m.s.Silence = nil
	m.edit()
	return s
}

func (m *move) retired(e Retired) {
	if m.s.MayRetire() && m.s.RetiredBy == "" {
		m.s.RetiredBy = e.By
		m.do(Say{Line: LineRetired})
		m.edit()
	}
}

// MayRetire reports whether the incident is about one group that nobody reads.
func (s State) MayRetire() bool {
	return s.IsAiling() && s.Common() == nil && s.LeadStanding().Sign.Kind == diagnose.SignUnread
}
