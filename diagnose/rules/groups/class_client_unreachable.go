package groups

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// clientUnreachable is the cause in which the network silently drops the heartbeats of a healthy process.
var clientUnreachable = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.ClientUnreachable,
		Needs:         []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedClientMetrics},
		Corroboration: []string{"the old member id was used after the eviction"},
		Source:        "measured: from the broker a silent network and a stalled process look the same; time-between-poll-max is at most 1.1 s in the first and as long as the stall (10.0 to 20.0 s) in the second",
	},
	timer:           sessionTimer,
	rejoinsByItself: true,
	recurs:          true,
	defaultReason:   "a silent network looks the same from the broker",
	cause:           describeUnansweredHeartbeats,
	describeCheck:   describeSilenceCheck,
	missing: func(l *loss) []string {
		if l.silence.known || l.stall.isSampled {
			return nil
		}
		return []string{"how long it was silent: its commits were not read"}
	},
}

func describeUnansweredHeartbeats(l *loss, n int) clause {
	if l.mayHaveQueuedBehindCommits() {
		return clause{"heartbeats", "timed out behind commits"}
	}

	return clause{say.Fitting(n, "its network", "their network"), "failed"}
}
