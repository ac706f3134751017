package lint

// CheckInfo is one check for people.
type CheckInfo struct {
	// Name is stable; it stands in every finding.
	Name string
	// What is what it finds.
	What string
	// Why is its reason and where that comes from.
	Why string
}

// Checks lists the checks in the order of the documentation.
func Checks() []CheckInfo {
	return []CheckInfo{
		// Keys and values.
		{"unknown-key", "a key that was meant for Kafka and that nothing of the file's kind knows, with the key that was probably meant; a producer's key under a consumer's prefix, and the reverse", "Java clients and brokers ignore it in silence; librdkafka refuses to start"},
		{"invented-key", "`min.incremental.fetch.session.eviction.ms`", "it does not exist: a constant of 120 s in the broker (KIP-227, class `FetchSessionCache`), and setting it looks applied and does nothing"},
		{"removed-key", "a key that the given version, or a newer one, no longer knows", "the definitions of Kafka 2.4 to 4.4"},
		{"newer-key", "a key that the given version does not know yet", "the definitions of Kafka 2.4 to 4.4"},
		{"deprecated-key", "a key that Kafka or librdkafka marks as deprecated", "their own definitions"},
		{"duplicate-key", "a duplicate key; in Spring's YAML also a duplicate block", "the later line counts, and people read the first; Spring Boot refuses such YAML"},
		{"bad-value", "an invalid number, boolean or choice, a comment behind a value, or a swapped serializer and deserializer", "Java refuses the value; librdkafka reads `45s` as 45 ms and `0600000` as octal, and says nothing (measured on 2.16)"},

		// Clients' timeouts and groups.
		{"heartbeat-ratio", "`heartbeat.interval.ms` above a third of the session timeout", "one or two lost heartbeats get the member evicted (KIP-62); as long as the session, a Java client refuses to start"},
		{"session-bounds", "`session.timeout.ms` outside the broker's `group.min.session.timeout.ms` and `group.max.session.timeout.ms`", "the coordinator answers 26 INVALID_SESSION_TIMEOUT and the member never joins"},
		{"session-length", "a session timeout under 10 s or over 5 min", "a pause of session − heartbeat gets the member evicted; a dead process keeps its partitions for the whole of it (KIP-735)"},
		{"session-poll", "`session.timeout.ms` above `max.poll.interval.ms`", "librdkafka refuses to start; with Java a dead process is noticed later than a slow one"},
		{"request-timeout", "a fetch that waits longer than a request may take; a very short request timeout; `delivery.timeout.ms` below `linger.ms` + `request.timeout.ms`", "classes `NetworkClient`, `KafkaProducer` (KIP-91)"},
		{"static-member", "what `group.instance.id` costs: one id for several processes, and when a lost one is noticed", "KIP-345: no LeaveGroup, so `max.poll.interval.ms` plus `session.timeout.ms`"},
		{"group-protocol", "`group.protocol=consumer` beside settings that the broker decides", "KIP-848: Kafka 4.x clients and librdkafka refuse to start, 3.9 ignores them (measured)"},
		{"group-move", "what keeps a running group from `group.protocol=consumer`: an assignor of your own, brokers that refuse it; with `--to-consumer-protocol` for files that don't say so yet", "class `GroupMetadataManager`: such clients end with GROUP_ID_NOT_FOUND (measured on 4.4.0)"},
		{"poll-budget", "with `--per-record`: `max.poll.records` × time a record against `max.poll.interval.ms`", "over the limit the member leaves in the middle of the batch; over half of it, one slow call makes it leave (KIP-62)"},

		// Brokers, and the file's encoding.
		{"fetch-slots", "`max.incremental.fetch.session.cache.slots`: below 8 or 0, no multiple of 8, below the default, more than any heap; heap and restart of a larger one", "8 shards of slots ÷ 8 since 3.8 (KAFKA-9401); 270 B a session and 97 B a partition (measured on 4.4.0)"},
		{"min-isr", "a replication factor below `min.insync.replicas` or `transaction.state.log.min.isr`", "before 3.7 commits and writes fail; since then Kafka lowers the minimum in silence (class `Partition`)"},
		{"broker-count", "a replication factor above the file's broker count: Strimzi, Confluent for Kubernetes, StatefulSets, Deployments, Helm values, Compose. Always advice", "Kafka can't create such a topic; without `__consumer_offsets` no group gets a coordinator (KIP-115)"},
		{"encoding", "a .properties file in UTF-16, or with a byte order mark before a key; a no-break or zero-width space in a key or at an end of a value", "`java.util.Properties` takes them for part of the key or value"},
		{"broker-bounds", "a broker's limits that keep clients with default settings out, or that the broker refuses itself", "class `GroupCoordinator`, `KafkaConfig` (measured on 3.9.2 and 4.4.0)"},
	}
}
