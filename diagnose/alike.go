package diagnose

// Alike is a class that looks the same at first sight, and what tells it apart.
type Alike struct {
	Class Class
	Tell  string
}

// LookAlikes are the classes that are easily taken for c, the closest first.
func LookAlikes(c Class) []Alike { return lookAlikes[c] }

// lookAlikes are the confusions that cost time at night.
var lookAlikes = map[Class][]Alike{
	KafkaUnreachable: {
		{BrokerDown, "at least one other broker still answers."},
	},
	BrokerDown: {
		{UnderReplicated, "the cluster lists every broker, and a replica only lags."},
		{RestartBurst, "the broker is back, and its clients reconnect."},
	},
	AdvertisedAddress: {
		{KafkaUnreachable, "the bootstrap servers don't answer either."},
		{BrokerDown, "the cluster no longer lists the broker."},
	},
	BrokerUnresponsive: {
		{BrokerOverloaded, "the broker still completes Produce requests, but slowly."},
		{BrokerDown, "the controller has fenced the broker, and other brokers take over."},
		{AdvertisedAddress, "clients can't even connect to the broker."},
	},
	NoCoordinator: {
		{GroupMetadataLost, "the coordinator answers, but no longer knows the group."},
	},
	AccessDenied: {
		{LoginFailed, "the client is turned away before its first request."},
		{GroupWithoutMembers, "the group stopped, but no broker began to deny requests at that time."},
	},
	LoginFailed: {
		{AccessDenied, "the client logs in, and only some of its requests are denied."},
	},
	WritesRejected: {
		{UnderReplicated, "a partition has fewer in-sync replicas than min.insync.replicas right now."},
		{AccessDenied, "the writes fail with an authorization error."},
	},
	TopicMissing: {
		{UnownedPartition, "the members have partitions, but some partitions have no consumer."},
	},
	LimitReached: {
		{ThrottledClient, "a quota slows the client down, and nothing fails."},
	},
	ClientMisconfigured: {
		{DuplicateStaticID, "two processes use the same group.instance.id."},
	},
	ApplicationError: {
		{CrashLoop, "the brokers show consumers dying at one offset."},
	},
	DiskFull: {
		{BrokerDown, "the disk had room when the broker was last seen."},
	},
	ControllerTrouble: {
		{KafkaUnreachable, "the brokers don't answer either."},
	},
	PartitionsOffline: {
		{BrokerDown, "the broker that holds the missing replicas is offline."},
	},
	UnderReplicated: {
		{BrokerDown, "the broker that holds the missing replicas is offline."},
		{PartitionsOffline, "the partitions have no leader at all, so reading stops too."},
	},
	GroupWithoutMembers: {
		{RollingDeploy, "the consumers are back within two minutes."},
		{LagStableGroup, "the group still has consumers, but they don't keep up."},
	},
	RestartBurst: {
		{CacheThrash, "evictions rise along with the errors, in waves 120 s apart, and no restart came before them. A restart alone evicts nothing."},
		{CacheNearLimit, "the cache is still nearly full after the errors have ended."},
	},
	CacheThrash: {
		{RestartBurst, "each client got one error when the restarted broker became a leader again, and no session was evicted."},
		{DeadSessionTurnover, "sessions are evicted with few or no errors, because no client uses them any more."},
		{MisroutedSessions, "the cache has enough slots for its clients, or one address answers for several brokers."},
	},
	CacheSaturated: {
		{CacheThrash, "sessions are evicted, and clients get FETCH_SESSION_ID_NOT_FOUND."},
		{CacheNearLimit, "the cache is full, but nothing shows that a client goes without a session."},
		{Quiet, "the cache has a slot for every client. A lack of errors doesn't prove that, because a client that is denied a session gets no error."},
	},
	CacheNearLimit: {
		{CacheSaturated, "more clients need a session than there are slots, or at least 10 % of the fetches are full fetches."},
		{RestartBurst, "the errors follow a restart. The number of sessions after that restart shows whether the cache is too small as well."},
	},
	DeadSessionTurnover: {
		{CacheThrash, "nearly every eviction causes a FETCH_SESSION_ID_NOT_FOUND, because the sessions were still in use."},
		{LeakingClient, "new sessions appear without new connections, because one connected client opens them all."},
		{CacheNearLimit, "nothing is evicted, and the running clients need nearly all slots."},
	},
	FollowerChurn: {
		{CacheThrash, "the evictions come in waves 120 s apart, and consumers alone can account for them."},
		{RestartBurst, "the errors are on the broker that was restarted, and nothing was evicted."},
	},
	LeakingClient: {
		{DeadSessionTurnover, "each new session comes with a new connection, because clients come and go."},
		{MisroutedSessions, "FETCH_SESSION_ID_NOT_FOUND errors rise along with the number of sessions, on several brokers."},
		{CacheSaturated, "there really are more clients than slots."},
	},
	EpochMismatch: {
		{CacheThrash, "the error is FETCH_SESSION_ID_NOT_FOUND, and sessions are evicted."},
		{MisroutedSessions, "brokers return REBOOTSTRAP_REQUIRED or NOT_LEADER errors, or topic id errors (code 106) that no upgrade explains."},
	},
	MisroutedSessions: {
		{CacheThrash, "the clients need more than 85 % of the slots. A routing fault fills the cache with far fewer clients."},
		{LeakingClient, "the number of sessions rises, but there are hardly any FETCH_SESSION_ID_NOT_FOUND errors."},
		{RestartBurst, "each client gets one error from one broker, just as that broker becomes a leader again."},
	},
	SessionsDisabled: {
		{CacheSaturated, "the cache holds sessions, and only the clients that don't fit go without one."},
		{Quiet, "the cache is empty only because no consumer reads from this broker."},
	},
	SessionTimeout: {
		{ClientUnreachable, "the consumer kept polling while its heartbeats got lost. Only the consumer's time-between-poll-max metric shows that, because the broker sees no difference."},
		{ProcessGone, "nobody sent a request with the old member id afterwards, and the member stayed away."},
		{PollInterval, "the member left by itself, with a LeaveGroup request."},
		{PollIntervalStatic, "the member has a group.instance.id, and committed nothing for max.poll.interval.ms plus the session timeout."},
	},
	ProcessGone: {
		{SessionTimeout, "the consumer came back with its old member id, and got UNKNOWN_MEMBER_ID on a Heartbeat or OffsetCommit."},
		{ProcessReplaced, "a new process with the same client id joined before the dead member was evicted."},
		{PollInterval, "the member left by itself, with a LeaveGroup request."},
	},
	PollInterval: {
		{SessionTimeout, "the member sent no LeaveGroup, and was silent only for its session timeout. A static member sends no LeaveGroup after a poll timeout either: see poll-interval-static."},
		{RollingDeploy, "the members left soon after their last commit, and came back one after another."},
		{RemovedByAdmin, "the consumer still used its old member id after the LeaveGroup, so it hadn't sent that request itself."},
	},
	JoinSyncRace: {
		{SessionTimeout, "the member had finished joining and had committed offsets before it was evicted."},
		{SickLeader, "the missing SyncGroup was the leader's, so the whole group waited in CompletingRebalance."},
		{RebalanceTimeout, "the member was in the group before and did not rejoin in time."},
	},
	RollingDeploy: {
		{PollInterval, "the member had been silent for max.poll.interval.ms before it left."},
		{ProcessGone, "the member sent no LeaveGroup, because its process was killed before it could close."},
		{ProcessReplaced, "the new process joined while the old member was still listed."},
	},
	ClientUnreachable: {
		{SessionTimeout, "the process paused, so its time-between-poll-max metric shows a gap as long as the missing heartbeats. Only then does GC tuning help."},
		{CoordinatorTrouble, "other groups of the same coordinator lost members in the same second."},
	},
	ProcessReplaced: {
		{ProcessGone, "no new process joined before the dead member was evicted."},
		{RollingDeploy, "the old member left by itself, with a LeaveGroup request."},
		{SessionTimeout, "the old process was still alive, and sent a request with its old member id afterwards."},
	},
	PollIntervalStatic: {
		{SessionTimeout, "the member was silent only for its session timeout, or it sent a request with its old member id afterwards."},
		{PollInterval, "the member has no group.instance.id, so it sends LeaveGroup as soon as max.poll.interval.ms runs out."},
	},
	SickLeader: {
		{RebalanceTimeout, "the evicted member wasn't the leader, or the group hadn't been waiting in CompletingRebalance."},
		{JoinSyncRace, "the member that sent no SyncGroup wasn't the leader, so the group was Stable all the time."},
		{ProcessGone, "the leader sent no heartbeats either, and was evicted when its session ran out."},
	},
	RebalanceTimeout: {
		{SessionTimeout, "the member had already been evicted when the rebalance began."},
		{PollInterval, "the member left by itself, with a LeaveGroup request."},
		{SickLeader, "the member was the group leader, and the group had waited for it in CompletingRebalance."},
	},
	CoordinatorTrouble: {
		{SessionTimeout, "the coordinator accepted other members' commits meanwhile, or its other groups kept their members."},
		{GroupMetadataLost, "the group's generation, which counts its rebalances, began again at 1."},
		{RestartBurst, "nobody is evicted, because a restarted coordinator gives every member a fresh session timeout."},
	},
	GroupMetadataLost: {
		{CoordinatorTrouble, "the group's generation, which counts its rebalances, keeps rising instead of starting over."},
		{RemovedByAdmin, "somebody emptied and deleted the group before it started over."},
	},
	RemovedByAdmin: {
		{RollingDeploy, "the consumers closed by themselves, so none of them used its old member id afterwards."},
		{SessionTimeout, "there was no LeaveGroup request, and the member had been silent for its session timeout."},
	},
	StrayCommits: {
		{SessionTimeout, "a member was evicted. Its requests get the same error, but in one burst, and its heartbeats are rejected too."},
		{PollInterval, "only one commit is rejected, that of a Java consumer in a KIP-848 group after its slow batch."},
	},
	DuplicateStaticID: {
		{RollingDeploy, "a consumer restarted within its session timeout and took its id back, so nobody was fenced."},
		{StrayCommits, "the requests are rejected with UNKNOWN_MEMBER_ID, not FENCED_INSTANCE_ID."},
	},
	RebalanceStorm: {
		{SessionTimeout, "a member is evicted again and again, and that causes the rebalances."},
		{RollingDeploy, "each member leaves and comes back once, and then the rebalances end."},
		{RestartBurst, "the rebalances come right after the group's coordinator has restarted."},
	},
	CrashLoop: {
		{StuckPartition, "the consumer keeps running and retries the record, so the group loses no member."},
		{ProcessGone, "a consumer died once, and other consumers read on in its partitions."},
	},
	OffsetOutOfRange: {
		{RecordsExpiring, "the group keeps reading, or has had no consumer since the records were deleted."},
		{GroupMetadataLost, "the group's offsets are gone, not the topic's records."},
	},
	OffsetRewound: {
		{LagStableGroup, "the lag grew little by little, and no commit went back."},
		{GroupMetadataLost, "the coordinator forgot the group, which started over at its first generation."},
	},
	StuckPartition: {
		{CrashLoop, "the consumer crashes each time, and another one takes the partition."},
		{SlowBatch, "none of the consumer's partitions moves, and nothing shows that it polls."},
		{OpenTransaction, "the group has stopped exactly where an unfinished transaction begins."},
		{UnownedPartition, "no consumer has the partition."},
	},
	SlowBatch: {
		{StuckPartition, "the consumer's other partitions move, or it is still in the group after max.poll.interval.ms."},
		{PollInterval, "the batch took too long, and the consumer has left the group."},
	},
	NearEviction: {
		{SlowBatch, "the poll still runs, and records wait on all of the consumer's partitions."},
		{PollInterval, "the poll took the whole limit, and the consumer has left the group."},
		{SessionTimeout, "the pause outlasted the session, and the consumer was evicted."},
	},
	UnownedPartition: {
		{GroupWithoutMembers, "the group has no consumer at all."},
		{StuckPartition, "a consumer has the partition, but its committed offset doesn't move."},
	},
	OpenTransaction: {
		{StuckPartition, "the group has stopped before the last stable offset, so no transaction holds it back."},
	},
	HotPartition: {
		{LagStableGroup, "most partitions fall behind, not one alone."},
		{StuckPartition, "the committed offset doesn't move at all."},
	},
	ThrottledClient: {
		{LagStableGroup, "no quota applies, or the consumers read far less than their quota allows."},
	},
	RecordsExpiring: {
		{LagStableGroup, "the group lags, but the topic keeps its records for long enough."},
	},
	ShareLockShort: {
		{LagStableGroup, "the consumers finish each batch in time, but there are too few of them."},
	},
	StreamsNotReady: {
		{GroupWithoutMembers, "no instance of the application runs."},
	},
	LagStableGroup: {
		{HotPartition, "one partition alone falls behind, as it gets most records."},
		{PollInterval, "a member recently left the group, and the lag follows from that."},
		{CacheSaturated, "the broker has no fetch session left for the consumers, so they send full fetches. Check the broker as well."},
	},
	Quiet: {
		{Undecided, "some evidence couldn't be read. Missing evidence never counts as healthy."},
		{CacheSaturated, "there are no errors either, but more clients need a fetch session than the cache has slots."},
		{GroupMetadataLost, "the group's history in `__consumer_offsets` begins only in the period that was checked. That counts as lost state, unless the group was watched before or its first commits are at offset 0."},
	},
	UnexplainedAlert: {
		{Quiet, "no alert is involved, or the alert has ended."},
		{Undecided, "something odd was seen, and more than one cause fits it."},
	},
	Undecided: {
		{Quiet, "all the evidence could be read, and it looks normal."},
	},
}
