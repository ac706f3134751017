package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// shortestJobPause tells a schedule from a supervisor that restarts a process.
const shortestJobPause = 30 * time.Second

// Run is a time in which the group had members.
type Run struct {
	// From is zero when the run began before anything that was read.
	From, To time.Time
	// PauseBefore is how long the group had been empty.
	PauseBefore time.Duration

	// pauseIsCut says that this pause began before the first snapshot.
	pauseIsCut bool
	// runBefore is how long the run before that pause was seen to last, across restarts.
	runBefore time.Duration
}

// FindJobPause returns the usual pause between a job's runs, 0 for a group that is no job. A job's pause is longer than
// the runs before and after it: else a service's outage would become its schedule.
func FindJobPause(runs []Run) time.Duration {
	var pauses []time.Duration

	for i, run := range runs {
		length := run.To.Sub(run.From)

		// A run whose beginning wasn't seen may have been longer, so a pause that is barely longer proves nothing.
		previousLength := run.runBefore
		if i > 0 && runs[i-1].From.IsZero() {
			previousLength += previousLength / 2
		}

		switch {
		case run.PauseBefore < max(shortestJobPause, length, previousLength):
			pauses = nil // only the pauses since the last one that is no job's count
		case !run.pauseIsCut || len(runs) == 1:
			pauses = append(pauses, run.PauseBefore)
		}
	}

	return median(pauses)
}

// Role is what a group is for, as far as its runs show. The zero value is a service, or a job that hasn't paused yet.
type Role struct {
	// Pause is the usual time between a job's runs.
	Pause time.Duration
	// IsScheduled says that the watcher has learned that over many runs, or somebody has said so. Else a few runs show it.
	IsScheduled bool
}

// IsJob says that the group pauses between runs for longer than it runs.
func (r Role) IsJob() bool { return r.Pause > 0 }

// FindRole tells a job from a service. unread has the last stay of an empty group, if that was looked up.
func (t *Timeline) FindRole(unread diagnose.UnreadGroup) Role {
	schedule := t.group.Schedule
	if schedule.RunPauseSeconds > 0 {
		return Role{Pause: fromSeconds(schedule.RunPauseSeconds), IsScheduled: true}
	}
	if schedule.PlannedPause || schedule.IsNoJob {
		return Role{}
	}

	// An earlier release's evidence tells of an outage only by how long the group had run before it.
	runs := t.CompleteRuns(unread)
	if len(runs) > 0 && runs[len(runs)-1].PauseBefore < fromSeconds(schedule.EarlierRunSeconds) {
		return Role{}
	}

	return Role{Pause: FindJobPause(runs)}
}

// AfterFreshStart returns a moment, or the start of the present run if that is the first run since then. Consumers that
// are back get one fresh start.
func (m Members) AfterFreshStart(since time.Time) time.Time {
	isStartKnown := len(m.Runs) > 0 || m.Resumed || m.isInFirstRun
	if !isStartKnown || m.HasRestartedSince(since) {
		return since
	}
	return Later(since, m.Started)
}

// HasRestartedSince reports whether a run has begun after a moment, and is over again.
func (m Members) HasRestartedSince(at time.Time) bool {
	return slices.ContainsFunc(m.Runs, func(run Run) bool { return run.From.After(at) })
}

// CompleteRuns returns the runs of an empty group. It adds what the search for the group's last stay has found, which
// may have reached further back than the history.
func (m Members) CompleteRuns(unread diagnose.UnreadGroup) []Run {
	if unread.Left.IsZero() {
		return m.Runs
	}

	lastStay := Run{From: unread.Joined, To: unread.Left, PauseBefore: fromSeconds(unread.EmptyBeforeSeconds)}
	if len(m.Runs) == 0 {
		return []Run{lastStay}
	}

	runs := slices.Clone(m.Runs)
	if len(runs) == 1 && lastStay.PauseBefore > runs[0].PauseBefore {
		runs[0].From = lastStay.From
		runs[0].PauseBefore = lastStay.PauseBefore
	}

	return runs
}

// FindUnread returns what the evidence has on the last stay of an empty group, zero if nothing.
func FindUnread(evidence *diagnose.Evidence, group string) diagnose.UnreadGroup {
	for _, unread := range evidence.Basics.Unread {
		if unread.Group == group {
			return unread
		}
	}
	return diagnose.UnreadGroup{}
}
