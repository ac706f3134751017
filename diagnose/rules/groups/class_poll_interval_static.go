package groups

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// pollIntervalStatic is a poll timeout of a static member. Such a member sends no LeaveGroup. Its heartbeats stop at
// max.poll.interval.ms, and its session runs out after that.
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

// staticExceededPollLimit reports whether a static member was evicted for a poll timeout. At max.poll.interval.ms such
// a member only stops its heartbeats, so it must have been dropped one session timeout after that. Its heartbeats or
// its metrics must also show that the process was running meanwhile.
func (l *loss) staticExceededPollLimit() bool {
	if !l.isStatic() || l.hadNothingToReadAt(l.droppedBy.Add(-l.rebalanceTimeout())) {
		return false
	}

	return l.pollDeadline().isDue() && (l.wentAfterSessionDeadline() || l.ranWithoutPolling())
}
