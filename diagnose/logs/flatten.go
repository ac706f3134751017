package logs

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// record is one log record: its text in one line, and what its wrapping said.
type record struct {
	text  string
	at    stamp
	level string
	// origin is the pod, host or file that it came from.
	origin string
	// hasMessage says that text begins with a message field.
	hasMessage bool
	// stack holds further lines of the same record; head is the record's text for
	// one of them.
	stack []string
	head  string
}

// The fields of JSON records, by what they hold. Loggers: logstash-logback, ECS,
// Logstash, pino, zap, slog, kafkajs, python-json-logger, docker's json-file.
var (
	messageKeys  = []string{"message", "msg", "log", "event", "text", "body", "line", "textPayload", "_raw", "MESSAGE", "Message", "@message", "@m", "content", "LogMessage", "LogEntry", "short_message", "stringValue"}
	envelopeKeys = []string{"logEvent", "_source", "fields", "jsonPayload", "result", "attributes", "content", "log", "body"}
	timeKeys     = []string{"@timestamp", "timestamp", "time", "ts", "timeMillis", "asctime", "datetime", "t", "date", "_time", "@t", "Timestamp", "__REALTIME_TIMESTAMP", "instant", "timeUnixNano", "TimeGenerated"}
	levelKeys    = []string{"level", "log.level", "severity", "levelname", "lvl", "Level", "LogLevel", "@l", "severityText"}
	stackKeys    = []string{"stack_trace", "stacktrace", "error.stack_trace", "exc_info", "stack", "thrown", "exception", "Exception", "@x", "trace", "stackTrace", "throwable"}
	dullKeys     = map[string]bool{"logger": true, "caller": true, "hostname": true, "pid": true, "stream": true}
)

// maxDepth bounds records inside records.
const maxDepth = 5

// unwrap takes a cleaned line apart. A line that holds a JSON object is
// flattened to "message key=value …"; any other is its own text.
func (c *clockOf) unwrap(line string, depth int) record {
	if from := strings.Index(line, `"{""`); from >= 0 && strings.LastIndex(line, `}"`) > from && depth < maxDepth {
		return c.unwrapCells(line, depth)
	}
	if strings.HasSuffix(line, "},") { // copied out of an array
		line = line[:len(line)-1]
	}

	i := strings.IndexByte(line, '{')
	if i < 0 || depth >= maxDepth || !strings.HasSuffix(line, "}") {
		return record{text: line}
	}

	// An object may stand behind a prefix: a collector's, or the message that it adds fields to.
	if strings.Contains(line[:i], "[Consumer") || i > 200 || isTooDeep([]byte(line[i:])) {
		return record{text: line}
	}

	var o map[string]any
	if json.Unmarshal([]byte(line[i:]), &o) != nil || len(o) == 0 {
		return record{text: line}
	}

	r := c.flatten(o, depth)

	// Without a message of its own, the record's words may be in an object that flatten skips.
	if len(r.stack) == 0 && (r.text == "" || (!r.hasMessage && hasSkippedObject(o))) {
		return record{text: line}
	}

	if prefix := line[:i]; !r.hasMessage || levelOf(prefix) != "" || isThrown(prefix) {
		r.text = prefix + r.text
	} else {
		r.at = c.complete(r.at, c.read(prefix, i))
	}

	if thread := word(o, "thread"); thread != "" {
		r.text = "[" + thread + "] " + r.text
	}

	return r
}

func hasSkippedObject(o map[string]any) bool {
	for k, v := range o {
		if _, ok := v.(map[string]any); ok && word(o, k) == "" {
			return true
		}
	}
	return false
}

func (c *clockOf) flatten(o map[string]any, depth int) record {
	var r record
	used := map[string]bool{}
	for k, v := range o {
		if list, ok := v.([]any); ok && len(list) == 1 { // Kibana's fields
			o[k] = list[0]
		}
	}

	for _, k := range envelopeKeys {
		if inner, ok := o[k].(map[string]any); ok && !r.hasMessage && depth < maxDepth {
			if x := c.flatten(inner, depth+1); x.hasMessage {
				r = x
				used[k] = true
			}
		}
	}

	for _, k := range messageKeys {
		if s, ok := o[k].(string); ok && r.text == "" && s != "" {
			r = c.split(s, depth)
			used[k] = true
		}
	}

	for _, k := range stackKeys {
		if stack := listStack(o[k], depth); len(stack) > 0 {
			r.stack = append(r.stack, stack...)
			used[k] = true
		}
	}

	for _, k := range timeKeys {
		if s := word(o, k); s != "" && !r.at.isExact() {
			r.at = c.complete(r.at, c.read(s, len(s)))
		}
		used[k] = true
	}

	for _, k := range levelKeys {
		if s := word(o, k); s != "" && r.level == "" {
			r.level = s
		}
		used[k] = true
	}

	parts := []string{r.text}
	for _, k := range slices.Sorted(maps.Keys(o)) {
		if v := word(o, k); !used[k] && !dullKeys[k] && v != "" {
			parts = append(parts, k+"="+v)
		}
	}

	r.text = strings.TrimSpace(strings.Join(parts, " "))
	return r
}

// split takes a message apart: its first line is the text, the rest the stack;
// it may be a record itself.
func (c *clockOf) split(s string, depth int) record {
	all := lines(s)
	if len(all) == 0 {
		return record{}
	}

	r := c.unwrap(all[0], depth+1)
	r.stack = append(r.stack, all[1:]...)
	r.hasMessage = true

	return r
}

// lines are those of a text that aren't blank.
func lines(s string) []string {
	var out []string
	for l := range strings.Lines(s) {
		if l = cleaned([]byte(l)); l != "" {
			out = append(out, l)
		}
	}
	return out
}

// listStack reads a stack trace that is a string, or an object as log4j2 and logstash write it.
func listStack(v any, depth int) []string {
	if s, ok := v.(string); ok {
		return lines(s)
	}

	o, ok := v.(map[string]any)
	if !ok || depth > maxNesting {
		return nil
	}

	if s, ok := o["stacktrace"].(string); ok {
		return lines(s)
	}

	return append([]string{"Caused by: " + word(o, "name") + ": " + word(o, "message")}, listStack(o["cause"], depth+1)...)
}

// word is a scalar field in words; "" for anything else.
func word(o map[string]any, key string) string {
	switch v := o[key].(type) {
	case string:
		return cleaned([]byte(strings.ReplaceAll(v, "\n", " ")))
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case map[string]any:
		if m, ok := v["message"].(string); ok {
			return cleaned([]byte(strings.ReplaceAll(m, "\n", " ")))
		}
		if code := cmp.Or(word(v, "errorCode"), word(v, "error_code")); code != "" {
			return "errorCode=" + code
		}

		return word(v, "epochSecond") // log4j2's instant
	}

	return ""
}
