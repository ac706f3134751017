package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// didNoHarm reports whether the loss hurt nobody: no records waited for the member, or it went in a deploy or a
// scale-down, or it belonged to a batch job whose run had ended. A loss is never harmless if something shows that a
// running process was evicted or failed.
func (l *loss) didNoHarm() bool {
	if l.showsEviction() {
		return false
	}

	delayedNothing := l.keptRecordsWaiting() == diagnose.No && !l.heldUpOthers()
	if delayedNothing && !l.resumedAfterExpiry() {
		return true
	}

	return l.endedWithJobRun() || l.wasStoppedWithoutLeave()
}

// showsHarmfulEviction reports whether the member looks evicted, in a way that makes its group unwell. A loss doesn't
// count if it did no harm. Nor does it count if it is explained by a restart, by a pattern such as repeated scale-ins,
// or by an outage of the coordinator.
func (l *loss) showsHarmfulEviction() bool {
	looksEvicted := l.fellSilent() || l.letRecordsWait() || l.exceededTimeoutWithRecords() || l.isRepeatedEviction()
	if !looksEvicted && !l.isSampledEviction() && !l.outwaitedRebalance() {
		return false
	}

	isRestart := l.wasRestarted() || l.isInPattern || l.history.restartedSilently

	return !isRestart && !l.didNoHarm() && !l.wasLostInOutage()
}

// outwaitedRebalance reports whether the member held partitions, and was dropped from a rebalance that had stalled its
// group for minutes. That points to an eviction. But a healthy member that somebody restarts during such a rebalance
// looks the same. The bot recognises restarts only in a group that is known to be in trouble, so the answer is false
// for any other group.
func (l *loss) outwaitedRebalance() bool {
	if l.lastListing < 0 || len(l.member.Partitions) == 0 || l.decision.is(diagnose.RollingDeploy) {
		return false
	}

	return l.wentAmidTrouble() && l.measureTimeInRebalance() >= timeline.MinStallTimeout
}

// resumedAfterExpiry reports whether the member's session ran out, and it was back on the same host soon after, as a
// process is after a pause. In a deploy, the new process joins before the session ends, or from another host.
func (l *loss) resumedAfterExpiry() bool {
	if !l.decision.is(diagnose.SessionTimeout) || !l.matchesSession() {
		return false
	}
	if !l.rejoinedFromSameHost() || l.rejoin.sameRecord {
		return false
	}

	return l.rejoin.at.Sub(l.droppedBy) <= 2*l.sessionTimeout()
}

// showsEviction reports whether anything shows that the member was evicted or failed, and didn't simply finish its
// work.
func (l *loss) showsEviction() bool {
	switch {
	case l.usedOldID(), len(l.logLines) > 0, l.returnedUnderItsID(), l.rejoinedOnExpiry(): // its process lived on
		return true
	case l.client.trouble.showsLife():
		return true
	case l.pod.hasFailed():
		return true
	case l.keepsFailing(), l.isRepeatedEviction(), l.isAtCrashSite():
		return true
	default:
		return l.mayHaveCommittedInBatch() || l.outlastedShortPollLimit()
	}
}

// returnedUnderItsID reports whether the member came back with its old member id, and so is the same process. That
// doesn't hold for a static member, whose restarted process gets the same id.
func (l *loss) returnedUnderItsID() bool { return l.rejoin != nil && l.rejoin.sameID && !l.isStatic() }

// deployStartUp is how long before or after a member's end its successor may start.
const deployStartUp = time.Minute

// wasStoppedWithoutLeave reports whether the member was stopped on purpose, in a deploy or a scale-down, although it
// sent no LeaveGroup. The signs are that a member on another host replaced it, or that its going undid an earlier
// scale-up. A process that crashes or freezes comes back on the same host instead.
func (l *loss) wasStoppedWithoutLeave() bool {
	// A group leader that is stopped during a rebalance sends no assignment, and so looks like a leader that hangs.
	mayBeStoppedLeader := l.decision.is(diagnose.SickLeader) && l.mayBeCausedBy(diagnose.ProcessGone) && l.successor != ""
	isUndecided := l.decision.lossCause == nil
	mayHaveStopped := isUndecided || l.decision.class().Is(diagnose.FollowsRestart) || mayBeStoppedLeader

	if !mayHaveStopped || (l.hungBeforeItWent() && !l.wasRestarted()) {
		return false
	}

	if l.lastListing < 0 || l.rejoinedFromSameHost() {
		return false
	}

	return l.wasReplacedElsewhere() || l.undidScaleUp()
}

