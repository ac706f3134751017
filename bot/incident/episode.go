package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// An incident lasts as long as its trouble. This file begins, ends and repeats it.

const (
	// relapseWithin is how soon trouble must be back to keep its acknowledgement, and how long
	// a flapping subject must stay well.
	relapseWithin = time.Hour
	// flapsFrom is the relapse from which the incident stays open.
	flapsFrom = 3
	// flapsNoMore is how long unbroken trouble takes to be an outage again, with its mentions.
	flapsNoMore = 30 * time.Minute
	// firstLookWithin is how long an alert's end waits for the first verdict.
	firstLookWithin = time.Minute
)

// hasRecovered reports whether the trouble is over, although alerts may still fire.
func (s State) hasRecovered() bool { return s.isOver() || !s.Gone.IsZero() }

// IsAiling reports whether trouble was measured and is not over: the card is not green then.
func (s State) IsAiling() bool { return s.Ailed() && !s.hasRecovered() }

// isAlerting reports whether Alertmanager or Grafana says that an alert fires.
func (s State) isAlerting() bool {
	return slices.ContainsFunc(s.Alerts, func(a Alert) bool { return a.Firing && !a.Watcher })
}

// hasOnlyOwnAlerts reports whether every firing alert only repeats the bot's own judgement.
func (s State) hasOnlyOwnAlerts() bool {
	return !slices.ContainsFunc(s.Alerts, func(a Alert) bool { return a.Firing && !a.IsOwn() })
}

// hasOwnAlertOnUnmeasured reports whether a shipped rule repeated the bot's own judgement of a group
// that can't be measured now. Something was wrong with it, so the alert's end is no recovery.
func (s State) hasOwnAlertOnUnmeasured() bool {
	return !s.hasRecovered() && slices.ContainsFunc(s.Alerts, func(a Alert) bool {
		return a.IsOwn() && a.Occurrence == s.Occurrence && s.standingOf(a.Cluster, a.Subject).State == diagnose.HealthUnknown
	})
}

// hasActed reports whether somebody has pressed a button that takes the incident on.
func (s State) hasActed() bool { return s.AckedBy != "" || len(s.Done) > 0 || s.Silence != nil }

// mayEnd reports whether nothing keeps the incident open: no alert, no trouble, no open question.
func (m *move) mayEnd() bool {
	s := m.s
	switch {
	case s.isAlerting(), s.Waking, s.Hidden, s.IsAiling(), s.hasOwnAlertOnUnmeasured():
		return false
	case s.Diagnosis == nil && s.Looking && m.now.Sub(s.Since) < firstLookWithin:
		return false
	case s.Kind == KindEarlier:
		return !slices.ContainsFunc(s.Alerts, func(a Alert) bool { return a.Firing })
	}
	return !s.hasUnchecked() && (s.hasRecovered() || !slices.ContainsFunc(s.Standings, func(x Standing) bool { return x.Pending }))
}

// postIfConfirmed posts the card of an incident that only the watcher reported, if a diagnosis confirms the trouble. Otherwise
// it closes the incident without a message and returns false.
func (m *move) postIfConfirmed() bool {
	if !m.s.Ailed() {
		m.closeIncident()
		m.out = slices.DeleteFunc(m.out, func(e Effect) bool { _, split := e.(Split); return !split })
		return false
	}
	m.s.Hidden = false
	m.out = slices.Insert(m.out, 0, Effect(OpenRoot{}))
	return true
}

// followHealth applies the latest measurements to the incident: it ends flapping, confirms a fix, and ends the
// trouble once every subject that was unwell has recovered.
func (m *move) followHealth(d diagnose.Diagnosis) {
	if m.s.isOver() && m.s.Gone.IsZero() && m.s.Ailed() { // the first verdict came after the alert's end
		m.resumeFiring()
	}
	if since := m.s.LeadStanding().Course.UnwellSince; m.s.Flapping && !since.IsZero() && m.now.Sub(since) >= flapsNoMore {
		m.s.Flapping, m.s.Relapses, m.s.Calls, m.reworded = false, 0, 0, true
		if m.s.AckedBy != "" { // no mention will come, so the channel has to see it
			m.addEffect(Say{Line: LineRefired, Occurrence: m.s.Occurrence, Now: m.s.Diagnosis, Broadcast: true})
		}
	}
	if m.s.Phase == Unknown && m.s.IsAiling() { // measured trouble counts, even without news of the alert
		m.s.Phase, m.s.Timers.Close, m.reworded = Firing, 0, true
	}
	m.trackAdvisedSetting()
	if m.s.LeadStanding().Sign.Kind != diagnose.SignUnread && m.s.LeadStanding().State != diagnose.HealthUnknown {
		m.s.RetiredBy = "" // it has members again
	}
	fixed := m.confirmFix(d)
	if m.s.IsAiling() && !slices.ContainsFunc(m.s.Standings, m.isStillUnwell) && !m.s.hasUnchecked() {
		m.s.Gone, m.s.Flapping, m.reworded = m.now, false, true
		m.endWatcherAlerts()
		if !fixed {
			m.replyOverIfInvolved()
		}
	}
	if !m.s.isOver() && m.mayEnd() {
		m.resolveIncident()
	}
}

// isStillUnwell reports whether a subject was unwell and has not yet been well for long enough.
func (m *move) isStillUnwell(x Standing) bool {
	var calm time.Duration
	switch {
	case m.s.Flapping:
		calm = relapseWithin
	case m.s.Diagnosis != nil && isOfCache(m.s.Diagnosis.Primary().Class) && (x.Traits.LastStart.After(m.s.Since) || m.s.Fix.isPending()):
		calm = cachePeriod // a restart empties the cache and its counters, and so looks like a fix
	}
	return x.Course.Ailed && (!x.HasRecovered() || m.now.Sub(x.Course.WellSince) < calm)
}

