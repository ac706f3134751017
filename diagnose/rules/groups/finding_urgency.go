package groups

import (
	"cmp"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/history"
)

// This file decides how urgent a finding about lost members is. That is kept apart from the functions that word its
// card, so that rewording a sentence can't change who is woken. An empty urgency means the default of the finding's
// class.

// judgeUrgency returns the urgency of losses with one cause.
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

// judgeEmptiedGroup returns the urgency of a group that these losses have left without members. It returns "" if they
// haven't.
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

// hadNothingToRead reports whether the lost members held no partitions, and the group has no lag.
func (s *groupHistory) hadNothingToRead(lost lossScope) bool {
	last, _ := history.LastLag(s.group)
	hasNoLag := s.group.LagReading.Usable() && last.Total == 0

	return hasNoLag && len(lost.listPartitions()) == 0
}

// isHarmlessSilentRestart reports whether the losses are one deploy of software that sends no LeaveGroup, and the group
// isn't unwell afterwards.
func (s *groupHistory) isHarmlessSilentRestart() bool {
	return s.restartedSilently && s.facts.HealthOf(facts.OfGroup(s.group.ID)).State != diagnose.Unwell
}

// deployKind is what explains the normal closes of a group's members, such as a deploy or the end of a job's run.
type deployKind int

const (
	plainDeploy deployKind = iota
	// stallThenLeave is a single member that stopped committing, and was closed later.
	stallThenLeave
	// runsOfJob are the ends of a job's runs.
	runsOfJob
	// scaledAndBack are members that were added for a while.
	scaledAndBack
	// deployOrRemoval is a deploy that can't be told from an admin's removal of the members. likelyRemoval is the same,
	// but a clue points to the removal.
	deployOrRemoval
	likelyRemoval
	// workerRestart is a restart of Connect workers, which commit nothing in their own group.
	workerRestart
)

// classifyDeploy says what explains the normal closes of a group's members.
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

// judgeDeployUrgency returns the urgency of a finding about members that closed normally, or "" for the default.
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
