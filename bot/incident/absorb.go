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
	return s.canMerge(o) && !o.hasFiring(func(a Alert) bool { return !s.Explains(a, p, now) })
}

// Absorb moves another incident's alerts into this one. The other one is closed;
// its alerts were decided when they came, so there is no second decision. An incident
// that is over is diagnosed again.
func (p Policy) Absorb(s, o State, now time.Time) (into, closed State, effects []Effect) {
	m, c, common := p.begin(s, now), alertChanges{alerting: s.isAlerting(), text: true}, s.beganWith(o)
	for _, a := range o.Alerts {
		m.wakeForAlert(a)
		why := WhyExplained
		if common && a.Subject.isGroup() {
			why = WhyNew
		}

		m.applyAlert(Placed{a, why}, JoinedIt, &c)
	}

	for _, k := range o.GroupKeys {
		m.addGroupKey(k)
	}

	m.state.LastNews = later(m.state.LastNews, o.LastNews)
	m.state.Truncated = m.state.Truncated + c.dropped
	if common {
		m.state.Standings = append(slices.DeleteFunc(m.state.Standings, func(x Standing) bool { return o.findStanding(x.Cluster, x.Subject) >= 0 }), o.Standings...)
	}

	m.followAlerts(c)
	if o.Diagnosis == nil || s.SharesCause(o) {
		m.state.Again = s.Again // it is explained: no reason for another look
	}

	gone := p.begin(o, now)
	gone.closeIncident()
	gone.state.Into = s.ID
	gone.state.Pages = nil

	// A page that has gone out lasts as long as its trouble. One that began with this very verdict hasn't gone out.
	m.state.Pages = slices.Concat(m.state.Pages, slices.DeleteFunc(slices.Clone(o.Pages), func(p Page) bool { return p.Began.Equal(now) }))
	into, effects = m.finish()

	return into, gone.state, effects
}
