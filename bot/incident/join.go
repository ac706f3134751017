package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A case waits for its first verdict in whatever thread its alert has opened. That verdict chooses its thread, for good.
// The caller takes it there in three moves: [State.Propose], [Index.ChooseThread], and the events [Left] and [Joined].

// Propose returns the case that a result begins, if it begins one. A case that waits always begins. One that has
// recovered, or has had no trouble, may find that its alerts are now about other trouble. And a group that only shares
// a card with other trouble begins anew when it gets trouble of its own.
func (s State) Propose(key Key, result Result, around Surroundings, recovered, now time.Time) (_ Case, begins bool) {
	c := s.Find(key)
	if c == nil || s.IsList() || c.IsInTrouble() || (!c.IsWaiting() && !c.IsOpen() && !c.isAlerting()) {
		return Case{}, false
	}

	fresh := *c
	if !c.IsWaiting() {
		fresh = Case{Key: c.Key, Alerts: without(c.Alerts, func(a Alert) bool { return !a.Firing })}
	}

	if c.IsOpen() {
		fresh.Report, fresh.Mutes, fresh.Pages = c.Report, c.Mutes, c.Pages
	}

	fresh.settle(result)
	if !c.Due.IsZero() && c.Fault == FaultCache && isRestart(s.Cause()) { // the alerts now fire for the cache
		fresh.Alerts = without(s.Lead().Alerts, func(alert Alert) bool {
			return !alert.Firing || !slices.ContainsFunc(result.Diagnosis.Findings, func(f diagnose.Finding) bool {
				return faultOf(f) == FaultCache && f.Subject == alert.Subject.String()
			})
		})
	}
	fresh.Times, fresh.Recovered = 1, recovered
	around.Outage = s.findOutage(around.Outage)
	fresh.follow(result, around, now)
	fresh.Due = time.Time{}

	switch {
	case c.IsWaiting():
		return fresh, true
	case !c.Episode.IsTroubled():
		isGuest := c.IsOpen() && c.Subject.IsGroup() && s.has(func(other *Case) bool { return other != c && other.Episode.IsTroubled() })
		return fresh, (isGuest || fresh.Subject.IsGroup() != c.Subject.IsGroup()) && fresh.Episode.IsTroubled()
	}

	// An alert must not fire for long on a card that says that all is over.
	outlivesCause := now.Sub(c.Episode.Ended) >= alertLingers && c.hasFiring(Alert.isEvidence)
	return fresh, (fresh.Episode.IsTroubled() || outlivesCause) && !c.isRelapse(&fresh, now)
}

// settle gives a case that an alert has opened the key of what the alert turns out to be about. A coordinator's counters
// name no group, and a group's fetch session errors come from a broker's cache.
func (c *Case) settle(result Result) {
	if !c.Due.IsZero() {
		return
	}

	finding := c.relateToAlerts(result.Diagnosis).Primary()
	blamed := subjectOf(finding)
	trigger, _ := c.findTrigger()

	if len(c.Alerts) > 0 && result.Diagnosis.Target.Group == "" {
		c.Subject = c.Alerts[0].Subject
	}
	if broker := result.Diagnosis.Target.Broker; broker != nil && c.Subject.Kind == SubjectInstance {
		c.Subject = Broker(*broker)
	}

	isOnGroups := trigger.Kind == KindMembership || trigger.Kind == KindLag
	logsFetchErrors := len(c.Alerts) > 0 && !slices.ContainsFunc(c.Alerts, func(a Alert) bool { return !a.CountsFetchErrors() })
	isCacheInTrouble := isAboutFetchSessions(finding) && finding.Urgency != diagnose.NothingToDo

	switch {
	case c.Subject.IsGroup() && (result.Diagnosis.Target.Group == "" || (logsFetchErrors && isCacheInTrouble)):
		c.Subject = blamed
	case c.Subject.IsGroup(), !finding.Urgency.Exceeds(diagnose.UrgencyUnknown):
	case blamed.IsGroup() && isOnGroups, blamed.IsOfBrokers() && c.Subject.Kind == SubjectTopic && finding.Class.Decides():
		c.Subject = blamed
	}

	c.Fault = ""
	if c.Subject.IsOfBrokers() {
		c.Fault = faultOf(finding)
	}
}

// Left says that a case has begun in the incident Into, and has taken these alerts along. If it has had trouble here,
// that stays.
type Left struct {
	Key    Key
	Alerts []Alert
	Into   string
	// EndsCheck says that no result of the running check is wanted if no case remains.
	EndsCheck bool
}

