package watch

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// learnHabit hands a sample of a group's lag to its learner.
func (gs *watchedGroups) learnHabit(group *watchedGroup, sample *sweep.Group) {
	snapshot := group.last()
	if snapshot == nil || !sample.LagReading.OK() {
		return
	}

	learner := gs.habits[group.id]
	if learner == nil {
		learner = &habitLearner{Habit: ledger.Habit{Cluster: gs.cfg.Cluster, Group: group.id}}
		gs.habits[group.id] = learner
	}

	rebalanced := len(group.snapshots) > 1 && snapshot.At.After(learner.last.at)
	planned := !learner.IdleSince.IsZero() && gs.overrides.isPlannedSince(group.id, learner.IdleSince)

	next := habitSample{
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

// takeHabits returns the habits that changed since the last call.
func (gs *watchedGroups) takeHabits() (changed []ledger.Habit) {
	for _, learner := range gs.habits {
		if learner.changed {
			changed = append(changed, learner.Habit)
			learner.changed = false
		}
	}

	return changed
}

func (gs *watchedGroups) restoreHabits(habits []ledger.Habit) {
	for _, habit := range habits {
		if habit.Cluster == gs.cfg.Cluster {
			gs.habits[habit.Group] = &habitLearner{Habit: habit}
		}
	}
}

// habitOf is a group's learned habit, with the period that somebody gave it.
func (gs *watchedGroups) habitOf(id string) diagnose.Habit {
	learner := gs.habits[id]
	habit := learner.evidence()

	override := gs.overrides.byGroup[id]
	if !override.IsJob() {
		return habit
	}

	habit.Brief = false

	// Whoever called it a job has seen its last run, but not a later one that fell short.
	failedSinceOverride := learner != nil && learner.Failed && !learner.IdleSince.Before(override.At)
	if !failedSinceOverride {
		// The learned pause may be longer, since it may include a weekend.
		habit.RunPauseSeconds = max(habit.RunPauseSeconds, int(override.Period.Seconds()))
	}

	return habit
}
