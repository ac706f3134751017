package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// MentionReason is why people are mentioned, or aren't. The set is closed.
type MentionReason string

// The reasons to mention people, and the reasons not to.
const (
	MentionNew    MentionReason = "new_outage"
	MentionRepeat MentionReason = "not_acknowledged"

	QuietNotUrgent    MentionReason = "not_urgent"
	QuietNobody       MentionReason = "nobody_configured"
	QuietDismissed    MentionReason = "closed_by_order"
	QuietInhibited    MentionReason = "inhibited"
	QuietSilenced     MentionReason = "silenced"
	QuietAcknowledged MentionReason = "acknowledged"
	QuietUsedUp       MentionReason = "no_more_repeats"
	QuietPlanned      MentionReason = "planned_work"
)

var quietReasons = map[HoldReason]MentionReason{
	HoldClosed:    QuietDismissed,
	HoldPlanned:   QuietPlanned,
	HoldSilenced:  QuietSilenced,
	HoldInhibited: QuietInhibited,
}

// Mentions is how a thread's mentions stand.
type Mentions struct {
	// Last is the last mention. Count is how many the present outage has had while no alert fired.
	Last  time.Time `json:"last,omitzero"`
	Count int       `json:"count,omitempty"`
	// Reason is the decision on the next one. Next is when that is due, or when the mute that prevents it ends.
	Reason MentionReason `json:"reason,omitempty"`
	Next   time.Time     `json:"next,omitzero"`
}

// maxMentions bounds the mentions for an outage that only the bot's checks see.
const maxMentions = 3

// findQuietReason returns why a case mentions nobody, and until when. The reason is empty if it does mention.
func (c *Case) findQuietReason() (MentionReason, time.Time) {
	if !c.IsOutage() && c.Overrun == nil {
		return QuietNotUrgent, time.Time{}
	}
	if reason := quietReasons[c.Hold.Reason]; reason != "" {
		return reason, c.Hold.Until
	}

	for _, mute := range c.Mutes {
		switch {
		case !mute.covers(c.Episode.Level):
		case mute.Kind == MuteAck:
			return QuietAcknowledged, time.Time{}
		case mute.Kind == MuteWhileEmpty:
			return QuietSilenced, time.Time{}
		}
	}
	return "", time.Time{}
}

func (c *Case) mentions() bool {
	reason, _ := c.findQuietReason()
	return reason == ""
}

// isNews reports whether the case has an outage that people neither know of nor have muted.
func (c *Case) isNews() bool {
	return c.mentions() && (c.Episode.Told < c.Episode.Level || c.Overrun != nil)
}

// isEasing reports whether an outage does no harm at the moment, or is about to end. Nobody is reminded of it then.
func (c *Case) isEasing(now time.Time) bool {
	keepsUpInLoop := c.Last.isLooping() && c.Last.keepsUp() && !c.Episode.Stop.Holds()
	fallsFurtherBehind := c.Last.Traits.Wait >= timeline.OutageWait && c.Last.lag() >= c.Episode.Worst.Lag
	return keepsUpInLoop || (c.Episode.Stop.commitsAgain(now) && !fallsFurtherBehind)
}

func (m *move) decideMention() (MentionReason, time.Time) {
	state := &m.state
	sent := state.Mentions

	if !state.has((*Case).mentions) {
		if outage := state.find((*Case).IsOutage); outage != nil {
			return outage.findQuietReason()
		}
		return QuietNotUrgent, time.Time{}
	}

	switch {
	case !m.policy.Call:
		return QuietNobody, time.Time{}
	case state.has((*Case).isNews):
		return MentionNew, m.now
	case m.policy.CallAgain == 0, sent.Count >= maxMentions && !state.isAlerting():
		return QuietUsedUp, time.Time{}
	}

	due := sent.Last.Add(m.policy.CallAgain)
	if !state.has(func(c *Case) bool { return c.mentions() && !c.isEasing(m.now) }) {
		due = timeline.Later(due, m.now.Add(time.Minute))
	}
	return MentionRepeat, due
}

