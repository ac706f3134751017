package logs

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/text/secret"
)

// Fields that many lines share, in the order in which they are tried. A
// pattern's own named group wins.
var (
	groupForms = forms(
		"groupId=", `groupId=([^,\]\s]+)`,
		"group", `\bgroup(?:_?id)?=["']?([^\s"',;)]+)`,
		"Group member (", `Group member \(([^,)]+),`,
		"[Group", `\[Group(?:Id)? ([^\]]+)\]`,
		`Group "`, `Group "([^"]+)"`,
		" group", `(?:to rebalance|Failed to join|Failed to sync|Stabilized|removed dynamic members from|joins|has left|in|for|Joined|joined|synced|joining) group:? ['"]?([^\s'",;:()]+)`,
		"Group ", `Group (\S+) (?:with generation|removed|remove)`,
		"group: ", `\bgroup: ([^\s;,]+)`,
		"heartbeat-thread | ", `heartbeat-thread \| ([^\])\s"]+)`,
	)
	clientIDForms = forms(
		"ReplicaFetcher replicaId=", `(ReplicaFetcher replicaId=\d+, leaderId=\d+, fetcherId=\d+)`,
		"WorkerSinkTask{id=", `WorkerSinkTask\{id=([^}]+)\}`,
		"clientId=", `clientId=([^,\]\s]+)`,
		"#consumer-", `\|([^|\s]+#consumer-\d+)\|`,
		"#consumer-", `\bname=(\S+#consumer-\d+)`,
		"client", `client\.?_?id[=:] ?["']?([^\s"',;]+)`,
	)
	// clientForms name a client by its pod where its own line has no client id.
	clientForms = slices.Concat(clientIDForms, forms("pod=", `\bpod=(\S+)`, "pod/", `\bpod/([\w.-]+)`))
	memberForms = forms(
		"memberId=", `memberId=['"]?([^',"\s)]+)`,
		"member_id", `member_id[= ]["']?([^\s"',;)]+)`,
		"ember ", `(?:Pending member|Member|member) ([\w.+/=-]{4,}) (?:in group|fenced|left|has|sending|temporarily|joins|will|on LeaveGroup|on heartbeat)`,
		"new member", `(?:new member(?: id)?|Adding new member) ([^\s,;()]+)`,
	)
	instanceForms = forms(
		"groupInstanceId=", `groupInstanceId=(?:Some\()?([^,)\]\s]+)`,
		"instanceId=", `instanceId=([^,\]\s]+)`,
		"instance_id=", `instance_id=["']?([^\s"',;]+)`,
		"instance id", `instance id:? ([\w.-]+)`,
		"group instance id Optional[", `group instance id Optional\[([^\]]+)\]`,
	)
	// A broker's id stands alone: what follows "broker:" without a space is a port,
	// and 10 of "broker 10.0.0.7:9092" or "node 7-a" is part of an address or a name.
	nodeForms = forms(
		"ode ", `\b[nN]ode #?(\d+)`+alone, "node=", `\bnode=(\d+)`+alone,
		"roker", `\b[bB]roker(?:[:=]? #?|=)(\d+)`+alone,
		"Server id=", `(?:Broker|Kafka)Server id=(\d+)`+alone, "nodeId=", `nodeId=(\d+)`+alone,
	)
	topicForms = forms(
		"record(s) for", `record\(s\) for ([\w.-]+)`, "{", `([\w.-]+)=(?:UNKNOWN_TOPIC_OR_PARTITION|UNKNOWN_TOPIC_ID|LEADER_NOT_AVAILABLE)(?:[} ]|, |,?$)`,
		"change for ", `partition change for ([\w.-]+)-\d+ `,
		"opic ", `[Tt]opic '?([\w.-]+)'? (?:not present|not found|does not exist)`, "not available: ", `topic not available: ([\w.-]+)`,
	)
	// otherLevels are levels as logfmt, zap, glog, .NET, Serilog, librdkafka and java.util.logging write them.
	otherLevels = regexp.MustCompile(`\b(?:level|lvl)=(?:"|>:)?(\w+)|[\[<](error|warn|warning|info|debug|Error|Warning|Fatal|Debug|Trace)[\]>]|^([IWEF])\d{4} \d\d:|\dZ? +(error|warn|info|debug) |^(fail|crit|warn|info): |\b(ERR|WRN|INF|SEVERE|CRIT|CRITICAL)\b| ([EW]!) |%([0-7])\|`)
	levels      = regexp.MustCompile(`\b(TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL)\b`)
	sources     = regexp.MustCompile(`\(([\w.$]+(?:Logging\.scala|\w):\d+)\)|\b([\w./]+\.go:\d+)|\b([A-Z]\w+:\d+) - `)
)

// pythonMark tells the lines of kafka-python and aiokafka, which copy the Java client's words.
var pythonMark = regexp.MustCompile(`\baiokafka\.[a-z]|max_poll_interval_ms|TopicPartition\(topic=|CommitFailedError|` +
	`(?:^|[^\w.])kafka\.coordinator(?:\.(?:base|consumer|heartbeat))?(?:$|[^\w.])`)

