package watch

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A group may be empty on purpose: it was brief, as a console consumer's is, or a deploy has replaced it by a new one.

const (
	// longestOverlap is how long before a group's end its successor may have started. An older one is its sibling.
	longestOverlap = day
	// leastGap is the least time between two runs under new group ids. A deploy's next group comes sooner.
	leastGap = timeline.MinStallTimeout
)

var (
	// chosenSuffix matches a version or an ordinal. Such a group takes over its predecessor's duty after any gap.
	chosenSuffix = regexp.MustCompile(`[-_.](v\d+|\d{1,2})$`)
	// ordinal matches the number of a shard, or of a StatefulSet's pod.
	ordinal = regexp.MustCompile(`[-_.]\d{1,2}$`)
)

// noteEndedGroups marks in their schedules the groups that are empty on purpose, so that a restart of the bot doesn't
// take them for outages.
func (gs *watchedGroups) noteEndedGroups(now time.Time) {
	var ended []*watchedGroup
	for id, group := range gs.byID {
		switch learner := gs.schedules[id]; {
		case learner == nil || group.last() == nil:
		case group.hasMembers() || group.commitsWithoutJoining():
			learner.setEnd(false, false)
		case !learner.Replaced:
			learner.setEnd(learner.Brief || (now.Sub(group.lastRead) < longRun && gs.wasBrief(group)), false)
			if group.stem() != id && now.Sub(group.lastRead) < longestOverlap {
				ended = append(ended, group)
			}
		}
	}
	if len(ended) == 0 {
		return
	}

	// The group that ended last has the first claim to a successor.
	slices.SortFunc(ended, func(a, b *watchedGroup) int { return b.lastRead.Compare(a.lastRead) })
	readers := gs.indexReaders()

	for _, group := range ended {
		learner := gs.schedules[group.id]
		others := listReadersOfAll(readers, group.listTopics())

		if i := slices.IndexFunc(others, func(next *watchedGroup) bool { return gs.isSuccessor(next, group) }); i >= 0 {
			gs.handOver(group, others[i])
			learner.setEnd(learner.Brief, true)
		} else if slices.ContainsFunc(others, func(other *watchedGroup) bool { return gs.isNeedless(group, other) }) {
			learner.setEnd(learner.Brief, true)
		}
	}
}

// indexReaders returns, by topic, the groups that keep up.
func (gs *watchedGroups) indexReaders() map[string][]*watchedGroup {
	readers := map[string][]*watchedGroup{}
	for id, group := range gs.byID {
		keepsUp := group.hasMembers() && group.committedPartitions > 0 && (group.health == nil || group.health.Healthy())
		if !keepsUp || gs.schedules[id] == nil {
			continue
		}

		for _, topic := range group.listTopics() {
			readers[topic] = append(readers[topic], group)
		}
	}

	return readers
}

func listReadersOfAll(readers map[string][]*watchedGroup, topics []string) []*watchedGroup {
	if len(topics) == 0 {
		return nil
	}

	lacksSome := func(group *watchedGroup) bool {
		return slices.ContainsFunc(topics[1:], func(topic string) bool { return !slices.Contains(readers[topic], group) })
	}
	return slices.DeleteFunc(slices.Clone(readers[topics[0]]), lacksSome)
}

// isSuccessor reports whether next, which reads all topics of a group that has ended, has come in its place.
func (gs *watchedGroups) isSuccessor(next, group *watchedGroup) bool {
	old, young := gs.schedules[group.id], gs.schedules[next.id]
	began := timeline.Later(young.WatchedSince, young.ReturnedAt)

	isYounger := began.Sub(timeline.Later(old.WatchedSince, old.ReturnedAt)) >= time.Minute
	overlap := group.lastRead.Sub(began)

	switch {
	case next.stem() != group.stem():
		return false
	case old.endedWithEviction() || ordinal.MatchString(group.id): // it may have died beside a sibling
		return isYounger && !young.HasPredecessor && overlap < longRun
	default:
		endedBeforeWatch := old.RunningSince.IsZero() && group.createdAt.IsZero()
		return (isYounger && overlap < longestOverlap) || endedBeforeWatch
	}
}

