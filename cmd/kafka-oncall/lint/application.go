package lint

import (
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// applicationPrefixes are where Micronaut, Debezium Server, Schema Registry and many
// applications keep the keys of their clients.
var applicationPrefixes = []keyPrefix{
	{regexp.MustCompile(`^(.*\.)?kafka(?:store)?\.`), "app $1/", ""},
	{regexp.MustCompile(`^(.*\.)?kafka\.(consumer|producer)\.`), "app $1/", "$2"},
	{micronautClient, "app /$2/", "$1"},
}

var micronautClient = regexp.MustCompile(`^kafka\.(consumer|producer)s\.([^.]+)\.`)

func (s *setting) readApplicationKey() {
	name, _ := s.cutPrefix(applicationPrefixes, s.name)
	dotted := strings.ReplaceAll(name, "-", ".")
	if !known(Java.roles(), dotted) || s.Value == "" {
		s.leaveToApplication()
		return
	}

	if s.name = dotted; name != dotted { // a typed property, which may have a unit
		s.Value = convertSpringValue(dotted, s.Value)
	}
}

// hasPrefixedKeys says that more of Kafka's keys stand behind such a prefix than without one.
func hasPrefixedKeys(entries []textfile.Property) bool {
	lead := 0
	for _, e := range entries {
		if knownAnywhere(e.Key) && !isCommonWord(e.Key) {
			lead--
		} else if !newSetting(Application, e).foreign {
			lead++
		}
	}

	return lead > 0
}
