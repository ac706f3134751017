package ledger

import "time"

// Schedule is what a watcher has learned of how long a group lets records wait, and what it needs to go on
// learning after a restart.
type Schedule struct {
	Cluster string `json:"cluster"`
	Group   string `json:"group"`
	// WatchedSince is the time of the group's first sample. It is zero in what earlier releases have stored.
	WatchedSince time.Time `json:"watched_since,omitzero"`
	// Known says that the group was seen to keep up, or to end a wait whose beginning was seen too.
	Known bool `json:"known,omitempty"`

	// Uncommitted are the waits in which the group had members. Empty are those without members, up to 8 hours, and
	// Night the longer ones.
	Uncommitted Wait `json:"uncommitted,omitzero"`
	Empty       Wait `json:"empty,omitzero"`
	Night       Wait `json:"night,omitzero"`
	// NightFrom is when the last night's wait began. WorksByDay says that the group is at work between its nights.
	NightFrom  time.Time `json:"night_from,omitzero"`
	WorksByDay bool      `json:"works_by_day,omitempty"`
	// WorksWeekends says that a night's wait has ended on a weekend.
	WorksWeekends bool `json:"works_weekends,omitempty"`
	// Backlog is how many records waited when the last run began. WaitsForBacklog says that runs begin at that number,
	// however long it takes to come.
	Backlog         int64 `json:"backlog,omitempty"`
	WaitsForBacklog bool  `json:"waits_for_backlog,omitempty"`
	// Delay is how long the group holds each record while it goes on committing older ones.
	Delay time.Duration `json:"delay,omitempty"`
	// Checkpoints counts the first ten commits of a reader that never joins its group.
	Checkpoints int `json:"checkpoints,omitempty"`

	// RunningSince is when the last run began, and LastRun how long the last one that has ended lasted. A restart
	// doesn't end a run.
	RunningSince time.Time     `json:"running_since,omitzero"`
	LastRun      time.Duration `json:"last_run,omitempty"`
	// ServedUntil is the end of the last run that lasted a day, as a service's does.
	ServedUntil time.Time `json:"served_until,omitzero"`
	// EvictedAt is when a diagnosis last found a member evicted.
	EvictedAt time.Time `json:"evicted_at,omitzero"`
	// IdleSince is the end of the last run; zero during a run and when unknown.
	IdleSince time.Time `json:"idle_since,omitzero"`
	// Committed is the sum of its offsets then.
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
	// PausedWithOthers is when it last went on by itself, after it had stopped committing together with other groups.
	PausedWithOthers time.Time `json:"paused_with_others,omitzero"`

	// Only earlier releases have written the remaining fields. A watcher converts them as it restores a schedule.

	// Commits are the pauses between commits with lag, Runs those between a job's runs.
	Commits Rhythm `json:"commits,omitzero"`
	Runs    Rhythm `json:"runs,omitzero"`
	// Served says that the last run may have been a service's.
	Served bool `json:"served,omitempty"`
	// Weekdays has a bit for each day of the week, in UTC, on which a run began.
	Weekdays uint8 `json:"weekdays,omitempty"`
	// InSeries says that it has ended like earlier short-lived groups whose generated names have the same stem.
	InSeries bool `json:"in_series,omitempty"`
	// Life was kept only for a group with a generated name.
	Life Life `json:"life,omitzero"`
}

// Wait is what is known of one kind of wait that a group has ended.
type Wait struct {
	// Longest is the longest wait that counts as a habit, and Repeated the longest that was seen at least twice.
	Longest  time.Duration `json:"longest,omitempty"`
	Repeated time.Duration `json:"repeated,omitempty"`
	// Recent is the longest of them since RecentSince. It replaces Longest once the group's habits have changed.
	Recent      time.Duration `json:"recent,omitempty"`
	RecentSince time.Time     `json:"recent_since,omitzero"`
	// Outage is a wait that was too long for a habit, and OutageAt its end. It counts if it comes again.
	Outage   time.Duration `json:"outage,omitempty"`
	OutageAt time.Time     `json:"outage_at,omitzero"`
}

// Life is the span in which a group was seen to have members. Only earlier releases have stored it.
type Life struct {
	From time.Time `json:"from"`
	// To is zero while it has members.
	To time.Time `json:"to,omitzero"`
	// Partial says that the span isn't one whole run: its beginning or its end wasn't seen, or the group came back.
	Partial bool `json:"partial,omitempty"`
}

// Rhythm is a pause that was learned from its repetition. Only earlier releases have stored it; see [Wait].
type Rhythm struct {
	Usual time.Duration `json:"usual,omitempty"`
	// Last is the latest pause. Repeats counts how many in a row were like it.
	Last    time.Duration `json:"last,omitempty"`
	Repeats int           `json:"repeats,omitempty"`
}
