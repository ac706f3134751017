package watch

import (
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

func (gs *watchedGroups) learnHabit(r *watchedGroup, g *sweep.Group) {
	now := r.last()
	if now == nil || !g.LagReading.OK() {
		return
	}

	l := gs.habits[r.id]
	if l == nil {
		l = &habitLearner{Habit: ledger.Habit{Cluster: gs.cfg.Cluster, Group: r.id}}
		gs.habits[r.id] = l
	}

	rebalanced := len(r.snapshots) > 1 && now.At.After(l.last.at)
	l.add(habitSample{
		at: g.Lag.At, committed: g.Lag.CommittedTotal, due: g.Lag.EndTotal - int64(len(g.Commits)),
		hadMembers: len(now.Members) > 0 || rebalanced, rebalanced: rebalanced, planned: !l.IdleSince.IsZero() && gs.overrides.isPlannedSince(r.id, l.IdleSince),
	}, max(gs.cfg.LagInterval, gs.cfg.Interval))

	if r.lastRead.IsZero() {
		r.lastRead = l.IdleSince
	}
}

func (gs *watchedGroups) takeHabits() (out []ledger.Habit) {
	for _, l := range gs.habits {
		if l.changed {
			out = append(out, l.Habit)
			l.changed = false
		}
	}
	return out
}

func (gs *watchedGroups) restoreHabits(habits []ledger.Habit) {
	for _, h := range habits {
		if h.Cluster == gs.cfg.Cluster {
			gs.habits[h.Group] = &habitLearner{Habit: h}
		}
	}
}

const (
	// briefLife is too short for anybody to depend on a lone consumer.
	briefLife = 5 * time.Minute
	// A pod's successor starts at most handover before its end, or lateSuccessor after it, once a failed deploy is mended.
	handover, lateSuccessor = 5 * time.Minute, 50 * time.Minute
)

// wasBrief reports whether the group was created under the watcher's eyes, had one consumer
// for some minutes, and is empty: somebody read a topic, or a job ran for the first time. A
// pod's successor that dies young is an outage.
func (r *watchedGroup) wasBrief() bool {
	// An excuse needs the latest moment at which it can have ended: its last sample at work may be a minute older.
	ended := r.lastRead
	if empty := r.last(); r.mostMembers > 0 && empty != nil && empty.At.After(ended) {
		ended = empty.At
	}
	return !r.createdAt.IsZero() && !r.isSuccessor && !r.hasMembers() && ended.Sub(r.createdAt) < briefLife && r.mostMembers <= 1 && r.timesEmptied <= 1 &&
		!r.commitsWithoutJoining()
}

// commitsWithoutJoining reports whether a reader runs that never is a member. A tool would have set the offsets once.
func (r *watchedGroup) commitsWithoutJoining() bool {
	return r.mostMembers == 0 && r.protocolType == "" && r.advances > 1
}

func (gs *watchedGroups) isEmptyOnPurpose(id string) bool {
	r := gs.byID[id]
	if r == nil || r.health == nil {
		return gs.habits[id].hasEnded()
	}

	if _, taught := gs.overrides.lessons[id]; taught {
		return r.isExcused()
	}

	_, rests := r.health.Sign(diagnose.SignBetweenRuns)
	return rests || gs.habits[id].hasEnded()
}

// generated matches the end of a name that a deploy makes up: a UUID, a Kubernetes pod's suffix
// (which has no vowels), anything with a digit, a hash.
var generated = regexp.MustCompile(`[-_.][0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$|` +
	`(-[2-9b-df-hj-np-tv-xz]{8,10})?-[2-9b-df-hj-np-tv-xz]{5}$|[-_.][0-9a-z]*[0-9][0-9a-z]*$|[-_.][a-f]{8,}$`)

// noteEndedGroups marks the groups that are empty on purpose, so that a restart of the bot
// doesn't take them for outages.
func (gs *watchedGroups) noteEndedGroups(now time.Time) {
	var young []*watchedGroup
	for _, r := range gs.byID {
		if r.hasMembers() && r.committedPartitions > 0 && now.Sub(r.createdAt) < 2*handover {
			young = append(young, r)
		}
	}

	for id, r := range gs.byID {
		l := gs.habits[id]
		switch {
		case l == nil || r.last() == nil:
		case r.hasMembers(), r.commitsWithoutJoining():
			l.setEnd(false, false)
		case !l.Replaced && now.Sub(r.lastRead) < lateSuccessor+handover:
			i := slices.IndexFunc(young, r.isReplacedBy)
			if l.setEnd(l.Brief || r.wasBrief(), i >= 0); i >= 0 {
				young[i].isSuccessor = true
			}
		}
	}
}

// isReplacedBy reports whether a new group with the same stem of its name took over all
// topics of this one when it ended.
func (r *watchedGroup) isReplacedBy(next *watchedGroup) bool {
	if next == r || next.isSuccessor || r.lastRead.Sub(next.createdAt) > handover || next.createdAt.Sub(r.lastRead) > lateSuccessor || !next.createdAt.After(r.createdAt) {
		return false
	}
	if stem := generated.ReplaceAllString(r.id, ""); stem == r.id || stem != generated.ReplaceAllString(next.id, "") {
		return false
	}

	topics := r.listLastTopics()
	taken := next.listLastTopics()

	return len(topics) > 0 && !slices.ContainsFunc(topics, func(t string) bool { return !slices.Contains(taken, t) })
}

// habitOf is a group's learned habit, with the period that somebody gave it.
func (gs *watchedGroups) habitOf(id string) diagnose.Habit {
	learned := gs.habits[id]
	lesson := gs.overrides.lessons[id]
	h := learned.evidence()

	if !lesson.IsJob() {
		return h
	}

	h.Brief = false

	// Whoever called it a job has seen its last run, but not a later one that fell short.
	if learned == nil || !learned.Failed || learned.IdleSince.Before(lesson.At) {
		h.RunPauseSeconds = max(h.RunPauseSeconds, int(lesson.Period.Seconds())) // it may have learned a weekend
	}

	return h
}
