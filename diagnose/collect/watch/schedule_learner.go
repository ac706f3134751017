package watch

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Until a group has been seen to work, it may be a nightly job, or a sink that commits every 20 minutes. From then on it
// may let records wait only as it has before. schedule_runs.go follows the waits without members, and
// schedule_commits.go those with members. schedule_habits.go remembers both.

const (
	day     = 24 * time.Hour
	weekend = 2 * day

	// provingTime is how long a group must keep up to be known. One that stays for provingStay is no short run.
	provingTime = 3 * time.Minute
	provingStay = 30 * time.Minute
)

// scheduleLearner learns one group's schedule from samples of its lag.
type scheduleLearner struct {
	ledger.Schedule
	// changed says that the schedule has to be stored.
	changed bool
	// isNamedJob says that an override called the group a job at the last sample.
	isNamedJob bool
	// answers are what people have said of its waits, oldest first.
	answers []ledger.Override
	// outageAt is when a diagnosis last found an outage that was nothing but a wait.
	outageAt time.Time
	// waitedUntil is as in [diagnose.Schedule]. lastWaitEnded is also of waits that weren't expected.
	waitedUntil, lastWaitEnded time.Time
	last                       scheduleSample

	runs    runTracker
	commits commitTracker
}

type scheduleSample struct {
	at time.Time
	// committed and end are sums of offsets. markers is the lag that transaction markers may leave: one a partition.
	committed, end, markers int64
	// lastRead is the last sign of a reader, or else the time of the oldest record that waits.
	lastRead time.Time
	// neverJoins says that the group's readers commit without ever being members, as Flink's do.
	hasMembers, neverJoins bool
	// rebalanced says that the members have changed since the sample before.
	rebalanced bool
	// planned says that planned work has named the group during its wait.
	planned bool
}

// due is the sum of offsets at which the group has read every record.
func (s scheduleSample) due() int64 { return s.end - s.markers }

func (s scheduleSample) lag() int64 { return max(0, s.due()-s.committed) }

func (l *scheduleLearner) add(sample scheduleSample, interval time.Duration) {
	before := l.Schedule
	l.WatchedSince = cmp.Or(l.WatchedSince, sample.at)
	l.changeHabits(func(habit *ledger.Habit) { habit.Last = cmp.Or(habit.Last, sample.at) }) // earlier releases lacked it

	if sample.at.Sub(l.last.at) > gapFactor*interval {
		l.resumeCommits(sample)
		l.resumeRuns(sample)
	} else {
		l.followCommits(sample)
		l.followRuns(sample)
	}

	// A job that was found waiting or empty, and has now read everything, shows nothing by keeping up for a moment.
	if l.commits.keptUp >= provingTime && len(l.Habits) == 0 && !l.mayBeInFirstJobRun(sample) {
		l.Known = true
	}

	// From noon on Saturday to noon on Sunday in UTC, it is the weekend in every time zone.
	hasRead := !l.last.at.IsZero() && sample.committed > l.last.committed
	l.WorksWeekends = l.WorksWeekends || (hasRead && sample.at.UTC().Add(-day/2).Weekday() == time.Saturday)

	// The store forgets schedules that were not written for long, so each is written daily.
	isNewDay := sample.at.YearDay() != l.last.at.YearDay() && !l.last.at.IsZero()
	if !reflect.DeepEqual(l.Schedule, before) || isNewDay {
		l.changed = true
	}

	l.last = sample
	l.noteHeldBack()
}

// findWait returns the wait that is under way, or the one that would begin now, with what is expected of it.
func (l *scheduleLearner) findWait() (wait, expectation) {
	if l.last.hasMembers || l.last.neverJoins {
		present := l.describeCommitWait()
		return present, l.expect(present)
	}

	pause := l.describePause()
	start, byRun := l.describeWaitForStart(pause), l.expect(pause)
	if byStart := l.expect(start); byStart.due.After(byRun.due) && !l.runs.waitingSince.IsZero() && pause.kind == ledger.ForRun {
		return start, byStart
	}
	return pause, byRun
}

// noteHeldBack notes that the wait under way mentions nobody, and marks the habit to which it owes that.
func (l *scheduleLearner) noteHeldBack() {
	if l.last.lag() == 0 {
		return
	}

	present, expected := l.findWait()
	length := l.last.at.Sub(present.from)
	isHeld := length >= timeline.MinStallTimeout && expected.due.After(l.last.at)

	// A job or sink with short waits must still be able to fall behind.
	if (isHeld && expected.basis != diagnose.WaitUsual) || (length >= longRun && (isHeld || present.isExcused)) {
		l.waitedUntil = l.last.at
	}

	if isHeld && !expected.isConfirmed {
		held := l.Habits[expected.habit]
		l.changeHabits(func(habit *ledger.Habit) { habit.HasHeldBack = habit.HasHeldBack || *habit == held })
	}
}

