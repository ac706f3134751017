package lint

import (
	"regexp"
	"strings"
)

// quarkusPrefixes follow Quarkus' reference guides for Kafka and Kafka Streams.
var quarkusPrefixes = []keyPrefix{
	{regexp.MustCompile(`^kafka\.`), "", ""},
	{regexp.MustCompile(`^(?:quarkus\.)?kafka-streams\.`), streamsClient, ""},
	{regexp.MustCompile(`^mp\.messaging\.connector\.\w+-kafka\.`), "channel/", ""},
	{regexp.MustCompile(`^mp\.messaging\.incoming\.("[^"]+"|[^.]+)\.`), "channel/in $1/", "consumer"},
	{regexp.MustCompile(`^mp\.messaging\.outgoing\.("[^"]+"|[^.]+)\.`), "channel/out $1/", "producer"},
}

// cutProfiles takes %dev,test. off a key.
func cutProfiles(key string) (profiles []string, rest string) {
	if names, rest, ok := strings.Cut(key, "."); ok && strings.HasPrefix(names, "%") {
		return strings.Split(names[1:], ","), rest
	}
	return nil, key
}

func (s *setting) readQuarkusKey() {
	s.profiles, s.name = cutProfiles(s.name)
	name, ok := s.cutPrefix(quarkusPrefixes, s.name)
	if !ok || s.Value == "" { // an empty value unsets a key
		s.leaveToApplication()
		return
	}

	if !strings.HasPrefix(s.client, "channel/") {
		name = strings.ReplaceAll(name, "-", ".")
	}

	s.name = strings.Trim(name, `"`)
	s.mixed = true
}

// skipOtherConnectors leaves out the channels of AMQP, MQTT and the like.
func (d *Doc) skipOtherConnectors() {
	isKafka := map[string]bool{}
	for _, s := range d.settings {
		if s.name == "connector" && s.scope != "" {
			if kafka := strings.Contains(s.Value, "kafka") || s.filledLater(); kafka || len(s.profiles) == 0 {
				isKafka[s.client] = isKafka[s.client] || kafka
			}
		}
	}

	for _, s := range d.settings {
		if kafka, named := isKafka[s.client]; named && !kafka {
			s.foreign = true
			s.unchecked = true
		}
	}
}
