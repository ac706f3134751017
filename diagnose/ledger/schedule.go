package ledger

import "time"

// Schedule is what a watcher has learned of a group's rhythm, and what it needs to go on
// learning after a restart.
type Schedule struct {
	Cluster string `json:"cluster"`
	Group   string `json:"group"`
	// Commits are the pauses between commits with lag, Runs those between a job's runs.
	Commits Rhythm `json:"commits,omitzero"`
	Runs    Rhythm `json:"runs,omitzero"`
	// IdleSince is the end of the last run; zero during a run and when unknown.
	IdleSince time.Time `json:"idle_since,omitzero"`
	// Committed is the sum of its offsets then.
	Committed int64 `json:"committed,omitempty"`
	// Failed says that the last run did not read what had arrived before it.
	Failed bool `json:"failed,omitempty"`
	// Served says that the last run may have been a service's: it lasted a night, or its start wasn't seen.
	Served bool `json:"served,omitempty"`
	// Planned says that the pause before its last run was planned work, and so is no sign of a job.
	Planned bool `json:"planned,omitempty"`
	// Weekdays has a bit for each day of the week, in UTC, on which a run began.
	Weekdays uint8 `json:"weekdays,omitempty"`
	// Brief says that it is empty after a life of minutes, Replaced that a successor took its topics over.
	Brief    bool `json:"brief,omitempty"`
	Replaced bool `json:"replaced,omitempty"`
	// InSeries says that it has ended like earlier short-lived groups whose generated names have the same stem.
	InSeries bool `json:"in_series,omitempty"`
	// PausedWithOthers is when it last went on by itself, after it had stopped committing together with other groups.
	PausedWithOthers time.Time `json:"paused_with_others,omitzero"`
	// Life is kept only for a group with a generated name.
	Life Life `json:"life,omitzero"`
}

// Life is the span in which a group was seen to have members.
type Life struct {
	From time.Time `json:"from"`
	// To is zero while it has members.
	To time.Time `json:"to,omitzero"`
	// Partial says that the span isn't one whole run: its beginning or its end wasn't seen, or the group came back.
	Partial bool `json:"partial,omitempty"`
}

// Rhythm learns a pause from its repetition, so that an outage never becomes the usual one.
type Rhythm struct {
	Usual time.Duration `json:"usual,omitempty"`
	// Last is the latest pause. Repeats counts how many in a row were like it.
	Last    time.Duration `json:"last,omitempty"`
	Repeats int           `json:"repeats,omitempty"`
}

// Observe takes a pause that was measured to a precision. It is the usual one from the
// needed number in a row.
func (r *Rhythm) Observe(pause, precision time.Duration, needed int) {
	if (pause - r.Last).Abs() > r.Last/4+precision {
		r.Repeats = 0
	}
	if r.Last, r.Repeats = pause, min(needed, r.Repeats+1); r.Repeats == needed {
		r.Usual = pause
	}
}
