package groups

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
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
	returns: true, recurs: true, byBatch: true, otherwise: "a static member past its max.poll.interval.ms is evicted without leaving",
	cause:         slowBatch,
	describeCheck: describePollCheck,
	missing:       returnUnseen,
}

// bothLimits is the shortest silence that poll limit and session timeout make one
// after the other: the session counts from the last heartbeat, and a client that
// commits in the background does so once more after its last poll (measured with
// librdkafka: 16.2 s for 12 s and 6 s).
func (l *loss) bothLimits() time.Duration {
	return l.rebalance() + l.silentAtLeast() - min(l.sil.rhythm, l.heartbeat())
}

// staticOverslept says that a static member was silent for its poll limit and
// one session timeout, one after the other. Its session alone would have run out
// long before, so its heartbeats went on until the poll limit; or its own metrics
// show that its process ran all the time.
func (l *loss) staticOverslept() bool {
	if !l.static() || l.rebalance() == 0 || !l.sil.known || !l.pastSession() && !l.busyAlive() {
		return false
	}
	most := l.rebalance() + l.session() + l.heartbeat() + l.sil.rhythm
	return l.sil.hi >= l.bothLimits() && l.sil.lo <= most
}
