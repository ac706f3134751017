// Package clients knows the software that reads from Kafka. One table has the kinds of readers, such as Connect and
// Streams. The other has the client libraries: how each behaves as a member of a group, what it calls
// its settings, and which words in a log show that it wrote a line. The rules, the playbooks and the lint command read it.
//
//	profile := ProfileOf(diagnose.LibraryKafkaJS)
//	if profile.HandlerCanBlockHeartbeats() { … }
//
// The profile of an unknown library assumes nothing: it may do what any library does, and has every constraint that
// any library has.
//
// A library is recognised in package diagnose, where the evidence is: see [diagnose.ClientIDLibrary],
// [diagnose.MemberIDLibrary], [diagnose.Software.Library] and [diagnose.LogFinding.Library]. [RecognizeLibrary] adds the
// words that only one library writes to a log, and [RecognizeSubscription] the way it encodes its subscription.
//
// What concerns a single cause stays with that cause, such as a playbook's variant for kafkajs or the meaning of a log
// line. docs/maintainers/changing.md lists the places that name a library.
package clients

import (
	"regexp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Profile is how one library behaves. In each enumeration, the zero value means that the behaviour isn't known.
type Profile struct {
	Library diagnose.Library
	// Name is the library's name in a sentence.
	Name string

	Heartbeats       Heartbeats
	RebalanceTimeout RebalanceTimeout
	PollTimer        PollTimer
	AutoCommit       AutoCommit
	Rejoin           Rejoin

	Defaults    Defaults
	Constraints Constraints
	Cooperative Cooperative
	Words       Words
	Log         Log
}

// Heartbeats says where a library sends its heartbeats from.
type Heartbeats int

// The places that heartbeats are sent from.
const (
	HeartbeatsUnknown         Heartbeats = iota
	HeartbeatsOwnThread                  // a thread or goroutine that a slow handler doesn't hold up
	HeartbeatsEventLoop                  // the application's event loop, which a blocking call stops
	HeartbeatsBetweenMessages            // after each message or batch, and when the handler asks for one
)

// RebalanceTimeout says what a library sends the coordinator as its rebalance timeout. Clients that are older than
// JoinGroup v1 (Kafka 0.10.1, librdkafka 1.0) send none, and the coordinator takes their session timeout.
type RebalanceTimeout int

// The sources of a rebalance timeout.
const (
	RebalanceTimeoutUnknown   RebalanceTimeout = iota
	RebalanceTimeoutPollLimit                  // max.poll.interval.ms
	RebalanceTimeoutOwn                        // a setting of its own
	RebalanceTimeoutSession                    // a setting of its own, which is the session timeout unless it is set
)

// PollTimer says what a library does when the application hasn't polled for max.poll.interval.ms.
type PollTimer int

// The reactions to a late poll.
const (
	PollTimerUnknown PollTimer = iota
	PollTimerNone              // it has no such limit, and stays a member
	PollTimerLeaves            // it tells the coordinator that it leaves
	PollTimerSilent            // it stops its heartbeats, and its session expires
)

// AutoCommit says when a library commits by itself. Any application can also commit by hand, at any time.
type AutoCommit int

// The moments of an automatic commit.
const (
	AutoCommitUnknown         AutoCommit = iota
	AutoCommitInPoll                     // inside the call that polls or reads
	AutoCommitOnTimer                    // in the background, also while the application works on a batch
	AutoCommitBetweenMessages            // after a batch, or between its messages
)

// Rejoin says when a member answers a rebalance.
type Rejoin int

// The moments of a rejoin.
const (
	RejoinUnknown      Rejoin = iota
	RejoinAfterWork           // once the application polls again, or its handler returns
	RejoinInBackground        // while the application is busy, unless a rebalance callback or an option holds it up
)

// Defaults are the values in a library's current version. Zero means that it has no such setting, or that it is unknown.
type Defaults struct {
	Session   time.Duration
	Rebalance time.Duration
	Request   time.Duration
	// BatchRecords is the most records that one poll returns.
	BatchRecords int
}

// Constraints say how a library's settings limit each other.
type Constraints struct {
	// SessionWithinPollLimit says that it doesn't start with a session timeout above its poll limit.
	SessionWithinPollLimit bool
	// HeartbeatBelowSession says that it doesn't start with a heartbeat interval above its session timeout.
	HeartbeatBelowSession bool
	// JoinWithinRequestTimeout says that it gives up on a JoinGroup after its request timeout. The coordinator holds
	// that request for up to a dead member's session timeout, or a slow member's rebalance timeout.
	JoinWithinRequestTimeout bool
	// RequestTimeoutBelowIdle is the default of a limit on idle connections, which its request timeout must stay below.
	RequestTimeoutBelowIdle time.Duration
	// OldVersions names the versions to which JoinWithinRequestTimeout applies, if not all, as in "before 3.0".
	// OldRequestTimeout is their default.
	OldVersions       string
	OldRequestTimeout time.Duration
	// MaxSession and MaxPollLimit are the longest values that it accepts. Zero means Kafka's own limit.
	MaxSession   time.Duration
	MaxPollLimit time.Duration
}

// Cooperative says how a classic group moves to a library's cooperative assignor. It is zero if there is none.
type Cooperative struct {
	Assignor string
	// Rolls says that a member may list it beside an eager assignor, so that two rolling restarts make the switch.
	// Otherwise all members must stop first.
	Rolls bool
	// Prepare is what the application must change first, as a sentence.
	Prepare string
}

// Log is what a library writes when a timer runs out, and how its lines are recognised.
type Log struct {
	PollTimeout    Line
	SessionTimeout Line
	// Fenced replaces SessionTimeout in a KIP-848 group, where only the coordinator times the session.
	Fenced Line

	// marks matches the names of the library's loggers and the form of its errors, such as "[thrd:" in librdkafka.
	marks *regexp.Regexp
	// groupMarks matches sentences about a group that only this library writes.
	groupMarks *regexp.Regexp
}

// Line is something to search a log for. The zero Line means that the library writes nothing.
type Line struct {
	Words string
	// Otherwise says what other versions or libraries write instead.
	Otherwise string
	// Needs names the logger or level without which the line isn't written.
	Needs string
	// OwnTimer says that the client writes the line when its own timer runs out. Otherwise the line reports the
	// coordinator's answer, and so it comes at the end of the silence, whatever caused that.
	OwnTimer bool
}

// ProfileOf returns a library's profile. For an empty or unknown name, it returns the profile that is safe for all.
func ProfileOf(library diagnose.Library) Profile {
	if profile, found := profiles[library]; found {
		return profile
	}

	return unknown
}

// RecognizeLibrary returns the library whose own words a log line has, or "" if the line doesn't tell.
func RecognizeLibrary(line string) diagnose.Library {
	for _, library := range recognitionOrder {
		log := profiles[library].Log
		if matches(log.marks, line) || matches(log.groupMarks, line) {
			return library
		}
	}

	return ""
}

// RecognizeFamily returns the library whose logger or error a log line has, or "" if the line doesn't tell. Both Python
// libraries count as kafka-python here, because they share their errors and the names of their settings.
func RecognizeFamily(line string) diagnose.Library {
	for _, library := range recognitionOrder {
		if !matches(profiles[library].Log.marks, line) {
			continue
		}
		if library == diagnose.LibraryAiokafka {
			return diagnose.LibraryKafkaPython
		}

		return library
	}

	if pythonErrors.MatchString(line) {
		return diagnose.LibraryKafkaPython
	}

	return ""
}

func matches(marks *regexp.Regexp, line string) bool { return marks != nil && marks.MatchString(line) }

// RecognizeAssignor returns the only library that has an assignor of that name, or "". All others take Java's names.
func RecognizeAssignor(name string) diagnose.Library {
	if name == "RoundRobinAssigner" {
		return diagnose.LibraryKafkaJS
	}

	return ""
}

// IsKnown reports whether the profile is that of one library.
func (p Profile) IsKnown() bool { return p.Library != "" }

// DefaultSession returns the default session timeout of a client's version, or 0 if it isn't known. Only kafka-python
// shows its version, in its default client id.
func (p Profile) DefaultSession(clientID string) time.Duration {
	if oldKafkaPython.MatchString(clientID) {
		return oldKafkaPythonSession
	}

	return p.Defaults.Session
}

// MayHavePollTimer reports whether a late poll may end the membership.
func (p Profile) MayHavePollTimer() bool { return p.PollTimer != PollTimerNone }

// MayUseKIP848 reports whether the library has the consumer protocol, and so a line for being fenced under it.
func (p Profile) MayUseKIP848() bool { return p.Log.Fenced.Words != "" }

// MaySendPollLimit reports whether the rebalance timeout in the coordinator's records may be the poll limit.
func (p Profile) MaySendPollLimit() bool {
	return p.RebalanceTimeout == RebalanceTimeoutPollLimit || p.RebalanceTimeout == RebalanceTimeoutUnknown
}

// HandlerCanBlockHeartbeats reports whether a slow handler alone may let the session expire.
func (p Profile) HandlerCanBlockHeartbeats() bool { return p.Heartbeats != HeartbeatsOwnThread }

// Membership is how a member takes part in its group.
type Membership struct {
	Static bool // it has a group.instance.id
	KIP848 bool // it uses the consumer protocol
}

// OnPollTimeout returns what a member does when its poll timer runs out.
func (p Profile) OnPollTimeout(member Membership) PollTimer {
	switch {
	case p.PollTimer != PollTimerLeaves:
		return p.PollTimer
	case member.KIP848 && p.Library == diagnose.LibraryLibrdkafka:
		return PollTimerSilent // although it logs "leaving group"
	case member.Static:
		// Under KIP-848, Java announces a temporary leave. Its member stays listed until the session expires.
		return PollTimerSilent
	default:
		return PollTimerLeaves
	}
}

// SessionLine returns what a member logs when its session has expired.
func (p Profile) SessionLine(member Membership) Line {
	if !member.KIP848 {
		return p.Log.SessionTimeout
	}

	if p.Log.Fenced.Words == "" {
		return unknown.Log.Fenced
	}

	return p.Log.Fenced
}
