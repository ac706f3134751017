package lint

import (
	"fmt"
	"regexp"
	"strconv"
)

// formerValue is what an older Kafka took and the bounds in keys.tsv, the newest's, refuse.
type formerValue struct {
	// words matches it; without words it is a number from least up to the present bound.
	words *regexp.Regexp
	least int64
	// took is the last examined version that takes it, refuses the first one known not to.
	took, refuses Version
	fix           string
}

// formerValues come from the ConfigDef of Kafka 2.4.1, 2.8.2, 3.6.2 and 3.9.2.
var formerValues = map[string]formerValue{
	"client.dns.lookup":        {words: regexp.MustCompile(`^default$`), took: Version{2, 8}, refuses: Version{3, 6}, fix: "delete the line"},
	"built.in.metrics.version": {words: regexp.MustCompile(`^0\.10\.0-2\.4$`), took: Version{2, 8}, refuses: Version{3, 6}, fix: "delete the line"},
	"processing.guarantee":     {words: regexp.MustCompile(`^exactly_once(?:_beta)?$`), took: Version{3, 9}, refuses: Version{4, 0}, fix: "exactly_once_v2, from 3.0 on"},
	"upgrade.from":             {words: regexp.MustCompile(`^(?:0\.1[01]\.\d|1\.[01]|2\.[0-3])$`), took: Version{3, 9}, refuses: newest},

	"log.segment.bytes":                              {least: 14, took: Version{3, 9}, refuses: newest},
	"metadata.log.segment.bytes":                     {least: 12, took: Version{3, 9}, refuses: newest},
	"node.id":                                        {least: -1, took: Version{3, 9}, refuses: newest},
	"num.replica.fetchers":                           {least: 0, took: Version{3, 9}, refuses: newest},
	"remote.log.manager.copier.thread.pool.size":     {least: -1, took: Version{3, 9}, refuses: newest},
	"remote.log.manager.expiration.thread.pool.size": {least: -1, took: Version{3, 9}, refuses: newest},
}

// adviseOnFormerValue reports whether the value is one that the file's Kafka may still take, and advises if so.
func (c *checker) adviseOnFormerValue(s *setting, k key, value string) bool {
	former, ok := formerValues[k.name]
	if !ok {
		return false
	}

	isRefused := c.o.Version.Known() && c.o.Version.compare(former.refuses) >= 0
	if isRefused || !former.matches(k, value) {
		return false
	}

	c.add(Advice, s, note{
		check:   "bad-value",
		message: fmt.Sprintf("Kafka %s and newer refuse %s; %s still took it", former.refuses, value, former.took),
		fix:     former.fix,
		source:  "ConfigDef of these versions",
	})

	return true
}

// matches reports whether a key's value is one that only the older Kafka took.
func (f formerValue) matches(k key, value string) bool {
	if f.words != nil {
		return f.words.MatchString(value)
	}

	number, err := strconv.ParseInt(value, 10, 64)
	presentLeast, _ := limits(k)

	return err == nil && number >= f.least && number < presentLeast
}