// hungBeforeItWent reports whether the member stayed in its group for minutes without a commit. A shorter silence may be
// a rebalance that waited for another member.
func (l *loss) hungBeforeItWent() bool {
	hungByCommits := l.outlivedSession() && l.silence.shortest >= timeline.MinStallTimeout
	hungBySamples := l.stall.isEviction() && l.stall.Waiting.Length() >= timeline.MinStallTimeout

	return hungByCommits || hungBySamples
}

// wasReplacedElsewhere reports whether the member had run for some minutes, and a host that is new to the group joined
// around its drop, as in a rollout. The minimum lifetime leaves out a pod that keeps crashing and gets a new address
// each time.
func (l *loss) wasReplacedElsewhere() bool {
	const minLifetime = 3 * time.Minute

	joined := l.joined
	if l.stall.isEviction() {
		joined = l.findLastAbsence()
	}
	if l.droppedBy.Sub(joined) < minLifetime {
		return false
	}

	session := cmp.Or(l.sessionTimeout(), defaultSession)
	from := l.droppedAfter.Add(-session - deployStartUp)
	to := l.droppedBy.Add(deployStartUp)
	isElsewhere := func(host string) bool { return host != l.member.Host }

	for i, listed := range l.history.listings {
		if listed.From.After(to) {
			break
		}

		if i > 0 && listed.From.After(from) && slices.ContainsFunc(l.history.indexHosts().newIn[i], isElsewhere) {
			return true
		}
	}

	return false
}

// wentInDeploy reports whether the member seems to have been replaced in a rollout: it never came back on its host, and
// a member from a new host joined at about the time of its drop.
func (l *loss) wentInDeploy() bool {
	return !l.rejoinedFromSameHost() && l.wasReplacedElsewhere()
}

// undidScaleUp reports whether the loss only undid a scale-up: the member had joined from a new host, and without it the
// group is no smaller than before that scale-up.
func (l *loss) undidScaleUp() bool {
	past := l.history
	first := l.findFirstListing()
	if first <= 0 || l.dropListing < 0 || past.hadHostBy(l.member.Host, first) {
		return false
	}

	sizeBefore := past.cache.sizeBeforeScaleUp.get(first, func() int { return findSizeBeforeScaleUp(past.listings, first) })

	return sizeBefore > 0 && len(past.listings[l.dropListing].IDs) >= sizeBefore
}

// findSizeBeforeScaleUp returns how many members the group had before a scale-up. first is the index of the member list
// in which one of the added members first appears. From there it goes back for as long as members only joined. It
// returns 0 if a member went just before that join, since the newcomer then only replaced it.
func findSizeBeforeScaleUp(listings []listing, first int) int {
	wasGoneAtJoin := func(id string) bool { return !listings[first].Has(id) }
	sizeBefore := 0

	for _, listed := range slices.Backward(listings[:first]) {
		if len(listed.IDs) == 0 || slices.ContainsFunc(listed.IDs, wasGoneAtJoin) {
			break
		}

		sizeBefore = len(listed.IDs)
	}

	return sizeBefore
}

// keepsFailing reports whether the member's consumer keeps dropping out and coming back. Either it repeatedly fails to
// finish joining, or it was lost twice on one host while other members stayed. A deploy does neither.
func (l *loss) keepsFailing() bool {
	if l.decision.is(diagnose.JoinSyncRace) {
		if l.keepsRejoining() && len(l.member.Partitions) == 0 {
			return true
		}

		if l.rejoinedFromSameHost() && l.expiredAtSyncDeadline() {
			return true
		}
	}

	return slices.ContainsFunc(l.listAdjacentLosses(), func(other *loss) bool {
		return l.failedAgainAs(other) || other.failedAgainAs(l)
	})
}

// failedAgainAs reports whether the same consumer failed twice on its host: it came back after this loss, and later is
// its next loss. Another member must have stayed in the group through both, since a deploy would have replaced that
// member too.
func (l *loss) failedAgainAs(later *loss) bool {
	switch {
	case !l.rejoinedAs(later), l.member.Host != later.member.Host:
		return false
	case l.lastListing < 0, later.dropListing < 0:
		return false
	case l.decision.is(diagnose.RollingDeploy), later.decision.is(diagnose.RollingDeploy):
		return false
	}

	return l.history.countSurvivorsBetween(l.lastListing, later.dropListing) > 0
}

