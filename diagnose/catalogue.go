package diagnose

import (
	"sync"
)

// Class is the stable code of a cause. Codes never change their meaning.
type Class string

// Decides reports whether the class names a cause: quiet, undecided and an alert
// that the rules do not cover name none.
func (c Class) Decides() bool { return c != Quiet && c != Undecided && c != UnexplainedAlert }

// Empties says that the class can leave a group without members.
func (c Class) Empties() bool {
	if c == AccessDenied || c == LoginFailed || c == StreamsNotReady {
		return true
	}
	e, _ := Lookup(c)
	return e.Family == FamilyEvictionTrigger || c == RemovedByAdmin || c == CoordinatorTrouble || c == GroupMetadataLost || c == CrashLoop || c == OffsetOutOfRange
}

// Family groups classes the way people on call speak of them.
type Family string

// The families.
const (
	// FamilyBasics is what has to hold before anything else matters.
	FamilyBasics          Family = "basics"
	FamilyRestartBurst    Family = "restart-burst"
	FamilySustainedThrash Family = "sustained-thrashing"
	FamilyEvictionTrigger Family = "eviction-trigger"
	// FamilyStandstill is what stands still although nobody was lost.
	FamilyStandstill Family = "standstill"
	FamilyOther      Family = "other"
	FamilyNone       Family = "none"
)

// The classes. Each has an entry in the catalogue and a rule.
const (
	KafkaUnreachable    Class = "kafka-unreachable"
	BrokerDown          Class = "broker-down"
	AdvertisedAddress   Class = "advertised-address"
	BrokerUnresponsive  Class = "broker-unresponsive"
	NoCoordinator       Class = "no-coordinator"
	PartitionsOffline   Class = "partitions-offline"
	UnderReplicated     Class = "under-replicated"
	DiskFull            Class = "disk-full"
	ControllerTrouble   Class = "controller-trouble"
	GroupWithoutMembers Class = "group-without-members"
	RestartBurst        Class = "restart-burst"
	CacheThrash         Class = "cache-thrash"
	CacheSaturated      Class = "cache-saturated"
	DeadSessionTurnover Class = "dead-session-turnover"
	FollowerChurn       Class = "follower-churn"
	CacheNearLimit      Class = "cache-near-limit"
	LeakingClient       Class = "leaking-client"
	EpochMismatch       Class = "epoch-mismatch"
	MisroutedSessions   Class = "misrouted-sessions"
	SessionsDisabled    Class = "sessions-disabled"
	SessionTimeout      Class = "session-timeout"
	ClientUnreachable   Class = "client-unreachable"
	ProcessGone         Class = "process-gone"
	ProcessReplaced     Class = "process-replaced"
	PollInterval        Class = "poll-interval"
	PollIntervalStatic  Class = "poll-interval-static"
	JoinSyncRace        Class = "join-sync-race"
	SickLeader          Class = "sick-leader"
	RebalanceTimeout    Class = "rebalance-timeout"
	CoordinatorTrouble  Class = "coordinator-trouble"
	GroupMetadataLost   Class = "group-metadata-lost"
	RemovedByAdmin      Class = "removed-by-admin"
	RollingDeploy       Class = "rolling-deploy"
	StrayCommits        Class = "stray-commits"
	DuplicateStaticID   Class = "duplicate-static-id"
	RebalanceStorm      Class = "rebalance-storm"
	CrashLoop           Class = "crash-loop"
	OffsetOutOfRange    Class = "offset-out-of-range"
	OffsetRewound       Class = "offset-rewound"
	StuckPartition      Class = "stuck-partition"
	SlowBatch           Class = "slow-batch"
	UnownedPartition    Class = "unowned-partition"
	OpenTransaction     Class = "open-transaction"
	HotPartition        Class = "hot-partition"
	ThrottledClient     Class = "throttled-client"
	RecordsExpiring     Class = "records-expiring"
	StreamsNotReady     Class = "streams-not-ready"
	ShareLockShort      Class = "share-lock-short"
	LagStableGroup      Class = "lag-stable-group"
	AccessDenied        Class = "access-denied"
	LoginFailed         Class = "login-failed"
	WritesRejected      Class = "writes-rejected"
	TopicMissing        Class = "topic-missing"
	LimitReached        Class = "limit-reached"
	ClientMisconfigured Class = "client-misconfigured"
	ApplicationError    Class = "application-error"
	Quiet               Class = "quiet"
	UnexplainedAlert    Class = "unexplained-alert"
	Undecided           Class = "undecided"
)

