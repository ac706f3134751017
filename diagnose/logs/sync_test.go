package logs_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestSyncThatTimesOut(t *testing.T) {
	const (
		waits   = "only when the group's leader"
		rdkafka = "REQTMOUT [thrd:GroupCoordinator]: GroupCoordinator/3: Timed out "
		sync    = rdkafka + "SyncGroupRequest in flight (after 48010ms, timeout #0)"
		java    = javaInfo + "Cancelled in-flight SYNC_GROUP request with correlation id 8 due to node 2147483644 being disconnected " +
			"(elapsed time since creation: 30004ms, elapsed time since send: 30004ms, request timeout: "
	)
	checkSpellings(t, []spelling{
		{"librdkafka", fourTimes(49, sync, "FAIL [thrd:GroupCoordinator]: GroupCoordinator/3: 1 request(s) timed out: disconnect"), diagnose.RequestFailed, waits, "overloaded"},
		{"joins too", fourTimes(49, sync, rdkafka+"JoinGroupRequest in flight (after 33010ms, timeout #0)"), diagnose.RequestFailed, "Group times out", "overloaded"},
		{"all requests", fourTimes(49, sync, rdkafka+"MetadataRequest in flight (after 60000ms, timeout #1)"), diagnose.BrokerUnresponsive, "overloaded", waits},
		{"fetches too", fourTimes(49, sync, rdkafka+"FetchRequest in flight (after 60000ms, timeout #1)"), diagnose.BrokerUnresponsive, "overloaded", waits},
		{"Java", fourTimes(31, javaInfo+"Disconnecting from node 2147483644 due to request timeout.", java+"30000ms)"), diagnose.RequestFailed, waits, ""},
		{"Java rejoins", fourTimes(31, java+"30000ms)", javaInfo+"Request joining group due to: rebalance failed due to 'null' (DisconnectException)"), diagnose.SickLeader, "leader", ""},
		{"Java's connection broke", stamped(0, java+"90000ms)"), diagnose.RequestFailed, "Connections to a broker break", waits},
		{"kafka-go", fourTimes(40, "Failed to sync group mail: "+ioTimeout), diagnose.RequestFailed, "(SessionTimeout)", ""},
		{"franz-go", fourTimes(70, "WARN sync group failed; group: mail, err: "+ioTimeout, "ERROR join and sync loop errored; group: mail, err: "+ioTimeout), diagnose.RequestFailed, waits, ""},
		{"Python", fourTimes(41, "ERROR Error sending SyncGroupRequest_v3 to node 3 [[Error 7] RequestTimedOutError] -- marking coordinator dead"), diagnose.RequestFailed, waits, ""},
		{"kafkajs", stamped(0, "ERROR [Consumer] Crash: KafkaJSRequestTimeoutError: Request SyncGroup(key: 14, version: 3) timed out"), diagnose.RequestFailed, waits, ""},
		{"Ruby", "ERROR -- : [sync_group] Timed out while waiting for response 9", diagnose.RequestFailed, waits, ""},
	})
}
