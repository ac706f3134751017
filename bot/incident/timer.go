package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func (m *move) timer(e TimerDue) {
	switch {
	case e.Timer == TimerLook && e.Seq == m.s.Timers.Look:
		m.s.Timers.Look, m.s.NextLook = 0, time.Time{}
		m.requestDiagnosis()
	case e.Timer == TimerNews && e.Seq == m.s.Timers.News:
		m.s.Timers.News = 0
		m.newsDue()
	case e.Timer == TimerClose && e.Seq == m.s.Timers.Close:
		m.close()
	case e.Timer == TimerSilence && e.Seq == m.s.Timers.Silence:
		m.s.Timers.Silence = 0
		m.silenceDue()
	}
}

// followUp reports whether an ended incident still has something to learn.
func (m *move) followUp() bool {
	if m.s.Phase == Resolved && m.s.Fix.isPending() && m.now.Sub(m.s.Ended) < m.p.Confirm {
		return true
	}
	if m.s.Phase != Resolved || m.s.Ailed() || m.now.Sub(m.s.Ended) >= m.p.Confirm || m.s.Over || m.s.Diagnosis == nil {
		return false
	}
	// Whether its cause has gone, too, only a look after the end can tell.
	return !m.s.LastLook.After(m.s.Ended) || m.s.Diagnosis.Primary().Confidence == diagnose.Provisional
}

func (m *move) newsDue() {
	if !m.s.isAlerting() {
		return
	}
	if due := m.s.LastNews.Add(m.p.News); m.now.Before(due) && m.p.Ask == 0 {
		m.set(TimerNews, due)
		return
	}
	m.do(AskSender{m.firing()})
}

func (m *move) firing() []string {
	var fps []string
	for _, a := range m.s.Alerts {
		if a.Firing && !a.Watcher {
			fps = append(fps, a.Fingerprint)
		}
	}
	return fps
}

func (m *move) asked(e Asked) {
	silence := m.silenceEnded()
	e.Known = e.Known && slices.ContainsFunc(m.s.Alerts, func(a Alert) bool { return a.Firing && !a.Grafana })
	switch {
	case !m.s.isAlerting():
		return
	case !e.Known && silence != nil:
		m.do(Say{Line: LineBlind, Silence: silence})
		m.nextNews()
		return
	case !e.Known && (!m.overdue() || m.s.IsAiling()):
		m.nextNews()
		return
	case !e.Known:
		m.unknown()
		return
	}
	atOnce := silence != nil || m.overdue()
	ended, known, again := m.compare(e, atOnce)
	if known || atOnce {
		m.s.LastNews = m.now
	}
	m.settle(changes{resolved: ended, news: known, alerting: true})
	if m.s.over() {
		if silence != nil { // whoever made it has acted
			m.tellOver()
		}
		return
	}
	m.nextNews()
	if again {
		m.set(TimerNews, m.now.Add(askTwice))
	}
	m.hush(e.Muted)
	if silence != nil && m.s.Silence == nil {
		m.do(Say{Line: LineLoud, Silence: silence})
	}
}

// unknown: it is not green, and it is not known to be red either.
func (m *move) unknown() {
	if m.s.Phase != Unknown {
		m.s.Phase = Unknown
		m.do(Say{Line: LineUnknown, Lasted: m.now.Sub(m.s.LastNews)})
		m.set(TimerClose, m.now.Add(m.p.Reopen))
		m.edit()
	}
	m.nextNews()
}

func (m *move) close() {
	m.s.Phase, m.s.ClosedAt = Closed, m.now
	m.s.Looking, m.s.Again = false, false
	m.s.Timers = Timers{Last: m.s.Timers.Last}
	m.s.NextLook = time.Time{}
	m.edit()
}