// heldUpOthers reports whether the member was lost for holding up a rebalance, while records waited on any of the
// group's partitions. Such a loss does harm even if the member itself had nothing to read.
func (l *loss) heldUpOthers() bool {
	if !l.decision.is(diagnose.SickLeader) && !l.decision.is(diagnose.RebalanceTimeout) {
		return false
	}

	return l.history.cache.waitedAt.get(l.droppedBy, func() bool {
		groupTimeline := timeline.Of(l.history.facts, l.history.group)

		var partitions []diagnose.TopicPartition
		for _, partition := range groupTimeline.Partitions {
			partitions = append(partitions, partition.TopicPartition)
		}

		waited, _ := groupTimeline.FindWaiting(partitions, l.droppedBy)

		return waited == diagnose.Yes
	})
}

// findRole tells whether the group is a batch job, which has members only during its runs, or a service that should
// always be running.
func (s *groupHistory) findRole() timeline.Role {
	return s.cache.role.get(func() timeline.Role {
		unread := timeline.FindUnread(s.facts.Evidence, s.group.ID)

		return timeline.Of(s.facts, s.group).FindRole(unread)
	})
}

// endedWithJobRun reports whether the group is a batch job, and the member went when one of the job's runs ended.
func (l *loss) endedWithJobRun() bool {
	past := l.history

	// A group that is empty only briefly, and on no schedule, may be a consumer that keeps failing, and no job.
	role := past.findRole()
	if !role.IsScheduled && role.Pause < timeline.MinStallTimeout {
		return false
	}

	runs := past.cache.runs.get(func() []timeline.Run {
		unread := timeline.FindUnread(past.facts.Evidence, past.group.ID)
		return timeline.Of(past.facts, past.group).CompleteRuns(unread)
	})
	session := cmp.Or(l.sessionTimeout(), defaultSession)

	return slices.ContainsFunc(runs, func(run timeline.Run) bool { return run.To.Sub(l.droppedBy).Abs() <= session })
}

func (lost lossScope) areHarmless() bool {
	return !slices.ContainsFunc(lost, func(l *loss) bool { return !l.didNoHarm() })
}

// listEvictions returns the losses that a finding about the given cause should report. If some of the losses with that
// cause did harm, it leaves out the harmless ones. Normal closes in a deploy are all returned.
func (s *groupHistory) listEvictions(class diagnose.Class) []*loss {
	decided := s.lossesDecidedFor(class)
	if class == diagnose.RollingDeploy || lossScope(decided).areHarmless() {
		return decided
	}

	return slices.DeleteFunc(decided, (*loss).didNoHarm)
}

// letRecordsWait reports whether the member may have been evicted while unread records waited for it, for longer than
// its usual time between commits. This finds a harmful eviction even of a member that commits so rarely that a missed
// commit can't be seen.
func (l *loss) letRecordsWait() bool {
	var mayBeEviction bool
	if l.decision.lossCause == nil {
		mayBeEviction = l.mayBeCausedBy(diagnose.SessionTimeout)
	} else {
		mayBeEviction = l.decision.assessmentOf(l.decision.class()).family() == diagnose.FamilyEvictionTrigger
	}

	if !mayBeEviction || l.sentLeave() {
		return false
	}

	mayHaveOutlastedSession := !l.silence.known ||
		(l.silence.longest >= l.silenceSureToExpire() && l.silence.longest > l.silence.commitInterval)
	if !mayHaveOutlastedSession && !l.returnedUnderItsID() {
		return false
	}

	return l.keptRecordsWaiting() == diagnose.Yes
}

// isSampledEviction reports whether a member was evicted, for whatever cause, in a group for which __consumer_offsets
// can't be read. Any of three signs is enough: the watcher's samples show its offsets standing still, it came back
// under its old member id, or its own metrics show trouble.
func (l *loss) isSampledEviction() bool {
	if l.history.hasRecords() || l.decision.is(diagnose.RollingDeploy) {
		return false
	}

	return l.stall.isEviction() || (l.stall.isSampled && l.returnedUnderItsID()) || l.client.trouble != noTrouble
}

