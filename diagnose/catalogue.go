package diagnose

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// Class is the stable code of a cause. Codes never change their meaning.
type Class string

// Decides reports whether the class names a cause: quiet, undecided and an alert
// that the rules do not cover name none.
func (c Class) Decides() bool { return c != Quiet && c != Undecided && c != UnexplainedAlert }

// Empties says that the class can leave a group without members.
func (c Class) Empties() bool {
	switch c {
	case AccessDenied, LoginFailed, StreamsNotReady: // consumers can't start
		return true
	case CrashLoop, OffsetOutOfRange: // they end
		return true
	case RemovedByAdmin, CoordinatorTrouble, GroupMetadataLost: // the coordinator drops them
		return true
	default:
		entry, _ := Lookup(c)
		return entry.Family == FamilyEvictionTrigger
	}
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
	// FamilyStall is what stands still although nobody was lost.
	FamilyStall Family = "standstill"
	FamilyOther Family = "other"
	FamilyNone  Family = "none"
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
	UncleanElection     Class = "unclean-election"
	ISRFlapping         Class = "isr-flapping"
	BrokerOverloaded    Class = "broker-overloaded"
	TopicSilent         Class = "topic-silent"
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
	NearEviction        Class = "near-eviction"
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
	ConnectTaskFailed   Class = "connect-task-failed"
	ShareLockShort      Class = "share-lock-short"
	LagStableGroup      Class = "lag-stable-group"
	AccessDenied        Class = "access-denied"
	LoginFailed         Class = "login-failed"
	WritesRejected      Class = "writes-rejected"
	TopicMissing        Class = "topic-missing"
	LimitReached        Class = "limit-reached"
	ClientMisconfigured Class = "client-misconfigured"
	ApplicationError    Class = "application-error"
	BrokerError         Class = "broker-error"
	RequestFailed       Class = "request-failed"
	Anomaly             Class = "anomaly"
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
	// Measures are those that this cause can move. It leads no card of an alert on another.
	Measures alertrule.Measure
}

// CanExplain reports whether a cause of this class can make an alert on m fire.
func (c Class) CanExplain(m alertrule.Measure) bool {
	e, _ := Lookup(c)
	return e.Measures.Has(m)
}

// Urgency says whether to get up, and follows from harm.
type Urgency string

