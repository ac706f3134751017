package logs

import (
	"regexp"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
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

	franzRead := func(request string) pattern {
		field := `\breq\W+` + request + `\b` // the order of fields is the logger's
		return noAnswer(franz, "read from broker errored", field+`.*`+readTimeout+`|`+readTimeout+`.*`+field)
	}

	waits := append(of(JoinTimeout,
		noAnswer(java, "cancelled in-flight join_group request", cancelled),
		noAnswer(rdkafka, "timed out joingrouprequest", `(?:/(?P<node>\d+))?: Timed out JoinGroupRequest in flight`),
		noAnswer(rdkafka, "joingroup failed: local:", `Local: (?:Message t|T)imed out`),
		noAnswer(kafkago, "failed to join group", `Failed to join group (?P<group>[^\s:]+): `+readTimeout),
		noAnswer(franz, "join group failed", readTimeout),
		noAnswer(franz, "join and sync loop errored", readTimeout),
		franzRead("JoinGroup"),
		noAnswer("", "[join_group] timed out while waiting for response", ""), // ruby-kafka
		noAnswer(python, "error sending joingrouprequest", `RequestTimedOut`),
		noAnswer(kafkajs, "request joingroup(key: 11", `timed out`),
	), of(SyncTimeout,
		noAnswer(java, "cancelled in-flight sync_group request", cancelled),
		noAnswer(rdkafka, "timed out syncgrouprequest", `(?:/(?P<node>\d+))?: Timed out SyncGroupRequest in flight`),
		noAnswer(kafkago, "failed to sync group", `Failed to sync group (?P<group>[^\s:]+): `+readTimeout),
		noAnswer(franz, "sync group failed", readTimeout),
		franzRead("SyncGroup"),
		noAnswer("", "[sync_group] timed out while waiting for response", ""),
		noAnswer(python, "error sending syncgrouprequest", `RequestTimedOut`),
		noAnswer(kafkajs, "request syncgroup(key: 14", `timed out`),
	)...)

	return append(waits, of(FetchTimeout,
		noAnswer(java, "cancelled in-flight fetch request", `\[Consumer .*`+cancelled),
		noAnswer(rdkafka, "timed out fetchrequest", `(?:/(?P<node>\d+))?: Timed out FetchRequest in flight`),
		noAnswer(sarama, "error processing fetchrequest", `broker/(?P<node>\d+) .*`+readTimeout),
		noAnswer(sarama, "kafka: error while consuming", readTimeout),
		noAnswer(kafkago, "kafka reader got an unknown error reading", readTimeout),
		franzRead("Fetch"),
		noAnswer("", "[fetch] timed out while waiting for response", ""),
		noAnswer(python, "fetch to node", `Fetch to node (?P<node>\d+) failed.*RequestTimedOut`),
		noAnswer(python, "failed fetch messages from", `from (?P<node>\d+).*RequestTimedOut`),
		noAnswer(kafkajs, "request fetch(key: 1,", `timed out`),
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

// noAnswer makes the pattern of a timeout.
func noAnswer(by, word, re string) pattern { return p(diagnose.LogNoAnswer, by, word, re) }
