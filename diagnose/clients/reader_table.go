package clients

import (
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// This file knows the kinds of software that read from Kafka: how each is recognised, what is
// normal for it, and what its operator can do. Rules and playbooks ask it, and know no product.

// ReaderProfile is one row of the table. Its zero value is a plain consumer.
type ReaderProfile struct {
	ID diagnose.ReaderKind
	// Noun stands for "group" before its name. LooksLike ends "It looks like …".
	Noun, LooksLike string
	signs           []sign

	// NeverJoins says that its group is empty while all is well.
	NeverJoins bool
	// Standby says that nobody is meant to read here, so that lag is no outage.
	Standby bool
	// ByHand says that a person runs it for a while.
	ByHand bool
	// LeavesSilently says that it closes without a LeaveGroup.
	LeavesSilently bool
	// Stopped continues its name in a headline, once its offsets stand and it has no members.
	Stopped string
	// Resumed does so once they move again, where that is no reading.
	Resumed string

	// SettingPrefix stands before a consumer's settings.
	SettingPrefix string
	// SpringPrefix stands before them in Spring Boot, where that doesn't configure it as a plain consumer.
	SpringPrefix string
	// Library is the client that it is built on, and BatchRecords its own default of max.poll.records.
	Library      diagnose.Library
	BatchRecords int
	// RunsPollLoop says that it polls and commits by itself, so that its owner has no loop or listener to change.
	RunsPollLoop bool
	// CommitInterval is how often it commits by default, where that is rarer than a plain consumer does.
	CommitInterval time.Duration
	// Offsets says how its offsets are changed, where Kafka's tools are not the way.
	Offsets string
	// Never are the remedies that must not be advised.
	Never []diagnose.RemedyAction
}

// TakesPlainSteps reports whether playbooks hold for it as they are written.
func (k ReaderProfile) TakesPlainSteps() bool {
	return k.SettingPrefix+k.Offsets == "" && len(k.Never) == 0
}

var (
	restarts = []diagnose.RemedyAction{diagnose.RemedyRestartConsumer, diagnose.RemedyRestartGroup, diagnose.RemedyAddConsumers}
	resets   = []diagnose.RemedyAction{diagnose.RemedyResetOffsets, diagnose.RemedyResetToEarliest, diagnose.RemedyResetToLatest, diagnose.RemedySkipRecord}
)

// sinkClientID has a connector's name and its task's number (Worker).
var sinkClientID = regexp.MustCompile(`^connector-consumer-(.+)-(\d+)$`)

// table is tried in order, sure signs before conventions. A comment on a sign says where its software makes it.
var table = []ReaderProfile{
	{ID: diagnose.ReaderConsumer},
	{
		ID: diagnose.ReaderSink, Noun: "connector", LooksLike: "a sink connector's group",
		signs: []sign{
			{sure: true, anyClient: true, client: sinkClientID},
			{group: regexp.MustCompile("^" + NameSinkGroup("(.+)$"))},
		},
		SettingPrefix:  "consumer.override.",
		Library:        diagnose.LibraryJava,
		RunsPollLoop:   true,
		CommitInterval: time.Minute, // offset.flush.interval.ms
		Offsets:        "Use Connect's API (3.6 or newer): stop the connector, note its offsets, PATCH them, and resume it.",
		Never:          []diagnose.RemedyAction{diagnose.RemedyRestartConsumer, diagnose.RemedyRestartGroup},
	},
	{ID: diagnose.ReaderSource, Noun: "connector"},
	{
		ID: diagnose.ReaderStreams, Noun: "Streams application", LooksLike: "a Streams application",
		signs: []sign{
			{sure: true, shows: hasStreamsProtocol},
			{sure: true, shows: hasStreamsAssignor},
			{sure: true, client: regexp.MustCompile(`-StreamThread-\d+-consumer$`)}, // ClientUtils.consumerClientId
		},
		LeavesSilently: true,                               // StreamsConfig sets internal.leave.group.on.close=false
		SpringPrefix:   "spring.kafka.streams.properties.", // KafkaProperties.buildStreamsProperties
		Library:        diagnose.LibraryJava,
		BatchRecords:   1000, // StreamsConfig.CONSUMER_DEFAULT_OVERRIDES
		RunsPollLoop:   true,
		CommitInterval: 30 * time.Second, // commit.interval.ms
	},
	{
		ID:     diagnose.ReaderConsole,
		signs:  []sign{{sure: true, client: regexp.MustCompile(`^console-consumer$`)}}, // ConsoleConsumerOptions
		ByHand: true,
	},
	{
		// MirrorCheckpointTask alters the offsets of idle groups, so only their topics tell them from a job's.
		ID: diagnose.ReaderMirror, Noun: "standby group", LooksLike: "a standby whose offsets MirrorMaker syncs",
		signs:      []sign{{shows: commitsToMirroredTopics}, {shows: fellSilentWithRemoteTopics}},
		NeverJoins: true, Standby: true, Stopped: "gets no new offsets", Resumed: "gets offsets again",
		Never: slices.Concat(restarts, resets),
	},
	{
		ID: diagnose.ReaderJob, Noun: "job", LooksLike: "a job that commits without joining, such as Flink",
		signs:      []sign{{shows: commitsWithoutJoining}},
		NeverJoins: true, Stopped: "has stopped committing",
		Offsets: "A job that restores state takes its offsets from its checkpoint, so change them there. For other software, stop it and reset the group's.",
		Never:   []diagnose.RemedyAction{diagnose.RemedyAddConsumers},
	},
	{
		ID: diagnose.ReaderRetry, Noun: "retry group", LooksLike: "the reader of a retry topic",
		signs: []sign{{shows: readsRetryTopics}},
	},
}

// NameSinkGroup is the group of a sink connector that doesn't override it (SinkUtils.consumerGroupId).
func NameSinkGroup(connector string) string { return "connect-" + connector }

// ReaderProfileOf returns a kind's row; a plain consumer's for one that the table lacks.
func ReaderProfileOf(id diagnose.ReaderKind) ReaderProfile {
	return table[max(0, slices.IndexFunc(table, func(k ReaderProfile) bool { return k.ID == id }))]
}

// ListStatableReaders returns the kinds that a group can be stated to be.
func ListStatableReaders() (ids []diagnose.ReaderKind) {
	for _, k := range table {
		if len(k.signs) > 0 || k.ID == diagnose.ReaderConsumer {
			ids = append(ids, k.ID)
		}
	}
	return ids
}
