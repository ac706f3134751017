package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/logcause"
)

// A log line that names a timeout outranks what the rules infer from timing. So the functions here take care to read no
// more into a line than it proves.

// wakeUpSpan is the time within which a client that wakes from a freeze logs everything that it has missed.
const wakeUpSpan = 10 * time.Second

// logsPollLimit reports whether a log says that the member's max.poll.interval.ms ran out. That doesn't count if
// another timer had evicted it first: a process that wakes from a long freeze finds both timers run out.
func (l *loss) logsPollLimit() bool {
	if l.wasFencedIn(stateStable) || l.wasFencedIn(stateReconciling) {
		return false
	}

	return l.anyLogLine(func(line diagnose.LogFinding) bool {
		isPollTimeout := line.Kind == diagnose.LogPollTimeout || line.Kind == diagnose.LogPollOvershoot

		return isPollTimeout && !l.sessionExpiredBefore(line) && !l.missedRebalanceFirst()
	})
}

// missedRebalanceFirst reports whether a rebalance timed out on the member before its poll timer ran out. That happens
// when a rebalance callback blocks: the poll timer starts a moment after the rebalance, and the client logs a poll
// timeout that isn't the cause.
func (l *loss) missedRebalanceFirst() bool {
	if l.missedRevokeDeadline() {
		return true
	}

	return l.blockedRebalance() && l.commitsShowBlockedRebalance() && l.tooSoonAfterCommitForPollLimit()
}

// sessionExpiredBefore reports whether the member had lost its session when it logged a poll timeout.
func (l *loss) sessionExpiredBefore(pollTimeout diagnose.LogFinding) bool {
	if pollTimeout.First.IsZero() {
		return false
	}

	isLoggedWithIt := func(line diagnose.LogFinding) bool {
		// If a log is the only evidence, the lines may repeat for several losses. Their last occurrences are then
		// compared too.
		endsWithIt := l.isFromLogOnly() && line.Last.Sub(pollTimeout.Last).Abs() <= wakeUpSpan
		beginsWithIt := line.First.Sub(pollTimeout.First).Abs() <= wakeUpSpan

		return line.Kind == diagnose.LogSessionTimedOut && (beginsWithIt || endsWithIt)
	}

	if l.anyLogLine(isLoggedWithIt) {
		return true
	}

	// The log's clock may be off. So a poll timeout that is logged after the drop is dismissed only if the drop also
	// matches the session timeout.
	wasDroppedBefore := pollTimeout.First.Sub(l.droppedBy) > wakeUpSpan

	return wasDroppedBefore && l.wasSilentForSession() && l.tooSoonAfterCommitForPollLimit()
}

// logsExpiry reports whether the coordinator's log says that the member's session ran out. That proves only that its
// heartbeats stopped. Some clients also stop them at a poll timeout.
func (l *loss) logsExpiry() bool {
	return l.hasLogLine(diagnose.LogMemberFailed, diagnose.LogMemberExpired)
}

// logsLateSync reports whether the member's SyncGroup was rejected, so that it was dropped after its JoinGroup.
func (l *loss) logsLateSync() bool { return l.hasLogLine(diagnose.LogSyncUnknown) }

// logsExpiredNewID reports whether the coordinator rejected a JoinGroup because the member id that it had just handed
// out had already expired. Java's log line says so. For other clients it shows as a second rejected JoinGroup with no
// successful join in between.
func (l *loss) logsExpiredNewID() bool {
	if !l.isFromLogOnly() || l.hasLogLine(diagnose.LogSessionTimedOut) {
		return false
	}

	return l.anyLogLine(func(line diagnose.LogFinding) bool {
		if line.Request != diagnose.LogRequestJoinGroup {
			return false
		}

		meanwhile := l.text.Where(func(other diagnose.LogFinding) bool {
			return !other.IsFromOtherProcess(line) && other.MayBeWithin(line.First, line.Last)
		})
		triedInVain := meanwhile.Has(diagnose.LogRejoin) && !meanwhile.Has(diagnose.LogJoined, diagnose.LogSynced)

		return line.Detail == logcause.NoGenerationYet || (triedInVain && line.Last.Sub(line.First) >= shortestSession)
	})
}

// logsRejectedHeartbeat reports whether the member's own log says that the coordinator didn't know its id any more.
func (l *loss) logsRejectedHeartbeat() bool { return l.hasLogLine(diagnose.LogHeartbeatUnknown) }

