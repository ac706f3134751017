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
	// Over says that its time is up, and that Alertmanager is being asked.
	Over bool `json:"over,omitempty"`
	// Local says that Alertmanager doesn't know it, and so can't end it.
	Local bool `json:"local,omitempty"`
	// Posted says that the bot has made silences for it in Alertmanager. With Local, those are only for its pages.
	Posted bool `json:"posted,omitempty"`
	// Outgrown says that the outage has got worse than what was silenced, so the bot is ending its posted silences.
	Outgrown bool `json:"outgrown,omitempty"`
}

// silence returns the incident's silence, or the zero Silence.
func (s *State) silence() Silence { return *cmp.Or(s.Silence, &Silence{}) }

// SilencePosted is [Silenced] where the bot has made the silences in Alertmanager.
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

// expireOutgrownSilence has the bot's own silences ended once they would keep a worse outage from the pager. It asks
// again after each check until they are gone. A silence that was made in Alertmanager is left alone.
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

// checkAfterSilence handles the end of a silence. If alerts fired, Alertmanager is asked whether they still do.
func (m *move) checkAfterSilence() {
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

// endSilence ends the silence, with a reply if the trouble or its alerts go on.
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

// MayRetire reports whether the incident is about one group that nobody reads.
func (s State) MayRetire() bool {
	return s.IsAiling() && s.Common() == nil && s.LeadStanding().Sign.Kind == diagnose.SignUnread
}
