package incident

import (
	"cmp"
	"slices"
	"time"
)

// What alerts do to an incident.

// alertChanges is what a delivery changed.
type alertChanges struct {
	// began: an alert is new or fires again. ended: one was resolved. text: a summary changed.
	began, ended, text bool
	// alerting: one fired before. news: somebody said that it still fires. repeat: the sender only reminds.
	alerting, news, repeat bool
	// dropped counts the alerts for which the incident has no room.
	dropped int
}

func (e Delivered) apply(m *move) {
	c := alertChanges{repeat: e.Repeat, alerting: m.state.isAlerting(), news: true}
	added := JoinedIt
	if m.state.Phase == "" {
		m.state.Opened = m.now
		m.state.Since = m.now
		m.state.Occurrence = 1
		m.state.Hidden = true
		added = Opened
	}

	for _, a := range e.Alerts {
		m.wakeForAlert(a.Alert)
	}

	for _, a := range e.Alerts {
		decision, why := m.applyAlert(a, added, &c)
		m.addEffect(Decided{a.Fingerprint, a.Name, decision, why})
	}

	m.addGroupKey(e.GroupKey)
	if cut := cmp.Or(e.Truncated+c.dropped, m.state.Truncated); cut != m.state.Truncated {
		m.state.Truncated = cut
		c.text = true
	}

	m.state.LastNews = m.now
	m.followAlerts(c)
	m.askAboutRemainingAlerts(e)
}

func (m *move) addGroupKey(key string) {
	m.state.GroupKeys = appendName(m.state.GroupKeys, key, maxKeys)
}

func (m *move) findAlert(fingerprint string) int {
	return slices.IndexFunc(m.state.Alerts, func(a Alert) bool { return a.Fingerprint == fingerprint })
}

// applyAlert returns what became of an alert. added is the decision for a new one.
func (m *move) applyAlert(a Placed, added Decision, c *alertChanges) (Decision, Reason) {
	switch i := m.findAlert(a.Fingerprint); {
	case i >= 0:
		return m.updateAlert(i, a.Alert, c)
	case !a.Firing:
		return Ignored, WhyNeverFired
	case len(m.state.Alerts) >= maxAlerts:
		c.dropped++
		return Dropped, WhyOverLimit
	}

	in := a.trimAt(len(m.state.Alerts))
	in.First = in.Summary
	in.LastSeen = m.now
	in.Occurrence = m.state.Occurrence
	in.EndsAt = time.Time{}
	in.Unexplained = false // that was another card's answer
	in.Joined = a.Why == WhyExplained || slices.Contains(m.state.Joined, in.Subject)

	switch m.state.Alerts, c.began = append(m.state.Alerts, in), true; {
	case m.state.Gathers():
	case in.Joined:
		m.state.Joined = appendNew(m.state.Joined, in.Subject)
	default:
		m.state.Subjects = appendNew(m.state.Subjects, in.Subject)
	}

	return added, a.Why
}

// trimAt drops the labels, texts and links of an alert whose place is beyond those that a card shows. The
// bot's own alerts keep theirs, by which they are recognised and routed.
func (a Alert) trimAt(place int) Alert {
	if place >= maxShown && !a.IsOwn() {
		a.Labels = nil
		a.Summary = ""
		a.RunbookURL = ""
		a.SourceURL = ""
		a.Expression = ""
		a.ClusterAdvice = ""
	}

	return a
}

// resent: the same alert within this time is another replica, another route or
// a retry; after it, a repeat.
const resentWithin = 30 * time.Second

// updateAlert updates an alert that the incident already holds. startsAt differs between Alertmanager's replicas and moves
// with repeats, so it is compared only after an end.
func (m *move) updateAlert(i int, a Alert, c *alertChanges) (Decision, Reason) {
	k, a := &m.state.Alerts[i], a.trimAt(i)
	switch {
	case a.Firing && k.Firing:
		again := !c.repeat && m.now.Sub(k.LastSeen) < resentWithin
		if k.LastSeen = m.now; k.Watcher {
			k.Labels, k.Severity = a.Labels, a.Severity // routes go by them
		}

		if a.Summary != k.Summary {
			k.Summary = a.Summary
			c.text = true
		}

		if again {
			return Duplicate, WhyResent
		}

		return Repeated, WhyKnown
	case a.Firing && !a.StartsAt.After(k.EndsAt):
		return Ignored, WhyStaleFiring
	case a.Firing:
		k.Firing = true
		k.StartsAt = a.StartsAt
		k.EndsAt = time.Time{}
		k.Summary, k.First, k.LastSeen, k.Occurrence = a.Summary, a.Summary, m.now, m.state.Occurrence
		k.Severity = a.Severity
		k.AtSender = ""
		k.Interval = ""
		k.Labels = a.Labels
		k.Fall = a.Fall
		k.ExplainedAt = time.Time{}
		k.Unexplained = false

		if a.Subject.isGroup() && k.Subject.Kind == SubjectBroker { // see adoptBrokers; it may be another broker now
			k.Subject = Subject{Kind: SubjectCluster}
		}

		c.began = true
		return Refired, WhyLater
	case !k.Firing:
		return Duplicate, WhyResent
	case !a.EndsAt.IsZero() && a.EndsAt.Before(k.StartsAt):
		return Ignored, WhyStaleResolved
	}

	k.Firing = false
	k.EndsAt = cmp.Or(a.EndsAt, m.now)
	k.LastSeen = m.now
	c.ended = true

	return Ended, WhyKnown
}

// isWokenBy reports whether the incident is over, and an alert fires that is unknown here or began after its last end.
func (s State) isWokenBy(a Alert) bool {
	return s.isOver() && a.Firing && !slices.ContainsFunc(s.Alerts, func(k Alert) bool {
		return k.Fingerprint == a.Fingerprint && !a.StartsAt.After(k.EndsAt)
	})
}

// followAlerts asks for the replies, the edit and the diagnosis that follow from changed alerts.
func (m *move) followAlerts(c alertChanges) {
	s := &m.state
	switch {
	case s.Phase == "" && c.began:
		m.enter(Firing)
	case s.Phase == Unknown && c.news && s.isAlerting():
		m.enter(Firing)
		m.reply(Say{Line: LineNewsAgain})
	case s.isOver():
		return
	}

	top, severity := s.findPeakSeverity()
	if s.Peak > 0 && top > s.Peak && !s.Waking {
		m.reply(Say{Line: LineSeverity, Severity: severity, Broadcast: true})
	}

	s.Peak = max(s.Peak, top)
	s.Again = s.Again || c.began || (c.ended && !s.isAlerting() && s.Ailed())
	if c.began && !c.alerting {
		m.scheduleSenderCheck()
	}

	m.needsEdit = m.needsEdit || ((c.began || c.ended || c.text) && !s.Waking)
}

func (s *State) findPeakSeverity() (top int, severity string) {
	for a := range s.firing() {
		if !a.Watcher && a.Rank() > top {
			top = a.Rank()
			severity = a.Severity
		}
	}
	return top, severity
}

func (e MovedOut) apply(m *move) {
	m.state.Alerts = slices.DeleteFunc(m.state.Alerts, func(a Alert) bool { return a.Fingerprint == e.Fingerprint })
	m.needsEdit = true
}

// ignoreAlerts records that alerts for a closed incident were ignored.
func (m *move) ignoreAlerts(e Event) {
	if d, ok := e.(Delivered); ok {
		for _, a := range d.Alerts {
			m.addEffect(Decided{a.Fingerprint, a.Name, Ignored, WhyClosed})
		}
	}
}
