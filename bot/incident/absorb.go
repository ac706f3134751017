package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// Absorbs reports whether this incident explains every firing alert of another one.
//
// Symptoms of one cause often arrive within the same second, before there is a verdict that could explain them. As
// long as nobody has been shown the other incident, it can still become part of this one.
func (s State) Absorbs(o State, p Policy, now time.Time) bool {
	isUnexplained := func(a Alert) bool { return !s.Explains(a, p, now) }
	return s.canMerge(o) && !o.hasFiring(isUnexplained)
}

// Absorb moves the alerts of incident o into s, and closes o. Those alerts were decided on when they arrived, so it
// returns no second [Decided]. If s is over, it is diagnosed again.
func (p Policy) Absorb(s, o State, now time.Time) (into, closed State, effects []Effect) {
	m := p.begin(s, now)
	m.isRoutine = true

	changes := alertChanges{alerting: s.isAlerting(), text: true}
	stoppedTogether := s.beganWith(o)

	for _, alert := range o.Alerts {
		m.wakeForAlert(alert)

		why := WhyExplained
		if o.Suspected == s.ID || (stoppedTogether && alert.Subject.isGroup()) {
			why = WhyNew
		}

		m.applyAlert(Placed{alert, why}, JoinedIt, &changes)
	}

	for _, key := range o.GroupKeys {
		m.addGroupKey(key)
	}

	m.state.LastNews = moment.Later(o.LastNews, m.state.LastNews)
	m.state.Truncated += changes.dropped

	if stoppedTogether {
		isReplaced := func(x Standing) bool { return o.findStanding(x.Cluster, x.Subject) >= 0 }
		m.state.Standings = slices.DeleteFunc(m.state.Standings, isReplaced)
		m.state.Standings = append(m.state.Standings, o.Standings...)
	}

	m.followAlerts(changes)
	if o.Diagnosis == nil || s.SharesCause(o) {
		m.state.Again = s.Again // the new alerts are explained, so they need no further check
	}

	absorbed := p.begin(o, now)
	absorbed.closeIncident()
	absorbed.state.Into = s.ID
	absorbed.state.Pages = nil

	// The pages that Alertmanager already has move to the absorbing incident, and go on until their trouble ends. A
	// page that began in this very step hasn't been sent yet, and is dropped.
	sentPages := slices.DeleteFunc(slices.Clone(o.Pages), func(page Page) bool { return page.Began.Equal(now) })
	m.state.Pages = slices.Concat(m.state.Pages, sentPages)

	into, effects = m.finish()
	return into, absorbed.state, effects
}
