package ledger

import "time"

// Schedule is what a watcher remembers of how a group has let records wait, and what it needs to go on learning after a
// restart.
type Schedule struct {
	Cluster string `json:"cluster"`
	Group   string `json:"group"`
	// WatchedSince is the time of the group's first sample.
	WatchedSince time.Time `json:"watched_since,omitzero"`
	// Known says that the group was seen to keep up, or to end a wait whose beginning was seen too.
	Known bool `json:"known,omitempty"`

	Habits []Habit `json:"habits,omitempty"`
	// WorksWeekends says that the group was seen to read on a weekend.
	WorksWeekends bool `json:"works_weekends,omitempty"`
	// Delay is how long the group holds each record while it goes on committing older ones.
	Delay time.Duration `json:"delay,omitempty"`
	// Checkpoints counts the first ten commits of a reader that never joins its group.
	Checkpoints int `json:"checkpoints,omitempty"`

	// RunningSince is when the last run began, and LastRun how long the last one that has ended lasted. A restart
	// doesn't end a run.
	RunningSince time.Time     `json:"running_since,omitzero"`
	LastRun      time.Duration `json:"last_run,omitempty"`
	// LastPause is the length of the last pause between two runs.
	LastPause time.Duration `json:"last_pause,omitempty"`
	// ServedUntil is the end of the last run that lasted a day, as a service's does.
	ServedUntil time.Time `json:"served_until,omitzero"`
	// EvictedAt is when a diagnosis last found a member evicted, and AttendedAt when somebody last acknowledged the
	// group's trouble or did a step against it.
	EvictedAt  time.Time `json:"evicted_at,omitzero"`
	AttendedAt time.Time `json:"attended_at,omitzero"`
	// IdleSince is the end of the last run; zero during a run and when unknown.
	IdleSince time.Time `json:"idle_since,omitzero"`
	// StalledSince is since when the consumers of a group that otherwise keeps up have committed nothing.
	StalledSince time.Time `json:"stalled_since,omitzero"`
	// Committed is the sum of its offsets at the later of the two.
	Committed int64 `json:"committed,omitempty"`
	// Failed says that the last run did not read what had arrived before it.
	Failed bool `json:"failed,omitempty"`
	// Planned says that the pause before its last run was planned work, and so is no sign of a job.
	Planned bool `json:"planned,omitempty"`
	// IsNoJob says that its earlier pauses were outages.
	IsNoJob bool `json:"is_no_job,omitempty"`
	// StartsOnDemand says that its pauses have lasted only until records came, as under KEDA.
	StartsOnDemand bool `json:"starts_on_demand,omitempty"`

	// Brief says that it is empty after a life of under an hour, Replaced that a successor took its topics over.
	Brief    bool `json:"brief,omitempty"`
	Replaced bool `json:"replaced,omitempty"`
	// ReturnedAt is when it came back after it had been replaced, as in a rollback.
	ReturnedAt time.Time `json:"returned_at,omitzero"`
	// HasPredecessor says that it has replaced another group. IsSuccessor says that this was no short run of a job, so
	// that somebody depends on it.
	HasPredecessor bool `json:"has_predecessor,omitempty"`
	IsSuccessor    bool `json:"is_successor,omitempty"`
	// AnsweredAs are its predecessors about whose waits people have answered.
	AnsweredAs []string `json:"answered_as,omitempty"`
	// PausedWithOthers is when it last went on by itself, after it had stopped committing together with other groups.
	PausedWithOthers time.Time `json:"paused_with_others,omitzero"`
}

// Habit is a wait that a group has ended by itself, and the later waits that were like it.
type Habit struct {
	Kind WaitKind `json:"kind"`
	// From and Length are those of the first wait.
	From   time.Time     `json:"from"`
	Length time.Duration `json:"length"`
	// Times counts the waits, and Last is when the last one began.
	Times int       `json:"times"`
	Last  time.Time `json:"last,omitzero"`

	// OutlastsWork says that the group waited for longer than it had worked, as a job or a sink does.
	OutlastsWork bool `json:"outlasts_work,omitempty"`
	// WasExcused says that the first wait was no outage, such as one before the group was known.
	WasExcused bool `json:"was_excused,omitempty"`
	// HourVaries says that the waits began at different times of day.
	HourVaries bool `json:"hour_varies,omitempty"`
	// WasAttended says that somebody may have ended the first wait, so the habit counts only once it is confirmed.
	WasAttended bool `json:"was_attended,omitempty"`
	// HasHeldBack says that a wait has mentioned nobody because of this habit.
	HasHeldBack bool `json:"has_held_back,omitempty"`

	// Backlog is how many records waited at the end of the last wait. WaitsForBacklog says that waits end at that
	// number, however long it takes to come.
	Backlog         int64 `json:"backlog,omitempty"`
	WaitsForBacklog bool  `json:"waits_for_backlog,omitempty"`
}

// WaitKind is what a wait is measured by.
type WaitKind string

// The kinds of waits.
const (
	// ForRun lasts from the end of one run to the start of the next.
	ForRun WaitKind = "run"
	// ForStart lasts from the first record to the start of a run, in a pause that mostly had no records.
	ForStart WaitKind = "start"
	// AfterFailure is like ForRun, after a run that fell short or ended with an eviction. Only a person's word makes it a habit.
	AfterFailure WaitKind = "failure"
	// ForCommit is one in which the group's consumers stay, and commit nothing.
	ForCommit WaitKind = "commit"
)

// Guess is a group whose waits mention nobody, on less than a person's word or a day of regular runs.
type Guess struct {
	Group string
	// Topic is one that it reads.
	Topic string
	// Habits are what the guess rests on. There are none for a new group that has closed.
	Habits []Habit
	// KeepsUp says that the group works for longer than it waits, so that its waits may well be outages.
	KeepsUp bool
}
