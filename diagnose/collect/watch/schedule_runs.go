package watch

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A run is a time in which a group has members or commits. The pause before it teaches once the run has read
// everything that had arrived.

// runTracker is what a restart of the bot may forget of a group's runs.
type runTracker struct {
	isRunning bool
	// waitingSince is since when records have waited in the pause under way.
	waitingSince time.Time
	// isAfterFirstRun says that the pause under way follows the first run of a new group.
	isAfterFirstRun bool

	// goal is the sum of offsets that the run under way has to reach. waits are what it then teaches.
	goal  int64
	waits []wait
	// isPauseWhole says that the run before that pause was seen. Else only its oldest record dates it.
	isPauseWhole bool
}

// resumeRuns forgets what was under way before a gap in the samples. Only a pause in which nothing moved goes on.
func (l *scheduleLearner) resumeRuns(sample scheduleSample) {
	l.runs = runTracker{isRunning: sample.hasMembers}

	if sample.hasMembers && (l.RunningSince.IsZero() || !l.IdleSince.IsZero()) {
		l.RunningSince = sample.at
	}

	if sample.hasMembers || sample.committed != l.Committed {
		l.IdleSince = time.Time{}
		l.Failed = false
	}

	// Nothing shows that the records came later than at the start of the pause.
	if !sample.hasMembers && sample.lag() > 0 {
		l.runs.waitingSince = cmp.Or(l.IdleSince, sample.lastRead)
	}
}

func (l *scheduleLearner) followRuns(sample scheduleSample) {
	isActive := sample.hasMembers || sample.rebalanced || sample.committed != l.last.committed

	switch {
	case isActive && !l.runs.isRunning:
		l.beginRun(sample)
		l.continueRun(sample)
	case isActive:
		l.continueRun(sample)
	case l.runs.isRunning:
		l.endRun(sample)
	default:
		l.continuePause(sample)
	}
}

func (l *scheduleLearner) beginRun(sample scheduleSample) {
	var length time.Duration
	if !l.IdleSince.IsZero() {
		length = sample.at.Sub(l.IdleSince)
	}

	pause := l.describePause()
	pause.length, pause.backlog, pause.wasOutage = length.Round(time.Minute), l.last.lag(), l.outageAt.After(l.IdleSince)

	// KEDA starts a pod as soon as a record comes. The hours before that were the topic's pause, and not the group's.
	haveRecordsWaited := !l.runs.waitingSince.IsZero() && l.runs.waitingSince.Before(l.last.at)
	startsOnDemand := !haveRecordsWaited && length >= timeline.OutageWait && sample.due() > l.Committed

	teaches := haveRecordsWaited && length >= timeline.MinStallTimeout && !sample.planned

	// A job that exits without a LeaveGroup seems to be evicted too, so its pauses must still be able to show it.
	mayHaveExited := l.LastRun < offsetstopic.DefaultWindow && length < night
	wasOutage := l.hasServedLately() || (length > 0 && length < pause.worked) || (l.endedWithEviction() && !mayHaveExited)

	var waits []wait
	if teaches {
		waits = l.listWaitsOfPause(pause)
	}

	isJob := l.expectUsual(pause).length > 0
	l.StartsOnDemand = startsOnDemand || (l.StartsOnDemand && !isJob)
	l.IsNoJob = wasOutage || ((l.IsNoJob || pause.wasOutage) && !isJob && !startsOnDemand)
	l.Planned = sample.planned
	l.IdleSince = time.Time{}

	hasSeenRun := !l.RunningSince.IsZero()
	wasOnlyRestart := length == 0 || length < min(timeline.OutageWait, pause.worked)
	if !hasSeenRun || !wasOnlyRestart {
		l.RunningSince = sample.at
	}

	if hasSeenRun {
		l.LastPause = pause.length
	}
	l.runs = runTracker{isRunning: true, goal: l.last.due(), waits: waits, isPauseWhole: hasSeenRun}
}

// listWaitsOfPause returns what a pause teaches. If it mostly had no records, then they may have started the run, as they
// do for a pool that scales from zero. Its own length counts then only if it is as long as the last one.
func (l *scheduleLearner) listWaitsOfPause(pause wait) (waits []wait) {
	if pause.kind == ledger.AfterFailure {
		return []wait{pause}
	}

	start := l.describeWaitForStart(pause)
	start.length = pause.from.Add(pause.length).Sub(start.from).Round(time.Minute)
	start.isExcused = pause.isExcused || l.expect(pause).covers(pause)

	isMostlyQuiet := 2*start.length < pause.length
	isRegular := (l.LastPause == 0 && !pause.wasOutage) || (pause.length-l.LastPause).Abs() <= pause.length/10+time.Minute

	if isMostlyQuiet && start.length >= timeline.MinStallTimeout {
		waits = append(waits, start)
	}
	if !isMostlyQuiet || isRegular {
		return append(waits, pause)
	}

	// Two such pauses may be alike by chance, so each unlike one counts against them.
	l.changeHabits(func(habit *ledger.Habit) {
		if habit.Kind == ledger.ForRun && habit.OutlastsWork {
			habit.Times = max(0, habit.Times-1)
		}
	})
	l.forgetHabits(func(habit ledger.Habit) bool { return habit.Times == 0 })

	return waits
}

