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
	// Dismissal is set if the new incident's card is to begin closed, because somebody has dismissed one of the several
	// groups on this card.
	Dismissal *Dismissal
	// Carried is the history of the groups that move, for the new incident's [State.Carried].
	Carried []Carried
	// Pages are the firing pages of the subjects that move: see [PagesCarried].
	Pages []Page
	// NeedsThread says that somebody has asked for the subject's own thread, so the limits on threads don't apply.
	// Mentioned is when people were mentioned for its outage, if they were.
	NeedsThread bool
	Mentioned   time.Time
}

// TroubleFound opens an incident for a trouble that a check has come across, and that has neither a card nor an alert.
// The new incident begins as if the watcher had reported the trouble, with Key as its alert's [Alert.Trouble].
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
	// Late says that the reply is needed only if the card is in Slack already. A card that still waits to be posted
	// will say the same.
	Late bool
	// Severity is the new severity.
	Severity string
	// Trouble is why a check failed.
	Trouble string
	// Step is the step that was judged.
	Step *Done
	// Silence and Correction are set on the replies about a silence and about a corrected verdict.
	Silence    *Silence
	Correction *Correction
	// Reason is why people are mentioned. Outage names the first subject in an outage that they didn't know of, in the
	// form that [Known] uses.
	Reason MentionReason
	Outage string
	// Dismissal is the command to close the card, on the replies that say that it was given, no longer holds, or was
	// taken back. By is who took it back. In a mention, By is who had acknowledged the card before the trouble got
	// worse.
	Dismissal *Dismissal
	By        string
	// Plan is the planned work that covers the card, or that has ended while the trouble goes on.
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
	// LineLoud: a silence has ended, and the trouble or its alert goes on. LineBlind: a silence has ended, and
	// Alertmanager couldn't say whether the alert still fires.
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
