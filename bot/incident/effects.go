package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Effect is something that the caller of [Policy.Step] has to do.
type Effect interface{ effect() }

// PostCard posts the card. It comes once in an incident's life, as the first effect.
type PostCard struct{}

// EditCard edits the card.
type EditCard struct{}

// ShowDetails posts the evidence in the thread, or edits it.
type ShowDetails struct{}

// RunCheck asks for a check. First says that people wait for the card's first verdict.
type RunCheck struct {
	Seq      int64
	Requests []Request
	First    bool
}

// SetTimer asks for a [Tick], in place of the one that was asked for before.
type SetTimer struct{ At time.Time }

// AskSender asks Alertmanager whether these alerts still fire.
type AskSender struct{ Fingerprints []string }

// ExpireSilences ends the silences that the bot has made for the incident in Alertmanager.
type ExpireSilences struct{}

// Decided is what became of one alert of a delivery.
type Decided struct {
	Fingerprint string
	Name        string
	Decision    Decision
	Reason      Reason
}

// Say adds a reply to the thread.
type Say struct {
	Line Line
	// Broadcast also shows the reply in the channel. Late drops it if the card isn't posted yet, and will say the same.
	Broadcast, Late bool

	// Was is the diagnosis that the card showed before.
	Was *diagnose.Diagnosis
	// By is who acted. On a mention, it is who had acknowledged lesser trouble. Case is the one that the reply is about,
	// if that may not be the lead, and Plan the work that it has outlasted.
	By   string
	Case Key
	Plan *ledger.Plan

	Trouble    string
	Step       *Done
	Mute       *Mute
	Correction *Correction
}

func (PostCard) effect()       {}
func (EditCard) effect()       {}
func (ShowDetails) effect()    {}
func (RunCheck) effect()       {}
func (SetTimer) effect()       {}
func (AskSender) effect()      {}
func (ExpireSilences) effect() {}
func (Decided) effect()        {}
func (Say) effect()            {}
func (Entry) effect()          {}

// isShown reports whether an effect changes something in Slack.
func isShown(effect Effect) bool {
	switch effect.(type) {
	case Say, EditCard, ShowDetails:
		return true
	}
	return false
}

// Line is the kind of a reply.
type Line string

// The kinds of replies.
const (
	LineVerdict Line = "verdict"
	LineTrouble Line = "trouble"
	LineCall    Line = "call"

	LineChanged  Line = "changed"
	LineWorse    Line = "worse"
	LineSeverity Line = "severity"
	LineStep     Line = "step"
	LineResolved Line = "resolved"
	LineFixed    Line = "fixed"
	LineRefired  Line = "refired"

	// LineUnknown says that there is no news of the alerts, and LineNewsAgain that there is again.
	LineUnknown   Line = "unknown"
	LineNewsAgain Line = "news_again"

	LineMuted   Line = "muted"
	LineUnmuted Line = "unmuted"
	// LineReinstated says that a closed card's trouble has opened it again.
	LineReinstated Line = "reinstated"
	// A silence has ended and the trouble goes on, or Alertmanager can't say whether it does, or the bot has ended the
	// silence because the outage has got worse.
	LineLoud     Line = "silence_over"
	LineBlind    Line = "silence_over_unknown"
	LineOutgrown Line = "silence_outgrown"

	LineCorrected      Line = "corrected"
	LineLogDecided     Line = "log_decided"
	LineReassigned     Line = "reassigned"
	LineClusterRemoved Line = "cluster_removed"
)
