package text

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// rule says what lines mean where the loss of a member doesn't explain them. Of the
// rules in a list the first that holds is the answer.
type rule struct {
	class diagnose.Class
	// The rule needs a line of a kind in of, and none of a kind in without. Lines of the
	// kinds in beside are only cited.
	of, beside, without []diagnose.LogKind
	// when is a further condition, nil for none.
	when func(c Scope) bool
	// recurs says that the rule is about lines that repeat. It sees only the latest episode of the kinds in of.
	recurs bool
	// stalls says that a client can't work while these lines go on.
	stalls bool
	// says is the answer. Numbers of the lines and facts go into its braces.
	says string
	// headline and urgency replace those of the class.
	headline string
	urgency  diagnose.Urgency
	decides  string
	rest     []diagnose.Alternative
	facts    func(c Scope) []diagnose.Fact
	// givesReason adds the reason that the lines state for the group's rebalances.
	givesReason bool
}

const (
	whoHoldsSessions = "whether the broker's sessions reach its slots, and how many clients need one"
	fetchPath        = "request.timeout.ms, proxies and firewalls on the way to the broker, and then its log at that time"
	pathOrClient     = "whether a consumer that reaches the brokers without a proxy has these errors, too"
)

var notTheCache = []diagnose.Alternative{
	{Class: diagnose.LeakingClient, Because: "one client that opens sessions and drops them fills any cache"},
	{Class: diagnose.MisroutedSessions, Because: "one address for several brokers looks alike while there are few clients"},
}

