package diagnose

import "time"

// Earlier is what an incident has learnt in its earlier checks, and what one window of evidence no longer shows.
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
