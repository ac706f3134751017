package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A log line that names a timeout outranks what the rules infer from timing. So the functions here take care to read no
// more into a line than it proves.

// wakeUpSpan is the time within which a client that wakes from a freeze logs everything that it has missed.
const wakeUpSpan = 10 * time.Second

// logsPollLimit reports whether a log says that the member's max.poll.interval.ms ran out. That doesn't count if
// another timer had evicted it first: a process that wakes from a long freeze finds both timers run out.
func (l *loss) logsPollLimit() bool {
	if l.wasFencedIn(diagnose.LogWhileStable) || l.wasFencedIn(diagnose.LogWhileReconciling) {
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

// sessionExpiredBefore reports whether the member's session had already expired when it logged a poll timeout. A
// process that wakes from a long freeze logs both timeouts at once, and the poll timeout then isn't what evicted it.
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

// logsLateSync reports whether a log says that the member's SyncGroup was rejected because its id was unknown. The
// coordinator had then dropped the member between its JoinGroup and its SyncGroup.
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

		return line.Reason == diagnose.LogBeforeFirstSync || (triedInVain && line.Last.Sub(line.First) >= shortestSession)
	})
}

// logsRejectedHeartbeat reports whether the member's own log says that the coordinator didn't know its id any more.
func (l *loss) logsRejectedHeartbeat() bool { return l.hasLogLine(diagnose.LogHeartbeatUnknown) }

// mayHaveQueuedBehindCommits reports whether the member's heartbeats may have been held up by its own commits.
// librdkafka sends both over one connection, and logs when a heartbeat timed out behind a commit. A slow link or a
// frozen coordinator causes that line too, so it doesn't count for a member that is known to commit at most once a
// second.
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

// logShowsProcessLived reports whether the member's client has logged its own eviction, which shows that its process
// was still alive afterwards.
func (l *loss) logShowsProcessLived() bool {
	if l.isFromLogOnly() {
		return l.hasClientLog()
	}

	return l.anyLogLine(func(line diagnose.LogFinding) bool {
		return line.By != "broker" && slices.Contains(evictionLines, line.Kind)
	})
}

// usedIDThatLeavingForgets reports whether a classic member sent a request with its old id after its drop, in a way
// that speaks against a poll timeout. A client that leaves over a poll timeout forgets its id, so it shouldn't send
// such a request. Some clients still send one commit, though. So a rejected commit alone doesn't count if the timing
// fits a poll timeout.
func (l *loss) usedIDThatLeavingForgets() bool {
	if !l.usedOldID() || !l.history.isClassic() {
		return false
	}

	return l.oldIDUse.byHeartbeat || (!l.pollDeadline().isDue() && !l.exceededPollLimitWhileCommitting())
}

// logsFormerCoordinator reports whether the broker that failed to answer the member, according to librdkafka's line
// about a session timeout, no longer coordinates the group. That broker may then have been the trouble. The answer is
// false if the consumer's process had frozen, or if other members' commits were accepted meanwhile.
func (l *loss) logsFormerCoordinator() bool {
	present := l.history.group.Coordinator
	hasMoved := present >= 0 && l.findSilentBroker() != present

	return hasMoved && l.logShowsProcessRan() != diagnose.No && !l.silence.survivorsCommitted
}

// findSilentBroker returns the id of the broker that failed to answer the lost member before its session timed out, as
// the member's own log names it. If the log names none, it returns the group's present coordinator. The two differ when
// the group has moved to another coordinator since.
func (l *loss) findSilentBroker() int32 {
	for _, i := range l.logLines {
		line := l.history.facts.Evidence.LogText.Findings[i]
		if line.Kind == diagnose.LogSessionTimedOut && line.Node != nil {
			return *line.Node
		}
	}

	return l.history.group.Coordinator
}

// isFencingLine reports whether a line is the one in which Java's KIP-848 client says that it was fenced. The line's
// Reason is the member's state at that time.
func isFencingLine(line diagnose.LogFinding) bool {
	return line.Kind == diagnose.LogHeartbeatUnknown && line.By == "java" && line.Reason != ""
}

// wasFencedIn reports whether the log of a Java KIP-848 consumer says that the coordinator fenced the member while it
// was in the given state, such as STABLE, and in no other. That rules out a poll timeout, which would have made the
// member STALE first. It is false unless a log is the only evidence of the loss.
func (l *loss) wasFencedIn(state diagnose.LogReason) bool {
	isInState := func(line diagnose.LogFinding) bool { return isFencingLine(line) && line.Reason == state }
	isInOtherState := func(line diagnose.LogFinding) bool { return isFencingLine(line) && line.Reason != state }

	hasOtherEnd := l.anyLogLine(isInOtherState) || l.hasLogLine(diagnose.LogPollTimeout)

	return l.isFromLogOnly() && l.anyLogLine(isInState) && !hasOtherEnd
}
