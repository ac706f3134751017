package logs

import (
	"regexp"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// setupRows are errors in how brokers, clients and frameworks are set up.
var setupRows = []*Cause{
	// Resources of a process.
	{
		Kind: diagnose.LogNoFiles, Class: diagnose.LimitReached, Urgency: diagnose.ActNow, Playbook: true,
		Headline: "A process ran out of file descriptors",
		Means:    "The process has no file descriptors left, so it can't open files or connections.",
		Check:    "the limit of open files of that process, and how many it has open",
	}, {
		ID: "map-failed", Class: diagnose.LimitReached, Urgency: diagnose.ActNow,
		Headline: "A broker can't map more index files",
		Means:    "Each log segment needs two memory maps. The process has reached vm.max_map_count, or is a 32-bit JVM.",
		Check:    "sysctl vm.max_map_count against the number of index files in log.dirs",
		Lines:    []string{"ioexception: map failed", "outofmemoryerror: map failed"},
	}, {
		ID: "thread-limit", Class: diagnose.LimitReached, Urgency: diagnose.ActNow,
		Headline: "A process can't create more threads",
		Means:    "Each client has threads of its own. Usually the application creates a client per message or request, and never closes it.",
		Check:    "the process's thread count against its limit (ulimit -u, pids), and that clients are reused",
		Lines:    []string{"failed to create thread", "unable to create broker thread", "unable to create new native thread", "unable to create native thread"},
	}, {
		ID: "out-of-memory", Kind: diagnose.LogProcessKilled, Class: diagnose.LimitReached, Urgency: diagnose.ActNow,
		Headline: "A JVM ran out of memory",
		Means:    "Its heap, direct memory or thread limit is too small for the load. A client that fails at its first request usually speaks PLAINTEXT to a TLS listener instead.",
		Check:    "-Xmx and the container's memory limit; for a client also security.protocol",
		Lines:    []string{"outofmemoryerror", "insufficient memory for the java runtime"},
	}, {
		ID: "file-in-use", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "Windows keeps Kafka from renaming or deleting a file",
		Means:    "Kafka renames open files when it deletes segments or topics. Windows forbids that, also on volumes mounted from it, and the log directory goes offline.",
		Check:    "whether log.dirs is on a Windows file system; a Linux one (WSL 2, a named volume) avoids this",
		Lines:    []string{"being used by another process", `accessdeniedexception ~ AccessDeniedException: (?:[A-Za-z]:\\|\\|\S+ -> )`},
	}, {
		ID: "file-permission", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A file or directory isn't accessible",
		Means:    "The process's user lacks permission for it, or the volume is read-only.",
		Check:    "the owner and mode of that path against the process's user (fsGroup on Kubernetes)",
		Lines: []string{
			"nio.file.accessdeniedexception", "(permission denied)", ": permission denied ~ (?i)kafka|mkdir|Exception", "read-only file system",
			"is writable ~ FAILED", "writable] failed",
		},
	}, {
		ID: "file-vanished", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A broker's segment file is missing",
		Means:    "Usually something outside Kafka deleted it, such as the cleaner of /tmp, or the volume went away.",
		Check:    "whether log.dirs is under /tmp or on a network file system, and what else touches it",
		Lines:    []string{`nosuchfileexception ~ \d{20}\.|offset-checkpoint`, `(no such file or directory) ~ \d{20}\.|offset-checkpoint`, "stale file handle"},
	}, {
		ID: "no-space", Kind: diagnose.LogDiskTrouble, Class: diagnose.DiskFull, Urgency: diagnose.ActNow,
		Headline: "A disk is full",
		Means:    "A broker stops serving the partitions on such a disk, and shuts down if it has no other.",
		Check:    "the free space and inodes of the volume that this process writes to (df -h, df -i)",
		Lines:    []string{"no space left on device", "disk quota exceeded", "not enough space on the disk"},
	}, {
		ID: "disk-io", Kind: diagnose.LogDiskTrouble, Class: diagnose.DiskFull, Urgency: diagnose.ActNow,
		Headline: "A disk or volume reports I/O errors",
		Means:    "A broker stops serving the partitions on such a disk, and shuts down if it has no other.",
		Check:    "dmesg on that host, and whether the volume is still attached",
		Lines:    []string{"ioexception: input/output error"},
	}, {
		Kind: diagnose.LogDiskTrouble, Class: diagnose.BrokerError, Urgency: diagnose.ActNow, Symptom: true,
		Headline: "A broker can't use a log directory",
		Means:    "It may be a full disk, an I/O error, permissions, or a locked or missing file.",
		Check:    "the first IOException in that broker's server.log, which says why",
		Codes:    []string{"KAFKA_STORAGE_ERROR"},
	},

	// Brokers that can't start or go on.
	{
		ID: "cluster-id", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A broker can't join: its stored cluster id differs",
		Means:    "The cluster.id in its meta.properties isn't the cluster's. It points to the wrong cluster, ZooKeeper lost its data, or nodes were formatted with different ids.",
		Check:    "cluster.id in meta.properties of each node, and zookeeper.connect or the controllers' addresses, before you delete anything",
		Codes:    []string{"INCONSISTENT_CLUSTER_ID"},
		Lines:    []string{"doesn't match stored clusterid", "invalid cluster.id in"},
	}, {
		ID: "node-id", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A broker can't start: its stored id differs",
		Means:    "Its broker.id or node.id was changed, or it has another broker's volume.",
		Check:    "the configured id against meta.properties in each log directory",
		Lines:    []string{"inconsistentbrokeridexception", "inconsistentnodeidexception", "doesn't match stored broker.id", "stored node id ~ doesn't match"},
	}, {
		ID: "broker-id-taken", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A broker's id is already registered",
		Means:    "Two brokers have one id, or this one restarted before its old session had expired.",
		Check:    "whether another process has that id; if none has, a start after the session timeout works",
		Codes:    []string{"DUPLICATE_BROKER_REGISTRATION"},
		Lines:    []string{"a broker is already registered on the path", "error while creating ephemeral at /brokers", "keepererrorcode = nodeexists ~ NodeExistsException"},
	}, {
		ID: "not-formatted", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A broker can't start: its storage isn't formatted",
		Means:    "KRaft needs a meta.properties in each log directory. A new node gets it from kafka-storage format; an old one has lost its volume.",
		Check:    "whether log.dirs points to the right volume",
		Lines:    []string{"no readable meta.properties", "no `meta.properties` found", "no meta.properties found"},
	}, {
		ID: "log-dir-locked", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A broker can't start: its log directory is locked",
		Means:    "Another Kafka process uses the same log.dirs.",
		Check:    "which process holds the .lock file in that directory",
		Lines:    []string{"failed to acquire lock on file .lock"},
	}, {
		ID: "stray-directory", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A broker can't start: log.dirs holds a foreign directory",
		Means:    "Only partition directories may be there. At the root of a volume, lost+found is the usual culprit; a subdirectory avoids it.",
		Check:    "the directory that the line names",
		Lines:    []string{"is not in the form of topic-partition"},
	}, {
		ID: "port-taken", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A listener can't bind its address",
		Means:    "Another process has the port, or the host in listeners isn't an address of this machine.",
		Check:    "the listeners setting, and what ss -ltnp shows for that port",
		Lines:    []string{"socket server failed to bind", "bindexception", "address already in use"},
	}, {
		ID: "listener-config", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A broker's listener settings don't fit together",
		Means:    "Each listener needs its own name and port, a security protocol, and an advertised address other than 0.0.0.0.",
		Check:    "listeners, advertised.listeners, listener.security.protocol.map and inter.broker.listener.name",
		Lines: []string{
			"requirement failed ~ (?i)listener|end points", "no security protocol defined for listener", "error creating broker listeners from",
			"to a broker endpoint ~ Unable to parse",
		},
	}, {
		ID: "stopped-at-start", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "A broker was stopped before it had started",
		Means:    "Usually a liveness probe or start timeout ends it during log recovery, which then begins again.",
		Check:    "whether loading the logs outlasts the probe's or the service's start timeout",
		Lines:    []string{"is still starting up, cannot shut down"},
	}, {
		ID: "corrupt-segment", Class: diagnose.BrokerError, Urgency: diagnose.Today,
		Headline: "A log segment or index is corrupt",
		Means:    "That usually follows an unclean shutdown or a disk fault. The broker rebuilds indexes by itself; a damaged segment has to come from another replica.",
		Check:    "whether the broker finished its recovery, and whether that partition has another in-sync replica",
		Lines: []string{
			"found a corrupted index file", "corruptindexexception", "malformed line in checkpoint file", "found invalid messages in log segment",
			"invalidoffsetexception ~ append", "logsegmentoffsetoverflowexception", "corruptsnapshotexception", "unexpectedappendoffsetexception",
			"offsetsoutoforderexception", "attempt to append an offset",
		},
	}, {
		ID: "cleaner-failed", Class: diagnose.BrokerError, Urgency: diagnose.Today, Symptom: true,
		Headline: "Log compaction has stopped",
		Means:    "The log cleaner failed, for one partition or for all. Compacted topics such as __consumer_offsets grow until it runs again.",
		Check:    "the first exception in log-cleaner.log, and the free disk space",
		Lines:    []string{"as uncleanable", "kafka-log-cleaner-thread ~ Error due to", "but offset map can fit only"},
	}, {
		ID: "principal-builder", Class: diagnose.BrokerError, Urgency: diagnose.Today,
		Headline: "A controller can't read a forwarded principal",
		Means:    "Brokers and controllers build principals differently, so admin requests fail.",
		Check:    "principal.builder.class on all nodes",
		Codes:    []string{"PRINCIPAL_DESERIALIZATION_FAILURE"},
		Lines:    []string{"principaldeserializationexception"},
	}, {
		ID: "zookeeper-denied", Class: diagnose.BrokerError, Urgency: diagnose.ActNow,
		Headline: "ZooKeeper rejects Kafka's login",
		Means:    "The broker or tool has no valid ZooKeeper credentials, or the znode's ACL is another user's.",
		Check:    "the Client section of its JAAS file, and zookeeper.set.acl",
		Lines: []string{
			"keepererrorcode = noauth", "keepererrorcode = authfailed", "keepererrorcode = invalidacl", "zookeeperclientauthfailedexception",
			"zkauthfailedexception",
		},
	}, {
		ID: "zookeeper-unreachable", Class: diagnose.ControllerTrouble, Urgency: diagnose.ActNow,
		Headline: "ZooKeeper can't be reached",
		Means:    "It is down, has no quorum, or its address is wrong. Without it no broker starts and no leader is elected.",
		Check:    "zookeeper.connect, and whether a majority of the ZooKeeper nodes answer from this host",
		Lines: []string{
			"zookeeperclienttimeoutexception", "timed out waiting for connection while in state", "unable to connect to zookeeper",
			"timed out waiting for connection to zookeeper", "keepererrorcode = connectionloss", "closing socket connection and attempting reconnect",
			`socket error occurred ~ :\d+:`, "attempting reconnect except it is a sessionexpired", "unable to resolve address ~ 2181",
			"unable to canonicalize address", "cannot open channel to ~ election address", "zookeeperserver not running",
		},
	}, {
		ID: "zookeeper-session", Class: diagnose.ControllerTrouble, Urgency: diagnose.Today,
		Headline: "A ZooKeeper session timed out or expired",
		Means:    "Usually the process paused, or ZooKeeper didn't answer. After zookeeper.session.timeout.ms a broker loses its leaderships.",
		Check:    "its GC log at that time, and ZooKeeper's disk latency",
		Lines: []string{
			"have not heard from server in", "keepererrorcode = session expired", "unable to reconnect to zookeeper service", "zookeeper state changed (expired)",
			"zookeeperclientexpiredexception", "not equal to that in zookeeper, skip updating isr",
		},
	},

	// Programs that are built or configured wrongly.
	{
		ID: "class-missing", Class: diagnose.ClientMisconfigured, Urgency: diagnose.ActNow,
		Headline: "A Java class is missing or has the wrong version",
		Means:    "A jar isn't on the class path, or libraries of versions that don't fit are mixed.",
		Check:    "which jar should hold that class, and its version; for Connect also plugin.path",
		Lines: []string{
			"classnotfoundexception", "noclassdeffounderror", "nosuchmethoderror", "nosuchfielderror", "abstractmethoderror", "unsupportedclassversionerror",
			`could not be found ~ Class \S+ could not`, "failed to find any class that implements", "is not an instance of org.apache.kafka",
			"unable to find loginmodule class", "no loginmodule found for", "no suitable driver found", "failed to find data source: kafka", "linkageerror",
			"incompatibleclasschangeerror", "could not find any factory for identifier",
		},
	}, {
		ID: "jvm-start", Class: diagnose.ClientMisconfigured, Urgency: diagnose.ActNow,
		Headline: "The JVM can't start",
		Means:    "An option, agent or class path doesn't fit this Java installation.",
		Check:    "java -version against KAFKA_OPTS, KAFKA_HEAP_OPTS and the class path",
		Lines: []string{
			"unrecognized vm option", "could not create the java virtual machine", "could not find or load main class", "processing of -javaagent failed",
			"error opening zip file or jar manifest missing", "classpath is empty. please build",
		},
	}, {
		ID: "codec-missing", Class: diagnose.ClientMisconfigured, Urgency: diagnose.ActNow,
		Headline: "A client lacks a compression codec",
		Means:    "This build can't decompress such a batch, so a consumer is stuck at it. Codec 1 is gzip, 2 snappy, 3 lz4, 4 zstd.",
		Check:    "that the client is built or installed with that codec (librdkafka: builtin.features)",
		Lines: []string{
			"decompression (codec ~ Not implemented|[Uu]nsupported", "unsupportedcodecerror", "compression codec not found", "compression not implemented",
			"invalid compression specified (", "unsupported compression codec", "unknown compression codec", "the codec is invalid", "decompression unsupported",
			"snappy codec is not available",
		},
	}, {
		ID: "native-library", Class: diagnose.ClientMisconfigured, Urgency: diagnose.ActNow,
		Headline: "A native library or codec can't be loaded",
		Means:    "Compression, RocksDB, TLS or SASL support is missing from this build or image, or the temporary directory is mounted noexec.",
		Check:    "that the library in the line is installed for this platform (Alpine lacks glibc)",
		Lines: []string{
			"unsatisfiedlinkerror", "could not initialize class org.xerial", "could not initialize class org.rocksdb",
			"no provider for sasl mechanism", "not available at build time", "no worthy mechs found",
			"failed to load the librdkafka native", `librdkafka ~ cannot open shared object|rdkafka\.h.*(?:No such file|not found)`,
			"failed_to_load_native_library",
		},
	},
}

// unresolved is a failed lookup of a host name. Java logs "Error connecting to node" for any exception.
var unresolved = regexp.MustCompile(`(?i)unknownhost|resol|no such host|getaddrinfo|not known|dns|NoBrokersAvailable`)

// clientRows are errors in what clients and frameworks are told to do.
var clientRows = []*Cause{
	{
		ID: "bad-address", Class: diagnose.ClientMisconfigured, Urgency: diagnose.ActNow,
		Headline: "A broker address is malformed",
		Means:    "Each address is host:port. Go and Node.js clients take a list, not one string with commas.",
		Check:    "the bootstrap addresses as the client gets them, for commas, quotes, a scheme or a missing port",
		Lines: []string{
			"too many colons in address", "missing port in address", "invalid url in bootstrap.servers", "invalid port in bootstrap.servers",
			"err_socket_bad_port",
		},
	}, {
		ID: "advertised-name", Kind: diagnose.LogNoConnection, Class: diagnose.AdvertisedAddress, Urgency: diagnose.ActNow, Transient: true, Root: unresolved,
		Headline: "A broker's advertised host name doesn't resolve",
		Means:    "The bootstrap server answered with a name that this host's DNS doesn't know. On Kubernetes a stopped pod's name vanishes, too.",
		Check:    "advertised.listeners of that broker, and getent hosts for that name on the client's host",
		Lines:    []string{`error connecting to node ~ \(id: (?P<node>\d+)`, `failed to resolve ~ (?::\d+/(?P<node>\d+)|Coordinator\S*)\]?: .*Failed to resolve '`},
	}, {
		ID: "bootstrap-name", Kind: diagnose.LogNoConnection, Class: diagnose.KafkaUnreachable, Urgency: diagnose.ActNow, Root: unresolved,
		Headline: "A broker's host name doesn't resolve",
		Means:    "DNS on the client's host doesn't know that name, from bootstrap.servers or a broker's advertised.listeners.",
		Check:    "the name's spelling, and getent hosts for it inside the client's container or host",
		Lines: []string{
			"dns resolution failed for", "no resolvable bootstrap urls", "bootstrapresolutionexception", "failed to resolve '", "dns lookup failed for",
			"local: host resolution failure", `error connecting to node ~ \(id: -`, "can't resolve address", `no such host ~ (?i)kafka|broker|sarama|:\d?909\d`,
			"getaddrinfo ~ (?i)kafka|broker|Connection error", "name or service not known ~ (?i)kafka|broker|Unable connect",
		},
	}, {
		Kind: diagnose.LogOldProtocol, Class: diagnose.ClientMisconfigured, Urgency: diagnose.ActNow, Playbook: true,
		Headline: "The cluster lacks the consumer group protocol",
		Means:    "The consumer group protocol (KIP-848) isn't enabled on this cluster, so the consumer can't join.",
		Check:    "whether kafka-features describe shows group.version=1",
	}, {
		Kind: diagnose.LogLetterLost, Class: diagnose.TopicMissing, Urgency: diagnose.ActNow, Playbook: true,
		Headline: "A share group can't write to its dead-letter topic",
		Means:    "Records of a share group were archived, and couldn't be written to its dead-letter topic. They are gone for that group.",
		Check:    "whether that topic exists, with errors.deadletterqueue.group.enable=true",
	}, {
		Kind: diagnose.LogNoAssignor, Class: diagnose.ClientMisconfigured, Urgency: diagnose.ActNow, Playbook: true,
		Headline: "The brokers lack the consumer's assignor",
		Means:    "The consumer asks for a group.remote.assignor that the brokers don't have, and stops.",
		Check:    "group.remote.assignor of the client, and group.consumer.assignors of the brokers",
		Codes:    []string{"UNSUPPORTED_ASSIGNOR"},
	}, {
		ID: "transaction-timeout-refused", Kind: diagnose.LogTimeoutRefused, Class: diagnose.LimitReached, Urgency: diagnose.ActNow, Playbook: true,
		Headline: "The brokers reject a producer's transaction timeout",
		Means:    "It is above their transaction.max.timeout.ms, 15 minutes by default. Use a shorter one in the client, or raise the brokers' limit.",
		Check:    "the producer's transaction timeout against transaction.max.timeout.ms",
		Codes:    []string{"INVALID_TRANSACTION_TIMEOUT"},
		Lines:    []string{"invalidtxntimeoutexception", "transaction timeout is larger than the maximum value"},
	}, {
		Kind: diagnose.LogTimeoutRefused, Class: diagnose.LimitReached, Urgency: diagnose.ActNow, Playbook: true,
		Headline: "The brokers reject a client's timeout",
		Means:    "The client's session timeout is outside what the brokers allow: group.min.session.timeout.ms to group.max.session.timeout.ms, by default 6 s to 30 min.",
		Check:    "the timeout in the client, and the broker setting that the line names",
		Codes:    []string{"INVALID_SESSION_TIMEOUT"},
		Lines:    []string{"session timeout is not within an acceptable range", "provided session timeout is outside the allowed range"},
	}, {
		Kind: diagnose.LogGroupFull, Class: diagnose.LimitReached, Urgency: diagnose.Today, Playbook: true,
		Headline: "The group has reached its max size",
		Means:    "The group has as many members as group.max.size allows, and no more can join.",
		Check:    "group.max.size, and how many consumers should run",
		Codes:    []string{"GROUP_MAX_SIZE_REACHED"},
	}, {
		ID: "tool-option", Class: diagnose.ClientMisconfigured, Urgency: diagnose.CanWait,
		Headline: "A Kafka tool doesn't know an option",
		Means:    "The command is for another version. Newer tools take --bootstrap-server in place of --zookeeper and --broker-list.",
		Check:    "the command against that tool's --help",
		Lines:    []string{"is not a recognized option"},
	}, {
		ID: "bad-setting", Class: diagnose.ClientMisconfigured, Urgency: diagnose.ActNow,
		Headline: "A setting is missing or invalid",
		Means:    "The program rejects its configuration.",
		Check:    "the setting that the line names, in the configuration that the process really loads",
		Codes:    []string{"INVALID_CONFIG", "INVALID_REQUIRED_ACKS", "INVALID_FETCH_SIZE", "INVALID_GROUP_ID", "INVALID_REGULAR_EXPRESSION"},
		Lines: []string{
			"errors.invalidconfigurationexception", "configexception:", "missing required configuration", "no such configuration property",
			"for configuration property ~ Invalid value", "connector configuration is invalid", "kafka: invalid configuration", "kafkaconfigurationerror",
			"no group.id found in consumer config", "local: unknown group", "local: invalid argument or configuration", "number of required acks is invalid",
			"provided group id was empty", "to guarantee consistency and durability of", "must be set to at most 5 to use the idempotent",
			"in order to use the idempotent producer", `environment variable ~ (?:KAFKA|CONNECT)_\w+.* (?:is required|not set|must be set)`,
			"broker: invalid group.id", "must be lower than sessiontimeout", "heartbeat must be set lower than the session timeout", "`session.timeout.ms` ~ must be >=",
			"no `bootstrap.servers` configured",
			"unknown scram mechanism provided", "local: functionality not configured", "errors.invalidconfigurationerror", "] invalid configuration: the configuration",
		},
	}, {
		ID: "version-mismatch", Class: diagnose.ClientMisconfigured, Urgency: diagnose.Today, Stalls: true,
		Headline: "The client's and the broker's versions don't fit",
		Means:    "One side uses a request version, record format or codec that the other lacks. Kafka 4 has dropped clients older than 2.1.",
		Check:    "both versions, any protocol version that is pinned in the client, and the topic's message format",
		Codes:    []string{"UNSUPPORTED_VERSION", "UNSUPPORTED_FOR_MESSAGE_FORMAT", "UNSUPPORTED_COMPRESSION_TYPE"},
		Lines: []string{
			"broker: api version not supported", "required feature not supported by broker", "unrecognizedbrokerversion", "incompatiblebrokerversion",
			"does not support record headers", "not supported by the message format version",
			"message format on broker does not support", "unsupported kafka version", "broker is too old", "invalid kafka version",
			"unsupported protocol version ~ (?i)kafka|broker", "unknown api key ~ (?i)kafka|broker",
			"kafkajsserverdoesnotsupportapikey",
		},
	}, {
		ID: "undecodable", Class: diagnose.ClientMisconfigured, Urgency: diagnose.Today, Stalls: true, Symptom: true, Guess: true,
		Headline: "A Kafka request or response can't be decoded",
		Means:    "Possible causes are versions that don't fit, a peer that isn't Kafka or expects TLS, a proxy, and a client's bug.",
		Check:    "the versions of client and broker, any protocol version that is pinned in the client, and what is behind that port",
		Lines: []string{
			"schemaexception: error reading field", "error getting request for apikey", "insufficient data to decode packet", "kafka: error decoding packet",
			"protocol parse failure !~ for ApiVersion v3", "protocol read buffer underflow !~ for ApiVersion v3", "local: bad message format", "local: read underflow", "unsupported magic byte",
			"correlation id didn't match",
		},
	}, {
		ID: "offsets-replicas", Class: diagnose.NoCoordinator, Urgency: diagnose.ActNow,
		Headline: "An internal topic can't be created: too few brokers",
		Means:    "Until __consumer_offsets or __transaction_state exists, no group or transaction has a coordinator.",
		Check:    "offsets.topic.replication.factor and transaction.state.log.replication.factor against the number of live brokers",
		Lines:    []string{"does not meet the required replication factor", "__consumer_offsets ~ INVALID_REPLICATION_FACTOR|InvalidReplicationFactor"},
	}, {
		ID: "replication-factor", Class: diagnose.RequestFailed, Urgency: diagnose.Today, Stalls: true,
		Headline: "A topic can't be created with that replication factor",
		Means:    "It asks for more replicas than there are live brokers, or for a number that the service forbids.",
		Check:    "the requested replication factor (often 3 by default for internal topics) against the number of live brokers",
		Codes:    []string{"INVALID_REPLICATION_FACTOR"},
		Lines:    []string{"larger than available brokers", "the target replication factor of", "replication-factor is invalid"},
	}, {
		ID: "client-misuse", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Stalls: true,
		Headline: "The application calls its client in the wrong state",
		Means:    "A subscription, transaction or acknowledgement mode that the call needs is missing, or conflicts with it.",
		Check:    "the calling code in that stack trace against the condition in the line",
		Lines: []string{
			"is not subscribed to any topics", "partitions and pattern are mutually exclusive", "no transaction is in process",
			"no acknowledgment available as an argument", "cannot subscribe to topic while consumer is running", "producer factory does not support transactions",
			"unavailable when groupid is",
		},
	}, {
		ID: "shared-consumer", Class: diagnose.ApplicationError, Urgency: diagnose.ActNow,
		Headline: "Several threads use one KafkaConsumer",
		Means:    "A consumer isn't thread-safe; only wakeup() may be called from another thread.",
		Check:    "which threads call it, in that stack trace",
		Lines:    []string{"is not safe for multi-threaded access"},
	},

	// Kafka Streams and Kafka Connect.
	{
		ID: "streams-partitions", Class: diagnose.StreamsNotReady, Urgency: diagnose.ActNow,
		Headline: "Kafka Streams can't start: a topic has the wrong number of partitions",
		Means:    "Internal and joined topics must match their input topics. After an input topic has grown, the application needs a reset or a new application.id.",
		Check:    "the partition counts of the input topics and of the topic in the line",
		Lines:    []string{"has invalid partitions", "topics not co-partitioned", "do not have the same number of partitions"},
	}, {
		ID: "streams-source", Kind: diagnose.LogNoTopic, Class: diagnose.StreamsNotReady, Urgency: diagnose.ActNow,
		Headline: "Kafka Streams can't start: a source topic is missing",
		Means:    "Streams doesn't create its input topics, and stops without them.",
		Check:    "that each input topic is in kafka-topics --list, with the application's user",
		Lines:    []string{"missingsourcetopicexception", "incomplete_source_topic_metadata", "missing source topic"},
	}, {
		ID: "foreign-assignment", Class: diagnose.ClientMisconfigured, Urgency: diagnose.ActNow,
		Headline: "A consumer is assigned a topic that it doesn't read",
		Means:    "Usually different applications, or two versions of a topology, share one group.",
		Check:    "who else uses this group.id or application.id",
		Lines:    []string{"for non-subscribed topic", "is unknown to the topology"},
	}, {
		ID: "unsubscribed-topic", Class: diagnose.ClientMisconfigured, Urgency: diagnose.Today, Stalls: true,
		Headline: "Members of one group subscribe to different topics",
		Means:    "A consumer ignores partitions that it didn't ask for, so nobody reads them. During a deploy that changes the topics, that passes.",
		Check:    "who else uses this group.id, and each member's topics",
		Lines:    []string{"consumer group received unsubscribed topics", "member was assigned topic that we did not ask for"},
	}, {
		ID: "streams-topology", Class: diagnose.StreamsNotReady, Urgency: diagnose.ActNow,
		Headline: "A Kafka Streams topology is rejected",
		Means:    "It is invalid, or differs from the one that the group's other instances run.",
		Check:    "what the last deploy changed in the topology, and whether old instances still run",
		Codes:    []string{"STREAMS_INVALID_TOPOLOGY", "STREAMS_INVALID_TOPOLOGY_EPOCH", "STREAMS_TOPOLOGY_FENCED", "STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED"},
		Lines:    []string{"invalid topology:"},
	}, {
		Kind: diagnose.LogStateLocked, Class: diagnose.ClientMisconfigured, Urgency: diagnose.Today, Playbook: true, Stalls: true,
		Headline: "A Kafka Streams state directory is locked",
		Means:    "Two processes of that application use one state directory on this host. The second one can't start.",
		Check:    "which processes have that state.dir",
		Lines:    []string{"unable to obtain lock on state directory", "running in the same state directory"},
	}, {
		ID: "task-locked", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Transient: true, Stalls: true,
		Headline: "A Kafka Streams task can't lock its state directory",
		Means:    "The thread that had the task before a rebalance hasn't released it. Streams retries; if it lasts, that thread is stuck or two instances share a state.dir.",
		Check:    "a thread dump for the task's previous thread, and that each instance has its own state.dir",
		Lines:    []string{"failed to lock the state directory", "errors.lockexception"},
	}, {
		ID: "state-store", Class: diagnose.ApplicationError, Urgency: diagnose.ActNow, Symptom: true,
		Headline: "A Kafka Streams state store fails",
		Means:    "RocksDB or a checkpoint can't use its files. The default state.dir is under /tmp, which systems clean.",
		Check:    "free space, permissions and open files for state.dir",
		Lines:    []string{"rocksdbexception", "error opening store", "failed to write offset checkpoint file", "processorstateexception ~ director|checkpoint"},
	}, {
		ID: "store-not-ready", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Transient: true,
		Headline: "A state store is queried while it isn't available",
		Means:    "Stores answer only while the instance is RUNNING, and only for its own partitions. Queries must retry during a rebalance or restore.",
		Check:    "KafkaStreams.state() at that time, and the store's name",
		Lines:    []string{"invalidstatestoreexception"},
	}, {
		ID: "schema-incompatible", Class: diagnose.ApplicationError, Urgency: diagnose.ActNow,
		Headline: "Schema Registry rejects a schema",
		Means:    "The new schema is invalid or breaks the subject's compatibility rule, so its records aren't sent.",
		Check:    "the schema against the subject's latest version and compatibility level",
		Lines:    []string{"incompatible with an earlier schema", `error code: 409 ~ (?i)schema`, "error code: 42201"},
	}, {
		ID: "schema-missing", Class: diagnose.ApplicationError, Urgency: diagnose.ActNow,
		Headline: "Schema Registry lacks a schema or subject",
		Means:    "The record was written with another registry or subject name strategy, or the schema was never registered.",
		Check:    "schema.registry.url of producer and consumer, and whether that id or subject exists there",
		Lines:    []string{`error code: 4040 ~ error code: 4040\d`, "schema not found !~ (?i)sql|database", "subject not found"},
	}, {
		ID: "wrong-format", Kind: diagnose.LogBadRecord, Class: diagnose.ApplicationError, Urgency: diagnose.ActNow,
		Headline: "A record isn't in the format that its reader expects",
		Means:    "The deserializer expects Schema Registry's wire format, and the key or value was written without it.",
		Check:    "the key and value deserializers or converters against what the producer writes",
		Lines: []string{
			"unknown magic byte", "does not start with magic byte", "unexpected magic byte", "message for id -1", "expecting data framing of length",
			"expecting magic byte", "with confluent schema registry framing",
		},
	}, {
		ID: "schema-registry", Class: diagnose.ApplicationError, Urgency: diagnose.ActNow,
		Headline: "A request to Schema Registry fails",
		Means:    "Records can't be serialized or deserialized without it.",
		Check:    "schema.registry.url and its credentials, with curl from this host",
		Lines: []string{
			"exceptions.restclientexception", "error registering ~ (?i)schema", "error retrieving ~ (?:Avro|JSON|Protobuf).* schema",
			"failed to send http request to endpoint",
		},
	}, {
		ID: "connect-schema", Class: diagnose.ApplicationError, Urgency: diagnose.ActNow,
		Headline: "A connector's records lack the schema that it needs",
		Means:    "JsonConverter with schemas.enable=true wants a schema and payload envelope. Many sinks and transforms need a Struct with a schema.",
		Check:    "key.converter, value.converter and their schemas.enable against a record of the topic",
		Lines: []string{
			"with schemas.enable requires", "schema must be of type struct", "requires records with a non-null", "objects supported for [",
			"cannot infer mapping without schema",
		},
	}, {
		ID: "wrong-serde", Class: diagnose.ApplicationError, Urgency: diagnose.ActNow,
		Headline: "A serializer doesn't fit the data's type",
		Means:    "The configured or default serializer, Serde or converter is for another class.",
		Check:    "the key and value serializers or Serdes against the classes in the line",
		Lines: []string{
			"can't convert value of class", "can't convert key of class", "is not compatible to the actual", "classcastexception invoking",
			"classcastexception while producing", "is not in the trusted packages", "messageconversionexception", "no type information in headers",
			"size of data received by",
			"local: key serialization error", "local: value serialization error",
		},
	}, {
		Kind: diagnose.LogBadRecord, Class: diagnose.ApplicationError, Urgency: diagnose.ActNow, Playbook: true,
		Headline: "A record can't be deserialized",
		Means:    "Most consumers stop at such a record (a poison pill) each time, until it is skipped or handled.",
		Check:    "the record at that offset",
		Lines:    []string{"can't deserialize data", "jsonparseexception", "invalidprotocolbufferexception"},
	}, {
		ID: "source-position", Class: diagnose.ApplicationError, Urgency: diagnose.ActNow,
		Headline: "A source connector's position is gone from the database's log",
		Means:    "The database purged its binlog, WAL or redo log, or the schema history is lost. The connector needs a new snapshot.",
		Check:    "the database's log retention against the connector's downtime, and the retention of its schema history topic",
		Lines: []string{
			"is no longer available on the server", "could not find first log file name", "has purged binary logs", "requested wal segment",
			"history topic is missing", "history topic or its content is", "whose schema isn't known to this connector", "none of log files contains offset scn",
			"may no longer be in the oplog",
		},
	}, {
		ID: "database", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Stalls: true,
		Headline: "A database fails the application or connector",
		Means:    "The error comes from the database or its driver, not from Kafka.",
		Check:    "the database's message in that line: its address, login, table or column",
		Lines: []string{
			"sqlexception:", "sqlserverexception:", "sqlsyntaxerrorexception:", "batchupdateexception:", "sqlrecoverableexception:",
			"sqlintegrityconstraintviolationexception:", "communications link failure", `com.mongodb.mongo ~ Mongo\w+Exception:`,
			"is missing and auto-creation is disabled", "replication slot ~ is active|already exists|does not exist", "wal_level ~ must be",
			"access denied; you need", "with the same server_uuid",
		},
	}, {
		ID: "sink-system", Class: diagnose.ApplicationError, Urgency: diagnose.Today, Stalls: true,
		Headline: "An external system fails the connector",
		Means:    "The error comes from the store that it writes to, not from Kafka.",
		Check:    "that system's answer in the line: credentials, permissions, mapping or load",
		Lines: []string{
			"amazons3exception", "model.s3exception", "bulk request failed", "indexing record failed", "mapper_parsing_exception", "bigqueryexception",
			"elasticsearchstatusexception", "retriableexception from sinktask",
		},
	}, {
		ID: "registry-leader", Class: diagnose.ApplicationError, Urgency: diagnose.ActNow,
		Headline: "Schema Registry can't use its topic or its leader",
		Means:    "It must read _schemas to the end, and forwards writes to the leading instance.",
		Check:    "the leader and ISR of _schemas, and that the instances reach each other at host.name",
		Lines: []string{
			"failed to write noop record", "failed to reach target offset within", "error while forwarding ~ (?i)to the (?:master|leader)",
			"timed out waiting for join group to complete",
		},
	}, {
		ID: "connect-workers", Class: diagnose.ClientMisconfigured, Urgency: diagnose.Today, Stalls: true,
		Headline: "Connect workers can't agree or reach each other",
		Means:    "Workers forward requests to their leader, and must all read the same config topic.",
		Check:    "rest.advertised.host.name of each worker, and that group.id and the three storage topics belong to this Connect cluster alone",
		Lines: []string{
			"error forwarding rest request", "error trying to forward rest request", "request to leader to reconfigure connector tasks failed",
			"didn't reach end of config log quickly enough", "because of a conflicting operation", "momentarily due to stale configuration",
			"is behind group assignment", "does not match group assignment ~ config state offset", "catching up to assignment's config offset",
			"do not have latest config found in sync request", "join group completed, but ~ assignment failed",
		},
	},
}