// mayHaveQueuedBehindCommits reports whether librdkafka says that a heartbeat timed out behind a commit on their shared
// connection, and the member may commit often enough to cause that. A slow link or a frozen coordinator gives that line too.
func (l *loss) mayHaveQueuedBehindCommits() bool {
	if l.silence.known && l.usualCommitInterval() >= time.Second {
		return false
	}

	isHeldBack := func(line diagnose.LogFinding) bool {
		return line.Request == "Heartbeat" && line.HeldBackBy == "OffsetCommit"
	}

	logsHeldBack := func(other *loss) bool { return other.anyLogLine(isHeldBack) }
	anyLogsHeldBack := func() bool { return slices.ContainsFunc(l.history.losses, logsHeldBack) }

	return logsHeldBack(l) || l.history.lossCache.logsHeldBack.get(anyLogsHeldBack)
}

// evictionLines are what a client writes when it learns of its eviction.
var evictionLines = []diagnose.LogKind{
	diagnose.LogHeartbeatUnknown, diagnose.LogMemberUnknown, diagnose.LogSyncUnknown, diagnose.LogCommitFailed,
	diagnose.LogAutoCommitFailed, diagnose.LogSessionTimedOut,
}

// logShowsProcessLived reports whether the member's own log goes on after its eviction.
func (l *loss) logShowsProcessLived() bool {
	if l.isFromLogOnly() {
		return l.hasClientLog()
	}

	return l.anyLogLine(func(line diagnose.LogFinding) bool {
		return line.By != "broker" && slices.Contains(evictionLines, line.Kind)
	})
}

// usedIDThatLeavingForgets reports whether a classic member used its old id after the drop, which speaks against a poll
// timeout: a client that leaves the group forgets its id. Some clients still send one commit after leaving. So a
// rejected commit alone doesn't count if the timing fits a poll timeout.
func (l *loss) usedIDThatLeavingForgets() bool {
	if !l.usedOldID() || !l.history.isClassic() {
		return false
	}

	return l.oldIDUse.byHeartbeat || (!l.pollDeadline().isDue() && !l.exceededPollLimitWhileCommitting())
}

// logsFormerCoordinator reports whether librdkafka logged a session timeout at a broker that no longer coordinates the
// group, so that this broker may have been the trouble. The answer is false if the consumer's process had frozen, or if
// other members' commits were accepted meanwhile.
func (l *loss) logsFormerCoordinator() bool {
	present := l.history.group.Coordinator
	hasMoved := present >= 0 && l.findSilentBroker() != present

	return hasMoved && l.logShowsProcessRan() != diagnose.No && !l.silence.survivorsCommitted
}

// findSilentBroker returns the broker that the member's own log says didn't answer, or else the present coordinator.
func (l *loss) findSilentBroker() int32 {
	for _, i := range l.logLines {
		line := l.history.facts.Evidence.LogText.Findings[i]
		if line.Kind == diagnose.LogSessionTimedOut && line.Node != nil {
			return *line.Node
		}
	}

	return l.history.group.Coordinator
}

// memberState is the state of a KIP-848 member, as Java's client logs it.
type memberState string

const (
	stateStable      memberState = "STABLE"
	stateReconciling memberState = "RECONCILING"
)

// isFencingLine reports whether a line is the one in which Java's KIP-848 client says that it was fenced. The line's
// Detail is the member's state at that time, such as STABLE.
func isFencingLine(line diagnose.LogFinding) bool {
	return line.Kind == diagnose.LogHeartbeatUnknown && line.By == "java" && line.Detail != ""
}

// wasFencedIn reports whether a log is the only evidence, and shows that the member was fenced in that state and no
// other. If its poll timer had run out first, it would have become STALE instead.
func (l *loss) wasFencedIn(state memberState) bool {
	isInState := func(line diagnose.LogFinding) bool { return isFencingLine(line) && line.Detail == string(state) }
	isInOtherState := func(line diagnose.LogFinding) bool { return isFencingLine(line) && line.Detail != string(state) }

	hasOtherEnd := l.anyLogLine(isInOtherState) || l.hasLogLine(diagnose.LogPollTimeout)

	return l.isFromLogOnly() && l.anyLogLine(isInState) && !hasOtherEnd
}
