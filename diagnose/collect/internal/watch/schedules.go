package watch

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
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

	rebalanced := len(group.snapshots) > 1 && snapshot.At.After(learner.last.at)
	planned := !learner.IdleSince.IsZero() && gs.overrides.isPlannedSince(group.id, learner.IdleSince)

	next := scheduleSample{
		at:         sample.Lag.At,
		committed:  sample.Lag.CommittedTotal,
		due:        sample.Lag.EndTotal - int64(len(sample.Commits)),
		hadMembers: len(snapshot.Members) > 0 || rebalanced,
		rebalanced: rebalanced,
		planned:    planned,
	}
	learner.add(next, gs.cfg.lagSampleInterval())

	if group.lastRead.IsZero() {
		group.lastRead = learner.IdleSince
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
	for _, schedule := range schedules {
		if schedule.Cluster == gs.cfg.Cluster {
			gs.schedules[schedule.Group] = &scheduleLearner{Schedule: schedule}
		}
	}
}

// scheduleOf is a group's learned schedule, with the period that somebody gave it.
func (gs *watchedGroups) scheduleOf(id string) diagnose.Schedule {
	learner := gs.schedules[id]
	schedule := learner.evidence()

	override := gs.overrides.byGroup[id]
	if !override.IsJob() {
		return schedule
	}

	schedule.Brief = false
	schedule.InSeries = false

	// Whoever called it a job has seen its last run, but not a later one that fell short.
	failedSinceOverride := learner != nil && learner.Failed && !learner.IdleSince.Before(override.At)
	if !failedSinceOverride {
		// The learned pause may be longer, since it may include a weekend.
		schedule.RunPauseSeconds = max(schedule.RunPauseSeconds, int(override.Period.Seconds()))
	}

	return schedule
}
