package groups

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// findLibraryForSteps returns the client library for which the playbook's steps are worded. If
// no other source names a library, the format of the member's subscription may. An unknown library could use the same
// format, so that guess only chooses the wording and never decides a cause.
func (l *loss) findLibraryForSteps() diagnose.Library {
	if len(l.listAllLibraryWitnesses()) > 0 {
		library, _ := l.findLibrary()
		return library
	}

	possible := l.listPossibleLibraries()
	if len(possible) != 1 {
		return ""
	}

	return possible[0]
}

// describePossibleLibraries returns the Kafka client libraries that the lost member may use, separated by spaces, when
// the evidence narrows them down without naming one. Playbooks get the list as the value possible_libraries. It is
// empty if the library is known, or could be any.
func (l *loss) describePossibleLibraries() string {
	if l.findLibraryForSteps() != "" {
		return ""
	}

	return joinLibraries(l.listPossibleLibraries())
}

// describePossibleLibraries returns the libraries that the group's present members may use, separated by spaces. It is
// empty unless the formats of all their subscriptions point to the same libraries.
func (s *groupHistory) describePossibleLibraries() string {
	record, _ := diagnose.LastRecord(s.group)

	var common string
	for i, member := range record.Members {
		possible := joinLibraries(clients.RecognizeSubscription(member.Subscription, record.Assignor))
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

// listPossibleLibraries returns the libraries that fit the format of the member's subscription, or else its log. After
// a poll timeout it leaves out those without max.poll.interval.ms. The result is empty if any library is possible.
func (l *loss) listPossibleLibraries() []diagnose.Library {
	possible := l.recognizeSubscription()
	if len(possible) == 0 && l.hasPythonLine() {
		possible = []diagnose.Library{diagnose.LibraryKafkaPython, diagnose.LibraryAiokafka}
	}

	if l.decision.is(diagnose.PollInterval) || l.decision.is(diagnose.PollIntervalStatic) {
		lacksPollTimer := func(library diagnose.Library) bool { return !clients.ProfileOf(library).MayHavePollTimer() }
		possible = slices.DeleteFunc(possible, lacksPollTimer)
	}

	return possible
}

// recognizeSubscription returns the client libraries that the member may use, going by the subscription that it sent in
// its JoinGroup and the group's assignor. Libraries differ in the format in which they write a subscription.
func (l *loss) recognizeSubscription() []diagnose.Library {
	for _, record := range slices.Backward(slices.Collect(diagnose.Generations(l.history.group))) {
		for _, member := range record.Members {
			if member.ID == l.member.ID {
				return clients.RecognizeSubscription(member.Subscription, record.Assignor)
			}
		}
	}

	return nil
}