func (e Left) apply(m *move) {
	state := &m.state
	if c := state.Find(e.Key); c != nil && !c.Episode.IsTroubled() {
		m.remove(e.Key)
	}
	if len(state.Cases) == 0 {
		state.Into, state.Check.IsRunning = e.Into, state.Check.IsRunning && !e.EndsCheck
	}

	gone := Case{Alerts: e.Alerts}
	for c := range state.each() {
		if !c.hasFiring(gone.hasHad) {
			continue
		}

		c.Alerts = slices.Clone(c.Alerts)
		for i := range c.Alerts {
			if alert := &c.Alerts[i]; alert.Firing && gone.hasHad(*alert) {
				alert.Firing, alert.EndsAt, alert.LastSeen, alert.Occurrence = false, m.now, m.now, 0
			}
		}
	}
}

// Joined gives a thread a case that has just had its first verdict, from Result. If Into names a case that the thread has
// already, that case takes the alerts and the result instead.
type Joined struct {
	Case       Case
	Into       Key
	Result     Result
	Around     Surroundings
	EvidenceID string
	// From is the key under which the case has waited in this very thread, if it has.
	From Key
}

func (e Joined) apply(m *move) {
	state := &m.state
	m.evidenceID = e.EvidenceID
	if e.From != (Key{}) {
		Left{Key: e.From, Alerts: e.Case.Alerts}.apply(m)
	}

	if state.Phase == "" {
		m.open()
		state.Check.Last = m.now
		m.checkWithin(0) // so that the thread has evidence of its own
	}
	if slices.ContainsFunc(e.Case.Alerts, isFiring) {
		state.News.Last = timeline.Later(state.News.Last, e.Case.Origin().LastSeen)
	}

	wasOver := m.isBetweenOccurrences()
	c := state.Find(cmp.Or(e.Into, e.Case.Key))

	if c == nil {
		state.Cases = append(state.Cases, e.Case)
		c = &state.Cases[len(state.Cases)-1]
		c.Alerts = nil
		m.addAlerts(c, e.Case.Alerts)

		// A late alert on a group that the brokers' trouble had hit doesn't bring that trouble back.
		m.followCase(c, e.Result, e.Around, wasOver && (c.Episode.IsTroubled() || !state.IsTroubled()))
		return
	}

	isNextRestart := isRestart(c.Cause()) && m.now.Sub(c.Episode.Ended) < recentRestart && !e.Case.hasFiring(c.hasHad)
	if state.HasEnded() && !c.Episode.IsTroubled() && !isNextRestart {
		c.beginEpisode(m.now)
	}

	m.addAlerts(c, e.Case.Alerts)
	c.Report, c.Truncated = cmp.Or(e.Case.Report, c.Report), max(e.Case.Truncated, c.Truncated)

	// A diagnosis that was made for one alert may not have looked at all of an open case's trouble.
	if c.IsInTrouble() && e.Result.Diagnosis.Target.Group != c.Subject.Name && !c.Episode.IsBetweenFlaps() {
		m.checkWithin(0)
		return
	}

	e.Around.isLastResort = true
	if recheck := c.follow(e.Result, e.Around, m.now); recheck > 0 {
		m.checkWithin(recheck)
	}
	m.followCase(c, e.Result, e.Around, wasOver)
}

func (m *move) addAlerts(c *Case, alerts []Alert) {
	for _, alert := range alerts {
		alert.Occurrence = m.state.Occurrence
		c.Alerts = append(without(c.Alerts, func(known Alert) bool { return known.Fingerprint == alert.Fingerprint }), alert)
	}
}

// Explained gives the card's lead the alerts of a case that has waited elsewhere, because its diagnosis explains them.
type Explained struct{ Alerts []Alert }

func (e Explained) apply(m *move) { m.addAlerts(m.state.Lead(), e.Alerts) }

// Adopted gives a new thread a case that a person or the configuration has taken out of another.
type Adopted struct {
	Case Case
	// Mentioned is when people were last mentioned for it, if the same people are on call here.
	Mentioned time.Time
}

func (e Adopted) apply(m *move) {
	state := &m.state
	if state.Phase == "" {
		m.open()
		state.News.Last = m.now
	}

	state.Cases = append(state.Cases, e.Case)
	c := &state.Cases[len(state.Cases)-1]
	c.Alerts = nil
	m.addAlerts(c, e.Case.Alerts)
	c.routeTo(state.Owner)

	if e.Mentioned.IsZero() {
		c.Episode.Told = Calm
	} else {
		state.Mentions.Last, state.Mentions.Count = e.Mentioned, 1
	}

	state.Since = timeline.EarliestKnown(state.Since, c.Episode.Opened)
	m.checksNow = true
}
