package groups

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// sessionTimeout is the cause in which a process stands still, as in a long GC pause. It sends no heartbeats, and its
// session runs out.
var sessionTimeout = lossCause{
	Rule: diagnose.Rule{
		Class: diagnose.SessionTimeout,
		Corroboration: []string{
			"the member came back",
			"its own metrics show a hole as long as the silence",
			"garbage collection or CPU throttling that long names the reason; less refutes it",
		},
		Source:   "Kafka GroupCoordinator heartbeat expiry; measured: silence 6.0 s of 6 s in 5 runs, error 25 on either heartbeat or commit (a race)",
		Provides: append(lossSpecs(), makeOptional(crashSiteSpecs())...),
	},
	timer: sessionTimer,
	// A long silence alone doesn't prove a poll timeout, since slow members delay the record of any drop.
	usual:           true,
	rejoinsByItself: true,
	recurs:          true,
	defaultReason:   "nothing shows that its heartbeats went on",
	cause:           func(l *loss, n int) clause { return listPauseReasons(l, n)[0] },
	ownFacts:        listSuspectedCrashFacts,
	describeCheck: func(l *loss) string {
		if l.rejoin == nil {
			return "Whether its process still runs."
		}
		return describeSilenceCheck(l)
	},
}
