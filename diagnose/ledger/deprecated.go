package ledger

import "time"

// Lesson is the former name of [Override].
//
// Deprecated: use [Override].
type Lesson = Override

// Habit is the former name of [Schedule].
//
// Deprecated: use [Schedule].
type Habit = Schedule

// Life is the span in which a group was seen to have members. Only earlier releases have stored it.
type Life struct {
	From time.Time `json:"from"`
	// To is zero while it has members.
	To time.Time `json:"to,omitzero"`
	// Partial says that the span isn't one whole run: its beginning or its end wasn't seen, or the group came back.
	Partial bool `json:"partial,omitempty"`
}

// Rhythm learns a pause from its repetition, so that an outage never becomes the usual one. Only earlier
// releases have stored it; see [Wait].
type Rhythm struct {
	Usual time.Duration `json:"usual,omitempty"`
	// Last is the latest pause. Repeats counts how many in a row were like it.
	Last    time.Duration `json:"last,omitempty"`
	Repeats int           `json:"repeats,omitempty"`
}

// Observe takes a pause that was measured to a precision. It is the usual one from the
// needed number in a row.
//
// Deprecated: no watcher learns in this way any more.
func (r *Rhythm) Observe(pause, precision time.Duration, needed int) {
	if (pause - r.Last).Abs() > r.Last/4+precision {
		r.Repeats = 0
	}
	if r.Last, r.Repeats = pause, min(needed, r.Repeats+1); r.Repeats == needed {
		r.Usual = pause
	}
}
