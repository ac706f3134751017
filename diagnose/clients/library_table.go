package clients

import (
	"maps"
	"regexp"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The table holds for kafka-clients 3.9 to 4.4, librdkafka 2.16, franz-go 1.22, Sarama 1.62, kafka-go 0.4,
// kafka-python 2.0 to 3.0, aiokafka 0.15 and kafkajs 2.2. Each row names the source files that it rests on.
var profiles = map[diagnose.Library]Profile{
	diagnose.LibraryJava:        java,
	diagnose.LibraryLibrdkafka:  librdkafka,
	diagnose.LibraryFranzGo:     franzGo,
	diagnose.LibrarySarama:      sarama,
	diagnose.LibraryKafkaGo:     kafkaGo,
	diagnose.LibraryKafkaPython: kafkaPython,
	diagnose.LibraryAiokafka:    aiokafka,
	diagnose.LibraryKafkaJS:     kafkaJS,
}

// recognitionOrder has aiokafka before kafka-python, whose error classes its old versions import.
var recognitionOrder = []diagnose.Library{
	diagnose.LibraryJava, diagnose.LibraryLibrdkafka, diagnose.LibrarySarama, diagnose.LibraryKafkaGo,
	diagnose.LibraryAiokafka, diagnose.LibraryKafkaPython, diagnose.LibraryKafkaJS, diagnose.LibraryFranzGo,
}

// unknown has the constraints of all libraries, and Java's names.
var unknown = Profile{
	Name:     "the client",
	Defaults: Defaults{BatchRecords: 500},
	Constraints: Constraints{
		SessionWithinPollLimit:   true,
		HeartbeatBelowSession:    true,
		JoinWithinRequestTimeout: true,
		MaxSession:               librdkafka.Constraints.MaxSession,
		MaxPollLimit:             librdkafka.Constraints.MaxPollLimit,
	},
	Cooperative: Cooperative{
		Assignor: "a cooperative assignor",
		Prepare:  "First adapt the rebalance callbacks: in librdkafka, assign() must become incremental_assign().",
	},
	Words: Words{
		HasJavaSettings:  true,
		RebalanceTimeout: "max.poll.interval.ms in Java and librdkafka",
		AutoCommitOff:    "enable.auto.commit=false",
		StackDump:        "a thread dump",
	},
	Log: Log{
		PollTimeout:    Line{Words: "poll timeout", Otherwise: "librdkafka: MAXPOLL"},
		SessionTimeout: Line{Words: "session timed out"},
		Fenced:         Line{Words: "FENCED", Otherwise: "librdkafka needs debug=cgrp"},
	},
}

// java rests on AbstractCoordinator, ConsumerCoordinator and ConsumerConfig.
var java = Profile{
	Library:          diagnose.LibraryJava,
	Name:             "Java",
	Heartbeats:       HeartbeatsOwnThread,
	RebalanceTimeout: RebalanceTimeoutPollLimit,
	PollTimer:        PollTimerLeaves,
	AutoCommit:       AutoCommitInPoll,
	Rejoin:           RejoinAfterWork,
	Defaults: Defaults{
		Session:      45 * time.Second,
		Rebalance:    5 * time.Minute,
		Request:      30 * time.Second,
		BatchRecords: 500,
	},
	Constraints: Constraints{HeartbeatBelowSession: true},
	Cooperative: Cooperative{
		Assignor: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
		Rolls:    true,
		Prepare:  prepareCallbacks,
	},
	Words: Words{
		HasJavaSettings:  true,
		RebalanceTimeout: string(PollLimit),
		AutoCommitOff:    "enable.auto.commit=false",
		StackDump:        "a thread dump",
	},
	Log: Log{
		PollTimeout:    Line{Words: "poll timeout has expired", OwnTimer: true},
		SessionTimeout: Line{Words: "session timed out", OwnTimer: true},
		Fenced:         Line{Words: "to FENCED"},
		marks:          regexp.MustCompile(`org\.apache\.kafka|o\.a\.k\.|\[(?:Consumer|Producer|AdminClient) clientId=`),
	},
}

// librdkafka rests on rdkafka_cgrp.c and rdkafka_conf.c. It rejoins in the background only without a rebalance
// callback, and most bindings set one.
var librdkafka = Profile{
	Library:          diagnose.LibraryLibrdkafka,
	Name:             "librdkafka",
	Heartbeats:       HeartbeatsOwnThread,
	RebalanceTimeout: RebalanceTimeoutPollLimit,
	PollTimer:        PollTimerLeaves,
	AutoCommit:       AutoCommitOnTimer,
	Rejoin:           RejoinAfterWork,
	Defaults: Defaults{
		Session:   45 * time.Second,
		Rebalance: 5 * time.Minute,
		Request:   time.Minute,
	},
	Constraints: Constraints{
		SessionWithinPollLimit: true,
		MaxSession:             time.Hour,
		MaxPollLimit:           24 * time.Hour,
	},
	Cooperative: Cooperative{
		Assignor: "cooperative-sticky",
		Prepare:  "First make rebalance callbacks call incremental_assign() and incremental_unassign(), because assign() then fails.",
	},
	Words: Words{
		Terms: map[Term]string{
			RequestTimeout:    "socket.timeout.ms",
			RevokeCallback:    "the rebalance callback",
			CooperativeSticky: "cooperative-sticky",
		},
		ErrorSettings: map[Term]string{
			producerBuffer: "queue.buffering.max.messages",
			maxRequestSize: "message.max.bytes",
			RequestTimeout: "socket.timeout.ms",
			trustedCAs:     "ssl.ca.location",
		},
		HasJavaSettings:  true,
		RebalanceTimeout: string(PollLimit),
		AutoCommitOff:    "enable.auto.commit=false",
		StackDump:        "a thread dump",
	},
	Log: Log{
		PollTimeout:    Line{Words: "MAXPOLL", OwnTimer: true},
		SessionTimeout: Line{Words: "SESSTMOUT", OwnTimer: true},
		Fenced:         Line{Words: "member fenced", Needs: "debug=cgrp"},
		marks:          regexp.MustCompile(`rdkafka|\[thrd:|KafkaError\{|\b(?:Local|Broker): [A-Z]`),
	},
}

// franzGo rests on kgo's config.go, consumer_group.go and consumer_group_848.go. With kgo.BlockRebalanceOnPoll it
// rejoins only after the application's work.
var franzGo = Profile{
	Library:          diagnose.LibraryFranzGo,
	Name:             "franz-go",
	Heartbeats:       HeartbeatsOwnThread,
	RebalanceTimeout: RebalanceTimeoutOwn,
	PollTimer:        PollTimerNone,
	AutoCommit:       AutoCommitOnTimer,
	Rejoin:           RejoinInBackground,
	Defaults: Defaults{
		Session:   45 * time.Second,
		Rebalance: time.Minute,
		Request:   10 * time.Second,
	},
	Constraints: Constraints{HeartbeatBelowSession: true},
	Cooperative: Cooperative{
		Assignor: "kgo.CooperativeStickyBalancer()",
		Rolls:    true,
		Prepare:  prepareCallbacks,
	},
	Words: Words{
		Terms: map[Term]string{
			SessionTimeout:    "kgo.SessionTimeout",
			HeartbeatInterval: "kgo.HeartbeatInterval",
			RequestTimeout:    "kgo.RequestTimeoutOverhead",
			InstanceID:        "kgo.InstanceID",
			Assignors:         "kgo.Balancers",
			RevokeCallback:    "kgo.OnPartitionsRevoked",
			CooperativeSticky: "kgo.CooperativeStickyBalancer",
		},
		RebalanceTimeout: "kgo.RebalanceTimeout",
		Before:           "(",
		After:            " * time.Millisecond)",
		AutoCommitOff:    "kgo.DisableAutoCommit()",
		StackDump:        "a goroutine dump",
	},
	Log: Log{
		SessionTimeout: Line{Words: "heartbeat errored", Needs: "kgo.WithLogger at level info"},
		Fenced:         Line{Words: "abandoning assignment", Needs: "kgo.WithLogger at level info"},
		groupMarks:     regexp.MustCompile(`heartbeat errored|beginning heartbeat loop|join and sync loop errored`),
	},
}

// sarama rests on config.go, broker.go and consumer_group_session.go. It doesn't log a rejected heartbeat. It logs
// the end of the heartbeats, as it does at each rebalance, and a rejected commit.
var sarama = Profile{
	Library:          diagnose.LibrarySarama,
	Name:             "Sarama",
	Heartbeats:       HeartbeatsOwnThread,
	RebalanceTimeout: RebalanceTimeoutOwn,
	PollTimer:        PollTimerNone,
	AutoCommit:       AutoCommitOnTimer,
	Rejoin:           RejoinAfterWork,
	Defaults: Defaults{
		Session:   10 * time.Second,
		Rebalance: time.Minute,
		Request:   30 * time.Second,
	},
	Constraints: Constraints{HeartbeatBelowSession: true, JoinWithinRequestTimeout: true},
	Cooperative: Cooperative{
		Assignor: "NewBalanceStrategyCooperativeSticky() (as of Sarama 1.62)",
		Rolls:    true,
		Prepare:  "First set Version to 2.4 or newer, and flush when a claim's channel closes: Cleanup() no longer runs at rebalances.",
	},
	Words: Words{
		Terms: map[Term]string{
			SessionTimeout:    "Consumer.Group.Session.Timeout",
			HeartbeatInterval: "Consumer.Group.Heartbeat.Interval",
			RequestTimeout:    "Net.ReadTimeout",
			InstanceID:        "Consumer.Group.InstanceId",
			Assignors:         "Consumer.Group.Rebalance.GroupStrategies",
			RevokeCallback:    "Cleanup()",
		},
		RebalanceTimeout: "Consumer.Group.Rebalance.Timeout",
		Before:           " = ",
		After:            " * time.Millisecond",
		AutoCommitOff:    "Consumer.Offsets.AutoCommit.Enable = false",
		StackDump:        "a goroutine dump",
	},
	Log: Log{
		SessionTimeout: Line{Words: "heartbeat loop stopped", Needs: "sarama.Logger"},
		marks:          regexp.MustCompile(`(?i:\[sarama\])|kafka server: |kafka: (?:client has|error while)`),
		groupMarks:     regexp.MustCompile(`consumergroup/session/`),
	},
}

// kafkaGo rests on consumergroup.go and reader.go. It doesn't log a rejected heartbeat, only the JoinGroup that then
// fails. Its Reader rejoins in the background, and a ConsumerGroup once the generation's functions have returned.
var kafkaGo = Profile{
	Library:          diagnose.LibraryKafkaGo,
	Name:             "kafka-go",
	Heartbeats:       HeartbeatsOwnThread,
	RebalanceTimeout: RebalanceTimeoutOwn,
	PollTimer:        PollTimerNone,
	AutoCommit:       AutoCommitInPoll,
	Rejoin:           RejoinInBackground,
	Defaults: Defaults{
		Session:   30 * time.Second,
		Rebalance: 30 * time.Second,
		Request:   5 * time.Second,
	},
	Words: Words{
		Terms: map[Term]string{
			SessionTimeout:    "ReaderConfig.SessionTimeout",
			HeartbeatInterval: "ReaderConfig.HeartbeatInterval",
			Assignors:         "ReaderConfig.GroupBalancers",
		},
		RebalanceTimeout: "ReaderConfig.RebalanceTimeout",
		Before:           ": ",
		After:            " * time.Millisecond",
		AutoCommitOff:    "FetchMessage() instead of ReadMessage()",
		StackDump:        "a goroutine dump",
	},
	Log: Log{
		SessionTimeout: Line{Words: "Unknown Member ID", Needs: "ReaderConfig.ErrorLogger"},
		marks:          regexp.MustCompile(`kafka\.\(\*|\[\d+\](?: [A-Z]\w+){2,}: the `),
		groupMarks:     regexp.MustCompile(`(?:started|stopped) heartbeat for group`),
	},
}

// oldKafkaPython matches the default client id of the versions before 3.0, whose session is oldKafkaPythonSession.
var oldKafkaPython = regexp.MustCompile(`^kafka-python-[12]\.\d`)

const oldKafkaPythonSession = 10 * time.Second

// kafkaPython rests on consumer/group.py and coordinator/base.py.
var kafkaPython = Profile{
	Library:          diagnose.LibraryKafkaPython,
	Name:             "kafka-python",
	Heartbeats:       HeartbeatsOwnThread,
	RebalanceTimeout: RebalanceTimeoutPollLimit,
	PollTimer:        PollTimerLeaves,
	AutoCommit:       AutoCommitInPoll,
	Rejoin:           RejoinAfterWork,
	Defaults: Defaults{
		Session:      45 * time.Second,
		Rebalance:    5 * time.Minute,
		Request:      30 * time.Second,
		BatchRecords: 500,
	},
	Constraints: Constraints{
		JoinWithinRequestTimeout: true,
		RequestTimeoutBelowIdle:  9 * time.Minute,
		OldVersions:              "before 3.0",
		OldRequestTimeout:        305 * time.Second,
	},
	Cooperative: Cooperative{
		Assignor: "CooperativeStickyAssignor (from 3.0 on)",
		Rolls:    true,
		Prepare:  prepareCallbacks,
	},
	Words: Words{
		Terms:            pythonTerms(map[Term]string{CooperativeSticky: "CooperativeStickyAssignor (from 3.0 on)"}),
		ErrorSettings:    pythonErrorSettings,
		RebalanceTimeout: "max_poll_interval_ms",
		AutoCommitOff:    "enable_auto_commit=False",
		StackDump:        "a py-spy dump",
	},
	Log: Log{
		PollTimeout:    Line{Words: "poll timeout has expired", Otherwise: "in 2.0: poll expired", Needs: pythonLogging, OwnTimer: true},
		SessionTimeout: Line{Words: "Heartbeat session expired", Needs: pythonLogging, OwnTimer: true},
		marks:          regexp.MustCompile(`\bkafka\.(?:errors|conn)\b`),
		groupMarks:     regexp.MustCompile(kafkaPythonLoggers + `|` + kafkaPythonWords),
	},
}

// pythonErrors matches the errors that aiokafka has copied from kafka-python, such as "[Error 25] UnknownMemberIdError".
var pythonErrors = regexp.MustCompile(`\[Error \d+\] \w+Error|KafkaTimeoutError|NoBrokersAvailable`)

// aiokafka has also copied many of kafka-python's lines about a group, but has none of these loggers and words.
const (
	kafkaPythonLoggers = `(?:^|[^\w.])kafka\.coordinator(?:\.(?:base|consumer|heartbeat))?(?:$|[^\w.])`
	kafkaPythonWords   = `Heartbeat poll expired|poll timeout has expired.*max_poll_interval_ms|Heartbeat session expired, marking|` +
		`Heartbeat: local member_id|Leaving consumer group|Auto offset commit failed for group|is rebalancing; rejoining|` +
		`lost membership; forcibly|due to fenced id error|group membership out of date`
)

const prepareCallbacks = "First check the rebalance callbacks, which then get only the partitions that move."

// pythonLogging is what kafka-python needs, since it gives its logger a handler that discards everything.
const pythonLogging = "logging.basicConfig()"

// aiokafka rests on consumer/consumer.py and consumer/group_coordinator.py. Its poll timer runs in the heartbeat
// task, so it fires only while the handler awaits. Its only trace is the LeaveGroup, which a shutdown logs too.
var aiokafka = Profile{
	Library:          diagnose.LibraryAiokafka,
	Name:             "aiokafka",
	Heartbeats:       HeartbeatsEventLoop,
	RebalanceTimeout: RebalanceTimeoutSession,
	PollTimer:        PollTimerLeaves,
	AutoCommit:       AutoCommitOnTimer,
	Rejoin:           RejoinInBackground,
	Defaults: Defaults{
		Session:   10 * time.Second,
		Rebalance: 10 * time.Second,
		Request:   40 * time.Second,
	},
	Constraints: Constraints{JoinWithinRequestTimeout: true},
	Words: Words{
		Terms:            pythonTerms(nil),
		ErrorSettings:    pythonErrorSettings,
		RebalanceTimeout: "rebalance_timeout_ms",
		AutoCommitOff:    "enable_auto_commit=False",
		StackDump:        "a py-spy dump",
	},
	Log: Log{
		PollTimeout:    Line{Words: "LeaveGroup request succeeded", Needs: "level INFO"},
		SessionTimeout: Line{Words: "member_id was not recognized"},
		marks:          regexp.MustCompile(`aiokafka\.`),
		groupMarks: regexp.MustCompile(`Heartbeat session expired - marking|Heartbeat failed: local member_id|` +
			`OffsetCommit failed for group \S+ due to group error|Auto offset commit failed: |LeaveGroup request succeeded`),
	},
}

// kafkaJS rests on consumer/index.js and consumer/runner.js.
var kafkaJS = Profile{
	Library:          diagnose.LibraryKafkaJS,
	Name:             "kafkajs",
	Heartbeats:       HeartbeatsBetweenMessages,
	RebalanceTimeout: RebalanceTimeoutOwn,
	PollTimer:        PollTimerNone,
	AutoCommit:       AutoCommitBetweenMessages,
	Rejoin:           RejoinAfterWork,
	Defaults: Defaults{
		Session:   30 * time.Second,
		Rebalance: time.Minute,
		Request:   30 * time.Second,
	},
	Constraints: Constraints{HeartbeatBelowSession: true},
	Words: Words{
		Terms: map[Term]string{
			SessionTimeout:    "sessionTimeout",
			HeartbeatInterval: "heartbeatInterval",
			RequestTimeout:    "requestTimeout",
			Assignors:         "partitionAssigners",
		},
		RebalanceTimeout: "rebalanceTimeout",
		Before:           ": ",
		AutoCommitOff:    "autoCommit: false",
		StackDump:        "an inspector profile",
	},
	Log: Log{
		SessionTimeout: Line{Words: "not aware of this member"},
		marks:          regexp.MustCompile(`KafkaJS\w|"logger":"kafkajs"`),
	},
}

// pythonErrorSettings has only the settings that exist in both Python libraries, because an error may come from either.
var pythonErrorSettings = map[Term]string{
	offsetReset:        "auto_offset_reset",
	bootstrapServers:   "bootstrap_servers",
	maxRequestSize:     "max_request_size",
	Assignors:          "partition_assignment_strategy",
	RequestTimeout:     "request_timeout_ms",
	saslMechanism:      "sasl_mechanism",
	securityProtocol:   "security_protocol",
	transactionTimeout: "transaction_timeout_ms",
}

// pythonTerms returns the names in the Python libraries, which are Java's with underscores, and a library's own.
func pythonTerms(own map[Term]string) map[Term]string {
	terms := map[Term]string{RevokeCallback: "on_partitions_revoked"}

	settings := []Term{SessionTimeout, HeartbeatInterval, PollLimit, BatchRecords, RequestTimeout, InstanceID, Assignors}
	for _, setting := range settings {
		terms[setting] = strings.ReplaceAll(string(setting), ".", "_")
	}

	maps.Copy(terms, own)

	return terms
}
