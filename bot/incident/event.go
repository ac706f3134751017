package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Event is something that happened to an incident.
type Event interface{ apply(*move) }

// Delivered holds the alerts of one delivery that belong to the incident. The first such event opens it.
type Delivered struct {
	Alerts []Placed
	// GroupKey identifies the alert group in Alertmanager or Grafana that the delivery is for.
	GroupKey string
	// Truncated counts the alerts that the sender left out.
	Truncated int
	// Repeat says that the delivery is only a reminder.
	Repeat bool
}

// Placed is an alert together with the reason why it was given to this incident, such as that both are about the same
// group.
type Placed struct {
	Alert
	Why Reason
}

// Diagnosed is the result of a check. Seq is that of the [Look] that asked for it.
type Diagnosed struct {
	Seq       int64
	Diagnosis diagnose.Diagnosis
	// Worked are the ids of the done steps whose playbook condition for success is true in this diagnosis.
	Worked []string
	// Skipped is the title of the step that the card was advising, if this diagnosis shows that it no longer applies.
	Skipped string
}

// Examined is a diagnosis, with what else the same check has read: see [ReadTraits] and [State.Others].
type Examined struct {
	Diagnosed
	Traits Traits
	Others []Standing
	// OutageAt is when a card in the same cluster and Slack channel last showed an urgent outage of brokers. A group's
	// trouble around that time may be put down to the brokers: see [Index.FindOutage].
	OutageAt time.Time
	// OutageFrom is when that outage began, zero if that is unknown: see [Index.FindOutageStart].
	OutageFrom time.Time
	// EndedBefore is when the incident's group last recovered on another card: see [Index.FindLastRecovery].
	EndedBefore time.Time
	// Beginnings say when the groups of the cluster's other incidents got into trouble: see [Index.ListBeginnings].
	Beginnings []Beginning
	// Elsewhere has the troubles that already have another card in this cluster.
	Elsewhere Elsewhere
	// Question is what the card asked until this check, zero if nothing.
	Question Question
	// EvidenceID is the id of the check's stored evidence, empty if none was stored.
	EvidenceID string
	// Unseen are the ids of the done steps whose direct effect the check didn't see. Such a step gets no credit for a
	// recovery.
	Unseen []string
}

// Retired is the event that somebody has silenced the card of an empty consumer group until that group has members
// again.
type Retired struct{ By string }

// WatcherMuted tells the incident whether a silence in Alertmanager matches the labels of the watcher's report. That
// report never passes through Alertmanager, so the bot applies such a silence itself. Until is zero if none matches.
type WatcherMuted struct{ Muted }

// LookFailed says that a check gave no diagnosis. Trouble says why, and is safe to show.
type LookFailed struct {
	Seq     int64
	Trouble string
}

// TimerDue says that a timer has run out. One that was superseded changes nothing.
type TimerDue struct {
	Timer TimerKind
	Seq   int64
}

// Asked is what the sender's API said about the firing alerts.
type Asked struct {
	// Known is false if the sender gave no answer.
	Known bool `json:"known"`
	// Firing are the fingerprints of the alerts that still fire. Muted are the firing alerts for which the sender sends
	// no notifications, as under a silence.
	Firing []string `json:"firing,omitempty"`
	Muted  []Muted  `json:"muted,omitempty"`
}

// Acknowledged says that somebody has taken the incident on.
type Acknowledged struct{ By, ByID string }

// Released says that the acknowledgement was taken back.
type Released struct{ By string }

// Silenced says that somebody silenced the incident's alerts.
type Silenced struct {
	By    string
	Until time.Time
}

// Corrected is the event that somebody has told the bot that its verdict was wrong, and what the cause really was.
type Corrected struct{ Correction }

// LookAsked says that somebody wants a new check.
type LookAsked struct{ By string }

// StepDone says that somebody did the step that the card showed. Count is how many steps were done when the button was
// made, so that two presses of one button count as one step.
type StepDone struct {
	Step, Title, By, ByID string
	Class                 diagnose.Class
	Count                 int
	// Wait, Restarts and StopsConsumers are copied to the fields with these names in [Done].
	Wait           time.Duration
	Restarts       bool
	StopsConsumers bool
	// Question, Answer and Found are copied to the fields with these names in [Done].
	Question, Found string
	Answer          diagnose.Answer
	// Skipped says that the step was skipped instead of done.
	Skipped bool
}

// MovedOut removes an alert from a card that only lists alerts, because the alert has now got a Slack thread of its
// own.
type MovedOut struct{ Fingerprint string }
