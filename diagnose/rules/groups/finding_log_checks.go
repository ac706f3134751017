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

// describeSilenceCheck says how the member's log tells a failed network from a frozen process.
func describeSilenceCheck(l *loss) string {
	if l.libraryLogsSessionTimeout() {
		return "“Session timed out” in the log of " + l.name() + ". Written while it was away: the network failed. Just after: the process froze."
	}
	return "The log of " + l.name() + " while it was away. Failed requests: the network failed. A gap: the process froze."
}

// namePollLine quotes how the member's library reports an exceeded max.poll.interval.ms, where its words are known.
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

// describeEvictionCheck says how the member's log tells an eviction from a restart.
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

// addBrokersLine adds the coordinator's words to a check of a consumer's log, unless nobody can read a broker's log.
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

// addHiddenBrokers adds the fact brokers_hidden if the cluster is a managed service whose broker logs users can't read.
func (s *groupHistory) addHiddenBrokers(values *facts.Values) {
	if s.facts.Evidence.HidesBrokers() {
		values.Text("brokers_hidden", "yes")
	}
}