// fetchRules are the rules about fetch sessions. They concern brokers; the lines rarely
// name a group.
var fetchRules = []rule{
	{
		class: diagnose.RequestFailed, of: []diagnose.LogKind{diagnose.LogFetchTransport}, without: append([]diagnose.LogKind{diagnose.LogNoConnection, diagnose.LogWrongAddress}, LossKinds...),
		when: func(c Scope) bool { return c.findFetchTimeout() > 0 }, stalls: true, recurs: true,
		headline: "Fetches from {where} keep failing", urgency: diagnose.Today,
		says:    "{n} fetches got no answer in {time}. They time out every {timeout}, the client's request.timeout.ms. It then closes the connection itself.",
		decides: "that fetch.max.wait.ms is well below request.timeout.ms, and that the broker and network can deliver fetch.max.bytes in that time", facts: useOwnStep,
	},
	{
		class: diagnose.RequestFailed, of: []diagnose.LogKind{diagnose.LogFetchTransport}, without: []diagnose.LogKind{diagnose.LogWrongAddress},
		when: func(c Scope) bool {
			return c.fetchesFail() && c.ofKinds(diagnose.LogNoConnection).measureStall(retryWithin) == 0
		},
		recurs:   true,
		headline: "Fetches from {where} keep failing", urgency: diagnose.ActNow,
		says:    "{n} fetches got no answer in {time}, so those partitions are probably not being read. The session cache has no part in it.",
		decides: fetchPath, facts: useOwnStep,
	},
	{
		class: diagnose.LeakingClient, of: []diagnose.LogKind{diagnose.LogFetchNew}, beside: []diagnose.LogKind{diagnose.LogFetchUnknown},
		when: func(c Scope) bool {
			return c.Where(func(f diagnose.LogFinding) bool { return f.Count >= 2 }).Has(diagnose.LogFetchNew)
		},
		recurs:   true,
		headline: "A client leaks fetch sessions on {where}",
		says:     "The client {client_id} opens a new session with every fetch. Other clients get none; their full fetches cost broker CPU and network.",
		decides:  "the library and version behind that client id",
		facts:    func(c Scope) []diagnose.Fact { return c.findClientFacts(diagnose.LogFetchNew) },
	},
	{
		class: diagnose.MisroutedSessions, of: []diagnose.LogKind{diagnose.LogRebootstrap}, beside: []diagnose.LogKind{diagnose.LogFetchUnknown, diagnose.LogFetchEpoch, diagnose.LogNotLeader},
		headline: "Requests are misrouted between {where} and other brokers",
		says:     "A client reached the wrong broker (REBOOTSTRAP_REQUIRED). One address leads to several brokers, or addresses have moved.",
		decides:  pathOrClient,
	},
	{
		class: diagnose.MisroutedSessions, of: []diagnose.LogKind{diagnose.LogFetchUnknown, diagnose.LogFetchEpoch}, beside: []diagnose.LogKind{diagnose.LogNotLeader},
		when:     Scope.losesNewSessions,
		headline: "Requests are misrouted between {where} and other brokers",
		says:     "One address seems to lead to several brokers. Consumers are slow until that is fixed.",
		decides:  pathOrClient,
		rest:     []diagnose.Alternative{{Class: diagnose.EpochMismatch, Because: "a client that uses one session from two threads looks alike, on one broker"}},
	},
	{
		class: diagnose.RestartBurst, of: []diagnose.LogKind{diagnose.LogFetchUnknown}, beside: []diagnose.LogKind{diagnose.LogBrokerStopped, diagnose.LogBrokerStarted, diagnose.LogFetchTransport},
		when:     Scope.followsRestart,
		headline: "Clients are reconnecting after a restart of {where}",
		says:     "{clients} got one harmless FETCH_SESSION_ID_NOT_FOUND. No records are lost, and it ends by itself.",
		decides:  "whether the broker restarted just before, and whether the errors end within minutes",
		rest:     []diagnose.Alternative{{Class: diagnose.CacheThrash, Because: "a full cache can evict several clients at once, too"}},
		facts: func(c Scope) []diagnose.Fact {
			return []diagnose.Fact{diagnose.FactCount("errors", float64(c.countLines(diagnose.LogFetchUnknown))), diagnose.FactYes("leadership_back", true), diagnose.FactYes("over", false)}
		},
	},
	{
		class: diagnose.RestartBurst, of: []diagnose.LogKind{diagnose.LogFetchUnknown},
		when:     Scope.lostSessionsTogether,
		headline: "Clients of {where} lost their fetch sessions together, harmless so far", urgency: diagnose.CanWait,
		says:    "{clients} got one FETCH_SESSION_ID_NOT_FOUND each, as after a restart, but no line shows one. No records are lost; after a restart it ends by itself.",
		decides: "whether the broker restarted just before, or its session cache is full", facts: useOwnStep,
		rest: []diagnose.Alternative{{Class: diagnose.CacheThrash, Because: "a full cache can evict several clients at once, too"}},
	},
	{
		class: diagnose.CacheThrash, of: []diagnose.LogKind{diagnose.LogFetchUnknown, diagnose.LogSessionUnknown}, beside: []diagnose.LogKind{diagnose.LogFetchRefused, diagnose.LogCacheSessions, diagnose.LogCacheEvictions, diagnose.LogSoftwareVersion},
		when:     Scope.keepsLosingSessions,
		headline: "The fetch session cache of {where} is thrashing",
		says:     "Its clients got {n} FETCH_SESSION_ID_NOT_FOUND in {time}. They still consume; their full fetches cost broker CPU and network.",
		decides:  whoHoldsSessions, rest: notTheCache,
		facts: Scope.findOldBrokerFact,
	},
	{
		class: diagnose.Undecided, of: []diagnose.LogKind{diagnose.LogFetchTransport}, without: append([]diagnose.LogKind{diagnose.LogNoConnection, diagnose.LogWrongAddress}, LossKinds...),
		when:     Scope.fetchesKeepBreaking,
		recurs:   true,
		headline: "Fetches from {where} break again and again", urgency: diagnose.Today,
		says:    "{n} fetches got no answer in {time}. Those in between may have worked. The session cache has no part in it.",
		decides: "whether the group's lag grows; then " + fetchPath,
	},
	{
		class: diagnose.CacheSaturated, of: []diagnose.LogKind{diagnose.LogFetchRefused}, beside: []diagnose.LogKind{diagnose.LogFetchUnknown, diagnose.LogCacheSessions, diagnose.LogCacheEvictions},
		headline: "New clients get no fetch session from {where}",
		says:     "They still consume; their full fetches cost broker CPU and network.",
		decides:  whoHoldsSessions, rest: notTheCache,
	},
	{
		class: diagnose.Undecided, of: []diagnose.LogKind{diagnose.LogFetchUnknown, diagnose.LogSessionUnknown},
		headline: "Fetch session errors from {where}, harmless so far", urgency: diagnose.CanWait,
		says:    "{n} FETCH_SESSION_ID_NOT_FOUND from {where}. After such an error a client fetches again at once; no record is lost.",
		decides: "whether the broker restarted shortly before, or its session cache is full",
		rest: []diagnose.Alternative{
			{Class: diagnose.RestartBurst, Because: "a broker that restarted has lost its sessions"},
			{Class: diagnose.CacheThrash, Because: "a session in use may have been evicted from a full cache"},
		},
	},
	{
		class: diagnose.EpochMismatch, of: epochErrors, beside: []diagnose.LogKind{diagnose.LogSoftwareVersion},
		headline: "INVALID_FETCH_SESSION_EPOCH from {where} is harmless here", urgency: diagnose.NothingToDo,
		says:    "A fetch was sent twice or out of order. The client opened a new session by itself. No record was lost or read twice.",
		decides: "whether it happens several times in ten minutes",
		facts:   func(Scope) []diagnose.Fact { return []diagnose.Fact{diagnose.FactCount("per_minute", 0)} },
	},
	{
		class: diagnose.Quiet, of: []diagnose.LogKind{diagnose.LogFetchNoHandler},
		says:    "\"Unable to find FetchSessionHandler\" is written when a consumer closes, and means nothing (KAFKA-16029). Clients from 3.7 on don't write it.",
		decides: "the client's version",
	},
	{
		class: diagnose.Quiet, of: []diagnose.LogKind{diagnose.LogFetchTransport}, beside: []diagnose.LogKind{diagnose.LogBrokerStopped, diagnose.LogBrokerStarted}, without: append([]diagnose.LogKind{diagnose.LogFenced, diagnose.LogNoConnection, diagnose.LogWrongAddress}, LossKinds...),
		when: func(c Scope) bool {
			return !c.Where(func(f diagnose.LogFinding) bool { return f.Cause == logs.FetchTimeout }).Has(diagnose.LogNoAnswer)
		},
		headline: "Connections to {where} broke", urgency: diagnose.UrgencyUnknown,
		says:    "Fetches got no answer. The line comes from FetchSessionHandler, but the session cache has no part in it.",
		decides: "whether the broker was up, and whether the client's host reaches the address that it advertises",
	},
}

