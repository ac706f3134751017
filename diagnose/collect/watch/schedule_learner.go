package watch

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A group may let records wait for as long as it has been seen to. Until it has been seen to work, it may be a nightly
// job, or a sink that commits every 20 minutes. schedule_runs.go follows the waits without members, and
// schedule_commits.go those with members.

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
	last       scheduleSample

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
	// planned says that planned work has named the group since its last run.
	planned bool
}

// due is the sum of offsets at which the group has read every record.
func (s scheduleSample) due() int64 { return s.end - s.markers }

func (s scheduleSample) lag() int64 { return max(0, s.due()-s.committed) }

func (l *scheduleLearner) add(sample scheduleSample, interval time.Duration) {
	before := l.Schedule
	l.WatchedSince = cmp.Or(l.WatchedSince, sample.at)

	if sample.at.Sub(l.last.at) > gapFactor*interval {
		l.resumeCommits(sample)
		l.resumeRuns(sample)
	} else {
		l.followCommits(sample)
		l.followRuns(sample)
	}

	// A job that was found waiting or empty, and has now read everything, shows nothing by keeping up for a moment.
	hasWaitToProve := l.Empty.Longest+l.Night.Longest+l.Uncommitted.Longest > 0
	if l.commits.keptUp >= provingTime && !hasWaitToProve && !l.mayBeInFirstJobRun(sample) {
		l.Known = true
	}

	// The store forgets schedules that were not written for long, so each is written daily.
	isNewDay := sample.at.YearDay() != l.last.at.YearDay() && !l.last.at.IsZero()
	if l.Schedule != before || isNewDay {
		l.changed = true
	}

	l.last = sample
}

// isUsual reports whether a wait is at most half as long again as the longest that was learned.
func isUsual(learned ledger.Wait, length time.Duration) bool {
	return learned.Longest > 0 && length <= learned.Longest*3/2+time.Minute
}

// learnWait takes a wait that was no outage. If a day has passed in which all waits were far shorter than the longest,
// the group's habits have changed.
func learnWait(learned *ledger.Wait, length time.Duration, end time.Time) {
	learned.Recent = max(learned.Recent, length)

	if end.Sub(learned.RecentSince) > max(day, 2*learned.Longest) {
		if !learned.RecentSince.IsZero() && learned.Recent < learned.Longest/2 {
			learned.Longest = learned.Recent
			learned.Repeated = min(learned.Repeated, learned.Recent)
		}

		learned.Recent = length
		learned.RecentSince = end
	}

	learned.Repeated = max(learned.Repeated, min(learned.Longest, length))
	learned.Longest = max(learned.Longest, length)
}

// noteOutage takes a wait that was too long for the group's habits. It teaches only if another one came lately.
func noteOutage(learned *ledger.Wait, length time.Duration, end time.Time) {
	cameAgain := learned.Outage > 0 && end.Sub(learned.OutageAt) < length+2*day
	if cameAgain {
		shorter := min(learned.Outage, length)
		learnWait(learned, shorter, end)
		learned.Repeated = max(learned.Repeated, shorter)
	}

	learned.Outage = length
	learned.OutageAt = end
}

// evidence is the schedule as a diagnosis gets it. It may be called on nil.
func (l *scheduleLearner) evidence() diagnose.Schedule {
	if l == nil {
		return diagnose.Schedule{}
	}

	pause, repeatedPause := l.expectPause()

	schedule := diagnose.Schedule{
		CommitPauseSeconds:     int(l.Uncommitted.Longest.Seconds()),
		CommitPauseOnceSeconds: int((l.Uncommitted.Longest - l.Uncommitted.Repeated).Seconds()),
		RunPauseSeconds:        int(pause.Seconds()),
		RunPauseOnceSeconds:    int((pause - repeatedPause).Seconds()),
		DelaySeconds:           int(l.Delay.Seconds()),
		CommitsRegularly:       l.Known && l.Checkpoints >= timeline.RegularCommits,

		MayBeJob:        l.mayBeJob() && !l.Failed && !l.endedWithEviction(),
		MayCommitRarely: !l.Known && !l.commits.areFrequent,

		StartsOnDemand: l.StartsOnDemand,
		PlannedPause:   l.Planned,
		IsNoJob:        l.IsNoJob || l.stopsOutOfHours() || (l.endedWithEviction() && !l.sawOnlyEndOfRun()),
		Replaced:       l.Replaced,
		Brief:          l.Brief,
	}

	if !l.Known {
		schedule.UnprovenSince = l.WatchedSince
		schedule.IdleSince = l.IdleSince
	}

	return schedule
}

// hasEnded reports whether the group is empty on purpose: it was brief, or was replaced. It may be called on nil.
func (l *scheduleLearner) hasEnded() bool { return l != nil && (l.Brief || l.Replaced) }

func (l *scheduleLearner) setEnd(brief, replaced bool) {
	if brief != l.Brief || replaced != l.Replaced {
		l.changed = true
	}

	l.Brief = brief
	l.Replaced = replaced
}
