package classpages

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// Terms that several pages need.
const (
	fetchSessions = "A *fetch session* lets a client send only what has changed since its last fetch. Without one, the client sends a *full fetch*, " +
		"which lists all its partitions. Each broker keeps the sessions in a cache with a fixed number of *slots*."
	sessionEvictions = fetchSessions + "\n\nWhen the cache is full, a consumer can *evict* another session to get a slot, but only one that is over 120 s old. " +
		"No setting changes that age."
	heartbeats = "A consumer stays in its group by sending heartbeats to the group's coordinator. If none arrives for `session.timeout.ms`, " +
		"the coordinator *evicts* the consumer, and gives its partitions to the others."
	pollLimit = "A consumer has `max.poll.interval.ms` to process one batch and call `poll()` again. In most clients heartbeats go on meanwhile, " +
		"so the session timeout doesn't limit a batch."
	staticMembers = "A *static member* is a consumer with a `group.instance.id`. It keeps its partitions across a restart, if it is back within its session timeout."
	joinAndSync   = "A rebalance takes two requests. Each consumer first sends JoinGroup, and then SyncGroup to get its partitions. " +
		"One of the consumers, the *group leader*, works out who gets which."
	assignors  = "With an *eager* assignor, such as `range`, all consumers give up all their partitions in each rebalance. A *cooperative* one takes away only those that move."
	poisonPill = "A *poison pill* is a record on which the application fails every time."
)

// backgrounds define the terms of a page.
var backgrounds = map[diagnose.Class]string{
	"application-error":     poisonPill,
	"cache-near-limit":      fetchSessions,
	"cache-saturated":       fetchSessions,
	"cache-thrash":          sessionEvictions,
	"client-unreachable":    heartbeats,
	"coordinator-trouble":   heartbeats + " So a coordinator that is too busy to take heartbeats evicts consumers that did nothing wrong.",
	"crash-loop":            poisonPill,
	"dead-session-turnover": sessionEvictions + " A session is *stale* once its client has gone.",
	"duplicate-static-id":   staticMembers + " To *fence* a consumer is to reject all its further requests.",
	"epoch-mismatch":        fetchSessions + " The requests of one session are numbered, and that number is the *epoch*.",
	"follower-churn":        sessionEvictions + " A follower's replica fetcher needs a session too, and may evict a consumer's session of any age.",
	"join-sync-race":        joinAndSync,
	"leaking-client":        sessionEvictions + " A session is *stale* once its client no longer uses it.",
	"misrouted-sessions":    fetchSessions,
	"near-eviction":         pollLimit + " " + heartbeats,
	"open-transaction": "The *last stable offset* of a partition is where its oldest unfinished transaction begins. That transaction is one of two kinds:\n\n" +
		"- An **open** transaction is one that its producer hasn't committed or aborted yet. The transaction coordinator aborts it after `transaction.timeout.ms`, so it ends by itself.\n" +
		"- A **hanging** transaction is one that the coordinator will never end, for example because it has lost track of the transaction. The partition stays blocked until you abort the transaction yourself.",
	"poll-interval":        pollLimit,
	"poll-interval-static": pollLimit + " " + staticMembers,
	"process-gone":         heartbeats + " A consumer that closes normally doesn't wait for that, and sends LeaveGroup.",
	"process-replaced":     heartbeats,
	"rebalance-storm":      assignors,
	"rebalance-timeout":    "In a rebalance, the group waits for each consumer for up to the *rebalance timeout*, which in Java is `max.poll.interval.ms`. " + assignors,
	"restart-burst":        fetchSessions,
	"session-timeout": heartbeats + " In most clients slow processing doesn't stop heartbeats, but a pause of the whole process does, such as a long garbage collection." +
		" In kafkajs and aiokafka, a slow or blocking handler is enough.",
	"sessions-disabled": fetchSessions,
	"share-lock-short":  "In a share group, the broker locks each record for the consumer that got it. The consumer must acknowledge the record before that *acquisition lock* expires.",
	"sick-leader":       joinAndSync,
	"slow-batch":        pollLimit,
	"streams-not-ready": "A *source topic* is one that the application reads. *Internal topics* are those that Kafka Streams creates for its own state and for repartitioning. " +
		"An application that runs as a *streams group* (KIP-1071) has the state `NotReady` while its topics don't fit.",
	"stuck-partition": poisonPill,
}
