package logs

import (
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// pattern is one line that a program writes. Word is the fixed text by which it
// is found, in lower case; re, where there is one, must match too and names the
// fields: group, member, instance, client, node, detail, owner, and n for the number.
// A detail is never kept: [setReason] says what it means.
type pattern struct {
	// Not being comparable spares the binary a comparison function for each table.
	_    [0]func()
	kind diagnose.LogKind
	by   string
	word string
	re   *regexp.Regexp
	// negated says that re must not match.
	negated bool
	// token is a name that must stand alone, common a word that other libraries use too.
	token  string
	common bool
	// id and cause are its row in the table of causes, index its place among the patterns.
	id    string
	cause *Cause
	index int
}

// The programs.
const (
	broker  = "broker"
	java    = "java"
	rdkafka = "librdkafka"
	franz   = "franz-go"
	sarama  = "sarama"
	kafkago = "kafka-go"
	python  = "kafka-python"
	kafkajs = "kafkajs"
	brod    = "brod"
	app     = "app"
)

// p makes a pattern.
func p(kind diagnose.LogKind, by, word, re string) pattern {
	x := pattern{kind: kind, by: by, word: word}
	if re != "" {
		x.re = regexp.MustCompile(re)
	}
	return x
}

// fits says that a line has the pattern's form. A member that owns something has to be
// the member that the line is about.
func (p *pattern) fits(text string, end int) bool {
	if (p.token != "" && !hasToken(text, p.token, end)) || (p.common && !aboutKafka.MatchString(text)) {
		return false
	}
	if p.re == nil {
		return true
	}
	if p.re.SubexpIndex("limit") >= 0 {
		return reachesLimit(p.re, text)
	}

	owner := p.re.SubexpIndex("owner")
	if owner < 0 {
		return p.re.MatchString(text) != p.negated
	}

	m := p.re.FindStringSubmatch(text)
	return m != nil && m[owner] == m[p.re.SubexpIndex("member")]
}

// table holds the patterns that name their program or fields; of several events the first that fits counts, of several
// errors the first in the table of causes.
// Texts are those of Kafka's Scala and Java coordinators and clients up to 4.4,
// librdkafka, franz-go, Sarama, kafka-go, kafka-python, aiokafka, kafkajs and
// brod; Kafka's were checked against recorded runs.
func table() []pattern {
	var out []pattern
	for _, part := range [][]pattern{fetchPatterns(), brokerPatterns(), frameworkPatterns(), rejectionPatterns(), javaPatterns(), javaRoutinePatterns(), clientPatterns(), rejoinPatterns(), readyPatterns(), errorPatterns(), troublePatterns(), timeoutPatterns(), connectionPatterns(), appPatterns()} {
		out = append(out, part...)
	}
	return out
}

func fetchPatterns() []pattern {
	const request = `(?:\(sessionId=\S+, epoch=(?P<n>\d+)\))?`
	return []pattern{
		// Clients' errors.
		p(diagnose.LogFetchUnknown, java, "fetch_session_id_not_found", `(?:Node (?P<node>\d+).*?`+request+`: |returned a )FETCH_SESSION_ID_NOT_FOUND`),
		p(diagnose.LogFetchEpoch, java, "invalid_fetch_session_epoch", `Node (?P<node>\d+).*?`+request+`: INVALID_FETCH_SESSION_EPOCH`),
		p(diagnose.LogFetchTopicID, java, "fetch_session_topic_id_error", ""),
		p(diagnose.LogFetchTransport, java, "error sending fetch request", `sessionId=(?P<member>\w+), epoch=(?P<detail>\w+)\) to node (?P<node>\d+)`),
		p(diagnose.LogFetchNoHandler, java, "unable to find fetchsessionhandler for node", ""),
		p(diagnose.LogRebootstrap, java, "rebootstrap requested by server", ""),
		p(diagnose.LogFetchUnknown, python, "fetchsessionidnotfound", `epoch=(?P<n>\d+)|$`),
		p(diagnose.LogFetchRefused, franz, "broker likely maxed on sessions", ""),
		p(diagnose.LogFetchUnknown, franz, "received sessionidnotfound from our in use session", ""),
		p(diagnose.LogFetchEpoch, franz, "invalidfetchsessionepoch", ""),
		p(diagnose.LogFetchEpoch, franz, "resetting fetch session", `INVALID_FETCH_SESSION_EPOCH`),
		p(diagnose.LogFetchUnknown, franz, "resetting fetch session", `SESSION_ID_NOT_FOUND`),
		p(diagnose.LogFetchTransport, franz, "unable to fetch, retrying", ""),

		// What brokers log and count of their sessions.
		p(diagnose.LogSessionUnknown, broker, "no such session id found", ""),
		p(diagnose.LogDuplicateFetch, broker, "possible duplicate request", `expected epoch (?P<n>\d+), but got`),
		p(diagnose.LogFetchNew, broker, "session_id=0,session_epoch=0", `clientId=(?P<client>[^,)]+)`),
		p(diagnose.LogFetchNew, broker, `"sessionid":0,"sessionepoch":0`, `"clientId":"(?P<client>[^"]+)"`),
		p(diagnose.LogCacheSessions, broker, "numincrementalfetchsessions", `(?i)(?:node=(?P<node>\d+).*)?NumIncrementalFetchSessions(?:[^\d]|{[^}]*})*?[ =](?P<n>\d+)`),
		p(diagnose.LogCacheEvictions, broker, "incrementalfetchsessionevictions", `(?i)(?:node=(?P<node>\d+).*)?IncrementalFetchSessionEvictions\w*(?:{[^}]*})?.*?[ =](?P<n>\d+(?:\.\d+)?)`),

		// A fetch reached a broker that isn't the leader.
		p(diagnose.LogNotLeader, java, "not_leader_or_follower", ""),
		p(diagnose.LogNotLeader, java, "not_leader_for_partition", ""),
	}
}

// memberSet is a set of members, as Scala 2.12, Scala 2.13 and Java print it. An id may hold brackets, as kafka-go's do.
const (
	memberSet = `(?:\w*Set\(|\[)(?P<member>` + memberID + `)(?:(?P<others>(?:,` + memberID + `)+)[,)\]])?`
	memberID  = `(?:[^,()\[\]]|[(\[][^()\[\]]*[)\]])*`
)

func brokerPatterns() []pattern {
	return []pattern{
		// A member is removed, or leaves.
		p(diagnose.LogMemberFailed, broker, "has failed, removing it from the group", `[Mm]ember (?P<member>\S+) in group (?P<group>\S+) has failed`),
		p(diagnose.LogMemberFailed, broker, "has failed", `GroupCoordinator.*Member (?P<member>\S+) in group (?P<group>\S+) has failed`),
		p(diagnose.LogPendingMember, broker, "has been removed after session timeout expiration", `Pending member (?P<member>\S+) in group (?P<group>\S+)`),
		p(diagnose.LogPendingSync, broker, "on pending sync request expiration", `Removing `+memberSet),
		p(diagnose.LogPendingSync, broker, "removed members who haven", `Group (?P<group>\S+) removed members.*? sync.*?: `+memberSet),
		p(diagnose.LogPendingSync, broker, "because the member failed to sync within timeout", `[Mm]ember (?P<member>\S+) fenced`),
		p(diagnose.LogNotJoined, broker, "dynamic members who haven", `Group (?P<group>\S+) removed? dynamic members(?:.*?: `+memberSet+`)?`),
		p(diagnose.LogNotJoined, broker, "member failed to join within the rebalance timeout", `[Mm]ember (?P<member>\S+) fenced`),
		p(diagnose.LogMemberExpired, broker, "fenced from the group because the member session expired", `[Mm]ember (?P<member>\S+) fenced`),
		p(diagnose.LogRevokeSlow, broker, "it failed to transition from epoch", `[Mm]ember (?P<member>\S+) fenced.*within (?P<n>\d+) ?ms`),
		p(diagnose.LogAdminRemoved, broker, "member was removed by an admin", `(?:[Mm]ember MemberMetadata\(memberId=|memberId=|[Mm]ember )(?P<member>[^,\s)]+)`),
		p(diagnose.LogPollTimeout, broker, "poll timeout has expired", "has left group|on LeaveGroup"),
		p(diagnose.LogMemberClosed, broker, "client reason: the consumer is being closed", `has left group|on LeaveGroup`),
		p(diagnose.LogMemberClosed, broker, "client reason: the consumer unsubscribed from all topics", `has left group|on LeaveGroup`),
		p(diagnose.LogMemberLeft, broker, "through explicit `leavegroup`", "client reason: (?P<detail>.*?)\\.?(?: \\(kafka|$)"),
		p(diagnose.LogMemberLeft, broker, "has left, removing it from the group", `member\.id (?P<member>[^\]]+)\] ?in group (?P<group>\S+) has left`),
		p(diagnose.LogMemberLeft, broker, "left the consumer group", `[mM]ember (?P<member>\S+) (?:with instance id (?P<instance>\S+) )?(?P<detail>(?:temporarily )?left the consumer group)`),
		p(diagnose.LogNotJoined, broker, "failed to join before", `Group leader \[member\.?[iI]d: ?(?P<member>[^,]+),`),
		p(diagnose.LogNotJoined, broker, "could not complete rebalance because no members rejoined", `Group (?P<group>\S+) could`),

		// Static members, and what else a coordinator refuses or removes.
		p(diagnose.LogStaticReplaced, broker, "to replace the existing member", `instance id (?P<instance>\S+) re-joins .*existing member (?P<member>[^\s.]+)`),
		p(diagnose.LogStaticReplaced, broker, "replacing previously mapped member", `groupInstanceId=(?P<instance>\S+).* Replacing previously mapped member (?P<member>\S+)`),
		p(diagnose.LogFenced, broker, "is fenced by ", `(?:memberId=|member )(?P<member>\S+) (?:for static member )?(?:with )?(?:groupInstanceId=|instance id )(?P<instance>\S+) is fenced by`),
		// One member on both sides: its own earlier join is in its way (apache/kafka#23542).
		p(diagnose.LogShutOut, "", "cannot join the group because the instance id is", `Static member (?P<member>\S+) with instance id (?P<instance>\S+) cannot join the group because the instance id is owned by (?:member )?(?P<owner>[^\s.]+)`),
		p(diagnose.LogFenced, broker, "cannot join the group because the instance id is", `instance id (?P<instance>\S+) cannot join`),
		p(diagnose.LogLastTry, broker, "is on last delivery attempt", `on last delivery attempt(?: in share partition: (?P<group>\S+)-[\w-]{22}:)?`),
		p(diagnose.LogMoveRefused, "", "cannot upgrade", `Cannot upgrade (?:the )?classic group (?P<group>\S+)`),
		p(diagnose.LogFenced, broker, "is identified as a known static member", `static member (?P<instance>[^\s,]+),? ?but not matching`),
		p(diagnose.LogMemberFailed, broker, "on heartbeat expiration", `Preparing to rebalance group (?P<group>\S+) .*[Rr]emoving member (?P<member>\S+) on heartbeat`),
		p(diagnose.LogGroupNotStored, broker, "when storing group assignment during syncgroup", `Preparing to rebalance group (?P<group>\S+)`),
		p(diagnose.LogGroupNotStored, broker, "appending metadata message for group", `for group (?P<group>\S+) generation`),
		p(diagnose.LogOffsetsDeleted, broker, "is scheduled for deletion", `__consumer_offsets-\d+ is renamed`),

		// The steps of a rebalance.
		p(diagnose.LogRebalanceBegan, broker, "preparing to rebalance group", `Preparing to rebalance group (?P<group>\S+) in state .*?\(reason: (?P<detail>.*?)\)\.? ?(?:\((?:kafka|org)\.|[^()]*$)`),
		// Old brokers give neither state nor reason.
		p(diagnose.LogRebalanceBegan, broker, "with old generation", `Preparing to re(?:balance|stabilize) group (?P<group>\S+) with old`),
		p(diagnose.LogStabilized, broker, "stabilized group", `Stabilized group (?P<group>\S+) generation`),
		p(diagnose.LogNewMember, broker, "created a new member id", `joins group (?P<group>\S+) in .*new member id (?P<member>\S+)`),
		p(diagnose.LogNewMember, broker, "joins the consumer group using the", `Member (?P<member>\S+) joins`),
		// Every member's first join has an "unknown member id", and that is no error.
		p(diagnose.LogNewMember, broker, "with unknown member id joins", ""),
		p(diagnose.LogStaticReplaced, broker, "with unknown member id rejoins", `Static member (?:\w+\()?(?P<instance>[^\s()]+).* old member (?:id )?(?P<member>\S+)`),
		p(diagnose.LogNewMember, broker, "with unknown member id rejoins", ""),
		p(diagnose.LogGroupEmpty, broker, "is now empty", `Group (?P<group>\S+) with generation`),

		// Coordinators and brokers that start or stop.
		p(diagnose.LogGroupLoaded, broker, "loading group metadata for", `metadata for (?P<group>\S+) with`),
		p(diagnose.LogGroupLoaded, broker, "loaded consumer group", `group (?P<group>\S+) with`),
		p(diagnose.LogGroupLoaded, broker, "loaded classic group", `group (?P<group>\S+) with`),
		p(diagnose.LogGroupLoaded, broker, "unloading group metadata", ""),
		p(diagnose.LogBrokerStopped, broker, "shut down completed", `(?:KafkaServer|BrokerServer|KafkaRaftServer)`),
		p(diagnose.LogBrokerStopped, broker, "starting controlled shutdown", ""),
		p(diagnose.LogBrokerStarted, broker, "started (kafka.server.", ""),
		p(diagnose.LogBrokerStarted, broker, "kafka server started", ""),
		p(diagnose.LogSoftwareVersion, broker, "app-info version=", `node=(?P<node>\d+).*version=(?P<detail>\S+)`),
		p(diagnose.LogSoftwareVersion, java, "kafka version", `Kafka version ?: ?(?P<detail>[\d.]+)`),
	}
}

// frameworkPatterns are those of Kafka Streams, Kafka Connect, Spring for Apache Kafka and
// brod's subscribers: what runs a consumer, and ends with it.
func frameworkPatterns() []pattern {
	return []pattern{
		// Kafka Streams has ended.
		p(diagnose.LogEnded, java, "encountered the following", `(?:exception|error) during processing`),
		p(diagnose.LogEnded, java, "all clients in this app will now begin to shutdown", ""),
		p(diagnose.LogEnded, java, "is requesting to shutdown the application", ""),
		p(diagnose.LogEnded, java, "this thread has shutdown", ""),
		p(diagnose.LogEnded, java, "all stream threads have died", ""),
		p(diagnose.LogEnded, java, "global thread has died", ""),
		p(diagnose.LogEnded, java, "replacing thread in the streams uncaught exception handler", ""),
		p(diagnose.LogEnded, java, "will abort the current process and re-throw at the end of rebalance", ""),
		p(diagnose.LogEnded, java, "the kafka cluster seems to be on a too old version", ""),
		p(diagnose.LogEnded, java, "global state failed", `(?:Updating|Bootstrapping) global state failed`),
		p(diagnose.LogEnded, java, "error happened while maintaining global state store", ""),

		// A connector, its task or its worker has ended.
		p(diagnose.LogEnded, java, "threw an uncaught and unrecoverable exception", `unrecoverable exception(?:[.:]| \(|\s*$)`), // not "during shutdown"
		p(diagnose.LogEnded, java, "connector raised an error", ""),
		p(diagnose.LogEnded, java, "connector has failed", `Connector has failed`),
		p(diagnose.LogEnded, java, "error initializing connector", ""),
		p(diagnose.LogEnded, java, "error while starting connector", ""),
		p(diagnose.LogEnded, java, "task failed initialization and will not be started", ""),
		p(diagnose.LogEnded, java, "will not execute until reconfigured", ""),
		p(diagnose.LogEnded, java, "will not recover until manually restarted", ""),
		p(diagnose.LogEnded, java, "unexpected error while trying to start connector", ""),
		p(diagnose.LogEnded, java, "failed to start connector", ""),
		p(diagnose.LogEnded, java, "failed to start task", ""),
		p(diagnose.LogEnded, java, "uncaught exception in herder work thread", ""),

		// Spring's container or brod's subscriber has ended.
		p(diagnose.LogEnded, java, "stopping container due to", ""),
		p(diagnose.LogEnded, java, "fatal consumer exception; stopping container", ""),
		p(diagnose.LogEnded, java, "emergency stop invoked", ""),
		p(diagnose.LogEnded, java, "kafkaexception: stopped container", ""),
		p(diagnose.LogEnded, java, "consumer thread failed to start", ""),
		p(diagnose.LogEnded, java, "and no authexceptionretryinterval set", ""),
		p(diagnose.LogEnded, brod, "group_subscriber_v2 worker crashed", `group_id = (?P<group>\S+)`),
		p(diagnose.LogEnded, brod, "terminate reason:", `^.*Consumer \S+-\d+ terminate reason`),
		p(diagnose.LogEnded, brod, "shutdown reason:", `Consumer \S+-\d+ shutdown`),

		// Trouble with records, state, partitions and commits.
		p(diagnose.LogRecordFailed, java, "exhausted for", `Backoff .*exhausted for \S+-\d+@\d+`),
		p(diagnose.LogRecordFailed, java, "seek to current after exception", ""),
		p(diagnose.LogStateRebuilt, java, "will close the task as dirty and re-create and bootstrap from scratch", ""),
		p(diagnose.LogStateLocked, java, "state directory is already locked by another process", ""),
		p(diagnose.LogPartitionsLost, java, "missed a rebalance and dropped out of the consumer group", ""),
		p(diagnose.LogPartitionsLost, java, "lost due to missed rebalance", ""),
		p(diagnose.LogPartitionsLost, java, "migrated to another thread already", ""),
		p(diagnose.LogPartitionsLost, java, "partition(s) lost during rebalance", ""),
		p(diagnose.LogCommitFailed, java, "commit retries exhausted", ""),
		p(diagnose.LogCommitFailed, java, "commit of offsets timed out", ""),
		p(diagnose.LogCommitFailed, java, "fatal commit error after revocation", ""),
		p(diagnose.LogNoOffset, java, "no offset and no reset policy", ""),
		p(diagnose.LogNoTopic, java, "source topics were missing during rebalance", ""),
		p(diagnose.LogFenced, java, "'group.instance.id' has been fenced", ""),
		p(diagnose.LogFenced, brod, "static member was fenced by another member", ""),
		p(diagnose.LogProducerFenced, java, "fenced during transaction", ""),
		p(diagnose.LogBadRecord, java, "exception caught during deserialization", ""),
		p(diagnose.LogBadRecord, java, "fail upon a deserialization error", ""),
		p(diagnose.LogBadRecord, java, "error converting message", `(?:key|value) in topic`),
		p(diagnose.LogBadRecord, java, "to kafka connect data failed due to serialization error", ""),
	}
}

// unknownMember is UNKNOWN_MEMBER_ID as any client spells it.
const unknownMember = `(?i:unknown.?member|not aware of this member|member is not known)`

// rejectionPatterns are rejections whose line also says what state the client was in.
func rejectionPatterns() []pattern {
	const rejected = `(?:` + unknownMember + `|ILLEGAL_GENERATION|generation id is not valid)`
	out := []pattern{
		p(diagnose.LogHeartbeatUnknown, franz, "heartbeat errored again", `(?P<detail>`+whileRevoking+`).*`+rejected),
		p(diagnose.LogHeartbeatUnknown, rdkafka, "heartbeat error response", unknownMember),
		p(diagnose.LogHeartbeatUnknown, "", "heartbeatresponse", `HeartbeatResponse.*`+unknownMember),
	}

	for _, state := range notJoined {
		is := `(?P<detail>` + regexp.QuoteMeta(state) + `)\b`
		out = append(out, p(diagnose.LogMemberUnknown, "", strings.ToLower(state), `(?i:commit).*`+is+`.*`+rejected))
	}

	return out
}

// rejoinPatterns are the lines in which a client says why it joins again.
func rejoinPatterns() []pattern {
	const ofGroup = `Group "(?P<group>[^"]+)"`
	return []pattern{
		p(diagnose.LogRejoin, rdkafka, "subscription updated from metadata change", ofGroup+`: (?P<detail>subscription updated from metadata change)`),
		p(diagnose.LogRejoin, rdkafka, "effective subscription list changed", ofGroup+`: (?P<detail>effective subscription list changed from [1-9]\d* to \d+)`),
		p(diagnose.LogRejoin, rdkafka, "metadata for subscribed topic(s) has changed", `(?P<detail>Metadata for subscribed topic\(s\) has changed)`),
		p(diagnose.LogRejoin, java, "requesting to re-join the group and trigger rebalance since", `since the (?P<detail>.*)`),
		p(diagnose.LogRejoin, sarama, "find partitions in topics", `(?:consumergroup/(?P<group>\S+) .*)?(?P<detail>partitions in topics .* changed from \d+ to \d+)`),
		p(diagnose.LogRejoin, kafkago, "partition changes found", `(?P<detail>Partition changes found), reba?lancing group: (?P<group>\S+?)\.?$`),
		p(diagnose.LogRejoin, python, "metadata for topic has changed from", `(?P<detail>Metadata for topic has changed from .*)`),
	}
}

// readyPatterns are the lines with which a start ends, where they aren't those of a join.
func readyPatterns() []pattern {
	return []pattern{
		p(diagnose.LogClientReady, sarama, "successfully initialized new client", ""),
		p(diagnose.LogClientReady, sarama, "added subscription to", `consumer/broker/`),
		p(diagnose.LogClientReady, kafkago, "subscribed to topics and partitions: map[{", ""),
		p(diagnose.LogClientReady, rdkafka, "): assigned:", `Group (?P<group>\S+) rebalanced .*assigned: \S`),
		p(diagnose.LogClientReady, rdkafka, "new assignment of", `Group "[^"]+": new assignment of [1-9]`),
		p(diagnose.LogClientReady, rdkafka, "delegating assign of", `Group "[^"]+": delegating assign of [1-9]`),
		p(diagnose.LogClientReady, java, "partitions assigned: [", `assigned: \[\S+-\d`),
		p(diagnose.LogClientReady, java, "state transition from rebalancing to running", ""),
		p(diagnose.LogClientReady, java, "finished starting connectors and tasks", ""),
		p(diagnose.LogClientReady, java, "producerid set to", `set to \d+ with epoch 0`),
	}
}

func javaPatterns() []pattern {
	return []pattern{
		// The consumer leaves its group.
		p(diagnose.LogPollOvershoot, java, "exceeded approximately by", `by (?P<n>\d+) ?ms`),
		p(diagnose.LogPollTimeout, java, "consumer poll timeout has expired", ""),
		p(diagnose.LogPollTimeout, java, "worker poll timeout has expired", ""),
		// Its heartbeat thread leaves for that reason only.
		p(diagnose.LogPollTimeout, java, "sending leavegroup request", `heartbeat-thread `),
		p(diagnose.LogMemberClosed, java, "due to the consumer is being closed", `sending LeaveGroup request`),
		p(diagnose.LogMemberClosed, java, "due to the consumer unsubscribed from all topics", `sending LeaveGroup request`),
		p(diagnose.LogLeaveSent, java, "sending leavegroup request", `(?:due to (?P<detail>[^.]*))?$`),

		// A heartbeat or a sync fails, or the member is fenced.
		p(diagnose.LogHeartbeatStale, java, "attempt to heartbeat with stale", ""),
		p(diagnose.LogFenced, java, "failed due to fenced instance id", `instance id (?P<instance>[\w.-]+):`),
		p(diagnose.LogFenced, java, "due to group instance id", `fenced`),
		p(diagnose.LogFenced, java, "has been fenced by another instance", `instance id (?:Optional\[)?(?P<instance>[\w.-]+)`),
		p(diagnose.LogFenced, java, "group.instance.id", `(?:aught fenced group\.instance\.id (?:Optional\[)?(?P<instance>[\w.-]+)|group\.instance\.id gets fenced)`),
		p(diagnose.LogFenced, java, "was not released:", `failed due to the instance id (?:Optional\[)?(?P<instance>[\w.-]+)`),
		p(diagnose.LogFenced, java, "failed due to unreleased instance id", `instance id (?:Optional\[)?(?P<instance>[\w.-]+)`),
		p(diagnose.LogFenced, java, "attempt to heartbeat", `FENCED_INSTANCE_ID`),
		p(diagnose.LogHeartbeatUnknown, java, "attempt to heartbeat", `UNKNOWN_MEMBER_ID|is not valid`),
		p(diagnose.LogHeartbeatOld, java, "attempt to heartbeat", `ILLEGAL_GENERATION|generation \S+ is not current`),
		p(diagnose.LogCoordinatorLost, java, "attempt to heartbeat", `coordinator .* is either not started or not valid`),
		p(diagnose.LogHeartbeatUnknown, java, "from heartbeat response", `UNKNOWN_MEMBER_ID`),
		p(diagnose.LogHeartbeatOld, java, "from heartbeat response", `ILLEGAL_GENERATION`),
		p(diagnose.LogHeartbeatUnknown, java, "heartbeatrequest failed for member", `UNKNOWN_MEMBER_ID|FENCED_MEMBER_EPOCH`),
		p(diagnose.LogHeartbeatUnknown, java, "is fenced", `for member (?P<member>\S+) because epoch \S+ is fenced`),
		p(diagnose.LogHeartbeatUnknown, java, "to fenced", `[mM]ember (?P<member>\S+) with epoch \S+ transitioned from(?: (?P<detail>[A-Z_]+))?`),
		p(diagnose.LogPollTimeout, java, "to stale", `[mM]ember (?P<member>\S+) with epoch \S+ transitioned from`),
		p(diagnose.LogHeartbeatUnknown, java, "because member", `because member (?P<member>\S+) is unknown`),
		p(diagnose.LogHeartbeatRebal, java, "attempt to heartbeat failed since group is rebalancing", ""),
		p(diagnose.LogSessionTimedOut, java, "session timed out without receiving a heartbeat response", ""),
		p(diagnose.LogHeartbeatCut, java, "cancelled in-flight heartbeat", ""),
		p(diagnose.LogSyncUnknown, java, "syncgroup failed", `not aware of this member|UNKNOWN_MEMBER_ID`),
		p(diagnose.LogSyncUnknown, java, "unknown_member_id from sync_group", ""),
		p(diagnose.LogAlreadyRebalance, java, "syncgroup failed: the group began another rebalance", ""),
		p(diagnose.LogLeaderDisconnect, java, "rebalance failed due to", `Disconnect`),
		p(diagnose.LogAlreadyRebalance, java, "group is already rebalancing", ""),

		// The coordinator is lost.
		p(diagnose.LogCoordinatorLost, java, "broker coordinator was unreachable for", `for (?P<n>\d+)ms`),
		p(diagnose.LogCoordinatorLost, java, "is unavailable or invalid due to cause", `cause: (?P<detail>[^.]*)`),
		p(diagnose.LogCoordinatorLost, java, "group coordinator", `is unavailable or invalid, will attempt rediscovery`),
		p(diagnose.LogCoordinatorLost, java, "marking the coordinator", `rack: [^)]*\) dead(?: for group (?P<group>\S+))?`),
		p(diagnose.LogCoordinatorLost, java, "has been disconnected from the group coordinator for", `for (?P<n>\d+)ms`),

		// The membership is lost, and with it the partitions.
		p(diagnose.LogPartitionsLost, java, "missed a rebalance and dropped out of the consumer group", ""),
		p(diagnose.LogPartitionsLost, java, "lost previously assigned partitions", ""),
		p(diagnose.LogPartitionsLost, java, "generation data was cleared by heartbeat thread", ""),
		p(diagnose.LogHeartbeatUnknown, java, "while releasing assignment after member got fenced", ""),
		p(diagnose.LogPollTimeout, java, "after member left group due to expired poll timer", ""),
		p(diagnose.LogMemberUnknown, java, "joingroup failed:", unknownMember+`.*(?P<detail>`+regexp.QuoteMeta(noGenerationYet)+`), memberId='[^']`),
		p(diagnose.LogMemberUnknown, java, "joingroup failed:", `Need to re-join the group`),
		p(diagnose.LogMemberUnknown, java, "offsetfetch failed with", `not part of the group any ?more`),
		p(diagnose.LogPartitionsLost, java, "giving away all assigned partitions as lost", ""),

		// A commit fails.
		p(diagnose.LogCommitNotSent, java, "failing offsetcommit request since the consumer is not part of an active group", ""),
		p(diagnose.LogNotCoordinator, java, "this is not the correct coordinator", ""),
		p(diagnose.LogNotCoordinator, "", "notcoordinator", `(?i:commit|joining).*NotCoordinator`),
		p(diagnose.LogCommitEarly, java, "the group is rebalancing", `Offset commit failed`),
		p(diagnose.LogAutoCommitFailed, java, "synchronous auto-commit of offsets", `failed`),
		p(diagnose.LogCommitEarly, java, "offset commit cannot be completed since the consumer is undergoing a rebalance", ""),
		p(diagnose.LogCommitEarly, java, "offset commit cannot be completed since the consumer group is executing a rebalance", ""),
		p(diagnose.LogCommitEarly, java, "rebalanceinprogressexception", `(?i)commit`),
		// The group's epoch went on while the commit was under way.
		p(diagnose.LogCommitEarly, java, "stale member epoch", `OffsetCommit failed`),
		p(diagnose.LogCommitFailed, java, "commit of offsets threw an unexpected exception", ""),
		p(diagnose.LogCommitFailed, java, "offset commit failed on partition", `at offset \d+: (?P<detail>[^|(]*)`),
		p(diagnose.LogCommitFailed, java, "offset commit cannot be completed since the consumer is not part of an active group", ""),
		p(diagnose.LogCommitFailed, java, "commit cannot be completed since the group has already rebalanced", ""),
		p(diagnose.LogCommitFailed, java, "commitfailedexception", ""),
		p(diagnose.LogCommitFailed, java, "offsetcommit failed", ""),

		// The group is gone, or has another protocol.
		p(diagnose.LogProtocolMismatch, "", "is not a consumer group", `Group \S+ is not a consumer group`),
		p(diagnose.LogGroupGone, java, "groupidnotfoundexception", ""),
		p(diagnose.LogGroupGone, "", "group_id_not_found", ""),
		p(diagnose.LogProtocolMismatch, "", "inconsistent_group_protocol", ""),
		p(diagnose.LogProtocolMismatch, "", "inconsistentgroupprotocol", ""),
		p(diagnose.LogProtocolMismatch, "", "inconsistent group protocol", ""),
		p(diagnose.LogProtocolMismatch, "", "supported protocols are incompatible with those of existing members", ""),
	}
}

// javaRoutinePatterns are what a healthy Java consumer writes, too.
func javaRoutinePatterns() []pattern {
	return []pattern{
		p(diagnose.LogRejoin, java, "revoking previously assigned partitions", ""),
		p(diagnose.LogRejoin, java, "revoke previously assigned partitions", ""),
		p(diagnose.LogRejoin, java, "(re-)joining group", ""),
		p(diagnose.LogRejoin, java, "request joining group due to", `due to: (?P<detail>.*)`),
		p(diagnose.LogCoordinatorFound, java, "discovered group coordinator", `(?i)group coordinator(?:.*\(id: (?P<coordinator>\d+))?`),
		p(diagnose.LogJoined, java, "successfully joined group with generation", ""),
		p(diagnose.LogJoined, java, "adding newly assigned partitions", ""),
		p(diagnose.LogJoined, java, "setting newly assigned partitions", ""),
		p(diagnose.LogSynced, java, "successfully synced group", ""),
		p(diagnose.LogManualAssign, java, "subscribed to partition(s)", ""),
		p(diagnose.LogManualAssign, java, "assigned to partition(s)", ""),
		p(diagnose.LogProcessStop, java, "state transition from running to pending_shutdown", ""),
		p(diagnose.LogProcessStop, java, "kafka consumer has been closed", ""),
	}
}

func clientPatterns() []pattern {
	return []pattern{
		// librdkafka.
		p(diagnose.LogPollTimeout, rdkafka, "application maximum poll interval", `interval \((?P<n>\d+)ms\) exceeded`),
		p(diagnose.LogPollTimeout, rdkafka, "maximum application poll interval (max.poll.interval.ms) exceeded", ""),
		p(diagnose.LogSessionTimedOut, rdkafka, "consumer group session timed out", `after (?P<n>\d+) ?ms(?:.*\(broker (?P<node>-?\d+)(?:, last error was (?P<detail>[^)]*)\))?)?`),
		p(diagnose.LogFenced, rdkafka, "static consumer fenced by other consumer", ""),
		p(diagnose.LogMemberLeft, rdkafka, "leave (in state", `Group "(?P<group>[^"]+)": (?P<detail>leave)`),
		p(diagnose.LogCoordinatorFound, rdkafka, "|cgrpcoord|", `Group "(?P<group>[^"]+)" coordinator is \S+ id (?P<node>\d+)`),
		p(diagnose.LogHeartbeatOK, rdkafka, "|heartbeat|", `Heartbeat for group "(?P<group>[^"]+)"`),

		// kafka-python and aiokafka.
		p(diagnose.LogHeartbeatOK, python, "sending request heartbeatrequest", `group='(?P<group>[^']+)'`),
		p(diagnose.LogPollTimeout, python, "heartbeat poll expired", ""),
		p(diagnose.LogSessionTimedOut, python, "heartbeat session expired", ""),
		p(diagnose.LogHeartbeatUnknown, python, "local member_id was not recognized", ""),
		p(diagnose.LogHeartbeatOld, python, "generation id is not current", `(?:Heartbeat failed for group|Heartbeat:?) ?(?P<group>[^\s:]*)`),
		p(diagnose.LogCoordinatorLost, python, "is either not started or not valid", `Heartbeat failed for group (?P<group>[^\s:]+)`),
		p(diagnose.LogSyncUnknown, python, "syncgroup for group", `SyncGroup for group (?P<group>\S+) failed due to .*(?:UnknownMemberId|IllegalGeneration)`),
		p(diagnose.LogHeartbeatRebal, python, "heartbeat failed for group", `Heartbeat failed for group (?P<group>\S+) because it is rebalancing`),
		p(diagnose.LogHeartbeatRebal, python, "rebalanceinprogresserror", ""),
		p(diagnose.LogHeartbeatRebal, python, "is rebalancing; rejoining", `Group (?P<group>\S+) is`),
		p(diagnose.LogCoordinatorLost, python, "-- marking coordinator dead", ""),
		p(diagnose.LogCoordinatorLost, python, "marking the coordinator dead", `for ?group (?P<group>[^\s:]+?)[.:]?(?: |$)`),
		p(diagnose.LogFenced, python, "fencedinstanceid", ""),
		p(diagnose.LogFenced, python, "due to fenced id error", `for group (?P<group>\S+)`),
		p(diagnose.LogFenced, python, "caught fenced group_instance_id", ""),
		p(diagnose.LogPartitionsLost, python, "lost membership; forcibly revoking", `Group (?P<group>\S+) lost`),
		p(diagnose.LogLeaveSent, python, "leaving consumer group", `consumer group \(?(?P<group>[^\s()]+)`),
		p(diagnose.LogLeaveSent, python, aiokafkaLeft, ""),

		// Go's clients, and how they and Python's join and commit.
		p(diagnose.LogFenced, sarama, "joingroup failed: group instance id", `instance id (?P<instance>\S+) has been fenced`),
		p(diagnose.LogFenced, franz, "static instance is held by another member", ""),
		p(diagnose.LogHeartbeatUnknown, franz, "consumer group heartbeat error, abandoning assignment", ""),
		p(diagnose.LogPartitionsLost, franz, "were we kicked from the group", ""),
		p(diagnose.LogCommitFailed, franz, "offset commit returned a fatal group member error", ""),
		p(diagnose.LogJoined, python, "successfully joined group", `group (?P<group>\S+) with generation`),
		p(diagnose.LogJoined, kafkago, "joined group", `joined group (?P<group>\S+) as member (?P<member>.+?) in generation`),
		p(diagnose.LogCommitFailed, python, "offsetcommit failed for group", `for group (?P<group>\S+) due to group error \((?P<detail>.*?)\)`),
		p(diagnose.LogCoordinatorFound, python, "discovered coordinator", `for group (?P<group>\S+)`),
		p(diagnose.LogCoordinatorFound, sarama, "client/coordinator coordinator for", `for (?:consumergroup |consumer group )?(?P<group>\S+) is #`),
		p(diagnose.LogJoined, python, "joined group '", `Joined group '(?P<group>[^']+)'(?: \(generation (?P<n>\d+))?`),

		// kafkajs.
		p(diagnose.LogJoined, kafkajs, "consumer has joined the group", ""),
		p(diagnose.LogHeartbeatUnknown, kafkajs, "response heartbeat(key: 12", `not aware of this member`),
		p(diagnose.LogHeartbeatUnknown, kafkajs, "is not aware of this member, re-joining the group", ""),
		p(diagnose.LogMemberUnknown, kafkajs, "is not aware of this member", `Response \w+\(key: (?:8|11),`),
		p(diagnose.LogHeartbeatRebal, kafkajs, "the group is rebalancing, re-joining", ""),
		p(diagnose.LogHeartbeatRebal, kafkajs, "response heartbeat(key: 12", `rebalancing`),

		// franz-go's rebalances, and any client's failed sync.
		p(diagnose.LogHeartbeatUnknown, franz, "heartbeat errored", `UNKNOWN_MEMBER_ID`),
		p(diagnose.LogHeartbeatRebal, franz, "heartbeat errored", `REBALANCE_IN_PROGRESS`),
		p(diagnose.LogSyncUnknown, franz, "sync", `(?i)\bsync.*(?:failed|errored).*UNKNOWN_MEMBER_ID`),
		p(diagnose.LogSyncUnknown, "", "syncgroup", `(?i)\bsync ?group.*`+unknownMember),
		p(diagnose.LogSyncUnknown, "", "sync_group", `(?i)\bsync_group.*`+unknownMember),
		p(diagnose.LogHeartbeatUnknown, franz, "rejoining without a member id", ""),
		p(diagnose.LogJoined, franz, "new group session begun", ""),
		p(diagnose.LogRejoin, franz, "rejoining the group", ""),

		// brod.
		p(diagnose.LogMemberUnknown, brod, "joining group, reason::unknown_member_id", ""),
		p(diagnose.LogMemberUnknown, brod, "reason::illegal_generation", ""),
		p(diagnose.LogHeartbeatRebal, brod, "joining group, reason::rebalance_in_progress", ""),
		p(diagnose.LogMemberUnknown, brod, "unknown_member_id", `^\s*(?:re-joining group, )?reason::?`),
		p(diagnose.LogHeartbeatRebal, brod, "rebalance_in_progress", `^\s*(?:re-joining group, )?reason::?`),
		p(diagnose.LogJoined, brod, "assignments received", `Group member|assignments received:`),
	}
}

// errorPatterns are texts of error codes, wherever a client repeats them.
func errorPatterns() []pattern {
	return []pattern{
		// A static member is fenced.
		p(diagnose.LogFenced, "", "fenced_instance_id", ""),
		p(diagnose.LogFenced, "", "rejected this static consumer since another consumer", ""),
		p(diagnose.LogFenced, "", "fencedinstanceidexception", ""),
		p(diagnose.LogFenced, "", "unreleased_instance_id", ""),
		p(diagnose.LogFenced, "", "unreleasedinstanceidexception", ""),

		// The broker isn't the coordinator.
		p(diagnose.LogNotCoordinator, rdkafka, "broker: not coordinator", ""),
		p(diagnose.LogNotCoordinator, sarama, "consumer group that is not coordinated by this broker", ""),
		p(diagnose.LogNotCoordinator, "", "not_coordinator", ""),

		// The member is unknown, or its group is rebalancing.
		p(diagnose.LogMemberUnknown, sarama, "the provided member is not known in the current generation", ""),
		p(diagnose.LogMemberUnknown, kafkago, "unknown member id: the memberid is not in the current generation", ""),
		p(diagnose.LogHeartbeatRebal, sarama, "a rebalance for the group is in progress", ""),
		p(diagnose.LogHeartbeatRebal, kafkago, "rebalance in progress: the coordinator has begun rebalancing", ""),
		p(diagnose.LogMemberUnknown, rdkafka, "broker: unknown member", ""),
		// The coordinator checks the member id first, so a commit with one of these errors came from a member.
		p(diagnose.LogCommitEarly, rdkafka, "broker: group rebalance in progress", `(?i)commit`),
		p(diagnose.LogCommitEarly, rdkafka, "broker: specified group generation id is not valid", `(?i)commit`),
		p(diagnose.LogHeartbeatRebal, rdkafka, "broker: group rebalance in progress", ""),
		p(diagnose.LogMemberUnknown, rdkafka, "broker: specified group generation id is not valid", ""),
		p(diagnose.LogMemberUnknown, "", "unknown_member_id", ""),
		p(diagnose.LogMemberUnknown, "", "unknownmemberid", ""),
		p(diagnose.LogMemberUnknown, "", "coordinator is not aware of this member", ""),
	}
}

// troublePatterns are errors that have little to do with groups or fetch sessions and
// explain why nothing works.
func troublePatterns() []pattern {
	const node = `(?:[nN]ode (?P<node>\d+))?`
	return []pattern{
		// Logins and TLS.
		p(diagnose.LogNotLoggedIn, "", "failed authentication due to", node),
		p(diagnose.LogNotLoggedIn, "", "saslauthenticationexception", ""),
		p(diagnose.LogNotLoggedIn, "", "sasl authentication", `(?i)(?:failed SASL authentication|SASL authentication (?:failed|error))`),
		p(diagnose.LogNotLoggedIn, java, "an authentication error occurred in the heartbeat thread", ""),
		p(diagnose.LogNotLoggedIn, python, "saslauthenticate error", ""),
		p(diagnose.LogNotLoggedIn, sarama, "auth error", `SASL v\d auth error`),
		p(diagnose.LogTLSFailed, franz, "is tls misconfigured", ""),
		p(diagnose.LogTLSFailed, "", "ssl handshake failed", ""),
		p(diagnose.LogTLSFailed, "", "sslhandshakeexception", ""),
		p(diagnose.LogTLSFailed, "", "failed to verify broker certificate", ""),
		p(diagnose.LogTLSFailed, "", "pkix path", ""),
		p(diagnose.LogTLSFailed, "", "x509: certificate", ""),
		p(diagnose.LogNotLoggedIn, rdkafka, "local: authentication failure", ""),

		// ACLs.
		p(diagnose.LogNotAllowed, "", "not authorized to", `(?i)not authorized to (?:\S+ ){0,4}(?:topic|group|partition|cluster|transaction|offset|this resource|kafka-cluster:)`),
		p(diagnose.LogNotAllowed, "", "authorizationexception", aboutKafka.String()+`|ClusterAuthorization|Authentication/Authorization`),
		p(diagnose.LogNotAllowed, "", "authorization failed", aboutKafka.String()+`|(?:cluster|token) authorization`),
		p(diagnose.LogNotAllowed, "", "group authorization failure", ""),
		p(diagnose.LogNotAllowed, "", "group authorization error", ""),
		p(diagnose.LogNotAllowed, "", "authorization_failed", ""),
		p(diagnose.LogNotAllowed, sarama, "not authorized to access", ""),

		// Disks and records.
		p(diagnose.LogDiskTrouble, "", "disk error when trying to access log file", ""),
		p(diagnose.LogBadRecord, "", "seek past the record to continue consumption", ""),
		p(diagnose.LogBadRecord, "", "error deserializing", ""),
		p(diagnose.LogBadRecord, "", "this error handler cannot process 'serializationexception's", ""),
		p(diagnose.LogBadRecord, "", "deserialization error", ""),
		p(diagnose.LogBadRecord, "", "deserializationexception", ""),
		p(diagnose.LogLetterLost, broker, "failed to write to dlq", ""),
		p(diagnose.LogLetterLost, broker, "dlq topic does not exist", ""),

		// The group refuses a member.
		p(diagnose.LogNoAssignor, "", "the assignor or its version range is not supported", ""),
		p(diagnose.LogGroupFull, "", "has reached its max size", ""),
		p(diagnose.LogGroupFull, "", "has reached maximum size", ""),
		p(diagnose.LogGroupFull, "", "already has the configured maximum number of members", ""),
	}
}

const optionalNode = `(?:[nN]ode (?P<node>\d+))?`

// connectionPatterns are errors on the way to a broker.
func connectionPatterns() []pattern {
	return []pattern{
		// No coordinator serves the group.
		p(diagnose.LogNoCoordinator, "", "coordinator not available", ""),
		p(diagnose.LogNoCoordinator, "", "coordinator is not available", ""),
		p(diagnose.LogNoCoordinator, "", "coordinator_not_available", ""),
		p(diagnose.LogNoCoordinator, sarama, "client/coordinator coordinator for", `is not available`),
		p(diagnose.LogNoCoordinator, "", "coordinatornotavailable", ""),
		p(diagnose.LogNoCoordinator, "", "coordinator load in progress", ""),
		p(diagnose.LogNoCoordinator, "", "coordinatorloadinprogress", ""),
		p(diagnose.LogNoCoordinator, "", "is loading the group", ""),

		// A size, a timeout or a protocol doesn't fit.
		p(diagnose.LogBigRecord, "", "whose size is larger than the fetch size", ""),
		p(diagnose.LogBigRecord, sarama, "message is larger than consumer.fetch.max", ""),
		p(diagnose.LogTimeoutRefused, "", "the session timeout is not within the range allowed by the broker", ""),
		p(diagnose.LogOldProtocol, java, "does not support the new consumer group protocol", ""),
		p(diagnose.LogOldProtocol, java, "heartbeatrequest failed due to unsupported version", ""),
		p(diagnose.LogOldProtocol, java, "heartbeatrequest failed due to unsupported_version", ""),

		// Partitions lack replicas or a leader.
		p(diagnose.LogFewReplicas, "", "insufficient to satisfy the min.isr requirement", ""),
		p(diagnose.LogFewReplicas, "", "notenoughreplicas", ""),
		p(diagnose.LogFewReplicas, "", "not_enough_replicas", ""),
		p(diagnose.LogFewReplicas, "", "fewer in-sync replicas than required", ""),
		p(diagnose.LogFewReplicas, rdkafka, "broker: not enough in-sync replicas", ""),
		p(diagnose.LogNoLeader, "", "there is no leader for this topic-partition", ""),
		p(diagnose.LogNoLeader, sarama, "some partitions to be leaderless", ""),
		p(diagnose.LogNoLeader, sarama, "in the middle of a leadership election", ""),

		// Offsets, topics, producers and open files.
		p(diagnose.LogOffsetGone, "", "is out of range for partition", ""),
		p(diagnose.LogOffsetGone, "", "offsetoutofrange", ""),
		p(diagnose.LogNoTopic, "", "unknowntopicorpartition", ""),
		p(diagnose.LogProducerFenced, "", "newer producer with the same transactionalid", ""),
		p(diagnose.LogNoFiles, "", "too many open files", ""),
		p(diagnose.LogFlushTimeout, java, "timed out while waiting for producer to flush outstanding", ""),
		p(diagnose.LogNoOffset, java, "found no committed offset for partition", ""),
		p(diagnose.LogNoOffset, broker, "transitioned to dead in generation", `Group (?P<group>\S+) transitioned`),
		p(diagnose.LogNoOffset, broker, "expired offsets in", `Removed [1-9]\d* expired offsets`),

		// No connection, or no answer.
		p(diagnose.LogWrongAddress, "", "could not be established", `[nN]ode (?P<node>\d+) \(localhost/127`),
		p(diagnose.LogNoConnection, java, "could not be established", optionalNode+`.*(?:Broker|Node) may not be available`),
		p(diagnose.LogNoConnection, rdkafka, "connection refused", `Connect to \S+ failed`),
		p(diagnose.LogNoConnection, rdkafka, "disconnected: connection closed by peer", ""),
		p(diagnose.LogNoConnection, python, "econnrefused", `Kafka`),
		p(diagnose.LogNoConnection, python, "connect attempt", `returned error \d+\. Disconnecting`),
		p(diagnose.LogNoConnection, python, "connection attempt timed out", ""),
		p(diagnose.LogNoConnection, python, "connection failed -- refreshing metadata", ""),
		p(diagnose.LogNoAnswer, python, "closing connection", `timed out after [\d.]+ ms`),
		p(diagnose.LogNoConnection, kafkajs, "connection timeout", `\[(?:Connection|BrokerPool|Consumer)\]`),
		p(diagnose.LogNoConnection, rdkafka, "connection setup timed out", ""),
		p(diagnose.LogNoConnection, python, "connect call failed", `Unable connect to`),
		p(diagnose.LogNoConnection, kafkajs, "econnrefused", `\[(?:Connection|BrokerPool|Consumer)\]`),
		p(diagnose.LogNoConnection, sarama, "connection refused", `client/metadata|o connect to broker|SARAMA|\[sarama\]`),
		p(diagnose.LogNoConnection, franz, "unable to open connection to broker", ""),
		p(diagnose.LogNoConnection, franz, "connection refused", `unable to dial|unable to open connection`),
		p(diagnose.LogNoConnection, kafkago, "connection refused", `failed to (?:dial|open connection)`),
		p(diagnose.LogNoConnection, rdkafka, "all broker connections are down", ""),
		p(diagnose.LogNoConnection, rdkafka, "broker transport failure", ""),
		p(diagnose.LogNoAnswer, rdkafka, "request(s) timed out: disconnect", `/(?P<node>\d+): \d+ request`),
		p(diagnose.LogNoAnswer, rdkafka, "timed out", `(?:/(?P<node>\d+))?: Timed out (?:\d+ in-flight|\w+Request )`),
		p(diagnose.LogNoAnswer, java, "due to request timeout", `node (?P<node>\d+) due to`),
		p(diagnose.LogNoAnswer, java, "timeoutexception: timeout", `expired before the`),
		p(diagnose.LogNoAnswer, java, "timeoutexception", `Timeout of \d+ms expired before`),
		p(diagnose.LogReadTimeout, sarama, "i/o timeout", `(?i)sarama.*(?:consumer|join|rebalanc)[^/].*read tcp`),
		p(diagnose.LogReadTimeout, "", "i/o timeout", `(?i)(?:consumer|join|rebalanc)[^/].*read tcp`), // any Go client
		p(diagnose.LogNoAnswer, kafkajs, "timed out", `Request \w+\(key: \d+.*timed out`),
	}
}

// appPatterns are what applications, containers and people write around it.
func appPatterns() []pattern {
	return []pattern{
		p(diagnose.LogProcessStop, app, "sigterm", ""),
		p(diagnose.LogProcessStop, app, "stopping container", ""),
		p(diagnose.LogProcessStop, app, "closing kafka client", ""),
		p(diagnose.LogProcessStop, app, "graceful shutdown", ""),
		p(diagnose.LogProcessStop, app, "shutting down", `(?i)shutting down (?:gracefully|consumer|application|worker|service|pod)`),
		p(diagnose.LogProcessKilled, app, "oomkilled", ""),
		p(diagnose.LogProcessKilled, app, "out of memory: killed process", ""),
		p(diagnose.LogProcessKilled, app, "exit code 137", ""),
		p(diagnose.LogDownstreamTrouble, app, "appears to be unreachable or down", ""),
		p(diagnose.LogDownstreamTrouble, app, "attempted to resurrect connection to dead", ""),
		p(diagnose.LogDownstreamTrouble, app, "could not index event to", ""),
		p(diagnose.LogDownstreamTrouble, app, "retrying failed action", ""),
		p(diagnose.LogDownstreamTrouble, app, "connection is not available, request timed out after", ""),
	}
}
