package logcause

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// symptomRows are lines that leave their cause open.
var symptomRows = []*Cause{
	// What failed, where no line says why. Without a headline, the last "Caused by" is the headline.
	{
		ID: "broker-ended", Class: diagnose.BrokerError, Urgency: diagnose.ActNow, Ends: true,
		Means: "That error stopped a broker, or kept it from starting.",
		Check: `the last "Caused by" of that stack trace, and what changed in the broker's configuration or volumes`,
		Lines: []string{`fatal error during ~ (?:Kafka\w*|broker|controller) startup`, "exiting kafka due to fatal exception", "encountered fatal fault"},
	}, {
		Kind: diagnose.LogEnded, Class: diagnose.ApplicationError, Urgency: diagnose.ActNow, Ends: true, Playbook: true,
		Means: "That error stopped a consumer, producer or task, or kept it from starting. Most don't restart by themselves.",
		Check: "the whole error below that line, and whether the consumer runs again",
		Lines: []string{
			"failed to construct kafka", "failed to create new kafkaadminclient", "stopping due to error", "tolerance exceeded in error handler",
			"exiting workersinktask due to", "exception caught in process.", "this connector will be stopped", "no more records would be sent",
			"[consumer] crash:", "crash: kafkajs",
			"failed to start bean ~ (?i)kafka", "kafkastreams is not running ~ State is ERROR", "state transition from ~ stream-client.* to (?:PENDING_)?ERROR",
		},
	}, {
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
		Headline: "A process was killed, probably for its memory use",
		Means:    "The kernel or Kubernetes ends a process that exceeds its memory limit.",
		Check:    "the container's memory limit against its heap and native memory",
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
		Means:    "The broker restarted, or it or a load balancer closed an idle connection. Clients reconnect and retry. If no request ever works, security.protocol is wrong.",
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
		Means:    "Its flush to the external system failed, or outlasted offset.flush.timeout.ms. Records may be delivered again.",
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

	// Unknown errors, by their vocabulary.
	{
		ID: "about-memory", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "A resource of the process seems to be exhausted.",
		Check: "its memory, threads and open files against their limits",
		About: `(?:of|allocate|enough|buffer) memory|memory (?:limit|usage)|heap (?:space|limit|usage|exhaust|is full)|(?:of|object) heap|\bOOM|resource temporarily`,
	}, {
		ID: "about-tls", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It concerns TLS.",
		Check: "the certificates, keys and CA of both sides, and that the port is a TLS listener (openssl s_client)",
		About: `\b(?:ssl|tls)(?:[^:_]|: )|certific|x509|keystore|truststore`,
	}, {
		ID: "about-login", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It concerns a login.",
		Check: "the credentials, sasl.mechanism and security.protocol; the other side's log has the reason",
		About: `sasl[^_]|authenticat|login|jaas|kerberos|credential|oauth|\b401\b`,
	}, {
		ID: "about-permission", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "A permission seems to be missing.",
		Check: "which user the process acts as, and its permissions on what the line names",
		About: faulty(`permission|authoriz`) + `|(?:have|lacks?|needs?|requires?)(?: \S+){0,2} permission|denied|forbidden|(?:un|not |to )authoriz|authoriz\w+ ?fail|not permitted|\b403\b`,
	}, {
		ID: "about-version", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "Two components, or their versions, don't seem to fit.",
		Check: "what was upgraded last, and the versions of client library, plugin and broker",
		About: faulty(`\bjars?\b`) + `|unsupported|not supported|incompatible|no attribute|undefined (?:method|symbol)|no module named|wrong number of arguments|metadata\.? ?version|java class|class ?path`,
	}, {
		ID: "about-format", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "Data doesn't seem to have the expected format.",
		Check: "the failing record or value against the configured serializer, converter or schema",
		About: faulty(`schema|avro|protobuf`) + `|serializ|decod|pars(?:e|ing)|marshal|convert|cannot be cast`,
	}, {
		ID: "about-setting", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "A setting or argument seems to be missing or invalid.",
		Check: "the value that the line names, in the configuration that the process really loads",
		About: faulty(`config|\boption\b`) + `|(?:pars\w+|(?:to|not|error) load\w*|validat\w+|not find|(?:found|set|defined|specified) in)(?: \S+){0,2} config|misconfig|not (?:\w+ )?configured|` +
			`(?:missing|required) (?:propert|setting|environment variable)|` +
			`propert(?:y|ies) \S+ (?:is|must)|is required|must (?:be|include|contain|have|not)|KAFKA_CFG_|invalid value|illegalargument`,
	}, {
		ID: "while-reconciling", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Doing: "reconciling a resource",
		Means: "An operator usually waits for a pod that isn't ready, and the reason is in that pod's log.",
		Check: "the resource's status.conditions, and the events and log of its pods that aren't ready",
		About: `reconcil`,
	}, {
		ID: "about-file", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It concerns a file or directory.",
		Check: "that the path exists, its owner, and the volume's free space",
		About: `no such file|nosuchfile|filenotfound|filesystem|director(?:y|ies)|\bdisk|segment\b|\bdir\b`,
	}, {
		ID: "about-code", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It looks like a bug, or an input that the code doesn't expect, such as a null value.",
		Check: "whose code is at the top of the stack trace, its input, and whether a newer version has a fix",
		About: `nullpointer|outofbounds|nil pointer|typeerror|keyerror|concurrentmodification|panic:|segfault|sigsegv`,
	}, {
		ID: "about-zookeeper", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It concerns ZooKeeper.",
		Check: "zookeeper.connect with its chroot, and the ensemble's health and log",
		About: `zookeeper|keepererror|znode`,
	}, {
		ID: "about-transaction", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It concerns a transaction.",
		Check: "the first error of that transaction, its duration against transaction.timeout.ms, and that its id is unique",
		About: `transaction|\btxn|idempoten`,
	}, {
		ID: "about-connection", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "A connection failed or broke.",
		Check: "that the other side is up and reachable from this host; for a broker also advertised.listeners and security.protocol",
		About: `connection|connect(?:ing)? to|to connect|disconnect|socket|unreachable|\bEOF\b|\bdial\b|network\b`,
	}, {
		ID: "about-timeout", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "Something didn't answer in time.",
		Check: "the load and log of what was called, and for a broker that its advertised address works from this host",
		About: `timed? ?out|deadline`,
	}, {
		ID: "about-controller", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It concerns the controller.",
		Check: "that there is one active controller (kafka-metadata-quorum describe --status), and its log at that time",
		About: `controller|\bk?raft|quorum`,
	}, {
		ID: "about-replication", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It concerns a partition's leader or replicas.",
		Check: "the leader and ISR in kafka-topics --describe, and the leader's server.log at that time",
		About: `replica|\bISR\b|leader`,
	}, {
		ID: "while-starting", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Doing: "starting",
		Means: "At a start, the cause is usually a setting or a dependency.",
		Check: "whether it runs now, and what changed in its configuration, image or volumes",
		About: `start-?up|(?:to|while|error|not) (?:start|initiali[sz]|construct)`,
	}, {
		ID: WhileStopping, Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Doing: "shutting down",
		Means: "The last records may be unsent or uncommitted.",
		Check: "why it was stopped, and whether it has exited; if it hangs, take a thread dump",
		About: `(?:during|on|at) (?:shutdown|close)|(?:to|while|error) (?:clos|stop|shut)`,
	}, {
		ID: "while-committing", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Doing: "committing offsets",
		Means: "Records since the last commit may be processed again.",
		Check: "whether CURRENT-OFFSET advances in kafka-consumer-groups --describe, and whether the group rebalanced then",
		About: `offset ?commit|commit\w* (?:of |the )?offset|(?:kafka|consumer|auto|sync)[ -]commit`,
	}, {
		ID: "while-joining", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Doing: "joining its group",
		Means: "It gets no new partitions until the rebalance completes.",
		Check: "its rebalance listener's errors, and the group's state in kafka-consumer-groups --describe --state",
		About: `join ?group|sync ?group|(?:to|while|error) (?:re-?)?join|(?:to|during) rebalanc|rebalance ?(?:listener|callback|failed)|on partitions? ?(?:assign|revo)`,
	}, {
		ID: "while-processing", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Doing: "processing a record",
		Means: "It probably comes from the application's handler, not from Kafka.",
		Check: "whether the same offset fails again and again, that record, and what the handler calls",
		About: `(?:process|handl)\w* (?:a |the |kafka )?(?:record|message|event)|listener (?:method|failed)|each(?:message|batch)|processingerror`,
	}, {
		ID: "while-producing", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Doing: "producing",
		Means: "Those records may not have been written.",
		Check: "whether the application retries them, the partition's leader in kafka-topics --describe, and that broker's log",
		About: `\bproduc(?:e|ing)\b|\b(?:send|writ|publish|deliver)\w* (?:\w+ ){0,2}(?:messages?|records?|batch|to (?:kafka|topic))|delivery (?:fail|error)`,
	}, {
		ID: "while-fetching", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Doing: "fetching records",
		Means: "Clients usually retry a fetch, and lose no records.",
		Check: "whether that partition's offset advances; if not, its leader's log and the client library's version",
		About: `\bfetch(?:ing)? ?(?:error|fail|request|response|record|message|data|from)|\bread\w* (?:from )?(?:partition|topic|message|kafka)|\bconsum(?:e|ing)\b|\bpoll(?:ing)?[ :]`,
	}, {
		ID: "about-group", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It concerns a group's membership or offsets.",
		Check: "members and lag in kafka-consumer-groups --describe, and the coordinator's log at that time",
		About: `rebalanc|coordinator|heartbeat|commit|offset|assign`,
	}, {
		ID: "about-topic", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It concerns a topic or its metadata.",
		Check: "kafka-topics --describe for it, from that host and with that client's settings",
		About: `topic|partition|metadata`,
	}, {
		ID: lookupTheme, Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It asked for something and didn't get it; the line doesn't say why.",
		Check: "that the other side is up, has finished starting, and can be reached from this host",
		About: failedLookup,
	}, {
		ID: "about-connector", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It comes from Kafka Connect or a connector.",
		Check: "the task's state and trace at /connectors/NAME/status, and the external system",
		Names: `connector|kafka\.connect|debezium|Worker\w*Task`,
	}, {
		ID: "inside-kafka", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It comes from Kafka or its client library: a bug there, or the effect of an earlier error.",
		Check: "the first error before it, whether that process still works, and whether a newer version has a fix",
		// Applications have packages named kafka, too.
		Names: `(?:^|[^\w.]|(?:apache|springframework|confluent|reactor|akka|\bo\.[as])\.)kafka[./][a-z]|` +
			`\bo\.a\.k\.|confluent[._]kafka|aiokafka|rdkafka|kafkajs|sarama|ruby-kafka`,
	},

	// Mostly harmless: an unknown error matters more.
	{
		ID: "idle-connection", Class: diagnose.Quiet, Urgency: diagnose.NothingToDo, Weak: true,
		Headline: "Idle connections are closed; harmless by itself",
		Means:    "A broker (connections.max.idle.ms, 10 minutes by default) or a load balancer closes them, and the client reconnects when it needs to.",
		Check:    "only whether sends or commits fail as well; log.connection.close=false silences the line",
		Lines:    []string{"disconnected (after ~ in state UP"},
	}, {
		ID: "node-disconnected", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true, AtStart: true,
		Headline: "A connection to a broker was closed",
		Means:    "Every few minutes, with no other error, that is an idle connection and harmless. Many times a minute, the address or security.protocol is wrong.",
		Check:    "whether records still flow, and the interval against connections.max.idle.ms",
		Lines:    []string{`disconnected. ~ Node -?\d+ disconnected`},
	}, {
		Kind: diagnose.LogHeartbeatRebal, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "The group rebalances, and these lines don't say why",
		Means:    "Members learn of a rebalance by REBALANCE_IN_PROGRESS, and rejoin. That is normal when one joins or leaves; if it repeats, one is too slow or keeps restarting.",
		Check:    `the reasons in "Preparing to rebalance", in the coordinator's log`,
		Codes:    []string{"REBALANCE_IN_PROGRESS"},
	}, {
		Kind: diagnose.LogRebalanceBegan, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A group began to rebalance",
		Means:    "That is normal when a member joins or leaves. If it repeats, a member keeps restarting or changes its subscription.",
		Check:    "the reason in that line, and how often it comes",
	}, {
		Kind: diagnose.LogBrokerStopped, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A broker shut down",
		Means:    "These lines show no error before it, so a signal probably stopped it.",
		Check:    "who stopped it (pod events, systemd's journal), and whether it runs again",
	}, {
		Kind: diagnose.LogRejoin, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A consumer joins its group, and these lines don't say why",
		Means:    "That is normal at a start. If it repeats or hangs, another member is slow or restarting, or the coordinator can't be reached.",
		Check:    `the reasons in "Preparing to rebalance", in the coordinator's log`,
	}, {
		ID: "nothing-to-commit", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A consumer commits with no new offset",
		Means:    "It has stored none since its last commit or rebalance. That is harmless while its offsets advance.",
		Check:    "the group's lag; with enable.auto.offset.store=false, that the application stores offsets",
		Lines:    []string{"local: no offset stored"},
	}, {
		ID: "routine", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true, AtStart: true,
		Headline: "A broker's answer is a routine part of the protocol",
		Means:    "The client joins, retries or goes on by itself. It explains no outage.",
		Check:    "whether the client went on afterwards, and its other errors",
		Codes: []string{
			"MEMBER_ID_REQUIRED", "DUPLICATE_SEQUENCE_NUMBER", "ELECTION_NOT_NEEDED", "OPERATION_NOT_ATTEMPTED", "OFFSET_MOVED_TO_TIERED_STORAGE",
			"STALE_MEMBER_EPOCH", "SHARE_SESSION_NOT_FOUND", "INVALID_SHARE_SESSION_EPOCH", "FENCED_STATE_EPOCH",
		},
		Lines: []string{"duplicatesequenceexception", "needs a valid member id", "broker: no more messages"},
	}, {
		ID: "telemetry", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait, Weak: true,
		Headline: "A broker rejects a client's telemetry",
		Means:    "Only the client's pushed metrics are affected.",
		Check:    "telemetry.max.bytes and the subscriptions in kafka-client-metrics",
		Codes:    []string{"UNKNOWN_SUBSCRIPTION_ID", "TELEMETRY_TOO_LARGE"},
	}, {
		ID: "log-recovery", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A broker recovers its logs after an unclean shutdown",
		Means:    "It serves nothing until that ends. A restart meanwhile begins the recovery again.",
		Check:    "why it was killed, that no probe ends it early, and num.recovery.threads.per.data.dir",
		Lines:    []string{"recovering unflushed segment", "no clean shutdown file was found"},
	}, {
		ID: "duplicate-client-id", Class: diagnose.ClientMisconfigured, Urgency: diagnose.CanWait, Weak: true,
		Headline: "Two clients in one JVM have the same client.id",
		Means:    "Both work, but the second one's JMX metrics are missing.",
		Check:    "that each has its own client.id, and that old clients are closed",
		Lines:    []string{"instancealreadyexistsexception: kafka", "error registering appinfo mbean"},
	}, {
		ID: "unused-setting", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true, AtStart: true,
		Headline: "A client ignores a setting",
		Means:    "It is misspelled, or meant for a serializer or another kind of client, which is harmless.",
		Check:    "the setting's spelling",
		Lines:    []string{"was supplied but isn't a known config", "were supplied but are not used yet", "property and will be ignored by this"},
	}, {
		Kind: diagnose.LogNoOffset, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true, Playbook: true, AtStart: true,
		Means: "The group has no committed offset there. It is new, or it was empty for longer than offsets.retention.minutes.",
		Check: "when the group last had members, and its auto.offset.reset",
	},

	// Codes that the rules about groups and fetch sessions weigh with other lines.
	{Kind: diagnose.LogMemberUnknown, Codes: []string{"UNKNOWN_MEMBER_ID", "ILLEGAL_GENERATION", "FENCED_MEMBER_EPOCH"}, Lines: []string{"provided generation id is not the current"}},
	{Kind: diagnose.LogNotCoordinator, Codes: []string{"NOT_COORDINATOR"}, Lines: []string{"] not coordinator for group:"}},
	{Kind: diagnose.LogPartitionsLost, Lines: []string{"local: group partition assignment lost"}},
	{Kind: diagnose.LogFenced, Codes: []string{"FENCED_INSTANCE_ID", "UNRELEASED_INSTANCE_ID"}},
	{
		Kind: diagnose.LogProtocolMismatch, Suggests: diagnose.ClientMisconfigured, Playbook: true,
		Means: "New consumers share no assignor with the group, and can't join.",
		Codes: []string{"INCONSISTENT_GROUP_PROTOCOL"}, Lines: []string{"protocol type is incompatible with the other members"},
	},
	{Kind: diagnose.LogGroupGone, Codes: []string{"GROUP_ID_NOT_FOUND"}},
	{Kind: diagnose.LogFetchUnknown, Codes: []string{"FETCH_SESSION_ID_NOT_FOUND"}},
	{Kind: diagnose.LogFetchEpoch, Codes: []string{"INVALID_FETCH_SESSION_EPOCH"}},
	{Kind: diagnose.LogRebootstrap, Codes: []string{"REBOOTSTRAP_REQUIRED"}},
}
