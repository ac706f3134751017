package incident

import (
	"cmp"
	"slices"
	"time"
)

// Alertmanager sends nothing about an alert that is silenced or inhibited, not even its
// end. So its API is asked now and then.

// Muted is an alert that fires, and that its sender sends nothing about.
type Muted struct {
	Fingerprint string `json:"fingerprint"`
	// By is who made the silence, and Until is its end. Both are empty if the alert is muted in another way, as when
	// another alert inhibits it.
	By    string    `json:"by,omitempty"`
	Until time.Time `json:"until,omitzero"`
	// Interval names the time interval that mutes the alert's route, if nothing else mutes the alert.
	Interval string `json:"interval,omitempty"`
}

// AtSender is an alert's status when its sender was last asked. It is empty for an alert that was never seen there.
type AtSender string

// The statuses: the sender notifies of the alert, silences it, inhibits it, or no longer lists it.
const (
	SenderTells    AtSender = "tells"
	SenderSilences AtSender = "silences"
	SenderInhibits AtSender = "inhibits"
	SenderForgot   AtSender = "forgot"
)

// askAgainAfter is how soon Alertmanager is asked again about an alert that it no longer listed. The alert may still
// fire: after its own restart, Alertmanager lists no alerts for about a minute.
const askAgainAfter = 2 * time.Minute

// askWhileHeld is how often Alertmanager is asked about a user's alert for whose sake the bot holds back its own page.
// The end of that alert may never be delivered, and the bot would then never page.
const askWhileHeld = time.Minute

// scheduleSenderCheck sets the timer for asking Alertmanager whether the incident's alerts still fire or were silenced,
// since the notice of an alert's end may never be delivered. It sets none if no alert from outside the bot is firing.
func (m *move) scheduleSenderCheck() {
	if !m.state.isAlerting() {
		return
	}

	wait := m.policy.News
	if m.policy.Ask > 0 {
		wait = min(m.policy.Ask, wait)
	}

	if m.policy.Ask > 0 && m.state.isHeldByFiringAlert() {
		wait = min(askWhileHeld, wait)
	}

	m.setTimer(TimerNews, m.now.Add(wait))
}

// isRepeatOverdue reports whether Alertmanager should have sent a firing alert again by now: it hasn't delivered or
// confirmed any of the incident's alerts for [Policy.News], which is longer than its repeat_interval. An alert that
// Alertmanager no longer lists then ends at once. The result is always true if the bot asks Alertmanager only after
// that time ([Policy.Ask] is 0).
func (m *move) isRepeatOverdue() bool {
	return m.policy.Ask == 0 || !m.now.Before(m.state.LastNews.Add(m.policy.News))
}

func (m *move) askSender() {
	var fingerprints []string
	for a := range m.state.firing() {
		if !a.Watcher {
			fingerprints = append(fingerprints, a.Fingerprint)
		}
	}
	m.addEffect(AskSender{fingerprints})
}

func (m *move) askSenderIfDue() {
	switch due := m.state.LastNews.Add(m.policy.News); {
	case !m.state.isAlerting():
	case m.policy.Ask == 0 && m.now.Before(due):
		m.setTimer(TimerNews, due)
	default:
		m.askSender()
	}
}

// askAboutRemainingAlerts asks Alertmanager about the alerts that still fire, after a delivery that held only resolved
// alerts. Alertmanager leaves silenced and inhibited alerts out of a delivery, so the remaining ones may be muted or
// over.
func (m *move) askAboutRemainingAlerts(e Delivered) {
	hasOnlyEnds := !slices.ContainsFunc(e.Alerts, func(a Placed) bool { return a.Firing })
	mayAsk := m.policy.Ask > 0 && !m.state.Gathers()

	if mayAsk && hasOnlyEnds && m.state.isAlerting() {
		m.askSender()
	}
}

// apply updates the incident after the bot has asked Alertmanager whether the card's alerts still fire. It brings the
// alerts and their silence into line with the answer, and schedules the next query. If there is no answer,
// Alertmanager's repeat notification is overdue and the bot measures no trouble itself, the incident's state becomes
// unknown.
func (a Asked) apply(m *move) {
	state := &m.state
	silenceEndLine := LineLoud
	asksAgain := false

	switch {
	case !state.isAlerting():
	case a.Known && state.hasFiring(Alert.IsAtAlertmanager):
		endsAtOnce := state.silence().Over || m.isRepeatOverdue()
		asksAgain = m.syncAlertsWithSender(a, endsAtOnce)
		m.syncSilence(a.Muted)
	case state.IsAiling(): // measured trouble needs no word from the sender
	case state.silence().Over:
		silenceEndLine = LineBlind
	case m.isRepeatOverdue():
		m.markUnknown()
	}

	if state.silence().Over {
		m.endSilence(silenceEndLine)
	}

	m.scheduleSenderCheck()
	if asksAgain {
		m.setTimer(TimerNews, m.now.Add(askAgainAfter))
	}
}

