package watch

import (
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A group may be empty on purpose: it was brief, as a console consumer's is, or a deploy has replaced it by a new one.

const (
	// successorLead is how long before a pod's end its successor may start.
	successorLead = 5 * time.Minute
	// successorDelay is how long after that end the successor may start, once a failed deploy is fixed.
	successorDelay = 50 * time.Minute
	// leastGap is the least time between two runs under new group ids. A deploy's next group comes sooner.
	leastGap = timeline.MinStallTimeout
)

// generatedSuffix matches the end of a name that a deploy makes up: a UUID, a Kubernetes pod's suffix
// (which has no vowels), anything with a digit, a hash.
var generatedSuffix = regexp.MustCompile(`[-_.][0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$|` +
	`(-[2-9b-df-hj-np-tv-xz]{8,10})?-[2-9b-df-hj-np-tv-xz]{5}$|` +
	`[-_.][0-9a-z]*[0-9][0-9a-z]*$|` +
	`[-_.][a-f]{8,}$`)

// chosenSuffix matches a version or a pod's ordinal. Such a group takes over its predecessor's duty after any gap.
var chosenSuffix = regexp.MustCompile(`[-_.](v\d+|\d{1,2})$`)

func cutGeneratedSuffix(id string) (stem string) { return generatedSuffix.ReplaceAllString(id, "") }

// noteEndedGroups marks in their schedules the groups that are empty on purpose, so that a restart of the bot doesn't
// take them for outages.
func (gs *watchedGroups) noteEndedGroups(now time.Time) {
	var young []*watchedGroup
	for _, group := range gs.byID {
		if group.hasMembers() && group.committedPartitions > 0 && now.Sub(group.createdAt) < 2*successorLead {
			young = append(young, group)
		}
	}

	for id, group := range gs.byID {
		learner := gs.schedules[id]
		if learner == nil || group.last() == nil {
			continue
		}

		if group.hasMembers() || group.commitsWithoutJoining() {
			learner.setEnd(false, false)
			continue
		}

		mayGetSuccessor := !learner.Replaced && now.Sub(group.lastRead) < successorDelay+successorLead
		if !mayGetSuccessor {
			continue
		}

		successor := slices.IndexFunc(young, group.isReplacedBy)
		replaced := successor >= 0
		learner.setEnd(learner.Brief || gs.wasBrief(group), replaced)

		if !replaced {
			continue
		}

		// The run after a gap takes over no duty, so its own end is no failed deploy.
		next := young[successor]
		isNextRun := learner.Brief && next.createdAt.Sub(group.lastRead) >= leastGap && !chosenSuffix.MatchString(next.id)

		next.hasPredecessor = true
		next.isSuccessor = !isNextRun
	}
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
	case g.isSuccessor: // a pod's successor that dies young is an outage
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

// isReplacedBy reports whether a new group with the same stem of its name took over all topics of this one when it ended.
func (g *watchedGroup) isReplacedBy(next *watchedGroup) bool {
	if next == g || next.hasPredecessor || !next.createdAt.After(g.createdAt) {
		return false
	}

	if g.lastRead.Sub(next.createdAt) > successorLead || next.createdAt.Sub(g.lastRead) > successorDelay {
		return false
	}

	stem := cutGeneratedSuffix(g.id)
	if stem == g.id || stem != cutGeneratedSuffix(next.id) {
		return false
	}

	topics := g.listLastTopics()
	takenOver := next.listLastTopics()

	for _, topic := range topics {
		if !slices.Contains(takenOver, topic) {
			return false
		}
	}

	return len(topics) > 0
}