// handOver gives a successor its predecessor's record, so that its own stop is an outage from the start.
func (gs *watchedGroups) handOver(group, next *watchedGroup) {
	old, young := gs.schedules[group.id], gs.schedules[next.id]
	if old.RunningSince.IsZero() {
		return
	}

	// The run after a gap takes over no duty, so its own end is no failed deploy.
	isNextRun := old.Brief && young.WatchedSince.Sub(group.lastRead) >= leastGap+time.Minute && !chosenSuffix.MatchString(next.id)
	young.HasPredecessor, young.IsSuccessor, young.changed = true, !isNextRun, true

	if young.IsSuccessor {
		young.Known, young.WorksWeekends = young.Known || old.Known, young.WorksWeekends || old.WorksWeekends
		young.Delay = cmp.Or(young.Delay, old.Delay)
	}
	if young.IsSuccessor && len(young.Habits) == 0 {
		young.Habits = old.Habits
		young.AnsweredAs = slices.DeleteFunc(append(slices.Clone(old.AnsweredAs), group.id), func(id string) bool {
			return !slices.ContainsFunc(old.answers, func(answer ledger.Override) bool { return answer.Group == id })
		})
	}
}

// isNeedless reports whether a group may stay empty because of another, which reads all its topics: it was a canary of
// that one, or somebody has said that groups like it come and go.
func (gs *watchedGroups) isNeedless(group, other *watchedGroup) bool {
	learner, others := gs.schedules[group.id], gs.schedules[other.id]
	isAlike := other.stem() == group.stem()

	isYounger := learner.WatchedSince.Sub(others.WatchedSince) >= time.Minute && group.lastRead.Sub(learner.WatchedSince) < longestOverlap
	wasCanary := isAlike && isYounger && !learner.endedWithEviction() && !ordinal.MatchString(group.id)

	// Somebody who only looks into the topic afterwards is no reader of it.
	isAnswered := slices.ContainsFunc(learner.answers, func(answer ledger.Override) bool { return answer.Answer == ledger.ExpectedEnd })
	readsOn := isAlike || (!learner.IsSuccessor && group.lastRead.Sub(others.WatchedSince) > 0)

	return wasCanary || (isAnswered && readsOn)
}

// listTopics returns the topics that the group's members last held, or else those in which records wait for it.
func (g *watchedGroup) listTopics() []string {
	topics := g.listLastTopics()
	for i := 0; len(g.snapshots) < 2 && i < len(g.rests); i++ {
		topics = append(topics, g.rests[i].Topic)
	}

	slices.Sort(topics)
	return slices.Compact(topics)
}

// stem is [ledger.StemOf] the group's id, which is too slow to work out in each round.
func (g *watchedGroup) stem() string {
	if g.knownStem == "" {
		g.knownStem = ledger.StemOf(g.id)
	}
	return g.knownStem
}

// isEmptyOnPurpose reports whether a group has ended, is a job between its runs, or is excused by an override.
func (gs *watchedGroups) isEmptyOnPurpose(id string) bool {
	group := gs.byID[id]
	if group == nil || group.health == nil {
		return gs.schedules[id].hasEnded()
	}

	if _, hasOverride := gs.overrides.byGroup[id]; hasOverride {
		return group.isExcused()
	}

	_, isBetweenRuns := group.health.Sign(diagnose.SignBetweenRuns)

	return isBetweenRuns || gs.schedules[id].hasEnded()
}

// wasBrief reports whether the watcher saw the group being created, having one consumer for under an hour, and
// becoming empty: somebody read a topic, or a job ran for the first time. If that consumer was evicted, it must have
// lived for only a few minutes.
func (gs *watchedGroups) wasBrief(g *watchedGroup) bool {
	switch {
	case g.createdAt.IsZero():
		return false
	case gs.schedules[g.id] != nil && gs.schedules[g.id].IsSuccessor: // a pod's successor that dies young is an outage
		return false
	case g.hasMembers(), g.commitsWithoutJoining():
		return false
	case g.mostMembers > 1, g.timesEmptied > 1:
		return false
	}

	// An excuse needs the latest moment at which the group can have ended. Its last sample at work may be a minute older.
	ended := g.lastRead
	if empty := g.last(); g.mostMembers > 0 && empty != nil && empty.At.After(ended) {
		ended = empty.At
	}

	life := ended.Sub(g.createdAt)
	if learner := gs.schedules[g.id]; learner != nil && learner.endedWithEviction() {
		return life < health.BriefLife
	}

	return life < longRun
}

// commitsWithoutJoining reports whether a reader runs that never is a member. A tool would have set the offsets once.
func (g *watchedGroup) commitsWithoutJoining() bool {
	return g.mostMembers == 0 && g.protocolType == "" && g.advances > 1
}
