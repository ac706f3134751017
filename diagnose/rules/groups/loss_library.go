package groups

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// findLibrary returns the lost member's client library, and what shows it. The library is empty if no source shows it,
// or two contradict each other.
func (l *loss) findLibrary() (diagnose.Library, string) {
	if l.library == nil {
		library, by := diagnose.Agreed(l.listAllLibraryWitnesses())
		l.library = &diagnose.Witness{Library: library, By: by}
	}

	return l.library.Library, l.library.By
}

func (l *loss) listAllLibraryWitnesses() []diagnose.Witness {
	shown := l.history.facts.LibraryShown(l.history.group, l.member.ID, l.member.ClientID)

	return append(l.listLibraryWitnesses(), shown...)
}

// profile describes how the lost member's client library behaves. The profile of an unknown library assumes nothing.
func (l *loss) profile() clients.Profile {
	library, _ := l.findLibrary()

	return clients.ProfileOf(library)
}

// reactionToPollTimeout returns what the member's client library does when the application hasn't polled for
// max.poll.interval.ms: it leaves the group, it only stops its heartbeats, or it stays a member. The answer depends
// also on static membership and on the group protocol, and may be unknown.
func (l *loss) reactionToPollTimeout() clients.PollTimer {
	return l.profile().OnPollTimeout(clients.Membership{Static: l.isStatic(), KIP848: l.protocol() == "consumer"})
}

// handlerBlocksHeartbeats reports whether the member's client library is known to send no heartbeats while the
// application's message handler blocks. With such a library, slow processing alone can make the session expire, so
// missing heartbeats don't prove that the process died or froze.
func (l *loss) handlerBlocksHeartbeats() bool {
	profile := l.profile()

	return profile.IsKnown() && profile.HandlerCanBlockHeartbeats()
}

// findFramework returns "spring" or "connect-worker" if the lost member's own log shows that framework, and otherwise
// "". A broker can't tell Spring from a plain Java client.
func (l *loss) findFramework() string {
	evidence := l.history.facts.Evidence
	if !evidence.Logs.Usable() {
		return ""
	}

	for _, i := range l.listCandidateLines() {
		line := l.history.facts.Evidence.LogText.Findings[i]
		isOwn := line.By != "broker" && (slices.Contains(l.logLines, i) || l.matchesLogLine(line))

		if isOwn && line.Marks.Framework != "" {
			return string(line.Marks.Framework)
		}
	}

	return ""
}

// logsAsWorker reports whether the lost member's log shows it to be a Kafka Connect worker, by text such as "[Worker
// clientId=". The card then calls it a worker, and names rebalance.timeout.ms in place of max.poll.interval.ms.
func (l *loss) logsAsWorker() bool {
	return l.anyLogLine(func(line diagnose.LogFinding) bool { return line.Marks.Framework == diagnose.LogByConnectWorker })
}

// namePollSetting replaces max.poll.interval.ms in a sentence with rebalance.timeout.ms if the member is a Connect
// worker. That is the setting which limits a worker's polls.
func (l *loss) namePollSetting(sentence string) string {
	if !l.logsAsWorker() {
		return sentence
	}

	return strings.ReplaceAll(sentence, string(clients.PollLimit), "rebalance.timeout.ms")
}

// describeLibrary names the library and the evidence for it, as in "franz-go, by its client id".
func (l *loss) describeLibrary() string {
	lib, by := l.findLibrary()
	return string(lib) + ", by " + by
}

// listLibraryWitnesses returns the evidence that the client itself gives of its library, each piece with the library
// that it points to. The sources are the wording of its log, its assignor, the default client id of a static Java
// member, and metrics that only Java clients have.
func (l *loss) listLibraryWitnesses() []diagnose.Witness {
	var witnesses []diagnose.Witness
	if l.client.known {
		witnesses = append(witnesses, diagnose.Witness{Library: diagnose.LibraryJava, By: "its metrics"})
	}

	// Java's default client id ends in a number, but for a static member it ends in the instance id.
	if l.member.InstanceID != "" && l.member.ClientID == "consumer-"+l.history.group.ID+"-"+l.member.InstanceID {
		witnesses = append(witnesses, diagnose.Witness{Library: diagnose.LibraryJava, By: "its client id"})
	}

	if library := clients.RecognizeAssignor(l.history.lastAssignor()); library != "" {
		witnesses = append(witnesses, diagnose.Witness{Library: library, By: "its assignor"})
	}

	evidence := l.history.facts.Evidence
	if !evidence.Logs.Usable() {
		return witnesses
	}

	for _, i := range l.listCandidateLines() {
		line := l.history.facts.Evidence.LogText.Findings[i]
		library := l.findWriter(line)
		if library != "" && (l.matchesLogLine(line) || l.isOfSameClient(line)) {
			return append(witnesses, diagnose.Witness{Library: library, By: "its log"})
		}
	}

	if l.isFromLogOnly() {
		witnesses = append(witnesses, l.listLoggedLibraries()...)
	}

	return witnesses
}

// findWriter returns the client library that wrote a log line, or "" if the line doesn't show that. A broker's lines
// look like those of the Java client, and several libraries copy that client's words. So a line is attributed to Java
// only if it also names a client id or a member id.
func (l *loss) findWriter(line diagnose.LogFinding) diagnose.Library {
	if line.By == "broker" {
		return ""
	}

	recognized := line.Marks.Library
	if recognized != "" && (recognized != diagnose.LibraryJava || line.Client != "") {
		return recognized
	}

	if line.Client == "" && line.Member == "" {
		return ""
	}

	return l.findWriterByPattern(line)
}