// recurringEpochErrors stands beside fetchRules, because a session that is lost explains no wrong epoch.
var recurringEpochErrors = rule{
	class: diagnose.EpochMismatch, of: epochErrors, beside: []diagnose.LogKind{diagnose.LogSoftwareVersion},
	when:     Scope.keepsGettingEpochErrors,
	headline: "A client of {where} keeps getting INVALID_FETCH_SESSION_EPOCH",
	says:     "It came {n} times in {time}. No records are lost. The client, or a proxy in front of it, probably sends requests twice.",
	decides:  "the client's version, and " + pathOrClient,
	rest:     []diagnose.Alternative{{Class: diagnose.MisroutedSessions, Because: "a proxy that repeats or spreads requests gives the same error"}},
	facts: func(c Scope) []diagnose.Fact {
		n := c.countLines(epochErrors...)
		minutes := c.measureDuration(epochErrors...).Minutes()
		return append(c.findClientFacts(epochErrors...), diagnose.FactCount("per_minute", max(1, float64(int(float64(n)/max(1, minutes))))))
	},
}

// groupRules are the rules about a group that lost nobody, or whose losses follow from
// what they tell of.
var groupRules = []rule{
	{
		class: diagnose.ClientMisconfigured, of: []diagnose.LogKind{diagnose.LogMoveRefused}, facts: withReason(diagnose.LogMoveRefused),
		headline: "New consumers can't join: the group still uses the classic protocol", urgency: diagnose.Today,
		says:    "They have group.protocol=consumer, the old ones don't. The old ones go on; each new one ends with an error.",
		decides: "group.consumer.migration.policy of the brokers, and whether the old consumers have an assignor of your own",
	},
	{
		class: diagnose.Undecided, of: []diagnose.LogKind{diagnose.LogLastTry},
		headline: "A share group is on its last delivery attempt for some records", urgency: diagnose.Today,
		says:    "No consumer has acknowledged them. If this attempt fails too, they are archived unprocessed.",
		decides: "whether its consumers fail at these records, or only need longer than share.record.lock.duration.ms",
		rest:    []diagnose.Alternative{{Class: diagnose.ShareLockShort, Because: "a consumer that is too slow never finishes a record in time"}},
	},
	{
		class: diagnose.Undecided, of: []diagnose.LogKind{diagnose.LogShutOut},
		headline: "A static member is blocked by its own earlier join", urgency: diagnose.Today,
		says:    "It got UNRELEASED_INSTANCE_ID, and has stopped. Start it again once its session has expired, by default after 45 seconds.",
		decides: "whether it joins after that; if not, another process has its group.instance.id",
		rest:    []diagnose.Alternative{{Class: diagnose.DuplicateStaticID, Because: "a second process with that id would be rejected as well, but under a member id of its own"}},
	},
	{
		class: diagnose.DuplicateStaticID, of: []diagnose.LogKind{diagnose.LogFenced}, beside: []diagnose.LogKind{diagnose.LogStaticReplaced},
		says:    "Two processes use the same group.instance.id {instance_id}, and the coordinator fenced one of them. That client stops for good.",
		decides: "which two processes have that id in their configuration",
		facts:   func(c Scope) []diagnose.Fact { return c.findClientFacts(diagnose.LogFenced) },
	},
	{
		class: diagnose.DuplicateStaticID, of: []diagnose.LogKind{diagnose.LogHeartbeatUnknown}, beside: []diagnose.LogKind{diagnose.LogJoined},
		when:    Scope.rejoinedInSameGeneration,
		says:    "A consumer gets UNKNOWN_MEMBER_ID and rejoins, and the group doesn't rebalance. Only a static member does that, when another process takes its group.instance.id.",
		decides: "which two processes have the same group.instance.id in their configuration",
		rest:    []diagnose.Alternative{{Class: diagnose.RollingDeploy, Because: "if it happened once: a new process took the place of one that was about to end"}},
	},
	{
		class: diagnose.GroupMetadataLost, of: []diagnose.LogKind{diagnose.LogOffsetsDeleted}, beside: []diagnose.LogKind{diagnose.LogCoordinatorLost, diagnose.LogNoCoordinator},
		says:    "Somebody deletes the topic __consumer_offsets. Every group loses its committed offsets with it.",
		decides: "who deletes that topic: a topic operator, a script, a person",
	},
	{
		class: diagnose.CoordinatorTrouble, of: []diagnose.LogKind{diagnose.LogGroupNotStored}, beside: []diagnose.LogKind{diagnose.LogFewReplicas},
		says:    "The coordinator can't store the group, so each rebalance ends in the next one. Its partition of __consumer_offsets takes no writes.",
		decides: "whether __consumer_offsets has more in-sync replicas than min.insync.replicas asks for",
	},
	{
		class: diagnose.ClientMisconfigured, of: []diagnose.LogKind{diagnose.LogProtocolMismatch}, facts: withReason(diagnose.LogProtocolMismatch), stalls: true,
		headline: "A consumer can't join: it shares no assignor with the group", urgency: diagnose.Today,
		says:    "Either two applications use the same group id, or the assignment strategy was changed while old members still ran.",
		decides: "which applications use this group.id, and their partition.assignment.strategy",
		rest: []diagnose.Alternative{
			{Class: diagnose.StrayCommits, Because: "two applications with one group id rarely share an assignor"},
			{Class: diagnose.RollingDeploy, Because: "a deploy that changes the assignor in one step is rejected until the last old member has left"},
		},
	},
	{
		class: diagnose.StrayCommits, of: []diagnose.LogKind{diagnose.LogManualAssign}, beside: []diagnose.LogKind{diagnose.LogMemberUnknown, diagnose.LogCommitFailed}, without: append([]diagnose.LogKind{diagnose.LogSessionTimedOut, diagnose.LogMemberFailed, diagnose.LogHeartbeatUnknown}, reasons...),
		when:    func(c Scope) bool { return c.Has(diagnose.LogMemberUnknown, diagnose.LogCommitFailed) },
		says:    "The consumer whose commits are rejected uses assign() and was never a member. It uses the group id of consumers that subscribe.",
		decides: "the group.id of both consumers",
		rest:    []diagnose.Alternative{{Class: diagnose.SessionTimeout, Because: "if the rejected consumer does subscribe, it lost its membership"}},
	},
	{
		class: diagnose.Undecided, of: []diagnose.LogKind{diagnose.LogMemberUnknown}, without: slices.Concat(silences, reasons, []diagnose.LogKind{diagnose.LogHeartbeatUnknown, diagnose.LogJoined, diagnose.LogSynced}),
		when: Scope.committedWithoutJoining, stalls: true,
		headline: "A consumer commits without being a member of its group", urgency: diagnose.Today,
		says:    "It may never have been one: it uses assign(), or hasn't joined yet. Or it had left before. While the group has members, such commits are rejected.",
		decides: "whether it calls assign() or subscribe(), and who else uses its group.id",
		rest: []diagnose.Alternative{
			{Class: diagnose.StrayCommits, Because: "a consumer that uses assign() never joins"}, {Class: diagnose.PollInterval, Because: "one that exceeded max.poll.interval.ms has left, and logs that"},
		},
	},
	{
		class: diagnose.RebalanceTimeout, of: rejections, beside: []diagnose.LogKind{diagnose.LogHeartbeatRebal, diagnose.LogAlreadyRebalance}, without: slices.Concat(silences, reasons, []diagnose.LogKind{diagnose.LogProcessStop}),
		when:     Scope.heartbeatedUntilLost,
		headline: "A consumer didn't rejoin within the rebalance timeout",
		says:     "It wasn't silent: its heartbeats were answered with REBALANCE_IN_PROGRESS until it was evicted. A handler or revoke callback kept it from rejoining.",
		decides:  "what its handler was doing then, and the time per batch against its rebalance timeout (in Java and librdkafka, max.poll.interval.ms)", facts: useOwnStep,
	},
	{
		class: diagnose.NoCoordinator, of: []diagnose.LogKind{diagnose.LogNotCoordinator}, beside: []diagnose.LogKind{diagnose.LogCoordinatorFound},
		when: Scope.isRefusedByItsCoordinator, recurs: true,
		headline: "A group's coordinator keeps refusing it", urgency: diagnose.ActNow,
		says:    "A client got NOT_COORDINATOR {n} times in {time}, although every lookup named {where}. Its group can neither join nor commit.",
		decides: "whether that broker has failed to load the group's partition of __consumer_offsets",
		facts:   func(Scope) []diagnose.Fact { return []diagnose.Fact{diagnose.FactText("refusal", "lasting")} },
	},
	{
		class: diagnose.CoordinatorTrouble, of: []diagnose.LogKind{diagnose.LogNotCoordinator}, beside: []diagnose.LogKind{diagnose.LogMemberFailed, diagnose.LogCoordinatorLost}, without: reasons, stalls: true,
		when: Scope.keepsAskingWrongCoordinator, recurs: true,
		says:    "A client got NOT_COORDINATOR {n} times: another broker coordinates its group.",
		decides: "which broker leads the group's partition of __consumer_offsets",
		rest:    []diagnose.Alternative{{Class: diagnose.RollingDeploy, Because: "after a roll of the brokers this is normal for a few seconds"}},
	},
	{
		class: diagnose.RebalanceStorm, of: []diagnose.LogKind{diagnose.LogRebalanceBegan, diagnose.LogJoined, diagnose.LogSynced}, beside: []diagnose.LogKind{diagnose.LogStabilized, diagnose.LogRejoin, diagnose.LogMemberUnknown},
		without: append([]diagnose.LogKind{diagnose.LogMemberFailed, diagnose.LogMemberExpired, diagnose.LogSessionTimedOut, diagnose.LogHeartbeatUnknown, diagnose.LogProcessStop}, reasons...),
		when:    Scope.keepsRebalancing, recurs: true, stalls: true, givesReason: true,
		says:    "The group rebalanced again and again within {time}. As far as these lines show, no member timed out.",
		decides: logs.RebalanceCheck,
		rest:    []diagnose.Alternative{{Class: diagnose.RollingDeploy, Because: "members of a deploy that join one after the other do this for a while"}},
	},
	{
		class: diagnose.Undecided, of: []diagnose.LogKind{diagnose.LogAlreadyRebalance, diagnose.LogHeartbeatRebal}, without: append([]diagnose.LogKind{diagnose.LogJoined, diagnose.LogSynced}, LossKinds...),
		when: func(c Scope) bool {
			return c.measureDuration(diagnose.LogAlreadyRebalance, diagnose.LogHeartbeatRebal) >= 5*time.Minute
		},
		stalls: true, recurs: true,
		says:    "One rebalance hasn't ended for {time}. Which member the group waits for isn't in these lines; it may be this one.",
		decides: "the group's members, and a thread dump of this client",
		rest: []diagnose.Alternative{
			{Class: diagnose.RebalanceTimeout, Because: "a member, perhaps this one, doesn't come back to poll"}, {Class: diagnose.RebalanceStorm, Because: "new rounds may begin before the old one ends"},
		},
	},
	{
		class: diagnose.Undecided, of: []diagnose.LogKind{diagnose.LogCommitEarly}, without: LossKinds,
		headline: "Commits failed during a rebalance, harmless so far", urgency: diagnose.CanWait,
		says: "Normally the client commits again once the rebalance is over. Some records may be read twice.", givesReason: true,
		decides: logs.RebalanceCheck,
		rest:    []diagnose.Alternative{{Class: diagnose.RollingDeploy, Because: "each deploy rebalances the group"}, {Class: diagnose.RebalanceStorm, Because: "if it comes again and again"}},
	},
	{
		class: diagnose.Undecided, of: []diagnose.LogKind{diagnose.LogRebalanceBegan}, beside: []diagnose.LogKind{diagnose.LogStabilized}, without: LossKinds,
		when:     func(c Scope) bool { return c.measureRebalance() > slowRebalance },
		headline: "A rebalance waited {rebalance} for a member", urgency: diagnose.Today,
		says:    "If that is the group's rebalance timeout, the member was evicted: old brokers don't log that.",
		decides: "which consumer rejoined late, and what its handler was doing then",
		rest:    []diagnose.Alternative{{Class: diagnose.RebalanceTimeout, Because: "a member that doesn't rejoin in time is dropped"}},
	},
	{
		class: diagnose.Undecided, of: []diagnose.LogKind{diagnose.LogRebalanceBegan}, beside: []diagnose.LogKind{diagnose.LogStabilized},
		without: slices.Concat(LossKinds, []diagnose.LogKind{diagnose.LogProcessStop, diagnose.LogStaticReplaced}),
		when: func(c Scope) bool {
			return c.Where(func(f diagnose.LogFinding) bool { return f.Reason == "" }).Has(diagnose.LogRebalanceBegan)
		},
		says:    "The group rebalanced, and this broker is too old to log why. A member joined, left or was evicted.",
		decides: "the consumers' logs at that time",
		rest:    []diagnose.Alternative{{Class: diagnose.RollingDeploy, Because: "each deploy rebalances the group"}},
	},
	{
		class: diagnose.RollingDeploy, of: []diagnose.LogKind{diagnose.LogStaticReplaced}, beside: []diagnose.LogKind{diagnose.LogProcessStop, diagnose.LogJoined, diagnose.LogSynced, diagnose.LogStabilized}, without: append([]diagnose.LogKind{diagnose.LogEnded}, LossKinds...),
		says:    "A static member was replaced by another process with its id, as a restart does. That needs no rebalance.",
		decides: "whether somebody deployed",
		rest:    []diagnose.Alternative{{Class: diagnose.DuplicateStaticID, Because: "two processes with one instance id look alike until one is fenced"}},
	},
	{
		class: diagnose.TopicMissing, of: statingKinds, without: LossKinds, when: Scope.lostSubscribedTopic,
		headline: "A consumer rejoined because a subscribed topic left the metadata", urgency: diagnose.Today,
		says:    "The topic was deleted, the client may no longer describe it, or a broker's answer lacked it. The consumer doesn't read it meanwhile.",
		decides: "that each subscribed topic is in kafka-topics --list, with the client's user", facts: useOwnStep,
	},
	{
		class: diagnose.Undecided, of: statingKinds, beside: returning, without: append([]diagnose.LogKind{diagnose.LogEnded, diagnose.LogProcessStop}, LossKinds...),
		when: Scope.statesOwnReason, givesReason: true,
		headline: "The group rebalanced; harmless unless it keeps doing so", urgency: diagnose.CanWait,
	},
	{
		class: diagnose.RollingDeploy, of: []diagnose.LogKind{diagnose.LogJoined, diagnose.LogSynced, diagnose.LogStabilized}, beside: movedKinds, without: append([]diagnose.LogKind{diagnose.LogEnded}, LossKinds...),
		when: func(c Scope) bool { return c.Has(movedKinds...) }, givesReason: true,
		says:    "The rebalance ended.",
		decides: "the member count before and after, and whether somebody deployed or scaled",
	},
	{
		class: diagnose.CoordinatorTrouble, of: []diagnose.LogKind{diagnose.LogNotCoordinator}, beside: []diagnose.LogKind{diagnose.LogCoordinatorLost}, without: append([]diagnose.LogKind{diagnose.LogNoConnection, diagnose.LogNoCoordinator}, LossKinds...),
		headline: "The group's coordinator moved to another broker", urgency: diagnose.CanWait,
		says:    "A request got NOT_COORDINATOR. As far as these lines show, no member was evicted. For seconds after a broker's restart that is normal. If it repeats, the new coordinator can't load or write __consumer_offsets.",
		decides: "whether a broker was restarted, and whether later commits worked",
	},
	{
		class: diagnose.Undecided, of: []diagnose.LogKind{diagnose.LogCoordinatorLost}, beside: []diagnose.LogKind{diagnose.LogCoordinatorFound}, without: append([]diagnose.LogKind{diagnose.LogNoConnection, diagnose.LogNoCoordinator}, LossKinds...),
		when: Scope.keepsLosingCoordinator, recurs: true, stalls: true,
		headline: "A client keeps losing its coordinator", urgency: diagnose.Today,
		says:    "It lost it {n} times within {time}, and didn't join afterwards.",
		decides: "that the coordinator in the line is up, and that the client's host reaches its advertised address",
		rest:    []diagnose.Alternative{{Class: diagnose.AdvertisedAddress, Because: "any broker names the coordinator, also one that the client can't reach"}, {Class: diagnose.CoordinatorTrouble, Because: "that broker may be down or overloaded"}},
	},
	{
		class: diagnose.Undecided, of: []diagnose.LogKind{diagnose.LogCoordinatorLost}, without: append([]diagnose.LogKind{diagnose.LogNoConnection, diagnose.LogNoCoordinator}, LossKinds...),
		headline: "A client lost its coordinator, and looks for it again", urgency: diagnose.CanWait,
		says:    "After a broker's restart that is normal, and over within seconds.",
		decides: "whether a broker was restarted, and whether the client joined again",
		rest:    []diagnose.Alternative{{Class: diagnose.CoordinatorTrouble, Because: "if it goes on, the group has no working coordinator"}, {Class: diagnose.ClientUnreachable, Because: "a client that is cut off loses its coordinator, too"}},
	},
}

