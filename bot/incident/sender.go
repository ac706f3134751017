package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Alertmanager sends nothing about an alert that is silenced or inhibited, not even its end. So its API is asked now and
// then.

// AtSender is an alert's status when Alertmanager was last asked. It is empty for an alert that was never seen there.
type AtSender string

// The statuses: Alertmanager notifies of the alert, silences it, inhibits it, or no longer lists it.
const (
	SenderTells    AtSender = "tells"
	SenderSilences AtSender = "silences"
	SenderInhibits AtSender = "inhibits"
	SenderForgot   AtSender = "forgot"
)

// News is how a thread stands with the sender of its alerts.
type News struct {
	// Last is when the sender last delivered or confirmed an alert, and Asked when the bot last asked.
	Last  time.Time `json:"last,omitzero"`
	Asked time.Time `json:"asked,omitzero"`
	// Missed is since when nobody can say whether the alerts still fire.
	Missed time.Time `json:"missed,omitzero"`
}

// Suppressed is an alert that fires, and that its sender tells nobody of.
type Suppressed struct {
	Fingerprint string `json:"fingerprint"`
	// By and Until are those of its silence. Both are empty if it is inhibited.
	By    string    `json:"by,omitempty"`
	Until time.Time `json:"until,omitzero"`
	// Interval names the time interval that mutes the alert's route, if nothing else mutes the alert.
	Interval string `json:"interval,omitempty"`
}

// Asked is what the sender's API said about the firing alerts. Known is false if it gave no answer.
type Asked struct {
	Known  bool         `json:"known"`
	Firing []string     `json:"firing,omitempty"`
	Muted  []Suppressed `json:"muted,omitempty"`
}

const (
	// askAgainAfter outlasts the minute in which a restarted Alertmanager lists no alerts.
	askAgainAfter = 2 * time.Minute
	// askWhileHeld is for an alert that holds a page back. Its end may never be delivered.
	askWhileHeld = time.Minute
)

// findNextAsk returns when the sender has to be asked, and zero while no alert fires.
func (m *move) findNextAsk() time.Time {
	state := &m.state
	if !state.isAlerting() {
		return time.Time{}
	}

	news := state.News
	due := timeline.Later(news.Last, news.Asked).Add(m.policy.News)
	if news.Asked.Before(news.Last.Add(m.policy.News)) {
		due = news.Last.Add(m.policy.News)
	}

	if silence := state.FindMute(MuteSilence); silence != nil && news.Asked.Before(silence.Until) {
		due = timeline.Earlier(due, silence.Until)
	}
	if m.policy.Ask == 0 {
		return due
	}

	asked := timeline.Later(news.Asked, state.Since)
	isHeld := func(c *Case) bool { return c.IsOutage() && c.Hold.Reason == HoldOwnAlert && c.Hold.Until.IsZero() }
	isMissed := func(c *Case) bool { return c.hasFiring(func(a Alert) bool { return a.AtSender == SenderForgot }) }

	switch {
	case state.has(isHeld):
		return timeline.Earlier(due, news.Asked.Add(askWhileHeld))
	case state.has(isMissed):
		return timeline.Earlier(due, asked.Add(askAgainAfter))
	}
	return timeline.Earlier(due, asked.Add(m.policy.Ask))
}

func (m *move) askSender() {
	var fingerprints []string
	for _, alert := range m.state.ListAlerts() {
		if alert.Firing {
			fingerprints = append(fingerprints, alert.Fingerprint)
		}
	}

	m.state.News.Asked = m.now
	m.addEffect(AskSender{fingerprints})
}

func (e Asked) apply(m *move) {
	state := &m.state
	silence := state.FindMute(MuteSilence)
	isSilenceOver := silence != nil && !silence.Until.After(m.now)
	isOverdue := m.policy.Ask == 0 || m.now.Sub(state.News.Last) >= m.policy.News
	canTell := e.Known && state.has(func(c *Case) bool { return c.hasFiring(Alert.IsAtAlertmanager) })

	switch {
	case canTell:
		for c := range state.each() {
			m.followSender(c, e, isSilenceOver || isOverdue)
		}
		m.followSilences(e.Muted)
	case !state.isAlerting(), state.IsInTrouble(): // measured trouble needs no word from the sender
	case isSilenceOver:
		m.endSilence(LineBlind)
	case isOverdue:
		state.News.Missed = cmp.Or(state.News.Missed, m.now)
	}

	if silence := state.FindMute(MuteSilence); silence != nil && !silence.Until.After(m.now) {
		m.endSilence(LineLoud)
	}
}

// followSender updates a case's alerts. One that the sender no longer lists ends the second time, or at once if an end
// was to be expected.
func (m *move) followSender(c *Case, answer Asked, endsAtOnce bool) {
	c.Alerts = slices.Clone(c.Alerts)

	for i := range c.Alerts {
		alert := &c.Alerts[i]
		muted := slices.IndexFunc(answer.Muted, func(s Suppressed) bool { return s.Fingerprint == alert.Fingerprint })

		switch {
		case !alert.Firing, !alert.IsAtAlertmanager():
		case slices.Contains(answer.Firing, alert.Fingerprint):
			m.state.News.Last = m.now
			alert.AtSender, alert.Interval = SenderTells, ""

			if muted >= 0 {
				alert.AtSender, alert.Interval = SenderInhibits, answer.Muted[muted].Interval
			}
			if muted >= 0 && !answer.Muted[muted].Until.IsZero() {
				alert.AtSender = SenderSilences
			}
		case endsAtOnce, alert.AtSender == SenderForgot:
			m.endAlert(c, alert, m.now)
		case alert.AtSender != "":
			alert.AtSender, alert.Missed = SenderForgot, m.now
		}
	}
}