// findWriterByPattern tells from the wording of a log line which Kafka client library wrote it. It returns "" for a
// line in kafka-python's wording, because aiokafka writes the same lines.
func (l *loss) findWriterByPattern(line diagnose.LogFinding) diagnose.Library {
	library := line.Library(l.member.ClientID)
	if library == diagnose.LibraryKafkaPython {
		return ""
	}

	return library
}

// hasPythonLine reports whether the member has logged a line of kafka-python or aiokafka.
func (l *loss) hasPythonLine() bool {
	return l.anyLogLine(func(line diagnose.LogFinding) bool {
		return line.Library("") == diagnose.LibraryKafkaPython || line.Marks.Family == diagnose.LibraryKafkaPython
	})
}

// listLoggedLibraries returns the libraries whose distinctive wording appears in the log lines about this loss, or in
// the group's lines about heartbeats.
func (l *loss) listLoggedLibraries() []diagnose.Witness {
	var witnesses []diagnose.Witness
	for _, i := range slices.Concat(l.logLines, l.text.Only(diagnose.LogHeartbeatRebal)) {
		line := l.history.facts.Evidence.LogText.Findings[i]

		library := cmp.Or(l.findWriter(line), l.findWriterByPattern(line))
		if library != "" && library != diagnose.LibraryJava { // other libraries copy Java's wording
			witnesses = append(witnesses, diagnose.Witness{Library: library, By: "its log"})
		}
	}

	// Old versions of aiokafka raise kafka-python's errors, so a line in its own words decides.
	if slices.ContainsFunc(witnesses, func(w diagnose.Witness) bool { return w.Library == diagnose.LibraryAiokafka }) {
		return slices.DeleteFunc(witnesses, func(w diagnose.Witness) bool { return w.Library == diagnose.LibraryKafkaPython })
	}

	return witnesses
}

// findLibrary returns the library that all present members use. It is empty if they differ, or the library of one
// member isn't known.
func (s *groupHistory) findLibrary() diagnose.Library {
	if len(s.listings) == 0 {
		return ""
	}

	present := s.listings[len(s.listings)-1]

	var common diagnose.Library

	for _, id := range present.IDs {
		witnesses := s.facts.LibraryShown(s.group, id, present.Member(id).ClientID)

		library, _ := diagnose.Agreed(witnesses)
		if library == "" || (common != "" && library != common) {
			return ""
		}

		common = library
	}

	return common
}

// mayCommitByTimer reports whether the client may be librdkafka, which commits in the background even while the
// application hangs. If the member's library is unknown, it may be librdkafka unless the coordinator's metrics show no
// such client connected.
func (l *loss) mayCommitByTimer() bool {
	if library, _ := l.findLibrary(); library != "" {
		return library == diagnose.LibraryLibrdkafka
	}

	broker := l.history.coordinator()
	if broker == nil || !l.history.facts.Evidence.Metrics.Usable() {
		return true
	}

	connected := slices.Concat(broker.Software, broker.SoftwareGone)

	return slices.ContainsFunc(connected, func(s diagnose.Software) bool { return s.Library() == diagnose.LibraryLibrdkafka })
}

// longestClientSession returns the highest session.timeout.ms that every known client library accepts, which is
// librdkafka's limit of one hour. Advice to raise the timeout must stay within it.
func longestClientSession() time.Duration { return clients.ProfileOf("").Constraints.MaxSession }

// protocol returns "classic" or "consumer" for this member. A group that is being converted to KIP-848 still has
// classic members, which are recognised by having a session timeout of their own.
func (l *loss) protocol() string {
	if l.isFromLogOnly() {
		return l.findLoggedProtocol()
	}
	if l.history.isClassic() {
		return l.history.group.Protocol
	}

	for _, listed := range l.history.listings {
		if listed.Member(l.member.ID).SessionTimeoutMS > 0 {
			return "classic"
		}
	}

	return l.history.group.Protocol
}

// commonProtocol returns the group protocol that all the lost members used: "classic", or "consumer" for KIP-848. It
// returns "" if they differ, as they may while a group is being converted to KIP-848.
func commonProtocol(all []*loss) string {
	for _, l := range all[1:] {
		if l.protocol() != all[0].protocol() {
			return ""
		}
	}
	return all[0].protocol()
}

// lacksPollLimit reports whether the lost member has no max.poll.interval.ms, because its client library has no such
// limit or because it is a Kafka Connect worker. Such a member never leaves its group over slow processing, so a poll
// timeout can't be the cause of its loss.
func (l *loss) lacksPollLimit() bool {
	return !l.profile().MayHavePollTimer() || l.isWorker()
}

// isWorker reports whether the member is a Connect worker. Workers consume and commit nothing in their own group.
func (l *loss) isWorker() bool { return l.history.group.ProtocolType == "connect" }

// rebalancesIncrementally reports whether a rebalance pauses only the partitions that move.
func (s *groupHistory) rebalancesIncrementally() bool {
	return !s.isClassic() || strings.Contains(s.lastAssignor(), "cooperative")
}
