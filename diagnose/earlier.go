package diagnose

import "time"

// Earlier is what the server has learnt in earlier checks, and what one window of evidence no longer shows.
// It is part of the evidence so that a recording replays to the same diagnosis.
type Earlier struct {
	// Began is when the incident's trouble did. A change after that is no cause of it.
	Began time.Time `json:"began,omitzero"`
	// Recovered is when the subject's trouble before this one was over.
	Recovered time.Time `json:"recovered,omitzero"`
	// Causes are those that the incident has named for the target, oldest first.
	Causes []EarlierCause `json:"causes,omitempty"`
	// Rates are the target group's before its lag began to grow.
	Rates *EarlierRates `json:"rates,omitempty"`
	// Groups have the past of the groups in the evidence, sorted by id.
	Groups []EarlierGroup `json:"groups,omitempty"`
}

// EarlierGroup is what a group's episodes and its last incident say about it.
type EarlierGroup struct {
	ID string `json:"id"`
	// Losses is its list of departures: what checks have judged in the last days, oldest first.
	Losses []EarlierLoss `json:"losses,omitempty"`
	// Began is when its trouble began. It is zero once that trouble is over.
	Began time.Time `json:"began,omitzero"`
	// LooksHealthy says that the last check found the group well, and that the recovery has yet to be confirmed.
	LooksHealthy bool `json:"looks_well,omitempty"`
	// RestartsDone are the moments at which somebody pressed Done on a step that needs a restart of its consumers.
	RestartsDone []time.Time `json:"restarts_done,omitempty"`
	// Recovered is when it was measured to be healthy again. It is zero while its incident goes on.
	Recovered time.Time `json:"recovered,omitzero"`
	// Redeployed is when a deploy ended its evictions. Fixed says that the advised change was seen, or has worked.
	Redeployed time.Time `json:"redeployed,omitzero"`
	Fixed      bool      `json:"fixed,omitempty"`
	// Unresolved is the loss on its card, while that leaves something to do. It has no citations.
	Unresolved *Finding `json:"unresolved,omitempty"`
	// MembersBefore is its size before that loss, where the consumer hadn't returned by the last check.
	MembersBefore int `json:"members_before,omitempty"`
	// Answers are those that people gave on its card, oldest first.
	Answers []GivenAnswer `json:"answers,omitempty"`
}

// EarlierLoss is an entry in a group's list of departures. It is one member that went, or the sum of several that went
// for one cause. In an entry without a Kind, consumers that went together are one time.
type EarlierLoss struct {
	Class Class     `json:"class"`
	Times int       `json:"times"`
	First time.Time `json:"first,omitzero"`
	Last  time.Time `json:"last,omitzero"`
	// AtLeast says that there may have been more, which were too close together or too doubtful to count.
	AtLeast bool `json:"at_least,omitempty"`
	// Confirmed says that a check has confirmed the cause of each.
	Confirmed bool `json:"confirmed,omitempty"`
	// Consumer and Host are empty where they differed.
	Consumer string `json:"consumer,omitempty"`
	Host     string `json:"host,omitempty"`
	// Lived says whether the process went on after its eviction, the last time that metrics or a log showed that.
	Lived Answer `json:"lived,omitzero"`

	// Member is the member's id. It is empty in a sum.
	Member string         `json:"member,omitempty"`
	Kind   DepartureKind  `json:"kind,omitempty"`
	Basis  DepartureBasis `json:"basis,omitempty"`
	// SentNoLeave says that the coordinator is known to have got no LeaveGroup from the member.
	SentNoLeave bool `json:"sent_no_leave,omitempty"`
	// Settled says that the entry was judged at least two minutes after the departure, and Returned that the consumer
	// was back on its host by then.
	Settled  bool `json:"settled,omitempty"`
	Returned bool `json:"returned,omitempty"`
	// RestartedAt is when a restart replaced the evicted consumer while it was out of the group, so that no member went.
	RestartedAt time.Time `json:"restarted_at,omitzero"`
}

// GivenAnswer is what somebody found in a playbook's check.
type GivenAnswer struct {
	// Step is the id of the step that asked, or of the choice.
	Step   string `json:"step"`
	Answer Answer `json:"answer,omitzero"`
	// Found words the answer as a clause.
	Found string    `json:"found,omitempty"`
	At    time.Time `json:"at"`
	// About is the loss that was asked about. For other trouble, it has only the class.
	About EarlierLoss `json:"about"`
}

// EarlierCause is a cause with the time at which it was named.
type EarlierCause struct {
	Class Class     `json:"class"`
	At    time.Time `json:"at"`
}

// EarlierRates are records a second, as they were until ChangedAt.
type EarlierRates struct {
	Written   float64   `json:"written"`
	Read      float64   `json:"read"`
	ChangedAt time.Time `json:"changed_at"`
	// WritesRose and ReadsFell say which of the two changed then.
	WritesRose bool `json:"writes_rose,omitempty"`
	ReadsFell  bool `json:"reads_fell,omitempty"`
}

// EarlierOf returns what is remembered of a group. It is zero if nothing is.
func (e *Evidence) EarlierOf(group string) EarlierGroup {
	if e.Earlier != nil {
		for _, earlier := range e.Earlier.Groups {
			if earlier.ID == group {
				return earlier
			}
		}
	}
	return EarlierGroup{}
}
