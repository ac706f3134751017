package logs_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func findKind(text diagnose.LogText, kind diagnose.LogKind) (diagnose.LogFinding, bool) {
	i := slices.IndexFunc(text.Findings, func(f diagnose.LogFinding) bool { return f.Kind == kind })
	if i < 0 {
		return diagnose.LogFinding{}, false
	}
	return text.Findings[i], true
}

const (
	aiokafkaLeave  = "2031-03-01 10:00:01,120 INFO aiokafka.consumer.group_coordinator: LeaveGroup request succeeded\n"
	aiokafkaRevoke = "2031-03-01 10:00:01,124 INFO aiokafka.consumer.group_coordinator: Revoking previously assigned " +
		"partitions frozenset({TopicPartition(topic='pay', partition=0)}) for group pay\n"
)

func TestPollTimeoutOfEachLibrary(t *testing.T) {
	for name, c := range map[string]struct{ log, by string }{
		"Java": {clientLines("10:00:00", pollLine), "java"},
		"librdkafka": {
			"%4|1930000000.100|MAXPOLL|pay#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) " +
				"exceeded by 12ms (adjust max.poll.interval.ms for long-running message processing): leaving group",
			"librdkafka",
		},
		"kafka-python 2.0": {"WARNING:kafka.coordinator:Heartbeat poll expired, leaving group", "kafka-python"},
		"kafka-python 2.2 and 3": {
			"Consumer poll timeout has expired. This means the time between subsequent calls to poll() was longer " +
				"than the configured max_poll_interval_ms",
			"kafka-python",
		},
		"kafka-python, cut":      {"WARNING kafka.coordinator.heartbeat: Consumer poll timeout has expired.", "kafka-python"},
		"aiokafka":               {aiokafkaLeave + aiokafkaRevoke, "kafka-python"},
		"aiokafka, newest first": {aiokafkaRevoke + aiokafkaLeave, "kafka-python"},
	} {
		found, ok := findKind(read(t, c.log), diagnose.LogPollTimeout)
		if !ok || found.By != c.by {
			t.Errorf("%s: poll timeout found: %v, by %q, want by %q", name, ok, found.By, c.by)
		}
	}
}

func TestLinesThatAreNoPollTimeout(t *testing.T) {
	const stock = "Commit cannot be completed since the group has already rebalanced and assigned the partitions to " +
		"another member. This means that the time between subsequent calls to poll() was longer than the configured "
	const logger = "2031-03-01 10:00:01,122 INFO aiokafka.consumer"

	for name, c := range map[string]struct {
		log  string
		kind diagnose.LogKind
	}{
		"Java's rejected commit":   {"CommitFailedException: " + stock + "max.poll.interval.ms", diagnose.LogCommitFailed},
		"Python's rejected commit": {"kafka.errors.CommitFailedError: " + stock + "max_poll_interval_ms", diagnose.LogCommitFailed},
		"aiokafka stops":           {aiokafkaLeave, diagnose.LogLeaveSent},
		"aiokafka starts again": {
			aiokafkaLeave + logger + ".group_coordinator: Revoking previously assigned partitions set() for group pay",
			diagnose.LogLeaveSent,
		},
		"aiokafka subscribes anew": {
			logger + ".consumer: Unsubscribed all topics or patterns and assigned partitions\n" + aiokafkaLeave + aiokafkaRevoke,
			diagnose.LogLeaveSent,
		},
		"another member revokes": {
			aiokafkaLeave + logger + ".group_coordinator: Heartbeat failed for group pay because it is rebalancing\n" + aiokafkaRevoke,
			diagnose.LogLeaveSent,
		},
		"a later rebalance": {aiokafkaLeave + strings.Replace(aiokafkaRevoke, "10:00:01", "10:00:04", 1), diagnose.LogLeaveSent},
	} {
		text := read(t, c.log)
		_, isPollTimeout := findKind(text, diagnose.LogPollTimeout)
		_, isKnown := findKind(text, c.kind)
		if isPollTimeout || !isKnown {
			t.Errorf("%s: want %s and no poll timeout: %+v", name, c.kind, text.Findings)
		}
	}
}

func TestSessionTimeoutNamesTheSilentCoordinator(t *testing.T) {
	const line = "%4|1930000000.100|SESSTMOUT|pay#consumer-1| [thrd:main]: Consumer group session timed out " +
		"(in join-state steady) after 45012 ms without a successful response from the group coordinator "
	const none = -1

	for end, want := range map[string]int32{
		"(broker 2, last error was Success): revoking assignment and rejoining group":  2,
		"(broker -1, last error was Success): revoking assignment and rejoining group": none,
		"(broker 1004, last err": 1004,
	} {
		found, ok := findKind(read(t, line+end), diagnose.LogSessionTimedOut)

		got := int32(none)
		if found.Node != nil {
			got = *found.Node
		}
		if !ok || got != want || found.High != 45012 {
			t.Errorf("%s: broker %d, want %d: %+v", end, got, want, found)
		}
	}
}

func TestFailedRequests(t *testing.T) {
	const timedOut = "%5|1930000000.100|REQTMOUT|pay#consumer-1| [thrd:GroupCoordinator]: GroupCoordinator/2: Timed out "

	for _, c := range []struct {
		line string
		want diagnose.LogFinding
	}{
		{
			timedOut + "HeartbeatRequest in flight (after 45003ms, timeout #0): possibly held back by preceeding " + //nolint:misspell // librdkafka spells it so
				"OffsetCommitRequest with timeout in 12000ms",
			diagnose.LogFinding{Kind: diagnose.LogNoAnswer, By: "librdkafka", Request: "Heartbeat", HeldBackBy: "OffsetCommit"},
		}, {
			timedOut + "LeaveGroupRequest in flight (after 5003ms, timeout #0): possibly held back by preceeding " + //nolint:misspell // librdkafka spells it so
				"blocking JoinGroupRequest with timeout in 290000ms",
			diagnose.LogFinding{Kind: diagnose.LogNoAnswer, By: "librdkafka", Request: "LeaveGroup", HeldBackBy: "JoinGroup"},
		}, {
			timedOut + "HeartbeatRequest in flight (after 45003ms, timeout #0)",
			diagnose.LogFinding{Kind: diagnose.LogNoAnswer, By: "librdkafka", Request: "Heartbeat"},
		}, {
			"2031/03/01 10:05:05 Failed to join group pay: [25] Unknown Member ID: the member id is not in the current generation",
			diagnose.LogFinding{Kind: diagnose.LogMemberUnknown, By: "kafka-go", Request: "JoinGroup", Group: "pay"},
		}, {
			`{"level":"ERROR","logger":"kafkajs","message":"[Connection] Response OffsetCommit(key: 8, version: 5)",` +
				`"error":"The coordinator is not aware of this member"}`,
			diagnose.LogFinding{Kind: diagnose.LogMemberUnknown, By: "kafkajs", Request: "OffsetCommit"},
		},
	} {
		found, _ := findKind(read(t, c.line), c.want.Kind)

		sameRequests := found.Request == c.want.Request && found.HeldBackBy == c.want.HeldBackBy
		if !sameRequests || found.By != c.want.By || found.Group != c.want.Group {
			t.Errorf("%s:\n got %+v\nwant %+v", c.line, found, c.want)
		}
	}
}
