package diagnose

import (
	"maps"
	"slices"
	"strings"
)

// Signal names a metric independently of the exporter that serves it. The
// collector derives each exporter's series names from its [MBean].
type Signal string

// Broker signals. Counters unless said otherwise; each has a row in brokerMBeans.
const (
	// SignalProcessStart is the broker's start, unix seconds, gauge.
	SignalProcessStart Signal = "process_start"
	// SignalLeaders is the number of partitions led, gauge.
	SignalLeaders Signal = "leaders"
	// SignalUnderReplicated is a gauge.
	SignalUnderReplicated Signal = "under_replicated"
	// SignalBrokerState is a gauge, 3 = running.
	SignalBrokerState Signal = "broker_state"
	// SignalSessions is the number of cached sessions, gauge: a high-water mark
	// that never exceeds the capacity.
	SignalSessions Signal = "sessions"
	// SignalCachedPartitions is a gauge.
	SignalCachedPartitions Signal = "cached_partitions"
	// SignalEvictions counts evicted sessions.
	SignalEvictions Signal = "evictions"
	// SignalFetchRequests counts consumer fetches, one series a version.
	SignalFetchRequests Signal = "requests.fetch_consumer"
	// SignalLeaveRequests counts leaves; its version label tells the client family.
	SignalLeaveRequests Signal = "requests.leave_group"
	// SignalJoinRequests counts joins.
	SignalJoinRequests Signal = "requests.join_group"
	// SignalConnectionsMade counts opened client connections, one series a listener and network thread.
	SignalConnectionsMade Signal = "connections_made"
	// SignalFetchBytesMean, P50 and P99 are gauges in bytes.
	SignalFetchBytesMean Signal = "fetch_bytes.mean"
	SignalFetchBytesP50  Signal = "fetch_bytes.p50"
	SignalFetchBytesP99  Signal = "fetch_bytes.p99"
	// SignalHeartbeatP99 is a gauge in ms.
	SignalHeartbeatP99 Signal = "heartbeat_ms.p99"

	// SignalISRShrinks and SignalISRExpands are counted by a partition's leader.
	SignalISRShrinks Signal = "isr_shrinks"
	SignalISRExpands Signal = "isr_expands"
	// SignalHandlerIdle counts the nanoseconds that the average request handler was idle.
	SignalHandlerIdle Signal = "handler_idle_ns"
	// SignalBrokerGC counts seconds of garbage collection, one series a collector (label gc).
	SignalBrokerGC Signal = "gc_seconds"
	// SignalProduceRequests counts Produce requests, one series a version.
	SignalProduceRequests Signal = "requests.produce"
	// Gauges in ms of where Produce requests wait: for a handler, for the log, for followers, for
	// a network thread. They keep their value while no request comes.
	SignalProduceQueueP50    Signal = "produce_queue_ms.p50"
	SignalProduceQueueP99    Signal = "produce_queue_ms.p99"
	SignalProduceLocalP50    Signal = "produce_local_ms.p50"
	SignalProduceLocalP99    Signal = "produce_local_ms.p99"
	SignalProduceRemoteP50   Signal = "produce_remote_ms.p50"
	SignalProduceRemoteP99   Signal = "produce_remote_ms.p99"
	SignalProduceResponseP50 Signal = "produce_response_ms.p50"
	SignalProduceResponseP99 Signal = "produce_response_ms.p99"

	// SignalErrorsAny is any error counter of the broker, the proof that
	// error counting is visible: a lazily born series that is absent beside it
	// means zero so far.
	SignalErrorsAny Signal = "errors.any"
	// SignalErrors70 and 71 are Fetch errors, one per failed request.
	SignalErrors70  Signal = "errors.fetch_session_id_not_found"
	SignalErrors71  Signal = "errors.invalid_fetch_session_epoch"
	SignalErrors106 Signal = "errors.fetch_session_topic_id_error"
	// SignalNotLeaderFetch and SignalNotLeaderList point to a routing fault.
	SignalNotLeaderFetch Signal = "errors.fetch_not_leader"
	SignalNotLeaderList  Signal = "errors.list_offsets_not_leader"
	SignalRebootstrap    Signal = "errors.rebootstrap_required"
	// SignalWritesRefused counts records that a broker refused for good, one series an
	// error: too large, not authorised, against a policy. After an election producers ask
	// the new leader, so that is none of them.
	SignalWritesRefused Signal = "errors.produce_refused"
	// SignalRequestErrors counts every error, one series for each pair of the labels
	// request and error.
	SignalRequestErrors Signal = "errors.by_request"
	// SignalFailedLogins counts failed SASL logins and TLS handshakes, one series a listener and network thread.
	SignalFailedLogins Signal = "failed_logins"
	// Group errors with code 25 (UNKNOWN_MEMBER_ID), by request. OffsetCommit
	// counts one per partition.
	SignalHeartbeat25    Signal = "errors.heartbeat_unknown_member"
	SignalOffsetCommit25 Signal = "errors.offset_commit_unknown_member"
	SignalGroupBeat25    Signal = "errors.consumer_group_heartbeat_unknown_member"
	SignalStreamsBeat25  Signal = "errors.streams_group_heartbeat_unknown_member"
	SignalSyncGroup25    Signal = "errors.sync_group_unknown_member"
	SignalJoinGroup25    Signal = "errors.join_group_unknown_member"
	// SignalCommit22 and SignalCommit69 count commits that a coordinator refused
	// because it no longer knows the group's state: ILLEGAL_GENERATION up to 3.9,
	// GROUP_ID_NOT_FOUND from 4.0 on, one per partition. SignalGroupBeat69 is the
	// same on KIP-848 heartbeats.
	SignalCommit22    Signal = "errors.offset_commit_illegal_generation"
	SignalCommit69    Signal = "errors.offset_commit_group_not_found"
	SignalGroupBeat69 Signal = "errors.consumer_group_heartbeat_group_not_found"
	// SignalHeartbeat27 counts REBALANCE_IN_PROGRESS on heartbeats.
	SignalHeartbeat27 Signal = "errors.heartbeat_rebalance_in_progress"
	// SignalBeatFenced and SignalCommitFenced count FENCED_INSTANCE_ID (82) on
	// heartbeats and commits: which of the two the old holder of an instance id gets
	// is a race.
	SignalBeatFenced   Signal = "errors.heartbeat_fenced_instance"
	SignalCommitFenced Signal = "errors.offset_commit_fenced_instance"
	// SignalUnreleased counts UNRELEASED_INSTANCE_ID (111).
	SignalUnreleased Signal = "errors.consumer_group_heartbeat_unreleased_instance"
)

