package groups

import (
	"slices"
	"strings"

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

	possible := l.listPossibleLibraries()
	if len(possible) != 1 {
		return "", ""
	}

	return possible[0], "the format of its subscription"
}

// describePossibleLibraries returns the value of the fact possible_libraries, which is empty unless a few are left.
func (l *loss) describePossibleLibraries() string {
	if library, _ := l.findLibraryForSteps(); library != "" {
		return ""
	}

	return joinLibraries(l.listPossibleLibraries())
}

// describePossibleLibraries returns that fact for a group, if the subscriptions of all present members leave the same.
func (s *groupHistory) describePossibleLibraries() string {
	record, _ := history.LastRecord(s.group)

	var common string
	for i, member := range record.Members {
		possible := joinLibraries(clientlib.RecognizeSubscription(member.Subscription, record.Assignor))
		if i > 0 && possible != common {
			return ""
		}

		common = possible
	}

	return common
}

func possibleLibrariesSpec() diagnose.FactSpec {
	return diagnose.FactSpec{
		Name:     "possible_libraries",
		Unit:     diagnose.UnitText,
		Meaning:  "the client libraries that the format of the subscription or the log's words leave, with spaces between them",
		Optional: true,
	}
}

func joinLibraries(libraries []diagnose.Library) string {
	var names []string
	for _, library := range libraries {
		names = append(names, string(library))
	}

	return strings.Join(names, " ")
}

// listPossibleLibraries returns those that fit the member's subscription, or else its log, and the cause of its loss.
// It is empty if any may.
func (l *loss) listPossibleLibraries() []diagnose.Library {
	possible := l.recognizeSubscription()
	if len(possible) == 0 && l.hasPythonLine() {
		possible = []diagnose.Library{diagnose.LibraryKafkaPython, diagnose.LibraryAiokafka}
	}

	if l.decision.is(diagnose.PollInterval) || l.decision.is(diagnose.PollIntervalStatic) {
		lacksPollTimer := func(library diagnose.Library) bool { return !clientlib.Lookup(library).MayHavePollTimer() }
		possible = slices.DeleteFunc(possible, lacksPollTimer)
	}

	return possible
}

// recognizeSubscription returns the libraries that may have written the member's last recorded subscription.
func (l *loss) recognizeSubscription() []diagnose.Library {
	for _, record := range slices.Backward(slices.Collect(history.Generations(l.history.group))) {
		for _, member := range record.Members {
			if member.ID == l.member.ID {
				return clientlib.RecognizeSubscription(member.Subscription, record.Assignor)
			}
		}
	}

	return nil
}
