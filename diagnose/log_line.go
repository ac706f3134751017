package diagnose

import "time"

// An application may write anything into its log, such as a password or a customer's record. So a [LogFinding] holds
// none of a line's own words. These types hold what the rules need to know of those words.

// LogPlace says where to read a line.
type LogPlace struct {
	// Input is the file or pod, if there are several. Line counts from its beginning.
	Input string `json:"input,omitempty"`
	Line  int64  `json:"line,omitempty"`
	// Query is the LogQL query that fetched the line, and At the line's time in Loki. Such a line has no number.
	Query string    `json:"query,omitempty"`
	At    time.Time `json:"at,omitzero"`
}

// LogReason is the reason or state that a line about a group or a fetch session gives.
type LogReason string

// LogReasonUnknown stands for a reason in words that the reader doesn't know.
const LogReasonUnknown LogReason = "unknown"

// The reasons for a rebalance.
const (
	LogReasonRoutine             LogReason = "routine" // a start, or the second round of any rebalance
	LogReasonPartitionsChanged   LogReason = "partitions-changed"
	LogReasonMetadataChanged     LogReason = "metadata-changed"
	LogReasonTopicGone           LogReason = "topic-gone" // the metadata has fewer topics than before
	LogReasonTopicListChanged    LogReason = "topic-list-changed"
	LogReasonTopicListShrank     LogReason = "topic-list-shrank"
	LogReasonSubscriptionChanged LogReason = "subscription-changed"
	LogReasonEnforced            LogReason = "enforced"
	LogReasonNewMember           LogReason = "new-member"
	LogReasonMemberRejoined      LogReason = "member-rejoined"
	LogReasonMemberLeft          LogReason = "member-left"
	LogReasonMemberRejected      LogReason = "member-rejected"
)

// LogReasonNormalLeave is that of a client which left its group by its own will, and not by a timer.
const LogReasonNormalLeave LogReason = "normal-leave"

// The states of a client whose request failed.
const (
	LogWhileRevoking    LogReason = "while-revoking" // franz-go's revoke callback was still running
	LogWhileNotJoined   LogReason = "while-not-joined"
	LogBeforeFirstSync  LogReason = "before-first-sync" // Java's JoinGroup had a member id, but no generation
	LogWhileStable      LogReason = "while-stable"      // KIP-848
	LogWhileReconciling LogReason = "while-reconciling" // KIP-848
	LogInOtherState     LogReason = "in-other-state"    // KIP-848
	LogConnectionLost   LogReason = "connection-lost"   // librdkafka's last error before its session timed out
	LogInLaterEpoch     LogReason = "in-later-epoch"    // earlier fetches of that fetch session have worked
)

// LogMarks is what a line's logger, thread, stamp and wording show.
type LogMarks struct {
	// Library is the client whose logger, error or words about groups the line has. Family goes by the logger or error
	// alone, and counts both Python libraries as kafka-python.
	Library   Library      `json:"library,omitempty"`
	Family    Library      `json:"family,omitempty"`
	Framework LogFramework `json:"framework,omitempty"`
	Thread    LogThread    `json:"thread,omitempty"`
	Stamp     LogStamp     `json:"stamp,omitempty"`

	// The rest is set only for errors that no pattern knows. Doing is the Cause that stands for an activity, such as
	// "while-producing".
	Role         LogRole `json:"role,omitempty"`
	Doing        string  `json:"doing,omitempty"`
	IsAboutKafka bool    `json:"is_about_kafka,omitempty"`
}

// LogFramework is what runs a Java client.
type LogFramework string

// The frameworks. A Connect worker is itself a member of a group, beside its tasks' consumers.
const (
	LogBySpring        LogFramework = "spring"
	LogByConnectWorker LogFramework = "connect-worker"
)

// LogThread is the thread that wrote a line.
type LogThread string

// The threads. A library's background thread also writes while the application hangs.
const (
	LogByBackgroundThread LogThread = "background"
	LogByPollingThread    LogThread = "polling"
)

// LogStamp says how complete a line's stamp is. It is empty for a time of day alone.
type LogStamp string

// The stamps.
const (
	LogStampExact LogStamp = "exact" // it means the same in every zone
	LogStampDated LogStamp = "dated" // it has a day, and may be local time
)

// HasExactStamp reports whether the lines' time is the same in every zone. Any other stamp may be local time.
func (f LogFinding) HasExactStamp() bool { return f.Marks.Stamp == LogStampExact }

// LogRole is the part of Kafka that wrote a line.
type LogRole string

// The roles.
const (
	LogByStreams    LogRole = "streams"
	LogByConnect    LogRole = "connect"
	LogByController LogRole = "controller"
	LogByBroker     LogRole = "broker"
	LogByAdmin      LogRole = "admin"
	LogByProducer   LogRole = "producer"
	LogByConsumer   LogRole = "consumer"
)