// Client signals, gauges unless said otherwise.
const (
	// SignalPollMax is time-between-poll-max in ms: recorded when the next poll
	// starts, and alive for at most 60 s.
	SignalPollMax Signal = "client.time_between_poll_max_ms"
	// SignalLastPoll is last-poll-seconds-ago; -1 means never polled.
	SignalLastPoll Signal = "client.last_poll_seconds_ago"
	// SignalLastHeartbeat is last-heartbeat-seconds-ago.
	SignalLastHeartbeat Signal = "client.last_heartbeat_seconds_ago"
	// SignalRebalances is a counter, rebalance-total.
	SignalRebalances Signal = "client.rebalance_total"
	// SignalGC counts seconds spent in garbage collection by the client's JVM, one
	// series a collector (label gc). Concurrent collectors are among them.
	SignalGC Signal = "client.gc_seconds"
	// SignalClientStart is the start of the client's process, unix seconds, gauge.
	SignalClientStart Signal = "client.process_start"
)

// MBean is the JMX attribute that a broker signal comes from.
type MBean struct {
	// Domain, Type and Name are the parts of the object name; Name is empty where it has none.
	Domain, Type, Name string
	Attribute          string
	// Request and Error are the keys of RequestMetrics: a name, or a regular expression in
	// parentheses. Empty matches all.
	Request, Error string
}