// areAllAlerts reports whether the case has firing alerts, and all of them have this status.
func (c *Case) areAllAlerts(status AtSender) bool {
	return c.isAlerting() && !c.hasFiring(func(alert Alert) bool { return alert.AtSender != status })
}

// IsInhibited reports whether Alertmanager mutes the card's alerts without a silence.
func (s State) IsInhibited() bool { return s.Lead().areAllAlerts(SenderInhibits) }

// followSilences takes in the silences that somebody has made, changed or expired in Alertmanager itself.
func (m *move) followSilences(muted []Suppressed) {
	var longest Suppressed
	for _, suppressed := range muted {
		if suppressed.Until.After(longest.Until) {
			longest = suppressed
		}
	}

	m.followExternalSilences(func(c *Case) (silence Suppressed, isKnown bool) {
		if c.areAllAlerts(SenderSilences) {
			return longest, true
		}
		return Suppressed{}, longest.Until.IsZero() && c.hasFiring(func(a Alert) bool { return a.AtSender == SenderTells })
	})
}

// ReportSilenced says which silence in Alertmanager matches the watcher's report of a case, if any does. The report
// never passes through Alertmanager, so the bot applies that silence itself.
type ReportSilenced struct {
	Key Key
	Suppressed
}

func (e ReportSilenced) apply(m *move) {
	m.followExternalSilences(func(c *Case) (Suppressed, bool) {
		isOfCase := c.Key == e.Key && !c.isAlerting()
		if isOfCase && c.Report != nil && (!e.Until.IsZero() || c.Report.AtSender == SenderSilences) {
			c.Report = new(*c.Report)
			c.Report.AtSender = SenderTells
			if !e.Until.IsZero() {
				c.Report.AtSender = SenderSilences
			}
			return e.Suppressed, true
		}
		return Suppressed{}, false
	})
}

// followExternalSilences gives each case the silence that find returns for it, where that is known.
func (m *move) followExternalSilences(find func(*Case) (_ Suppressed, isKnown bool)) {
	state := &m.state
	shown := state.FindMute(MuteSilence)

	for c := range state.each() {
		external, isKnown := find(c)
		known := c.FindMute(MuteSilence)

		switch {
		case !isKnown:
		case known == nil && external.Until.After(m.now):
			c.mute(Mute{Kind: MuteSilence, By: external.By, Until: external.Until}, m.now)
		case known == nil:
		case external.Until.After(m.now) && external.Until.Sub(known.Until).Abs() > time.Second:
			c.Mutes = slices.Clone(c.Mutes)
			known = c.FindMute(MuteSilence)
			known.By, known.Until = external.By, external.Until
		case !external.Until.IsZero(), known.Local:
		case known.Posted: // the alerts may just be newer than the bot's silence, which a check looks up
			m.checkWithin(0)
		default:
			c.dropMutes(MuteSilence)
		}
	}

	switch silence := state.FindMute(MuteSilence); {
	case shown == nil && silence != nil:
		m.tellMuted(*silence)
	case shown != nil && silence == nil:
		m.tellSilenceOver(LineLoud, shown)
	}
}

// SilenceExpired says that the bot's silences in Alertmanager have ended. By is who had the bot end them, if anybody did.
type SilenceExpired struct{ By string }

func (e SilenceExpired) apply(m *move) {
	silenced := m.state.find(func(c *Case) bool { return c.FindMute(MuteSilence) != nil })

	switch {
	case silenced == nil:
	case e.By != "":
		m.dropSilences()
		m.tellUnmuted(e.By)

		if m.state.isAlerting() { // another silence may hold for them
			m.askSender()
		}
	case silenced.FindMute(MuteSilence).Outgrown:
		m.endSilence(LineOutgrown)
	default:
		m.endSilence(LineLoud)
	}
}

// expireSilences ends the silences whose time is up. If alerts fire, that waits for Alertmanager's word on them.
func (m *move) expireSilences() {
	lead := m.state.Lead()

	for c := range m.state.each() {
		switch silence := c.FindMute(MuteSilence); {
		case silence == nil, silence.Until.After(m.now):
		case c != lead:
			c.dropMutes(MuteSilence)
		case !m.state.isAlerting():
			c.dropMutes(MuteSilence)
			m.tellSilenceOver(LineLoud, silence)
		}
	}
}

func (m *move) endSilence(line Line) { m.tellSilenceOver(line, m.dropSilences()) }

func (m *move) dropSilences() (dropped *Mute) {
	for c := range m.state.each() {
		dropped = cmp.Or(dropped, c.FindMute(MuteSilence))
		c.dropMutes(MuteSilence)
	}
	return dropped
}

func (m *move) tellSilenceOver(line Line, silence *Mute) {
	if !m.state.isAlerting() && !m.state.IsInTrouble() {
		return
	}

	m.reply(Say{Line: line, Mute: silence})
	if line == LineOutgrown {
		line = LineLoud
	}
	m.log(Entry{What: LoudAgain, Text: string(line)})
}
