package incident

import (
	"cmp"
	"slices"
	"time"
)

// What alerts do to an incident.

// alertChanges sums up what one webhook from Alertmanager or Grafana has changed in an incident's alerts.
type alertChanges struct {
	// began says that an alert is new or fires again. ended says that an alert has resolved. text says that something
	// else on the card has changed, such as an alert's summary.
	began, ended, text bool
	// alerting says that a real alert was firing already before this webhook. news says that the sender has been heard
	// from about the alerts. repeat says that the webhook is only the sender's periodic reminder.
	alerting, news, repeat bool
	// dropped counts the alerts for which the incident has no room.
	dropped int
}

func (e Delivered) apply(m *move) {
	state := &m.state
	changes := alertChanges{repeat: e.Repeat, alerting: state.isAlerting(), news: true}
	m.isRoutine = true

	ifNew := JoinedIt
	if state.Phase == "" {
		state.Opened = m.now
		state.Since = m.now
		state.Occurrence = 1
		state.Hidden = true // for a sender's alert, postIfConfirmed opens the card in this same step
		ifNew = Opened
	}

	for _, placed := range e.Alerts {
		m.wakeForAlert(placed.Alert)
	}

	for _, placed := range e.Alerts {
		decision, why := m.applyAlert(placed, ifNew, &changes)
		m.addEffect(Decided{placed.Fingerprint, placed.Name, decision, why})
	}

	m.addGroupKey(e.GroupKey)

	if cut := e.Truncated + changes.dropped; cut != 0 && cut != state.Truncated {
		state.Truncated = cut
		changes.text = true
	}

	state.LastNews = m.now
	m.followAlerts(changes)
	m.askAboutRemainingAlerts(e)
}

func (m *move) addGroupKey(key string) {
	m.state.GroupKeys = appendName(m.state.GroupKeys, key, maxKeys)
}

func (m *move) findAlert(fingerprint string) int {
	return slices.IndexFunc(m.state.Alerts, func(a Alert) bool { return a.Fingerprint == fingerprint })
}

// applyAlert takes one delivered alert into the incident. It updates an alert that the incident has, and adds a new
// one, unless that is already resolved or the incident has too many alerts. It returns what became of the alert and
// why, such as that it was dropped as over the limit. ifNew is what to return for an alert that is added.
func (m *move) applyAlert(placed Placed, ifNew Decision, changes *alertChanges) (Decision, Reason) {
	state := &m.state

	switch i := m.findAlert(placed.Fingerprint); {
	case i >= 0:
		return m.updateAlert(i, placed.Alert, changes)
	case !placed.Firing:
		return Ignored, WhyNeverFired
	case len(state.Alerts) >= maxAlerts:
		changes.dropped++
		return Dropped, WhyOverLimit
	}

	alert := placed.trimAt(len(state.Alerts))
	alert.First = alert.Summary
	alert.LastSeen = m.now
	alert.Occurrence = state.Occurrence
	alert.EndsAt = time.Time{}
	alert.Unexplained = false // only this card's checks decide that
	alert.Joined = placed.Why == WhyExplained || slices.Contains(state.Joined, alert.Subject)

	state.Alerts = append(state.Alerts, alert)
	changes.began = true

	switch {
	case state.Gathers(): // its only subject is its channel
	case alert.Joined:
		state.Joined = appendNew(state.Joined, alert.Subject)
	default:
		state.Subjects = appendNew(state.Subjects, alert.Subject)
	}

	if placed.Why == WhyLater { // the alert had resolved in the incident State.Suspected
		return Refired, WhyLater
	}
	return ifNew, placed.Why
}

// trimAt returns the alert without its labels, texts and links if place, its index among the incident's alerts, is
// maxShown or more. A card doesn't show that many alerts, so this keeps the stored incident small. The bot's own alerts
// stay whole, because the bot needs those fields to recognise and route them.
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

// resentWithin is the time in which a second delivery of a firing alert counts as a duplicate, from another
// Alertmanager replica, another route or a retry. A later delivery counts as a repeat.
const resentWithin = 30 * time.Second

// updateAlert updates alert i of the incident from a new delivery of that alert. Deliveries can arrive out of order.
// StartsAt differs between Alertmanager's replicas and moves with repeats, so two starts are never compared: a start is
// only compared with an end.
func (m *move) updateAlert(i int, delivered Alert, changes *alertChanges) (Decision, Reason) {
	known := &m.state.Alerts[i]
	delivered = delivered.trimAt(i)

	switch {
	case delivered.Firing && known.Firing:
		return m.repeatAlert(known, delivered, changes)
	case delivered.Firing && !delivered.StartsAt.After(known.EndsAt):
		return Ignored, WhyStaleFiring
	case delivered.Firing:
		m.refireAlert(known, delivered)
		changes.began = true
		return Refired, WhyLater
	case !known.Firing:
		return Duplicate, WhyResent
	case !delivered.EndsAt.IsZero() && delivered.EndsAt.Before(known.StartsAt):
		return Ignored, WhyStaleResolved
	}

	known.Firing = false
	known.EndsAt = cmp.Or(delivered.EndsAt, m.now)
	known.LastSeen = m.now
	changes.ended = true

	return Ended, WhyKnown
}

