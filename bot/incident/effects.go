package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Effect is something that the caller of [Policy.Step] has to do.
type Effect interface{ effect() }

// OpenRoot posts the card, which is the root of the thread. It comes once in an incident's life, as the first effect.
type OpenRoot struct{}

// EditRoot edits the card, so that it shows the current state.
type EditRoot struct{}

// ShowDetails posts the evidence in the thread, or edits it.
type ShowDetails struct{}

// Look asks for a diagnosis.
type Look struct {
	Seq     int64
	Request diagnose.Request
	// First says that the card still waits for a verdict, so this check goes before the others.
	First bool
}

// SetTimer sets a timer, which supersedes the previous one of its kind.
type SetTimer struct {
	Timer TimerKind
	Seq   int64
	At    time.Time
}

// AskSender asks the sender's API whether these alerts still fire.
type AskSender struct{ Fingerprints []string }

// Split opens another incident for alerts that turned out to have another cause.
type Split struct {
	Alerts []Alert
	// Dismissal closes that incident's card, where a command on one group took it off this one.
	Dismissal *Dismissal
	// Carried is for that incident's [State.Carried].
	Carried []Carried
	// Pages are those of the subjects that move: see [PagesCarried].
	Pages []Page
	// NeedsThread says that somebody has asked for the subject's own thread, so the limits on threads don't apply.
	// Mentioned is when people were mentioned for its outage, if they were.
	NeedsThread bool
	Mentioned   time.Time
}

// TroubleFound opens an incident for a trouble that has neither a card nor an alert, as if the watcher had reported it.
// It comes only with [Elsewhere.OpensThreads]. That incident's alert has the Key as its [Alert.Trouble].
type TroubleFound struct {
	Key      Key
	Headline string
	Urgency  diagnose.Urgency
}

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
	// Was and Now are the old and the new diagnosis, for replies about a verdict.
	Was, Now *diagnose.Diagnosis
	// Occurrence and Lasted are for replies about a relapse or an end.
	Occurrence int
	Lasted     time.Duration
	// Broadcast also shows the reply in the channel, because something got worse.
	Broadcast bool
	// Late says that the reply is needed only if the card was posted already. Otherwise it would repeat the card.
	Late bool
	// Severity is the new severity.
	Severity string
	// Trouble is why a check failed.
	Trouble string
	// Step is the step that was judged.
	Step *Done
	// Silence and Correction are for the lines about them.
	Silence    *Silence
	Correction *Correction
	// Reason is why people are mentioned. Outage is the first subject that they didn't know of, named as in [Known].
	Reason MentionReason
	Outage string
	// Dismissal is the command that was given, outgrown or taken back. By is who took it back. In a mention, By is who
	// had acknowledged a lesser trouble.
	Dismissal *Dismissal
	By        string
	// Plan is the planned work that covers the card, or that its trouble has outlasted.
	Plan *ledger.Plan
	// Owner is the incident's new owner.
	Owner Owner
}

func (OpenRoot) effect()       {}
func (EditRoot) effect()       {}
func (ShowDetails) effect()    {}
func (Look) effect()           {}
func (SetTimer) effect()       {}
func (AskSender) effect()      {}
func (Decided) effect()        {}
func (Say) effect()            {}
func (TroubleFound) effect()   {}
func (Split) effect()          {}
func (ExpireSilences) effect() {}

// TimerKind names a timer.
type TimerKind string

// The timers.
const (
	TimerLook  TimerKind = "look"
	TimerNews  TimerKind = "news"
	TimerClose TimerKind = "close"
	// TimerSilence is the end of a silence.
	TimerSilence TimerKind = "silence"
)

// Line is the kind of a reply in the thread.
type Line string

// The lines. [Policy.Step] never gives LineConfirmed, LineGone, LineStill or LineSkipped: they ask nothing of a reader.
const (
	LineVerdict   Line = "verdict"
	LineChanged   Line = "changed"
	LineWorse     Line = "worse"
	LineConfirmed Line = "confirmed"
	LineSeverity  Line = "severity"
	LineTrouble   Line = "trouble"
	LineResolved  Line = "resolved"
	LineGone      Line = "gone"
	LineStill     Line = "still_there"
	LineRefired   Line = "refired"
	LineUnknown   Line = "unknown"
	LineNewsAgain Line = "news_again"
	LineStep      Line = "step"
	LineSkipped   Line = "skipped"
	LineCall      Line = "call"
	LineSilenced  Line = "silenced"
	// LineLoud: a silence has ended and the trouble or its alert goes on; LineBlind: nobody could say.
	LineLoud      Line = "silence_over"
	LineBlind     Line = "silence_over_unknown"
	LineCorrected Line = "corrected"
	LineFixed     Line = "fixed"
	LineRetired   Line = "retired"
	// LineDismissed: somebody closed the card. LineReinstated: its trouble opened it again. LineUnmuted: somebody took
	// back a mute.
	LineDismissed  Line = "dismissed"
	LineReinstated Line = "reinstated"
	LineUnmuted    Line = "unmuted"
	// LineLogDecided: somebody's log has changed or confirmed the cause. LinePlanned: planned work covers the card.
	LineLogDecided Line = "log_decided"
	LinePlanned    Line = "planned"
	// LineReassigned: the configuration has given the incident another owner.
	LineReassigned Line = "reassigned"
	// LineOutgrown: the bot has ended its silence, as the outage got worse.
	LineOutgrown Line = "silence_outgrown"
	// LineClusterRemoved: the configuration no longer has the incident's cluster.
	LineClusterRemoved Line = "cluster_removed"
)
