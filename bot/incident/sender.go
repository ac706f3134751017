package incident

import (
	"cmp"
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

// askAgainAfter is when an alert is asked about again that the sender didn't know any more:
// after its own restart it knows none for a minute.
const askAgainAfter = 2 * time.Minute

// askWhileHeld is how often the sender is asked about an alert that holds a page back. Its end may never be delivered.
const askWhileHeld = time.Minute

// scheduleSenderCheck sets when the sender is asked.
func (m *move) scheduleSenderCheck() {
	if !m.state.isAlerting() {
		return
	}

	wait := m.policy.News
	if m.policy.Ask > 0 {
		wait = min(m.policy.Ask, wait)
	}

	if m.policy.Ask > 0 && m.state.isHeldByFiringAlert() {
		wait = min(askWhileHeld, wait)
	}

	m.setTimer(TimerNews, m.now.Add(wait))
}

// isRepeatOverdue reports whether Alertmanager should have repeated the alert by now.
func (m *move) isRepeatOverdue() bool {
	return m.policy.Ask == 0 || !m.now.Before(m.state.LastNews.Add(m.policy.News))
}

func (m *move) askSender() {
	var fingerprints []string
	for a := range m.state.firing() {
		if !a.Watcher {
			fingerprints = append(fingerprints, a.Fingerprint)
		}
	}
	m.addEffect(AskSender{fingerprints})
}

func (m *move) askSenderIfDue() {
	switch due := m.state.LastNews.Add(m.policy.News); {
	case !m.state.isAlerting():
	case m.policy.Ask == 0 && m.now.Before(due):
		m.setTimer(TimerNews, due)
	default:
		m.askSender()
	}
}

// askAboutRemainingAlerts asks Alertmanager about alerts that still fire after a delivery held only ends: it sends nothing about
// those that are silenced or inhibited.
func (m *move) askAboutRemainingAlerts(e Delivered) {
	ended := !slices.ContainsFunc(e.Alerts, func(a Placed) bool { return a.Firing })
	if m.policy.Ask > 0 && ended && m.state.isAlerting() && !m.state.Gathers() {
		m.askSender()
	}
}

// apply takes in Alertmanager's answer to whether the alerts still fire.
func (a Asked) apply(m *move) {
	s := &m.state
	line := LineLoud
	again := false

	switch {
	case !s.isAlerting():
	case a.Known && s.hasFiring(Alert.IsAtAlertmanager):
		again = m.syncAlertsWithSender(a, s.silence().Over || m.isRepeatOverdue())
		m.syncSilence(a.Muted)
	case s.IsAiling():
	case s.silence().Over:
		line = LineBlind
	case m.isRepeatOverdue():
		m.markUnknown()
	}

	if s.silence().Over {
		m.endSilence(line)
	}
	if m.scheduleSenderCheck(); again {
		m.setTimer(TimerNews, m.now.Add(askAgainAfter))
	}
}

// syncAlertsWithSender updates the firing alerts from Alertmanager's answer. One that it no longer lists ends at once, or else
// when it is missing twice. It reports whether to ask again soon.
func (m *move) syncAlertsWithSender(e Asked, atOnce bool) (again bool) {
	c := alertChanges{alerting: true}
	for a := range m.state.firing() {
		switch was := a.AtSender; {
		case !a.IsAtAlertmanager():
		case slices.Contains(e.Firing, a.Fingerprint):
			c.news = true
			a.AtSender = SenderTells
			a.Interval = ""

			if i := slices.IndexFunc(e.Muted, func(x Muted) bool { return x.Fingerprint == a.Fingerprint }); i >= 0 {
				a.AtSender = e.Muted[i].statusOr(SenderInhibits)
				a.Interval = e.Muted[i].Interval
			}

			c.text = c.text || a.AtSender != cmp.Or(was, SenderTells)
		case atOnce, was == SenderForgot:
			a.Firing = false
			a.EndsAt = m.now
			c.ended = true
		case was != "":
			a.AtSender = SenderForgot
			a.Missed = m.now
			again = true
		}
	}

	if c.news || atOnce {
		m.state.LastNews = m.now
	}

	m.followAlerts(c)
	return again
}

// statusOr is SenderSilences where a silence mutes the alert.
func (x Muted) statusOr(otherwise AtSender) AtSender {
	if x.Until.IsZero() {
		return otherwise
	}
	return SenderSilences
}

// syncSilence follows a silence that somebody created, changed or expired in Alertmanager itself.
func (m *move) syncSilence(muted []Muted) {
	last := slices.MaxFunc(append([]Muted{{}}, muted...), func(a, b Muted) int { return a.Until.Compare(b.Until) })
	s := m.state.Silence
	switch silenced := m.state.areAllAlerts(SenderSilences); {
	case silenced && s == nil:
		m.beginSilence(Silence{By: last.By, Until: last.Until})
	case s == nil:
	case silenced && last.Until.Sub(s.Until).Abs() > time.Second && last.Until.After(m.now):
		m.state.Silence = &Silence{By: last.By, Until: last.Until, Posted: s.Posted, Outgrown: s.Outgrown}
		m.needsEdit = true
		m.setTimer(TimerSilence, last.Until)
	case !s.Local && last.Until.IsZero() && m.state.hasFiring(func(a Alert) bool { return a.AtSender == SenderTells }):
		m.endSilence(LineLoud)
	}
}

// apply lets a silence in Alertmanager hold for what only the watcher reports.
func (e WatcherMuted) apply(m *move) {
	if i := m.findAlert(e.Fingerprint); i >= 0 && !m.state.isAlerting() {
		m.state.Alerts[i].AtSender = e.statusOr(SenderTells)
		m.syncSilence([]Muted{e.Muted})
	}
}

// areAllAlerts reports whether alerts fire and all have this status in Alertmanager. The watcher's alerts count only if no
// others fire.
func (s *State) areAllAlerts(at AtSender) bool {
	alerting := s.isAlerting()
	return s.hasFiring(func(a Alert) bool { return a.AtSender == at }) && !s.hasFiring(func(a Alert) bool { return a.AtSender != at && a.Watcher != alerting })
}

// Inhibited says that the sender keeps quiet because of another alert.
func (s State) Inhibited() bool { return s.areAllAlerts(SenderInhibits) }
