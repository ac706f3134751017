package incident

import (
	"cmp"
	"slices"
	"time"
)

// maxDetailed is how many alerts of a card keep their labels, texts and links. A card shows no more, and the others
// are only counted and named.
const maxDetailed = 50

// Delivered gives a case some alerts of one delivery. If the thread has no case with that key, it gets one.
type Delivered struct {
	Key    Key
	Alerts []Placed
	// Report is set where the watcher has found the trouble.
	Report *Alert
	// Truncated counts the alerts that the sender left out, and Repeat says that the delivery is only a reminder.
	Truncated int
	Repeat    bool
}

// Placed is an alert with the reason why it goes to its case.
type Placed struct {
	Alert
	Why Reason
}

// Deliveries are those for the cases of one thread.
type Deliveries []Delivered

func (all Deliveries) apply(m *move) {
	state := &m.state
	worst := state.FindWorstRank()
	ifNew := JoinedIt

	if state.Phase == "" {
		m.open()
		ifNew = Opened
	}

	hasOnlyEnds := true
	for _, delivered := range all {
		c := state.Find(delivered.Key)
		if c == nil {
			state.Cases = append(state.Cases, Case{Key: delivered.Key})
			c = &state.Cases[len(state.Cases)-1]
		}

		c.Report = cmp.Or(delivered.Report, c.Report)
		c.Alerts = slices.Clone(c.Alerts)
		c.Truncated = cmp.Or(delivered.Truncated, c.Truncated)

		for _, placed := range delivered.Alerts {
			decision, why := m.takeAlert(c, placed, delivered.Repeat, ifNew)
			m.addEffect(Decided{placed.Fingerprint, placed.Name, decision, why})
			state.News.Last = m.now
			hasOnlyEnds = hasOnlyEnds && !placed.Firing
		}
	}

	if worst > 0 && state.FindWorstRank() > worst && (state.Lead().IsWaiting() || state.Lead().IsOpen()) {
		m.reply(Say{Line: LineSeverity, Broadcast: true})
	}

	// Alertmanager leaves silenced and inhibited alerts out of a delivery, so the rest may be muted or over.
	if hasOnlyEnds && state.News.Last.Equal(m.now) && m.policy.Ask > 0 && !state.IsList() && state.isAlerting() {
		m.askSender()
	}
}

// FindWorstRank returns the highest rank of this occurrence's alerts, and 0 without any.
func (s State) FindWorstRank() (worst int) {
	for alert := range s.alerts() {
		if alert.Occurrence == s.Occurrence {
			worst = max(worst, alert.Rank())
		}
	}
	return worst
}

// takeAlert adds an alert to a case, or updates it. Deliveries can arrive out of order, and an alert's start differs
// between Alertmanager's replicas. So a start is only ever compared with an end.
func (m *move) takeAlert(c *Case, placed Placed, isRepeat bool, ifNew Decision) (Decision, Reason) {
	// A second delivery within this time comes from another replica, another route or a retry.
	const resentWithin = 30 * time.Second

	alert := placed.Alert
	i := slices.IndexFunc(c.Alerts, func(known Alert) bool { return known.Fingerprint == alert.Fingerprint })
	if !m.keepsDetails(c, i) {
		alert = alert.withoutDetails()
	}

	alert.First, alert.LastSeen, alert.Occurrence = alert.Summary, m.now, m.state.Occurrence

	switch {
	case i < 0 && !alert.Firing:
		return Ignored, WhyNeverFired
	case i < 0:
		alert.EndsAt = time.Time{}
		c.Alerts = append(c.Alerts, alert)
		m.checkWithin(0)

		if placed.Why == WhyLater {
			return Refired, WhyLater
		}
		return ifNew, placed.Why
	}

	known := &c.Alerts[i]
	switch {
	case alert.Firing && known.Firing:
		isDuplicate := !isRepeat && m.now.Sub(known.LastSeen) < resentWithin
		known.LastSeen, known.Summary = m.now, alert.Summary

		if isDuplicate {
			return Duplicate, WhyResent
		}
		return Repeated, WhyKnown
	case alert.Firing && !alert.StartsAt.After(known.EndsAt):
		return Ignored, WhyStaleFiring
	case alert.Firing:
		alert.EndsAt = time.Time{}
		*known = alert
		m.checkWithin(0)
		return Refired, WhyLater
	case !known.Firing:
		return Duplicate, WhyResent
	case !alert.EndsAt.IsZero() && alert.EndsAt.Before(known.StartsAt):
		return Ignored, WhyStaleResolved
	}

	m.endAlert(c, known, cmp.Or(alert.EndsAt, m.now))
	return Ended, WhyKnown
}

// keepsDetails reports whether a case's alert i, or its next one if i is -1, is among those that a card shows. In a
// thread, each case's first alert is needed to diagnose and route it.
func (m *move) keepsDetails(c *Case, i int) bool {
	if i < 0 {
		i = len(c.Alerts)
	}
	if i == 0 && !m.state.IsList() {
		return true
	}

	for other := range m.state.each() {
		if other == c || i >= maxDetailed {
			break
		}
		i += len(other.Alerts)
	}
	return i < maxDetailed
}

// endAlert asks for a check when the last alert of a troubled case ends, because the last check may be a minute old.
func (m *move) endAlert(c *Case, alert *Alert, at time.Time) {
	alert.Firing, alert.EndsAt, alert.LastSeen = false, at, m.now

	switch {
	case c.isAlerting():
	case c.IsInTrouble():
		m.checkWithin(0)
	case m.state.IsList() && c.IsOpen(): // its next alert may get a thread
		c.Episode.Ended = m.now
	}
}

func (a Alert) withoutDetails() Alert {
	if !a.IsOwn() {
		a.Labels, a.Summary, a.RunbookURL, a.SourceURL, a.Expression, a.ClusterAdvice = nil, "", "", "", "", ""
	}
	return a
}

// TakenOff takes a case off a list: it has a thread now, has recovered, or is ignored.
type TakenOff struct{ Key Key }

func (e TakenOff) apply(m *move) { m.remove(e.Key) }