// syncAlertsWithSender updates the incident's firing alerts after the bot has asked Alertmanager which alerts still
// fire and which are muted. An alert that Alertmanager no longer lists counts as resolved when it is missing for the
// second time, or at once with endsAtOnce. asksAgain is true if an alert is missing for the first time, so that the bot
// should ask again soon.
func (m *move) syncAlertsWithSender(answer Asked, endsAtOnce bool) (asksAgain bool) {
	changes := alertChanges{alerting: true}

	for alert := range m.state.firing() {
		previous := alert.AtSender

		switch {
		case !alert.IsAtAlertmanager():
		case slices.Contains(answer.Firing, alert.Fingerprint):
			changes.news = true
			alert.AtSender = SenderTells
			alert.Interval = ""

			i := slices.IndexFunc(answer.Muted, func(x Muted) bool { return x.Fingerprint == alert.Fingerprint })
			if i >= 0 {
				alert.AtSender = answer.Muted[i].statusOr(SenderInhibits)
				alert.Interval = answer.Muted[i].Interval
			}

			if alert.AtSender != cmp.Or(previous, SenderTells) {
				changes.text = true
			}
		case endsAtOnce, previous == SenderForgot:
			alert.Firing = false
			alert.EndsAt = m.now
			changes.ended = true
		case previous != "":
			alert.AtSender = SenderForgot
			alert.Missed = m.now
			asksAgain = true
		}
	}

	if changes.news || endsAtOnce {
		m.state.LastNews = m.now
	}

	m.followAlerts(changes)
	return asksAgain
}

// statusOr returns the status to store for an alert after Alertmanager was asked about it. That is "silenced"
// (SenderSilences) if a silence matches the alert, and otherwise the given status, such as "inhibited".
func (x Muted) statusOr(otherwise AtSender) AtSender {
	if x.Until.IsZero() {
		return otherwise
	}
	return SenderSilences
}

// syncSilence updates the card after somebody created, changed or expired a silence in Alertmanager itself, rather than
// through the bot. The card counts as silenced once all its alerts are, until the latest end in muted. If a silence
// that the bot posted seems to be gone, a check looks it up first, since the alerts may just be newer than the silence.
func (m *move) syncSilence(muted []Muted) {
	var longest Muted
	for _, mute := range muted {
		if mute.Until.After(longest.Until) {
			longest = mute
		}
	}

	known := m.state.Silence
	isSilenced := m.state.areAllAlerts(SenderSilences)

	if known == nil {
		if isSilenced {
			m.beginSilence(Silence{By: longest.By, Until: longest.Until})
		}
		return
	}

	hasOtherEnd := longest.Until.Sub(known.Until).Abs() > time.Second && longest.Until.After(m.now)
	isUnmuted := func(a Alert) bool { return a.AtSender == SenderTells }
	seemsExpired := !known.Local && longest.Until.IsZero() && m.state.hasFiring(isUnmuted)

	switch {
	case isSilenced && hasOtherEnd:
		m.state.Silence = &Silence{By: longest.By, Until: longest.Until, Posted: known.Posted, Outgrown: known.Outgrown}
		m.requestEdit()
		m.setTimer(TimerSilence, longest.Until)
	case seemsExpired && known.Posted: // the alerts may be newer than the silence: a check looks it up
		m.checkWithin(0)
	case seemsExpired:
		m.endSilence(LineLoud)
	}
}

// apply makes Alertmanager's silences work for trouble that the bot found by its own watching, which never passes
// through Alertmanager. If a silence matches the labels of the bot's report, apply mutes the card. It does nothing
// while an alert from outside the bot fires for the card.
func (e WatcherMuted) apply(m *move) {
	if i := m.findAlert(e.Fingerprint); i >= 0 && !m.state.isAlerting() {
		m.state.Alerts[i].AtSender = e.statusOr(SenderTells)
		m.syncSilence([]Muted{e.Muted})
	}
}

// areAllAlerts reports whether the incident has firing alerts, and Alertmanager treats all of them in the given way,
// for example by silencing or inhibiting them. The reports of the bot's own Kafka watcher are stored as alerts too, but
// count only if no other alert fires.
func (s *State) areAllAlerts(status AtSender) bool {
	countsWatcher := !s.isAlerting()
	hasStatus := func(a Alert) bool { return a.AtSender == status }
	differs := func(a Alert) bool { return a.Watcher == countsWatcher && !hasStatus(a) }

	return s.hasFiring(hasStatus) && !s.hasFiring(differs)
}

// Inhibited reports whether Alertmanager mutes all of the incident's firing alerts by an inhibition rule, that is,
// because another alert fires.
func (s State) Inhibited() bool { return s.areAllAlerts(SenderInhibits) }