// useOwnStep gives the fact that makes the rule's decides text the first step, in place of the playbook's.
func useOwnStep(Scope) []diagnose.Fact {
	return []diagnose.Fact{diagnose.FactText(logs.CauseFact, string(diagnose.LogKnownError))}
}

// withReason selects the playbook's step for a kind of line, in its client's words.
func withReason(kind diagnose.LogKind) func(Scope) []diagnose.Fact {
	return func(c Scope) []diagnose.Fact {
		var v facts.Values
		v.Text("reason", string(kind))
		if library := c.ofKinds(kind).findLibrary(); library != diagnose.LibraryJava {
			v.Text("library", string(library))
		}

		return v
	}
}

// silences are the lines that say that heartbeats didn't arrive.
var silences = []diagnose.LogKind{diagnose.LogMemberFailed, diagnose.LogMemberExpired, diagnose.LogSessionTimedOut}

var movedKinds = []diagnose.LogKind{diagnose.LogHeartbeatRebal, diagnose.LogAlreadyRebalance, diagnose.LogRebalanceBegan, diagnose.LogProcessStop}

// AboutSessions is what the lines about fetch sessions say.
func (s *Log) AboutSessions() []diagnose.Finding {
	asked := s.selectAskedLines()
	found := asked.keepLatestEpisode(logs.SessionErrors...).judgeSessions(fetchRules, logs.SessionErrors)
	recurring := asked.judgeEpochErrors()

	switch {
	case len(recurring) == 0:
		return found
	case len(found) == 0 || found[0].Class == diagnose.EpochMismatch || found[0].Class == diagnose.Quiet:
		return recurring
	case found[0].Class == diagnose.MisroutedSessions: // it gives both errors
		return found
	default:
		return append(found, recurring...)
	}
}

