package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func (m *move) fireTimer(e TimerDue) {
	switch {
	case e.Timer == TimerLook && e.Seq == m.s.Timers.Look:
		m.s.Timers.Look, m.s.NextLook = 0, time.Time{}
		m.requestDiagnosis()
	case e.Timer == TimerNews && e.Seq == m.s.Timers.News:
		m.s.Timers.News = 0
		m.askSenderIfDue()
	case e.Timer == TimerClose && e.Seq == m.s.Timers.Close:
		m.closeIncident()
	case e.Timer == TimerSilence && e.Seq == m.s.Timers.Silence:
		m.s.Timers.Silence = 0
		m.checkAfterSilence()
	}
}

// needsFollowUp reports whether a resolved incident needs another diagnosis: to confirm a fix or a provisional verdict, or
// to see whether its cause has gone.
func (m *move) needsFollowUp() bool {
	if m.s.Phase == Resolved && m.s.Fix.isPending() && m.now.Sub(m.s.Ended) < m.p.Confirm {
		return true
	}
	if m.s.Phase != Resolved || m.s.Ailed() || m.now.Sub(m.s.Ended) >= m.p.Confirm || m.s.Over || m.s.Diagnosis == nil {
		return false
	}
	// Whether its cause has gone, too, only a look after the end can tell.
	return !m.s.LastLook.After(m.s.Ended) || m.s.Diagnosis.Primary().Confidence == diagnose.Provisional
}

func (m *move) askSenderIfDue() {
	if !m.s.isAlerting() {
		return
	}
	if due := m.s.LastNews.Add(m.p.News); m.now.Before(due) && m.p.Ask == 0 {
		m.setTimer(TimerNews, due)
		return
	}
	m.addEffect(AskSender{m.listFiringFingerprints()})
}

func (m *move) listFiringFingerprints() []string {
	var fps []string
	for _, a := range m.s.Alerts {
		if a.Firing && !a.Watcher {
			fps = append(fps, a.Fingerprint)
		}
	}
	return fps
}

// applySenderAnswer applies Alertmanager's answer to whether the alerts still fire.
func (m *move) applySenderAnswer(e Asked) {
	silence := m.takeExpiredSilence()
	e.Known = e.Known && slices.ContainsFunc(m.s.Alerts, func(a Alert) bool { return a.Firing && !a.Grafana })
	switch {
	case !m.s.isAlerting():
		return
	case !e.Known && silence != nil:
		m.addEffect(Say{Line: LineBlind, Silence: silence})
		m.scheduleSenderCheck()
		return
	case !e.Known && (!m.isRepeatOverdue() || m.s.IsAiling()):
		m.scheduleSenderCheck()
		return
	case !e.Known:
		m.markUnknown()
		return
	}
	atOnce := silence != nil || m.isRepeatOverdue()
	ended, known, again := m.syncAlertsWithSender(e, atOnce)
	if known || atOnce {
		m.s.LastNews = m.now
	}
	m.settlePhase(changes{resolved: ended, news: known, alerting: true})
	if m.s.isOver() {
		if silence != nil { // whoever made it has acted
			m.replyOverOnce()
		}
		return
	}
	m.scheduleSenderCheck()
	if again {
		m.setTimer(TimerNews, m.now.Add(askTwice))
	}
	m.syncSilence(e.Muted)
	if silence != nil && m.s.Silence == nil {
		m.addEffect(Say{Line: LineLoud, Silence: silence})
	}
}

// markUnknown marks an incident whose alerts were neither repeated nor resolved, and about which Alertmanager can't be
// asked.
func (m *move) markUnknown() {
	if m.s.Phase != Unknown {
		m.s.Phase = Unknown
		m.addEffect(Say{Line: LineUnknown, Lasted: m.now.Sub(m.s.LastNews)})
		m.setTimer(TimerClose, m.now.Add(m.p.Reopen))
		m.editCard()
	}
	m.scheduleSenderCheck()
}

func (m *move) closeIncident() {
	m.s.Phase, m.s.ClosedAt = Closed, m.now
	m.s.Looking, m.s.Again = false, false
	m.s.Timers = Timers{Last: m.s.Timers.Last}
	m.s.NextLook = time.Time{}
	m.editCard()
}
