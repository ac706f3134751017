package cardtest_test

import "slices"

// knownToMislead lists the weakened recordings whose card misleads, by the reason.
var knownToMislead = map[string][]string{
	"Under KIP-848, only the coordinator's error counters tell an admin's removal from an eviction.": {
		"removed-by-admin/lab-4.4.0-java-848-1 without Prometheus",
	},
	"The group kept its members through its coordinator's freeze, and nothing else shows that freeze.": {
		"seed-2/java-frozen-coordinator/full without the watcher",
		"seed-2/java-frozen-coordinator/full without earlier snapshots",
		"seed-2/java-frozen-coordinator/full without Prometheus",
		"seed-2/java-frozen-coordinator/full+log without the watcher",
		"seed-2/java-frozen-coordinator/full+log without earlier snapshots",
		"seed-2/java-frozen-coordinator/full+log without Prometheus",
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
		"seed-2/java-leader-stalls/restricted+log without Kafka",
		"seed-2/kafka-go-crash-back-off/restricted+log without Kafka",
	},
	"A broker's restart or gap in its scrapes falls near the loss, and only commits show that it didn't matter.": {
		"rolling-deploy/run-rolling-deploy-3.9.2-librdkafka-biq6-during without the offsets topic",
	},
	"Without records, consumers that are killed while they wait in a rebalance seem to hold it up.": {
		"killed-in-rebalance without the offsets topic",
	},
	"A late rebalance callback passes the poll limit too, and the log says only that.": {
		"seed-1/java-848-late-in-callback/full+log without the offsets topic",
		"seed-1/java-late-in-callback/full+log without the offsets topic",
		"seed-1/java-late-in-callback/full+log without names in the log",
		"seed-2/java-848-late-in-callback/full+log without the offsets topic",
	},
	"A frozen coordinator keeps members past their session, as heartbeats would.": {
		"coordinator-trouble/frozen-one-group-4.4.0 without Prometheus",
		"coordinator-trouble/near-one-group-4.4.0 without Prometheus",
	},
	"Samples of lag date a stall too roughly, so another timer fits, or an earlier eviction leads.": {
		"poll-interval/kip848-records-4.4.0 without the offsets topic",
		"crash-after-poll-timeout without the offsets topic",
		"revoke-then-commit without the offsets topic",
	},
	"Without its timers, a poll limit near 45 s looks like the default session timeout. The card asks before any change.": {
		"seed-2/spring-retries/restricted+log without the log",
	},
	"Nothing dates the lost member's stall, so the next stall leads, whose first step warns of a restart.": {
		"sampled-slow-batches without earlier snapshots",
		"streams without the offsets topic",
	},
	"Both deadlines are due, and without the LeaveGroup counter the commoner poll timeout leads, under a neutral headline.": {
		"rebalance-timeout/run-rebalance-timeout-4.4.0-java-ben2-during without Prometheus",
		"revoke-again without Prometheus",
		"revoke-first without Prometheus",
		"revoke-then-close without Prometheus",
		"seed-1/java-late-in-callback/full without Prometheus",
		"seed-1/java-late-in-callback/full+log without Prometheus",
		"seed-2/franz-go-late-in-handler/full without Prometheus",
		"seed-2/java-late-in-callback/full without Prometheus",
	},
	"Only earlier snapshots show who was a member since when, and that a rebalance waited.": {
		"rebalance-timeout/run-rebalance-timeout-4.4.0-java-ben2-during without earlier snapshots",
		"kip848-freezes-behind without earlier snapshots",
		"revoke-first without earlier snapshots",
		"revoke-then-close without earlier snapshots",
		"seed-1/aiokafka-late-in-callback/full+log without earlier snapshots",
		"seed-1/kafka-go-late-in-handler/full without earlier snapshots",
		"seed-1/kafka-go-late-in-handler/full+log without earlier snapshots",
		"seed-2/aiokafka-late-in-callback/full without earlier snapshots",
		"seed-2/aiokafka-late-in-callback/full+log without earlier snapshots",
		"seed-2/java-leader-stalls/full+log without earlier snapshots",
	},
	"Without its client id, neither its library's timers nor its own return are known.": {
		"one-loop-two-causes without client ids",
		"rebalance-timeout/lab-4.4.0 without client ids",
		"late-or-silent without client ids",
		"seed-2/sarama-late-in-handler/full without client ids",
	},
	"An earlier release stored the loss of the pasted line in a sum, so a person's answer names the loop.": {
		"race-log-forgotten without the watcher",
	},
	"Only the watcher saw the member commit, so more timers fit, and the card warns of a longer session while it asks.": {
		"crash-beside-a-race without the watcher",
	},
	"The watcher hadn't seen the neighbour, whose LeaveGroup request passes for the member's own.": {
		"join-sync-race/live-4.4.0-stable during a neighbour's deploy",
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