// keptRecordsWaiting tells whether unread records had waited for the member for most of a timeout before its drop. A
// member that is closed normally commits until it goes, so Yes points to an eviction.
func (l *loss) keptRecordsWaiting() diagnose.Answer {
	if l.stall.isSampled {
		return l.stall.keptRecordsWaiting
	}
	if l.silence.waited != diagnose.Yes {
		return l.silence.waited
	}

	if l.droppedBy.Sub(l.silence.waitedSince) < l.shortestTimeToEviction()*2/3 {
		return diagnose.No
	}

	return diagnose.Yes
}

// shortestTimeToEviction is the shortest timeout that can have evicted the member. That is normally its session
// timeout. If the loss was decided as a poll timeout or a missed rebalance, and the rebalance timeout is shorter, it is
// the rebalance timeout.
func (l *loss) shortestTimeToEviction() time.Duration {
	session := cmp.Or(l.sessionTimeout(), defaultSession)
	if l.timedOutDespiteHeartbeats() && l.rebalanceTimeout() > 0 {
		return min(session, l.rebalanceTimeout())
	}

	return session
}

// exceededTimeoutWithRecords reports whether the member was lost to a poll timeout or a missed rebalance while records
// waited for it. These timeouts can be shorter than the session timeout. So such an eviction isn't found by looking for
// a member that committed nothing for a whole session.
func (l *loss) exceededTimeoutWithRecords() bool {
	// A partition without a committed offset has no lag, so the records of a first batch can't be seen waiting.
	return l.timedOutDespiteHeartbeats() && (l.keptRecordsWaiting() == diagnose.Yes || l.leftInFirstBatch())
}

// timedOutDespiteHeartbeats reports whether the diagnosis blames the member's loss on a timeout that can run out
// although the member's heartbeats arrive: max.poll.interval.ms, the rebalance timeout, or the coordinator's wait for a
// SyncGroup. It is false for a session timeout, and for an undecided loss.
func (l *loss) timedOutDespiteHeartbeats() bool {
	cause := l.decision.lossCause

	return cause != nil && cause.timer != noTimer && cause.timer != sessionTimer
}

// fellSilent reports whether the member stopped committing for about a session timeout before it went, and wasn't seen
// to close normally. That suggests an eviction, since a consumer that is shut down commits until it leaves.
func (l *loss) fellSilent() bool {
	closed := l.logsClose() || (l.sentLeave() && !l.wasSilentBeforeLeaving())
	if closed || !l.missedCommits() || l.sessionTimeout() <= 0 {
		return false
	}

	return l.silence.longest >= l.silenceSureToExpire() && l.silence.shortest >= l.sessionTimeout()/3
}

// wasSilentBeforeLeaving reports whether the member had gone without a commit for so long before its drop that it can't
// have been closed normally. That takes about a session timeout. If the member may have sent LeaveGroup, its
// max.poll.interval.ms must have had time to run out too, since a client may be closed at the end of a long batch.
func (l *loss) wasSilentBeforeLeaving() bool {
	isLong := l.silence.known && l.sessionTimeout() > 0 && l.silence.shortest >= l.minSilenceToExpire()

	switch {
	case l.sentLeave(), l.mayHaveBeenClosed():
		if !isLong {
			return false
		}
		return !l.cantHavePolledLate() && !l.mayHaveCommittedInBatch()
	case l.history.isClassic():
		return !l.leave.unreadable && (isLong || l.matchesSession())
	default:
		return l.missedCommits()
	}
}

// isRestartedWorker reports whether the member is a Kafka Connect worker that was probably just restarted. It came back
// under a new id, and the group has had no more losses than it has workers, as in one rolling restart. Workers commit
// nothing in their own group, so commits can't tell a worker's close from its eviction.
func (l *loss) isRestartedWorker() bool {
	isBackWithNewID := l.rejoin != nil && !l.rejoin.sameID

	return l.isWorker() && isBackWithNewID && len(l.history.losses) <= l.history.countMembersBefore()
}

// mayHaveBeenClosed reports whether a member that hung may then have been closed normally, rather than evicted. It
// stayed in the group without a commit for longer than its session timeout, so its heartbeats went on. Whether it then
// sent LeaveGroup is unknown, because other groups of the coordinator send so many of those requests.
func (l *loss) mayHaveBeenClosed() bool {
	return l.history.noisyLeaves && l.leave.answer == diagnose.Unknown && l.outlivedSession()
}
