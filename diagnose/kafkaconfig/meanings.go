package kafkaconfig

// InventedKey looks like a setting and is widely cited as one, but Kafka has never had it.
const InventedKey = "min.incremental.fetch.session.eviction.ms"

// meanings has the settings that playbooks turn on most. The key table holds no descriptions.
var meanings = map[string]string{
	"acks":                  "It says how many replicas must have a record before its write succeeds: none, the leader, or all in sync.",
	"auto.offset.reset":     "It says where a group starts in a partition for which it has no valid offset.",
	"enable.auto.commit":    "It lets the consumer commit offsets by itself, at an interval.",
	"group.instance.id":     "It makes a consumer a static member, which keeps its partitions over a restart within the session timeout.",
	"heartbeat.interval.ms": "It says how often a consumer tells its coordinator that it is alive.",
	"max.poll.interval.ms":  "It limits the time between two polls: a consumer that takes longer loses its partitions.",
	"max.poll.records":      "It limits the records that one poll returns, and so the time that a batch takes. librdkafka has it only for share consumers.",
	"min.insync.replicas":   "With fewer replicas in sync, a partition rejects writes with acks=all. A topic can override it.",
	"session.timeout.ms":    "After this long without a heartbeat, the coordinator removes a consumer from its group.",

	"max.incremental.fetch.session.cache.slots": "It limits the fetch sessions that a broker keeps. A client without one sends full fetch requests.",
	"replica.lag.time.max.ms":                   "A follower that hasn't caught up for this long is removed from the ISR.",
	"unclean.leader.election.enable":            "It lets a replica that isn't in sync become leader, which loses the records that it lacks.",

	InventedKey: "There is no such setting. It is a constant of 120 s in the broker, and Kafka ignores the key. " +
		"The setting that sizes the fetch session cache is max.incremental.fetch.session.cache.slots.",
}

// Meaning says what a setting does; it is empty for most.
func Meaning(name string) string { return meanings[name] }
