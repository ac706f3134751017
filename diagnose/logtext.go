package diagnose

import (
	"cmp"
	"hash/crc32"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// LogText is what a recogniser (package diagnose/logs) found in log text. Log
// text is a witness: it says what a program believed at a moment. Lines that
// mean the same are one finding with a count.
type LogText struct {
	// Lines, Recognised and Bytes count what was read.
	Lines      int64 `json:"lines,omitempty"`
	Recognised int64 `json:"recognised,omitempty"`
	Bytes      int64 `json:"bytes,omitempty"`
	// Dropped counts recognised lines for which there was no room.
	Dropped int64 `json:"dropped,omitempty"`
	// Groups is how many groups the recognised lines name, those of dropped ones
	// too; 0 when nobody counted.
	Groups int64 `json:"groups,omitempty"`
	// Fetched says that a query of a log store found the lines. Nobody chose them, so they may be any application's.
	Fetched bool `json:"fetched,omitempty"`
	// Gaps is what could not be read, or not for certain.
	Gaps LogGaps `json:"gaps,omitzero"`
	// From and To bound the stamps of recognised lines; zero when none has one.
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
	// Findings are ordered by time, then by line.
	Findings []LogFinding `json:"findings,omitempty"`
	// Outline is what consumers' logs show as a whole: starts, settings, ends, silences and the time that they cover.
	// Its entries are no trouble by themselves, and each stands for one event.
	Outline []LogFinding `json:"outline,omitempty"`
}

// LogGaps is what a reader had to leave out or guess.
type LogGaps struct {
	// LongLines counts lines of which only the start was read.
	LongLines int64 `json:"long_lines,omitempty"`
	// DeepJSON says that JSON was nested too deeply to be split into records.
	DeepJSON bool `json:"deep_json,omitempty"`
	// Unstamped counts recognised lines that a time range left out because they have no time.
	Unstamped int64 `json:"unstamped,omitempty"`
	// NotText counts inputs that are no text, and in which nothing was recognised.
	NotText int64 `json:"not_text,omitempty"`
	// Truncated says that an input ended early.
	Truncated bool `json:"truncated,omitempty"`
	// AmbiguousDate is the first date whose day and month could be swapped, DayFirst how it was read.
	AmbiguousDate string `json:"ambiguous_date,omitempty"`
	DayFirst      bool   `json:"day_first,omitempty"`
}

// String completes "Couldn't see …"; it is empty without gaps.
func (g LogGaps) String() string {
	var out []string
	if g.Truncated {
		out = append(out, "the rest of a file that ends early")
	}

	if g.LongLines > 0 {
		out = append(out, "the end of "+say.Plural(g.LongLines, "line", "lines")+" over the length limit")
	}
	if g.DeepJSON {
		out = append(out, "records in JSON that is nested too deeply")
	}
	if g.Unstamped > 0 {
		out = append(out, "whether "+say.Plural(g.Unstamped, "line", "lines")+" without a time "+say.Fitting(int(g.Unstamped), "is", "are")+" in the time range (left out)")
	}

	if g.NotText > 0 {
		out = append(out, "what is in "+say.Plural(g.NotText, "file that isn't", "files that aren't")+" text")
	}

	if g.AmbiguousDate != "" {
		order := "month"
		if g.DayFirst {
			order = "day"
		}
		out = append(out, "which day "+g.AmbiguousDate+" is (ambiguous; read "+order+" first)")
	}

	return strings.Join(out, ", ")
}

// LogSubject is the subject of a finding about a log's errors, which may be of any client or broker.
const LogSubject = "log"

// LogFinding is one kind of line about one subject. It holds what was recognised, and none of the line's own words.
type LogFinding struct {
	Kind LogKind `json:"kind"`
	// Cause names the error more exactly than Kind does, such as "certificate-expired".
	Cause string `json:"cause,omitempty"`
	// Fatal says that the error stopped a broker, client or task.
	Fatal bool `json:"fatal,omitempty"`
	// By is the program that wrote it: "broker", "java", "librdkafka",
	// "franz-go", "sarama", "kafka-go", "kafka-python" (aiokafka too), "kafkajs",
	// "brod" or "app".
	By string `json:"by,omitempty"`
	// First and Last bound the stamps, zero when the lines have none. Stamps
	// that lack a zone or a date get them from the collector's stamp. Without one
	// they are read as UTC, and on the day that the lines around them suggest.
	First time.Time `json:"first,omitzero"`
	Last  time.Time `json:"last,omitzero"`
	// Resumed is the first stamp after the lines' last long pause, zero without one.
	Resumed time.Time `json:"resumed,omitzero"`
	// History tells when the lines came, if they paused. Read it with ListEpisodes.
	History *LogHistory `json:"course,omitempty"`
	Count   int         `json:"count"`
	Level   string      `json:"level,omitempty"`

	Group    string `json:"group,omitempty"`
	Member   string `json:"member,omitempty"`
	Instance string `json:"instance,omitempty"`
	Client   string `json:"client,omitempty"`
	// IsSum says that the finding sums up the lines of many clients, for which there was no room.
	IsSum bool `json:"is_sum,omitempty"`
	// Origin is the pod, host or file that a client's lines came from, where the log says so. It tells apart
	// replicas that share a client id. Errors that are counted for all clients together have none.
	Origin string `json:"origin,omitempty"`
	// OriginIsPod says that the log calls Origin a pod. Otherwise it may be a host or a file, whose name says nothing of a pod.
	OriginIsPod bool `json:"origin_is_pod,omitempty"`
	// Topic is the topic or partition that an error's first line names.
	Topic string `json:"topic,omitempty"`
	// Records are the records that an error's lines name, in the order in which they first came.
	Records []LogRecord `json:"records,omitempty"`
	// Node is the broker that the line is about. For librdkafka's LogSessionTimedOut it is the coordinator that
	// didn't answer, and nil if the client had none.
	Node *int32 `json:"node,omitempty"`
	// Request is the request that timed out or was rejected, where the line names it.
	Request LogRequest `json:"request,omitempty"`
	// HeldBackBy is the earlier request on the same connection by which librdkafka says that Request was "possibly
	// held back". It shows the order of the queue, and not why the broker didn't answer.
	HeldBackBy LogRequest `json:"held_back_by,omitempty"`
	// Pattern is the fixed part of the known line, by which the line can be searched for.
	Pattern string `json:"pattern,omitempty"`
	// Exception is the class of the deepest exception, without its package.
	Exception string `json:"exception,omitempty"`
	// ErrorName is the protocol's error with which a member was rejected, where the line tells.
	ErrorName ErrorName `json:"error_name,omitempty"`
	Reason    LogReason `json:"reason,omitempty"`
	// Setting is the one that an error finds fault with, and Version that of a LogSoftwareVersion.
	Setting string `json:"setting,omitempty"`
	Version string `json:"version,omitempty"`
	// Wording numbers the messages of a log's errors from 1. Those that differ only in their digits have one number.
	Wording int `json:"wording,omitempty"`
	// Marks are those of the earliest line.
	Marks LogMarks `json:"marks,omitzero"`
	// Low and High bound the number in the lines: milliseconds for timeouts, the
	// session epoch for fetch sessions, the value for metrics.
	Low  int64 `json:"low,omitempty"`
	High int64 `json:"high,omitempty"`
	// Min and Max are the brokers' limits for that number, where the log has them.
	Min int64 `json:"min,omitempty"`
	Max int64 `json:"max,omitempty"`
	// Settings are those of a LogConsumerSettings.
	Settings *LogSettings `json:"settings,omitempty"`
	// Line is the number of the earliest line, from 1, counted through all inputs. Place says where a person finds it.
	Line  int64    `json:"line,omitempty"`
	Place LogPlace `json:"place,omitzero"`
	// Source is the function or file that threw an error.
	Source string `json:"source,omitempty"`
	// LastLine is the highest line number, where there are several lines. It orders lines whose stamps can't.
	LastLine int64 `json:"last_line,omitempty"`
	// GivenAt is when somebody gave the lines as evidence about the group; zero for other lines.
	GivenAt time.Time `json:"given_at,omitzero"`
	// UncertainHours is how far the stamps of given lines may be off, as they name no zone or no day.
	UncertainHours int `json:"uncertain_hours,omitempty"`

	stored StoredLogLine
}

// MayBeWithin reports whether the lines can have been written in a span. A missing time or zone is no proof against it.
func (f LogFinding) MayBeWithin(from, to time.Time) bool {
	off := time.Duration(f.UncertainHours) * time.Hour
	return f.First.IsZero() || (!f.Last.Add(off).Before(from) && !f.First.Add(-off).After(to))
}

// LogRecord is a record that log lines name by its place.
type LogRecord struct {
	// Partition is written like "orders-3". An application's own words may only look like one, as a password can. Those
	// leave just their Checksum, by which the rules know a real partition again.
	Partition string `json:"partition,omitempty"`
	Checksum  uint16 `json:"checksum,omitempty"`
	Offset    int64  `json:"offset"`
	// Count is how many of the finding's lines name this very record.
	Count int `json:"count"`
	// Malformed is how many of those lines blame the record's content, as a deserializer's error does.
	Malformed int `json:"malformed,omitempty"`
}

// SumPartition returns the checksum of a partition's name. It is too short to give the name away.
func SumPartition(name string) uint16 {
	return uint16(crc32.ChecksumIEEE([]byte(name)) & math.MaxUint16)
}

// IsIn reports whether the record is in a partition, which is written like "orders-3".
func (r LogRecord) IsIn(partition string) bool {
	if r.Partition != "" {
		return r.Partition == partition
	}

	return r.Checksum == SumPartition(partition)
}

// LogRequest is a request of Kafka's protocol, by its name there.
type LogRequest string

// The requests of a group's member. Lines can name any other.
const (
	LogRequestHeartbeat    LogRequest = "Heartbeat"
	LogRequestJoinGroup    LogRequest = "JoinGroup"
	LogRequestSyncGroup    LogRequest = "SyncGroup"
	LogRequestOffsetCommit LogRequest = "OffsetCommit"
)

// LogKind says what a log line means.
type LogKind string

// Kinds about fetch sessions.
const (
	LogFetchUnknown   LogKind = "fetch-session-unknown"  // error 70 at a client
	LogFetchEpoch     LogKind = "fetch-epoch-invalid"    // error 71 at a client
	LogFetchTopicID   LogKind = "fetch-topic-id"         // error 106
	LogFetchTransport LogKind = "fetch-transport"        // a fetch failed on its connection
	LogFetchRefused   LogKind = "fetch-session-refused"  // no slot for a new session (franz-go)
	LogFetchNoHandler LogKind = "fetch-handler-missing"  // KAFKA-16029, at close
	LogFetchNew       LogKind = "fetch-new-session"      // request log: a fetch that opens a session
	LogSessionUnknown LogKind = "broker-session-unknown" // the broker's side of error 70
	LogDuplicateFetch LogKind = "broker-duplicate-fetch" // "Possible duplicate request"
	LogCacheSessions  LogKind = "cache-sessions"         // a pasted metric value
	LogCacheEvictions LogKind = "cache-evictions"        // a pasted metric value
	LogRebootstrap    LogKind = "rebootstrap"            // KIP-1242: the connection led to another broker
	LogNotLeader      LogKind = "not-leader"
)

// Kinds about group membership, broker's side.
const (
	LogMemberFailed    LogKind = "member-failed"
	LogMemberExpired   LogKind = "member-session-expired" // KIP-848
	LogRevokeSlow      LogKind = "revocation-too-slow"    // KIP-848
	LogMemberLeft      LogKind = "member-left"
	LogMemberClosed    LogKind = "member-closed" // it left because it closed or unsubscribed, whoever says so
	LogAdminRemoved    LogKind = "removed-by-admin"
	LogNotJoined       LogKind = "members-not-joined"
	LogPendingSync     LogKind = "pending-sync-expired"
	LogPendingMember   LogKind = "pending-member-expired"
	LogStaticReplaced  LogKind = "static-replaced"
	LogFenced          LogKind = "instance-fenced"
	LogRebalanceBegan  LogKind = "rebalance-began"
	LogStabilized      LogKind = "group-stabilized"
	LogGroupEmpty      LogKind = "group-empty"
	LogNewMember       LogKind = "new-member"
	LogGroupLoaded     LogKind = "group-loaded"
	LogGroupNotStored  LogKind = "group-not-stored" // its partition of __consumer_offsets takes no writes
	LogOffsetsDeleted  LogKind = "offsets-topic-deleted"
	LogBrokerStopped   LogKind = "broker-stopped"
	LogBrokerStarted   LogKind = "broker-started"
	LogSoftwareVersion LogKind = "software-version"
)

// Kinds about group membership, client's side.
const (
	LogPollTimeout       LogKind = "poll-timeout"
	LogPollOvershoot     LogKind = "poll-overshoot"
	LogSessionTimedOut   LogKind = "session-timed-out"
	LogHeartbeatUnknown  LogKind = "heartbeat-unknown-member"
	LogHeartbeatOld      LogKind = "heartbeat-old-generation" // a rebalance went on without it
	LogHeartbeatStale    LogKind = "heartbeat-stale"
	LogHeartbeatRebal    LogKind = "heartbeat-rebalancing"
	LogHeartbeatOK       LogKind = "heartbeat-ok"
	LogHeartbeatCut      LogKind = "heartbeat-cancelled"
	LogSyncUnknown       LogKind = "sync-unknown-member"
	LogPartitionsLost    LogKind = "partitions-lost" // given up by a client that is no member any more
	LogCommitNotSent     LogKind = "commit-not-sent" // by such a client
	LogCommitFailed      LogKind = "commit-failed"
	LogAutoCommitFailed  LogKind = "auto-commit-failed"
	LogCommitEarly       LogKind = "commit-in-rebalance" // it is repeated after the rebalance
	LogMemberUnknown     LogKind = "unknown-member"
	LogAlreadyRebalance  LogKind = "already-rebalancing"
	LogRejoin            LogKind = "rejoining"
	LogLeaderDisconnect  LogKind = "sync-disconnect"
	LogJoined            LogKind = "joined"
	LogSynced            LogKind = "synced"
	LogClientReady       LogKind = "client-ready" // it has started, and reached the cluster
	LogNotCoordinator    LogKind = "not-coordinator"
	LogCoordinatorLost   LogKind = "coordinator-lost"
	LogCoordinatorFound  LogKind = "coordinator-found"
	LogLeaveSent         LogKind = "leave-sent"
	LogManualAssign      LogKind = "manual-assign"
	LogGroupGone         LogKind = "group-id-not-found"
	LogProtocolMismatch  LogKind = "group-protocol-mismatch"
	LogMoveRefused       LogKind = "group-move-refused" // from the classic to the consumer protocol
	LogShutOut           LogKind = "refused-by-own-join"
	LogLastTry           LogKind = "last-delivery" // of a share group's record
	LogProcessStop       LogKind = "process-stop"
	LogProcessKilled     LogKind = "process-killed"
	LogDownstreamTrouble LogKind = "downstream-trouble"
)

// Kinds of errors that mean something without other lines.
const (
	LogNoConnection   LogKind = "no-connection"
	LogWrongAddress   LogKind = "advertises-localhost"
	LogNoAnswer       LogKind = "no-answer"
	LogReadTimeout    LogKind = "read-timeout"
	LogNoCoordinator  LogKind = "no-coordinator"
	LogNoLeader       LogKind = "no-leader"
	LogFewReplicas    LogKind = "too-few-replicas"
	LogTLSFailed      LogKind = "tls-failed"
	LogNotLoggedIn    LogKind = "authentication-failed"
	LogNotAllowed     LogKind = "not-authorized"
	LogDiskTrouble    LogKind = "disk-trouble"
	LogBadRecord      LogKind = "unreadable-record"
	LogBigRecord      LogKind = "record-too-large"
	LogGroupFull      LogKind = "group-full"
	LogTimeoutRefused LogKind = "timeout-refused" // a setting of a client that the broker doesn't allow
	LogOldProtocol    LogKind = "group-protocol-unsupported"
	LogNoAssignor     LogKind = "assignor-unsupported"
	LogFlushTimeout   LogKind = "flush-timeout"  // Connect
	LogEnded          LogKind = "ended-by-error" // a thread, task or container; what it ended by is its Exception
	LogRecordFailed   LogKind = "record-failed"  // in the application's own code
	LogStateRebuilt   LogKind = "state-rebuilt"  // Kafka Streams
	LogStateLocked    LogKind = "state-locked"   // Kafka Streams
	LogLetterLost     LogKind = "dead-letter-failed"
	LogNoOffset       LogKind = "no-committed-offset"
	LogOffsetGone     LogKind = "offset-out-of-range"
	LogNoTopic        LogKind = "unknown-topic"
	LogProducerFenced LogKind = "producer-fenced"
	LogNoFiles        LogKind = "too-many-open-files"
	LogKnownError     LogKind = "known-error" // its Cause says which
	LogOtherError     LogKind = "other-error"
)

// Trouble says that a kind is one of them.
func (k LogKind) Trouble() bool {
	switch k {
	case LogNoConnection, LogWrongAddress, LogNoAnswer, LogReadTimeout, LogNoCoordinator, LogNoLeader, LogFewReplicas, LogTLSFailed, LogNotLoggedIn, LogNotAllowed,
		LogDiskTrouble, LogBadRecord, LogBigRecord, LogGroupFull, LogTimeoutRefused, LogOldProtocol, LogNoAssignor, LogFlushTimeout, LogEnded, LogRecordFailed, LogStateRebuilt, LogStateLocked, LogNoOffset, LogOffsetGone,
		LogLetterLost, LogNoTopic, LogProducerFenced, LogNoFiles, LogKnownError, LogOtherError:
		return true
	default:
		return false
	}
}

func sortedLogText(t LogText) LogText {
	t.Findings = Ordered(t.Findings, compareLogFindings)
	t.Outline = Ordered(t.Outline, compareLogFindings)
	return t
}

func compareLogFindings(a, b LogFinding) int {
	return cmp.Or(
		a.First.Compare(b.First), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Kind, b.Kind),
		cmp.Compare(a.By, b.By), cmp.Compare(a.Group, b.Group), cmp.Compare(a.Member, b.Member),
		cmp.Compare(a.Client, b.Client), cmp.Compare(a.Instance, b.Instance), cmp.Compare(a.Reason, b.Reason),
		cmp.Compare(a.Wording, b.Wording), a.Last.Compare(b.Last), cmp.Compare(a.Count, b.Count), cmp.Compare(a.Cause, b.Cause),
		cmp.Compare(a.Origin, b.Origin),
	)
}