// alone follows a number that no letter, host or port goes on with.
const alone = `(?:[.:-]*[^\w.:-]|[.:-]*$)`

// form is a way to name something: the pattern is tried only where its word
// occurs, since most lines hold few of them.
type form struct {
	word string
	re   *regexp.Regexp
}

// forms takes pairs of a word and a pattern.
func forms(in ...string) []form {
	out := make([]form, 0, len(in)/2)
	for i := 0; i < len(in); i += 2 {
		out = append(out, form{in[i], regexp.MustCompile(in[i+1])})
	}
	return out
}

func (f form) findAll(text string, most int) [][]string {
	if !strings.Contains(text, f.word) {
		return nil
	}
	return f.re.FindAllStringSubmatch(text, most)
}

func first(all []form, text string) string {
	for _, f := range all {
		if !strings.Contains(text, f.word) {
			continue
		}
		if m := f.re.FindStringSubmatch(text); m != nil && !empty(m[1]) {
			return bounded(m[1])
		}
	}

	return ""
}

// empty says that a field holds no name.
func empty(s string) bool {
	if strings.ContainsRune(s, utf8.RuneError) {
		return true // a name with broken bytes would be another name
	}

	switch strings.Trim(s, "'\".") {
	case "", "None", "null", "Optional", "Optional.empty", "none", "nil",
		// Words of prose that stand where a name could.
		"id", "failed", "session", "has", "is", "was", "due", "because", "with", "coordinator", "timed", "management", "and", "the", "to", "member", "request", "in", "for":
		return true
	default:
		return false
	}
}

// maxName bounds names from a line; Kafka's own limit for them is 249.
const maxName = 249

func bounded(s string) string {
	s = strings.Trim(s, `'"`)
	if !strings.ContainsAny(s, "=:@ ") {
		return cut(secret.MaskTokens(cut(s, 2*maxName)), maxName) // most names, and quicker
	}
	return discreet(s, maxName)
}

// fill sets what the line says about who it concerns.
func fill(f *diagnose.LogFinding, p *pattern, text string) {
	named := map[string]string{}
	if p.re != nil {
		for i, v := range p.re.FindStringSubmatch(text) {
			if n := p.re.SubexpNames()[i]; n != "" && v != "" {
				named[n] = v
			}
		}
	}

	pick := func(name string, from []form) string {
		if v := named[name]; v != "" && !empty(v) {
			return bounded(v)
		}
		return first(from, text)
	}

	clientNames := clientForms
	if f.By == broker { // the pod on a broker's line is the broker's own
		clientNames = clientIDForms
	}

	f.Group, f.Client = pick("group", groupForms), pick("client", clientNames)
	f.Member, f.Instance = pick("member", memberForms), pick("instance", instanceForms)
	f.Detail = discreet(strings.TrimSpace(named["detail"]), 160)
	f.Request, f.HeldBackBy = findRequests(f.Kind, text)

	if f.By == java && pythonMark.MatchString(text) {
		f.By = python
	}
	if len(f.Member) < 16 && !strings.ContainsAny(f.Member, "-0123456789") {
		f.Member = "" // a word, no id
	}

	if n, err := strconv.ParseInt(pick("node", nodeForms), 10, 32); err == nil && n >= 0 {
		id := int32(n)
		f.Node = &id
	}

	if n, err := strconv.ParseFloat(named["n"], 64); err == nil && n >= 0 && n < 1e15 {
		f.Low = int64(n)
		f.High = f.Low
	}
}

// levelOf is a line's level as it is written.
func levelOf(text string) string {
	text = text[:min(len(text), maxHead)]
	if m := levels.FindString(text); m != "" {
		return m
	}

	if m := otherLevels.FindStringSubmatch(text); m != nil {
		return strings.Join(m[1:], "")
	}

	return ""
}

const levelWarn, levelError, levelFatal = "WARN", "ERROR", "FATAL"

// normalizeLevel gives log4j's name for a level. Numbers are those of syslog and pino.
func normalizeLevel(level string) string {
	switch level = strings.ToUpper(cut(level, 10)); level {
	case "WARNING", "WRN", "W!", "W", "4", "40":
		return levelWarn
	case "ERR", "E!", "E", "SEVERE", "FAIL", "3", "50":
		return levelError
	case "CRIT", "CRITICAL", "PANIC", "F", "0", "1", "2", "60":
		return levelFatal
	case "INF", "I", "5", "6", "30":
		return "INFO"
	case "7", "20":
		return "DEBUG"
	}

	return level
}

// weighLevel is 0 below a warning.
func weighLevel(level string) int {
	return slices.Index([]string{levelWarn, levelError, levelFatal}, level) + 1
}

func sourceOf(text string) string {
	for _, m := range sources.FindAllStringSubmatch(text, 2) {
		for _, s := range m[1:] {
			if s != "" {
				return cut(s, 120)
			}
		}
	}

	return ""
}
