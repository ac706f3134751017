package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Mute is anything that keeps a case from notifying. It holds up to a level, and until a time.
type Mute struct {
	Kind MuteKind  `json:"reason,omitempty"`
	By   string    `json:"by"`
	ByID string    `json:"by_id,omitempty"`
	At   time.Time `json:"at,omitzero"`
	// Until is zero for a mute that ends with the trouble.
	Until time.Time `json:"until"`
	UpTo  Level     `json:"up_to,omitempty"`

	// Group or Topic is what a command has declared a job, or has told the bot to ignore. Without either the command is
	// for the whole card. Period is how often a job runs. Retired says that a group is ignored only until it reads
	// again, and ByRule that the configuration ignores it.
	Group   string        `json:"group,omitempty"`
	Topic   string        `json:"topic,omitempty"`
	Period  time.Duration `json:"period,omitempty"`
	Retired bool          `json:"retired,omitempty"`
	ByRule  bool          `json:"by_rule,omitempty"`

	// Local says that nothing in Alertmanager can end a silence, and Posted that the bot has made it there too.
	// Outgrown says that the bot is ending that silence, because it hides a worse outage.
	Local    bool `json:"local,omitempty"`
	Posted   bool `json:"posted,omitempty"`
	Outgrown bool `json:"outgrown,omitempty"`

	Plan *ledger.Plan `json:"plan,omitempty"`
}

// MuteKind is a row of the manual's table "Quiet the bot".
type MuteKind string

// The kinds of mutes.
const (
	MuteAck     MuteKind = "acknowledged"
	MuteSilence MuteKind = "silenced"
	// MuteWhileEmpty is a silence that lasts until a group has members again.
	MuteWhileEmpty   MuteKind = "while_empty"
	MutePlanned      MuteKind = "planned"
	MuteResolved     MuteKind = "resolved"
	MuteNothingWrong MuteKind = "nothing_wrong"
	MuteJob          MuteKind = "job"
	MuteIgnored      MuteKind = "ignored"
)

// muteRules is all that the kinds differ in. Each of them stops the mentions.
var muteRules = map[MuteKind]struct {
	// hold is the reason for beginning no page. endsPage also resolves the page that fires.
	hold     HoldReason
	endsPage bool
	// closes turns the card grey, and stops its replies.
	closes bool
	// coversWorse holds at any level.
	coversWorse     bool
	endsWithEpisode bool
}{
	MuteAck:          {},
	MuteWhileEmpty:   {endsWithEpisode: true},
	MuteSilence:      {hold: HoldSilenced},
	MutePlanned:      {hold: HoldPlanned, endsPage: true, coversWorse: true},
	MuteResolved:     {hold: HoldClosed, endsPage: true, closes: true, endsWithEpisode: true},
	MuteNothingWrong: {hold: HoldClosed, endsPage: true, closes: true, endsWithEpisode: true},
	MuteJob:          {hold: HoldClosed, endsPage: true, closes: true, endsWithEpisode: true},
	MuteIgnored:      {hold: HoldClosed, endsPage: true, closes: true, coversWorse: true},
}

// closingKinds are the mutes that close a card.
var closingKinds = []MuteKind{MuteResolved, MuteNothingWrong, MuteJob, MuteIgnored}

const (
	// ClosureHolds is how long a closed card stays quiet about an outage, unless its command names an end.
	ClosureHolds = time.Hour
	// ackOutlasts is how long after the recovery an acknowledgement covers a relapse. After that, whoever fixed the
	// trouble may have gone home.
	ackOutlasts = 10 * time.Minute
)

// covers reports whether a mute holds at a level. Only an outage mentions or rings, so only that outgrows a mute.
func (m *Mute) covers(level Level) bool { return !m.Outgrown && (level <= m.UpTo || level < Outage) }

// FindMute returns the case's mute of one of these kinds, or nil.
func (c *Case) FindMute(kinds ...MuteKind) *Mute {
	for i := range c.Mutes {
		if slices.Contains(kinds, c.Mutes[i].Kind) {
			return &c.Mutes[i]
		}
	}
	return nil
}

func (c *Case) hasLasting(kind MuteKind, now time.Time) bool {
	mute := c.FindMute(kind)
	return mute != nil && mute.Until.After(now)
}

