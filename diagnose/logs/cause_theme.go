package logs

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// themeRows are for errors that no line fits, by their vocabulary. Words are weak evidence: a row chooses the first
// step, and names its subject only as a guess.
var themeRows = []*Cause{
	{
		ID: "about-memory", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "an exhausted resource",
		Check:   "its memory, threads and open files against their limits",
		About:   `(?:of|allocate|enough|buffer) memory|memory (?:limit|usage)|heap (?:space|limit|usage|exhaust|is full)|(?:of|object) heap|\bOOM|resource temporarily`,
	}, {
		ID: "about-tls", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "TLS",
		Check:   "the certificates, keys and CA of both sides, and that the port is a TLS listener (openssl s_client)",
		About:   `\b(?:ssl|tls)(?:[^:_]|: )|certific|x509|keystore|truststore`,
	}, {
		ID: "about-login", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "a login",
		Check:   "the credentials, sasl.mechanism and security.protocol; the other side's log has the reason",
		About:   `sasl[^_]|authenticat|login|jaas|kerberos|credential|oauth|\b401\b`,
	}, {
		ID: "about-permission", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "a missing permission",
		Check:   "which user the process acts as, and its permissions on what the line names",
		About:   faulty(`permission|authoriz`) + `|(?:have|lacks?|needs?|requires?)(?: \S+){0,2} permission|denied|forbidden|(?:un|not |to )authoriz|authoriz\w+ ?fail|not permitted|\b403\b`,
	}, {
		ID: "about-version", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "versions that don't fit",
		Check:   "what was upgraded last, and the versions of client library, plugin and broker",
		About:   faulty(`\bjars?\b`) + `|unsupported|not supported|incompatible|no attribute|undefined (?:method|symbol)|no module named|wrong number of arguments|metadata\.? ?version|java class|class ?path`,
	}, {
		ID: "about-format", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "data that lacks the expected format",
		Check:   "the failing record or value against the configured serializer, converter or schema",
		About:   faulty(`schema|avro|protobuf`) + `|serializ|decod|pars(?:e|ing)|marshal|convert|cannot be cast`,
	}, {
		ID: "about-setting", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "a missing or invalid setting",
		Check:   "the value that the line names, in the configuration that the process really loads",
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
		Suspect: "a file or directory",
		Check:   "that the path exists, its owner, and the volume's free space",
		About:   `no such file|nosuchfile|filenotfound|filesystem|director(?:y|ies)|\bdisk|segment\b|\bdir\b`,
	}, {
		ID: "about-code", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "a bug, or an unexpected input",
		Check:   "whose code is at the top of the stack trace, its input, and whether a newer version has a fix",
		About:   `nullpointer|outofbounds|nil pointer|typeerror|keyerror|concurrentmodification|panic:|segfault|sigsegv`,
	}, {
		ID: "about-zookeeper", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "ZooKeeper",
		Check:   "zookeeper.connect with its chroot, and the ensemble's health and log",
		About:   `zookeeper|keepererror|znode`,
	}, {
		ID: "about-transaction", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "a transaction",
		Check:   "the first error of that transaction, its duration against transaction.timeout.ms, and that its id is unique",
		About:   `transaction|\btxn|idempoten`,
	}, {
		ID: "about-connection", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "a failed connection",
		Check:   "that the other side is up and reachable from this host; for a broker also advertised.listeners and security.protocol",
		About:   `connection|connect(?:ing)? to|to connect|disconnect|socket|unreachable|\bEOF\b|\bdial\b|network\b`,
	}, {
		ID: "about-timeout", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "something didn't answer in time",
		Check:   "the load and log of what was called, and for a broker that its advertised address works from this host",
		About:   `timed? ?out|deadline`,
	}, {
		ID: "about-controller", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "the controller quorum",
		Check:   "that there is one active controller (kafka-metadata-quorum describe --status), and its log at that time",
		About:   `controller|\bk?raft|quorum`,
	}, {
		ID: "in-controller", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It comes from the code of the controller or its metadata log.",
		Check: "the quorum (kafka-metadata-quorum describe --status), and whether the other controllers log the same",
		Names: `\b(?:apache\.kafka\.(?:controller|raft|metadata|image|snapshot)|kafka\.(?:controller|raft|server\.metadata))\.`,
	}, {
		ID: "about-replication", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "a partition's leader or replicas",
		Check:   "the leader and ISR in kafka-topics --describe, and the leader's server.log at that time",
		About:   `replica|\bISR\b|leader`,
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
		Means: "Clients usually retry a fetch.",
		Check: "whether that partition's offset advances; if not, its leader's log and the client library's version",
		About: `\bfetch(?:ing)? ?(?:error|fail|request|response|record|message|data|from)|\bread\w* (?:from )?(?:partition|topic|message|kafka)|\bconsum(?:e|ing)\b|\bpoll(?:ing)?[ :]`,
	}, {
		ID: "about-group", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "a group's membership or offsets",
		Check:   "members and lag in kafka-consumer-groups --describe, and the coordinator's log at that time",
		About:   `rebalanc|coordinator|heartbeat|commit|offset|assign`,
	}, {
		ID: "about-topic", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "a topic or its metadata",
		Check:   "kafka-topics --describe for it, from that host and with that client's settings",
		About:   `topic|partition|metadata`,
	}, {
		ID: lookupTheme, Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Means: "It asked for something and didn't get it.",
		Check: "that the other side is up, has finished starting, and can be reached from this host",
		About: failedLookup,
	}, {
		ID: "about-connector", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "Kafka Connect or a connector",
		Check:   "the task's state and trace at /connectors/NAME/status, and the external system",
		Names:   `connector|kafka\.connect|debezium|Worker\w*Task`,
	}, {
		ID: "inside-kafka", Kind: diagnose.LogOtherError, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Suspect: "a bug in Kafka or its client library, or an earlier error",
		Check:   "the first error before it, whether that process still works, and whether a newer version has a fix",
		// Applications have packages named kafka, too.
		Names: `(?:^|[^\w.]|(?:apache|springframework|confluent|reactor|akka|\bo\.[as])\.)kafka[./][a-z]|` +
			`\bo\.a\.k\.|confluent[._]kafka|aiokafka|rdkafka|kafkajs|sarama|ruby-kafka`,
	},
}