// maxLogFindings bounds what an evidence file may hold; the recogniser keeps
// fewer.
const maxLogFindings = 5000

func (t LogText) validate(bad func(string, ...any)) {
	if t.Lines < 0 || t.Recognised < 0 || t.Bytes < 0 || t.Dropped < 0 || t.Groups < 0 {
		bad("field logs: a count is negative")
	}
	if len(t.Findings) > maxLogFindings {
		bad("field logs.findings: %d are more than %d", len(t.Findings), maxLogFindings)
	}
	if len(t.Outline) > maxLogFindings {
		bad("field logs.outline: %d entries are more than %d", len(t.Outline), maxLogFindings)
	}

	if i := slices.IndexFunc(t.Findings, func(f LogFinding) bool { return f.Kind == "" || f.Count < 1 }); i >= 0 {
		bad("field logs.findings[%d]: a finding has a kind and a count above 0", i)
	}
}

// LogEpisode is a run of lines without a long pause.
type LogEpisode struct {
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
	Count int       `json:"count"`
	// Repeats counts the lines whose client had written one before. Only a finding with IsSum has it.
	Repeats int `json:"repeats,omitempty"`
	// Low and High are those of [LogFinding], for these lines.
	Low  int64 `json:"low,omitempty"`
	High int64 `json:"high,omitempty"`
}

// LogHistory holds the latest episodes of a finding, the oldest first. Lines before them are only counted.
type LogHistory struct {
	Episodes []LogEpisode `json:"episodes"`
}
