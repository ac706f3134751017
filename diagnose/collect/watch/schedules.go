package watch

import (
	"cmp"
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
		learner = &scheduleLearner{Schedule: ledger.Schedule{Cluster: gs.cfg.Cluster, Group: group.id}, answers: gs.overrides.listAnswers(group.id)}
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
	waitsSince := cmp.Or(learner.IdleSince, learner.commits.wait.since)
	planned := !waitsSince.IsZero() && gs.overrides.isPlannedSince(group.id, waitsSince)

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
	if wasEvicted || (mayBeLongRun && learner.evidence().CommitPauseSeconds == 0) {
		learner.EvictedAt = at
		learner.Brief = learner.Brief && gs.wasBrief(group)
		learner.changed = true
	}
}

// noteAttended keeps a group's waits since a moment from becoming habits, because somebody may have ended them.
func (l *scheduleLearner) noteAttended(since, now time.Time) {
	l.AttendedAt, l.changed = now, true
	l.changeHabits(func(habit *ledger.Habit) {
		habit.WasAttended = habit.WasAttended || (habit.From.Add(habit.Length).After(since) && !habit.WasExcused)
	})
}

// listGuesses returns the groups whose waits are held back on a guess, by name.
func (gs *watchedGroups) listGuesses(now time.Time) (guesses []ledger.Guess) {
	for id, learner := range gs.schedules {
		group := gs.byID[id]
		if (len(learner.Habits) == 0 && !learner.Brief) || group == nil || !gs.isStored || learner.Replaced {
			continue
		}

		_, hasOverride := gs.overrides.byGroup[id]
		if hasOverride || gs.overrides.groups.Find(id).beatsOverrides() {
			continue
		}

		guess := learner.describeGuess()
		hasJustClosed := learner.Brief && group.lag.last.total() > 0 && now.Sub(group.lastRead) < day
		if len(guess.Habits) == 0 && !hasJustClosed {
			continue
		}

		if topics := group.listTopics(); len(topics) > 0 {
			guess.Topic = topics[0]
		}
		guesses = append(guesses, guess)
	}

	slices.SortFunc(guesses, func(a, b ledger.Guess) int { return cmp.Compare(a.Group, b.Group) })
	return guesses
}

// describeGuess has the habits that have held a mention back, and that nobody has confirmed. Those of a job or a sink
// count only until they are sure, and any counts while the group may be off for the weekend.
func (l *scheduleLearner) describeGuess() ledger.Guess {
	var ofService, ofJob []ledger.Habit
	present, expected := l.findWait()
	isHeldNow := expected.due.After(l.last.at) && !l.isSure(present, expected)

	for i, habit := range l.Habits {
		switch {
		case isHeldNow && expected.habit == i && expected.isConfirmed:
			ofJob = append(ofJob, habit)
		case !habit.HasHeldBack || l.findAnswer(habit) != "" || l.last.at.Sub(habit.Last) > habitKept:
		case !habit.OutlastsWork:
			ofService = append(ofService, habit)
		case !l.hasRunForADay(habit), isHeldNow && expected.habit == i:
			ofJob = append(ofJob, habit)
		}
	}

	if len(ofService) > 0 {
		return ledger.Guess{Group: l.Group, Habits: ofService, KeepsUp: true}
	}
	return ledger.Guess{Group: l.Group, Habits: ofJob}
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
			gs.schedules[schedule.Group] = &scheduleLearner{Schedule: schedule, answers: gs.overrides.listAnswers(schedule.Group)}
		}
	}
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
		schedule.Expected = diagnose.ExpectedWait{Basis: diagnose.WaitConfirmed, Due: schedule.Expected.Due, IsSure: true}
		schedule.RunPauseSeconds = max(schedule.RunPauseSeconds, int(override.Period.Seconds()))
		schedule.RunPauseOnceSeconds = 0
	}

	return schedule
}
