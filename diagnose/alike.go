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
		{BrokerDown, "another broker answers."},
	},
	BrokerDown: {
		{UnderReplicated, "every broker is listed; a replica only lags."},
		{RestartBurst, "the broker is back, and its clients reconnect."},
	},
	AdvertisedAddress: {
		{KafkaUnreachable, "no bootstrap server answers either."},
		{BrokerDown, "the cluster no longer lists the broker."},
	},
	BrokerUnresponsive: {
		{BrokerOverloaded, "it still completes Produce requests, slowly."},
		{BrokerDown, "the controller has fenced it, and other brokers take over."},
		{AdvertisedAddress, "no connection comes about."},
	},
	NoCoordinator: {
		{GroupMetadataLost, "the coordinator answers, and no longer knows the group."},
	},
	AccessDenied: {
		{LoginFailed, "the client is turned away before its first request."},
		{GroupWithoutMembers, "no broker began to deny requests as the group stopped."},
	},
	LoginFailed: {
		{AccessDenied, "the login works, and single requests are denied."},
	},
	WritesRejected: {
		{UnderReplicated, "the ISR is below min.insync.replicas now."},
		{AccessDenied, "the error is about authorization."},
	},
	TopicMissing: {
		{UnownedPartition, "the members have partitions, but not all."},
	},
	LimitReached: {
		{ThrottledClient, "a quota slows the client down, and nothing fails."},
	},
	ClientMisconfigured: {
		{DuplicateStaticID, "what two processes share is group.instance.id."},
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
		{BrokerDown, "the broker with the replicas is offline."},
	},
	UnderReplicated: {
		{BrokerDown, "the broker with the replicas is offline."},
		{PartitionsOffline, "there is no leader at all, so reading stops too."},
	},
	GroupWithoutMembers: {
		{RollingDeploy, "consumers are back within two minutes."},
		{LagStableGroup, "the group has consumers; they are too slow."},
	},
	RestartBurst: {
		{CacheThrash, "evictions rise with the errors, in waves of 120 s, and no restart precedes them. A restart alone evicts nothing."},
		{CacheNearLimit, "sessions stay close to the slots after the errors have ended."},
	},
	CacheThrash: {
		{RestartBurst, "the errors came with the return of leadership, one per client, and no session was evicted."},
		{DeadSessionTurnover, "evictions with few or no errors: what is evicted is no longer in use."},
		{MisroutedSessions, "demand is below the capacity, or one address answers for several brokers."},
	},
	CacheSaturated: {
		{CacheThrash, "there are evictions and errors."},
		{CacheNearLimit, "the cache is at its capacity, and whether anybody is refused cannot be seen."},
		{Quiet, "no error is no proof: a client that is refused a session gets none."},
	},
	CacheNearLimit: {
		{CacheSaturated, "demand is above the capacity, or at least 10 % of the fetches are full."},
		{RestartBurst, "a restart explains errors; the number of sessions after it says whether the cache is small."},
	},
	DeadSessionTurnover: {
		{CacheThrash, "about one FETCH_SESSION_ID_NOT_FOUND for each eviction: the sessions were in use."},
		{LeakingClient, "the sessions came without new connections: one client that stays connected opens them."},
		{CacheNearLimit, "no evictions, and the number of clients that need a session is close to the slots."},
	},
	FollowerChurn: {
		{CacheThrash, "not more evictions than consumers can cause, in waves of 120 s."},
		{RestartBurst, "the errors are on the broker that was restarted, and nothing was evicted."},
	},
	LeakingClient: {
		{DeadSessionTurnover, "each session came with a new connection: clients come and go."},
		{MisroutedSessions, "FETCH_SESSION_ID_NOT_FOUND rises with the sessions, on several brokers."},
		{CacheSaturated, "demand itself is above the capacity."},
	},
	EpochMismatch: {
		{CacheThrash, "the error is FETCH_SESSION_ID_NOT_FOUND, and sessions are evicted."},
		{MisroutedSessions, "topic id errors (106) without an upgrade, REBOOTSTRAP_REQUIRED or NOT_LEADER errors."},
	},
	MisroutedSessions: {
		{CacheThrash, "demand is above 85 % of the capacity; a routing fault fills the cache with far fewer clients."},
		{LeakingClient, "hardly a FETCH_SESSION_ID_NOT_FOUND while the sessions rise."},
		{RestartBurst, "one error per client on one broker, timed by the return of leadership."},
	},
	SessionsDisabled: {
		{CacheSaturated, "the cache holds sessions, and only those beyond its capacity get none."},
		{Quiet, "an empty cache on a broker without consumers is normal."},
	},
	SessionTimeout: {
		{ClientUnreachable, "the consumer kept polling while its heartbeats got lost. Only its own time-between-poll-max shows that, as the broker sees no difference."},
		{ProcessGone, "nobody sent a request with the old member id afterwards, and the member stayed away."},
		{PollInterval, "the member left by itself, with a LeaveGroup request."},
		{PollIntervalStatic, "the member has a group.instance.id, and committed nothing for max.poll.interval.ms plus the session timeout."},
	},
	ProcessGone: {
		{SessionTimeout, "it came back with its old id: UNKNOWN_MEMBER_ID on Heartbeat or OffsetCommit."},
		{ProcessReplaced, "a successor of the same client id was listed before the dead member was evicted."},
		{PollInterval, "the member left by itself, with a LeaveGroup request."},
	},
	PollInterval: {
		{SessionTimeout, "no LeaveGroup, and the silence is the session timeout. A static member is the exception: see poll-interval-static."},
		{RollingDeploy, "the eviction came soon after the last commit, and the members came back one after another."},
		{RemovedByAdmin, "somebody sent a request with the old member id after the LeaveGroup."},
	},
	JoinSyncRace: {
		{SessionTimeout, "the member had committed before it was evicted."},
		{SickLeader, "the whole group waited in CompletingRebalance."},
		{RebalanceTimeout, "the member was in the group before and did not rejoin in time."},
	},
	RollingDeploy: {
		{PollInterval, "the member had been silent for max.poll.interval.ms before it left."},
		{ProcessGone, "no LeaveGroup: the process was killed before it could close."},
		{ProcessReplaced, "the new process is there before the old one has left."},
	},
	ClientUnreachable: {
		{SessionTimeout, "the client's time-between-poll-max has a gap as long as the silence: the process paused. GC advice fits only there."},
		{CoordinatorTrouble, "other groups of the same coordinator lost members in the same second."},
	},
	ProcessReplaced: {
		{ProcessGone, "no successor was listed before the dead member was evicted."},
		{RollingDeploy, "the old member left by itself: a LeaveGroup request."},
		{SessionTimeout, "somebody sent a request with the old member id afterwards."},
	},
	PollIntervalStatic: {
		{SessionTimeout, "the silence is the session timeout alone, or somebody sent a request with the old member id afterwards."},
		{PollInterval, "a dynamic member: it leaves at max.poll.interval.ms, with a LeaveGroup request."},
	},
	SickLeader: {
		{RebalanceTimeout, "the group did not wait in CompletingRebalance before, or the member was not its leader."},
		{JoinSyncRace, "a follower that never synced: the group reads Stable all the time."},
		{ProcessGone, "the leader was evicted when its session ran out: it was silent as a whole."},
	},
	RebalanceTimeout: {
		{SessionTimeout, "the member was listed no longer when the rebalance began."},
		{PollInterval, "it left by itself: a LeaveGroup request."},
		{SickLeader, "the group had waited in CompletingRebalance for this member as its leader."},
	},
	CoordinatorTrouble: {
		{SessionTimeout, "commits of other members were accepted meanwhile, or the coordinator's other groups kept their members."},
		{GroupMetadataLost, "the generation began again at 1."},
		{RestartBurst, "a broker restart alone re-arms every session and evicts nobody."},
	},
	GroupMetadataLost: {
		{CoordinatorTrouble, "the generation goes on rising."},
		{RemovedByAdmin, "the group was empty and deleted before it began anew."},
	},
	RemovedByAdmin: {
		{RollingDeploy, "nobody sent a request with an old member id afterwards: a client that closes drops it first."},
		{SessionTimeout, "no LeaveGroup request, and a silence of the session timeout."},
	},
	StrayCommits: {
		{SessionTimeout, "a member was lost: its own requests are rejected so, in one burst, heartbeats among them."},
		{PollInterval, "a KIP-848 Java client that commits after its slow batch is refused once."},
	},
	DuplicateStaticID: {
		{RollingDeploy, "the id changed hands and nobody was fenced: a restart within the session timeout."},
		{StrayCommits, "rejected with UNKNOWN_MEMBER_ID, not FENCED_INSTANCE_ID."},
	},
	RebalanceStorm: {
		{SessionTimeout, "a member is evicted again and again; the rebalances follow from that."},
		{RollingDeploy, "members leave and come back, one rebalance each, and then it is over."},
		{RestartBurst, "the rebalances come right after the coordinator's start."},
	},
	CrashLoop: {
		{StuckPartition, "the consumer lives on and tries again, so nobody is lost."},
		{ProcessGone, "a consumer died once, and its partitions moved on."},
	},
	OffsetOutOfRange: {
		{RecordsExpiring, "the group reads on, or had no consumer since the records were deleted."},
		{GroupMetadataLost, "the group's offsets are gone, not the topic's records."},
	},
	OffsetRewound: {
		{LagStableGroup, "the lag grew little by little, and no commit went back."},
		{GroupMetadataLost, "the group began anew, at its first generation."},
	},
	StuckPartition: {
		{CrashLoop, "the consumer is lost each time, and another one takes the partition."},
		{SlowBatch, "none of the consumer's partitions moves, and nothing shows that it polls."},
		{OpenTransaction, "the offset is where a transaction begins that is still open."},
		{UnownedPartition, "no consumer has the partition."},
	},
	SlowBatch: {
		{StuckPartition, "its other partitions move, or it is still there after max.poll.interval.ms."},
		{PollInterval, "the batch took too long, and the consumer has left the group."},
	},
	UnownedPartition: {
		{GroupWithoutMembers, "the group has no consumer at all."},
		{StuckPartition, "a consumer has the partition and doesn't move."},
	},
	OpenTransaction: {
		{StuckPartition, "the lag is below the last stable offset, and the consumer doesn't read on."},
	},
	HotPartition: {
		{LagStableGroup, "most partitions fall behind, not one alone."},
		{StuckPartition, "the offset doesn't move at all."},
	},
	ThrottledClient: {
		{LagStableGroup, "no quota holds, or the consumers read far less than it allows."},
	},
	RecordsExpiring: {
		{LagStableGroup, "the group is late, but its records are kept for long enough."},
	},
	ShareLockShort: {
		{LagStableGroup, "its consumers finish in time, and there are too few of them."},
	},
	StreamsNotReady: {
		{GroupWithoutMembers, "no instance of the application runs."},
	},
	LagStableGroup: {
		{HotPartition, "one partition alone falls behind, as it gets most records."},
		{PollInterval, "a member left in the window; lag is then the consequence."},
		{CacheSaturated, "the broker answers full fetches; look at the broker as well."},
	},
	Quiet: {
		{Undecided, "something that was needed could not be read. A gap is never taken for health."},
		{CacheSaturated, "silent as well: it is told by demand, not by errors."},
		{GroupMetadataLost, "a group whose first record is in the window may have lost its state. It is named unless the group was watched before, or its first commits are at offset 0."},
	},
	UnexplainedAlert: {
		{Quiet, "nobody asks because of an alert, or the alert has ended."},
		{Undecided, "something odd was seen, and more than one cause fits it."},
	},
	Undecided: {
		{Quiet, "everything needed was read and is normal."},
	},
}