// Closure returns the command that has closed the case, or nil.
func (c *Case) Closure() *Mute { return c.FindMute(closingKinds...) }

// isGrey reports whether the trouble is planned, or somebody has closed it.
func (c *Case) isGrey() bool {
	return slices.ContainsFunc(c.Mutes, func(mute Mute) bool { return muteRules[mute.Kind].endsPage })
}

// mute adds a mute for the trouble that people see now, in place of the one of its kind.
func (c *Case) mute(mute Mute, now time.Time) {
	rule := muteRules[mute.Kind]
	mute.At, mute.UpTo = now, c.Episode.findLevelShown(now)
	answersLastMention := c.Episode.IsWell() && (now.Sub(c.Episode.WellSince) < calmAfterEviction || c.Episode.Flaps.IsFlapping())

	switch {
	case rule.coversWorse:
		mute.UpTo = Stopped
	case answersLastMention && !rule.closes:
		mute.UpTo = max(mute.UpTo, c.Episode.Told)
	}

	c.Episode.Told = min(c.Episode.Told, mute.UpTo) // whatever outgrows the mute is news

	if rule.closes {
		c.dropMutes(closingKinds...)
	}
	c.dropMutes(mute.Kind)
	c.Mutes = append(c.Mutes, mute)
}

func (c *Case) dropMutes(kinds ...MuteKind) {
	c.Mutes = without(c.Mutes, func(mute Mute) bool { return slices.Contains(kinds, mute.Kind) })
}

// forgetTold makes the present trouble news, unless somebody has acknowledged it since the given time.
func (c *Case) forgetTold(unlessSince time.Time) {
	c.Episode.Told = Calm
	if ack := c.FindMute(MuteAck); ack != nil && ack.At.Before(unlessSince) {
		c.dropMutes(MuteAck)
	}
}

// FindMute returns the mute of one of these kinds that the card shows, or nil.
func (s State) FindMute(kinds ...MuteKind) *Mute { return s.Lead().FindMute(kinds...) }

// Closure returns the command that has closed the card, or nil. A card stays open while any of its cases does.
func (s State) Closure() *Mute { return s.Lead().Closure() }

// AckedUntil returns until when a relapse mentions nobody, for a card that was acknowledged and has recovered.
func (s State) AckedUntil() time.Time {
	if lead := s.Lead(); lead.FindMute(MuteAck) != nil && !lead.Episode.Ended.IsZero() {
		return lead.Episode.Ended.Add(ackOutlasts)
	}
	return time.Time{}
}

// MayMuteWhileEmpty reports whether the card is about one group, which has no consumers.
func (s State) MayMuteWhileEmpty() bool {
	lead := s.Lead()
	return lead.IsInTrouble() && lead.Last.Sign.Kind == diagnose.SignUnread && len(s.ListStopped()) < 2
}

// Muted is somebody's command to be quiet. It is for each case of the card, or for the subject that the mute names.
type Muted struct {
	Mute
	// Cluster picks that subject in a list of several clusters.
	Cluster string
}

func (e Muted) apply(m *move) {
	state := &m.state
	mute := e.Mute
	closes := muteRules[mute.Kind].closes
	isRepeated := state.FindMute(mute.Kind) != nil && (mute.Kind == MuteAck || mute.Kind == MuteWhileEmpty)

	switch {
	case isRepeated, state.HasEnded() && mute.Kind != MuteAck:
		return
	case mute.Kind == MuteWhileEmpty && !state.MayMuteWhileEmpty(), mute.Kind == MuteSilence && !mute.Until.After(m.now):
		return
	case mute.Kind == MuteSilence:
		earlier := state.FindMute(MuteSilence)
		mute.Local = m.policy.Ask == 0 || !state.isAlerting()
		mute.Posted = mute.Posted || (earlier != nil && earlier.Posted)
	case closes:
		mute.Until = cmp.Or(mute.Until, m.now.Add(ClosureHolds))
		m.checkWithin(0)
	}

	for c := range state.each() {
		if e.isFor(c) {
			c.mute(mute, m.now)
		}
		if e.isFor(c) && closes {
			c.Episode.Flaps = Flaps{}
		}
	}

	mute.At = m.now
	m.tellMuted(mute)
}