// judgeEpochErrors returns a finding if INVALID_FETCH_SESSION_EPOCH recurs, unless it ended long before other errors.
func (c Scope) judgeEpochErrors() []diagnose.Finding {
	latest := c.ofKinds(epochErrors...).findLatestEpisode(epochPause)

	_, lastError := c.findTimeSpan(logs.SessionErrors...)
	if !latest.Last.IsZero() && lastError.Sub(latest.Last) > time.Hour {
		return nil
	}

	isEpochError := func(line diagnose.LogFinding) bool { return slices.Contains(epochErrors, line.Kind) }

	return c.keepWithin([]diagnose.LogEpisode{latest}, isEpochError).judgeSessions([]rule{recurringEpochErrors}, epochErrors)
}

// judgeSessions applies the first rule that holds, and says how many earlier errors of some kinds were left out.
func (c Scope) judgeSessions(rules []rule, kinds []diagnose.LogKind) []diagnose.Finding {
	found := c.applyFirstRule(rules)

	isOfKinds := func(line diagnose.LogFinding) bool { return slices.Contains(kinds, line.Kind) }
	for i, f := range found {
		if slices.ContainsFunc(c.S.listCited(f), isOfKinds) {
			found[i].Summary = joinSentences(f.Summary, c.describeEarlierLines(kinds...))
		}
	}

	return found
}