// repeatAlert handles another delivery of an alert that is already firing on the card, as at Alertmanager's
// repeat_interval. It updates the stored alert's summary and the time when it was last seen. The result tells such a
// repeat from a duplicate, which another Alertmanager replica or a retry sends within 30 s.
func (m *move) repeatAlert(known *Alert, delivered Alert, changes *alertChanges) (Decision, Reason) {
	isDuplicate := !changes.repeat && m.now.Sub(known.LastSeen) < resentWithin
	known.LastSeen = m.now

	if known.Watcher { // routes match on these
		known.Labels = delivered.Labels
		known.Severity = delivered.Severity
	}

	if delivered.Summary != known.Summary {
		known.Summary = delivered.Summary
		changes.text = true
	}

	if isDuplicate {
		return Duplicate, WhyResent
	}
	return Repeated, WhyKnown
}

func (m *move) refireAlert(known *Alert, delivered Alert) {
	known.Firing = true
	known.StartsAt = delivered.StartsAt
	known.EndsAt = time.Time{}
	known.LastSeen = m.now
	known.Occurrence = m.state.Occurrence

	known.Summary = delivered.Summary
	known.First = delivered.Summary
	known.Severity = delivered.Severity
	known.Labels = delivered.Labels
	known.Fall = delivered.Fall

	known.AtSender = ""
	known.Interval = ""
	known.ExplainedAt = time.Time{}
	known.Unexplained = false

	// The alert names a group, and adoptBrokers had filed it under the broker whose cache was full. This time the
	// errors may come from another broker, so the whole cluster is checked.
	if delivered.Subject.isGroup() && known.Subject.Kind == SubjectBroker {
		known.Subject = Subject{Kind: SubjectCluster}
	}
}

// isWokenBy reports whether an alert makes this ended incident fire again. The alert must be firing, and either be new
// to the incident or have started again after it last resolved.
func (s State) isWokenBy(alert Alert) bool {
	hasEndedSince := func(known Alert) bool {
		return known.Fingerprint == alert.Fingerprint && !alert.StartsAt.After(known.EndsAt)
	}
	return s.isOver() && alert.Firing && !slices.ContainsFunc(s.Alerts, hasEndedSince)
}

// followAlerts reacts after alerts of the incident have begun, ended or changed. It replies in the thread if the
// severity has risen, or if Alertmanager is heard from again after a long time without news. It also asks for an edit
// of the card, and for a new diagnosis if an alert has begun or the last one has resolved.
func (m *move) followAlerts(changes alertChanges) {
	state := &m.state

	switch {
	case state.Phase == "" && changes.began:
		m.enter(Firing)
	case state.Phase == Unknown && changes.news && state.isAlerting():
		m.enter(Firing)
		m.reply(Say{Line: LineNewsAgain})
	case state.isOver():
		return
	}

	rank, severity := state.findPeakSeverity()
	if state.Peak > 0 && rank > state.Peak && !state.Waking {
		m.reply(Say{Line: LineSeverity, Severity: severity, Broadcast: true})
	}
	state.Peak = max(state.Peak, rank)

	hasLastAlertEnded := changes.ended && !state.isAlerting()
	if changes.began || (hasLastAlertEnded && state.Ailed()) {
		state.Again = true
	}

	if changes.began && !changes.alerting {
		m.scheduleSenderCheck()
	}

	hasChanged := changes.began || changes.ended || changes.text
	m.requestEditIf(hasChanged && !state.Waking)
}

func (s *State) findPeakSeverity() (top int, severity string) {
	for alert := range s.firing() {
		if !alert.Watcher && alert.Rank() > top {
			top = alert.Rank()
			severity = alert.Severity
		}
	}
	return top, severity
}

func (e MovedOut) apply(m *move) {
	m.state.Alerts = slices.DeleteFunc(m.state.Alerts, func(a Alert) bool { return a.Fingerprint == e.Fingerprint })
	m.requestEdit()
}

// ignoreAlerts handles alerts that are delivered to an incident that is already closed. The card stays as it is, and
// each alert is only recorded as ignored for that reason. Other kinds of events are dropped.
func (m *move) ignoreAlerts(e Event) {
	if d, ok := e.(Delivered); ok {
		for _, a := range d.Alerts {
			m.addEffect(Decided{a.Fingerprint, a.Name, Ignored, WhyClosed})
		}
	}
}
