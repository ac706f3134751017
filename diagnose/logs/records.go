package logs

import (
	"slices"
	"strconv"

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
	// ConsumerRecord, Streams, Connect and the Python clients
	"offset", `\btopic ?[=: ] ?['"]?([\w.-]+)['"]?,? partition ?[=: ] ?(\d+),? (?:leader_?[eE]poch ?= ?\w+, )?(?:at )?offset ?[=: ] ?(\d+)(?:[^\w…]|$)`,
)

// findRecords lists the records that the lines of one log record name, each once.
func findRecords(lines ...string) []diagnose.LogRecord {
	var records []diagnose.LogRecord

	for _, line := range lines {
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
		} else if len(counted) < maxRecords {
			counted = append(counted, record)
		}
	}

	return counted
}
