package incident

import (
	"slices"
	"time"
)

// Alertmanager sends nothing about an alert that is silenced or inhibited, not even its
// end. So its API is asked now and then.

// Muted is an alert that fires and that its sender keeps quiet about.
type Muted struct {
	Fingerprint string `json:"fingerprint"`
	// By and Until are those of the silence; empty where another alert inhibits this one.
	By    string    `json:"by,omitempty"`
	Until time.Time `json:"until,omitzero"`
	// Interval names the time interval that mutes the alert's route, if nothing else mutes the alert.
	Interval string `json:"interval,omitempty"`
}

// AtSender is how an alert stood when its sender was asked. The zero value was never
// seen there.
type AtSender string

// How alerts stand.
const (
	SenderTells    AtSender = "tells"
	SenderSilences AtSender = "silences"
	SenderInhibits AtSender = "inhibits"
	SenderForgot   AtSender = "forgot"
)

// askTwice is when an alert is asked about again that the sender didn't know any more:
// after its own restart it knows none for a minute.
const askTwice = 2 * time.Minute

// scheduleSenderCheck sets when the sender is asked.
func (m *move) scheduleSenderCheck() {
	if !m.s.isAlerting() {
		return
	}
	wait := m.p.News
	if m.p.Ask > 0 {
		wait = min(m.p.Ask, wait)
	}
	m.setTimer(TimerNews, m.now.Add(wait))
}

// isRepeatOverdue reports whether Alertmanager should have repeated the alert by now.
func (m *move) isRepeatOverdue() bool {
	return m.p.Ask == 0 || !m.now.Before(m.s.LastNews.Add(m.p.News))
}

// askAboutRemainingAlerts asks Alertmanager about alerts that still fire after a delivery held only ends: it sends nothing about
// those that are silenced or inhibited.
func (m *move) askAboutRemainingAlerts(e Delivered) {
	ended := !slices.ContainsFunc(e.Alerts, func(a Placed) bool { return a.Firing })
	if m.p.Ask > 0 && ended && m.s.isAlerting() && !m.s.Gathers() {
		m.addEffect(AskSender{m.listFiringFingerprints()})
	}
}

// syncAlertsWithSender updates the firing alerts from Alertmanager's answer. One that it no longer lists ends at once, or else
// when it is missing twice. It returns how many ended, whether any still fires, and whether to ask again soon.
func (m *move) syncAlertsWithSender(e Asked, atOnce bool) (ended int, known, again bool) {
	for i := range m.s.Alerts {
		a := &m.s.Alerts[i]
		at := slices.IndexFunc(e.Muted, func(x Muted) bool { return x.Fingerprint == a.Fingerprint })
		switch {
		case !a.Firing || a.Grafana || a.Watcher:
		case slices.Contains(e.Firing, a.Fingerprint):
			was := a.AtSender
			known, a.AtSender = true, SenderTells
			if at >= 0 {
				a.AtSender = SenderSilences
				if e.Muted[at].Until.IsZero() {
					a.AtSender = SenderInhibits
				}
			}
			if a.AtSender != was && (at >= 0 || was == SenderSilences || was == SenderInhibits) {
				m.editCard()
			}
		case atOnce || a.AtSender == SenderForgot:
			a.Firing, a.EndsAt = false, m.now
			ended++
		case a.AtSender != "":
			a.AtSender, again = SenderForgot, true
		}
	}
	return ended, known, again
}

// syncSilence follows a silence that somebody created, changed or expired in Alertmanager itself.
func (m *move) syncSilence(muted []Muted) {
	var last Muted
	for _, x := range muted {
		if x.Until.After(last.Until) {
			last = x
		}
	}
	s := m.s.Silence
	unmuted := last.Until.IsZero() && slices.ContainsFunc(m.s.Alerts, func(a Alert) bool { return a.Firing && a.AtSender == SenderTells })
	switch {
	case m.s.areAllAlerts(SenderSilences) && s == nil:
		m.beginSilence(Silenced{By: last.By, Until: last.Until}, false)
	case m.s.areAllAlerts(SenderSilences) && last.Until.Sub(s.Until).Abs() > time.Second && last.Until.After(m.now):
		m.s.Silence = &Silence{By: last.By, Until: last.Until}
		m.setTimer(TimerSilence, last.Until)
		m.editCard()
	case s != nil && !s.Over && !s.Local && unmuted:
		m.s.Silence, m.s.Timers.Silence = nil, 0
		m.addEffect(Say{Line: LineLoud, Silence: s})
		m.editCard()
	}
}

// syncWatcherSilence lets a silence in Alertmanager hold for what only the watcher reports.
func (m *move) syncWatcherSilence(e Muted) {
	at, i := SenderSilences, m.findAlert(e.Fingerprint)
	if e.Until.IsZero() {
		at = SenderTells
	}
	if i < 0 || m.s.isAlerting() || at == SenderTells && m.s.Alerts[i].AtSender != SenderSilences {
		return
	}
	m.s.Alerts[i].AtSender = at
	m.syncSilence([]Muted{e})
}

// areAllAlerts reports whether alerts fire and all have this status in Alertmanager. The watcher's alerts count only if no
// others fire.
func (s State) areAllAlerts(at AtSender) bool {
	n, alerting := 0, s.isAlerting()
	for _, a := range s.Alerts {
		if !a.Firing || a.Watcher && alerting {
			continue
		}
		if a.AtSender != at {
			return false
		}
		n++
	}
	return n > 0
}

// Inhibited says that the sender keeps quiet because of another alert.
func (s State) Inhibited() bool { return s.areAllAlerts(SenderInhibits) }
