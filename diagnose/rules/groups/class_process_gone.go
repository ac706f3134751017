package groups

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// processGone is the cause in which the consumer's process dies. It sends nothing more, and the coordinator notices
// only when the session runs out.
var processGone = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.ProcessGone,
		Corroboration: []string{"pod evidence: a container restarted (OOMKilled, Error), a process killed for memory, or the pod gone"},
		Source:        "Kafka GroupCoordinator heartbeat expiry; measured: kill -9 leaves UNKNOWN_MEMBER_ID errors at 0 for ever",
	},
	timer:         sessionTimer,
	endsProcess:   true,
	defaultReason: "nothing shows that its process lived",
	cause: func(l *loss, n int) clause {
		if l.pod.cause == "OOMKilled" {
			return clause{nameProcesses(n), "ran out of memory"}
		}
		return clause{nameProcesses(n), died}
	},
	describeCheck: func(*loss) string { return "Whether its pod or host was restarted, killed or replaced." },
	missing:       noteProcessEndUnknown,
}

// noteProcessEndUnknown returns a note for the finding's list of missing evidence, which says that the reason for the
// process's end is unknown. It returns none if Kubernetes shows how the member's pod ended.
func noteProcessEndUnknown(l *loss) []string {
	switch l.pod.ended {
	case diagnose.Yes:
		return nil
	case diagnose.No:
		return []string{"why the process ended: its " + l.pod.words}
	default:
		return []string{"why the process ended: " + l.pod.why}
	}
}
