package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Event is something that happened to an incident.
type Event interface{ apply(*move) }

// Delivered are the members of one delivery that belong to the incident. The
// first one opens it.
type Delivered struct {
	Alerts []Placed
	// GroupKey is the sender's group.
	GroupKey string
	// Truncated counts the members that were cut.
	Truncated int
	// Repeat says that the sender only reminds.
	Repeat bool
}

// Placed is an alert with the reason why it belongs here.
type Placed struct {
	Alert
	Why Reason
}

// Diagnosed is a diagnosis. Seq is that of the [Look] that asked for it.
type Diagnosed struct {
	Seq       int64
	Diagnosis diagnose.Diagnosis
	// Worked are the done steps whose own check it passes.
	Worked []string
	// Skipped is the title of the step that was next and doesn't apply any more.
	Skipped string
}

// Examined is a diagnosis with what the same look read besides: see [ReadTraits] and [State.Others].
type Examined struct {
	Diagnosed
	Traits Traits
	Others []Standing
	// OutageAt is when the brokers' own thread was last Act now: see [Index.FindOutage].
	OutageAt time.Time
	// OutageFrom is when that outage began, zero if that is unknown: see [Index.FindOutageStart].
	OutageFrom time.Time
	// EndedBefore is when its group recovered on another card: see [Index.FindLastRecovery].
	EndedBefore time.Time
	// Beginnings are those of the cluster's other incidents: see [Index.ListBeginnings].
	Beginnings []Beginning
	// EvidenceID is that of its stored evidence, empty if none was stored.
	EvidenceID string
	// Unseen are the done steps whose own effect it doesn't show.
	Unseen []string
}

// Retired says that somebody silenced it until its group has members again.
type Retired struct{ By string }

// WatcherMuted says whether a silence in Alertmanager fits what the watcher reported. Until is
// zero where none does.
type WatcherMuted struct{ Muted }

// LookFailed says that there is no diagnosis. Trouble is safe to show.
type LookFailed struct {
	Seq     int64
	Trouble string
}

// TimerDue is a timer. One that was superseded changes nothing.
type TimerDue struct {
	Timer TimerKind
	Seq   int64
}

// Asked is what the sender's API said about the firing alerts.
type Asked struct {
	// Known is false when nobody could say.
	Known bool `json:"known"`
	// Firing are the fingerprints that still fire, Muted those of them that the sender
	// sends nothing about.
	Firing []string `json:"firing,omitempty"`
	Muted  []Muted  `json:"muted,omitempty"`
}

// Acknowledged says that somebody took it.
type Acknowledged struct{ By, ByID string }

// Released says that whoever was on it is no longer.
type Released struct{ By string }

// Silenced says that somebody silenced its alerts.
type Silenced struct {
	By    string
	Until time.Time
}

// Corrected says that somebody knows the cause better.
type Corrected struct{ Correction }

// LookAsked says that somebody wants a new look.
type LookAsked struct{ By string }

// StepDone says that somebody did the step that was shown. Count is the number of done
// steps that the button was made for: the same button twice is one step.
type StepDone struct {
	Step, Title, By, ByID string
	Class                 diagnose.Class
	Count                 int
	// Wait is how long it may take to show. Restarts is that of [Done].
	Wait     time.Duration
	Restarts bool
	// Question, Answer and Found are those of [Done].
	Question, Found string
	Answer          diagnose.Answer
	// Skipped says that they passed over it instead.
	Skipped bool
}

// MovedOut says that a gathered alert gets a thread of its own.
type MovedOut struct{ Fingerprint string }

// Effect is something to do.
type Effect interface{ effect() }

// OpenRoot posts the root. It comes once in an incident's life, first.
type OpenRoot struct{}

// EditRoot shows the state as it is now.
type EditRoot struct{}

// ShowDetails posts the evidence in the thread, or edits it.
type ShowDetails struct{}

// Look asks for a diagnosis.
type Look struct {
	Seq     int64
	Request diagnose.Request
	// First is true while there is no verdict: it goes before the others.
	First bool
}

// SetTimer sets a timer; the one of the same kind before it does not count any
// more.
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
	// Dismissal closes that incident's card, where an order on one group took it off this one.
	Dismissal *Dismissal
	// Carried is for that incident's [State.Carried].
	Carried []Carried
	// Pages are those of the subjects that move: see [PagesCarried].
	Pages []Page
	// NeedsThread says that somebody has asked for the subject, so that the bounds on threads don't hold. If people were
	// mentioned for its outage, Mentioned is when.
	NeedsThread bool
	Mentioned   time.Time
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

// Say adds a line to the thread.
type Say struct {
	Line Line
	// Was and Now are diagnoses, where the line is about them.
	Was, Now *diagnose.Diagnosis
	// Occurrence and Lasted are for lines about coming back and ending.
	Occurrence int
	Lasted     time.Duration
	// Broadcast also shows it in the channel: something got worse.
	Broadcast bool
	// Late is true when the line repeats what the root says if the root was not
	// posted yet.
	Late bool
	// Severity is the new severity.
	Severity string
	// Trouble is why a look failed.
	Trouble string
	// Step is one that was judged.
	Step *Done
	// Silence and Correction are for the lines about them.
	Silence    *Silence
	Correction *Correction
	// Reason is that of a mention, and Outage the first subject that people didn't know of, as in [Known].
	Reason MentionReason
	Outage string
	// Dismissal is the order that was given, outgrown or taken back. By took it back, or had acknowledged
	// less than a mention is for.
	Dismissal *Dismissal
	By        string
	// Plan is the one that covers the card, or that its trouble has outlasted.
	Plan *ledger.Plan
	// Owner is the new one.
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

// Line is the kind of a line in the thread.
type Line string

// The lines. Step says none of LineConfirmed, LineGone, LineStill and LineSkipped: they ask nothing of a reader.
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
	// LineDismissed: somebody closed the card. LineReinstated: its trouble opened it again. LineUnmuted: somebody did.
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

// Decision is what became of an alert. The set is closed.
type Decision string

// The decisions.
const (
	Opened    Decision = "opened"
	JoinedIt  Decision = "joined"
	Repeated  Decision = "repeated"
	Duplicate Decision = "duplicate"
	Ended     Decision = "resolved"
	Refired   Decision = "refired"
	Ignored   Decision = "ignored"
	Dropped   Decision = "dropped"
)

// Reason is why. The set is closed.
type Reason string

// The reasons.
const (
	WhyNew           Reason = "new_subject"
	WhySubject       Reason = "same_subject"
	WhyExplained     Reason = "explained"
	WhyKnown         Reason = "known_fingerprint"
	WhyResent        Reason = "sent_again"
	WhyLater         Reason = "after_its_end"
	WhyNeverFired    Reason = "never_fired"
	WhyStaleFiring   Reason = "starts_before_its_end"
	WhyStaleResolved Reason = "ends_before_its_start"
	WhyOverLimit     Reason = "over_limit"
	WhyNoThread      Reason = "too_many_threads"
	WhyEarlier       Reason = "before_the_start"
	WhyUnknown       Reason = "unknown_cluster"
	WhyConfigured    Reason = "configured"
	WhyTest          Reason = "test"
	WhyClosed        Reason = "closed"
	// WhyOwnPage: the bot has posted this alert itself.
	WhyOwnPage Reason = "own_incident"
	// WhyGroup is never given: the sender's grouping joins nothing.
	WhyGroup Reason = "same_group"
)
