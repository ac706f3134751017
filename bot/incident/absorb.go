package incident

import (
	"slices"
	"time"
)

// Absorbs reports whether everything that fires in another incident is
// explained by this one. Symptoms of one cause often arrive within the same
// second, before there is a verdict that could explain them; as long as the
// other incident has not been shown to anybody it can still become part of this
// one.
func (s State) Absorbs(o State, p Policy, now time.Time) bool {
	if !s.canMerge(o) {
		return false
	}
	for _, a := range o.Alerts {
		if a.Firing && (a.IsOwn() || !s.Explains(a, p, now)) {
			return false
		}
	}
	return true
}

// Absorb moves another incident's alerts into this one. The other one is closed;
// its alerts were decided when they came, so there is no second decision. An incident
// that is over is diagnosed again.
func (p Policy) Absorb(s, o State, now time.Time) (into, closed State, effects []Effect) {
	m := &move{p: p, s: s.clone(), now: now}
	m.adoptStored()
	c := changes{alerting: s.isAlerting(), text: true}
	if i := slices.IndexFunc(o.Alerts, s.firesAnew); i >= 0 && s.isOver() {
		m.wakeForAlert(o.Alerts[i])
		c.reopened = true
	}
	common := s.beganWith(o)
	for _, a := range o.Alerts {
		why := WhyExplained
		if common && a.Subject.Kind == SubjectGroup {
			why = WhyNew
		}
		switch i := m.findAlert(a.Fingerprint); {
		case i >= 0:
			m.updateAlert(i, a, &c)
		case len(m.s.Alerts) < maxAlerts && a.Firing:
			m.addAlert(Placed{a, why}, &c)
		}
	}
	for _, k := range o.GroupKeys {
		m.addGroupKey(k)
	}
	m.s.LastNews = later(m.s.LastNews, o.LastNews)
	if common {
		for _, x := range o.Standings {
			m.recordStanding(x)
		}
		m.mentionIfDue()
	}
	if o.Diagnosis == nil || s.SharesCause(o) {
		c.added, c.refired = 0, 0 // it is explained: no reason for another look
	}
	m.settlePhase(c)
	o = o.clone()
	o.Phase, o.ClosedAt, o.Into = Closed, now, s.ID
	o.Timers = Timers{Last: o.Timers.Last}
	return m.s, o, m.out
}