func (m *move) endWatcherAlerts() {
	for i, a := range m.s.Alerts {
		if a.Watcher && a.Firing {
			m.s.Alerts[i].Firing, m.s.Alerts[i].EndsAt = false, m.now
		}
	}
}

// replyOverIfInvolved replies once, and only to people who were mentioned or have acted.
func (m *move) replyOverIfInvolved() {
	if !m.s.Called.IsZero() || m.s.hasActed() || m.s.Gathers() && m.s.Kind != KindEarlier {
		m.replyOverOnce()
	}
}

func (m *move) replyOverOnce() {
	if !m.s.ToldOver {
		m.s.ToldOver = true
		m.addEffect(Say{Line: LineResolved, Lasted: m.now.Sub(m.s.Since), Occurrence: m.s.Occurrence, Now: m.s.Diagnosis})
	}
}

// resolveIncident ends the incident, and sets the timer that closes its thread for good.
func (m *move) resolveIncident() {
	m.s.Phase, m.s.Ended = Resolved, m.now
	m.endWatcherAlerts()
	m.replyOverIfInvolved()
	m.s.Timers.News = 0
	m.setTimer(TimerClose, m.now.Add(m.p.Reopen))
	switch {
	case m.s.Looking:
	case m.needsFollowUp():
		m.lookBy(m.now.Add(time.Minute))
	default:
		m.s.Timers.Look, m.s.NextLook = 0, time.Time{}
	}
	m.editCard()
	if m.s.Diagnosis != nil && !m.reworded {
		m.addEffect(ShowDetails{}) // they list what fires
	}
}

// wakeForAlert makes an ended incident fire again without posting: only a diagnosis tells a relapse from a late alert or
// another cause.
func (m *move) wakeForAlert(by Alert) {
	if m.s.Diagnosis == nil {
		m.reopenUndiagnosed()
		return
	}
	if m.s.Gone.IsZero() {
		m.s.Gone = m.s.Ended
	}
	if by.Subject.Kind == SubjectGroup && slices.Contains(m.s.Subjects, by.Subject) {
		m.s.Lead = by.Subject
	}
	m.s.Phase, m.s.Ended, m.s.Timers.Close, m.s.Waking = Firing, time.Time{}, 0, true
}

// resumeFiring makes the incident fire again, in the same occurrence.
func (m *move) resumeFiring() {
	m.s.Phase, m.s.Ended, m.s.Gone, m.s.Timers.Close = Firing, time.Time{}, time.Time{}, 0
	m.s.Over, m.s.ToldOver, m.reworded = false, false, true
}

// reopenUndiagnosed begins a new occurrence that has no verdict yet.
func (m *move) reopenUndiagnosed() {
	m.beginOccurrence()
	m.s.Diagnosis, m.s.Trouble = nil, ""
	m.addEffect(Say{Line: LineRefired, Occurrence: m.s.Occurrence, Broadcast: m.p.BroadcastRefired})
	m.editCard()
}

// reopenWithVerdict begins a new occurrence with its verdict.
func (m *move) reopenWithVerdict(d diagnose.Diagnosis, x Standing) {
	m.beginOccurrence()
	m.recordStanding(x)
	m.countRestarts(x.Traits)
	m.showVerdict(d)
	if d.Primary().Urgency != diagnose.NothingToDo {
		m.addEffect(Say{Line: LineRefired, Occurrence: m.s.Occurrence, Now: &d, Broadcast: m.p.BroadcastRefired})
	}
}

// beginOccurrence counts a relapse and resets what belongs to one occurrence. An acknowledgement holds for a relapse
// within the hour.
func (m *move) beginOccurrence() {
	if m.s.Ailed() && m.now.Sub(m.s.Gone) < relapseWithin {
		m.s.Relapses++
	} else {
		m.s.Relapses = 0
	}
	if m.now.Sub(later(m.s.Gone, m.s.Ended)) >= relapseWithin {
		m.s.AckedBy, m.s.AckedID = "", ""
	}
	m.resumeFiring()
	m.s.Occurrence++
	m.s.Since, m.s.Flapping, m.s.Waking = m.now, m.s.Relapses >= flapsFrom, false
	m.s.Standings, m.s.Restarted, m.s.Fix = m.s.forgetCourses(), nil, Fix{}
	if m.s.Was, m.s.Calls = nil, 0; m.s.Silence == nil {
		m.s.Called = time.Time{}
	}
	m.s.Peak, _ = m.findPeakSeverity()
	for i, a := range m.s.Alerts {
		if a.Firing {
			m.s.Alerts[i].Occurrence = m.s.Occurrence
		}
	}
}

// forgetCourses returns the standings with only their last evictions, so that none of those counts as new.
func (s State) forgetCourses() (out []Standing) {
	for _, x := range s.Standings {
		if !x.Evicted.IsZero() {
			out = append(out, Standing{Cluster: x.Cluster, Subject: x.Subject, Evicted: x.Evicted})
		}
	}
	return out
}

// adoptStored gives an incident that an earlier release stored its lead and standing, from the diagnosis that it
// shows.
func (m *move) adoptStored() {
	if m.s.Diagnosis == nil || len(m.s.Standings) > 0 {
		return
	}
	if name := m.s.Diagnosis.Target.Group; name != "" {
		m.s.Lead = Subject{SubjectGroup, name}
	}
	if !m.s.hasRecovered() {
		m.s.Standings = []Standing{Assess(*m.s.Diagnosis, m.s.leadSubject(), Traits{}).continueCourse(Standing{}, m.s.LastLook)}
	}
}
