package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Absorbs reports whether incident o can be merged into this one, because this one's diagnosis explains every alert
// that fires in o.
//
// The alerts of one fault, such as an offline broker and the lag that it causes, often arrive within the same second.
// Each then opens an incident, because no diagnosis links them yet. The caller merges those incidents with
// [Policy.Absorb] while o's card isn't in Slack yet.
func (s State) Absorbs(o State, p Policy, now time.Time) bool {
	isUnexplained := func(a Alert) bool { return !s.Explains(a, p, now) }
	return s.canMerge(o) && !o.hasFiring(isUnexplained)
}

// Absorb merges incident o into s, when both turn out to be the same trouble: it moves o's alerts and pages to s, and
// closes o. If s had ended, the new alerts start another diagnosis. It returns both incidents and the actions to carry
// out, such as Slack edits. Those include no record of how each alert was handled ([Decided]), because each alert got
// one when it was delivered to o.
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

	m.state.LastNews = timeline.Later(o.LastNews, m.state.LastNews)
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
