package classpages

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// withCommand puts a call of one of Kafka's tools below the text that introduces it.
func withCommand(text, tool, options string) string {
	return text + "\n\n" + richtext.MarkdownCodeBlock(tool+`.sh --bootstrap-server "$BOOTSTRAP" `+options)
}

func describeGroup(text, options string) string {
	return withCommand(text, "kafka-consumer-groups", "--describe "+options+"--group \"$GROUP\"")
}

var (
	showOffsets   = describeGroup("Run this twice, and compare the committed offsets under `CURRENT-OFFSET`:", "")
	showLag       = describeGroup("Run this twice. `LOG-END-OFFSET` grows with the writes, and `LAG` falls if the group is catching up.", "")
	showMembers   = describeGroup("This shows each partition's consumer and committed offset:", "")
	showEvictions = describeGroup(showRemovals+" This lists the current members:", "--members ")
	showState     = describeGroup("This shows the group's state, which is `Stable` between rebalances:", "--state ")
	showBrokers   = withCommand("This sends a request to each broker that the cluster lists, and prints a line for each:", "kafka-broker-api-versions", `| grep "id:"`)
)

const (
	showRemovals   = "The coordinator's `server.log` says when a member leaves or is removed."
	showPolls      = "If you export the client's `time-between-poll-max`, it should stay below `max.poll.interval.ms`. "
	showGeneration = "The *generation* counts a group's rebalances. For a classic group, search the brokers' `server.log` for `Stabilized group`: each such line has the group's name and its new generation."
	showSessions   = "The broker's `NumIncrementalFetchSessions` metric counts the sessions."
	showCache      = showSessions + " `IncrementalFetchSessionEvictionsPerSec` counts the evictions."
	showErrors     = "A broker counts errors in its `ErrorsPerSec` metric, by request type and error code."
)

// gauges say where to read what a runbook has people verify.
var gauges = map[diagnose.Class]string{
	"anomaly":               "The brokers' `MessagesInPerSec` metric counts the writes to each topic. " + showErrors,
	"access-denied":         "Each denied request adds a line to `kafka-authorizer.log`.",
	"advertised-address":    "Test its host and port from a client's machine, for example with `nc -vz`.",
	"application-error":     "`kafka-consumer-groups.sh --describe` shows them under `CURRENT-OFFSET`.",
	"broker-down":           showBrokers,
	"broker-overloaded":     "The broker's metric is `TotalTimeMs`, with `request=Produce`.",
	"broker-unresponsive":   showBrokers,
	"cache-near-limit":      showSessions,
	"cache-saturated":       showSessions,
	"cache-thrash":          showCache + " " + showErrors,
	"client-unreachable":    showEvictions,
	"connect-task-failed":   "Connect's REST API has the status at `/connectors/NAME/status`.",
	"controller-trouble":    "The first command on this page shows both.",
	"coordinator-trouble":   showRemovals,
	"crash-loop":            showOffsets,
	"dead-session-turnover": showCache + " " + showErrors,
	"disk-full":             "Run `df -h` on the broker.",
	"duplicate-static-id":   showErrors,
	"epoch-mismatch":        showErrors,
	"follower-churn":        showCache,
	"group-metadata-lost":   showGeneration,
	"group-without-members": showMembers,
	"hot-partition":         showLag,
	"join-sync-race":        showMembers,
	"lag-stable-group":      showLag,
	"leaking-client":        showCache,
	"login-failed":          "Each failed login adds a `Failed authentication` line to `server.log`.",
	"misrouted-sessions":    showErrors,
	"no-coordinator":        describeGroup("This names the coordinator once there is one:", "--state "),
	"offset-out-of-range":   showOffsets,
	"offset-rewound":        showOffsets,
	"open-transaction":      showOffsets,
	"partitions-offline":    "The first command on this page then lists no partition.",
	"poll-interval":         showPolls + showEvictions,
	"poll-interval-static":  showPolls + showEvictions,
	"process-gone":          showEvictions,
	"process-replaced":      showEvictions,
	"rebalance-storm":       showGeneration,
	"rebalance-timeout":     showState,
	"records-expiring":      showLag,
	"removed-by-admin":      showMembers,
	"restart-burst":         showCache + " " + showErrors,
	"rolling-deploy":        showMembers,
	"session-timeout":       showEvictions,
	"sessions-disabled":     showSessions,
	"sick-leader":           showState,
	"slow-batch":            showOffsets,
	"stray-commits":         showErrors,
	"streams-not-ready":     withCommand("", "kafka-streams-groups", `--describe --group "$GROUP" --state`),
	"stuck-partition":       showOffsets,
	"throttled-client":      showLag,
	"topic-missing":         showOffsets,
	"topic-silent":          "The brokers' `MessagesInPerSec` metric counts the writes to each topic.",
	"under-replicated":      withCommand("This should list no partition:", "kafka-topics", "--describe --under-replicated-partitions"),
	"unowned-partition":     showMembers,
	"writes-rejected":       showErrors,
}
