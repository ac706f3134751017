package groups

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// rebalanceClues are about the rebalance in which the member was lost, and about its coordinator.
var rebalanceClues = []clue{
	// Whether the member had finished joining.
	{
		says: "it never committed, and went one max.poll.interval.ms ({limit}) after it got its partitions",
		seen: func(l *loss) bool {
			return l.leftInFirstBatch() || (l.expiredAtSyncDeadline() && l.declaredPollLimit() > 0)
		},
		fits: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "it never committed, wasn't seen to leave, and was evicted one rebalance timeout after it joined ({joined})",
		seen: func(l *loss) bool { return l.expiredAtSyncDeadline() && !l.sentLeave() },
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
		says: "it never committed, and was out too soon after it joined for any timeout",
		seen: (*loss).leftAfterJoining,
		excludes: append([]diagnose.Class{
			diagnose.ProcessReplaced, diagnose.CoordinatorTrouble, diagnose.RebalanceTimeout, diagnose.PollIntervalStatic,
		}, noHeartbeats...),
		fits: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says:     "it went right after a commit ({silence}), so the rejected SyncGroup in the log is another member's",
		seen:     func(l *loss) bool { return l.logsLateSync() && l.leftRightAfterCommit() },
		excludes: []diagnose.Class{diagnose.JoinSyncRace},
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
		says:   "it fell silent as it got a record at which another owner was lost too",
		seen:   (*loss).expiredAtSameRecord,
		fits:   []diagnose.Class{diagnose.SessionTimeout},
		doubts: []diagnose.Class{diagnose.JoinSyncRace},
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

	// Whether a rebalance waited for the member.
	{
		says:    "a rebalance waited for it for longer than a usual session timeout ({listed})",
		seen:    (*loss).heldUpRebalanceForLong,
		assumes: hasUsualSession,
		fits:    []diagnose.Class{diagnose.RebalanceTimeout, diagnose.PollInterval},
	},
	{
		says: "it kept heartbeating while the group waited for it ({listed})",
		seen: (*loss).blockedRebalance,
		excludes: []diagnose.Class{
			diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced,
			diagnose.CoordinatorTrouble, diagnose.PollIntervalStatic,
		},
		fits: []diagnose.Class{diagnose.RebalanceTimeout},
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
			switch {
			case !l.history.isClassic():
				return false
			case l.blockedRebalance(), l.commitsShowBlockedRebalance():
				return false
			case l.workedThroughRebalance(), l.wentAtRebalanceDeadline():
				return false
			default:
				return l.committedWithinRebalanceTimeout()
			}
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
		seen:     func(l *loss) bool { return l.rebalanceDeadline().isTooEarly() && !l.workedThroughRebalance() },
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
		seen:     (*loss).wentWithoutRebalanceWait,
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
		seen:   func(l *loss) bool { return l.ledUnfinishedRebalance() && !l.wasRestartedInRebalance() },
		fits:   []diagnose.Class{diagnose.SickLeader},
		doubts: append([]diagnose.Class{diagnose.PollInterval, diagnose.RebalanceTimeout, diagnose.ProcessReplaced}, noHeartbeats...),
	},

	{
		says:   "it never got an assignment, like others: their rebalances never ended",
		seen:   func(l *loss) bool { return l.wasLostInEndlessRebalance() && !l.wasRestartedInRebalance() },
		fits:   []diagnose.Class{diagnose.SickLeader},
		doubts: append([]diagnose.Class{diagnose.PollInterval, diagnose.RebalanceTimeout, diagnose.ProcessReplaced}, noHeartbeats...),
	},
	{
		says:   "its client joined again and again from its host, while a rebalance that never ended still listed it",
		seen:   func(l *loss) bool { return l.wentInUnfinishedRebalance() && l.wasRestartedInRebalance() },
		fits:   []diagnose.Class{diagnose.ProcessReplaced},
		doubts: append([]diagnose.Class{diagnose.PollInterval, diagnose.RebalanceTimeout}, noHeartbeats...),
	},
	{
		says: "a rebalance before it was evicted never ended",
		seen: func(l *loss) bool {
			if !l.skippedGeneration() || l.sentLeave() {
				return false
			}

			nobodyJoined := !l.history.compareRecords(l.record).hasNewMember

			return nobodyJoined || (l.wasGroupLeader() && !l.blockedRebalance())
		},
		opens: []diagnose.Class{diagnose.SickLeader},
	},

	// Whether the coordinator was healthy, and kept the group's state.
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
}
