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
	"open-transaction": "The *last stable offset* of a partition is where its oldest unfinished transaction begins. That transaction is one of two kinds:\n\n" +
		"- An **open** transaction is one that its producer hasn't committed or aborted yet. The transaction coordinator aborts it after `transaction.timeout.ms`, so it ends by itself. The card above shows this kind.\n" +
		"- A **hanging** transaction is one that the coordinator will never end, for example because it has lost track of the transaction. The partition stays blocked until you abort the transaction yourself.",
	"poll-interval":        pollLimit,
	"poll-interval-static": pollLimit + " " + staticMembers,
	"process-gone":         heartbeats + " A consumer that closes normally doesn't wait for that, and sends LeaveGroup.",
	"process-replaced":     heartbeats,
	"rebalance-storm":      assignors,
	"rebalance-timeout":    "In a rebalance, the group waits for each consumer for up to the *rebalance timeout*, which in Java is `max.poll.interval.ms`. " + assignors,
	"restart-burst":        fetchSessions,
	"session-timeout":      heartbeats + " In most clients slow processing doesn't stop heartbeats, but a pause of the whole process does, such as a long garbage collection.",
	"sessions-disabled":    fetchSessions,
	"share-lock-short":     "In a share group, the broker locks each record for the consumer that got it. The consumer must acknowledge the record before that *acquisition lock* expires.",
	"sick-leader":          joinAndSync,
	"slow-batch":           pollLimit,
	"streams-not-ready": "A *source topic* is one that the application reads. *Internal topics* are those that Kafka Streams creates for its own state and for repartitioning. " +
		"The application in this example runs as a *streams group* (KIP-1071), whose state is `NotReady` while its topics don't fit. " +
		"If yours runs as a classic group, see [the other cases](#in-other-cases).",
	"stuck-partition": poisonPill,
}

// plans say what the steps of a page are for, before they begin.
var plans = map[diagnose.Class]string{
	"access-denied":       "Find out which operation is denied, and allow only that one.",
	"broker-down":         "Find out why the broker stopped, and bring it back. If there was an [unclean election](unclean-election.md) meanwhile, back up its log directories before you start it.",
	"broker-overloaded":   "The fix depends on what the requests wait for. Here they wait for request handlers, the threads whose number `num.io.threads` sets.",
	"cache-near-limit":    "Give the cache more slots before they run out.",
	"cache-saturated":     "The cache needs more slots.",
	"cache-thrash":        "The cache needs more slots or fewer clients.",
	"client-unreachable":  "Find out what interrupted the network. A longer session timeout only lets the consumer ride out the next interruption.",
	"coordinator-trouble": "Look at the broker first, since the consumers aren't at fault.",
	"crash-loop":          "Find out whether a record or the program itself causes the crashes. Skipping a record is the last resort.",
	"duplicate-static-id": "Stop one of the two processes, and then keep them from getting the same id again.",
	"follower-churn":      "Find out what interrupts replication. More slots protect the consumers' sessions, but don't fix replication.",
	"group-metadata-lost": "First keep the consumers from skipping or repeating records. Then find out how the offsets were lost.",
	"hot-partition":       "Either process the partition's records faster, or spread them over more partitions.",
	"join-sync-race":      "Find out what delayed the consumer between the two requests, and move that work out of the way.",
	"lag-stable-group":    "Find out whether writes rose or the consumers slowed down, before you add consumers.",
	"leaking-client": "Find the leaking client, and upgrade or stop it. Step 1 is a quick guess that changes nothing on the broker. " +
		"Step 2 identifies the client, but needs the broker's request log.",
	"open-transaction": "An open transaction ends when its producer restarts, or when it times out. For a hanging one, see [the other cases](#in-other-cases).",
	"poll-interval": "Start with your card's *Next* line. There are two cases:\n\n" +
		"- **The consumer waits for a database or service.** Suspect that if the group had no backlog before it stopped, or if full batches usually finish in time. " +
		"Skip these steps, and [find the blocked call](#the-consumer-may-be-blocked-in-a-call).\n" +
		"- **Its batches are too large,** as in this example. Do step 1, and go on to the next only if evictions continue.",
	"process-gone":     "Find out why the process died, and bring it back.",
	"process-replaced": "Find out why the old process ended. Steps 2 and 3 make the next restart cheaper.",
	"rebalance-storm":  "Stop whatever starts the rebalances. A cooperative assignor only makes each one cheaper.",
	"records-expiring": "First keep the records for longer, so that no more are lost. Then help the group to catch up.",
	"rolling-deploy":   "Nothing needs fixing. Step 2 is optional.",
	"session-timeout":  "Find out why the consumer paused. A longer session timeout only buys time.",
	"share-lock-short": "Make the lock last longer than a batch takes. That is the fix. Step 2 only keeps records that would still be dropped.",
	"slow-batch":       "Find out what the consumer waits for, before a restart destroys the evidence.",
	"stuck-partition":  "Find out whether a record fails or the partition is paused. Skipping a record is the last resort.",
	"unclean-election": "Save the former leader's records before that broker starts again. Then find out what was lost.",
}

// aliases are the names by which the README knows a cause. They follow the page's title.
var aliases = map[diagnose.Class]string{
	"join-sync-race": "join/sync race",
	"restart-burst":  "restart burst",
}

// effects say what a step changes, where its safety level says too little, by "class: step id".
var effects = map[string]string{
	"access-denied: restore-the-acl":               "changes ACLs",
	"advertised-address: fix-the-listeners":        "restarts the broker",
	"broker-down: restart-it-if-it-hangs":          "restarts the broker",
	"broker-down: start-it":                        "starts the broker",
	"broker-overloaded: add-handlers":              "changes a broker's setting",
	"broker-unresponsive: restart-it":              "restarts the broker",
	"cache-thrash: biggest-group":                  "may lead to fewer consumers, but its command only lists them",
	"connect-task-failed: raise-the-size-limit":    "changes the connector's configuration",
	"connect-task-failed: restart-failed-tasks":    "restarts the failed tasks only",
	"disk-full: make-room":                         "changes the disk or a topic's setting",
	"disk-full: shorten-retention":                 "changes the disk or a topic's setting",
	"duplicate-static-id: stop-the-surplus":        "stops a process",
	"group-metadata-lost: protect-the-topic":       "changes a topic",
	"leaking-client: find-the-client":              "changes a broker's log level",
	"misrouted-sessions: one-address-each":         "restarts the brokers",
	"no-coordinator: start-brokers":                "starts or restarts brokers",
	"offset-out-of-range: resume-at-log-start":     "restarts the consumers and resets their offsets",
	"offset-rewound: stop-if-duplicates-hurt":      "stops processes",
	"open-transaction: find-the-producer":          "restarts the producer",
	"process-gone: bring-members-back":             "starts consumers",
	"records-expiring: keep-them-longer":           "changes a topic's setting",
	"records-expiring: put-it-back":                "changes a topic's setting",
	"share-lock-short: dead-letter-topic":          "creates a topic and changes a group's setting",
	"share-lock-short: longer-lock":                "changes a group's setting",
	"stray-commits: name-it-in-the-broker":         "changes a broker's log level",
	"streams-not-ready: reset-the-internal-topics": "deletes the application's internal topics and resets its offsets",
	"stuck-partition: restart-one-client":          "restarts one consumer",
	"stuck-partition: skip-the-record":             "restarts the consumers and resets an offset",
	"throttled-client: raise-the-quota":            "changes a quota",
	"unclean-election: forbid-it":                  "changes a topic's setting",
	"unclean-election: save-the-log":               "starts the broker",
}
