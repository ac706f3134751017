package cardtest_test

import "slices"

// knownToMislead lists the weakened recordings whose card misleads, by the reason.
var knownToMislead = map[string][]string{
	"The group kept its members through its coordinator's freeze, and nothing else shows that freeze.": {
		"seed-2/java-frozen-coordinator/full without the watcher",
		"seed-2/java-frozen-coordinator/full without earlier snapshots",
		"seed-2/java-frozen-coordinator/full without Prometheus",
		"seed-2/java-frozen-coordinator/full+log without the watcher",
		"seed-2/java-frozen-coordinator/full+log without earlier snapshots",
		"seed-2/java-frozen-coordinator/full+log without Prometheus",
	},
	"A commit that the network blocks ends the polls before the heartbeats, and only the time of the drop shows that.": {
		"cut-off-in-commit without earlier snapshots",
	},
	"Without commits a hang looks like a slow batch, whose first step warns of a restart.": {
		"poll-interval/restarted-hang-inherited without the offsets topic",
		"seed-1/kafkajs-hang-idle-broker/full without the offsets topic",
		"seed-1/kafkajs-hang-idle-broker/full+log without the offsets topic",
	},
	"A log alone doesn't show what the coordinator saw: a crash, a stalled leader, or a member that it kept.": {
		"seed-1/java-frozen-coordinator/restricted+log without Kafka",
		"seed-1/kafka-go-crash-back-off/restricted+log without Kafka",
		"seed-2/java-frozen-coordinator/restricted+log without Kafka",
		"seed-2/kafka-go-crash-back-off/restricted+log without Kafka",
	},
	"A broker's restart or gap in its scrapes falls near the loss, and only commits show that it didn't matter.": {
		"coordinator-trouble/near-one-group-4.4.0 without the offsets topic",
	},
	"A late rebalance callback passes the poll limit too, and a log or samples show only that.": {
		"seed-1/java-late-in-callback/restricted+log without names in the log",
		"seed-1/java-late-in-callback/restricted+log without Kafka",
		"revoke-then-close without the offsets topic",
		"seed-1/java-848-late-in-callback/full+log without the offsets topic",
		"seed-2/java-848-late-in-callback/full+log without the offsets topic",
	},
	"A release that stops polling holds up its rollout's rebalance, whose timeout is then the first to show in samples.": {
		"release-overlaps without the offsets topic",
	},
	"A frozen coordinator keeps members past their session, as heartbeats would.": {
		"coordinator-trouble/frozen-one-group-4.4.0 without Prometheus",
		"coordinator-trouble/near-one-group-4.4.0 without Prometheus",
	},
	"Samples of lag date a stall too roughly, so another timer fits, or an earlier eviction leads.": {
		"abandoned-join without the offsets topic",
		"session-timeout/loop-deploy-under-way without the offsets topic",
		"poll-interval/loop-8-partition-waits without the offsets topic",
	},
	"Without its timers, a poll limit near 45 s looks like the default session timeout. The card asks before any change.": {
		"seed-2/spring-retries/restricted+log without the log",
	},
	"Nothing dates the lost member's stall, so the next stall leads, whose first step warns of a restart.": {
		"streams without the offsets topic",
	},
	"Both deadlines are due, and without the LeaveGroup counter the commoner poll timeout leads.": {
		"join-sync-race/run-join-sync-race-3.7.2-java-bi0y-after without Prometheus",
	},
	"Only earlier snapshots show who was a member since when, and that a rebalance waited.": {
		"young-sink-hangs without earlier snapshots",
		"scale-in-before-restart without earlier snapshots",
		"revoke-then-commit without earlier snapshots",
		"revoke-again without earlier snapshots",
		"killed-in-rebalance without earlier snapshots",
		"abandoned-join without earlier snapshots",
		"rebalance-timeout/run-rebalance-timeout-3.9.2-librdkafka-bhl7-during without earlier snapshots",
		"rebalance-timeout/run-rebalance-timeout-3.9.2-librdkafka-bhl7-after without earlier snapshots",
		"coordinator-trouble/run-coordinator-trouble-4.4.0-java-beyp-after without earlier snapshots",
		"revoke-first without earlier snapshots",
		"revoke-then-close without earlier snapshots",
	},
	"Without its client id, neither its library's timers nor its own return are known.": {
		"poll-interval/aiokafka without client ids",
		"one-loop-two-causes without client ids",
		"rebalance-timeout/lab-4.4.0 without client ids",
	},
	"It commits until a rebalance ends without it, so that only the LeaveGroup counter tells that from a close.": {
		"rebalance-timeout/run-rebalance-timeout-3.7.2-franz-go-bh8l-during without Prometheus",
		"rebalance-timeout/run-rebalance-timeout-3.7.2-franz-go-bh8l-after without Prometheus",
	},
	"A worker commits nothing, so only the moment is known, at which two neighbours lost members too.": {
		"rolling-deploy/reader-connect-worker during a neighbour's deploy",
	},
}

func isKnownToMislead(name string) bool {
	for _, names := range knownToMislead {
		if slices.Contains(names, name) {
			return true
		}
	}

	return false
}
