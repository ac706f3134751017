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
				record, isValid := readRecord(line, match)
				if isValid && findRecord(records, record) < 0 {
					records = append(records, record)
				}
			}
		}
	}

	return records[:min(len(records), maxRecords)]
}

// readRecord takes a match of recordForms. It keeps the partition's name only where Kafka's words say that it is one.
func readRecord(line string, match []string) (_ diagnose.LogRecord, isValid bool) {
	offset, err := strconv.ParseInt(match[3], 10, 64)
	partition := match[1] + "-" + match[2]
	record := diagnose.LogRecord{Checksum: diagnose.SumPartition(partition), Offset: offset, Count: 1}

	before, _, _ := strings.Cut(line, match[0])
	hasKeys := strings.HasPrefix(match[0], "topic") && strings.Contains(match[0], " partition")

	if hasKeys || strings.HasSuffix(before, "partition ") || strings.HasSuffix(before, "exhausted for ") {
		record.Partition = partition
	}

	return record, err == nil && len(match[1]) <= maxName
}

// findRecord returns the index of the record at the same place, or -1.
func findRecord(records []diagnose.LogRecord, wanted diagnose.LogRecord) int {
	return slices.IndexFunc(records, func(known diagnose.LogRecord) bool {
		return known.Offset == wanted.Offset && known.Checksum == wanted.Checksum
	})
}

// addRecords counts the records of one more line.
func addRecords(counted, named []diagnose.LogRecord) []diagnose.LogRecord {
	for _, record := range named {
		i := findRecord(counted, record)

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
	// decodingError finds the exceptions and words with which parsers and deserializers reject the bytes themselves.
	decodingError = regexp.MustCompile(`\b(?:JsonParse|JsonEOF|JsonSyntax|MalformedJson|JsonReader|MismatchedInput|InvalidFormat|` +
		`InvalidProtocolBuffer|BufferUnderflow|MalformedInput)Exception\b|\b(?:JSONDecode|UnicodeDecode|Decode|Syntax)Error\b|` +
		`(?i:magic byte|size of data received by|malformed data)`)
	// bareWrapper is a client's own exception for any failure in a deserializer, where the log has nothing below it.
	bareWrapper = regexp.MustCompile(`(?i)error deserializing .*for partition|can't deserialize data`)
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
		if findRecord(t.records, record) < 0 && len(t.records) < maxRecords {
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

	isRootDecoder := t.root == "" || decodingError.MatchString(t.root) || bareWrapper.MatchString(t.root)

	return isRootDecoder && !otherFailure.MatchString(t.reason.text) && !otherFailure.MatchString(t.root)
}
