package logs

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// refusalRows are requests that a broker understood and refused, most of them an admin's.
var refusalRows = []*Cause{
	{
		ID: "policy", Class: diagnose.RequestFailed, Urgency: diagnose.Today,
		Headline: "A policy of the cluster rejects a request",
		Means:    "Managed services restrict replication factors, partition counts, topic settings and rates.",
		Check:    "the requested values against the limit in the error's message",
		Codes:    []string{"POLICY_VIOLATION"},
	}, {
		ID: "partition-count", Class: diagnose.RequestFailed, Urgency: diagnose.Today,
		Headline: "A partition count or replica assignment is rejected",
		Means:    "Partitions can only be added, and each replica needs a different live broker.",
		Check:    "the request against kafka-topics --describe",
		Codes:    []string{"INVALID_PARTITIONS", "INVALID_REPLICA_ASSIGNMENT"},
		Lines: []string{
			"number of partitions is invalid", "broker: invalid number of partitions",
			"invalidreplicationassignmenterror",
		},
	}, {
		ID: "commit-size", Class: diagnose.LimitReached, Urgency: diagnose.Today, Stalls: true,
		Headline: "An offset commit is too large",
		Means:    "Its metadata or its batch exceeds the brokers' limit, so the offsets aren't stored.",
		Check:    "offset.metadata.max.bytes, and max.message.bytes of __consumer_offsets",
		Codes:    []string{"OFFSET_METADATA_TOO_LARGE", "INVALID_COMMIT_OFFSET_SIZE"},
		Lines: []string{
			"errors.offsetmetadatatoolarge", "commit metadata was too large", "configured maximum for offset metadata", "offset metadata string too large",
			"commit offset data size is not valid",
		},
	}, {
		ID: "group-active", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait,
		Headline: "A group can't be deleted or reset",
		Means:    "That usually means it still has members.",
		Check:    "its members, in kafka-consumer-groups --describe --members",
		Codes:    []string{"NON_EMPTY_GROUP", "GROUP_SUBSCRIBED_TO_TOPIC", "GROUP_DELETION_FAILED"},
		Lines:    []string{"groupnotemptyexception", "can only be reset if the group", "while the consumer group is subscribed to it"},
	}, {
		ID: "feature-off", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait,
		Headline: "The brokers have that feature turned off",
		Means:    "ACLs, topic deletion and delegation tokens each need a broker setting.",
		Check:    "authorizer.class.name, delete.topic.enable or delegation.token.secret.key",
		Codes:    []string{"SECURITY_DISABLED", "TOPIC_DELETION_DISABLED", "DELEGATION_TOKEN_AUTH_DISABLED"},
		Lines:    []string{"delegationtokendisabledexception"},
	}, {
		ID: "delegation-token", Class: diagnose.RequestFailed, Urgency: diagnose.Today,
		Headline: "A delegation token request is rejected",
		Means:    "The token has expired or is another user's, or the client didn't log in with credentials of its own.",
		Check:    "the token's owner, renewers and expiry, in kafka-delegation-tokens --describe",
		Codes: []string{
			"DELEGATION_TOKEN_NOT_FOUND", "DELEGATION_TOKEN_OWNER_MISMATCH", "DELEGATION_TOKEN_REQUEST_NOT_ALLOWED", "DELEGATION_TOKEN_EXPIRED",
			"INVALID_PRINCIPAL_TYPE",
		},
		Lines: []string{
			"unsupportedbyauthenticationexception",
			"delegation token requests are not allowed",
		},
	}, {
		ID: "scram-change", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait,
		Headline: "A request about SCRAM credentials is rejected",
		Means:    "The user doesn't exist or is named twice, or the iteration count is out of range.",
		Check:    "the request against kafka-configs --describe --entity-type users",
		Codes:    []string{"RESOURCE_NOT_FOUND", "DUPLICATE_RESOURCE", "UNACCEPTABLE_CREDENTIAL"},
		Lines:    []string{"illegally referred to resource that does not exist"},
	}, {
		ID: "reassignment", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait,
		Headline: "A reassignment can't be started or cancelled",
		Means:    "A reassignment is still running, there is none to cancel, or the plan names a directory that isn't in log.dirs.",
		Check:    "the plan against kafka-reassign-partitions --list",
		Codes:    []string{"REASSIGNMENT_IN_PROGRESS", "NO_REASSIGNMENT_IN_PROGRESS", "LOG_DIR_NOT_FOUND"},
	}, {
		ID: "feature-update", Class: diagnose.RequestFailed, Urgency: diagnose.CanWait,
		Headline: "A feature level can't be changed",
		Means:    "Some node doesn't support that level, or the downgrade would lose metadata.",
		Check:    "the levels in kafka-features describe, and the version of every node",
		Codes:    []string{"INVALID_UPDATE_VERSION", "FEATURE_UPDATE_FAILED"},
		Lines:    []string{"unable to update finalized features"},
	}, {
		ID: "wrong-endpoint", Class: diagnose.ClientMisconfigured, Urgency: diagnose.Today, Stalls: true,
		Headline: "A client mistakes a controller for a broker, or the reverse",
		Means:    "Brokers belong in bootstrap.servers, controllers in bootstrap.controllers.",
		Check:    "the port that the client connects to",
		Codes:    []string{"MISMATCHED_ENDPOINT_TYPE", "UNSUPPORTED_ENDPOINT_TYPE"},
	}, {
		ID: "share-lock", Class: diagnose.ShareLockShort, Urgency: diagnose.Today,
		Headline: "A share consumer's acknowledgement is rejected",
		Means:    "Its lock on the record had usually expired, so the record is delivered again.",
		Check:    "the time per batch against share.record.lock.duration.ms",
		Codes:    []string{"INVALID_RECORD_STATE"},
	}, {
		ID: "share-sessions", Class: diagnose.LimitReached, Urgency: diagnose.Today, Stalls: true,
		Headline: "A broker has no share session left",
		Means:    "Further share consumers can't fetch from it.",
		Check:    "group.share.max.share.sessions against the number of share consumers",
		Codes:    []string{"SHARE_SESSION_LIMIT_REACHED"},
	}, {
		ID: "invalid-request", Class: diagnose.RequestFailed, Urgency: diagnose.Today, Stalls: true,
		Headline: "A broker rejects a request as malformed",
		Means:    "The client is too new or too old for the broker, sent an invalid value, or isn't a Kafka client.",
		Check:    "the broker's server.log at that time, and the client's version",
		Codes:    []string{"INVALID_REQUEST"},
	}, {
		ID: "server-error", Class: diagnose.RequestFailed, Urgency: diagnose.Today, Stalls: true,
		Headline: "A broker failed at a request (UNKNOWN_SERVER_ERROR)",
		Means:    "The client isn't told why; the broker logs the exception.",
		Check:    "the broker's server.log at that time",
		Codes:    []string{"UNKNOWN_SERVER_ERROR"},
		Lines: []string{
			"unknownserverexception", "unknown broker error", "unexpected (unknown?) server error",
			"unknown: an unexpected server error", "kafka.errors.unknownerror", "kafka::unknownerror",
		},
	},
}
