package groups

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// A static member that stops polling sends no leave: its heartbeats stop at the poll
// limit, and the session runs out after that.
var pollIntervalStatic = lossCause{
	Rule: diagnose.Rule{
		Class: diagnose.PollIntervalStatic,
		Corroboration: []string{
			"last-poll-seconds-ago or time-between-poll-max of the client reached max.poll.interval.ms",
			"the member came back under its instance id",
		},
		Provides: batchSpecs(),
		Source:   "KIP-345: a static member sends no LeaveGroup; measured: dropped 17.3 to 19 s after the last commit with a max.poll.interval.ms of 12 s and a session timeout of 6 s, no error 25",
	},
	timer:           pollTimer,
	usual:           true,
	rejoinsByItself: true,
	recurs:          true,
	causedByBatch:   true,
	defaultReason:   "a static member past its max.poll.interval.ms is evicted without leaving",
	cause:           describeSlowBatch,
	describeCheck:   describePollCheck,
	missing:         noteRejoinUnknown,
}

// pollLimitPlusSession is the shortest silence of a static member that stops polling: max.poll.interval.ms, then
// its session timeout. A background commit after the last poll shortens it (measured with librdkafka: 16.2 s for
// 12 s and 6 s).
func (l *loss) pollLimitPlusSession() time.Duration {
	return l.rebalanceTimeout() + l.minSilenceToExpire() - min(l.silence.commitInterval, l.heartbeatInterval())
}

// staticExceededPollLimit reports whether a static member was silent for max.poll.interval.ms plus its session
// timeout, while its heartbeats or its metrics show that the process ran.
func (l *loss) staticExceededPollLimit() bool {
	if !l.isStatic() || l.rebalanceTimeout() == 0 {
		return false
	}

	// Records that waited for just both timeouts are no coincidence, whatever the member's commit interval.
	if l.silence.waited == diagnose.Yes {
		lastSignOfLife := moment.Later(l.silence.lastCommit, l.joined)
		waited := l.droppedBy.Sub(moment.Later(l.silence.waitedSince, lastSignOfLife))

		pastSession := waited - l.sessionTimeout()
		matchesBothTimeouts := (pastSession - l.rebalanceTimeout()).Abs() <= exactWithin

		// A short limit vanishes in that tolerance, so that a process which froze would match too.
		matchesSessionAlone := pastSession <= max(l.rebalanceTimeout()/2, defaultHeartbeat+clockSkew)

		if matchesBothTimeouts && !matchesSessionAlone && l.sessionTimeout() > 2*exactWithin {
			return true
		}
	}

	if !l.silence.known || l.gotRecordsTooLateForPollLimit() {
		return false
	}

	processRan := l.outlivedSession() || l.ranWithoutPolling()
	if !processRan {
		return false
	}

	atMost := l.rebalanceTimeout() + l.sessionTimeout() + l.heartbeatInterval() + l.silence.commitInterval

	return l.silence.longest >= l.pollLimitPlusSession() && l.silence.shortest <= atMost
}
