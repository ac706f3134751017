package watch

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
)

// A learned schedule is the usual pause between a job's runs, or between commits.

const (
	// runRepeats is how many similar pauses between runs make a schedule, if they come in a row.
	runRepeats = 2
	// commitRepeats is the same for pauses between commits.
	commitRepeats = 3

	// nightly is the shortest pause of a job that may rest at weekends.
	nightly = 12 * time.Hour
	weekend = 48 * time.Hour
)

// scheduleLearner learns one group's schedule from samples of its lag. A pause counts only once
// the group has read everything that arrived during it, so that an outage isn't learned.
// A sink whose partitions commit at different times shows no such pause, and needs a max_lag.
type scheduleLearner struct {
	ledger.Schedule
	// changed says that the schedule has to be stored.
	changed bool
	last    scheduleSample

	// runSince is when the run under way began, zero between runs.
	runSince time.Time
	// pauseBefore is the pause before that run, 0 if it is unknown.
	pauseBefore time.Duration
	// goal is the sum of offsets that the run has to reach.
	goal int64
	// startUnseen says that the run was already under way when the samples began.
	startUnseen bool
	// lastRun and earlierRun are how long the last two runs that have ended were seen to last.
	lastRun    time.Duration
	earlierRun time.Duration

	// waitingSince is since when the same members have had lag and no commit.
	waitingSince time.Time
	// quickCommits counts the commits in a row that came without a long pause.
	quickCommits int
}

type scheduleSample struct {
	at time.Time
	// committed is the sum of committed offsets.
	committed int64
	// due is the sum of end offsets, less a transaction marker for each partition.
	due int64
	// hadMembers and rebalanced are about the time since the sample before.
	hadMembers bool
	rebalanced bool
	// planned says that planned work has named the group since its last run.
	planned bool
}

func (l *scheduleLearner) add(sample scheduleSample, interval time.Duration) {
	before := l.Schedule

	if sample.at.Sub(l.last.at) > gapFactor*interval {
		l.resumeAfterGap(sample)
	} else {
		l.learnRuns(sample)
		l.learnCommits(sample)
	}

	// The store forgets schedules that were not written for long, so one that is worth keeping is written daily.
	isNewDay := !l.last.at.IsZero() && sample.at.YearDay() != l.last.at.YearDay()
	remembersPause := sample.at.Sub(l.PausedWithOthers) < commonPauseKept
	isWorthKeeping := l.Runs.Usual+l.Commits.Usual > 0 || l.hasEnded() || remembersPause

	if l.Schedule != before || (isNewDay && isWorthKeeping) {
		l.changed = true
	}

	l.last = sample
}

// resumeAfterGap forgets what was under way before a gap in the samples. Only a pause in which nothing moved goes on.
func (l *scheduleLearner) resumeAfterGap(sample scheduleSample) {
	l.runSince = time.Time{}
	l.waitingSince = time.Time{}

	if sample.hadMembers || sample.committed != l.Committed {
		l.IdleSince = time.Time{}
		l.Failed = false
	}
}

// learnRuns learns the pause between a job's runs.
func (l *scheduleLearner) learnRuns(sample scheduleSample) {
	isActive := sample.hadMembers || sample.committed != l.last.committed
	wasRunning := !l.runSince.IsZero()

	switch {
	case isActive && !wasRunning:
		l.beginRun(sample)

	case isActive:
		// A job pauses for longer than it runs, so a group that runs longer is none.
		if sample.at.Sub(l.runSince) > max(l.pauseBefore, l.Runs.Usual) {
			l.Runs = ledger.Rhythm{}
			l.pauseBefore = 0
		}

	case wasRunning:
		l.endRun(sample)
	}
}

func (l *scheduleLearner) beginRun(sample scheduleSample) {
	l.runSince = sample.at
	l.goal = l.last.due
	l.startUnseen = l.last.hadMembers
	l.Weekdays |= 1 << sample.at.Weekday()
	l.Planned = sample.planned

	l.pauseBefore = 0
	if !l.IdleSince.IsZero() {
		l.pauseBefore = sample.at.Sub(l.IdleSince)
		l.IdleSince = time.Time{}
	}

	// A single pause this long would count as a schedule at once. After a service's run it was an outage.
	if l.Served && l.pauseBefore >= nightly {
		l.pauseBefore = 0
	}
}

