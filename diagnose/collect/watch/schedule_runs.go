package watch

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A run is a time in which a group has members or commits. The pause before it teaches once the run has read
// everything that had arrived.

const (
	// longRun is the length from which a run is a day's work or a service's, and no batch.
	longRun = time.Hour
	// night is a pause to which nobody would have left an outage.
	night = 8 * time.Hour
	// usualHourLeeway is how far from its usual hour a group that works by day may stop for the night.
	usualHourLeeway = 2 * time.Hour
	// serviceKept is how long a group stays a service after it has last run for a day.
	serviceKept = 7 * day
)

// runTracker is what a restart of the bot may forget of a group's runs.
type runTracker struct {
	isRunning bool
	// waitingSince is since when records have waited in the pause under way.
	waitingSince time.Time
	// isAfterFirstRun says that the pause under way follows the first run of a new group.
	isAfterFirstRun bool

	// goal is the sum of offsets that the run under way has to reach. pause is what it then teaches, if anything.
	goal  int64
	pause endedPause
}

// endedPause is a time without members in which records waited.
type endedPause struct {
	from, to time.Time
	// backlog is how many records waited at its end.
	backlog int64
	// isWhole says that the run before it was seen. Else only its oldest record dates it.
	isWhole bool
	// followsLongerRun says that it is shorter than the run before it, as a job's pause isn't.
	followsLongerRun bool
	// isExcused says that it was no outage whatever its length, because the group may have been a job.
	isExcused bool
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

	pause := endedPause{
		from:             l.IdleSince,
		to:               sample.at,
		backlog:          l.last.lag(),
		isWhole:          !l.RunningSince.IsZero(),
		followsLongerRun: length > 0 && length < l.LastRun,
		isExcused:        l.mayBeJob() || l.runs.isAfterFirstRun,
	}

	// KEDA starts a pod as soon as a record comes. The hours before that were the topic's pause, and not the group's.
	haveRecordsWaited := !l.runs.waitingSince.IsZero() && l.runs.waitingSince.Before(l.last.at)
	startsOnDemand := !haveRecordsWaited && length >= timeline.OutageWait && sample.due() > l.Committed

	isUnscheduled := l.endedWithEviction() || l.isService() || l.Failed || sample.planned
	teaches := haveRecordsWaited && length >= timeline.MinStallTimeout && !isUnscheduled

	// A job that exits without a LeaveGroup seems to be evicted too, so its pauses must still be able to show it.
	mayHaveExited := l.LastRun < offsetstopic.DefaultWindow && length < night
	wasOutage := l.isService() || pause.followsLongerRun || (l.endedWithEviction() && !mayHaveExited)

	l.StartsOnDemand = startsOnDemand || (l.StartsOnDemand && l.Empty.Longest == 0)
	l.IsNoJob = wasOutage || (l.IsNoJob && l.Empty.Longest == 0 && !startsOnDemand)
	l.Planned = sample.planned
	l.IdleSince = time.Time{}

	wasOnlyRestart := length == 0 || length < min(timeline.OutageWait, l.LastRun)
	if l.RunningSince.IsZero() || !wasOnlyRestart {
		l.RunningSince = sample.at
	}

	l.runs = runTracker{isRunning: true, goal: l.last.due()}
	if teaches {
		l.runs.pause = pause
	}
}