func (e Muted) isFor(c *Case) bool {
	if e.Group+e.Topic == "" {
		return true
	}

	isNamed := c.Subject == Subject{SubjectGroup, e.Group} || c.Subject == Subject{SubjectTopic, e.Topic}
	return isNamed && cmp.Or(e.Cluster, c.Cluster) == c.Cluster
}

// tellMuted logs a new mute, and says so in the thread. An acknowledgement only shows on the card.
func (m *move) tellMuted(mute Mute) {
	switch {
	case mute.Kind == MuteAck:
		m.log(Entry{What: Taken, By: mute.By})
		return
	case mute.Kind == MutePlanned:
		m.log(Entry{What: WorkPlanned, At: mute.Plan.At, By: mute.By, Plan: mute.Plan})
	case muteRules[mute.Kind].closes:
		m.log(Entry{What: WasDismissed, By: mute.By, Dismissal: &mute})
	default:
		m.log(Entry{What: MadeSilent, By: mute.By, Silence: &mute})
	}

	m.reply(Say{Line: LineMuted, Mute: &mute, Late: mute.Kind == MutePlanned})
}

// Released takes an acknowledgement back.
type Released struct{ By string }

func (e Released) apply(m *move) {
	if ack := m.state.FindMute(MuteAck); ack != nil {
		m.log(Entry{What: GivenBack, By: cmp.Or(e.By, ack.By)})
	}

	for c := range m.state.each() {
		c.dropMutes(MuteAck)
	}
}

// Unmuted takes back the closing of a card or of one of its subjects, and a silence that only the bot keeps.
type Unmuted struct {
	By string
	// Subject is zero for the whole card.
	Subject Subject
}

func (e Unmuted) apply(m *move) {
	hasUndone := false

	for c := range m.state.each() {
		if e.Subject != (Subject{}) && e.Subject != c.Subject {
			continue
		}

		before := len(c.Mutes)
		if silence := c.FindMute(MuteSilence); silence != nil && silence.Local && !silence.Posted {
			c.dropMutes(MuteSilence)
		}

		// A card that has ended under a command keeps it, or it would claim a recovery.
		if closure := c.Closure(); closure != nil && (!m.state.HasEnded() || closure.Kind == MuteIgnored) {
			c.dropMutes(closingKinds...)
			c.Episode.Told = Calm
		}

		c.dropMutes(MuteWhileEmpty)
		hasUndone = hasUndone || len(c.Mutes) < before
	}

	if hasUndone {
		m.tellUnmuted(e.By)
		m.checkWithin(0)
	}
}

func (m *move) tellUnmuted(by string) {
	m.log(Entry{What: WasUnmuted, By: by})
	m.reply(Say{Line: LineUnmuted, By: by})
}

// hasTried reports whether this step's check has read a case, or has failed to.
func (m *move) hasTried(c *Case) bool {
	return c.Last.At.Equal(m.now) || (c.Blind != "" && m.state.Check.Last.Equal(m.now))
}

// expireMutes drops the mutes whose time is up, and opens closed cases whose trouble has got worse.
func (m *move) expireMutes() {
	var lifted *Mute

	for c := range m.state.each() {
		episode := &c.Episode
		if !c.IsOpen() && !episode.Ended.IsZero() && m.now.Sub(episode.Ended) >= ackOutlasts {
			c.dropMutes(MuteAck)
		}
		if c.Last.Sign.Kind != diagnose.SignUnread && c.Last.State != diagnose.HealthUnknown {
			c.dropMutes(MuteWhileEmpty)
		}

		closure := c.Closure()
		if closure == nil || !c.IsOpen() {
			continue
		}

		isWorse := episode.Level > max(closure.UpTo, Calm)
		isOverdue := m.hasTried(c) && !m.now.Before(closure.Until) && c.IsOutage()
		if isWorse || isOverdue {
			lifted = new(*closure)
			c.dropMutes(closingKinds...)
			c.forgetTold(m.now)
		}
	}

	if lifted != nil {
		m.log(Entry{What: Reinstated, Dismissal: lifted})
		m.reply(Say{Line: LineReinstated, Mute: lifted})
	}
}
