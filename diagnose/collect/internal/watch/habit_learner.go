package watch

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// gapFactor times the interval without any answer is a gap in the watch.
const gapFactor = 3

// How many like pauses in a row make a habit.
const runRepeats, commitRepeats = 2, 3

// habitLearner learns one group's habit from samples of its lag. A pause counts only once
// the group has read everything that arrived during it.
type habitLearner struct {
	ledger.Habit
	// changed says that the habit has to be stored.
	changed bool
	last    habitSample
	// The run under way: when it began, the pause before it (0 = unknown), and the sum of
	// offsets that it has to reach.
	runSince    time.Time
	pauseBefore time.Duration
	goal        int64
	// startUnseen says that it was under way when the samples began.
	startUnseen bool
	// lastRun and earlierRun are how long the last two that have ended were seen to last.
	lastRun, earlierRun time.Duration
	// waitingSince is since when the same members have had lag and no commit.
	waitingSince time.Time
	quickCommits int
}

type habitSample struct {
	at time.Time
	// due is the sum of end offsets, less a transaction marker for each partition.
	committed, due int64
	// hadMembers and rebalanced are about the time since the sample before.
	hadMembers, rebalanced bool
	// planned says that a plan has named the group since its last run.
	planned bool
}

func (l *habitLearner) add(s habitSample, interval time.Duration) {
	was := l.Habit
	if s.at.Sub(l.last.at) > gapFactor*interval { // only a pause in which nothing moved outlasts a gap
		l.runSince = time.Time{}
		l.waitingSince = time.Time{}
		if s.hadMembers || s.committed != l.Committed {
			l.IdleSince = time.Time{}
			l.Failed = false
		}
	} else {
		l.learnRuns(s)
		l.learnCommits(s)
	}

	// The store forgets habits that were not written for long.
	newDay := !l.last.at.IsZero() && s.at.YearDay() != l.last.at.YearDay() && (l.Runs.Usual+l.Commits.Usual > 0 || l.hasEnded())
	l.last = s
	l.changed = l.changed || was != l.Habit || newDay
}

func (l *habitLearner) learnRuns(s habitSample) {
	switch active := s.hadMembers || s.committed != l.last.committed; {
	case active && l.runSince.IsZero():
		l.runSince = s.at
		l.goal = l.last.due
		l.pauseBefore = 0
		l.startUnseen = l.last.hadMembers
		l.Weekdays |= 1 << s.at.Weekday()

		if l.Planned = s.planned; !l.IdleSince.IsZero() {
			l.pauseBefore = s.at.Sub(l.IdleSince)
			l.IdleSince = time.Time{}
		}

		if l.Served && l.pauseBefore >= nightly { // an outage, which would count at once
			l.pauseBefore = 0
		}
	case active:
		if s.at.Sub(l.runSince) > max(l.pauseBefore, l.Runs.Usual) { // a job pauses for longer than it runs
			l.Runs = ledger.Rhythm{}
			l.pauseBefore = 0
		}
	case !l.runSince.IsZero():
		l.noteRun(s.at.Sub(l.runSince))
		l.Served = l.startUnseen || s.at.Sub(l.runSince) >= nightly
		l.runSince = time.Time{}
		l.IdleSince = l.last.at
		l.Committed = s.committed
		l.Failed = s.committed < l.goal

		if l.Failed {
			l.Runs.Repeats = 0
		} else if l.pauseBefore > 0 && !l.Planned && !l.spansWeekend(l.pauseBefore) {
			l.Runs.Observe(l.pauseBefore, s.at.Sub(l.last.at), runRepeats)
		}
	}
}

func (l *habitLearner) noteRun(lasted time.Duration) {
	switch {
	case l.startUnseen: // it began earlier, so a pause that is barely longer proves nothing
		l.earlierRun = 0
		l.lastRun = lasted * 3 / 2
	case l.pauseBefore > 0 && l.pauseBefore < min(timeline.MinPatience, l.lastRun): // a restart only interrupts a service
		l.lastRun += l.pauseBefore + lasted
	default:
		l.earlierRun = l.lastRun
		l.lastRun = lasted
	}
}

func (l *habitLearner) learnCommits(s habitSample) {
	moved := s.committed != l.last.committed
	pause := s.at.Sub(l.waitingSince)
	switch {
	case !moved:
	case l.waitingSince.IsZero() || pause < timeline.MinPatience:
		l.Commits.Repeats = 0
		if l.quickCommits++; l.quickCommits >= commitRepeats {
			l.Commits = ledger.Rhythm{}
		}
	case s.rebalanced || s.committed < l.last.due:
		l.Commits.Repeats = 0
	default:
		l.quickCommits = 0
		l.Commits.Observe(pause, s.at.Sub(l.last.at), commitRepeats)
	}

	if moved || s.rebalanced {
		l.waitingSince = time.Time{}
	}
	if l.waitingSince.IsZero() && s.committed < s.due && !s.rebalanced {
		l.waitingSince = s.at
	}
}

func (l *habitLearner) evidence() diagnose.Habit {
	if l == nil {
		return diagnose.Habit{}
	}

	h := diagnose.Habit{CommitPauseSeconds: int(l.Commits.Usual.Seconds())}
	if l.runSince.IsZero() {
		h.EarlierRunSeconds = int(l.earlierRun.Seconds())
	}

	h.PlannedPause = l.Planned
	if h.Replaced, h.Brief = l.Replaced, l.Brief; !l.Failed {
		h.RunPauseSeconds = int(l.expectedPause().Seconds())
	}

	return h
}

const (
	// nightly is the shortest pause of a job that may rest at weekends.
	nightly = 12 * time.Hour
	weekend = 48 * time.Hour
)

// expectedPause is the pause before a job's next run. A single pause of a night or more
// counts, if it lay between two shorter runs.
func (l *habitLearner) expectedPause() time.Duration {
	pause := l.Runs.Usual
	if pause == 0 && l.Runs.Last >= nightly {
		pause = l.Runs.Last
	}

	// Friday's run may fall on Thursday or Saturday in UTC.
	next := l.IdleSince.Add(pause).Weekday()
	if pause >= nightly && pause < weekend && l.Weekdays&(1<<next) == 0 && (next >= time.Friday || next == time.Sunday) {
		pause += weekend
	}

	return pause
}

// spansWeekend reports whether a pause is the known daily one and a weekend.
func (l *habitLearner) spansWeekend(pause time.Duration) bool {
	return l.Runs.Last >= nightly && (pause-weekend-l.Runs.Last).Abs() < nightly/2
}

func (l *habitLearner) hasEnded() bool { return l != nil && (l.Brief || l.Replaced) }

func (l *habitLearner) setEnd(brief, replaced bool) {
	l.changed = l.changed || brief != l.Brief || replaced != l.Replaced
	l.Brief = brief
	l.Replaced = replaced
}