// Entry is a class in the catalogue.
type Entry struct {
	Class    Class
	Family   Family
	Headline string
	// Meaning is one line: what it is.
	Meaning string
	// Severity orders findings: higher is shown first. Below 30 it is harmless or only a
	// risk, from 40 something is wrong, from 165 it is one of the basics. Causes rank above the
	// symptoms they explain in any case.
	Severity int
	// Urgency is what the class asks of the person who is woken, where the rule
	// does not know better from the evidence.
	Urgency Urgency
}

// Urgency says whether to get up, and follows from harm.
type Urgency string

// The urgencies.
const (
	// ActNow: data is unavailable or being lost, or a consumer does not run.
	ActNow Urgency = "act-now"
	// Today: damage that repeats, or one failure away from harm.
	Today Urgency = "today"
	// CanWait: it costs something, and nobody is hurt.
	CanWait Urgency = "can-wait"
	// NothingToDo: it is harmless or over.
	NothingToDo Urgency = "nothing-to-do"
	// UrgencyUnknown: nobody can say; the alert's own severity stands.
	UrgencyUnknown Urgency = "unknown"
)

// Catalogue lists every class in its documented order.
func Catalogue() []Entry {
	return []Entry{
		{KafkaUnreachable, FamilyBasics, "Kafka can't be reached", "no bootstrap server answers, so brokers and groups can't be seen", 200, ActNow},
		{BrokerDown, FamilyBasics, "A broker is down", "the cluster has lost a broker that holds copies of partitions", 190, ActNow},
		{DiskFull, FamilyBasics, "A broker's disk is full", "a log directory has failed, is full, or will be soon", 185, ActNow},
		{ControllerTrouble, FamilyBasics, "The cluster has no controller", "no controller leads, or one of them lags behind", 180, ActNow},
		{AdvertisedAddress, FamilyBasics, "Wrong advertised.listeners", "the bootstrap server answers, and the address that a broker advertises doesn't", 188, ActNow},
		{BrokerUnresponsive, FamilyBasics, "A broker hangs", "a listed broker takes connections, and its requests time out", 187, ActNow},
		{NoCoordinator, FamilyBasics, "No group coordinator", "no broker serves the group's partition of __consumer_offsets (COORDINATOR_NOT_AVAILABLE)", 176, ActNow},
		{PartitionsOffline, FamilyBasics, "Partitions have no leader", "nobody can read or write these partitions, and no broker is missing", 175, ActNow},
		{UnderReplicated, FamilyBasics, "Partitions lack copies", "copies are not in sync although every broker is there; below min.insync.replicas writes are refused", 170, Today},
		{GroupWithoutMembers, FamilyBasics, "Nobody reads a group's records", "the group has no consumer, and its records wait", 165, ActNow},
		{RestartBurst, FamilyRestartBurst, "A broker's restart", "after a broker's restart each client gets one harmless session error, and then it's over", 30, NothingToDo},
		{CacheThrash, FamilySustainedThrash, "Too few fetch-session slots", "clients push each other out of the broker's fetch sessions, because it has fewer slots than they need", 80, CanWait},
		{CacheSaturated, FamilySustainedThrash, "No fetch-session slot for new clients", "all fetch sessions are in use, so new clients get none: no errors, but more work for the broker", 70, CanWait},
		{DeadSessionTurnover, FamilyOther, "Abandoned fetch sessions", "the broker clears out fetch sessions that nobody uses any more", 20, NothingToDo},
		{FollowerChurn, FamilySustainedThrash, "Brokers that keep reconnecting", "other brokers reconnect again and again, and take fetch sessions from consumers", 75, Today},
		{CacheNearLimit, FamilyOther, "Few fetch-session slots left", "clients need nearly all fetch-session slots, or all are taken and nobody knows how many are needed", 25, CanWait},
		{LeakingClient, FamilySustainedThrash, "A client that uses up fetch sessions", "one client opens a new fetch session for every fetch or run", 72, CanWait},
		{EpochMismatch, FamilyOther, "A client that fetches out of turn", "a client, or a proxy in front of it, sends fetches twice or in the wrong order", 50, CanWait},
		{MisroutedSessions, FamilyOther, "One address for several brokers", "clients reach another broker than they mean, as one address leads to several", 78, Today},
		{SessionsDisabled, FamilyOther, "Fetch sessions turned off", "the broker keeps no fetch sessions at all, so every fetch is more work", 40, CanWait},
		{SessionTimeout, FamilyEvictionTrigger, "Session timeout", "a consumer's process froze for so long that Kafka dropped it", 64, Today},
		{ClientUnreachable, FamilyEvictionTrigger, "Network failure", "a consumer ran, but its heartbeats didn't reach the broker", 63, Today},
		{ProcessGone, FamilyEvictionTrigger, "Dead process", "a consumer's process was killed, or its machine was lost", 65, Today},
		{ProcessReplaced, FamilyEvictionTrigger, "Replaced process", "a new process took a dead consumer's place", 61, Today},
		{PollInterval, FamilyEvictionTrigger, "Slow processing", "one batch took too long, so the consumer left the group", 68, Today},
		{PollIntervalStatic, FamilyEvictionTrigger, "Slow processing (static member)", "one batch took too long; as the consumer has a group.instance.id, the broker noticed late", 67, Today},
		{JoinSyncRace, FamilyEvictionTrigger, "Unfinished join", "a consumer joined and never asked for its partitions", 66, Today},
		{SickLeader, FamilyEvictionTrigger, "Stuck group leader", "one consumer has to hand out the partitions and didn't, so the others waited", 69, Today},
		{RebalanceTimeout, FamilyEvictionTrigger, "Slow rejoin", "a consumer took too long to join again, and the others waited for it", 62, Today},
		{CoordinatorTrouble, FamilyOther, "Trouble at the group's broker", "a broker drops consumers of many groups at once; they did nothing wrong", 90, Today},
		{GroupMetadataLost, FamilyOther, "Lost offsets", "Kafka forgot the group, and its committed offsets may be gone", 92, ActNow},
		{RemovedByAdmin, FamilyOther, "Removal by somebody", "somebody removed consumers with an admin tool, or deleted the group", 45, CanWait},
		{RollingDeploy, FamilyOther, "A deploy", "consumers closed normally and came back", 35, NothingToDo},
		{StrayCommits, FamilyOther, "Commits from outside the group", "somebody who is no member commits to the group, and Kafka refuses it", 42, Today},
		{DuplicateStaticID, FamilyEvictionTrigger, "Instance id used twice", "two processes use one group.instance.id and throw each other out", 60, Today},
		{RebalanceStorm, FamilyOther, "Endless rebalancing", "the group rebalances again and again, although nobody is thrown out", 55, Today},
		{CrashLoop, FamilyStandstill, "Consumers die at the same place", "each consumer that reads a partition dies at the same offset, and the next one starts there again", 67, ActNow},
		{OffsetOutOfRange, FamilyStandstill, "Offsets out of range", "the group waits at an offset that the topic doesn't have: past its end, or below its start", 66, ActNow},
		{OffsetRewound, FamilyOther, "Rewound offsets", "the group committed a lower offset than before, and reads records again", 60, Today},
		{StuckPartition, FamilyStandstill, "A partition stands still", "its consumer is alive, new records wait, and the committed offset doesn't move", 61, ActNow},
		{SlowBatch, FamilyStandstill, "A consumer hangs in one batch", "every partition of one consumer stands still while its heartbeats go on", 59, Today},
		{UnownedPartition, FamilyStandstill, "Nobody reads a partition", "the group has consumers, and none of them has this partition", 63, ActNow},
		{OpenTransaction, FamilyStandstill, "An open transaction holds readers back", "consumers that read committed records only can't pass a transaction that nobody ended", 62, ActNow},
		{HotPartition, FamilyStandstill, "One partition gets most records", "one consumer has to read them all, so more consumers can't help", 58, Today},
		{ThrottledClient, FamilyStandstill, "A quota slows consumers down", "the broker delays its answers because the clients reach their quota", 57, Today},
		{RecordsExpiring, FamilyStandstill, "Unread records are deleted", "the group is so late that the topic's retention reaches records that it hasn't read", 56, ActNow},
		{StreamsNotReady, FamilyStandstill, "A Streams application can't start", "a topic that the application needs is missing or has the wrong number of partitions", 64, ActNow},
		{ShareLockShort, FamilyStandstill, "A share group handles records again", "its consumers need longer for a batch than Kafka waits before it hands the records out again", 55, Today},
		{LagStableGroup, FamilyOther, "Consumers that are too slow", "all consumers are there, and more records arrive than they read", 52, Today},
		{AccessDenied, FamilyStandstill, "A missing ACL", "a broker denies a client's requests (TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED)", 71, ActNow},
		{LoginFailed, FamilyStandstill, "Failed logins", "a client's SASL login or TLS handshake fails", 70, ActNow},
		{WritesRejected, FamilyOther, "Rejected writes", "a broker rejects Produce requests, for example with MESSAGE_TOO_LARGE", 82, Today},
		{TopicMissing, FamilyStandstill, "A missing topic", "a client's topic doesn't exist or is hidden from it (UNKNOWN_TOPIC_OR_PARTITION)", 44, Today},
		{LimitReached, FamilyStandstill, "A limit is reached", "a group is full, a process is out of file descriptors, or a size or timeout limit is too low", 43, Today},
		{ClientMisconfigured, FamilyOther, "A client setting that can't work", "the brokers lack what a client asks for, or another process has its state.dir or transactional.id", 54, Today},
		{ApplicationError, FamilyOther, "An error in the application", "a consumer or Connect task fails at a record (a poison pill), or an exception has ended it", 53, ActNow},
		{Quiet, FamilyNone, "No problem found", "what was asked about was watched for long enough and is normal", 0, NothingToDo},
		{UnexplainedAlert, FamilyNone, "I can't explain this alert", "no rule covers this kind of alert, and what was looked at is normal", 2, UrgencyUnknown},
		{Undecided, FamilyNone, "I can't tell yet", "more than one cause is left, or too little could be read to name one", 1, UrgencyUnknown},
	}
}

// byClass is the catalogue by class, built once: it is a constant in all but name,
// and every loss looks into it.
var byClass = sync.OnceValue(func() map[Class]Entry {
	out := map[Class]Entry{}
	for _, e := range Catalogue() {
		out[e.Class] = e
	}
	return out
})

// places are the classes' places in the catalogue, built once for the same reason.
var places = sync.OnceValue(func() map[Class]int {
	out := map[Class]int{}
	for i, e := range Catalogue() {
		out[e.Class] = i
	}
	return out
})

// Lookup returns the catalogue entry of a class; ok is false for an unknown code.
func Lookup(c Class) (Entry, bool) {
	e, ok := byClass()[c]
	return e, ok
}

// ByCatalogue compares classes by their place in the catalogue.
func ByCatalogue(a, b Class) int { return CatalogueIndex(a) - CatalogueIndex(b) }

// CatalogueIndex is the class's place in the catalogue, -1 for an unknown code.
func CatalogueIndex(c Class) int {
	if i, ok := places()[c]; ok {
		return i
	}
	return -1
}
