package groups

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/clientlib"
)

// findLibrary is the client library of the lost member, empty when no source shows it or
// two contradict each other.
func (l *loss) findLibrary() (diagnose.Library, string) {
	if l.library == nil {
		shown := l.history.facts.LibraryShown(l.history.group, l.member.ID, l.member.ClientID)
		library, by := diagnose.Agreed(append(l.listLibraryWitnesses(), shown...))
		l.library = &diagnose.Witness{Library: library, By: by}
	}

	return l.library.Library, l.library.By
}

// profile is how the lost member's library behaves. That of an unknown library assumes nothing.
func (l *loss) profile() clientlib.Profile {
	library, _ := l.findLibrary()

	return clientlib.Lookup(library)
}

// reactionToLatePoll is what the member does when its max.poll.interval.ms runs out.
func (l *loss) reactionToLatePoll() clientlib.PollTimer {
	return l.profile().OnPollTimeout(clientlib.Membership{Static: l.isStatic(), KIP848: l.protocol() == "consumer"})
}

// handlerBlocksHeartbeats reports whether the member's library is known to send no heartbeats while a handler blocks.
func (l *loss) handlerBlocksHeartbeats() bool {
	profile := l.profile()

	return profile.IsKnown() && profile.HandlerCanBlockHeartbeats()
}

// springMarks are Spring Boot's console format, the threads of Spring's listener containers, and its loggers.
var springMarks = regexp.MustCompile(`\d --- \[|ntainer#\d+-\d+-C-\d|org\.springframework\.kafka|\bo\.s\.k\.`)

// findFramework is "spring" where the lost member's own log shows that. A broker can't tell it from Java's client.
func (l *loss) findFramework() string {
	e := l.history.facts.Evidence
	for i, f := range e.LogText.Findings {
		if e.Logs.Usable() && f.By != "broker" && (slices.Contains(l.logLines, i) || l.matchesLogLine(f)) && springMarks.MatchString(f.Sample) {
			return "spring"
		}
	}
	return ""
}

// describeLibrary names the library and what shows it: franz-go, by its client id.
func (l *loss) describeLibrary() string {
	lib, by := l.findLibrary()
	return string(lib) + ", by " + by
}

// listLibraryWitnesses returns what the client itself shows of its library: its log, and metrics that only Java
// clients have.
func (l *loss) listLibraryWitnesses() []diagnose.Witness {
	var out []diagnose.Witness
	if l.client.known {
		out = append(out, diagnose.Witness{Library: diagnose.LibraryJava, By: "its metrics"})
	}

	e := l.history.facts.Evidence
	if !e.Logs.Usable() {
		return out
	}

	for _, f := range e.LogText.Findings {
		if lib := l.findWriter(f); lib != "" && (l.matchesLogLine(f) || l.isOfSameClient(f)) {
			return append(out, diagnose.Witness{Library: lib, By: "its log"})
		}
	}

	if l.isFromLogOnly() {
		out = append(out, l.listLoggedLibraries()...)
	}

	return out
}

// findWriter returns the library that wrote a line, if the line shows that. Brokers have Java's marks, and several
// libraries copy its words. So a line without other marks counts only if it names its client.
func (l *loss) findWriter(line diagnose.LogFinding) diagnose.Library {
	if line.By == "broker" {
		return ""
	}

	marked := clientlib.Recognize(line.Sample)
	if marked != "" && (marked != diagnose.LibraryJava || line.Client != "") {
		return marked
	}

	if line.Client+line.Member == "" {
		return ""
	}

	return line.Library(l.member.ClientID)
}

// listLoggedLibraries returns the libraries that a log shows by their own words, in a loss's lines and its group's heartbeats.
func (l *loss) listLoggedLibraries() []diagnose.Witness {
	var out []diagnose.Witness
	for _, i := range slices.Concat(l.logLines, l.text.Only(diagnose.LogHeartbeatRebal)) {
		f := l.history.facts.Evidence.LogText.Findings[i]
		lib := cmp.Or(l.findWriter(f), f.Library(l.member.ClientID))
		if lib != "" && lib != diagnose.LibraryJava { // others copy Java's words
			out = append(out, diagnose.Witness{Library: lib, By: "its log"})
		}
	}

	return out
}

// findLibrary is the one library of all members listed now, empty when one of them is of
// another or not known.
func (s *groupHistory) findLibrary() (diagnose.Library, string) {
	if len(s.listings) == 0 {
		return "", ""
	}

	last := s.listings[len(s.listings)-1]
	var only diagnose.Library
	var how string

	for _, id := range last.IDs {
		lib, by := diagnose.Agreed(s.facts.LibraryShown(s.group, id, last.Member(id).ClientID))
		if lib == "" || (only != "" && lib != only) {
			return "", ""
		}

		only = lib
		how = by
	}

	return only, how
}

// mayCommitByTimer reports whether the client may be librdkafka, which commits in the background. If its library
// is unknown, the coordinator's connections decide.
func (l *loss) mayCommitByTimer() bool {
	lib, _ := l.findLibrary()
	if b := l.history.coordinator(); lib == "" {
		return b == nil || !l.history.facts.Evidence.Metrics.Usable() || slices.ContainsFunc(slices.Concat(b.Software, b.SoftwareGone), func(s diagnose.Software) bool {
			return s.Library() == diagnose.LibraryLibrdkafka
		})
	}
	return lib == diagnose.LibraryLibrdkafka
}

// longestClientSession is the longest session timeout that every library accepts.
func longestClientSession() time.Duration { return clientlib.Lookup("").Constraints.MaxSession }

// protocol is the member's group protocol. A group that is being converted to KIP-848 still has classic members,
// known by their own session timeout.
func (l *loss) protocol() string {
	if l.history.isClassic() {
		return l.history.group.Protocol
	}

	for _, x := range l.history.listings {
		if x.Member(l.member.ID).SessionTimeoutMS > 0 {
			return "classic"
		}
	}

	return l.history.group.Protocol
}

// commonProtocol is the protocol that all lost members have in common, empty when they
// have none.
func commonProtocol(all []*loss) string {
	for _, l := range all[1:] {
		if l.protocol() != all[0].protocol() {
			return ""
		}
	}
	return all[0].protocol()
}

// lacksPollLimit reports whether the client has no max.poll.interval.ms, and so never leaves over slow
// processing.
func (l *loss) lacksPollLimit() bool {
	return !l.profile().MayHavePollTimer() || l.isWorker()
}

// isWorker reports whether the member is a Connect worker. Workers consume and commit nothing in their own group.
func (l *loss) isWorker() bool { return l.history.group.ProtocolType == "connect" }