func (l *scheduleLearner) endRun(sample scheduleSample) {
	lasted := sample.at.Sub(l.runSince)
	l.noteRunLength(lasted)

	l.runSince = time.Time{}
	l.Served = l.startUnseen || lasted >= nightly
	l.IdleSince = l.last.at
	l.Committed = sample.committed
	l.Failed = sample.committed < l.goal

	if l.Failed {
		l.Runs.Repeats = 0
		return
	}

	if l.pauseBefore > 0 && !l.Planned && !l.spansWeekend(l.pauseBefore) {
		precision := sample.at.Sub(l.last.at)
		l.Runs.Observe(l.pauseBefore, precision, runRepeats)
	}
}

func (l *scheduleLearner) noteRunLength(lasted time.Duration) {
	wasOnlyRestart := l.pauseBefore > 0 && l.pauseBefore < min(timeline.MinStallTimeout, l.lastRun)

	switch {
	case l.startUnseen: // the run began earlier, so a pause that is barely longer proves nothing
		l.earlierRun = 0
		l.lastRun = lasted * 3 / 2
	case wasOnlyRestart: // a restart only interrupts a service's run
		l.lastRun += l.pauseBefore + lasted
	default:
		l.earlierRun = l.lastRun
		l.lastRun = lasted
	}
}

// learnCommits learns the pause between the commits of a group that commits rarely.
func (l *scheduleLearner) learnCommits(sample scheduleSample) {
	moved := sample.committed != l.last.committed
	if moved {
		l.noteCommit(sample)
	}

	if moved || sample.rebalanced {
		l.waitingSince = time.Time{}
	}

	hasLag := sample.committed < sample.due
	if l.waitingSince.IsZero() && hasLag && !sample.rebalanced {
		l.waitingSince = sample.at
	}
}

// noteCommit judges the pause that a commit has ended.
func (l *scheduleLearner) noteCommit(sample scheduleSample) {
	pause := sample.at.Sub(l.waitingSince)
	wasQuick := l.waitingSince.IsZero() || pause < timeline.MinStallTimeout
	fellShort := sample.committed < l.last.due

	switch {
	case wasQuick:
		l.Commits.Repeats = 0
		l.quickCommits++

		if l.quickCommits >= commitRepeats {
			l.Commits = ledger.Rhythm{}
		}

	case sample.rebalanced || fellShort:
		l.Commits.Repeats = 0

	default:
		l.quickCommits = 0

		precision := sample.at.Sub(l.last.at)
		l.Commits.Observe(pause, precision, commitRepeats)
	}
}

// evidence is the schedule as a diagnosis gets it. It may be called on nil.
func (l *scheduleLearner) evidence() diagnose.Schedule {
	if l == nil {
		return diagnose.Schedule{}
	}

	schedule := diagnose.Schedule{
		CommitPauseSeconds: int(l.Commits.Usual.Seconds()),
		PlannedPause:       l.Planned,
		Replaced:           l.Replaced,
		Brief:              l.Brief,
		InSeries:           l.InSeries,
	}

	if l.runSince.IsZero() {
		schedule.EarlierRunSeconds = int(l.earlierRun.Seconds())
	}

	if !l.Failed {
		schedule.RunPauseSeconds = int(l.expectedPause().Seconds())
	}

	return schedule
}

// expectedPause is the pause before a job's next run. A single pause of a night or more
// counts, if it lay between two shorter runs.
func (l *scheduleLearner) expectedPause() time.Duration {
	pause := l.Runs.Usual
	if pause == 0 && l.Runs.Last >= nightly {
		pause = l.Runs.Last
	}

	isDaily := pause >= nightly && pause < weekend
	nextDay := l.IdleSince.Add(pause).Weekday()
	hasRunOnThatDay := l.Weekdays&(1<<nextDay) != 0

	// Friday's run may fall on Thursday or Saturday in UTC.
	mayBeWeekend := nextDay >= time.Friday || nextDay == time.Sunday

	if isDaily && mayBeWeekend && !hasRunOnThatDay {
		pause += weekend
	}

	return pause
}

// spansWeekend reports whether a pause is the known daily one and a weekend.
func (l *scheduleLearner) spansWeekend(pause time.Duration) bool {
	return l.Runs.Last >= nightly && (pause-weekend-l.Runs.Last).Abs() < nightly/2
}

// hasEnded reports whether the group is empty on purpose: it was brief, one of a series, or was replaced. It may be
// called on nil.
func (l *scheduleLearner) hasEnded() bool { return l != nil && (l.Brief || l.InSeries || l.Replaced) }

func (l *scheduleLearner) setEnd(brief, replaced bool) {
	if brief != l.Brief || replaced != l.Replaced {
		l.changed = true
	}

	l.Brief = brief
	l.Replaced = replaced
}
