package lint

import (
	"slices"
	"strings"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// commonKeys are read by applications from a client's file, to create their topics for example.
var commonKeys = []string{"num.partitions", "replication.factor", "host.name", "log.dir", "window.size"}

// isCommonWord is a key that Kafka has, or nearly, and other programs too.
func isCommonWord(name string) bool {
	return (!strings.Contains(name, ".") && !settingWord(name)) ||
		slices.Contains(commonKeys, name) ||
		hasAnyPrefix(name, "access.control.", "response.http.")
}

// keyStarts holds the first word and the first two words of each key, by role.
var keyStarts = sync.OnceValue(func() map[string]map[string]bool {
	out := map[string]map[string]bool{}
	for role, keys := range keyTable() {
		out[role] = map[string]bool{}
		for name := range keys {
			words := strings.Split(name, ".")
			out[role][words[0]], out[role][strings.Join(words[:min(2, len(words))], ".")] = true, true
		}
	}

	return out
})

// brokerWords are the words that a broker's keys are made of.
var brokerWords = sync.OnceValue(func() map[string]bool {
	out := map[string]bool{}
	for name := range keyTable()["broker"] {
		for word := range strings.SplitSeq(name, ".") {
			out[word] = true
		}
	}
	return out
})

// looksLikeKafkas reports whether an unknown key was written for Kafka, though it is near to
// none. Kafka hands every key on to serializers, interceptors and other plugins, and
// applications keep their own beside a client's, so being unknown is no fault by itself.
func (d *Doc) looksLikeKafkas(s *setting) bool {
	words, roles := strings.FieldsFunc(s.name, func(r rune) bool { return r == '.' || r == '-' || r == '_' }), d.listRoles(s)
	begins := func(n int) bool {
		return len(words) > n && slices.ContainsFunc(roles, func(role string) bool { return keyStarts()[role][strings.Join(words[:n], ".")] })
	}

	switch {
	case d.Kind == Broker: // no application shares its file, and plugins have prefixes of their own
		return begins(1) || (len(words) > 1 && !slices.ContainsFunc(words, func(w string) bool { return !brokerWords()[w] }))
	case d.Kind != Connect && len(words) > 2 && known(roles, strings.Join(words[:2], ".")): // group.id.prefix
		return false
	default:
		return begins(2)
	}
}

// isOtherWord tells another key from a mistyped one, where the two are near in letters:
// group.id2 is no group.id, and advertised.host no advertised.port.
func isOtherWord(name, near string) bool {
	if strings.TrimRight(name, ".0123456789") == near {
		return true
	}

	x := strings.Split(name, ".")
	y := strings.Split(near, ".")
	for i := range min(len(x), len(y)) {
		if x[i] != y[i] && len(x) == len(y) {
			return len(y[i]) <= 4 && say.EditDistance(x[i], y[i]) > 1
		}
	}

	return false
}