func (l *scheduleLearner) continueRun(sample scheduleSample) {
	if sample.committed >= l.runs.goal {
		l.Failed = false

		if pause := l.runs.pause; !pause.from.IsZero() {
			l.learnPause(pause)
			l.runs.pause = endedPause{}
		}
	}

	// A group that has run for twice as long as it used to pause no longer pauses.
	lasted := sample.at.Sub(l.RunningSince)
	if lasted >= max(2*l.Empty.Longest, l.Empty.Outage) {
		l.Empty = ledger.Wait{}
	}
	if lasted >= min(2*l.Night.Longest, day) {
		l.forgetNights()
	}

	// A job closes once it has caught up. If the group stays, then its only pause was an outage after all, such as that
	// of a service which was down when the bot started.
	hasOnlyLongPause := l.Empty.Repeated == 0 && l.Empty.Longest > lasted
	if hasOnlyLongPause && l.commits.keptUp >= provingStay {
		l.Empty = ledger.Wait{Outage: l.Empty.Longest, OutageAt: l.RunningSince}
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

func (l *scheduleLearner) learnPause(pause endedPause) {
	length := pause.to.Sub(pause.from).Round(time.Minute)
	l.Known = l.Known || pause.isWhole

	// Under a lag threshold, KEDA lets a pause grow at night while its backlog stays the same.
	hasSameBacklog := max(pause.backlog-l.Backlog, l.Backlog-pause.backlog) <= l.Backlog/10
	hasGrown := length > l.Empty.Longest*6/5+time.Minute && isUsual(l.Empty, length)

	l.WaitsForBacklog = hasSameBacklog && (l.WaitsForBacklog || hasGrown)
	l.Backlog = pause.backlog

	switch {
	case length >= night:
		l.learnNight(pause, length)
	case pause.isExcused, l.WaitsForBacklog, isUsual(l.Empty, length):
		learnWait(&l.Empty, length, pause.to)
	case !pause.followsLongerRun:
		noteOutage(&l.Empty, length, pause.to)
	}

	// A nightly job may have become an hourly one.
	skipsNights := !l.NightFrom.IsZero() && pause.to.Sub(l.NightFrom) > l.Night.Longest+weekend+day
	if length < night && skipsNights {
		l.forgetNights()
	}
}

func (l *scheduleLearner) learnNight(pause endedPause, length time.Duration) {
	spansWeekend := length >= weekend+night && length < weekend+day*3/2 && !l.WorksWeekends
	if spansWeekend && mayRestForWeekend(pause.from.Add(length-weekend)) {
		length -= weekend
	}

	if l.isOutOfHours(pause.from) {
		l.forgetNights()
	}

	// A first night that came as an outage must not excuse its own relapse.
	isFirst := l.Night.Longest == 0
	l.WorksByDay = l.WorksByDay || l.LastRun >= longRun || (isFirst && !pause.isExcused)

	if isFirst || pause.isExcused || isUsual(l.Night, length) {
		learnWait(&l.Night, length, pause.to)
	} else {
		noteOutage(&l.Night, length, pause.to)
	}

	l.NightFrom = pause.from

	// From noon on Saturday to noon on Sunday in UTC, it is the weekend in every time zone.
	l.WorksWeekends = l.WorksWeekends || pause.to.UTC().Add(-day/2).Weekday() == time.Saturday
}

func (l *scheduleLearner) forgetNights() {
	l.Night = ledger.Wait{}
	l.NightFrom = time.Time{}
	l.WorksByDay = false
	l.WorksWeekends = false
}

// expectPause returns how long the group may pause after its last run, and how much of that it was seen to repeat.
func (l *scheduleLearner) expectPause() (longest, repeated time.Duration) {
	switch {
	case l.Failed, l.endedWithEviction():
		return 0, 0
	case l.Night.Longest == 0, l.stopsOutOfHours():
		return max(l.Empty.Longest, l.estimateWaitForBacklog()), l.Empty.Repeated
	}

	longest = l.Night.Longest
	repeated = max(l.Night.Repeated, l.Empty.Repeated)

	isDaily := longest < weekend
	if isDaily && !l.WorksWeekends && mayRestForWeekend(l.findEndOfRun().Add(longest)) {
		longest += weekend
	}

	return longest, repeated
}

// estimateWaitForBacklog returns how long the pause under way takes to gather the backlog that the group waits for. It
// is 0 for any other group, and never more than the pause has lasted.
func (l *scheduleLearner) estimateWaitForBacklog() time.Duration {
	if !l.WaitsForBacklog || l.Empty.Longest == 0 || l.IdleSince.IsZero() {
		return 0
	}

	share := min(1, float64(l.Backlog)/float64(max(1, l.last.lag())))

	return time.Duration(share * float64(l.last.at.Sub(l.IdleSince))).Round(time.Minute)
}

// mayRestForWeekend reports whether a run that is due at a moment may fall on a weekend. In UTC, Saturday's run in
// Sydney is due on Friday afternoon, and Saturday's run in Los Angeles on Sunday.
func mayRestForWeekend(due time.Time) bool {
	due = due.UTC()
	isFridayAfternoon := due.Weekday() == time.Friday && due.Hour() >= 12

	return isFridayAfternoon || due.Weekday() == time.Saturday || due.Weekday() == time.Sunday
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

func (l *scheduleLearner) stopsOutOfHours() bool { return l.isOutOfHours(l.findEndOfRun()) }

// isOutOfHours reports whether a stop is too far from the hour at which the group stopped for its last night. Staging
// that is off from 20:30 has an outage if it stops at noon. A job that only runs once a day may do so at any hour.
func (l *scheduleLearner) isOutOfHours(stop time.Time) bool {
	worksByDay := l.WorksByDay || l.Empty.Longest > 0 || l.measureRun() >= longRun
	if l.NightFrom.IsZero() || !worksByDay {
		return false
	}

	offset := stop.Sub(l.NightFrom) % day

	return min(offset, day-offset) > usualHourLeeway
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

func (l *scheduleLearner) isService() bool {
	return l.measureRun() >= day || l.last.at.Sub(l.ServedUntil) < serviceKept
}

// endedWithEviction reports whether a member was evicted as the last run ended. Samples date that end up to two
// minutes late.
func (l *scheduleLearner) endedWithEviction() bool {
	return !l.EvictedAt.IsZero() && l.findEndOfRun().Sub(l.EvictedAt) < timeline.MinStallTimeout
}
