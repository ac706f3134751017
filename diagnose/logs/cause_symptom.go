package logs

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// symptomRows are lines that leave their cause open.
var symptomRows = []*Cause{
	// What failed, where no line says why. Without a headline, the class of the last "Caused by" is the headline.
	{
		Kind: diagnose.LogRecordFailed, Class: diagnose.ApplicationError, Urgency: diagnose.Today, Playbook: true, Stalls: true,
		Means: "The application's own code throws this error at a record. Spring retries it, by default nine times, and then skips the record; kafkajs keeps retrying.",
		Check: "the last error below that line, and the record at that offset",
		Lines: []string{"listenerexecutionfailedexception", "error when calling eachmessage", "error when calling eachbatch"},
	}, {
		Kind: diagnose.LogStateRebuilt, Class: diagnose.ApplicationError, Urgency: diagnose.CanWait, Transient: true, Playbook: true,
		Headline: "Kafka Streams rebuilds a task's state",
		Means:    "Kafka Streams found its local state unusable. The task is paused until it is restored from the changelog.",
		Check:    "how far the restore is, and whether the process was killed before",
		Lines:    []string{"taskcorruptedexception"},
	},

	// Side effects of many causes.
	{
		ID: "connect-data", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Weak: true,
		Headline: "A connector or serializer can't convert a record",
		Means:    "The record doesn't fit the schema, converter or transform.",
		Check:    "the field or type in the line against that record",
		Lines:    []string{"connect.errors.dataexception", "errors.serializationexception", "error serializing"},
	}, {
		Kind: diagnose.LogProcessKilled, Class: diagnose.LimitReached, Urgency: diagnose.Today, Weak: true,
		Headline: "A process was killed",
		Means:    "OOMKilled means that it exceeded a memory limit. Exit code 137 alone is any SIGKILL, also after a failed probe or a slow shutdown.",
		Check:    "the reason in the pod's last state; if it is memory, the limit against heap and native memory",
	}, {
		Kind: diagnose.LogDownstreamTrouble, Class: diagnose.ApplicationError, Urgency: diagnose.Today, Weak: true, Stalls: true,
		Headline: "A system that the consumer writes to fails",
		Means:    "While the consumer waits for it, lag grows.",
		Check:    "that system's health",
	}, {
		ID: "broker-left", Class: diagnose.BrokerDown, Urgency: diagnose.Today, Weak: true,
		Headline: "The controller has lost a broker",
		Means:    "That broker stopped, paused or lost its network for longer than its session lasts.",
		Check:    "whether it runs again, and its server.log and GC log at that time",
		Lines: []string{
			"since it is offline ~ to broker", `broker failure callback for ~ for \d`, `deleted brokers: ~ deleted brokers: \d`,
			"because its session has timed out",
		},
	}, {
		ID: "connection-refused", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A connection is refused or times out",
		Means:    "Nothing answers at that address. The line doesn't say whether it is a broker's or another service's.",
		Check:    "which service has that address, and whether this host reaches it",
		Lines:    []string{"connection refused", "econnrefused", "connect call failed", "no route to host", "connect timed out", "connectexception: connection timed out"},
	}, {
		ID: "unknown-host", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A host name doesn't resolve",
		Means:    "DNS on this host doesn't know it. If it is a broker's, it comes from bootstrap.servers or advertised.listeners.",
		Check:    "the name's spelling, and getent hosts for it on this host",
		Lines:    []string{"unknownhostexception", "unresolvedaddressexception", "no such host", "getaddrinfo e"},
	}, {
		ID: "no-quorum-leader", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true, Stalls: true,
		Headline: "A KRaft node is waiting for a quorum leader",
		Means:    "For a few seconds at start that is normal. If it lasts, no majority of the controllers is reachable, or the node knows no voters.",
		Check:    "controller.quorum.voters (or controller.quorum.bootstrap.servers and how the nodes were formatted), and that the controllers reach each other",
		Lines:    []string{"still don't know the high water mark", "election has timed out, backing off"},
	}, {
		ID: "send-failed", Class: diagnose.WritesRejected, Urgency: diagnose.Today, Weak: true, Stalls: true,
		Headline: "A producer's sends keep failing",
		Means:    "It gave up after earlier errors: usually a leader that it can't reach, a missing topic or ACL, or an oversized record.",
		Check:    "the first error in the client's debug log, and the leader's advertised address from that host",
		Lines: []string{
			"circuit breaker is open", "failed to send messages to", "failed to send messages after", "kafka: failed to deliver", "kafka write errors (",
			"kafka::deliveryfailed",
			"local: purged in", "record failed after being retried too many times",
		},
	}, {
		ID: "late-records", Class: diagnose.ApplicationError, Urgency: diagnose.CanWait, Weak: true,
		Headline: "Kafka Streams skips records",
		Means:    "They came after their window's grace period, or lack a key or value that the operation needs.",
		Check:    "the records' timestamps and keys, and the window's grace period",
		Lines:    []string{"skipping record for expired", "skipping record due to"},
	}, {
		Kind: diagnose.LogNotLeader, Class: diagnose.RequestFailed, Urgency: diagnose.CanWait, Weak: true, Stalls: true,
		Headline: "Requests go to a broker that isn't the partition's leader",
		Means:    "Clients refresh their metadata and retry; after a restart or reassignment that takes seconds. If it lasts, metadata is stale or brokers share one address.",
		Check:    "whether a broker restarted then, and that each broker has its own advertised.listeners",
		Codes:    []string{"NOT_LEADER_FOR_PARTITION"},
		Lines:    []string{"notleaderorfollowerexception", "replica that is not the leader for some partition", "leader not local for partition"},
	}, {
		ID: "leader-changed", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait, Weak: true,
		Headline: "A partition's leader changed, and not everybody knows yet",
		Means:    "Clients and followers retry. If it lasts, one broker or client has stale metadata, or a replica is offline.",
		Check:    "the partition's leader and ISR in kafka-topics --describe, and whether a broker restarted then",
		Codes: []string{
			"FENCED_LEADER_EPOCH", "UNKNOWN_LEADER_EPOCH", "OFFSET_NOT_AVAILABLE", "REPLICA_NOT_AVAILABLE", "PREFERRED_LEADER_NOT_AVAILABLE", "NEW_LEADER_ELECTED",
			"INELIGIBLE_REPLICA",
		},
		Lines: []string{
			"replica information not available", "notassignedreplicaexception", "not recognized to be one of the assigned replicas",
			"leader epoch is older than broker", "leader epoch is newer than broker", "high watermark is not caught up", "than the current leader ~ epoch",
			"local: unknown broker", "broker for id is not found", "unknownbrokeriderror", "kafkajsbrokernotfound", "kafka::nosuchbroker", "errors.stalemetadata",
		},
	}, {
		ID: "controller-changed", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait, Weak: true,
		Headline: "A node or client has an outdated view of the controller",
		Means:    "That is normal for seconds after a controller election or a broker's restart.",
		Check:    "which node is the active controller, and how often that changed",
		Codes:    []string{"NOT_CONTROLLER", "STALE_CONTROLLER_EPOCH", "STALE_BROKER_EPOCH", "BROKER_ID_NOT_REGISTERED", "SNAPSHOT_NOT_FOUND", "POSITION_OUT_OF_RANGE"},
		Lines: []string{
			"controllermovedexception", "authorizernotreadyexception",
			"kafka: controller is not available",
		},
	}, {
		ID: "transaction-pending", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait, Weak: true,
		Headline: "A request waits for a transaction to end",
		Means:    "Clients retry. If it lasts longer than transaction.timeout.ms, a transaction hangs.",
		Check:    "whether kafka-transactions find-hanging lists that topic",
		Codes:    []string{"CONCURRENT_TRANSACTIONS", "UNSTABLE_OFFSET_COMMIT", "TRANSACTION_COORDINATOR_FENCED"},
		Lines:    []string{"still have unstable offsets"},
	}, {
		ID: "coordinator-unknown", Class: diagnose.CoordinatorTrouble, Urgency: diagnose.CanWait, Weak: true, Stalls: true,
		Headline: "A consumer has to look for its coordinator again",
		Means:    "The connection to it closed, or it moved. If heartbeats don't resume in seconds, that broker is down or unreachable.",
		Check:    "whether the consumer went on, and that this host reaches the coordinator's advertised address",
		Lines:    []string{"coordinator unknown during heartbeat", "group coordinator lookup ~ failed", "group coordinator request failed"},
	}, {
		ID: "fetch-failed", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait, Weak: true, Stalls: true,
		Headline: "Fetches from a broker fail",
		Means:    "The connection broke, or no answer came. The client retries; while that fails, those partitions aren't read.",
		Check:    "that broker's log for a restart or error at that time, and proxies or firewalls on the way to it",
		Lines: []string{
			"disconnecting due to error processing fetchrequest", "failed fetch messages from", `fetch to node ~ Fetch to node \S+ failed`,
			"kafka reader got an unknown error reading", "error initializing the kafka reader", "still retrying after ~ consumer/",
		},
	}, {
		ID: "connection-lost", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait, Weak: true,
		Headline: "Connections to a broker break",
		Means:    "Usually the broker restarted, or an idle connection was closed. Clients reconnect and retry. If no request ever works, suspect security.protocol.",
		Check:    "the broker's log at that time, and connections.max.idle.ms against the idle timeout of anything in between",
		Codes:    []string{"NETWORK_EXCEPTION"},
		Lines: []string{
			"errors.disconnectexception", "connection reset by peer", "broken pipe", "econnreset", "forcibly closed by the remote host",
			`disconnected (after !~ after (?:299|30\d|599|60\d)\d{3}ms in state UP`, "receive failed: disconnected", "cancelled in-flight",
			`connection error: ~ (?i)kafkajs|\[Connection\]`, `closed connection ~ (?i)kafkajs|\[(?:Connection|BrokerPool)\]`, "socket disconnected", "kafka: broker not connected",
			"for which there is no open connection", "kafkaconnectionerror ~ (?i)disconnected|reset|closed",
			"unable to initialize sasl ~ EOF", "eofexception ~ EOFException(?:: null)?$", "closedchannelexception", "use of closed network connection",
			"state change to [closing] because", "read from broker errored", "disconnected before response received", "kafkajsconnectionerror",
			"kafkajsconnectionclosederror", "nodenotreadyerror", "unexpected eof ~ (?i)kafka|broker|sarama", "write after end ~ (?i)kafka", "write epipe",
			"local: communication failure with broker", "networkexceptionerror", "correlationiderror",
		},
	}, {
		ID: "timeout", Class: diagnose.RequestFailed, Urgency: diagnose.Today, Weak: true, Stalls: true,
		Headline: "A call to Kafka timed out",
		Means:    "A broker is slow or can't be reached at its advertised address, or a partition has no leader.",
		Check:    "the client's earlier warnings, and whether kafka-topics --describe works from its host",
		Lines: []string{
			"kafka.common.errors.timeoutexception", "kafkatimeouterror", "retriablecommitfailedexception", "context deadline exceeded ~ (?i)kafka|broker|sarama",
			"kafkajslocktimeout", "timeout while acquiring lock",
		},
	}, {
		ID: "client-closed", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Weak: true, Stalls: true,
		Headline: "The application uses a client that is closed or interrupted",
		Means:    "During a shutdown that is harmless. Otherwise an earlier error or another thread closed it.",
		Check:    "what closed it, in the lines before",
		Lines: []string{
			"after producer has been closed", "this consumer has already been closed", "producer is closed forcefully", "producer closed while send in progress",
			"tried to use a client that was closed", "tried to use a consumer group that was closed", "the producer is disconnected", "errors.interruptexception",
			"errors.wakeupexception", "read/write on closed pipe ~ (?i)kafka", "local: broker handle destroyed", "consumerstoppederror",
			"producer in process of shutting down",
		},
	}, {
		ID: "not-assigned", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Weak: true,
		Headline: "A consumer uses a partition that isn't assigned to it",
		Means:    "It seeks or pauses before its first poll, or after a rebalance took the partition away.",
		Check:    "that seeks happen in the rebalance listener, and whether another application has this group.id",
		Lines:    []string{"no current assignment for partition", "local: erroneous state !~ Produce"},
	}, {
		ID: "checkpoint", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Weak: true, Stalls: true,
		Headline: "Flink's checkpoints fail",
		Means:    "Offsets and transactions are committed only with a checkpoint. Back pressure or slow state storage is the usual cause.",
		Check:    "the slowest subtask of that checkpoint, in Flink's web UI",
		Lines:    []string{"expired before completing ~ Checkpoint", "exceeded checkpoint tolerable failure"},
	}, {
		ID: "sink-commit", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Weak: true, Stalls: true,
		Headline: "A sink task can't commit its offsets",
		Means:    "Usually its flush to the external system failed, or outlasted offset.flush.timeout.ms. Records may be delivered again.",
		Check:    "that system's errors and speed, and max.poll.records of the connector",
		Lines:    []string{"commit of offsets timed out", "rewinding to last committed offsets"},
	}, {
		ID: "unflushed", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Weak: true,
		Headline: "A producer was closed with records unsent",
		Means:    "They are lost. It wasn't flushed first, or reached no broker.",
		Check:    "that the application calls flush() before it exits, and the producer's earlier errors",
		Lines:    []string{"still in queue or transit"},
	}, {
		ID: "task-stop", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Weak: true,
		Headline: "A Connect task didn't stop in time",
		Means:    "It was blocked, usually in the external system, and may run on beside its successor.",
		Check:    "a thread dump of the worker, and task.shutdown.graceful.timeout.ms",
		Lines:    []string{"graceful stop of task", "failed to properly shut down, has become unresponsive"},
	}, {
		ID: "registry-start", Class: diagnose.ApplicationError, Urgency: diagnose.ActNow, Weak: true,
		Headline: "Schema Registry can't start",
		Means:    "It needs Kafka for that: usually it reaches no broker, or can't create or read _schemas.",
		Check:    "kafka-topics --describe for _schemas, from that host and with its kafkastore settings",
		Lines:    []string{"error initializing kafka store", "failed to get kafka cluster id"},
	}, {
		ID: "no-assignment", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A consumer gets no partitions",
		Means:    "The group has more consumers than partitions, the topic is missing, or the consumer can't join.",
		Check:    "the group's members and their partitions, in kafka-consumer-groups --describe --members",
		Lines:    []string{"can't get assignment", "no broker partitions consumed by", "received empty assignments"},
	}, {
		ID: "topic-exists", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait, Weak: true,
		Headline: "A topic that is to be created exists already",
		Means:    "Another instance created it first, or its deletion hasn't finished.",
		Check:    "its partitions and settings in kafka-topics --describe",
		Codes:    []string{"TOPIC_ALREADY_EXISTS"},
		Lines:    []string{"topicexistsexception"},
	}, {
		Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true, Playbook: true,
		Means: "That is the most serious error in this log. I don't know what it means for Kafka.",
		Check: "the code that writes this line, whether the error repeats, and whether records still flow",
	},
}
