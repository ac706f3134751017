// Package kafkaconfig knows the settings of Kafka, librdkafka and the JMX exporter: which keys there are, what they
// mean, and which values to advise. tools/kafkakeys extracts the keys from their own definitions.
package kafkaconfig

import (
	_ "embed" // keys.tsv
	"strings"
	"sync"
)

// KeysTSV has a line for each role and key, which are its first two columns.
//
//go:embed keys.tsv
var KeysTSV string

var names = sync.OnceValue(func() map[string]bool {
	out := map[string]bool{}
	for line := range strings.Lines(KeysTSV) {
		_, rest, _ := strings.Cut(line, "\t")
		name, _, _ := strings.Cut(rest, "\t")
		out[name] = true
	}
	return out
})

// HasKey says that some role and version has a key of that name.
func HasKey(name string) bool { return names()[name] }
