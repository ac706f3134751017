package incident

import (
	"slices"
	"time"
)

// resent: the same alert within this time is another replica, another route or
// a retry; after it, a repeat.
const resent = 30 * time.Second

// updateAlert updates an alert that the incident already holds. startsAt differs between Alertmanager's replicas and moves
// with repeats, so it is compared only after an end.
func (m *move) updateAlert(i int, a Alert, c *changes) (Decision, Reason) {
	k := &m.s.Alerts[i]
	if i >= maxShown {
		a.Summary = ""
	}
	switch {
	case a.Firing && k.Firing:
		again := !c.repeat && m.now.Sub(k.LastSeen) < resent
		if k.LastSeen = m.now; k.Watcher {
			k.Labels, k.Severity = a.Labels, a.Severity // routes go by them
		}
		if a.Summary != k.Summary {
			k.Summary, c.text = a.Summary, true
		}
		if again {
			return Duplicate, WhyResent
		}
		return Repeated, WhyKnown
	case a.Firing && !a.StartsAt.After(k.EndsAt):
		return Ignored, WhyStaleFiring
	case a.Firing:
		k.Firing, k.StartsAt, k.EndsAt = true, a.StartsAt, time.Time{}
		k.Summary, k.First, k.LastSeen, k.Occurrence = a.Summary, a.Summary, m.now, m.s.Occurrence
		k.Severity, k.AtSender, k.Labels = a.Severity, "", a.Labels
		if i >= maxShown && !k.IsOwn() {
			k.Labels = nil
		}
		c.refired++
		return Refired, WhyLater
	case !k.Firing:
		return Duplicate, WhyResent
	case !a.EndsAt.IsZero() && a.EndsAt.Before(k.StartsAt):
		return Ignored, WhyStaleResolved
	}
	k.Firing, k.EndsAt, k.LastSeen = false, a.EndsAt, m.now
	if k.EndsAt.IsZero() {
		k.EndsAt = m.now
	}
	c.resolved++
	return Ended, WhyKnown
}

// firesAnew reports whether an alert fires that is unknown here, or began after its last end.
func (s State) firesAnew(a Alert) bool {
	return a.Firing && !slices.ContainsFunc(s.Alerts, func(k Alert) bool {
		return k.Fingerprint == a.Fingerprint && (k.Firing || !a.StartsAt.After(k.EndsAt))
	})
}

// announceHigherSeverity replies when an alert fires with a higher severity than any before.
func (m *move) announceHigherSeverity() {
	top, name := m.findPeakSeverity()
	if m.s.Peak > 0 && top > m.s.Peak && !m.s.Waking {
		m.addEffect(Say{Line: LineSeverity, Severity: name, Broadcast: true})
	}
	m.s.Peak = max(m.s.Peak, top)
}

func (m *move) removeAlert(e MovedOut) {
	if i := m.findAlert(e.Fingerprint); i >= 0 {
		m.s.Alerts = slices.Delete(m.s.Alerts, i, i+1)
		m.settlePhase(changes{text: true, alerting: true})
	}
}

func (m *move) acknowledge(e Acknowledged) {
	if m.s.AckedBy == "" {
		m.s.AckedBy, m.s.AckedID = e.By, e.ByID
		m.editCard()
	}
}

// releaseAcknowledgement takes back the acknowledgement, so that mentions resume.
func (m *move) releaseAcknowledgement() {
	if m.s.AckedBy == "" {
		return
	}
	m.s.AckedBy, m.s.AckedID = "", ""
	m.mentionIfDue()
	m.editCard()
}

// recordStep records a step that somebody did, unless the button was for another verdict or was pressed twice.
func (m *move) recordStep(e StepDone) {
	d := m.s.Diagnosis
	if d == nil || d.Primary().Class != e.Class || len(m.s.DoneSteps()) != e.Count || len(m.s.Done) >= maxDone {
		return
	}
	m.s.Done = append(m.s.Done, Done{
		Class: e.Class, Step: e.Step, Title: e.Title, By: e.By, ByID: e.ByID, At: m.now, Wait: e.Wait, Before: verdictOf(*d, m.now).Observed,
	})
	if !m.s.isOver() || e.Wait > 0 {
		m.lookBy(m.now.Add(time.Minute))
	}
	m.editCard()
}

// ignoreAlerts records that alerts for a closed incident were ignored.
func (m *move) ignoreAlerts(e Event) {
	if d, ok := e.(Delivered); ok {
		for _, a := range d.Alerts {
			m.addEffect(Decided{a.Fingerprint, a.Name, Ignored, WhyClosed})
		}
	}
}
