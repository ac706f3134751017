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

// nextNews sets when the sender is asked.
func (m *move) nextNews() {
	if !m.s.isAlerting() {
		return
	}
	wait := m.p.News
	if m.p.Ask > 0 {
		wait = min(m.p.Ask, wait)
	}
	m.set(TimerNews, m.now.Add(wait))
}

// overdue says that the sender has been quiet for too long.
func (m *move) overdue() bool { return m.p.Ask == 0 || !m.now.Before(m.s.LastNews.Add(m.p.News)) }

// leftOver asks about alerts that go on although all that the sender told of have ended:
// it may be keeping quiet about them.
func (m *move) leftOver(e Delivered) {
	ended := !slices.ContainsFunc(e.Alerts, func(a Placed) bool { return a.Firing })
	if m.p.Ask > 0 && ended && m.s.isAlerting() && !m.s.Gathers() {
		m.do(AskSender{m.firing()})
	}
}

// compare takes in how the firing alerts stand. Those that are gone have ended: at once if
// it was time to ask or a silence is over, else when they are still gone at the next question.
func (m *move) compare(e Asked, atOnce bool) (ended int, known, again bool) {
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
				m.edit()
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

// hush takes in a silence that somebody made, changed or took away in Alertmanager itself.
func (m *move) hush(muted []Muted) {
	var last Muted
	for _, x := range muted {
		if x.Until.After(last.Until) {
			last = x
		}
	}
	s := m.s.Silence
	switch {
	case m.s.stand(SenderSilences) && s == nil:
		m.silenced(Silenced{By: last.By, Until: last.Until}, false)
	case m.s.stand(SenderSilences) && last.Until.Sub(s.Until).Abs() > time.Second && last.Until.After(m.now):
		m.s.Silence = &Silence{By: last.By, Until: last.Until}
		m.set(TimerSilence, last.Until)
		m.edit()
	case s != nil && !s.Over && !s.Local && last.Until.IsZero() && slices.ContainsFunc(m.s.Alerts, func(a Alert) bool { return a.Firing && a.AtSender == SenderTells }):
		m.s.Silence, m.s.Timers.Silence = nil, 0
		m.do(Say{Line: LineLoud, Silence: s})
		m.edit()
	}
}

// watcherMuted lets a silence in Alertmanager hold for what only the watcher reports.
func (m *move) watcherMuted(e Muted) {
	at, i := SenderSilences, m.find(e.Fingerprint)
	if e.Until.IsZero() {
		at = SenderTells
	}
	if i < 0 || m.s.isAlerting() || at == SenderTells && m.s.Alerts[i].AtSender != SenderSilences {
		return
	}
	m.s.Alerts[i].AtSender = at
	m.hush([]Muted{e})
}

// stand says that every firing alert stands like this. The watcher's count only without others.
func (s State) stand(at AtSender) bool {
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
func (s State) Inhibited() bool { return s.stand(SenderInhibits) }
