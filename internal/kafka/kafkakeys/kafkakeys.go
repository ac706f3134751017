// Package kafkakeys holds the configuration keys of Kafka and librdkafka, as cmd/kafka-oncall/internal/lint/gen
// extracts them from their own definitions.
package kafkakeys

import (
	_ "embed" // keys.tsv
	"strings"
	"sync"
)

// TSV has a line for each role and key, which are its first two columns.
//
//go:embed keys.tsv
var TSV string

var names = sync.OnceValue(func() map[string]bool {
	out := map[string]bool{}
	for line := range strings.Lines(TSV) {
		_, rest, _ := strings.Cut(line, "\t")
		name, _, _ := strings.Cut(rest, "\t")
		out[name] = true
	}
	return out
})

// Has says that some role and version has a key of that name.
func Has(name string) bool { return names()[name] }