// AboutGroup is what the lines about a group say where the loss of a member doesn't
// explain them.
func (c Scope) AboutGroup() []diagnose.Finding { return c.applyFirstRule(groupRules) }

// applyFirstRule returns the finding of the first rule that holds for these lines.
func (c Scope) applyFirstRule(rules []rule) []diagnose.Finding {
	for _, r := range rules {
		if !c.Has(r.of...) || c.Has(r.without...) {
			continue
		}

		judged := c
		if r.recurs {
			judged = c.keepLatestEpisode(r.of...)
		}

		if r.when == nil || r.when(judged) {
			return []diagnose.Finding{diagnose.NewFinding(r.class, r.describeOutcome(judged), nil)}
		}
	}

	return nil
}

// describeOutcome words a rule that holds, and fills in the placeholders of its texts from the lines.
func (r rule) describeOutcome(c Scope) diagnose.Outcome {
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Urgency: r.urgency, Alternatives: r.rest, Missing: []string{OnlyText},
		Decides:   rewordSettings(r.decides, c.ofKinds(r.of...).findLibrary()),
		Citations: c.citeLines(c.Only(append(slices.Clone(r.of), r.beside...)...)),
	}

	if r.class == diagnose.Undecided {
		o.Answer, o.Aside = diagnose.Unknown, true // it stands behind what is decided
	}

	var names []string
	if r.facts != nil {
		o.Facts = r.facts(c)
	}

	for _, f := range o.Facts {
		names = append(names, " {"+f.Name+"}", " "+f.Text)
	}

	if first, _ := c.findTimeSpan(r.of...); first.IsZero() {
		names = append(names, " in {time}", "", " within {time}", "")
	}

	n := c.countLines(r.of...)
	brokers := cmp.Or(c.nameBrokers(r.of...), c.nameBrokers(r.beside...))
	fill := strings.NewReplacer(append(names, " {client_id}", "", " {instance_id}", "",
		"{timeout}", say.Span(c.findFetchTimeout()), "{rebalance}", say.Span(c.measureRebalance()),
		"{n}", say.Count(n), "{clients}", say.Plural(n, "client", "clients"), "{time}", say.Span(max(c.measureDuration(r.of...), time.Second)), "{where}", cmp.Or(brokers, "a broker"),
	)...)

	o.Subject, o.Headline, o.Summary = cmp.Or(c.Subject, brokers, "fetch sessions"), say.Upper(fill.Replace(r.headline)), fill.Replace(r.says)
	if r.givesReason {
		c.addRebalanceReason(&o)
	}

	if lasted := c.ofKinds(r.of...).measureStall(retryWithin); r.stalls && lasted > 0 {
		if o.Urgency = diagnose.ActNow; !strings.Contains(r.says, "{time}") {
			o.Summary += describeStall(lasted)
		}
	}

	return o
}

