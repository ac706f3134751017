package lint

import (
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/properties"
)

// applicationPrefixes are where Micronaut, Debezium Server, Schema Registry and many
// applications keep the keys of their clients.
var applicationPrefixes = []keyPrefix{
	{regexp.MustCompile(`^(.*\.)?kafka(?:store)?\.`), "app $1/", ""},
	{regexp.MustCompile(`^(.*\.)?kafka\.(consumer|producer)\.`), "app $1/", "$2"},
	{regexp.MustCompile(`^kafka\.(consumer|producer)s\.([^.]+)\.`), "app /$2/", "$1"},
}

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
func hasPrefixedKeys(entries []properties.Entry) bool {
	lead := 0
	for _, e := range entries {
		if knownAnywhere(e.Key) {
			lead--
		} else if !newSetting(Application, e).foreign {
			lead++
		}
	}
	return lead > 0
}

// tolerateOwnKeys treats a map with few of Kafka's keys as another program's.
func (d *Doc) tolerateOwnKeys() {
	if unknown := len(d.Unchecked(nil)); unknown > 3*(len(d.settings)-unknown)+1 {
		for _, s := range d.settings {
			s.mixed = true
		}
	}
}
