package logs

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// maxRecords bounds the records of one finding. A consumer that is stuck names few, again and again.
const maxRecords = 16

// recordForms find a topic, a partition and an offset. No form takes an offset that "…" follows, since that line may
// have been cut in the middle of the number.
var recordForms = forms(
	// Java's "orders-3 at offset 17" and Spring's "orders-3@17"
	" at offset ", `([\w.-]+)-(\d+) at offset (\d+)(?:[^\w…]|$)`,
	"@", `([\w.-]+)-(\d+)@(\d+)(?:\.?$|\.\s|[^\w.…-])`,
	// librdkafka's "orders [3] at offset 17"
	"] at offset ", `([\w.-]+) \[(\d+)\] at offset (\d+)(?:[^\w…]|$)`,
	// "orders[3]@17" and "orders [3] offset 17", as librdkafka's bindings print a message
	"]", `([\w.-]+) ?\[(\d+)\](?: ?@ ?|,? offset[=: ] ?)(\d+)(?:[^\w…]|$)`,
	// ConsumerRecord, Streams, Connect and the Python clients
	"offset", `\btopic ?[=: ] ?['"]?([\w.-]+)['"]?,? partition ?[=: ] ?(\d+),? (?:leader_?[eE]poch ?= ?\w+, )?(?:at )?offset ?[=: ] ?(\d+)(?:[^\w…]|$)`,
)

// findRecords lists the records that the lines of one log record name, each once.
func findRecords(lines ...string) []diagnose.LogRecord {
	var records []diagnose.LogRecord

	for _, line := range lines {
		// "Offset commit failed on partition orders-3 at offset 17" names a position, and no record.
		if strings.Contains(line, "commit failed") {
			continue
		}

		for _, f := range recordForms {
			for _, match := range f.findAll(line, maxRecords) {
				offset, err := strconv.ParseInt(match[3], 10, 64)
				record := diagnose.LogRecord{Partition: match[1] + "-" + match[2], Offset: offset, Count: 1}
				if err == nil && len(match[1]) <= maxName && !slices.Contains(records, record) {
					records = append(records, record)
				}
			}
		}
	}

	return records[:min(len(records), maxRecords)]
}

// addRecords counts the records of one more line.
func addRecords(counted, named []diagnose.LogRecord) []diagnose.LogRecord {
	for _, record := range named {
		i := slices.IndexFunc(counted, func(known diagnose.LogRecord) bool {
			return known.Partition == record.Partition && known.Offset == record.Offset
		})

		if i >= 0 {
			counted[i].Count += record.Count
			counted[i].Malformed += record.Malformed
		} else if len(counted) < maxRecords {
			counted = append(counted, record)
		}
	}

	return counted
}

var (
	// decodingError finds the exceptions with which parsers and deserializers reject their input.
	decodingError = regexp.MustCompile(`(?i)(?:serializ|pars|json|proto(?:col)?buf|avro|decod|unmarshal|format|malformed|` +
		`mismatchedinput|unrecognizedproperty|illegalargument|bufferunderflow|syntax)\w*(?:exception|error)\b`)
	// otherFailure finds the words of a deserializer that couldn't reach a service, or isn't set up for any record.
	otherFailure = regexp.MustCompile(`(?i)connection|timed out|timeout|unreachable|unavailable|unauthorized|forbidden|` +
		`schema.?registry|https?:|error retrieving|(?:schema|class|subject) ?not ?found|trusted packages|no type information`)
)

// noteRecords remembers the records that a line of the trace names. Java names the record in its outermost exception,
// and the reason in its innermost.
func (t *trace) noteRecords(c *candidate) {
	if c.pattern != nil && !c.isError() {
		return
	}

	t.inDeserializer = t.inDeserializer || (c.pattern != nil && c.kind == diagnose.LogBadRecord)

	for _, record := range findRecords(c.text) {
		if !slices.Contains(t.records, record) && len(t.records) < maxRecords {
			t.records = append(t.records, record)
		}
	}
}

// assignRecords gives the records that the trace names to its errors.
func (t *trace) assignRecords() {
	for _, c := range []*candidate{t.reason, t.ended, t.unknown} {
		if c != nil {
			c.finding.Records = slices.Clone(t.records)
		}
	}

	// An error that names several records doesn't say which one is to blame.
	if len(t.records) == 1 && t.blamesContent() {
		t.reason.finding.Records[0].Malformed = 1
	}
}

// blamesContent reports whether the trace is that of a deserializer which has rejected a record's bytes. Clients wrap
// whatever fails in a deserializer in the same exception, an outage of Schema Registry too, so the root cause decides.
func (t *trace) blamesContent() bool {
	if t.reason == nil || !t.inDeserializer {
		return false
	}

	isRootDecoder := t.root == "" || decodingError.MatchString(t.root)

	return isRootDecoder && !otherFailure.MatchString(t.reason.text) && !otherFailure.MatchString(t.root)
}
