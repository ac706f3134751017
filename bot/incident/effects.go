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
	// First says that people are waiting for the card's first verdict, or for the verdict on an alert that fires again.
	// Such a check is run before the routine checks of other incidents.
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

// Split asks the caller to open another incident for some of this one's alerts, which turned out to have another cause.
type Split struct {
	Alerts []Alert
	// Dismissal is set if the new incident's card is to begin closed, because somebody has dismissed one of the several
	// groups on this card.
	Dismissal *Dismissal
	// Carried tells the new incident, for each group that moves there, when the group stopped, its peak lag and its
	// first cause.
	Carried []Carried
	// Pages are the firing pages of the subjects that move: see [PagesCarried].
	Pages []Page
	// NeedsThread says that somebody has asked for a listed subject to get its own Slack thread, so the limit on the
	// number of threads doesn't apply. Mentioned is when the people on call were mentioned for that subject, if they
	// were.
	NeedsThread bool
	Mentioned   time.Time
}

// TroubleFound asks the caller to open a new incident for a fault that a check has found by the way, such as a full
// disk during a rolling restart. No alert fires for that fault, so the caller makes one up as if the watcher had
// reported it, with Key as the [Alert.Trouble].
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
	// Late says that the reply is to be dropped if the card hasn't been posted to Slack yet, because the card will then
	// say the same when it appears.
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
	// Reason and Outage are set on a reply that mentions people. Reason is why they are mentioned. Outage names the
	// first urgent subject that they didn't know of yet, such as "group orders".
	Reason MentionReason
	Outage string
	// Dismissal is somebody's command to close the card. It is set on the replies that say that the card was closed or
	// has opened again. By is the person who acted, for example by undoing that command. On a reply that mentions
	// people, By is who had acknowledged the card before the trouble got worse.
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

// The kinds of replies. [Policy.Step] never produces LineConfirmed, LineGone, LineStill or LineSkipped, because Slack
// notifies everybody in a thread of a reply, and those replies would give nobody anything to do.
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
	// LineLoud says that a silence has ended, and the trouble or its alert goes on. LineBlind says that a silence has
	// ended, and Alertmanager couldn't be asked whether the alert still fires.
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
	// LineOutgrown says that the bot has ended the silence that it had made in Alertmanager, because the outage has
	// become worse than what was silenced.
	LineOutgrown Line = "silence_outgrown"
	// LineClusterRemoved: the configuration no longer has the incident's cluster.
	LineClusterRemoved Line = "cluster_removed"
)