// isSure reports whether an expectation rests on a person's word, or on a day of regular runs.
func (l *scheduleLearner) isSure(present wait, expected expectation) bool {
	restsOnWeekend := l.last.at.After(present.from.Add(expected.length + measureSlack(expected.length)))
	if restsOnWeekend || expected.length == 0 {
		return false
	}
	return expected.isConfirmed || (l.Habits[expected.habit].Times > 1 && l.hasRunForADay(l.Habits[expected.habit]))
}

// hasRunForADay reports whether a habit is that of a job or a sink whose waits have repeated for a day.
func (l *scheduleLearner) hasRunForADay(habit ledger.Habit) bool {
	isDayOld := func(other ledger.Habit) bool {
		return other.OutlastsWork && other.Times > 1 && l.last.at.Sub(other.From) >= day
	}
	return habit.OutlastsWork && slices.ContainsFunc(l.Habits, isDayOld)
}

// evidence is the schedule as a diagnosis gets it. It may be called on nil.
func (l *scheduleLearner) evidence() diagnose.Schedule {
	if l == nil {
		return diagnose.Schedule{}
	}

	schedule := diagnose.Schedule{
		WaitedUntil:      l.waitedUntil,
		DelaySeconds:     int(l.Delay.Seconds()),
		CommitsRegularly: l.Known && l.Checkpoints >= timeline.RegularCommits,

		MayBeJob:        l.mayBeJob() && !l.Failed && !l.endedWithEviction(),
		MayCommitRarely: !l.Known && !l.commits.areFrequent,

		StartsOnDemand: l.StartsOnDemand,
		PlannedPause:   l.Planned,
		IsNoJob:        l.IsNoJob || (l.endedWithEviction() && !l.sawOnlyEndOfRun()),
		Replaced:       l.Replaced,
		Brief:          l.Brief,
	}

	if !l.Known {
		schedule.UnprovenSince = l.WatchedSince
		schedule.IdleSince = l.IdleSince
	}

	if len(l.Habits) > 0 || len(l.answers) > 0 {
		l.addExpectations(&schedule)
	}

	return schedule
}

// addExpectations gives a schedule the usual waits of a sink or a job, and what is expected of the wait under way.
func (l *scheduleLearner) addExpectations(schedule *diagnose.Schedule) {
	// A user's alert goes by the waits that have repeated. For a group that keeps up, only its nights are such waits.
	split := func(expected expectation) (seconds, once int) {
		seconds = int(expected.length.Seconds())
		if seconds == 0 || expected.isConfirmed {
			return seconds, 0
		}
		if habit := l.Habits[expected.habit]; habit.Times > 1 && (habit.OutlastsWork || habit.Length >= night) {
			return seconds, 0
		}
		return seconds, seconds
	}

	schedule.CommitPauseSeconds, schedule.CommitPauseOnceSeconds = split(l.expectUsual(l.describeCommitWait()))

	present, expected := l.findWait()
	pause := expected
	if present.hasReaders() {
		pause = l.expectUsual(l.describePause())
	}

	schedule.RunPauseSeconds, schedule.RunPauseOnceSeconds = split(pause)
	schedule.IsNoJob = schedule.IsNoJob || (pause.length == 0 && l.hasPaused())

	if expected.length > 0 {
		schedule.Expected = diagnose.ExpectedWait{
			Basis: expected.basis, Seconds: int(expected.length.Seconds()), From: present.from, Due: expected.due,
			HasReaders: present.hasReaders(), IsSure: l.isSure(present, expected),
		}
	}
}

// hasEnded reports whether the group is empty on purpose: it was brief, or was replaced. It may be called on nil.
func (l *scheduleLearner) hasEnded() bool { return l != nil && (l.Brief || l.Replaced) }

func (l *scheduleLearner) setEnd(brief, replaced bool) {
	if brief != l.Brief || replaced != l.Replaced {
		l.changed = true
	}

	if l.Replaced && !replaced {
		l.ReturnedAt, l.HasPredecessor = l.last.at, false
	}

	l.Brief = brief
	l.Replaced = replaced
}
