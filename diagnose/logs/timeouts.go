package logs

import (
	"regexp"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/logcause"
)

// timeoutPatterns are timeouts of the requests that a healthy broker holds back: joins, syncs and fetches.
func timeoutPatterns() []pattern {
	const (
		cancelled   = `node (?P<node>\d+) being.*since send: (?P<n>\d+)ms.*request timeout: (?P<limit>\d+)ms`
		readTimeout = `read tcp .*i/o timeout`
	)
	of := func(id string, all ...pattern) []pattern {
		for i := range all {
			all[i].id = id
		}
		return all
	}
	line := func(by, word, re string) pattern { return p(diagnose.LogNoAnswer, by, word, re) }
	franzRead := func(request string) pattern {
		field := `\breq\W+` + request + `\b` // the order of fields is the logger's
		return line(franz, "read from broker errored", field+`.*`+readTimeout+`|`+readTimeout+`.*`+field)
	}
	waits := append(of(logcause.JoinTimeout,
		line(java, "cancelled in-flight join_group request", cancelled),
		line(rdkafka, "timed out joingrouprequest", `(?:/(?P<node>\d+))?: Timed out JoinGroupRequest in flight`),
		line(rdkafka, "joingroup failed: local:", `Local: (?:Message t|T)imed out`),
		line(kafkago, "failed to join group", `Failed to join group (?P<group>[^\s:]+): `+readTimeout),
		line(franz, "join group failed", readTimeout),
		line(franz, "join and sync loop errored", readTimeout),
		franzRead("JoinGroup"),
		line("", "[join_group] timed out while waiting for response", ""), // ruby-kafka
		line(python, "error sending joingrouprequest", `RequestTimedOut`),
		line(kafkajs, "request joingroup(key: 11", `timed out`),
	), of(logcause.SyncTimeout,
		line(java, "cancelled in-flight sync_group request", cancelled),
		line(rdkafka, "timed out syncgrouprequest", `(?:/(?P<node>\d+))?: Timed out SyncGroupRequest in flight`),
		line(kafkago, "failed to sync group", `Failed to sync group (?P<group>[^\s:]+): `+readTimeout),
		line(franz, "sync group failed", readTimeout),
		franzRead("SyncGroup"),
		line("", "[sync_group] timed out while waiting for response", ""),
		line(python, "error sending syncgrouprequest", `RequestTimedOut`),
		line(kafkajs, "request syncgroup(key: 14", `timed out`),
	)...)
	return append(waits, of(logcause.FetchTimeout,
		line(java, "cancelled in-flight fetch request", `\[Consumer .*`+cancelled),
		line(rdkafka, "timed out fetchrequest", `(?:/(?P<node>\d+))?: Timed out FetchRequest in flight`),
		line(sarama, "error processing fetchrequest", `broker/(?P<node>\d+) .*`+readTimeout),
		line(sarama, "kafka: error while consuming", readTimeout),
		line(kafkago, "kafka reader got an unknown error reading", readTimeout),
		franzRead("Fetch"),
		line("", "[fetch] timed out while waiting for response", ""),
		line(python, "fetch to node", `Fetch to node (?P<node>\d+) failed.*RequestTimedOut`),
		line(python, "failed fetch messages from", `from (?P<node>\d+).*RequestTimedOut`),
		line(kafkajs, "request fetch(key: 1,", `timed out`),
	)...)
}

// reachesLimit says that a line's n is at least its limit. Java writes the same words for a
// request that timed out and for one whose connection broke.
func reachesLimit(re *regexp.Regexp, text string) bool {
	m := re.FindStringSubmatch(text)
	if m == nil {
		return false
	}
	n, _ := strconv.ParseInt(m[re.SubexpIndex("n")], 10, 64)
	limit, _ := strconv.ParseInt(m[re.SubexpIndex("limit")], 10, 64)
	return n >= limit
}