// nameBrokers writes "broker 3" or "brokers 1, 2" for those that lines of some kinds name; empty if they name none.
func (c Scope) nameBrokers(kinds ...diagnose.LogKind) string {
	var ids []string
	for _, n := range c.listBrokerIDs(kinds...) {
		ids = append(ids, fmt.Sprint(n))
	}

	switch len(ids) {
	case 0:
		return ""
	case 1:
		return "broker " + ids[0]
	default: // more than eight tell nobody anything
		return "brokers " + strings.Join(ids[:min(len(ids), 8)], ", ")
	}
}

// findClientFacts returns as facts the client id and group.instance.id of the most frequent line of some kinds.
func (c Scope) findClientFacts(kinds ...diagnose.LogKind) []diagnose.Fact {
	most := slices.MaxFunc(c.Only(kinds...), func(a, b int) int { return c.S.All[a].Count - c.S.All[b].Count })
	var v facts.Values
	v.Text("client_id", c.S.All[most].Client)
	v.Text("instance_id", c.S.All[most].Instance)
	return v
}

// losesNewSessions reports whether Java clients get both FETCH_SESSION_ID_NOT_FOUND and INVALID_FETCH_SESSION_EPOCH, and
// only within the first fetches of their sessions.
func (c Scope) losesNewSessions() bool {
	kinds := []diagnose.LogKind{diagnose.LogFetchUnknown, diagnose.LogFetchEpoch}
	old := c.Where(func(f diagnose.LogFinding) bool { return f.High > fewFetches || f.By != "java" })
	return c.Has(diagnose.LogFetchUnknown) && c.Has(diagnose.LogFetchEpoch) && c.countLines(kinds...) >= 3 && !old.Has(kinds...)
}

