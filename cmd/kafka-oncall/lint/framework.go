package lint

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// keyPrefix is a prefix under which a framework passes keys on to Kafka's clients.
type keyPrefix struct {
	pattern *regexp.Regexp
	// client and scope are templates for those of a setting.
	client, scope string
}

// streamsClient begins the client of a Kafka Streams application.
const streamsClient = "streams/"

// cutPrefix sets whom a key is for, and returns what follows the prefix. The table is in
// rising precedence.
func (s *setting) cutPrefix(table []keyPrefix, key string) (rest string, ok bool) {
	for i, p := range slices.Backward(table) {
		if m := p.pattern.FindStringSubmatchIndex(key); m != nil {
			s.client = string(p.pattern.ExpandString(nil, p.client, key, m))
			s.scope = strings.ToLower(string(p.pattern.ExpandString(nil, p.scope, key, m)))
			s.rank = i + 1
			return key[m[1]:], true
		}
	}

	return "", false
}

// detectFramework tells an application's file by its keys; empty for any other.
func detectFramework(entries []textfile.Property) Kind {
	has := func(prefixes ...string) bool {
		return slices.ContainsFunc(entries, func(e textfile.Property) bool {
			_, key := cutProfiles(e.Key)
			return hasAnyPrefix(key, prefixes...)
		})
	}

	switch {
	case slices.ContainsFunc(entries, func(e textfile.Property) bool {
		return springKafkaKey.MatchString(e.Key) || findStreamPlace(e.Key) != ""
	}):
		return Spring
	case has("mp.messaging.", "quarkus.kafka-streams."), has("quarkus.") && has("kafka.", "kafka-streams."):
		return Quarkus
	default:
		return ""
	}
}

// frameworkPrefixes begin the keys that only an application's file has.
var frameworkPrefixes = []string{"spring.", "server.", "management.", "logging.", "quarkus.", "mp.", "kafka.", "kafka-streams."}

// hasMostlyPlainKeys reports whether Kafka's own keys outnumber those of frameworks. The file is then a client's or
// a broker's, into which a framework's key has strayed.
func hasMostlyPlainKeys(entries []textfile.Property) bool {
	var plain, ofFrameworks int
	for _, e := range entries {
		_, key := cutProfiles(e.Key)
		switch {
		case hasAnyPrefix(key, frameworkPrefixes...):
			ofFrameworks++
		case strings.Contains(key, ".") && knownAnywhere(key):
			plain++
		}
	}

	return plain > ofFrameworks
}

func hasAnyPrefix(s string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(s, p) })
}

// leaveToApplication marks a key outside a framework's prefixes. It is worth naming
// only if it speaks of Kafka.
func (s *setting) leaveToApplication() {
	s.foreign = true
	s.unchecked = strings.Contains(strings.ToLower(s.Key), "kafka") && !hasAnyPrefix(s.name, "logging.", "quarkus.log.")
}

// maxClients bounds the clients of a file, counted once for each profile.
const maxClients = 1000

// clientRef is one consumer or producer of an application.
type clientRef struct{ client, label string }

// listClients finds an application's consumers and producers, and its profiles. Settings for
// all make a client of their own only where no more specific one inherits them.
func (d *Doc) listClients() (clients []clientRef, profiles []string) {
	var shared []clientRef
	seen := map[clientRef]bool{}
	profiles = []string{""}

	for _, s := range d.settings {
		profiles = append(profiles, s.profiles...)
		ref := clientRef{s.client, s.scope}
		if s.foreign || s.ignored != nil || seen[ref] {
			continue
		}

		seen[ref] = true
		switch s.scope {
		case "consumer", "producer":
			if s.client == "binder/" { // it has no clients but those of its bindings
				shared = append(shared, ref)
			} else {
				clients = append(clients, ref)
			}
		case "":
			shared = append(shared, clientRef{s.client, "consumer"}, clientRef{s.client, "producer"})
		}
	}

	slices.SortStableFunc(shared, func(a, b clientRef) int { return len(b.client) - len(a.client) })
	for _, ref := range shared {
		inherits := func(c clientRef) bool { return c.label == ref.label && strings.HasPrefix(c.client, ref.client) }
		if len(clients) <= maxClients && !slices.ContainsFunc(clients, inherits) {
			clients = append(clients, ref)
		}
	}

	slices.Sort(profiles)
	return clients, slices.Compact(profiles)
}

// resolveClient gathers the settings that count for one client in one profile.
func (d *Doc) resolveClient(ref clientRef, profile string) scope {
	out := scope{kind: d.Kind, label: ref.label, roles: Java.roles(), set: map[string]*setting{}}
	if strings.HasPrefix(ref.client, streamsClient) {
		out.kind = Streams
	}

	for _, s := range d.settings {
		switch old := out.set[s.name]; {
		case s.foreign, s.ignored != nil, !strings.HasPrefix(ref.client, s.client), s.scope != "" && s.scope != ref.label:
		case len(s.profiles) > 0 && !slices.Contains(s.profiles, profile):
		case out.kind == Streams && s.client == "" && s.scope != "": // spring.kafka.consumer is not for Streams
		case old == nil || comparePrecedence(s, old) >= 0:
			out.set[s.name] = s
		}
	}

	return out
}

func comparePrecedence(a, b *setting) int {
	weigh := func(s *setting) []int {
		return []int{len(s.client), len(s.scope), s.rank, min(1, len(s.profiles))}
	}
	return slices.Compare(weigh(a), weigh(b))
}