// describeWaitForStart returns the part of a pause in which records have waited.
func (l *scheduleLearner) describeWaitForStart(pause wait) wait {
	start := pause
	start.kind, start.from = ledger.ForStart, timeline.Later(pause.from, l.runs.waitingSince)
	start.worked = max(0, pause.worked-start.from.Sub(pause.from))
	return start
}

// describePause returns the wait without members that is under way, or else one that begins now.
func (l *scheduleLearner) describePause() wait {
	if l.Failed || l.endedWithEviction() {
		return wait{kind: ledger.AfterFailure, from: l.findEndOfRun(), worked: l.measureRun()}
	}
	if l.runs.isAfterFirstRun { // a new job's first run has the whole topic to read, so its length says nothing
		return wait{kind: ledger.ForRun, from: l.findEndOfRun(), isExcused: true}
	}
	return wait{kind: ledger.ForRun, from: l.findEndOfRun(), worked: l.measureRun(), isExcused: l.mayBeJob()}
}

// hasPaused reports whether a group that otherwise keeps up has a habit of having no members.
func (l *scheduleLearner) hasPaused() bool {
	return slices.ContainsFunc(l.Habits, func(habit ledger.Habit) bool { return habit.Kind == ledger.ForRun && !habit.OutlastsWork })
}

func (l *scheduleLearner) continueRun(sample scheduleSample) {
	if sample.committed >= l.runs.goal {
		l.Failed = false

		for _, ended := range l.runs.waits {
			l.learn(ended)
			l.Known = l.Known || (l.runs.isPauseWhole && ended.kind != ledger.AfterFailure)
		}
		l.runs.waits = nil
	}

	// A job closes once it has caught up. If the group stays, then its only pause was an outage after all, such as that
	// of a service which was down when the bot started.
	if l.commits.keptUp >= provingStay {
		l.Known = true
		l.changeHabits(func(habit *ledger.Habit) {
			if habit.Times == 1 && habit.Kind == ledger.ForRun && habit.Length < night {
				habit.WasExcused, habit.HourVaries = false, false
			}
		})
	}
}

func (l *scheduleLearner) endRun(sample scheduleSample) {
	l.LastRun = l.last.at.Sub(l.RunningSince)
	if l.LastRun >= day {
		l.ServedUntil = l.last.at
	}

	l.IdleSince = l.last.at
	l.Committed = sample.committed
	l.Failed = sample.committed < l.runs.goal

	l.runs = runTracker{isAfterFirstRun: l.Brief}
	if sample.lag() > 0 {
		l.runs.waitingSince = l.IdleSince
	}
}

func (l *scheduleLearner) continuePause(sample scheduleSample) {
	if l.IdleSince.IsZero() { // the run ended before the samples began
		l.IdleSince = cmp.Or(sample.lastRead, l.last.at)
		l.Committed = sample.committed
	}

	// On a quiet topic, the lag stays as small as transaction markers may leave it. The log's end still shows each record.
	if l.last.lag() > 0 {
		l.runs.waitingSince = cmp.Or(l.runs.waitingSince, l.last.at)
	} else if sample.end > l.last.end {
		l.runs.waitingSince = cmp.Or(l.runs.waitingSince, sample.at)
	}

	l.runs.isAfterFirstRun = l.runs.isAfterFirstRun || l.Brief
}

// findEndOfRun returns when the last run ended. One that is under way may end at any moment.
func (l *scheduleLearner) findEndOfRun() time.Time { return cmp.Or(l.IdleSince, l.last.at) }

// measureRun returns the length of the run under way, or else of the last one.
func (l *scheduleLearner) measureRun() time.Duration {
	if l.runs.isRunning {
		return l.last.at.Sub(l.RunningSince)
	}
	return l.LastRun
}

// mayBeJob reports whether nothing has shown yet that the group is meant to run for good.
func (l *scheduleLearner) mayBeJob() bool { return !l.Known && l.measureRun() < provingStay }

// mayBeInFirstJobRun reports whether a group that was found without members has got its first ones, which haven't stayed
// for long yet. A group that started as soon as records came has shown that it lets none wait.
func (l *scheduleLearner) mayBeInFirstJobRun(sample scheduleSample) bool {
	isFirstRun := l.LastRun == 0 && l.RunningSince.After(l.WatchedSince)
	return isFirstRun && sample.hasMembers && !l.StartsOnDemand && l.mayBeJob()
}

// sawOnlyEndOfRun reports whether the last run was under way when the watch began, and ended soon. The samples can't tell
// such a job that exits without a LeaveGroup from a service that crashes, but __consumer_offsets may show its earlier runs.
func (l *scheduleLearner) sawOnlyEndOfRun() bool {
	return l.RunningSince.Equal(l.WatchedSince) && l.measureRun() < longRun
}

// hasServedLately reports whether a run of a day is under way, or has ended within the last day.
func (l *scheduleLearner) hasServedLately() bool {
	return l.measureRun() >= day || l.last.at.Sub(l.ServedUntil) < day
}

// endedWithEviction reports whether a member was evicted as the last run ended. Samples date that end up to two
// minutes late.
func (l *scheduleLearner) endedWithEviction() bool {
	return !l.EvictedAt.IsZero() && l.findEndOfRun().Sub(l.EvictedAt) < timeline.MinStallTimeout
}