// findOldBrokerFact returns as a fact the logged version of a broker before 2.5, which evicts sessions in use by mistake
// (KAFKA-9137).
func (c Scope) findOldBrokerFact() []diagnose.Fact {
	var v facts.Values
	for _, i := range c.Only(diagnose.LogSoftwareVersion) {
		f := c.S.All[i]

		var major, minor int
		_, err := fmt.Sscanf(f.Version, "%d.%d", &major, &minor)
		lacksFix := err == nil && (major < 2 || (major == 2 && minor < 5))

		if f.By == "broker" && lacksFix {
			v.Text("broker_version", f.Version)
			break
		}
	}

	return v
}

// rejoinedInSameGeneration reports whether a client got UNKNOWN_MEMBER_ID and rejoined under a new member id in the same generation.
// Only a static member joins without a rebalance, so another process had taken its id. aiokafka never logs "fenced":
// its heartbeats don't name the instance id.
func (c Scope) rejoinedInSameGeneration() bool {
	c = c.withAllEpisodes() // the first join may be days old
	forgotten, _ := c.findTimeSpan(diagnose.LogHeartbeatUnknown)
	joins := c.Where(func(f diagnose.LogFinding) bool { return f.Kind == diagnose.LogJoined && f.Member != "" && f.High > 0 })

	return slices.ContainsFunc(joins.at, func(i int) bool {
		before := c.S.All[i]
		return !before.First.After(forgotten) && joins.Where(func(f diagnose.LogFinding) bool {
			return f.Member != before.Member && f.High == before.High && !f.First.Before(forgotten) && !f.First.IsZero()
		}).Has(diagnose.LogJoined)
	})
}

// keepsAskingWrongCoordinator reports whether a client got NOT_COORDINATOR repeatedly. Errors that a successful join
// has ended, as at any first start, explain no later eviction.
func (c Scope) keepsAskingWrongCoordinator() bool {
	_, lastError := c.findTimeSpan(diagnose.LogNotCoordinator)
	firstLoss, _ := c.findTimeSpan(LossKinds...)

	return c.countLines(diagnose.LogNotCoordinator) >= 2 && !c.JoinedBetween(lastError, firstLoss)
}

// isRefusedByItsCoordinator reports whether NOT_COORDINATOR has outlasted a change of leader, while the client's lookups
// kept naming one broker. In a roll of the brokers they name different ones, or the client gets through in between.
func (c Scope) isRefusedByItsCoordinator() bool {
	const fewestTries = 3

	first, last := c.findTimeSpan(diagnose.LogNotCoordinator)
	hasLasted := c.countLines(diagnose.LogNotCoordinator) >= fewestTries && last.Sub(first) >= health.LongestHandover
	isOver := c.S.E.LogText.To.Sub(last) > staleAfter

	since := c.Where(func(line diagnose.LogFinding) bool { return line.Last.After(first) })
	namesOneBroker := since.countLines(diagnose.LogCoordinatorFound) >= fewestTries && len(since.listBrokerIDs(diagnose.LogCoordinatorFound)) == 1

	return hasLasted && !isOver && namesOneBroker && !since.Has(diagnose.LogJoined, diagnose.LogSynced)
}

// keepsLosingCoordinator: one client lost it more often than a restart explains, and never joined after that.
func (c Scope) keepsLosingCoordinator() bool {
	_, joined := c.findTimeSpan(diagnose.LogJoined, diagnose.LogSynced)
	return c.Where(func(f diagnose.LogFinding) bool {
		return repeatsOften(f) && !joined.After(f.Last)
	}).Has(diagnose.LogCoordinatorLost)
}

// keepsRebalancing reports whether the group rebalanced, or one client joined, more often than in a deploy; or rebalanced twice
// with a member rejected.
func (c Scope) keepsRebalancing() bool {
	rounds := c.countLines(diagnose.LogRebalanceBegan)
	return rounds >= 4 || (rounds >= 2 && c.Has(diagnose.LogMemberUnknown)) || c.Where(func(f diagnose.LogFinding) bool { return f.Count >= 5 }).Has(diagnose.LogJoined, diagnose.LogSynced)
}
