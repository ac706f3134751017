package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// shortestJobPause tells a schedule from a supervisor that restarts a process.
const shortestJobPause = 30 * time.Second

// Run is a time with members. From is zero when it began before anything that was read.
type Run struct {
	From, To    time.Time
	PauseBefore time.Duration
	// pauseIsCut says that this pause began before the first snapshot.
	pauseIsCut bool
	// runBefore is how long the run before that pause was seen to last, across restarts.
	runBefore time.Duration
}

// FindJobPause is the usual pause between a job's runs, 0 for a group that is no job. A job
// pauses for longer than it runs, before and after: else a service's outage would be its habit.
func FindJobPause(runs []Run) time.Duration {
	var pauses []time.Duration
	for i, r := range runs {
		lasted := r.To.Sub(r.From)
		before := r.runBefore
		if i > 0 && runs[i-1].From.IsZero() {
			before += before / 2 // it began earlier, so a pause that is barely longer proves nothing
		}

		switch {
		case r.PauseBefore < max(shortestJobPause, lasted, before):
			pauses = nil
		case !r.pauseIsCut || len(runs) == 1:
			pauses = append(pauses, r.PauseBefore)
		}
	}

	return median(pauses)
}

// Role is what a group is for, as far as its runs show. The zero value is a service, or a job that hasn't paused yet.
type Role struct {
	// Pause is the usual time between a job's runs.
	Pause time.Duration
	// IsHabit says that the watcher has learned that over many runs, or somebody has said so. Else a few runs show it.
	IsHabit bool
}

// IsJob says that the group pauses between runs for longer than it runs.
func (r Role) IsJob() bool { return r.Pause > 0 }

// FindRole tells a job from a service. u is the last stay of an empty group, if that was looked up.
func (t *Timeline) FindRole(u diagnose.UnreadGroup) Role {
	if learned := t.group.Habit.RunPauseSeconds; learned > 0 {
		return Role{Pause: time.Duration(learned) * time.Second, IsHabit: true}
	}
	if t.group.Habit.PlannedPause {
		return Role{}
	}

	runs := t.CompleteRuns(u)

	// The records may no longer reach the hours for which a service ran before its outage.
	if n := len(runs); n > 0 && runs[n-1].PauseBefore < time.Duration(t.group.Habit.EarlierRunSeconds)*time.Second {
		return Role{}
	}

	return Role{Pause: FindJobPause(runs)}
}

// AfterFreshStart returns a moment, or the start of the present run if it is the first since then. Consumers that are back
// get one fresh start.
func (t Members) AfterFreshStart(since time.Time) time.Time {
	if t.HasRestartedSince(since) || (len(t.Runs) == 0 && !t.Resumed && !t.born) {
		return since
	}
	return latest(since, t.Started)
}

// HasRestartedSince reports whether a run has begun after a moment, and is over again.
func (t Members) HasRestartedSince(at time.Time) bool {
	return slices.ContainsFunc(t.Runs, func(r Run) bool { return r.From.After(at) })
}

// CompleteRuns returns the runs of an empty group. The search for its last stay may have reached further back than its history.
func (t Members) CompleteRuns(u diagnose.UnreadGroup) []Run {
	if u.Left.IsZero() {
		return t.Runs
	}

	stay := Run{From: u.Joined, To: u.Left, PauseBefore: time.Duration(u.EmptyBeforeSeconds) * time.Second}
	if len(t.Runs) == 0 {
		return []Run{stay}
	}

	runs := slices.Clone(t.Runs)
	if last := &runs[len(runs)-1]; len(runs) == 1 && stay.PauseBefore > last.PauseBefore {
		last.From = stay.From
		last.PauseBefore = stay.PauseBefore
	}

	return runs
}

// FindUnread returns what the evidence has on the last stay of an empty group, zero if nothing.
func FindUnread(e *diagnose.Evidence, group string) diagnose.UnreadGroup {
	if i := slices.IndexFunc(e.Basics.Unread, func(u diagnose.UnreadGroup) bool { return u.Group == group }); i >= 0 {
		return e.Basics.Unread[i]
	}
	return diagnose.UnreadGroup{}
}
