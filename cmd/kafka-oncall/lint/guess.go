package lint

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// topicKeys are a topic's own settings (class TopicConfig), and sharedTopicKeys those that a
// broker or a producer has too. The tools that create topics add partitions and replicas.
var (
	topicKeys = strings.Fields(`cleanup.policy delete.retention.ms file.delete.delay.ms flush.messages flush.ms
		follower.replication.throttled.replicas index.interval.bytes leader.replication.throttled.replicas local.retention.bytes
		local.retention.ms max.compaction.lag.ms max.message.bytes message.downconversion.enable message.format.version
		message.timestamp.after.max.ms message.timestamp.before.max.ms message.timestamp.difference.max.ms message.timestamp.type
		min.cleanable.dirty.ratio min.compaction.lag.ms preallocate remote.log.copy.disable remote.log.delete.on.disable
		remote.storage.enable retention.bytes retention.ms segment.bytes segment.index.bytes segment.jitter.ms segment.ms
		replication.factor`)
	sharedTopicKeys = strings.Fields(`compression.gzip.level compression.lz4.level compression.type compression.zstd.level
		min.insync.replicas unclean.leader.election.enable num.partitions`)
)

func hasKey(entries []textfile.Property, keys ...string) bool {
	return slices.ContainsFunc(entries, func(e textfile.Property) bool { return slices.Contains(keys, e.Key) })
}

// identifiesClient says that settings are a client's beyond doubt, however many keys of the
// application stand beside them.
func identifiesClient(entries []textfile.Property) bool {
	return hasKey(entries, "bootstrap.servers") &&
		hasKey(entries, "group.id", "application.id", "key.serializer", "value.serializer", "key.deserializer", "value.deserializer")
}

func identifiesBroker(entries []textfile.Property) bool {
	return hasKey(entries, "broker.id", "node.id", "process.roles", "log.dirs", "advertised.listeners")
}

// newGuessedDoc reads settings whose kind was told from their keys, or returns a skipped Doc
// where they speak against that guess. place is the file's name, or the path within it.
func newGuessedDoc(kind Kind, entries []textfile.Property, place string) *Doc {
	d := newDoc(kind, entries)
	if d.connector || kind == Spring || kind == Quarkus || kind == Application {
		return d // its prefixes say which keys are Kafka's
	}

	if kind == Librdkafka {
		d.setAsideOtherSections()
	}

	if why := d.doubtKind(entries, place); why != "" {
		d.Kind = ""
		d.Skipped = why
		d.doubted = true

		for _, s := range d.settings {
			s.foreign = true
			s.unchecked = true
		}
	}

	return d
}

// doubtKind says why the guessed kind can't be trusted; "" if it can.
func (d *Doc) doubtKind(entries []textfile.Property, place string) string {
	switch {
	case isTopic(entries, place):
		return "its keys are those of a topic, not of a client or broker"
	case isScalaClient(entries):
		return "these are settings of the Scala clients, which Kafka 2.0 removed"
	case isQuotedFormat(entries, place):
		return "its values are in quotes, as in HOCON and TOML, which are not read"
	case identifiesClient(entries), d.Kind == Broker && identifiesBroker(entries) && hasKey(entries, "listeners", "zookeeper.connect"):
		return ""
	}

	fit := 0
	unfit := 0
	search := &checker{doc: d}

	for _, s := range d.settings {
		switch roles := d.listRoles(s); {
		case s.foreign, isPluginKey(s.name) && !known(roles, s.name):
		case known(roles, s.name), s.name == inventedKey, strings.Contains(s.name, ".") && search.near(roles, s.name) != "":
			fit++
		default:
			unfit++
		}
	}

	if unfit <= fit {
		return ""
	}

	return fmt.Sprintf("%d of %d keys are unknown to a %s, so another program may read them; if not, say --kind", unfit, fit+unfit, d.Kind.Words())
}

func isTopic(entries []textfile.Property, place string) bool {
	own := 0
	shared := 0
	others := 0

	for _, e := range entries {
		switch {
		case slices.Contains(topicKeys, e.Key), e.Key == "compression.type" && (e.Value == "producer" || e.Value == "uncompressed"):
			own++
		case slices.Contains(sharedTopicKeys, e.Key):
			shared++
		case strings.Contains(e.Key, ".") && knownAnywhere(e.Key):
			others++
		}
	}

	if others == 0 && shared > 0 && strings.Contains(strings.ToLower(place), "topic") {
		return true
	}

	return own > others && !identifiesBroker(entries) && !hasKey(entries, "bootstrap.servers", "application.id")
}

func isScalaClient(entries []textfile.Property) bool {
	consumer := hasKey(entries, "zookeeper.connect") && hasKey(entries, "group.id") && !identifiesBroker(entries)
	producer := hasKey(entries, "serializer.class", "producer.type")
	return (consumer || producer) && !hasKey(entries, "bootstrap.servers")
}

// isQuotedFormat tells a file that takes the quotes off its values from one where they are a mistake.
func isQuotedFormat(entries []textfile.Property, name string) bool {
	quoted := 0
	bare := 0
	for _, e := range entries {
		switch v := strings.TrimSpace(e.Value); {
		case strings.HasPrefix(v, `"`):
			quoted++
		case v != "" && v != "true" && v != "false" && !decimal.MatchString(v):
			bare++
		}
	}

	return quoted > bare && slices.Contains([]string{".conf", ".hocon", ".toml", ".tfvars"}, strings.ToLower(path.Ext(name)))
}

// templateLine is a line of Jinja, Go or ERB that becomes other lines, or chooses between them.
var templateLine = regexp.MustCompile(`\{[{%#]|<%|\$\{`)

// setAsideTemplate takes comments and a template's own lines out of the checks. The keys between
// two of the latter get a section of their own, since a key in two branches is not used twice.
func (d *Doc) setAsideTemplate() {
	part := 0
	for _, s := range d.settings {
		if templateLine.MatchString(s.Key) {
			s.foreign = true
			s.unchecked = false
			part++
		}

		if hasAnyPrefix(s.Key, "//", ";") { // no comment to Java, but it does what one would
			s.foreign = true
			s.unchecked = false
		}

		if part > 0 {
			s.Section += fmt.Sprint("/", part)
		}
	}
}

// setAsideOtherSections leaves the sections of an INI file that have no key of Kafka to the application.
func (d *Doc) setAsideOtherSections() {
	isKafka := map[string]bool{"": true}
	for _, s := range d.settings {
		isKafka[s.Section] = isKafka[s.Section] || (!isCommonWord(s.name) && knownAnywhere(s.name))
	}

	for _, s := range d.settings {
		if !isKafka[s.Section] {
			s.foreign = true
			s.unchecked = true
		}
	}
}
