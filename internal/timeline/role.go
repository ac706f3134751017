package timeline

import "time"

// shortestJobPause tells a schedule from a supervisor that restarts a process.
const shortestJobPause = 30 * time.Second

// Run is a time with members. From is zero when it began before anything that was read.
type Run struct {
	From, To    time.Time
	PauseBefore time.Duration
	// runBefore is how long the run before that pause is taken to have lasted.
	runBefore time.Duration
}

// FindJobPause is the usual pause between a job's runs, 0 for a group that is no job. A job
// pauses for longer than it runs, before and after: else a service's outage would be its habit.
func FindJobPause(runs []Run) time.Duration {
	var pauses []time.Duration
	for _, r := range runs {
		if r.PauseBefore >= max(shortestJobPause, r.To.Sub(r.From), r.runBefore) {
			pauses = append(pauses, r.PauseBefore)
		} else {
			pauses = nil
		}
	}
	return median(pauses)
}

// JobPause is the usual pause between its runs, 0 for a group that is no job.
func (m Members) JobPause() time.Duration { return FindJobPause(m.Runs) }

// IsJob says that a group pauses between runs for longer than it runs.
func (m Members) IsJob() bool { return m.JobPause() > 0 }