// mentionIfDue is promise 1: an outage that no mute covers is mentioned, and again until somebody answers. A mention
// waits for a check that is under way, which may find the outage over.
func (m *move) mentionIfDue() {
	state := &m.state
	m.extendLastMention()
	m.shareOutageOfBrokers()

	reason, at := m.decideMention()
	if (reason == MentionNew || reason == MentionRepeat) && !state.Check.IsRunning && !at.After(m.now) {
		m.mention(reason)
		reason, at = m.decideMention()
	}

	if isBack := m.takeReplies(LineRefired); len(isBack) > 0 && (reason != MentionNew || isBack[0].Broadcast) {
		m.addEffect(isBack[0]) // otherwise the mention that waits for the check says so
	}

	isFlapping := state.Lead().Episode.Flaps.IsFlapping()
	if !state.has((*Case).mentions) && !isFlapping {
		state.Mentions.Count = 0
	}
	state.Mentions.Reason, state.Mentions.Next = reason, at
}

// extendLastMention lets a mention that nobody has answered yet stand for what its readers will find on the card: a
// group that had already stopped then, and the next phase of the same outage.
func (m *move) extendLastMention() {
	state := &m.state
	last := state.Mentions.Last
	isAnswered := state.has(func(c *Case) bool { return c.FindMute(MuteAck, MuteSilence) != nil })
	if isAnswered || state.IsList() {
		return
	}

	for c := range state.each() {
		episode := &c.Episode
		hadStopped := episode.Stop.Holds() && episode.Stop.Since.Before(last) && episode.Troubled.After(last)
		isNextPhase := (episode.Told >= Outage || c.Subject.IsOfBrokers()) && m.now.Sub(last) < time.Minute

		if c.isNews() && ((hadStopped && m.now.Sub(last) <= 2*togetherWithin && len(state.Cases) > 1) || isNextPhase) {
			episode.Told = episode.Level
		}
	}
}

// shareOutageOfBrokers lets the mention for an outage of brokers stand for each further group whose alert it explains.
func (m *move) shareOutageOfBrokers() {
	for c := range m.state.each() {
		class := c.Cause().Class
		if !c.isNews() || c.Episode.IsTroubled() || !class.Is(diagnose.CutsOffClients) {
			continue
		}

		wasMentioned := func(other *Case) bool {
			return other.IsOutage() && other.Episode.Told >= Outage && other.Cause().Class == class
		}
		if m.state.has(wasMentioned) {
			c.Episode.Told = c.Episode.Level
		}
	}
}

// mention posts the reply that names the people on call. It replaces a reply that would only say that the trouble is
// worse, has changed or is back.
func (m *move) mention(reason MentionReason) {
	state := &m.state
	mention := Say{Line: LineCall}

	if news := state.find((*Case).isNews); news != nil {
		mention.Case, mention.Plan = news.Key, news.Overrun
		state.Mentions.Count = 0
	}

	for c := range state.each() {
		if ack := c.FindMute(MuteAck); ack != nil && reason == MentionNew {
			mention.By = ack.By
			c.dropMutes(MuteAck)
		}
		if !c.mentions() {
			continue
		}

		c.Episode.Told, c.Overrun = max(c.Episode.Told, c.Episode.findLevelShown(m.now)), nil

		// A silence that the bot can't end goes on, and now covers what people have been told.
		if silence := c.FindMute(MuteSilence); silence != nil && !silence.Outgrown {
			c.Mutes = slices.Clone(c.Mutes)
			c.FindMute(MuteSilence).UpTo = c.Episode.Level
			c.Hold = m.findHold(c)
		}
	}

	replaced := m.takeReplies(LineWorse, LineChanged, LineRefired)
	mention.Broadcast = slices.ContainsFunc(replaced, func(reply Say) bool { return reply.Broadcast })
	m.reply(mention)
	m.log(Entry{What: PeopleCalled, Text: string(reason), Plan: mention.Plan})

	state.Mentions.Last = m.now
	if !state.isAlerting() {
		state.Mentions.Count++
	}
}

// CalledAnew says that the thread has further people to mention, who haven't heard of its outages.
type CalledAnew struct{}

func (CalledAnew) apply(m *move) {
	for c := range m.state.each() {
		c.Episode.Told = Calm
	}
}
