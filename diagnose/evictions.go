package diagnose

import "time"

// DepartureKind says how a member went. Stored entries keep these values.
type DepartureKind string

// The kinds of departure. Release 5b328a3df stored evictions alone, so the empty kind is an eviction too.
const (
	// DepartureEvicted is a member whose timer ran out, or whose process died.
	DepartureEvicted DepartureKind = "evicted"
	// DepartureRestarted is a member that a restart stopped, whether it left the group or was killed before it could.
	DepartureRestarted DepartureKind = "restarted"
	// DepartureLeft is any other member that did no harm by going, as in a scale-down.
	DepartureLeft DepartureKind = "left"
)

// DepartureBasis says what a departure's kind and class rest on.
type DepartureBasis string

// The bases of a departure.
const (
	// BasisMeasured is the timing of the member's commits, and metrics.
	BasisMeasured DepartureBasis = "measured"
	// BasisLogLine is a log that states the cause, and BasisAnswer a person who has read the consumer's log.
	BasisLogLine DepartureBasis = "log"
	BasisAnswer  DepartureBasis = "answer"

	// BasisNewHost is a restart in which a new host took the place of the member's host.
	BasisNewHost DepartureBasis = "new-host"
	// BasisNewTimeout is a restart after which the member's host came back with another timeout.
	BasisNewTimeout DepartureBasis = "new-timeout"
	// BasisStepDone is a restart that somebody has announced by pressing Done.
	BasisStepDone DepartureBasis = "done"
	// BasisEndedHang is a restart of a consumer that hung, and whose process ended when none of its timers was due.
	BasisEndedHang DepartureBasis = "ended-hang"
)

// IsEviction reports whether the entry counts evictions, and not members that were stopped.
func (l EarlierLoss) IsEviction() bool { return l.Kind == "" || l.Kind == DepartureEvicted }

// Evictions sums up a group's list of departures. Every count of evictions that people see comes from here.
type Evictions struct {
	Group string `json:"group"`
	// Count is how many members were evicted between First and Last. AtLeast says that there may have been more.
	Count   int       `json:"count,omitempty"`
	AtLeast bool      `json:"at_least,omitempty"`
	First   time.Time `json:"first,omitzero"`
	Last    time.Time `json:"last,omitzero"`
	// Class is the cause of most evictions since the last restart, or else before that restart. Basis is its strongest
	// support.
	Class Class          `json:"class,omitempty"`
	Basis DepartureBasis `json:"basis,omitempty"`
	// MayBeRestarts says that the members weren't seen to stall before they went, so something may have restarted them.
	MayBeRestarts bool `json:"may_be_restarts,omitempty"`
	// Consumer and Host are empty unless every eviction hit the same consumer.
	Consumer string `json:"consumer,omitempty"`
	Host     string `json:"host,omitempty"`
	// LoopUntil is until when a further eviction is to be expected. It is zero after a single one, and after a restart.
	LoopUntil time.Time `json:"loop_until,omitzero"`
	// Restart is the last one since the group's trouble began.
	Restart GroupRestart `json:"restart,omitzero"`
}

// GroupRestart is a restart of a group's consumers, and what has followed it.
type GroupRestart struct {
	// At is when its first member went.
	At time.Time `json:"at"`
	// Stopped counts its members, and WithoutLeave those that are known to have sent no LeaveGroup.
	Stopped      int `json:"stopped"`
	WithoutLeave int `json:"without_leave,omitempty"`
	// IsAnnounced says that somebody pressed Done on a step that needs a restart.
	IsAnnounced bool `json:"announced,omitempty"`
	// IsCalm says that the group's members were read, and that none has gone since except by closing normally.
	IsCalm bool `json:"calm,omitempty"`
	// Relapses counts the later evictions of restarted consumers. During a slow rollout, an old pod's eviction is none.
	Relapses int `json:"relapses,omitempty"`
	// WaitedSeconds is the longest rebalance since, if that lasted for minutes.
	WaitedSeconds int `json:"waited_seconds,omitempty"`
}

// EvictionsOf returns the evictions of a group. The result is zero if the group has had neither an eviction nor a
// restart lately.
func (d Diagnosis) EvictionsOf(group string) Evictions {
	for _, evictions := range d.Evictions {
		if evictions.Group == group {
			return evictions
		}
	}

	return Evictions{}
}
