package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/history"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/clientlib"
)

// findLibraryForSteps returns the library in whose words the steps are written, and what shows it. Where no other
// source names one, the format of the member's subscription may. A library that we don't know could have the same
// format, so no diagnosis rests on it.
func (l *loss) findLibraryForSteps() (diagnose.Library, string) {
	if len(l.listAllLibraryWitnesses()) > 0 {
		return l.findLibrary()
	}

	library := l.recognizeSubscription()

	// A library without a poll limit has no words for the steps of a poll timeout.
	isPollTimeout := l.decision.is(diagnose.PollInterval) || l.decision.is(diagnose.PollIntervalStatic)
	contradictsCause := isPollTimeout && !clientlib.Lookup(library).MayHavePollTimer()
	if library == "" || contradictsCause {
		return "", ""
	}

	return library, "the format of its subscription"
}

// recognizeSubscription returns the library that the member's last recorded subscription shows, or "".
func (l *loss) recognizeSubscription() diagnose.Library {
	for _, record := range slices.Backward(slices.Collect(history.Generations(l.history.group))) {
		for _, member := range record.Members {
			if member.ID == l.member.ID {
				return clientlib.RecognizeSubscription(member, record.Assignor)
			}
		}
	}

	return ""
}
