package groups

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// These functions tell people which log line to look for, in the words of the member's library or its coordinator.

// libraryLogsSessionTimeout reports whether the member's log would say "session timed out" if its session had expired.
// Java and librdkafka log that under the classic protocol, where the client keeps a session timer of its own. Under
// KIP-848 only the coordinator has such a timer, so the client logs no such line.
func (l *loss) libraryLogsSessionTimeout() bool {
	lib, _ := l.findLibrary()
	return l.protocol() != "consumer" && (lib == diagnose.LibraryJava || lib == diagnose.LibraryLibrdkafka)
}

// describeSilenceCheck returns advice for people on what to look for in the log of a member whose heartbeats stopped,
// to tell a failed network from a frozen process. For example, failed requests point to the network, and a gap in the
// log to a freeze.
func describeSilenceCheck(l *loss) string {
	if l.libraryLogsSessionTimeout() {
		return "“Session timed out” in the log of " + l.name() + ". Written while it was away: the network failed. Just after: the process froze."
	}
	return "The log of " + l.name() + " while it was away. Failed requests: the network failed. A gap: the process froze."
}

// namePollLine returns the words to search for in the member's log to confirm an exceeded max.poll.interval.ms, such as
// “consumer poll timeout has expired” for the Java client. For a library other than Java or librdkafka, it returns just
// "a poll timeout".
func (l *loss) namePollLine() string {
	switch lib, _ := l.findLibrary(); lib {
	case diagnose.LibraryJava:
		return "“consumer poll timeout has expired”"
	case diagnose.LibraryLibrdkafka:
		return "“Application maximum poll interval”"
	default:
		return "a poll timeout"
	}
}

func describePollCheck(l *loss) string {
	return "Whether " + l.name() + " logs " + l.namePollLine() + "."
}

// describeEvictionCheck words what people should look for in a lost consumer's log to tell an eviction from a restart.
// It names the lines that the consumer's library writes on an eviction, such as "session timed out".
func describeEvictionCheck(l *loss) string {
	lines := "lost partitions"
	if l.libraryLogsSessionTimeout() {
		lines = "“session timed out”"
	} else if lib, _ := l.findLibrary(); lib == diagnose.LibraryJava {
		lines = "“to FENCED”"
	}

	if !l.lacksPollLimit() {
		lines = l.namePollLine() + " or " + lines
	}

	return "the client's log: " + lines + " = it was evicted"
}

// describeLateJoinCheck tells people how to confirm that the member missed a rebalance: its log shows work going on
// during the rebalance. It also quotes the line to look for in the coordinator's log, which differs between the classic
// protocol and KIP-848.
func describeLateJoinCheck(l *loss) string {
	check := "Whether the log of " + l.name() + " shows work going on through a rebalance."

	switch {
	case l.history.isClassic():
		return l.addBrokersLine(check, "Removed dynamic members who haven't joined")
	case l.protocol() == "classic":
		return l.addBrokersLine(check, "Failed to join within the rebalance timeout")
	default:
		return l.addBrokersLine(check, "Failed to transition from epoch")
	}
}

// addBrokersLine extends the advice to search a consumer's log (check) by a sentence that says to search the broker's
// log for the given words, which the coordinator writes at such an eviction. The advice is returned unchanged if nobody
// can read the brokers' logs.
func (l *loss) addBrokersLine(check, words string) string {
	if l.history.facts.Evidence.HidesBrokers() {
		return check
	}

	return check + " Or search the broker's for “" + words + "”."
}

// hiddenBrokersSpec declares the fact brokers_hidden. It keeps a playbook from sending people to a broker's log on a
// managed service, where they can't read it.
func hiddenBrokersSpec() diagnose.FactSpec {
	return diagnose.FactSpec{
		Name:     "brokers_hidden",
		Unit:     diagnose.UnitText,
		Meaning:  "yes on a service whose users can't read its brokers' logs or metrics",
		Optional: true,
	}
}

// addHiddenBrokers tells the playbook, through the fact brokers_hidden, that the cluster is a managed service whose
// broker logs users can't read. The playbook then doesn't send people to those logs. For other clusters it adds
// nothing.
func (s *groupHistory) addHiddenBrokers(values *facts.Values) {
	if s.facts.Evidence.HidesBrokers() {
		values.Text("brokers_hidden", "yes")
	}
}
