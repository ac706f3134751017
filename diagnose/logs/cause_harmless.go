package logs

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// harmlessRows are mostly harmless: an unknown error matters more.
var harmlessRows = []*Cause{
	{
		ID: "idle-connection", Class: diagnose.Quiet, Urgency: diagnose.NothingToDo, Weak: true,
		Headline: "Idle connections are closed; harmless by itself",
		Means:    "A broker (connections.max.idle.ms, 10 minutes by default) or a load balancer closes them, and the client reconnects when it needs to.",
		Check:    "only whether sends or commits fail as well; log.connection.close=false silences the line",
		Lines:    []string{"disconnected (after ~ in state UP"},
	}, {
		ID: "node-disconnected", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true, AtStart: true,
		Headline: "A connection to a broker was closed",
		Means:    "Every few minutes, with no other error, that is an idle connection and harmless. Many times a minute, suspect the address or security.protocol.",
		Check:    "whether records still flow, and the interval against connections.max.idle.ms",
		Lines:    []string{`disconnected. ~ Node -?\d+ disconnected`},
	}, {
		Kind: diagnose.LogHeartbeatRebal, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "The group rebalances, and these lines don't say why",
		Means:    "Members learn of a rebalance by REBALANCE_IN_PROGRESS, and rejoin. That is normal when one joins or leaves; if it repeats, one is too slow or keeps restarting.",
		Check:    RebalanceCheck,
		Codes:    []string{"REBALANCE_IN_PROGRESS"},
	}, {
		Kind: diagnose.LogAlreadyRebalance, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "The group rebalances, and these lines don't show the end",
		Means:    "A consumer rejoins at its next poll. If the line repeats for long, usually its handler keeps it from polling, and the group waits for it.",
		Check:    "whether it joined afterwards; if not, a thread dump of it",
	}, {
		ID: "session-ended", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A Sarama consumer's session ended",
		Means:    "Every rebalance and shutdown ends it, and so does a ConsumeClaim that returns. It reads again only when the application calls Consume() again.",
		Check:    "that Consume() is called in a loop, and the errors that it returns",
		Lines:    []string{"loop check partition number ~ will exit"},
	}, {
		ID: "api-version-probe", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true, AtStart: true,
		Headline: "A client can't decode the answer to its first request",
		Means:    "Brokers before 2.4 answer ApiVersions in an older format, and the client then asks again in that one.",
		Check:    "whether the client connected afterwards; if not, what is behind that port",
		Lines:    []string{"for apiversion v3 ~ Protocol (?:parse failure|read buffer underflow)"},
	}, {
		Kind: diagnose.LogRebalanceBegan, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A group began to rebalance",
		Means:    "That is normal when a member joins or leaves. If it repeats, a member keeps restarting or changes its subscription.",
		Check:    "the reason in that line, and how often it comes",
	}, {
		Kind: diagnose.LogBrokerStopped, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A broker shut down",
		Means:    "I recognise no error before it, so a signal probably stopped it.",
		Check:    "who stopped it (pod events, systemd's journal), and whether it runs again",
	}, {
		Kind: diagnose.LogRejoin, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A consumer joins its group, and these lines don't say why",
		Means:    "That is normal at a start. If it repeats or hangs, another member is slow or restarting, or the coordinator can't be reached.",
		Check:    RebalanceCheck,
	}, {
		ID: "nothing-to-commit", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A consumer commits with no new offset",
		Means:    "It has stored none since its last commit or rebalance. That is harmless while its offsets advance.",
		Check:    "the group's lag; with enable.auto.offset.store=false, that the application stores offsets",
		Lines:    []string{"local: no offset stored"},
	}, {
		ID: "routine", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true, AtStart: true,
		Headline: "A broker's answer is a routine part of the protocol",
		Means:    "The client joins, retries or goes on by itself. It explains no outage.",
		Check:    "whether the client went on afterwards, and its other errors",
		Codes: []string{
			"MEMBER_ID_REQUIRED", "DUPLICATE_SEQUENCE_NUMBER", "ELECTION_NOT_NEEDED", "OPERATION_NOT_ATTEMPTED", "OFFSET_MOVED_TO_TIERED_STORAGE",
			"STALE_MEMBER_EPOCH", "SHARE_SESSION_NOT_FOUND", "INVALID_SHARE_SESSION_EPOCH", "FENCED_STATE_EPOCH",
		},
		Lines: []string{"duplicatesequenceexception", "needs a valid member id", "broker: no more messages"},
	}, {
		ID: "telemetry", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait, Weak: true,
		Headline: "A broker rejects a client's telemetry",
		Means:    "Only the client's pushed metrics are affected.",
		Check:    "telemetry.max.bytes and the subscriptions in kafka-client-metrics",
		Codes:    []string{"UNKNOWN_SUBSCRIPTION_ID", "TELEMETRY_TOO_LARGE"},
	}, {
		ID: "log-recovery", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true,
		Headline: "A broker recovers its logs after an unclean shutdown",
		Means:    "It serves nothing until that ends. A restart meanwhile begins the recovery again.",
		Check:    "why it was killed, that no probe ends it early, and num.recovery.threads.per.data.dir",
		Lines:    []string{"recovering unflushed segment", "no clean shutdown file was found"},
	}, {
		ID: "duplicate-client-id", Class: diagnose.ClientMisconfigured, Urgency: diagnose.CanWait, Weak: true,
		Headline: "Two clients in one JVM have the same client.id",
		Means:    "Both work, but the second one's JMX metrics are missing.",
		Check:    "that each has its own client.id, and that old clients are closed",
		Lines:    []string{"instancealreadyexistsexception: kafka", "error registering appinfo mbean"},
	}, {
		ID: "unused-setting", Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true, AtStart: true,
		Headline: "A client ignores a setting",
		Means:    "It is misspelled, or meant for a serializer or another kind of client, which is harmless.",
		Check:    "the setting's spelling",
		Lines:    []string{"was supplied but isn't a known config", "were supplied but are not used yet", "property and will be ignored by this"},
	}, {
		Kind: diagnose.LogNoOffset, Class: diagnose.Undecided, Urgency: diagnose.UrgencyUnknown, Weak: true, Playbook: true, AtStart: true,
		Means: "The group has no committed offset there. It is new, or it was empty for longer than offsets.retention.minutes.",
		Check: "when the group last had members, and its auto.offset.reset",
	},

	// Codes that the rules about groups and fetch sessions weigh with other lines.
	{Kind: diagnose.LogMemberUnknown, Codes: []string{"UNKNOWN_MEMBER_ID", "ILLEGAL_GENERATION", "FENCED_MEMBER_EPOCH"}, Lines: []string{"provided generation id is not the current"}},
	{Kind: diagnose.LogNotCoordinator, Codes: []string{"NOT_COORDINATOR"}, Lines: []string{"] not coordinator for group:"}},
	{Kind: diagnose.LogPartitionsLost, Lines: []string{"local: group partition assignment lost"}},
	{Kind: diagnose.LogFenced, Codes: []string{"FENCED_INSTANCE_ID", "UNRELEASED_INSTANCE_ID"}},
	{
		Kind: diagnose.LogProtocolMismatch, Suggests: diagnose.ClientMisconfigured, Playbook: true,
		Means: "New consumers share no assignor with the group, and can't join.",
		Codes: []string{"INCONSISTENT_GROUP_PROTOCOL"}, Lines: []string{"protocol type is incompatible with the other members"},
	},
	{Kind: diagnose.LogGroupGone, Codes: []string{"GROUP_ID_NOT_FOUND"}},
	{Kind: diagnose.LogFetchUnknown, Codes: []string{"FETCH_SESSION_ID_NOT_FOUND"}},
	{Kind: diagnose.LogFetchEpoch, Codes: []string{"INVALID_FETCH_SESSION_EPOCH"}},
	{Kind: diagnose.LogRebootstrap, Codes: []string{"REBOOTSTRAP_REQUIRED"}},
}

// RebalanceCheck says where to read why a group rebalances. The consumers' logs come first, since their team can read those.
const RebalanceCheck = `the consumers' logs for a start, a stop or an eviction, or else "Preparing to rebalance" in the coordinator's`
