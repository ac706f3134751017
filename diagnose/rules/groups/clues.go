package groups

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/clientlib"
)

// A member can be lost in a dozen ways, and most of them look alike from the broker.
// This table tells them apart. A row is one observation about one loss, with what it
// says of the classes; the rows have no order. To see why a verdict is what it is, read
// the rows that matched (`kafka-oncall replay -v`). To change it, change a row.

var clueTable = [...]clue{
	// It left, or it did not.
	{
		says:     "it left by itself ({leaves})",
		seen:     (*loss).sentLeave,
		excludes: []diagnose.Class{diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.JoinSyncRace},
	},
	{
		says:     "it left by itself, and its member id wasn't used again",
		seen:     func(l *loss) bool { return l.sentLeave() && !l.usedOldID() },
		excludes: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.CoordinatorTrouble},
	},
	{
		says:     "it sent no LeaveGroup",
		seen:     (*loss).sentNoLeave,
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.RollingDeploy, diagnose.RemovedByAdmin},
	},
	{
		says:   "several members left at once, with fewer requests than members ({leaves})",
		seen:   (*loss).leftInOneRequest,
		fits:   []diagnose.Class{diagnose.RemovedByAdmin},
		doubts: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says:     "it had left for now, and was dropped as its session ran out",
		seen:     (*loss).expiredAfterStaticLeave,
		excludes: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says:  "all members went at once",
		seen:  func(l *loss) bool { return l.together > 1 && l.survivors == 0 },
		opens: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says:     "a clean shutdown would have committed first",
		seen:     (*loss).wasSilentBeforeLeaving,
		excludes: []diagnose.Class{diagnose.RollingDeploy},
	},

	{
		says: "it went right after a commit ({silence}) and sent nothing more, as a closed client does",
		seen: func(l *loss) bool { return l.leftRightAfterCommit() && !l.silence.idle && !l.usedOldID() },
		fits: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says: "it's a Connect worker, and each has come back under a new id once at most, as after a restart",
		seen: (*loss).isRestartedWorker,
		fits: []diagnose.Class{diagnose.RollingDeploy},
	},

	// Its process lived, or it did not.
	{
		says:     "it sent requests after the eviction, so its process lived",
		seen:     (*loss).usedOldID,
		excludes: []diagnose.Class{diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.RollingDeploy},
	},
	{
		says:     "it used its old member id again, which a client that leaves forgets",
		seen:     (*loss).usedIDThatLeavingForgets,
		assumes:  forgetsItsID,
		unlikely: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "it came back as a new process: its old member id wasn't used again",
		seen: func(l *loss) bool {
			return l.rejoin != nil && l.oldIDUse.answer == diagnose.No && !l.mayHaveLeftAtPollLimit()
		},
		assumes:  triesItsOldID,
		unlikely: []diagnose.Class{diagnose.ClientUnreachable},
		fits:     []diagnose.Class{diagnose.ProcessGone},
		doubts:   []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says:     "it came back with its old member id, so it's the same process",
		seen:     func(l *loss) bool { return l.rejoin != nil && l.rejoin.sameID },
		excludes: []diagnose.Class{diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.RollingDeploy},
	},
	{
		says:    "it came back with its old member id after that was rejected, so the coordinator had dropped it",
		seen:    (*loss).wasFencedAndReturned,
		assumes: leavesAtPollTimeout,
		fits:    []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says:     "its client joined again just as its session ran out, as a running one does when a late heartbeat is rejected",
		seen:     (*loss).rejoinedOnExpiry,
		excludes: []diagnose.Class{diagnose.RollingDeploy},
		fits:     []diagnose.Class{diagnose.SessionTimeout},
		doubts:   []diagnose.Class{diagnose.JoinSyncRace, diagnose.ProcessGone},
	},
	{
		says:     "it came back with its old member id and wasn't rejected, so it had left by itself",
		seen:     func(l *loss) bool { return l.rejoin != nil && l.rejoin.sameID && l.oldIDUse.answer == diagnose.No },
		excludes: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
		fits:     []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "it has stayed away for longer than a pause takes ({away})",
		seen: func(l *loss) bool {
			return l.isLongGone() && !l.usedOldID() && !l.mayHaveBeenClosed() && !l.handlerBlocksHeartbeats()
		},
		assumes: heartbeatsHaveTheirThread,
		fits:    []diagnose.Class{diagnose.ProcessGone},
		doubts:  []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
	},
	{
		says:   "its max.poll.interval.ms ({limit}) may have run out, and a consumer stays away until its batch ends",
		seen:   func(l *loss) bool { return l.isLongGone() && l.mayStillBeInBatch() && l.pod.ended != diagnose.Yes },
		doubts: []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says:   "what it did before it was evicted isn't visible",
		seen:   func(l *loss) bool { return !l.sentNoLeave() && (!l.silence.known || l.silence.idle) },
		doubts: []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says:   "a new process of the same client took its place",
		seen:   func(l *loss) bool { return l.wasTakenOver() || l.wasReplacedLikeOthers() },
		fits:   []diagnose.Class{diagnose.ProcessReplaced},
		doubts: []diagnose.Class{diagnose.ProcessGone, diagnose.SessionTimeout},
	},
	{
		says:   "its client came back on its own host, and the new member runs on another",
		seen:   (*loss).returnedBesideSuccessor,
		doubts: []diagnose.Class{diagnose.ProcessReplaced},
	},
	{
		says:   "it had hung ({silence}), and was evicted within a session timeout of its successor's start, when no timer of its own ran out",
		seen:   (*loss).wasReplacedWhileHung,
		fits:   []diagnose.Class{diagnose.ProcessReplaced},
		doubts: append([]diagnose.Class{diagnose.PollInterval}, noHeartbeats...),
	},
	{
		says:     "its successor was there before it was evicted",
		seen:     func(l *loss) bool { return l.wasTakenOver() && !l.sharesClientID() },
		excludes: []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says:  "a new member of the same client was there beside it",
		seen:  func(l *loss) bool { return l.successor != "" },
		opens: []diagnose.Class{diagnose.ProcessReplaced},
	},
	{
		says:  "one rebalance dropped it and added a member of the same client, which may have come first",
		seen:  func(l *loss) bool { return l.wasSwappedInOneRecord() && l.wentAtSessionEnd() },
		opens: []diagnose.Class{diagnose.ProcessReplaced},
	},
	{
		says:     "its pod ended ({pod})",
		seen:     func(l *loss) bool { return l.pod.ended == diagnose.Yes && !l.usedOldID() },
		excludes: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
		fits:     []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says:     "its pod ended ({pod}), and no log tells of a poll timeout before that",
		seen:     func(l *loss) bool { return l.pod.ended == diagnose.Yes && !l.usedOldID() && !l.logsPollLimit() },
		excludes: pollTimeouts,
	},
	{
		says:   "its pod ran on ({pod})",
		seen:   func(l *loss) bool { return l.pod.ended == diagnose.No },
		doubts: []diagnose.Class{diagnose.ProcessGone},
	},

	// How long it had been silent, against its timeouts.
	{
		says:     "it had committed within session.timeout.ms ({session})",
		seen:     (*loss).leftRightAfterCommit,
		excludes: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.CoordinatorTrouble, diagnose.SickLeader},
	},
	{
		says:     "its session ({session}) can't have run out so soon after its last commit or rebalance",
		seen:     (*loss).wentWithinSession,
		excludes: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.PollIntervalStatic},
	},
	{
		says:  "it went right after a commit ({silence}), and so does a member that somebody removes",
		seen:  func(l *loss) bool { return l.leftRightAfterCommit() && l.oldIDUse.answer != diagnose.No },
		opens: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says: "a LeaveGroup request took it out ({leaves}), and it used its old member id afterwards",
		seen: func(l *loss) bool { return l.sentLeave() && l.usedOldID() && l.processFroze() != diagnose.Yes },
		fits: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says:  "it used its old member id and was back at once, as a removed member is",
		seen:  func(l *loss) bool { return !l.silence.known && !l.sentNoLeave() && l.usedOldID() && l.rejoinedAtOnce() },
		opens: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says:     "it had committed within max.poll.interval.ms ({limit})",
		seen:     func(l *loss) bool { return l.tooSoonForPollLimit() && !l.lacksPollLimit() },
		assumes:  commitsBetweenPolls,
		unlikely: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says:     "it had been a member for less than its max.poll.interval.ms ({limit})",
		seen:     (*loss).wasYoungerThanPollLimit,
		excludes: pollTimeouts,
	},
	{
		says:     "it had read new records within max.poll.interval.ms ({limit})",
		seen:     (*loss).fetchedWithinPollLimit,
		excludes: pollTimeouts,
	},
	{
		says:   "it worked on old records for a whole max.poll.interval.ms ({limit}), at a pace too slow for a full batch",
		seen:   (*loss).mayHaveCommittedInBatch,
		doubts: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says:   "it went just as max.poll.interval.ms ({limit}) ran out, counted from when it got its records",
		seen:   (*loss).ranOutWhileCommitting,
		fits:   pollTimeouts,
		doubts: append([]diagnose.Class{diagnose.RollingDeploy, diagnose.RemovedByAdmin}, noHeartbeats...),
	},
	{
		says:   "it went twice while it worked on old records, and came back each time",
		seen:   func(l *loss) bool { return l.keepsLeavingInBatch() && l.leftRightAfterCommit() },
		fits:   pollTimeouts,
		doubts: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says: "it was silent for its session timeout ({silence}), and its max.poll.interval.ms hadn't run out",
		seen: func(l *loss) bool {
			return (l.tooSoonForPollLimit() || l.polledUntilSilent() || l.lacksPollLimit() && l.matchesSession()) && !l.leftRightAfterCommit() && !l.leftBetweenCommits() &&
				!l.mayHaveBeenClosed() && (l.rejoin == nil || !l.rejoin.sameRecord)
		},
		fits: []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says: "it was silent for far longer than its session timeout ({silence}), so its heartbeats went on",
		seen: func(l *loss) bool { return l.outlivedSession() && (!l.history.noisyLeaves || !l.blockedRebalance()) },
		fits: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says:   "its time without a commit ({silence}) fits max.poll.interval.ms ({limit})",
		seen:   func(l *loss) bool { return l.matchesPollLimit() && !l.sentNoLeave() && !l.blockedRebalance() },
		fits:   []diagnose.Class{diagnose.PollInterval},
		doubts: noHeartbeats,
	},
	{
		says:   "it was silent for its max.poll.interval.ms ({limit}), which is shorter than its session timeout",
		seen:   (*loss).outlastedShortPollLimit,
		fits:   []diagnose.Class{diagnose.PollInterval},
		doubts: []diagnose.Class{diagnose.RollingDeploy, diagnose.RemovedByAdmin},
	},
	{
		says:   "records waited for it for a whole max.poll.interval.ms ({limit}), and it committed next to none of them",
		seen:   (*loss).outlastedBatchUnderKIP848,
		fits:   []diagnose.Class{diagnose.PollInterval},
		doubts: noHeartbeats,
	},
	{
		says:   "it repeated the same offsets for a max.poll.interval.ms ({poll}) before it went, as aiokafka does",
		seen:   func(l *loss) bool { return l.stalledForDefaultPollLimit() || l.stalledEquallyTwice() },
		fits:   []diagnose.Class{diagnose.PollInterval},
		doubts: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says: "its partitions' lag grew for longer than a usual session timeout while it was a member",
		seen: (*loss).stalledPastUsualSession,
		fits: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says:     "it was evicted one session timeout after its max.poll.interval.ms ({silence})",
		seen:     (*loss).staticExceededPollLimit,
		excludes: []diagnose.Class{diagnose.ProcessReplaced},
		fits:     []diagnose.Class{diagnose.PollIntervalStatic},
		doubts:   []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.ClientUnreachable},
	},
	{
		says: "its last commit was too recent ({silence}) for max.poll.interval.ms and session timeout together",
		seen: func(l *loss) bool {
			return l.isStatic() && l.silence.known && l.rebalanceTimeout() > 0 && l.sessionTimeout() > 0 && l.silence.longest < l.pollLimitPlusSession() && !l.mayHaveCommittedInBatch()
		},
		assumes:  commitsBetweenPolls,
		unlikely: []diagnose.Class{diagnose.PollIntervalStatic},
	},
	{
		says:     "it's a static member, and those don't leave at their max.poll.interval.ms",
		seen:     (*loss).isStatic,
		excludes: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says:     "it's no static member",
		seen:     func(l *loss) bool { return !l.isStatic() },
		excludes: []diagnose.Class{diagnose.PollIntervalStatic},
	},
	{
		says:     "its client library has no max.poll.interval.ms ({library})",
		seen:     func(l *loss) bool { return l.lacksPollLimit() && !l.isWorker() },
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic},
	},
	{
		says:     "it's a Connect worker, which polls nothing in its own group",
		seen:     (*loss).isWorker,
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic},
	},

	// What its own metrics say.
	{
		says:     "its own metrics show that it went on polling (at most {polls} apart)",
		seen:     func(l *loss) bool { return l.processFroze() == diagnose.No },
		excludes: []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says: "it went on polling while its session ran out",
		seen: func(l *loss) bool {
			return l.processFroze() == diagnose.No && l.matchesSession() && l.history.noisyErrors
		},
		fits: []diagnose.Class{diagnose.ClientUnreachable},
	},
	{
		says:     "its own metrics show that it froze ({polls})",
		seen:     func(l *loss) bool { return l.processFroze() == diagnose.Yes },
		excludes: []diagnose.Class{diagnose.ClientUnreachable},
	},
	{
		says: "its own metrics show that it didn't poll in time ({polls}; its limit is {limit})",
		seen: func(l *loss) bool { return l.exceededPollLimit() == diagnose.Yes },
		fits: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "its own metrics show that it didn't poll in time ({polls}; its limit is {limit}), and it's a static member",
		seen: func(l *loss) bool { return l.exceededPollLimit() == diagnose.Yes && l.isStatic() },
		only: []diagnose.Class{diagnose.PollIntervalStatic},
	},
	{
		// The metrics of a new process would say nothing about the old one's polls.
		says: "its own metrics show that the same process polled in time (at most {polls} apart)",
		seen: func(l *loss) bool {
			return l.exceededPollLimit() == diagnose.No && l.rejoin.sameID
		},
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic},
	},
	{
		says:     "its own metrics show that its process ran on",
		seen:     func(l *loss) bool { return l.ranWithoutPolling() || l.client.ranOn },
		excludes: []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says: "its own metrics show that its process ran and didn't poll ({polls}), and it didn't leave",
		seen: func(l *loss) bool { return l.ranWithoutPolling() && l.sentNoLeave() },
		fits: []diagnose.Class{diagnose.RebalanceTimeout},
	},

	// Joining.
	{
		says: "it never committed and was evicted one rebalance timeout after it joined ({joined})",
		seen: func(l *loss) bool {
			return l.expiredAtRebalanceTimeout() && l.pollLimit() > 0 && l.declaredPollLimit() > 0
		},
		fits: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "it never committed, didn't leave, and was evicted one rebalance timeout after it joined ({joined})",
		seen: func(l *loss) bool { return l.expiredAtRebalanceTimeout() && !l.sentLeave() },
		fits: []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says:   "it never committed, like another member that hung: the owner before it, or the group's leader",
		seen:   (*loss).hungLikeAnother,
		doubts: []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says:     "it never committed, was out one session timeout after it joined ({joined}), and its client keeps trying",
		seen:     (*loss).syncedTooLate,
		excludes: []diagnose.Class{diagnose.RollingDeploy},
		fits:     []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says:     "it never committed, and was out too soon after it joined for any timeout",
		seen:     (*loss).leftAfterJoining,
		excludes: append([]diagnose.Class{diagnose.ProcessReplaced, diagnose.CoordinatorTrouble, diagnose.RebalanceTimeout, diagnose.PollIntervalStatic}, noHeartbeats...),
		fits:     []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says:     "it led the group, whose record is written at its leader's SyncGroup",
		seen:     (*loss).syncedAsLeader,
		excludes: []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says: "it had finished joining, never committed, and was out one session timeout later ({joined})",
		seen: (*loss).expiredAfterSync,
		fits: []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says:   "it committed nothing after its last rebalance, and was out one session timeout later",
		seen:   (*loss).mayHaveMissedLastSync,
		fits:   []diagnose.Class{diagnose.JoinSyncRace},
		doubts: []diagnose.Class{diagnose.ProcessReplaced},
	},
	{
		says:     "its own log has a rejected heartbeat, and no rejected SyncGroup",
		seen:     func(l *loss) bool { return !l.isFromLogOnly() && l.logsRejectedHeartbeat() && !l.logsLateSync() },
		assumes:  heartbeatsAfterSync,
		unlikely: []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says:  "it had only just joined or rejoined, and no commit of it was seen since",
		seen:  (*loss).mayHaveJustJoined,
		opens: []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says:     "it tried to finish joining after it had been evicted",
		seen:     (*loss).syncedAfterEviction,
		excludes: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone},
	},

	// A rebalance that waited for it.
	{
		says:    "a rebalance waited for it for longer than a usual session timeout ({listed})",
		seen:    (*loss).heldUpRebalanceForLong,
		assumes: hasUsualSession,
		fits:    []diagnose.Class{diagnose.RebalanceTimeout, diagnose.PollInterval},
	},
	{
		says:     "it kept heartbeating while the group waited for it ({listed})",
		seen:     (*loss).blockedRebalance,
		excludes: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.CoordinatorTrouble, diagnose.PollIntervalStatic},
		fits:     []diagnose.Class{diagnose.RebalanceTimeout},
	},
	{
		says: "nobody of the group committed for its rebalance timeout ({still})",
		seen: (*loss).commitsShowBlockedRebalance,
		fits: []diagnose.Class{diagnose.RebalanceTimeout},
	},
	{
		says:   "nobody of the group committed for longer than one silent member explains ({still})",
		seen:   (*loss).blockedOthersRebalance,
		doubts: []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.ClientUnreachable},
	},
	{
		says:   "it committed until a rebalance ended without it, whose other members never asked for their assignment",
		seen:   (*loss).workedThroughRebalance,
		fits:   []diagnose.Class{diagnose.RebalanceTimeout},
		doubts: append([]diagnose.Class{diagnose.SickLeader, diagnose.ProcessReplaced}, noHeartbeats...),
	},
	{
		says:   "the group had waited for it, and it left right after that ({leaves})",
		seen:   (*loss).leftAfterRebalanceTimeout,
		fits:   []diagnose.Class{diagnose.RebalanceTimeout},
		doubts: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "it committed less than its rebalance timeout ({limit}) before it was evicted",
		seen: func(l *loss) bool {
			return l.history.isClassic() && !l.blockedRebalance() && !l.commitsShowBlockedRebalance() && !l.workedThroughRebalance() && !l.wentAtRebalanceDeadline() && l.committedWithinRebalanceTimeout()
		},
		assumes:  commitsBetweenPolls,
		unlikely: []diagnose.Class{diagnose.RebalanceTimeout},
	},
	{
		says:   "a rebalance had waited for it for its rebalance timeout ({limit}), and its session ({session}) was still running",
		seen:   func(l *loss) bool { return l.wentAtRebalanceDeadline() && l.wentWithinSession() && !l.sentLeave() },
		fits:   []diagnose.Class{diagnose.RebalanceTimeout},
		doubts: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says:     "the rebalance took less than its rebalance timeout ({limit})",
		seen:     func(l *loss) bool { return l.rebalanceWasShort() && !l.workedThroughRebalance() },
		excludes: []diagnose.Class{diagnose.RebalanceTimeout},
	},
	{
		says:     "nobody else came or went with it, and no rebalance was seen before",
		seen:     (*loss).beganItsRebalance,
		assumes:  rebalancesHaveACause,
		unlikely: []diagnose.Class{diagnose.RebalanceTimeout},
	},
	{
		says:     "no rebalance was seen waiting for it",
		seen:     (*loss).wentWithoutWait,
		assumes:  waitsForLong,
		unlikely: []diagnose.Class{diagnose.RebalanceTimeout},
	},
	{
		says:     "it still held partitions one rebalance timeout ({limit}) after it was asked to give them up",
		seen:     (*loss).missedRevokeDeadline,
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.SessionTimeout, diagnose.ClientUnreachable},
		fits:     []diagnose.Class{diagnose.RebalanceTimeout},
	},
	{
		says:     "it had no partitions to give up, or was only just asked to",
		seen:     (*loss).hadNothingToRevoke,
		excludes: []diagnose.Class{diagnose.RebalanceTimeout},
	},
	{
		says:     "the group waited for it, its leader, to assign the partitions",
		seen:     (*loss).groupWaitedForAssignment,
		excludes: []diagnose.Class{diagnose.RebalanceTimeout},
		fits:     []diagnose.Class{diagnose.SickLeader},
		doubts:   []diagnose.Class{diagnose.PollInterval},
	},
	{
		says:   "it led a rebalance that never ended, and nobody of the group committed meanwhile",
		seen:   (*loss).ledUnfinishedRebalance,
		fits:   []diagnose.Class{diagnose.SickLeader},
		doubts: append([]diagnose.Class{diagnose.PollInterval, diagnose.RebalanceTimeout, diagnose.ProcessReplaced}, noHeartbeats...),
	},

	{
		says:   "it never got an assignment, like others: their rebalances never ended",
		seen:   (*loss).wasLostInEndlessRebalance,
		fits:   []diagnose.Class{diagnose.SickLeader},
		doubts: append([]diagnose.Class{diagnose.PollInterval, diagnose.RebalanceTimeout, diagnose.ProcessReplaced}, noHeartbeats...),
	},
	{
		says: "a rebalance before it was evicted never ended",
		seen: func(l *loss) bool {
			return l.skippedGeneration() && (!l.history.compareRecords(l.record).hasNewMember || l.wasGroupLeader() && !l.blockedRebalance()) && !l.sentLeave()
		},
		opens: []diagnose.Class{diagnose.SickLeader},
	},

	// The coordinator.
	{
		says: "its coordinator was in trouble ({coordinator})",
		seen: func(l *loss) bool { return l.coordinator.healthy == diagnose.No },
		fits: []diagnose.Class{diagnose.CoordinatorTrouble},
	},
	{
		says: "its coordinator was in trouble that no client makes ({coordinator})",
		seen: func(l *loss) bool { return l.coordinator.healthy == diagnose.No && l.coordinator.sure },
		only: []diagnose.Class{diagnose.CoordinatorTrouble},
	},
	{
		says:     "its coordinator was healthy ({coordinator})",
		seen:     func(l *loss) bool { return l.coordinator.healthy == diagnose.Yes && !l.logsFormerCoordinator() },
		excludes: []diagnose.Class{diagnose.CoordinatorTrouble},
	},
	{
		says:     "this cluster's coordinator isn't Apache Kafka's",
		seen:     func(l *loss) bool { return l.history.facts.NotApacheKafka() },
		excludes: []diagnose.Class{diagnose.CoordinatorTrouble, diagnose.GroupMetadataLost},
	},
	{
		says: "the group's state was reset as it was evicted ({rebirth})",
		seen: (*loss).droppedAtStateLoss,
		only: []diagnose.Class{diagnose.GroupMetadataLost},
	},
	{
		says:  "all members went at once, and whether the group's state was lost isn't visible",
		seen:  (*loss).mayBeStateLoss,
		opens: []diagnose.Class{diagnose.GroupMetadataLost},
	},

	{
		says:  "its own log names a coordinator that didn't answer ({silent}), and the group has another one now",
		seen:  (*loss).logsFormerCoordinator,
		opens: []diagnose.Class{diagnose.CoordinatorTrouble},
	},

	// What a log says in so many words.
	{
		says:        "the broker's log says that an admin removed it",
		seen:        func(l *loss) bool { return l.hasLogLine(diagnose.LogAdminRemoved) },
		isStatement: true,
		only:        []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says:        "a log says that its max.poll.interval.ms ran out",
		seen:        (*loss).logsPollLimit,
		isStatement: true,
		only:        []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic},
	},
	{
		says:        "the broker's log says that it never finished joining",
		seen:        func(l *loss) bool { return l.hasLogLine(diagnose.LogPendingSync, diagnose.LogPendingMember) },
		isStatement: true,
		only:        []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says:        "the broker's log says that it hadn't rejoined in time",
		seen:        func(l *loss) bool { return l.hasLogLine(diagnose.LogNotJoined, diagnose.LogRevokeSlow) },
		isStatement: true,
		only:        []diagnose.Class{diagnose.RebalanceTimeout},
	},
	{
		says: "a log says that it closed",
		seen: (*loss).logsClose,
		only: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says: "the broker's log says that its session ran out",
		seen: func(l *loss) bool {
			return l.history.isClassic() && l.hasLogLine(diagnose.LogMemberFailed, diagnose.LogMemberExpired)
		},
		excludes: []diagnose.Class{diagnose.RollingDeploy, diagnose.RemovedByAdmin},
	},
	{
		says:     "a log says that its session ran out, and its library ({library}) leaves at a poll timeout",
		seen:     func(l *loss) bool { return l.logsExpiry() && l.reactionToLatePoll() == clientlib.PollTimerLeaves },
		excludes: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says:     "a log says that its session ran out",
		seen:     func(l *loss) bool { return l.logsExpiry() && l.history.isClassic() },
		assumes:  leavesAtPollTimeout,
		unlikely: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "its own log says that its session timed out",
		seen: (*loss).logsOnlySessionTimeout,
		excludes: []diagnose.Class{
			diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.JoinSyncRace, diagnose.RebalanceTimeout,
			diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.RollingDeploy, diagnose.RemovedByAdmin,
		},
		fits: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
	},
	{
		says: "its own log counts far more than its session timeout without an answer: it noticed late, so it had frozen",
		seen: func(l *loss) bool { return l.logShowsProcessRan() == diagnose.No },
		only: []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says: "its own log shows that it ran, and that nothing answered",
		seen: func(l *loss) bool { return l.logShowsProcessRan() == diagnose.Yes && !l.logsFormerCoordinator() },
		only: []diagnose.Class{diagnose.ClientUnreachable},
	},

	// What the lines of a log say together, where there is nothing else.
	{
		says: "a log says that its heartbeats didn't arrive",
		seen: (*loss).logsSilence,
		fits: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
	},
	{
		says: "its own log says that its session timed out, and tells of no poll timeout",
		seen: func(l *loss) bool {
			return l.isFromLogOnly() && l.hasLogLine(diagnose.LogSessionTimedOut) && !l.logsPollLimit()
		},
		excludes: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "the coordinator didn't know it any more, and that doesn't say why",
		seen: func(l *loss) bool {
			return l.isFromLogOnly() && l.hasLogLine(diagnose.LogHeartbeatUnknown, diagnose.LogMemberUnknown, diagnose.LogCommitFailed)
		},
		opens: []diagnose.Class{diagnose.JoinSyncRace, diagnose.RemovedByAdmin, diagnose.GroupMetadataLost},
	},
	{
		says:     "its own log has a rejected heartbeat, which a client that closes doesn't send",
		seen:     func(l *loss) bool { return !l.isFromLogOnly() && l.logsRejectedHeartbeat() },
		excludes: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says:     "its own log goes on after that, so its process lived",
		seen:     (*loss).logShowsProcessLived,
		excludes: []diagnose.Class{diagnose.ProcessGone, diagnose.ProcessReplaced},
	},
	{
		says: "its SyncGroup was rejected, so it was lost while it joined",
		seen: func(l *loss) bool { return l.logsLateSync() && !l.sawLeaderStall() },
		fits: []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says:        "its SyncGroup was rejected, and the group had waited for its assignment",
		seen:        func(l *loss) bool { return l.logsLateSync() && l.sawLeaderStall() },
		isStatement: true,
		only:        []diagnose.Class{diagnose.SickLeader},
	},
	{
		says: "a member gave up waiting for the assignment, which the group's leader hands out",
		seen: func(l *loss) bool { return l.hasLogLine(diagnose.LogLeaderDisconnect) },
		fits: []diagnose.Class{diagnose.SickLeader},
	},
	{
		says:     "a client was told that its group doesn't exist",
		seen:     func(l *loss) bool { return l.hasLogLine(diagnose.LogGroupGone) },
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.RollingDeploy, diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.RebalanceTimeout, diagnose.CoordinatorTrouble},
		fits:     []diagnose.Class{diagnose.GroupMetadataLost},
		opens:    []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says: "the rejected commit is the one that a client sends as it polls again, and no heartbeat was rejected",
		seen: (*loss).onlyAutoCommitFailed,
		fits: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "its commit or join was rejected long after a rebalance had begun ({late}); by default, a rebalance waits at most a minute for this client",
		seen: (*loss).committedPastRebalance,
		fits: []diagnose.Class{diagnose.RebalanceTimeout},
	},
	{
		says: "what it writes to had been in trouble for minutes when its commit was rejected",
		seen: (*loss).downstreamWasFailing,
		fits: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "a log says that a process was told to stop shortly before",
		seen: func(l *loss) bool { return l.text.Stopped(text.LossKinds...) },
		only: []diagnose.Class{diagnose.RollingDeploy, diagnose.ProcessReplaced},
	},
	{
		says: "a log says that its process was killed shortly before",
		seen: (*loss).logsKill,
		only: []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says:   "a new member of the same client had joined before it was evicted",
		seen:   func(l *loss) bool { return l.isFromLogOnly() && l.successor != "" },
		fits:   []diagnose.Class{diagnose.ProcessReplaced},
		doubts: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
	},
}