// Night is how long trouble may have to wait for working hours.
const Night = 8 * time.Hour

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
		// The basics: brokers, partitions, and whether anybody reads and writes.
		{KafkaUnreachable, FamilyBasics, "Kafka can't be reached", "no bootstrap server answers, so brokers and groups can't be checked", 200, ActNow, alertrule.Outage | alertrule.OfCluster | alertrule.OfBroker | alertrule.OfGroup | alertrule.Load | alertrule.FetchSessions},
		{BrokerDown, FamilyBasics, "A broker is down", "a broker that hosts partition replicas is offline", 190, ActNow, alertrule.Outage | alertrule.Controller | alertrule.UncleanElection | alertrule.LogDir | alertrule.Load},
		{DiskFull, FamilyBasics, "A broker's disk is full", "a log directory has failed, is full, or will be soon", 185, ActNow, alertrule.DiskSpace | alertrule.LogDir | alertrule.Outage},
		{ControllerTrouble, FamilyBasics, "The cluster has no controller", "there is no active controller, or a KRaft voter lags behind", 180, ActNow, alertrule.Controller | alertrule.BrokerUp | alertrule.BrokerCount | alertrule.OfflinePartitions | alertrule.Replication},
		{AdvertisedAddress, FamilyBasics, "Wrong advertised.listeners", "the bootstrap server answers, and the address that a broker advertises doesn't", 188, ActNow, alertrule.BrokerUp | alertrule.BrokerCount | alertrule.Replication | alertrule.Clients},
		{BrokerUnresponsive, FamilyBasics, "A broker hangs", "a listed broker takes connections, and its requests time out", 187, ActNow, alertrule.Outage | alertrule.Controller | alertrule.Load | alertrule.Memory},
		{NoCoordinator, FamilyBasics, "No group coordinator", "no broker serves the group's partition of __consumer_offsets (COORDINATOR_NOT_AVAILABLE)", 176, ActNow, alertrule.Consumers | alertrule.RequestErrors | alertrule.Connect},
		{PartitionsOffline, FamilyBasics, "Partitions have no leader", "partitions are offline (LEADER_NOT_AVAILABLE) although every broker is up", 175, ActNow, alertrule.OfflinePartitions | alertrule.Replication | alertrule.Clients},
		{UnderReplicated, FamilyBasics, "Under-replicated partitions", "replicas are out of the ISR although every broker is up; below min.insync.replicas, writes with acks=all fail", 170, Today, alertrule.Replication | alertrule.Balance | alertrule.Load | alertrule.Clients},
		{GroupWithoutMembers, FamilyBasics, "A group without consumers", "the group is Empty and has lag", 165, ActNow, alertrule.Consumers},
		{UncleanElection, FamilyBasics, "An unclean leader election", "a replica outside the ISR became leader, so acknowledged records may be lost", 191, Today, alertrule.UncleanElection | alertrule.Rewind | alertrule.ISRChurn},
		{ISRFlapping, FamilyOther, "A flapping ISR", "replicas leave and rejoin the ISR again and again, although no broker restarts", 41, Today, alertrule.Replication | alertrule.Load},
		{BrokerOverloaded, FamilyOther, "A slow or overloaded broker", "requests wait for a thread, the disk, followers or garbage collection", 40, Today, alertrule.Load | alertrule.Memory | alertrule.Traffic | alertrule.Balance | alertrule.ISRChurn},
		{TopicSilent, FamilyOther, "A silent topic", "a topic gets no records any more: its producers have stopped, or are rejected", 42, Today, alertrule.Silence | alertrule.RequestErrors},

		// Fetch sessions.
		{RestartBurst, FamilyRestartBurst, "A broker's restart", "after a broker restarts, each client gets one harmless FETCH_SESSION_ID_NOT_FOUND", 30, NothingToDo, alertrule.FetchSessions | alertrule.RequestErrors | alertrule.Restarts | alertrule.Replication | alertrule.Balance | alertrule.Membership},
		{CacheThrash, FamilySustainedThrash, "Fetch session cache thrashing", "clients evict each other's fetch sessions (FETCH_SESSION_ID_NOT_FOUND), because the cache has too few slots", 80, CanWait, alertrule.FetchSessions | alertrule.RequestErrors | alertrule.Load | alertrule.Lag},
		{CacheSaturated, FamilySustainedThrash, "Fetch session cache full", "new clients get no fetch session and send full fetches: no errors, but more load on the broker", 70, CanWait, alertrule.FetchSessions | alertrule.Load},
		{DeadSessionTurnover, FamilyOther, "Abandoned fetch sessions", "the broker evicts fetch sessions that no client uses any more", 20, NothingToDo, alertrule.FetchSessions},
		{FollowerChurn, FamilySustainedThrash, "Followers that keep reconnecting", "replica fetchers reconnect again and again, and evict consumers' fetch sessions", 75, Today, alertrule.FetchSessions | alertrule.RequestErrors | alertrule.Replication},
		{CacheNearLimit, FamilyOther, "Few fetch session slots left", "clients need nearly all fetch session slots, or all are taken and the demand is unknown", 25, CanWait, alertrule.FetchSessions},
		{LeakingClient, FamilySustainedThrash, "A client leaking fetch sessions", "one client opens a new fetch session for every fetch or run", 72, CanWait, alertrule.FetchSessions},
		{EpochMismatch, FamilyOther, "Fetch session epoch mismatch", "a client or proxy sends fetches twice or out of order (INVALID_FETCH_SESSION_EPOCH)", 50, CanWait, alertrule.FetchSessions | alertrule.RequestErrors},
		{MisroutedSessions, FamilyOther, "One address for several brokers", "fetches reach the wrong broker, through a load balancer or a shared advertised.listeners", 78, Today, alertrule.FetchSessions | alertrule.RequestErrors | alertrule.Consumers},
		{SessionsDisabled, FamilyOther, "Fetch sessions turned off", "the fetch session cache has no usable slot, so every fetch is a full one", 40, CanWait, alertrule.FetchSessions | alertrule.Load},

		// A group's members.
		{SessionTimeout, FamilyEvictionTrigger, "Session timeout", "a consumer's process paused for longer than session.timeout.ms, and was evicted (UNKNOWN_MEMBER_ID)", 64, Today, alertrule.Consumers},
		{ClientUnreachable, FamilyEvictionTrigger, "Network failure", "a consumer ran, but its heartbeats didn't reach the coordinator", 63, Today, alertrule.Consumers},
		{ProcessGone, FamilyEvictionTrigger, "Dead process", "a consumer's process was killed, or its machine was lost", 65, Today, alertrule.Consumers},
		{ProcessReplaced, FamilyEvictionTrigger, "Replaced process", "a new process took a dead consumer's place", 61, Today, alertrule.Consumers},
		{PollInterval, FamilyEvictionTrigger, "Poll timeout", "a consumer exceeded max.poll.interval.ms and left the group", 68, Today, alertrule.Consumers},
		{PollIntervalStatic, FamilyEvictionTrigger, "Poll timeout (static member)", "a consumer with a group.instance.id exceeded max.poll.interval.ms, and was evicted a session timeout later", 67, Today, alertrule.Consumers},
		{JoinSyncRace, FamilyEvictionTrigger, "Missing SyncGroup", "a consumer sent JoinGroup, but no SyncGroup", 66, Today, alertrule.Consumers},
		{SickLeader, FamilyEvictionTrigger, "Stuck group leader", "the group leader sent no assignment, so the group waited in CompletingRebalance", 69, Today, alertrule.Consumers},
		{RebalanceTimeout, FamilyEvictionTrigger, "Rebalance timeout", "a consumer didn't rejoin within the rebalance timeout, and the others waited for it", 62, Today, alertrule.Consumers},
		{CoordinatorTrouble, FamilyOther, "Group coordinator trouble", "a coordinator evicts healthy consumers of many groups at once", 90, Today, alertrule.Consumers | alertrule.RequestErrors},
		{GroupMetadataLost, FamilyOther, "Lost offsets", "the coordinator lost the group's metadata, and maybe its committed offsets", 92, ActNow, alertrule.OfGroup},
		{RemovedByAdmin, FamilyOther, "Admin removal", "somebody removed consumers with an admin tool, or deleted the group", 45, CanWait, alertrule.Consumers},
		{RollingDeploy, FamilyOther, "A deploy", "consumers closed normally and came back", 35, NothingToDo, alertrule.Membership},
		{StrayCommits, FamilyOther, "Commits from outside the group", "a non-member commits offsets, and the coordinator rejects them with UNKNOWN_MEMBER_ID", 42, Today, alertrule.Consumers | alertrule.RequestErrors},
		{DuplicateStaticID, FamilyEvictionTrigger, "Duplicate group.instance.id", "two processes share a group.instance.id and fence each other (FENCED_INSTANCE_ID)", 60, Today, alertrule.Consumers},
		{RebalanceStorm, FamilyOther, "Rebalance storm", "the group rebalances again and again, although no member is evicted", 55, Today, alertrule.Consumers},
		{NearEviction, FamilyOther, "Close to an eviction", "a poll took over half of max.poll.interval.ms, or a GC pause over a third of the session timeout", 37, CanWait, alertrule.Membership},

		// A group's progress.
		{CrashLoop, FamilyStall, "Consumer crash loop", "each consumer of a partition dies at the same offset, often at a poison pill", 67, ActNow, alertrule.Consumers},
		{OffsetOutOfRange, FamilyStall, "Offsets out of range", "the committed offset is past the log end offset or below the log start offset (OFFSET_OUT_OF_RANGE)", 66, ActNow, alertrule.OfGroup | alertrule.RequestErrors},
		{OffsetRewound, FamilyOther, "Rewound offsets", "the group committed a lower offset than before, and reads records again", 60, Today, alertrule.Lag | alertrule.Rewind},
		{StuckPartition, FamilyStall, "A stuck partition", "its consumer is alive, lag grows, and the committed offset doesn't move", 61, ActNow, alertrule.Lag},
		{SlowBatch, FamilyStall, "A consumer hangs in one batch", "every partition of one consumer is stuck while its heartbeats go on", 59, Today, alertrule.Consumers},
		{UnownedPartition, FamilyStall, "An unassigned partition", "the group has consumers, and this partition is assigned to none of them", 63, ActNow, alertrule.Lag},
		{OpenTransaction, FamilyStall, "An open or hanging transaction", "an open transaction holds back the last stable offset, and with it read_committed consumers", 62, ActNow, alertrule.Lag},
		{HotPartition, FamilyStall, "A hot partition", "one partition gets most records, so more consumers can't help", 58, Today, alertrule.Lag},
		{ThrottledClient, FamilyStall, "Quota throttling", "the broker throttles consumers that reach their quota", 57, Today, alertrule.Lag},
		{RecordsExpiring, FamilyStall, "Unread records are deleted", "the group lags so far that retention deletes records that it hasn't read", 56, ActNow, alertrule.Lag},
		{StreamsNotReady, FamilyStall, "A Streams application can't start", "a topic that the application needs is missing or has the wrong number of partitions", 64, ActNow, alertrule.Consumers},
		{ConnectTaskFailed, FamilyStall, "A failed Connect task", "a task of Kafka Connect or MirrorMaker 2 is FAILED, and stays so until it is restarted", 73, ActNow, alertrule.Connect | alertrule.Consumers | alertrule.Silence},
		{ShareLockShort, FamilyStall, "A share group redelivers records", "a batch takes longer than the record lock lasts (share.record.lock.duration.ms)", 55, Today, alertrule.Lag},
		{LagStableGroup, FamilyOther, "Slow consumers", "the group is Stable, and lag grows because it has consumers that are too slow for the writes", 52, Today, alertrule.Lag},

		// Errors of clients and brokers.
		{AccessDenied, FamilyStall, "A missing ACL", "a broker denies a client's requests (TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED)", 71, ActNow, alertrule.Clients},
		{LoginFailed, FamilyStall, "Failed logins", "a client's SASL login or TLS handshake fails", 70, ActNow, alertrule.Clients},
		{WritesRejected, FamilyOther, "Rejected writes", "a broker rejects Produce requests, for example with MESSAGE_TOO_LARGE", 82, Today, alertrule.RequestErrors | alertrule.Silence | alertrule.Connect},
		{TopicMissing, FamilyStall, "A missing topic", "a client's topic doesn't exist or is hidden from it (UNKNOWN_TOPIC_OR_PARTITION)", 44, Today, alertrule.Clients},
		{LimitReached, FamilyStall, "A limit is reached", "a group is full, a process is out of file descriptors, or a size or timeout limit is too low", 43, Today, alertrule.Clients},
		{ClientMisconfigured, FamilyOther, "A client setting that can't work", "the brokers lack what a client asks for, or another process has its state.dir or transactional.id", 54, Today, alertrule.Clients},
		{ApplicationError, FamilyOther, "An error in the application", "a consumer or Connect task fails at a record (a poison pill), or an exception has ended it", 53, ActNow, alertrule.Consumers | alertrule.Connect},
		{BrokerError, FamilyOther, "An error in a broker's setup or storage", "a broker logs that it can't start or go on, for example with another cluster id or a locked log directory", 84, ActNow, alertrule.LogDir | alertrule.Outage},
		{RequestFailed, FamilyOther, "A failed request", "a client logs a protocol error that no other cause covers, such as INVALID_REPLICATION_FACTOR", 41, Today, alertrule.RequestErrors},

		// Answers that name no cause.
		{Anomaly, FamilyOther, "An anomaly", "a topic's writes fell, a routine error goes on, or a group stalls again and again, and no cause explains it", 39, Today, alertrule.Silence | alertrule.RequestErrors | alertrule.Lag},
		{Quiet, FamilyNone, "No problem found", "what was asked about was watched for long enough and is normal", 0, NothingToDo, alertrule.Unknown},
		{UnexplainedAlert, FamilyNone, "I can't explain this alert", "an alert fires, and nothing that was found can move what it measures", 2, UrgencyUnknown, alertrule.Unknown},
		{Undecided, FamilyNone, "I can't tell yet", "more than one cause is left, or too little could be read to name one", 1, UrgencyUnknown, alertrule.Unknown},
	}
}

// Every lost member is looked up, so the table and its index are built once.
var (
	catalogue = Catalogue()
	places    = func() map[Class]int {
		out := map[Class]int{}
		for i, e := range catalogue {
			out[e.Class] = i
		}
		return out
	}()
)

// Lookup returns the catalogue entry of a class; ok is false for an unknown code.
func Lookup(c Class) (Entry, bool) {
	if i, ok := places[c]; ok {
		return catalogue[i], true
	}
	return Entry{}, false
}

// ByCatalogue compares classes by their place in the catalogue.
func ByCatalogue(a, b Class) int { return CatalogueIndex(a) - CatalogueIndex(b) }

// CatalogueIndex is the class's place in the catalogue, -1 for an unknown code.
func CatalogueIndex(c Class) int {
	if i, ok := places[c]; ok {
		return i
	}
	return -1
}
