package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// learnSchedule hands a sample of a group's lag to its learner.
func (gs *watchedGroups) learnSchedule(group *watchedGroup, sample *sweep.Group) {
	snapshot := group.last()
	if snapshot == nil || !sample.LagReading.OK() {
		return
	}

	learner := gs.schedules[group.id]
	if learner == nil {
		learner = &scheduleLearner{Schedule: ledger.Schedule{Cluster: gs.cfg.Cluster, Group: group.id}}
		gs.schedules[group.id] = learner
	}

	// Whoever takes back that a group is a job has said that it should be reading.
	isNamedJob := gs.overrides.byGroup[group.id].IsJob()
	if learner.isNamedJob && !isNamedJob {
		learner.Known = true
		learner.changed = true
	}
	learner.isNamedJob = isNamedJob

	rebalanced := len(group.snapshots) > 1 && snapshot.At.After(learner.last.at)
	planned := !learner.IdleSince.IsZero() && gs.overrides.isPlannedSince(group.id, learner.IdleSince)

	next := scheduleSample{
		at:         sample.Lag.At,
		committed:  sample.Lag.CommittedTotal,
		end:        sample.Lag.EndTotal,
		markers:    int64(len(sample.Commits)),
		lastRead:   group.lastRead,
		hasMembers: len(snapshot.Members) > 0,
		neverJoins: group.protocolType == "" && group.mostMembers == 0,
		rebalanced: rebalanced,
		planned:    planned,
	}
	learner.add(next, gs.cfg.lagSampleInterval())

	if rebalanced && group.hasLostSilentMembers(sample.Lag.At) {
		gs.noteLostMember(group.id, snapshot.At, false)
	}

	if group.lastRead.IsZero() {
		group.lastRead = learner.IdleSince
	}
}

// hasLostSilentMembers reports whether the group has become empty after records had waited for most of a session
// timeout without a commit. A consumer that is closed commits, and leaves at once.
func (g *watchedGroup) hasLostSilentMembers(now time.Time) bool {
	const silence = 30 * time.Second

	// Kafka Streams sends no LeaveGroup when it closes.
	if g.hasMembers() || g.snapshots[len(g.snapshots)-2].Assignor == "stream" {
		return false
	}

	silentFrom := g.last().At.Add(-silence)
	oldestRecord := now.Add(-time.Duration(g.timeLag) * time.Second)
	rested := slices.ContainsFunc(g.rests, func(rest restingOffset) bool { return rest.since().Before(silentFrom) })

	return rested && oldestRecord.Before(silentFrom)
}

// noteLostMember tells a group's learner that a member was evicted, or only fell silent before it was dropped. A job
// that exits without a LeaveGroup ends each run in that silence, so it counts only after a run that may have been long.
func (gs *watchedGroups) noteLostMember(id string, at time.Time, wasEvicted bool) {
	group, learner := gs.byID[id], gs.schedules[id]
	if group == nil || learner == nil || !at.After(learner.EvictedAt) {
		return
	}

	ranAtStart := group.createdAt.IsZero() && learner.RunningSince.Equal(learner.WatchedSince)
	mayBeLongRun := ranAtStart || learner.measureRun() >= longRun

	// A sink is silent most of the time.
	if wasEvicted || (mayBeLongRun && learner.Uncommitted.Longest == 0) {
		learner.EvictedAt = at
		learner.Brief = learner.Brief && gs.wasBrief(group)
		learner.changed = true
	}
}

// takeSchedules returns the schedules that changed since the last call.
func (gs *watchedGroups) takeSchedules() (changed []ledger.Schedule) {
	for _, learner := range gs.schedules {
		if learner.changed {
			changed = append(changed, learner.Schedule)
			learner.changed = false
		}
	}

	return changed
}

func (gs *watchedGroups) restoreSchedules(schedules []ledger.Schedule) {
	gs.isStored = true

	for _, schedule := range schedules {
		if schedule.Cluster == gs.cfg.Cluster {
			gs.schedules[schedule.Group] = &scheduleLearner{Schedule: upgradeSchedule(schedule)}
		}
	}
}

// upgradeSchedule converts what an earlier release has stored. That release stored only groups that it had seen at
// work, so each of them is known.
func upgradeSchedule(stored ledger.Schedule) ledger.Schedule {
	if !stored.WatchedSince.IsZero() {
		return stored
	}

	const (
		// nightly is the pause from which a single one counted.
		nightly     = 12 * time.Hour
		weekendDays = 1<<time.Saturday | 1<<time.Sunday
	)

	upgraded := stored
	upgraded.Commits, upgraded.Runs, upgraded.Life = ledger.Rhythm{}, ledger.Rhythm{}, ledger.Life{}
	upgraded.Served, upgraded.Weekdays, upgraded.InSeries = false, 0, false

	upgraded.Known = true
	upgraded.Brief = stored.Brief || stored.InSeries
	upgraded.IsNoJob = stored.Served
	upgraded.WorksWeekends = stored.Weekdays&weekendDays == weekendDays
	upgraded.Uncommitted = ledger.Wait{Longest: stored.Commits.Usual, Repeated: stored.Commits.Usual}

	runs := ledger.Wait{Longest: stored.Runs.Usual, Repeated: stored.Runs.Usual}
	if runs.Longest == 0 && stored.Runs.Last >= nightly {
		runs.Longest = stored.Runs.Last
	}

	if stored.Served && runs.Longest == 0 {
		upgraded.LastRun = longRun
	}

	if runs.Longest >= night {
		upgraded.Night = runs
	} else {
		upgraded.Empty = runs
	}

	return upgraded
}

// scheduleOf is a group's learned schedule, with the period that somebody gave it.
func (gs *watchedGroups) scheduleOf(id string) diagnose.Schedule {
	learner := gs.schedules[id]
	schedule := learner.evidence()

	if group := gs.byID[id]; group != nil {
		// A group that works off a backlog never keeps up, and still shows that it commits often.
		schedule.MayCommitRarely = schedule.MayCommitRarely && group.steady.untilMS == 0

		// A new reader that stops within its first hour was a replay.
		isYoung := !group.createdAt.IsZero() && group.lastRead.Sub(group.createdAt) < longRun
		schedule.CommitsRegularly = schedule.CommitsRegularly && !isYoung
	}

	// `diagnose --watch` wakes nobody, so it neither holds a wait back nor excuses one that it has seen only once.
	if !gs.isStored {
		schedule = diagnose.Schedule{
			CommitPauseSeconds: schedule.CommitPauseSeconds - schedule.CommitPauseOnceSeconds,
			RunPauseSeconds:    schedule.RunPauseSeconds - schedule.RunPauseOnceSeconds,
			IsNoJob:            schedule.IsNoJob,
			Replaced:           schedule.Replaced,
			Brief:              schedule.Brief,
		}
	}

	override := gs.overrides.byGroup[id]
	if !override.IsJob() {
		return schedule
	}

	schedule.Brief = false
	schedule.MayBeJob = false

	// Whoever called it a job has seen its last run, but not a later one that fell short.
	failedSinceOverride := learner != nil && learner.Failed && !learner.IdleSince.Before(override.At)
	if !failedSinceOverride {
		// The learned pause may be longer, since it may include a weekend.
		schedule.RunPauseSeconds = max(schedule.RunPauseSeconds, int(override.Period.Seconds()))
		schedule.RunPauseOnceSeconds = 0
	}

	return schedule
}
