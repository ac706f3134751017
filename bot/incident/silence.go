package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Silence mutes an incident until a time. Meanwhile Alertmanager doesn't even say that an alert has ended, so it is
// asked when the silence is over.
type Silence struct {
	By    string    `json:"by"`
	Until time.Time `json:"until"`
	// Over says that the silence's time is up, and that Alertmanager is being asked whether the alerts still fire.
	Over bool `json:"over,omitempty"`
	// Local says that only the bot keeps the silence, so nothing in Alertmanager can end it.
	Local bool `json:"local,omitempty"`
	// Posted says that the bot has created matching silences in Alertmanager. If Local is set too, those cover only the
	// bot's pages.
	Posted bool `json:"posted,omitempty"`
	// Outgrown says that the card now has a new or worse outage than the one that was silenced, so the bot is ending
	// the silences that it created in Alertmanager.
	Outgrown bool `json:"outgrown,omitempty"`
}

// silence returns the silence with which somebody has muted the incident, or the zero Silence if the incident isn't
// muted.
func (s *State) silence() Silence { return *cmp.Or(s.Silence, &Silence{}) }

// SilencePosted is like [Silenced], but also says that the bot has created matching silences in Alertmanager.
type SilencePosted Silenced

// SilenceExpired says that the bot's silences in Alertmanager have ended. By is who had the bot end them, and is empty
// if they were ended in Alertmanager.
type SilenceExpired struct{ By string }

func (e Silenced) apply(m *move) { m.beginSilence(m.makeSilence(e)) }

func (e SilencePosted) apply(m *move) {
	s := m.makeSilence(Silenced(e))
	s.Posted = true
	m.beginSilence(s)
}

func (m *move) makeSilence(e Silenced) Silence {
	return Silence{
		By:     e.By,
		Until:  e.Until,
		Local:  m.policy.Ask == 0 || !m.state.isAlerting(),
		Posted: m.state.silence().Posted,
	}
}

func (e SilenceExpired) apply(m *move) {
	if m.state.Silence == nil {
		return
	}

	if m.state.Silence.Outgrown && e.By == "" {
		m.endSilence(LineOutgrown)
		return
	}

	if e.By == "" {
		m.endSilence(LineLoud)
		return
	}

	m.state.Silence = nil
	m.state.Timers.Silence = 0
	m.reply(Say{Line: LineUnmuted, By: e.By})

	if m.state.isAlerting() { // another silence may hold for them
		m.askSender()
	}
}

func (m *move) beginSilence(silence Silence) {
	if !m.state.isOver() && silence.Until.After(m.now) {
		m.state.Silence = &silence
		m.state.markTroubleKnown(m.now)
		m.reply(Say{Line: LineSilenced, Silence: &silence})
		m.setTimer(TimerSilence, silence.Until)
	}
}

// expireOutgrownSilence ends the silences that the bot has created in Alertmanager, once the card has a new or worse
// outage that they would keep from the pager. The request is repeated after each check until the silences are gone. A
// silence that somebody made in Alertmanager itself is left alone.
func (m *move) expireOutgrownSilence() {
	silence := m.state.silence()
	if m.policy.Paging == PageNone || !silence.Posted || silence.Over {
		return
	}

	switch {
	case !silence.Outgrown && m.findUnmutedNews() != "":
		silence.Outgrown = true
		m.state.Silence = &silence
		m.addEffect(ExpireSilences{})
		m.escalatePages()
	case silence.Outgrown && m.checked:
		m.addEffect(ExpireSilences{})
	}
}

// handleSilenceEnd runs when a silence's time is up. If alerts were firing, Alertmanager is first asked whether they
// still do, because it reports no end during a silence.
func (m *move) handleSilenceEnd() {
	switch {
	case m.state.Silence == nil:
	case m.state.isAlerting():
		m.state.Silence = new(*m.state.Silence)
		m.state.Silence.Over = true
		m.askSender()
	default:
		m.endSilence(LineLoud)
	}
}

// endSilence records that the incident's alerts are no longer silenced, and has the card edited. If an alert still
// fires or the trouble goes on, it also posts a reply in the Slack thread that the silence has ended. line selects the
// wording of that reply.
func (m *move) endSilence(line Line) {
	ended := m.state.Silence
	m.state.Silence = nil
	m.state.Timers.Silence = 0
	m.requestEdit()

	if m.state.isAlerting() || m.state.IsAiling() {
		m.reply(Say{Line: line, Silence: ended})
	}
}

func (e Retired) apply(m *move) {
	if m.state.MayRetire() && m.state.RetiredBy == "" {
		m.state.RetiredBy = e.By
		m.state.markTroubleKnown(m.now)
		m.reply(Say{Line: LineRetired, By: e.By})
	}
}

// MayRetire reports whether the incident is about a single group that has no consumers, so that people may silence it
// until the group has members again.
func (s State) MayRetire() bool {
	return s.IsAiling() && s.Common() == nil && s.LeadStanding().Sign.Kind == diagnose.SignUnread
}
