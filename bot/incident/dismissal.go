package incident

import "time"

// DismissReason is why somebody closed a card. The set is closed.
type DismissReason string

// The reasons.
const (
	AsResolved     DismissReason = "resolved"
	AsNothingWrong DismissReason = "nothing_wrong"
	AsJob          DismissReason = "job"
	AsIgnored      DismissReason = "ignored"
)

// DismissalHolds is how long a closed card keeps quiet about trouble that is still Act now.
const DismissalHolds = time.Hour

// Dismissal is an order that closes a card, whatever is measured.
type Dismissal struct {
	Reason DismissReason `json:"reason"`
	By     string        `json:"by"`
	ByID   string        `json:"by_id,omitempty"`
	// Group is the one that is a job, or is ignored.
	Group string `json:"group,omitempty"`
	// Period is how often a job runs.
	Period time.Duration `json:"period,omitempty"`
	// At is set by [Policy.Step]. So is Until, to [DismissalHolds] later, unless the order names an end.
	At    time.Time `json:"at"`
	Until time.Time `json:"until"`
}

// Dismissed says that somebody closed the card. On a card of several groups, one that names a group only takes that off it.
type Dismissed struct{ Dismissal }

// Unmuted says that somebody took back the card's dismissal, and any silence that only the bot keeps.
type Unmuted struct{ By string }

func (Dismissed) event() {}
func (Unmuted) event()   {}
