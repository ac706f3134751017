package lint

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

// otherSide is the client that a consumer's or producer's prefix does not reach.
var otherSide = map[string]string{"consumer": "producer", "producer": "consumer"}

var serializerWord = regexp.MustCompile(`(?:de)?serializer(\W*)$`)

// markWrongSide marks a producer's key under a consumer's prefix, and the reverse. side is
// the client that all settings are for, where their place says so.
func (d *Doc) markWrongSide(side string) {
	both := d.listTwoWayChannels()
	for _, s := range d.settings {
		own := cmp.Or(s.scope, side)
		if own == "restore" || own == "global" {
			own = "consumer"
		}

		other := otherSide[own]
		if other == "" || s.foreign || s.ignored != nil || known([]string{own}, s.name) || !known([]string{other}, s.name) {
			continue
		}

		reader := "a " + own
		if d.Kind == Quarkus && strings.HasPrefix(s.client, "channel/") {
			// A channel's health check makes an admin client of its settings.
			if both[s.client] || (both["channel/"] && own == "consumer") || known([]string{"admin"}, s.name) {
				continue
			}
			reader = map[string]string{"consumer": "an incoming channel", "producer": "an outgoing channel"}[own]
		}

		why := fmt.Sprintf("%s ignores this key: it is a setting of a %s", reader, other)
		s.ignored = &note{check: "unknown-key", message: why, fix: fmt.Sprintf("delete the line, or move it to the %s's settings", other)}
		if serializerWord.MatchString(s.path) {
			s.meant = serializerWord.ReplaceAllString(s.path, map[string]string{"consumer": "deserializer$1", "producer": "serializer$1"}[own])
			s.ignored.fix = s.spell(s.meant) + "=…, with a class for that direction"
		}

		s.assumed = d.Kind == Application && !micronautClient.MatchString(s.path)
	}
}

// listTwoWayChannels finds the channels whose settings SmallRye also gives to a client of the
// other side: the producer of a dead letter or retry topic, the consumer of replies.
func (d *Doc) listTwoWayChannels() map[string]bool {
	both := map[string]bool{}
	for _, s := range d.settings {
		writes := s.name == "failure-strategy" && s.Value != "fail" && s.Value != "ignore"
		both[s.client] = both[s.client] || writes || strings.HasPrefix(s.name, "reply.")
	}
	return both
}

// isProducerOnly says that a client without a prefix has keys of a producer and none of a consumer.
func (s scope) isProducerOnly() bool {
	found := map[string]bool{}
	for name := range s.set {
		found[springLabel(name)] = true
	}
	return s.kind == Java && found["producer"] && !found["consumer"]
}
