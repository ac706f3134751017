package groups

import (
	"cmp"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// This file decides how urgent a finding about lost members is. That is kept apart from the functions that word its
// card, so that rewording a sentence can't change who is woken. An empty urgency means the default of the finding's
// class.

// judgeUrgency returns how urgent the loss of these members is. It is "act now" if a slow batch also stops each
// consumer that takes it over, and "can wait" if the losses did no harm. Otherwise it is "", for the rule's default,
// unless the group has no members left.
func (lost lossScope) judgeUrgency(evictionLoop loop) diagnose.Urgency {
	consumers := lost.keepLatest()

	switch {
	case evictionLoop.restartsBatch():
		return diagnose.ActNow
	case lost.areHarmless():
		return diagnose.CanWait
	}

	return consumers[0].history.judgeEmptiedGroup(consumers)
}

// judgeEmptiedGroup returns the urgency if these losses have left the group without members, and otherwise "". It is
// "act now", or "today" if the group has nothing to read or has never committed.
func (s *groupHistory) judgeEmptiedGroup(lost lossScope) diagnose.Urgency {
	switch {
	case !s.wasEmptiedBy(lost):
		return ""
	case s.hadNothingToRead(lost), s.group.LagReading.Status == diagnose.StatusEmpty:
		return diagnose.Today
	}

	return diagnose.ActNow
}

// wasEmptiedBy reports whether the group has no members now, and these lost members were the last to go.
func (s *groupHistory) wasEmptiedBy(lost lossScope) bool {
	cameBackFirst := lost.countRejoined() == len(lost) || (len(lost) == 1 && lost[0].findLaterAbsence() != nil)

	return s.countMembers() == 0 && !cameBackFirst && !lost[0].endedInDeploy() && lost.wentLast()
}

// hadNothingToRead reports whether the lost members held no partitions, and the group has no lag. No record waits
// because of such a loss, so the finding needn't have the highest urgency.
func (s *groupHistory) hadNothingToRead(lost lossScope) bool {
	last, _ := diagnose.LastLag(s.group)
	hasNoLag := s.group.LagReading.Usable() && last.Total == 0

	return hasNoLag && len(lost.listPartitions()) == 0
}

// isHarmlessSilentRestart reports whether all the group's losses are one deploy of software that closes without a
// LeaveGroup request, such as Kafka Streams, and the group shows no trouble afterwards.
func (s *groupHistory) isHarmlessSilentRestart() bool {
	return s.restartedSilently && s.facts.HealthOf(facts.OfGroup(s.group.ID)).State != diagnose.Unhealthy
}

// deployKind is what explains the normal closes of a group's members, such as a deploy or the end of a job's run.
type deployKind int

const (
	plainDeploy deployKind = iota
	// stallThenLeave is a single member that stopped committing, and was closed later.
	stallThenLeave
	// runsOfJob says that the group is a batch job, whose members close at the end of each run.
	runsOfJob
	// scaledAndBack says that the closed members had only been added for a while, and the group has its former members
	// again.
	scaledAndBack
	// deployOrRemoval is a deploy that can't be told from an admin's removal of the members. likelyRemoval is the same,
	// but a clue points to the removal.
	deployOrRemoval
	likelyRemoval
	// workerRestart is a restart of Connect workers, which commit nothing in their own group.
	workerRestart
)

// classifyDeploy says why members closed normally: a plain deploy, the end of a batch job's run, a scale-out that was
// undone, a restart of Connect workers, a stop after a stall, or perhaps a removal by an admin.
func (s *groupHistory) classifyDeploy(closed []*loss) deployKind {
	last := closed[len(closed)-1]
	isJob := s.findRole().IsJob()
	removal := last.decision.assessmentOf(diagnose.RemovedByAdmin).fit

	switch {
	case len(closed) == 1 && last.stalledBeforeLeaving() && !isJob && !last.wasRestarted():
		return stallThenLeave
	case isJob && len(closed) == len(s.losses) && len(last.decision.alternatives) == 0:
		return runsOfJob
	case s.hasItsFormerMembers():
		return scaledAndBack
	case last.isWorker():
		return workerRestart
	case removal >= fits:
		return likelyRemoval
	case s.noisyErrors && removal != excluded:
		return deployOrRemoval
	}

	return plainDeploy
}

// judgeDeployUrgency returns the urgency of a finding about members that closed normally. It is "", for the rule's
// default, unless a member had stalled before it left, or an admin may have removed the members.
func (s *groupHistory) judgeDeployUrgency(kind deployKind, closed []*loss) diagnose.Urgency {
	switch {
	case kind == stallThenLeave:
		return cmp.Or(s.judgeEmptiedGroup(closed), diagnose.Today)
	case kind == likelyRemoval && s.noisyErrors: // the errors that point to a removal may be another group's
		return diagnose.UrgencyUnknown
	case kind == likelyRemoval: // removed members commit no more, and somebody should know who removed them
		return diagnose.CanWait
	}

	return ""
}
