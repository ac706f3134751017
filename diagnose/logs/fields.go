package logs

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Fields that many lines share, in the order in which they are tried. A pattern's own named group wins.
var (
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
		"access topics: ", `authorized to access topics: \[([\w.-]+)`, "internal topic ", `Existing internal topic ([\w.-]+) has`,
	)
	// otherLevels are levels as logfmt, zap, glog, .NET, Serilog, librdkafka and java.util.logging write them.
	otherLevels = regexp.MustCompile(`\b(?:level|lvl)=(?:"|>:)?(\w+)|[\[<](error|warn|warning|info|debug|Error|Warning|Fatal|Debug|Trace)[\]>]|^([IWEF])\d{4} \d\d:|\dZ? +(error|warn|info|debug) |^(fail|crit|warn|info): |\b(ERR|WRN|INF|SEVERE|CRIT|CRITICAL)\b| ([EW]!) |%([0-7])\|`)
	levels      = regexp.MustCompile(`\b(TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL)\b`)
)

// pythonMark tells the lines of kafka-python and aiokafka, which copy the Java client's words.
var pythonMark = regexp.MustCompile(`\baiokafka\.[a-z]|max_poll_interval_ms|TopicPartition\(topic=|CommitFailedError|` +
	`(?:^|[^\w.])kafka\.coordinator(?:\.(?:base|consumer|heartbeat))?(?:$|[^\w.])`)

// alone follows a number that no letter, host or port goes on with.
const alone = `(?:[.:-]*[^\w.:-]|[.:-]*$)`

// fill sets who a line is about, and its numbers. It returns the reason that the line gives, in the line's own words.
func (r *Reader) fill(f *diagnose.LogFinding, p *pattern, text string) (reason string) {
	named := map[string]string{}
	if p.re != nil {
		for i, v := range p.re.FindStringSubmatch(text) {
			if n := p.re.SubexpNames()[i]; n != "" && v != "" {
				named[n] = v
			}
		}
	}

	if f.By == java && pythonMark.MatchString(text) {
		f.By = python
	}

	pick := func(name string) string {
		if empty(named[name]) {
			return ""
		}
		return bounded(named[name])
	}

	who := names{pick("group"), pick("client"), pick("member"), pick("instance")}.or(r.findNames(p, f.By, text))
	f.Group, f.Client, f.Member, f.Instance = who.group, who.client, who.member, who.instance
	f.Request, f.HeldBackBy = findRequests(f.Kind, text)

	if len(f.Member) < 16 && !strings.ContainsAny(f.Member, "-0123456789") {
		f.Member = "" // a word, no id
	}

	if n, err := strconv.ParseInt(cmp.Or(named["node"], first(nodeForms, text)), 10, 32); err == nil && n >= 0 {
		id := int32(n)
		f.Node = &id
	}

	// A Java client gives the connection to its coordinator the largest int minus the broker's id.
	if n, err := strconv.ParseInt(named["coordinator"], 10, 32); err == nil && n > math.MaxInt32/2 {
		f.Node = new(math.MaxInt32 - int32(n))
	}

	if n, err := strconv.ParseFloat(named["n"], 64); err == nil && n >= 0 && n < 1e15 {
		f.Low = int64(n)
		f.High = f.Low
	}

	reason = cut(strings.TrimSpace(named["detail"]), maxReason)
	setReason(f, reason)

	return reason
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
	case "", "TRACE", "DEBUG", "INFO", levelWarn, levelError, levelFatal:
		return level
	}

	return "OTHER" // an application's field of that name may hold anything
}

// weighLevel is 0 below a warning.
func weighLevel(level string) int {
	return slices.Index([]string{levelWarn, levelError, levelFatal}, level) + 1
}
