package groups

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
)

// logClues are the clues from the logs of clients and brokers.
var logClues = []clue{
	// Lines that name the cause, or the timer that ran out.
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
		seen:     func(l *loss) bool { return l.logsExpiry() && l.surelyLeavesAtPollLimit() },
		excludes: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says:     "a log says that its session ran out",
		seen:     func(l *loss) bool { return l.logsExpiry() && l.history.isClassic() && !l.mayStaySilentAtPollLimit() },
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

	// What follows from several lines together, mostly where a log is the only evidence.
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
		says: "its own log says that it was fenced while it was STABLE, and not at a poll timeout or in a revocation",
		seen: func(l *loss) bool { return l.wasFencedIn(diagnose.LogWhileStable) },
		excludes: []diagnose.Class{
			diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.RebalanceTimeout, diagnose.JoinSyncRace,
			diagnose.SickLeader, diagnose.RollingDeploy,
		},
		fits: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
	},
	{
		says: "its own log says that it was fenced while it was still RECONCILING its partitions",
		seen: func(l *loss) bool { return l.wasFencedIn(diagnose.LogWhileReconciling) },
		excludes: []diagnose.Class{
			diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.JoinSyncRace, diagnose.SickLeader, diagnose.RollingDeploy,
		},
		fits: []diagnose.Class{diagnose.RebalanceTimeout},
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
		says:        "its SyncGroup was rejected, and no commit of it was seen since it joined",
		seen:        func(l *loss) bool { return l.logsLateSync() && l.wasLastSeenJoining() },
		isStatement: true,
		only:        []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says: "its log shows that it came back with a new member id only after that had expired, so it never finished joining",
		seen: (*loss).logsExpiredNewID,
		fits: []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says:     "its log shows that it had no generation yet, and so no batch to be late with",
		seen:     func(l *loss) bool { return l.logsExpiredNewID() && !l.hasPollTimeoutLine() },
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.RebalanceTimeout},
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
		says: "a client was told that its group doesn't exist",
		seen: func(l *loss) bool { return l.hasLogLine(diagnose.LogGroupGone) },
		excludes: []diagnose.Class{
			diagnose.PollInterval, diagnose.RollingDeploy, diagnose.SessionTimeout, diagnose.ClientUnreachable,
			diagnose.RebalanceTimeout, diagnose.CoordinatorTrouble,
		},
		fits:  []diagnose.Class{diagnose.GroupMetadataLost},
		opens: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says: "the rejected commit is the one that a client sends as it polls again, and no heartbeat was rejected",
		seen: (*loss).onlyAutoCommitFailed,
		fits: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "its commit or join was rejected long after a rebalance had begun ({late}); by default, a rebalance waits at most a minute for this client",
		seen: (*loss).wasRejectedLongAfterRebalance,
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
		says: "its own log shows that its process crashed",
		seen: (*loss).logsCrash,
		only: []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says:     "its own log covers that time, and has no poll timeout",
		seen:     (*loss).logLacksPollTimeout,
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic},
	},
	{
		says:   "a new member of the same client had joined before it was evicted",
		seen:   func(l *loss) bool { return l.isFromLogOnly() && l.successor != "" },
		fits:   []diagnose.Class{diagnose.ProcessReplaced},
		doubts: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
	},
}
