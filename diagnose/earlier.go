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

// EarlierRates reads the facts of a finding about lag. It is nil unless that says which rate has changed.
func (f Finding) EarlierRates() *EarlierRates {
	written, hasWritten := f.Fact("produce_before_per_second")
	read, hasRead := f.Fact("consume_before_per_second")
	if !hasWritten || !hasRead {
		return nil
	}

	rose, _ := f.Fact("writes_rose")
	fell, _ := f.Fact("reads_fell")
	changed, _ := f.Fact("rates_changed_at")
	changedAt, _ := time.Parse(time.RFC3339, changed.Text) // FactTime wrote it

	return &EarlierRates{
		Written:    written.Number,
		Read:       read.Number,
		ChangedAt:  changedAt,
		WritesRose: rose.Text == "yes",
		ReadsFell:  fell.Text == "yes",
	}
}