// Lazy reports whether Kafka creates the MBean at its first event, so that its absence beside
// others of its name means zero.
func (b MBean) Lazy() bool { return b.Request != "" && b.Attribute == "Count" }

// brokerMBeans has a row for each broker signal. Nothing else is needed to collect one.
var brokerMBeans = map[Signal]MBean{
	SignalProcessStart:     {Domain: "java.lang", Type: "Runtime", Attribute: "StartTime"},
	SignalLeaders:          serverBean("ReplicaManager", "LeaderCount", "Value"),
	SignalUnderReplicated:  serverBean("ReplicaManager", "UnderReplicatedPartitions", "Value"),
	SignalBrokerState:      serverBean("KafkaServer", "BrokerState", "Value"),
	SignalSessions:         serverBean("FetchSessionCache", "NumIncrementalFetchSessions", "Value"),
	SignalCachedPartitions: serverBean("FetchSessionCache", "NumIncrementalFetchPartitionsCached", "Value"),
	SignalEvictions:        serverBean("FetchSessionCache", "IncrementalFetchSessionEvictionsPerSec", "Count"),
	SignalConnectionsMade:  serverBean("socket-server-metrics", "", "connection-creation-total"),
	SignalFailedLogins:     serverBean("socket-server-metrics", "", "failed-authentication-total"),

	SignalFetchRequests:  requestBean("RequestsPerSec", "FetchConsumer", "Count"),
	SignalJoinRequests:   requestBean("RequestsPerSec", "JoinGroup", "Count"),
	SignalLeaveRequests:  requestBean("RequestsPerSec", "LeaveGroup", "Count"),
	SignalFetchBytesMean: requestBean("RequestBytes", "FetchConsumer", "Mean"),
	SignalFetchBytesP50:  requestBean("RequestBytes", "FetchConsumer", "50thPercentile"),
	SignalFetchBytesP99:  requestBean("RequestBytes", "FetchConsumer", "99thPercentile"),
	SignalHeartbeatP99:   requestBean("TotalTimeMs", "Heartbeat", "99thPercentile"),

	SignalISRShrinks:         serverBean("ReplicaManager", "IsrShrinksPerSec", "Count"),
	SignalISRExpands:         serverBean("ReplicaManager", "IsrExpandsPerSec", "Count"),
	SignalHandlerIdle:        serverBean("KafkaRequestHandlerPool", "RequestHandlerAvgIdlePercent", "Count"),
	SignalBrokerGC:           {Domain: "java.lang", Type: "GarbageCollector", Attribute: "CollectionTime"},
	SignalProduceRequests:    requestBean("RequestsPerSec", "Produce", "Count"),
	SignalProduceQueueP50:    requestBean("RequestQueueTimeMs", "Produce", "50thPercentile"),
	SignalProduceQueueP99:    requestBean("RequestQueueTimeMs", "Produce", "99thPercentile"),
	SignalProduceLocalP50:    requestBean("LocalTimeMs", "Produce", "50thPercentile"),
	SignalProduceLocalP99:    requestBean("LocalTimeMs", "Produce", "99thPercentile"),
	SignalProduceRemoteP50:   requestBean("RemoteTimeMs", "Produce", "50thPercentile"),
	SignalProduceRemoteP99:   requestBean("RemoteTimeMs", "Produce", "99thPercentile"),
	SignalProduceResponseP50: requestBean("ResponseQueueTimeMs", "Produce", "50thPercentile"),
	SignalProduceResponseP99: requestBean("ResponseQueueTimeMs", "Produce", "99thPercentile"),

	SignalErrorsAny:      errorMeter("", ""),
	SignalErrors70:       errorMeter("Fetch", "FETCH_SESSION_ID_NOT_FOUND"),
	SignalErrors71:       errorMeter("Fetch", "INVALID_FETCH_SESSION_EPOCH"),
	SignalErrors106:      errorMeter("Fetch", "FETCH_SESSION_TOPIC_ID_ERROR"),
	SignalNotLeaderFetch: errorMeter("Fetch", "NOT_LEADER_OR_FOLLOWER"),
	SignalNotLeaderList:  errorMeter("ListOffsets", "NOT_LEADER_OR_FOLLOWER"),
	SignalRebootstrap:    errorMeter("ApiVersions", "REBOOTSTRAP_REQUIRED"),
	SignalHeartbeat25:    errorMeter("Heartbeat", "UNKNOWN_MEMBER_ID"),
	SignalOffsetCommit25: errorMeter("OffsetCommit", "UNKNOWN_MEMBER_ID"),
	SignalGroupBeat25:    errorMeter("ConsumerGroupHeartbeat", "UNKNOWN_MEMBER_ID"),
	SignalStreamsBeat25:  errorMeter("StreamsGroupHeartbeat", "UNKNOWN_MEMBER_ID"),
	SignalSyncGroup25:    errorMeter("SyncGroup", "UNKNOWN_MEMBER_ID"),
	SignalJoinGroup25:    errorMeter("JoinGroup", "UNKNOWN_MEMBER_ID"),
	SignalCommit22:       errorMeter("OffsetCommit", "ILLEGAL_GENERATION"),
	SignalCommit69:       errorMeter("OffsetCommit", "GROUP_ID_NOT_FOUND"),
	SignalGroupBeat69:    errorMeter("ConsumerGroupHeartbeat", "GROUP_ID_NOT_FOUND"),
	SignalHeartbeat27:    errorMeter("Heartbeat", "REBALANCE_IN_PROGRESS"),
	SignalBeatFenced:     errorMeter("Heartbeat", "FENCED_INSTANCE_ID"),
	SignalCommitFenced:   errorMeter("OffsetCommit", "FENCED_INSTANCE_ID"),
	SignalUnreleased:     errorMeter("ConsumerGroupHeartbeat", "UNRELEASED_INSTANCE_ID"),
	// Every name but NONE, which is the shortest: selectors with != can't be merged.
	SignalRequestErrors: errorMeter("(.+)", "(.{5,})"),
	SignalWritesRefused: errorMeter("Produce", "("+strings.Join([]string{
		"MESSAGE_TOO_LARGE", "RECORD_LIST_TOO_LARGE", "INVALID_RECORD", "CORRUPT_MESSAGE", "INVALID_TIMESTAMP", "POLICY_VIOLATION",
		"TOPIC_AUTHORIZATION_FAILED", "CLUSTER_AUTHORIZATION_FAILED", "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
		"NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS_AFTER_APPEND", "KAFKA_STORAGE_ERROR", "UNSUPPORTED_FOR_MESSAGE_FORMAT",
	}, "|")+")"),
}

func serverBean(kind, name, attribute string) MBean {
	return MBean{Domain: "kafka.server", Type: kind, Name: name, Attribute: attribute}
}

func requestBean(name, request, attribute string) MBean {
	return MBean{Domain: "kafka.network", Type: "RequestMetrics", Name: name, Attribute: attribute, Request: request}
}

func errorMeter(request, code string) MBean {
	b := requestBean("ErrorsPerSec", request, "Count")
	b.Error = code
	return b
}

// MBean is where a broker signal comes from; zero for any other signal.
func (s Signal) MBean() MBean { return brokerMBeans[s] }

// BrokerSignals lists every broker signal in the order of their names.
func BrokerSignals() []Signal { return slices.Clone(brokerSignals) }

var brokerSignals = slices.Sorted(maps.Keys(brokerMBeans))

// ClientSignals lists every client signal in the order of their names.
func ClientSignals() []Signal {
	return slices.Sorted(slices.Values([]Signal{SignalPollMax, SignalLastPoll, SignalLastHeartbeat, SignalRebalances, SignalGC, SignalClientStart}))
}
