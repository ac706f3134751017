package logs

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// requestRows are errors of records, connections and requests.
var requestRows = []*Cause{
	// Records and producers.
	{
		Kind: diagnose.LogBigRecord, Class: diagnose.LimitReached, Urgency: diagnose.ActNow, Playbook: true,
		Headline: "A record is larger than the consumer's fetch size",
		Means:    "One record is larger than the consumer's fetch size, and it can't get past it.",
		Check:    "the size of the record at that offset",
		Lines:    []string{"might be too large to fetch", "batch decompresses larger than maxdecompressbatchbytes"},
	}, {
		ID: "request-too-large", Class: diagnose.WritesRejected, Urgency: diagnose.ActNow,
		Headline: "A record is larger than the producer's limit",
		Means:    "The producer rejects it before sending, and doesn't retry. In Connect the setting is producer.override.max.request.size.",
		Check:    "the size in the line against max.request.size, and the topic's max.message.bytes",
		Lines:    []string{"when serialized which is larger than"},
	}, {
		ID: "message-too-large", Class: diagnose.WritesRejected, Urgency: diagnose.ActNow,
		Headline: "Records are rejected as too large",
		Means:    "A record or batch exceeds a size limit, and isn't written.",
		Check:    "its size against the topic's max.message.bytes, the brokers' message.max.bytes and the producer's own limit",
		Codes:    []string{"MESSAGE_TOO_LARGE", "RECORD_LIST_TOO_LARGE"},
		Lines: []string{
			"recordtoolargeexception", "recordbatchtoolargeexception", "message size too large", "msg_size_too_large", "message was too large, server rejected",
			"larger than configured producer.maxmessagebytes", "batch larger than configured server segment size", "messagesizetoolarge",
			"dropping too large message",
		},
	}, {
		ID: "record-timestamp", Class: diagnose.WritesRejected, Urgency: diagnose.Today, Stalls: true,
		Headline: "A record's timestamp is rejected",
		Means:    "It is negative, or too far from the broker's clock.",
		Check:    "the producer's clock and timestamp unit (milliseconds), and the topic's message.timestamp settings",
		Codes:    []string{"INVALID_TIMESTAMP"},
		Lines:    []string{"has invalid (negative) timestamp"},
	}, {
		ID: "invalid-record", Class: diagnose.WritesRejected, Urgency: diagnose.Today,
		Headline: "A record is invalid or corrupt",
		Means:    "On a write, usually a record without a key for a compacted topic. On a read, a damaged segment or a client bug.",
		Check:    "the topic's cleanup.policy and the record's key; the leader's server.log has the reason",
		Codes:    []string{"CORRUPT_MESSAGE", "INVALID_RECORD"},
		Lines: []string{
			"corruptrecordexception", "cannot accept message without key", "broker failed to validate record", "broker: invalid message", "record is corrupt",
			"message contents does not match its crc",
			"local: invalid compressed data", "invalid record in the same batch", "corruptrecorderror", "failed the validation on broker", "message has a negative size", "kafka::invalidmessagesize",
			"corrupt message when writing to",
		},
	}, {
		Kind: diagnose.LogOffsetGone, Class: diagnose.RecordsExpiring, Urgency: diagnose.Today, Playbook: true,
		Headline:     "A consumer's offset is out of range",
		Means:        "The consumer's offset is out of range: usually retention has deleted records that it hadn't read. It goes on where auto.offset.reset says.",
		Check:        "the topic's retention, and how long the consumer was stopped",
		Alternatives: []diagnose.Alternative{{Class: diagnose.OffsetOutOfRange, Because: "a topic that was created again gives the same error"}},
		Codes:        []string{"OFFSET_OUT_OF_RANGE"},
		Lines: []string{
			"requested offset is outside the range of offsets", "offsets out of range with no configured reset", "some data may have been lost because",
			"some data may have been missed", "ran out of messages before reaching ending offset", "is reading before the first offset",
		},
	}, {
		ID: "unclean-election", Class: diagnose.UncleanElection, Urgency: diagnose.Today,
		Headline: "{topic} had an unclean leader election",
		Means:    "A replica outside the ISR became leader, so acknowledged records may be lost.",
		Check:    "the topic's unclean.leader.election.enable; copy the old leader's partition directory before that broker returns and truncates it",
		Lines:    []string{"unclean partition change for", "no broker in isr is alive for ~ potential data loss"},
	}, {
		ID: "log-truncated", Class: diagnose.OffsetOutOfRange, Urgency: diagnose.Today,
		Headline: "A partition was truncated under its consumer",
		Means:    "A replica with fewer records became leader, or the topic was created again.",
		Check:    "the controller's log for an unclean leader election",
		Lines: []string{
			"logtruncationexception", "truncation detected for partition", "is after the ending offset", "numrecords must not be negative",
			"partition log truncation detected", "logtruncationerror", "is reading passed the last offset",
		},
	}, {
		ID: "truncation-refused", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A broker stopped rather than truncate its replica",
		Means:    "It holds records that the partition's leader lacks, so the leader has lost data.",
		Check:    "the controller's log for an unclean leader election, and copy that replica's directory before you change anything",
		Lines:    []string{"because log truncation is not allowed"},
	}, {
		ID: "no-reset-policy", Class: diagnose.ClientMisconfigured, Urgency: diagnose.ActNow,
		Headline: "A consumer has no offset to start from",
		Means:    "The group has no committed offset for that partition, and auto.offset.reset is none.",
		Check:    "whether the group is new or its offsets have expired, and where it should start",
		Lines: []string{
			"nooffsetforpartitionexception", "undefined offset with no reset policy",
			"no offset to automatically reset to", "nooffsetforpartitionerror",
		},
	}, {
		ID: "producer-epoch", Class: diagnose.RequestFailed, Urgency: diagnose.Today, Stalls: true,
		Headline: "A transactional producer is fenced: its epoch is old",
		Means:    "Its transaction outlasted transaction.timeout.ms and was aborted, or another producer took its transactional.id.",
		Check:    "whether its transactions or checkpoints outlast transaction.timeout.ms, and that no two processes share the id",
		Codes:    []string{"INVALID_PRODUCER_EPOCH"},
		Lines:    []string{"attempted to produce with an old epoch", "has been fenced by a newer instance"},
	}, {
		Kind: diagnose.LogProducerFenced, Class: diagnose.ClientMisconfigured, Urgency: diagnose.CanWait, Transient: true, Playbook: true, Stalls: true,
		Headline: "A transactional producer is fenced",
		Means:    "It can't send any more, and must be closed. A newer producer took its transactional.id, which is normal after a restart or rebalance, or its transaction timed out.",
		Check:    "whether two processes use that transactional id",
		Codes:    []string{"PRODUCER_FENCED"},
	}, {
		ID: "producer-expired", Class: diagnose.RequestFailed, Urgency: diagnose.Today,
		Headline: "The broker has forgotten a producer's id",
		Means:    "The producer was idle for too long, or retention removed its last records. Older clients have to create a new producer.",
		Check:    "whether it was idle for longer than transactional.id.expiration.ms, producer.id.expiration.ms or the topic's retention",
		Codes:    []string{"UNKNOWN_PRODUCER_ID", "INVALID_PRODUCER_ID_MAPPING", "TRANSACTIONAL_ID_NOT_FOUND"},
		Lines:    []string{"invalidpidmappingexception", "found no record of producerid", "could not locate the producer metadata"},
	}, {
		ID: "sequence-gap", Class: diagnose.WritesRejected, Urgency: diagnose.Today,
		Headline: "An idempotent producer's sequence has a gap",
		Means:    "An earlier batch failed or expired, or the leader lost records that it had acknowledged.",
		Check:    "the producer's errors just before, and whether the partition's leader changed then",
		Codes:    []string{"OUT_OF_ORDER_SEQUENCE_NUMBER"},
		Lines: []string{
			"outofordersequenceexception", "out of order sequence number", "received an out of order sequence",
			"gap-less ordering would not be guaranteed",
		},
	}, {
		ID: "transaction-state", Class: diagnose.RequestFailed, Urgency: diagnose.Today, Stalls: true, Symptom: true,
		Headline: "A transaction can't go on",
		Means:    "It has timed out or failed earlier, or its calls came in the wrong order. The producer must abort it; after a fatal error it must be created anew.",
		Check:    "the producer's first error, transaction.timeout.ms, and whether threads share the producer",
		Codes:    []string{"INVALID_TXN_STATE", "TRANSACTION_ABORTABLE"},
		Lines: []string{
			"transactionabortedexception", "invalid transition attempted from state", "local: erroneous state ~ Produce",
			"cannot execute transactional method because",
			"errors.transactionabortederror",
		},
	}, {
		ID: "topic-name", Class: diagnose.RequestFailed, Urgency: diagnose.Today, Stalls: true,
		Headline: "A topic name is invalid",
		Means:    "Names have up to 249 letters, digits, dots, underscores and hyphens. Clients can't write to internal topics.",
		Check:    "the name for blanks, quotes, commas or an unfilled variable",
		Codes:    []string{"INVALID_TOPIC_EXCEPTION"},
		Lines:    []string{"broker: invalid topic"},
	}, {
		ID: "topic-recreated", Class: diagnose.RequestFailed, Urgency: diagnose.Today, Transient: true, Stalls: true,
		Headline: "A topic's id doesn't match",
		Means:    "Usually the topic was deleted or created again, and a client or replica still has the old id.",
		Check:    "the id in kafka-topics --describe against partition.metadata on that broker; a client gets the new one with a restart",
		Codes:    []string{"UNKNOWN_TOPIC_ID", "INCONSISTENT_TOPIC_ID", "FETCH_SESSION_TOPIC_ID_ERROR"},
		Lines:    []string{"fetchsessiontopicidexception", "does not match the topic id"},
	}, {
		ID: "follower-ahead", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait, Transient: true,
		Headline: "A follower asks for a partition that its leader doesn't have",
		Means:    "While a topic is created or deleted that is normal. If it lasts, one broker has stale metadata.",
		Check:    "whether that topic was just created or deleted, and its ISR",
		Lines:    []string{"replicafetcher ~ UNKNOWN_TOPIC_OR_PARTITION|UnknownTopicOrPartition"},
	}, {
		Kind: diagnose.LogNoTopic, Class: diagnose.TopicMissing, Urgency: diagnose.Today, Transient: true, Playbook: true, Stalls: true,
		Headline: "{topic} doesn't exist, or is hidden from the client",
		Means:    "The name is misspelled, the topic wasn't created on this cluster, or the client lacks a Describe ACL.",
		Check:    "the topic's name, and kafka-topics --list with the client's user",
		Codes:    []string{"UNKNOWN_TOPIC_OR_PARTITION"},
		Lines: []string{
			"unknown_topic_or_part", "topic or partition that does not exist", "local: unknown topic", "not found in cluster metadata",
			"missingtopicsfatal is true",
		},
	}, {
		ID: "no-topic-matched", Kind: diagnose.LogNoTopic, Class: diagnose.TopicMissing, Urgency: diagnose.Today, Transient: true, Stalls: true,
		Headline: "A consumer finds no topic for its subscription",
		Means:    "The topic doesn't exist, the pattern matches none, or the client lacks a Describe ACL. It gets no partitions of it.",
		Check:    "the subscription against kafka-topics --list with the client's user",
		Lines: []string{
			"no topics in metadata matched", "subscribed topics are not assigned to any members", "skipping assignment for topic ~ no metadata is available",
			"no partition metadata for topic", "offsetfetchrequest -- unknown topic", "is not available during auto-create initialization",
		},
	}, {
		ID: "partition-unknown", Class: diagnose.RequestFailed, Urgency: diagnose.Today, Transient: true, Stalls: true,
		Headline: "A client finds no such partition, or no leader for it",
		Means:    "The partition's broker is down, or the topic is missing or has fewer partitions than the client expects.",
		Check:    "the topic's partitions and their leaders, in kafka-topics --describe",
		Lines: []string{
			"local: unknown partition",
			"partitioner returned an invalid partition index",
		},
	}, {
		Kind: diagnose.LogFewReplicas, Class: diagnose.UnderReplicated, Urgency: diagnose.ActNow, Transient: true, Playbook: true,
		Headline: "Writes are rejected: too few in-sync replicas",
		Means:    "Too few replicas of a partition are in sync, so it takes no writes (min.insync.replicas).",
		Check:    "which brokers are down, and whether the topic has more replicas than min.insync.replicas asks for",
		Codes:    []string{"NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS_AFTER_APPEND"},
		Lines: []string{
			"written to insufficient number of in-sync",
			"local: isr count insufficient",
		},
	}, {
		ID: "listener-missing", Class: diagnose.AdvertisedAddress, Urgency: diagnose.Today, Transient: true, Stalls: true, Guess: true,
		Headline: "A partition's leader lacks the client's listener",
		Means:    "That broker is offline, or the brokers don't all have the same listener names.",
		Check:    "that all brokers are up, and advertised.listeners of each",
		Codes:    []string{"LISTENER_NOT_FOUND"},
		Lines:    []string{"have leader brokers without a matching listener", "brokerendpointnotavailableexception", "broker: no matching listener"},
	}, {
		Kind: diagnose.LogNoLeader, Class: diagnose.PartitionsOffline, Urgency: diagnose.ActNow, Transient: true, Playbook: true,
		Headline: "{topic} has partitions without a leader",
		Means:    "For seconds after a topic is created that is normal. If it lasts, their only replica is on a broker that is down, or whose advertised.listeners is wrong.",
		Check:    "the leaders in kafka-topics --describe --unavailable-partitions",
		Codes:    []string{"LEADER_NOT_AVAILABLE", "ELIGIBLE_LEADERS_NOT_AVAILABLE"},
		Lines: []string{
			"failed to elect leader for partition", "noreplicaonlineexception", "eligible partition leaders are not available", "couldn't find leader",
			"in the middle of a leadership election ~ no leader",
		},
	},

	// Connections and timeouts.
	{
		ID: "quorum-config", Class: diagnose.ControllerTrouble, Urgency: diagnose.Today,
		Headline: "The KRaft nodes disagree about their quorum",
		Means:    "A node's id, directory id or list of voters doesn't fit the quorum's.",
		Check:    "node.id and controller.quorum.voters of each node against kafka-metadata-quorum describe --status",
		Codes: []string{
			"INCONSISTENT_VOTER_SET", "INVALID_VOTER_KEY", "DUPLICATE_VOTER", "VOTER_NOT_FOUND", "UNKNOWN_CONTROLLER_ID", "CONTROLLER_ID_NOT_REGISTERED",
			"INVALID_REGISTRATION",
		},
		Lines: []string{
			"is different from the voter set read", "must be included in the set of voters", "must not be included in the set of voters",
			"must contain a parseable set of voters",
			"recipient of a voter-only request",
		},
	}, {
		ID: "quorum-unreachable", Class: diagnose.ControllerTrouble, Urgency: diagnose.ActNow, Transient: true,
		Headline: "A node can't reach the KRaft controllers",
		Means:    "Without a majority of them no broker registers and no leader is elected.",
		Check:    "that the controllers run, and that this host reaches each address in controller.quorum.voters",
		Lines: []string{
			"unable to register with the controller quorum", "unable to register the broker because the rpc got timed out",
			"unable to send a heartbeat because the rpc got timed out", "[raftmanager ~ could not be established|Error connecting",
			"while waiting for the controller to acknowledge",
		},
	}, {
		ID: "controller-resigned", Class: diagnose.ControllerTrouble, Urgency: diagnose.CanWait, Symptom: true,
		Headline: "The active controller lost its leadership",
		Means:    "That comes with each restart of it. Otherwise it usually paused, or lost touch with the other voters.",
		Check:    "that the quorum has a leader (kafka-metadata-quorum describe --status) and how often it changes; then that node's GC log, disk and network",
		Lines:    []string{"renouncing leadership", "renouncing the leadership"},
	}, {
		ID: "peer-unreachable", Kind: diagnose.LogNoConnection, Class: diagnose.BrokerDown, Urgency: diagnose.ActNow, Transient: true,
		Headline: "A broker can't reach another broker, or itself",
		Means:    "That broker is down or hangs, or its advertised address doesn't work between brokers.",
		Check:    "whether that broker runs, and whether this one reaches its inter-broker address in advertised.listeners",
		Lines: []string{
			"'s connection to broker ~ was unsuccessful", "targetbrokerid= ~ could not be established", "[replicafetcher ~ could not be established",
			"was disconnected before the response was read",
		},
	}, {
		Kind: diagnose.LogWrongAddress, Class: diagnose.AdvertisedAddress, Urgency: diagnose.ActNow, Transient: true, Playbook: true,
		Headline:     "A client is sent to localhost, where no broker answers",
		Means:        "A broker advertises localhost, which only works on its own host.",
		Check:        "advertised.listeners of that broker",
		Alternatives: []diagnose.Alternative{{Class: diagnose.BrokerDown, Because: "if the client runs on the same host, the address is right"}},
		Lines:        []string{`localhost: ~ localhost:\d+/(?P<node>\d+): Connect to`},
	}, {
		ID: "bootstrap-localhost", Kind: diagnose.LogNoConnection, Class: diagnose.KafkaUnreachable, Urgency: diagnose.ActNow, Transient: true,
		Headline: "No broker answers at localhost",
		Means:    "The client bootstraps from localhost, the default of many frameworks. In a container that is the container itself.",
		Check:    "the bootstrap.servers that the client really uses, and whether a broker listens there",
		Lines:    []string{`could not be established ~ node -\d+ \(localhost/`, `localhost: ~ localhost:\d+/bootstrap: Connect to`},
	}, {
		Kind: diagnose.LogNoConnection, Class: diagnose.KafkaUnreachable, Urgency: diagnose.ActNow, Transient: true, Playbook: true, Symptom: true,
		Headline:     "A broker can't be reached",
		Means:        "That broker is down, or its bootstrap or advertised address can't be reached from this host.",
		Check:        "whether the broker is up, and whether this host reaches the address in the line",
		Alternatives: []diagnose.Alternative{{Class: diagnose.BrokerDown, Because: "nothing answers at a stopped broker's address"}},
		Codes:        []string{"BROKER_NOT_AVAILABLE"},
		Lines: []string{
			"run out of available brokers !~ EOF|reset by peer", "due to socket connection setup timeout",
			"failed to connect to seed broker", "failed to dial:", "unable to dial:", "failed to connect to broker !~ EOF|reset by peer", "connect to ipv ~ failed",
			"kafkaconnectionerror !~ (?i)disconnected|reset|closed", "unable connect to node", "unable to update metadata from",
			"could not connect to any of the seed brokers", "kafka::connectionerror", `dial tcp ~ :\d?909\d.*(?:refused|timeout|unreachable|no route)`,
		},
	}, {
		ID: "bootstrap-closed", Kind: diagnose.LogNoConnection, Class: diagnose.KafkaUnreachable, Urgency: diagnose.ActNow, Transient: true,
		Headline: "The connection to the bootstrap server ends before any answer",
		Means:    "Usually the listener expects TLS or SASL and the client doesn't use it, or the reverse. Or no broker is behind that port.",
		Check:    "security.protocol and the port against the broker's listeners, and that the broker is up",
		Lines: []string{
			"bootstrap broker ~ disconnected", "cancelled in-flight api_versions request", "in state apiversion_query !~ (?i)local: timed out",
			"run out of available brokers ~ EOF|reset by peer", "got error from broker ~ fetching metadata: .*(?:EOF|reset by peer)",
			"failed to connect to broker ~ EOF|reset by peer",
		},
	}, {
		ID: "no-open-connection", Kind: diagnose.LogNoConnection, Class: diagnose.KafkaUnreachable, Urgency: diagnose.ActNow, Transient: true,
		Headline: "A client has lost its connections to the brokers",
		Means:    "They are down or can't be reached. If it comes every 5 or 10 minutes and records flow, only idle connections were closed.",
		Check:    "whether records still flow; if not, that the brokers are up and this host reaches them",
		Lines:    []string{`brokers are down ~ \d/\d+ brokers`},
	}, {
		ID: "coordinator-refuses", Class: diagnose.CoordinatorTrouble, Urgency: diagnose.Today, Stalls: true,
		Headline: "A consumer's session expired while its coordinator moved or failed",
		Means:    "A broker answered its heartbeats with an error, so the process ran and the network worked.",
		Check:    "which broker leads the group's partition of __consumer_offsets, and its server.log at that time",
		Lines:    []string{"last error was broker: ~ Broker: (?:Not c|C)oordinator"},
	}, {
		Kind: diagnose.LogNoCoordinator, Class: diagnose.NoCoordinator, Urgency: diagnose.ActNow, Transient: true, Playbook: true,
		Headline: "A group has no coordinator",
		Means:    "After a broker's restart that takes seconds. If it lasts, __consumer_offsets has no leader or can't be created.",
		Check:    "whether all partitions of __consumer_offsets have a leader",
		Codes:    []string{"COORDINATOR_NOT_AVAILABLE", "COORDINATOR_LOAD_IN_PROGRESS"},
		Lines: []string{
			"failed to find group coordinator", "local: waiting for coordinator", "offset's topic has not yet been created", "is still loading offsets",
			"kafkajsgroupcoordinatornotfound",
		},
	}, {
		ID: "coordinator-load-failed", Class: diagnose.NoCoordinator, Urgency: diagnose.ActNow,
		Headline: "A broker failed to load a partition of __consumer_offsets",
		Means:    "While it leads that partition, its groups get NOT_COORDINATOR and can neither join nor commit. Restarting consumers doesn't help.",
		Check:    "the exception in that line, and move that partition's leadership to another replica",
		// A load also fails when the partition moves away or the broker stops.
		Lines: []string{"failed to load metadata from __consumer_offsets !~ NotLeaderOrFollower|loader is closed"},
	}, {
		ID: "transactions-unavailable", Class: diagnose.NoCoordinator, Urgency: diagnose.ActNow,
		Headline: "A producer can't initialize transactions",
		Means:    "No transaction coordinator answers. By default __transaction_state needs three brokers.",
		Check:    "that the brokers can be reached, and transaction.state.log.replication.factor and transaction.state.log.min.isr against their number",
		Lines:    []string{"while awaiting initproducerid", "timeout expired while initializing transactional state"},
	}, {
		ID: "topic-metadata", Class: diagnose.TopicMissing, Urgency: diagnose.ActNow, Guess: true,
		Headline: "A producer gets no metadata for {topic}",
		Means:    "The topic or partition doesn't exist, or the producer reaches no broker (address, TLS or SASL). Its sends fail.",
		Check:    "kafka-topics --describe for that topic, from the producer's host and with its settings",
		Lines:    []string{"not present in metadata after", "failed to update metadata after"},
	}, {
		ID: "no-metadata", Class: diagnose.KafkaUnreachable, Urgency: diagnose.ActNow, Transient: true,
		Headline: "A client gets no answer from any broker",
		Means:    "The brokers are down, their bootstrap or advertised address can't be reached from here, or security.protocol doesn't fit the listener.",
		Check:    "kafka-broker-api-versions from that host with the client's settings, and the addresses that it prints",
		Lines: []string{
			"timed out waiting for a node assignment", "timeout expired while fetching topic metadata", "timed out waiting to send the call",
			"timeoutexception: call(callname=", "nobrokersavailable", "unable to bootstrap from", "failed to acquire metadata", "failed to get metadata: local",
			"failed to connect to and describe kafka cluster", "brokers but found only", "fetching topic metadata for topics ~ failed", "kafkaunavailableerror",
			"failed to fetch metadata ~ (?i)kafka|broker", "no brokers available", "nokafkaconnectionserror",
			"metadataemptybrokerlist", "kafkajsnobrokeravailable", "no available broker to send ~ metadata request",
		},
	}, {
		ID: "records-expired", Class: diagnose.WritesRejected, Urgency: diagnose.ActNow,
		Headline: "A producer gave up on records for {topic}",
		Means:    "They timed out, and are lost unless the application sends them again. The partition's leader is slow or can't be reached, or the producer sends more than gets through.",
		Check:    "that the leader is up and its advertised address works from the producer's host; then the send rate against delivery.timeout.ms",
		Lines: []string{
			`record(s) for ~ Expiring \d+ record`, "local: message timed out", "_msg_timed_out", "record(s) expired", ": batch expired",
			"records have timed out before they were able to be produced", "message(s) from ~ timed out", "local_msgtimedout", "messagetimedout",
			"message(s) timed out",
		},
	}, {
		ID: "buffer-full", Class: diagnose.LimitReached, Urgency: diagnose.Today, Stalls: true,
		Headline: "A producer's buffer is full",
		Means:    "The brokers can't be reached, or the application sends faster than they take records. With librdkafka it also fills when poll() isn't called.",
		Check:    "whether records are delivered at all; then buffer.memory or queue.buffering.max.messages",
		Lines: []string{
			"bufferexhaustedexception", "within the configured max blocking time", "local: queue full", "kafka::bufferoverflow", "local_queuefull",
			"maximum amount of records are buffered",
		},
	}, {
		ID: "connection-limit", Class: diagnose.LimitReached, Urgency: diagnose.Today,
		Headline: "A broker rejects connections over its limit",
		Means:    "A host has more than max.connections.per.ip, often because it creates a client for each request.",
		Check:    "the number of connections from that address",
		Lines:    []string{"toomanyconnectionsexception", "already has the configured maximum of"},
	}, {
		ID: "empty-fetch", Class: diagnose.Quiet, Urgency: diagnose.CanWait, Weak: true,
		Headline: "A kafka-go reader found no new records",
		Means:    "It reports an empty fetch as a timeout. On an idle partition that is harmless.",
		Check:    "whether that partition has lag",
		Lines:    []string{"no messages received from kafka within the allocated time"},
	}, {
		ID: "no-position", Kind: diagnose.LogNoAnswer, Class: diagnose.RequestFailed, Urgency: diagnose.Today, Stalls: true,
		Headline: "A consumer timed out looking up its offset",
		Means:    "It needs the partition's leader and the group's coordinator for that. One of them is slow, offline or unreachable.",
		Check:    "that the partition has a leader, and that the client reaches every broker's advertised address",
		Lines:    []string{"expired before the position for partition", "expired before the last committed offset for partition"},
	}, {
		// Before the join: franz-go follows either with the same line.
		ID: SyncTimeout, Kind: diagnose.LogNoAnswer, Class: diagnose.RequestFailed, Urgency: diagnose.Today, Stalls: true,
		Headline: "A consumer's SyncGroup times out",
		Means:    "A SyncGroup is answered only when the group's leader, one of its consumers, has sent the assignment. The leader is slow or gone, or the client's timeout is too short.",
		Check:    "the log of the consumer that leads the group, and how long this client waits for its assignment",
		Settings: map[string]string{
			"java": "request.timeout.ms", "librdkafka": "session.timeout.ms", "kafka-go": "SessionTimeout",
			"franz-go": "kgo.RebalanceTimeout", "kafka-python": "request_timeout_ms", "kafkajs": "requestTimeout",
		},
		Alternatives: []diagnose.Alternative{
			{Class: diagnose.SickLeader, Because: "the group waits for its leader"}, {Class: diagnose.BrokerUnresponsive, Because: "if other requests time out there, too"},
		},
	}, {
		ID: JoinTimeout, Kind: diagnose.LogNoAnswer, Class: diagnose.RequestFailed, Urgency: diagnose.Today, Stalls: true,
		Headline: "A consumer's JoinGroup times out",
		Means:    "A join is answered only when the rebalance ends. The client's timeout is shorter than that, or another member holds the rebalance up.",
		Check:    "which member is slow to rejoin, and how long this client waits for a join",
		Settings: map[string]string{
			"java": "max.poll.interval.ms, request.timeout.ms", "librdkafka": "max.poll.interval.ms, socket.timeout.ms", "kafka-go": "RebalanceTimeout",
			"franz-go": "kgo.RebalanceTimeout", "kafka-python": "request_timeout_ms", "kafkajs": "rebalanceTimeout, requestTimeout",
		},
		Alternatives: []diagnose.Alternative{
			{Class: diagnose.RebalanceTimeout, Because: "the group waits for its slowest member"}, {Class: diagnose.BrokerUnresponsive, Because: "if other requests time out there, too"},
		},
	}, {
		ID: FetchTimeout, Kind: diagnose.LogNoAnswer, Class: diagnose.BrokerUnresponsive, Urgency: diagnose.Today, Transient: true, Stalls: true,
		Headline: "Fetches from {broker} time out",
		Means:    "The broker or the network is too slow for a fetch of that size, or a fetch may wait longer than the client does.",
		Check:    "that broker's load, and the client's timeout against the wait and size of a fetch",
		Settings: map[string]string{
			"java": "request.timeout.ms, fetch.max.wait.ms, fetch.max.bytes", "librdkafka": "socket.timeout.ms, fetch.wait.max.ms, fetch.max.bytes",
			"sarama": "Net.ReadTimeout, Consumer.MaxWaitTime, Consumer.Fetch.Default", "kafka-go": "ReadBatchTimeout, MaxWait, MaxBytes",
			"kafka-python": "request_timeout_ms, fetch_max_wait_ms, fetch_max_bytes", "kafkajs": "requestTimeout, maxWaitTimeInMs, maxBytes",
			"franz-go": "kgo.RequestTimeoutOverhead, kgo.FetchMaxBytes",
		},
		Alternatives: []diagnose.Alternative{{Class: diagnose.ClientUnreachable, Because: "a network that loses packets looks the same to the client"}},
	}, {
		Kind: diagnose.LogNoAnswer, Class: diagnose.BrokerUnresponsive, Urgency: diagnose.Today, Transient: true, Stalls: true,
		Headline:     "Requests to a broker time out",
		Means:        "No answer came in time: the broker is overloaded, the network loses packets, or the client paused or has too short a timeout.",
		Check:        "whether other clients time out there too: if so, that broker's load and log; else this client's network and timeouts",
		Alternatives: []diagnose.Alternative{{Class: diagnose.ClientUnreachable, Because: "a network that loses packets looks the same to the client"}},
		Codes:        []string{"REQUEST_TIMED_OUT"},
		Lines: []string{
			"request exceeded the user-specified time limit", "local: timed out", "failed to get offsets by times in", "timed out while writing to",
			"response without match",
			"kafkajsrequesttimeouterror",
		},
	}, {
		Kind: diagnose.LogReadTimeout, Class: diagnose.LimitReached, Urgency: diagnose.Today, Transient: true, Playbook: true, Stalls: true,
		Headline: "A client's read from a broker times out",
		Means:    "The broker is slow, or the connection was dropped. A join is answered only when the rebalance ends, so the client's read timeout has to be longer than that.",
		Check:    "the client's read timeout against its rebalance timeout, and that broker's log at that time",
	}, {
		ID: "socket-timeout", Class: diagnose.BrokerUnresponsive, Urgency: diagnose.Today, Transient: true, Stalls: true,
		Headline: "A broker doesn't answer on an open connection",
		Means:    "It is down or slow, something in between dropped the connection, or the client's deadline is too short.",
		Check:    "that broker's log at that time, and the client's read and write timeouts",
		Lines:    []string{`i/o timeout ~ (?i)(?:kafka|broker|sarama).*(?:read|write) tcp|(?:read|write) tcp \S*:\d?909\d`},
	}, {
		Kind: diagnose.LogFlushTimeout, Class: diagnose.LimitReached, Urgency: diagnose.Today, Transient: true, Playbook: true,
		Headline: "A source connector can't flush its records in time",
		Means:    "The connector's producer can't flush its records within offset.flush.timeout.ms. They are sent again, so some may be duplicated.",
		Check:    "the producer's rate, and offset.flush.timeout.ms of the worker",
	}, {
		ID: "fetcher-failed", Class: diagnose.UnderReplicated, Urgency: diagnose.Today, Symptom: true,
		Headline: "A follower has stopped replicating a partition",
		Means:    "Its replica fetcher failed, and resumes only after a leader change or a restart of that broker.",
		Check:    "the exception below that line, and kafka-topics --describe --under-replicated-partitions",
		Lines: []string{
			"marked as failed ~ ReplicaFetcher", "error due to ~ ReplicaFetcher.*Error due to", "error processing data for partition",
			"unexpected error occurred while processing data for partition",
		},
	}, {
		ID: "roll-blocked", Class: diagnose.UnderReplicated, Urgency: diagnose.Today,
		Headline: "Strimzi won't restart a broker",
		Means:    "The restart would take a partition below min.insync.replicas, or the controllers below their quorum.",
		Check:    "that partition's ISR, and that its topic has more replicas than min.insync.replicas",
		Lines:    []string{"will be under-replicated (isr", "will be underreplicated (", "is currently not rollable", "cannot be updated right now"},
	}, {
		ID: "operator-unanswered", Class: diagnose.RequestFailed, Urgency: diagnose.Today, Weak: true,
		Headline: "Strimzi gets no answer from {broker}",
		Means:    "The operator queries a broker before restarting it. This broker is down, still loading its logs, or out of the operator's reach.",
		Check:    "that the pod is ready and the operator reaches it, and read its log",
		Lines: []string{
			`error getting broker config ~ pod \{?(?:[\w.-]+[-/])?(?P<node>\d+)|$`, `error getting broker logging ~ pod \{?(?:[\w.-]+[-/])?(?P<node>\d+)|$`,
			"error while trying to determine the cluster controller", "error while try to create an admin client",
		},
	}, {
		ID: "isr-shrinks", Class: diagnose.UnderReplicated, Urgency: diagnose.Today, Transient: true,
		Headline: "Followers drop out of the ISR",
		Means:    "They didn't catch up within replica.lag.time.max.ms. Their broker is down or slow, or the leader itself stalled.",
		Check:    "GC pauses, disk and network of the broker that is missing from the new ISR; if all followers left, of the leader",
		Lines:    []string{"shrinking isr"},
	}, {
		ID: "unacknowledged", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Stalls: true,
		Headline: "The application doesn't acknowledge a record in time",
		Means:    "SmallRye can't commit past it, and reports the channel as unhealthy.",
		Check:    "that every path acks or nacks, and the time per record against throttled.unprocessed-record-max-age.ms",
		Lines:    []string{"toomanymessageswithoutackexception", "srmsg18231"},
	}, {
		ID: "spark-fetch", Class: diagnose.RequestFailed, Urgency: diagnose.Today, Stalls: true,
		Headline: "A Spark task gets no records in time",
		Means:    "The partition's leader is slow or unreachable from that executor, or the poll timeout is too short.",
		Check:    "that the executor reaches the partition's leader, and the timeout in spark.streaming.kafka.consumer.poll.ms or kafkaConsumer.pollTimeoutMs",
		Lines:    []string{"failed to get records for ~ after polling", "cannot fetch record for offset"},
	}, {
		ID: "offset-gaps", Class: diagnose.ClientMisconfigured, Urgency: diagnose.ActNow,
		Headline: "Spark expects offsets without gaps",
		Means:    "Compaction and transactions leave gaps.",
		Check:    "the topic's cleanup.policy, and spark.streaming.kafka.allowNonConsecutiveOffsets",
		Lines:    []string{"got wrong record for"},
	}, {
		ID: "slow-handler", Class: diagnose.SlowBatch, Urgency: diagnose.CanWait, Transient: true,
		Headline: "A Sarama handler is slower than Consumer.MaxProcessingTime",
		Means:    "Sarama pauses fetching that partition until the handler catches up. That loses no member and no record.",
		Check:    "the group's lag, and the handler's time per record against Consumer.MaxProcessingTime (default 100 ms)",
		Lines:    []string{"because consuming was taking too long"},
	},

	// Other requests that a broker rejects.
	{
		ID: "quota", Class: diagnose.ThrottledClient, Urgency: diagnose.CanWait,
		Headline: "A quota throttles topic changes",
		Means:    "The client creates or deletes partitions faster than controller_mutation_rate allows.",
		Check:    "the quotas of that user and client id",
		Codes:    []string{"THROTTLING_QUOTA_EXCEEDED"},
	}, {
		ID: "client-quota", Class: diagnose.ThrottledClient, Urgency: diagnose.CanWait,
		Headline: "A quota throttles a client",
		Means:    "The broker delays its answers, so the client is slower. Nothing is lost.",
		Check:    "the quotas of that user and client id, and whether its lag grows",
		Lines:    []string{"broker is throttling us", `throttled ~ broker/\d+ (?:\S+ )?throttled`},
	},
}
