package lint

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// inventedKey is what a widely read article calls the eviction age of fetch
// sessions. KIP-227 lists it under constants.
const inventedKey = "min.incremental.fetch.session.eviction.ms"

// counterparts are keys that one client library has under another name than
// the other, Java's first.
var counterparts = [][2]string{
	{"fetch.max.wait.ms", "fetch.wait.max.ms"}, {"request.timeout.ms", "socket.timeout.ms"}, {"sasl.jaas.config", "sasl.username"},
	{"sasl.jaas.config", "sasl.password"}, {"ssl.truststore.location", "ssl.ca.location"}, {"sasl.mechanism", "sasl.mechanisms"},
	{"buffer.memory", "queue.buffering.max.kbytes"}, {"batch.size", "batch.num.messages"}, {"bootstrap.servers", "metadata.broker.list"},
	{"delivery.timeout.ms", "message.timeout.ms"}, {"send.buffer.bytes", "socket.send.buffer.bytes"},
	{"receive.buffer.bytes", "socket.receive.buffer.bytes"}, {"key.deserializer", ""}, {"value.deserializer", ""},
	{"key.serializer", ""}, {"value.serializer", ""}, {"default.api.timeout.ms", ""}, {"max.block.ms", ""}, {"buffer.memory", ""},
}

// pluginPrefixes start keys that serializers, interceptors, callback handlers
// and platforms read from the same file. Kafka hands them on.
var pluginPrefixes = []string{
	"schema.registry.", "basic.auth.", "bearer.auth.", "confluent.", "apicurio.", "spring.", "json.", "avro.", "specific.avro",
	"auto.register.schemas", "use.latest.version", "use.latest.with.metadata", "key.subject.name.strategy", "value.subject.name.strategy",
	"latest.compatibility.strict", "specific.protobuf", "derive.type", "rules.", "rule.executors", "aws.", "glue.", "metrics.", "kafka.metrics.",
	"cruise.control.", "authorizer.", "ldap.", "ranger.", "strimzi.", "oauth.", "opentelemetry.", "rsm.", "rlmm.", "key.converter.", "value.converter.",
	"header.converter.", "plugin.", "config.providers.", "topic.", "principal.builder.", "super.users", "allow.everyone.if.no.acl.found",
	"kafka.csv.metrics.", "kafka.rest.", "client.quota.callback.static.", "remote.log.metadata.common.client.",
	"remote.log.metadata.consumer.", "remote.log.metadata.producer.", "remote.log.metadata.topic.", "remote.log.metadata.consume.",
	"remote.log.metadata.initialization.",
}

var (
	// listenerPrefix may stand before a plugin's key too, with a SASL mechanism or without.
	listenerPrefix = regexp.MustCompile(`^listener\.name\.[^.]+\.(?:(?:plain|gssapi|oauthbearer|scram-sha-\d+)\.)?`)
	// storagePrefix begins the settings of the topics that a Connect worker creates for itself (KIP-605).
	storagePrefix = regexp.MustCompile(`^(?:config|offset|status)\.storage\.`)
)

// isPluginKey says that Kafka hands a key on to something that knows it.
func isPluginKey(name string) bool {
	if ofTopic := storagePrefix.ReplaceAllString(name, ""); ofTopic != name {
		return slices.Contains(topicKeys, ofTopic) || slices.Contains(sharedTopicKeys, ofTopic)
	}
	return hasAnyPrefix(listenerPrefix.ReplaceAllString(name, ""), pluginPrefixes...)
}

// pluginRoles are the files whose keys are passed on to code of the user's.
func (c *checker) passesOn() bool { return c.doc.Kind != Librdkafka }

// keys looks at every line by itself.
func (c *checker) keys() {
	seen := map[string]*setting{}
	ownBlocks := c.doc.findOwnBlocks()
	for _, s := range c.doc.settings {
		if s.inherited || c.allowed(s.Key) {
			continue
		}

		if what := s.DescribeInvisible(); what != "" && (!s.foreign || s.unchecked) {
			c.add(Warning, s, note{check: "encoding", message: what, fix: "retype the line"})
			continue
		}

		if s.foreign {
			continue
		}

		id := s.Section + "\x00" + s.Key
		k, ok := find(c.doc.listRoles(s), s.name)

		// A repeated word that is no key belongs to a line of another format.
		if first := seen[id]; first != nil && (ok || c.doc.stated || strings.ContainsAny(s.Key, "._")) {
			counts := "this later line counts"
			if c.doc.yaml {
				counts = "some readers of YAML refuse that, for others this later line counts"
			}

			c.add(Warning, s, note{check: "duplicate-key", message: fmt.Sprintf(
				"is used twice, first in line %d with %q; %s", first.Line, c.shown(first), counts),
				fix: "keep one of them"})
		}

		seen[id] = s
		if s.ignored != nil {
			severity := Warning
			if s.assumed || ownBlocks[springBlock(s)] {
				severity = Advice
			}

			c.add(severity, s, c.describeIgnored(s))
			continue
		}

		if !ok {
			c.unknown(s)
			continue
		}

		c.age(s, k)
		c.value(s, k)
	}
}

// listRoles names the tables that a setting's key may stand in.
func (d *Doc) listRoles(s *setting) []string {
	if d.Kind == Spring && s.client == "" && s.scope == "" {
		return append(Spring.roles(), "streams") // spring.kafka.properties reach Streams too
	}
	return s.reader(d.Kind).roles()
}

// checkEncoding reports what this program decodes and Java doesn't.
func (c *checker) checkEncoding() {
	n := note{check: "encoding", fix: "save the file as UTF-8 without a byte order mark", source: "java.util.Properties"}
	switch first := c.doc.settings[0]; {
	case c.doc.Kind == Librdkafka: // the application reads the file, in its own way
	case c.doc.utf16:
		n.message = "the file is UTF-16, so Java recognises none of its keys"
		c.add(Error, first, n)
	case c.doc.bom && first.Line == 1 && !first.foreign:
		n.message = "Java reads the file's byte order mark as part of this key, so the line has no effect"
		c.add(Warning, first, n)
	}
}

var secret = regexp.MustCompile(`password|secret|jaas|credential|token|passphrase|private\.key|\.pem$|keystore\.key|user\.info`)

// shown is a value as it may be printed.
func (c *checker) shown(s *setting) string {
	if secret.MatchString(strings.ToLower(s.Key + " " + s.name)) {
		return "***"
	}
	if r := []rune(s.Value); len(r) > 60 {
		return string(r[:60]) + "…"
	}
	return s.Value
}

func (c *checker) allowed(name string) bool {
	return slices.ContainsFunc(c.o.Allow, func(a string) bool {
		if start, ok := strings.CutSuffix(a, "*"); ok {
			return strings.HasPrefix(name, start)
		}
		return name == a
	})
}

// unknown says what becomes of a key that is not in the table.
func (c *checker) unknown(s *setting) {
	if s.name == inventedKey {
		c.add(Error, s, note{check: "invented-key",
			message: "no such setting exists. It is a constant of 120 s in the broker; Kafka ignores the key, so it looks set and does nothing",
			fix:     "delete the line; if sessions are evicted, raise max.incremental.fetch.session.cache.slots",
			source:  "KIP-227 lists it under constants; class FetchSessionCache"})
		return
	}

	if c.passesOn() && isPluginKey(s.name) {
		return
	}

	if parent, ok := findPluginClass(c.doc.listRoles(s), s.name); ok {
		if parent.last != newest && !s.mixed {
			c.age(s, parent)
		}
		return
	}

	near := c.near(c.doc.listRoles(s), s.name)
	if s.mixed && !strings.Contains(near, ".") {
		return
	}

	severity := Warning
	n := note{check: "unknown-key", message: "Kafka does not know this key and ignores it"}
	if c.doc.Kind == Librdkafka {
		severity = Error
		n.message = "librdkafka does not know this key and refuses to start"
	}

	elsewhere := c.elsewhere(s.name)
	meantForKafka := c.isMeantForKafka(s, near, elsewhere)

	// taken is the line that already sets the key that was probably meant.
	corrected := setting{Property: s.Property, name: near, scope: s.scope, client: s.client, profiles: s.profiles}
	taken := c.doc.findSetting(&corrected)

	switch {
	case !meantForKafka && c.passesOn() && hasAnyPrefix(s.name, "ssl.", "sasl."):
		severity = Advice // applications have such keys too, but a missing credential is worth a look
	case !meantForKafka && c.passesOn():
		return
	case !meantForKafka:
		severity = Advice
		n.message = "librdkafka does not know this key: the application has to take it out, or the client refuses to start"
	case taken != nil && (s.envPrefix != "" || elsewhere == ""):
		n.fix = describeTaken(taken)
	case s.envPrefix != "" && near != "":
		n.fix = fmt.Sprintf("did you mean %s?", s.spell(strings.TrimSuffix(s.path, s.name)+near))
	case elsewhere != "":
		n.message += ": " + elsewhere

		isCredential := s.name == "sasl.username" || s.name == "sasl.password"
		if c.doc.Kind == Java && !c.doc.stated && isCredential {
			severity = Advice // applications build sasl.jaas.config from them
		}
	case near != "":
		n.fix = fmt.Sprintf("did you mean %s?", near)
	case c.passesOn():
		n.fix = fmt.Sprintf("if code of yours reads it, say --allow '%s'", s.Key)
	}

	c.add(severity, s, n)
}

// isMeantForKafka reports whether an unknown key was written for Kafka, and not for the application.
// near is the key that it resembles, and elsewhere names the software that knows it; both may be empty.
func (c *checker) isMeantForKafka(s *setting, near, elsewhere string) bool {
	switch {
	case c.doc.stated:
		return true
	case near != "" && !slices.Contains(commonKeys, s.name):
		return true
	case elsewhere != "" && (c.doc.Kind == Broker || !isCommonWord(s.name)):
		return true
	default:
		return c.doc.looksLikeKafkas(s)
	}
}

// findPluginClass finds the key of a plugin above name, such as value.serializer.
// The keys below it go to that plugin, and live as long as it does.
func findPluginClass(roles []string, name string) (key, bool) {
	for i := range min(len(name), maxTypoLen) {
		if name[i] != '.' {
			continue
		}
		if k, ok := find(roles, name[:i]); ok && k.kind == "class" {
			return k, true
		}
	}

	return key{}, false
}

// elsewhere names the software that a key belongs to.
func (c *checker) elsewhere(name string) string {
	for _, p := range counterparts {
		switch {
		case c.doc.Kind == Librdkafka && name == p[0] && p[1] != "":
			return fmt.Sprintf("it is Java's; librdkafka has %s", p[1])
		case c.doc.Kind == Librdkafka && name == p[0]:
			return "it is Java's; librdkafka has nothing like it"
		case c.doc.Kind != Librdkafka && c.doc.Kind != Broker && name == p[1] && name != "":
			return fmt.Sprintf("it is librdkafka's; Java has %s", p[0])
		}
	}

	for _, k := range []Kind{Java, Broker, Librdkafka, Streams, Connect} {
		own := k.roles()
		if k != Java {
			own = own[:1]
		}

		if k != c.doc.Kind && known(own, name) {
			if k == Streams {
				return "it is a setting of Kafka Streams"
			}
			return fmt.Sprintf("it is a setting of a %s", k.Words())
		}
	}

	if slices.Contains(topicKeys, name) {
		return "it is a setting of a topic"
	}

	return ""
}

// What is looked at for a mistyped key: files are outside text, and comparing
// words is slow.
const (
	maxTypos   = 200
	maxTypoLen = 80
)

// near finds the key that a mistyped one was meant to be.
func (c *checker) near(roles []string, name string) string {
	if c.typos++; c.typos > maxTypos || len(name) > maxTypoLen {
		return ""
	}

	all := names(roles)
	plain := strings.NewReplacer("_", ".", "-", ".").Replace(strings.ToLower(strings.TrimSpace(name)))
	for _, try := range []string{plain, plain + ".ms", plain + ".bytes", strings.TrimSuffix(plain, ".ms"), plain + ".millis"} {
		if try != name && slices.Contains(all, try) {
			return try
		}
	}

	close := slices.DeleteFunc(slices.Clone(all), func(n string) bool { return len(n)-len(plain) > 2 || len(plain)-len(n) > 2 })
	if best := say.NearestWord(plain, close); best != "" && !isOtherWord(plain, best) {
		return best
	}

	i := slices.IndexFunc(all, func(n string) bool { return oneWordOff(plain, n) })
	if i < 0 || isOtherWord(plain, all[i]) {
		return ""
	}

	return all[i]
}

// oneWordOff says that two keys differ in one word that begins alike:
// group.initial.rebalancing.delay.ms is meant to be …rebalance….
func oneWordOff(a, b string) bool {
	x := strings.Split(a, ".")
	y := strings.Split(b, ".")
	if len(x) != len(y) || len(x) < 3 {
		return false
	}

	off := 0
	for i := range x {
		if x[i] == y[i] {
			continue
		}
		if off++; len(x[i]) < 4 || len(y[i]) < 4 || x[i][:4] != y[i][:4] {
			return false
		}
	}

	return off == 1
}

// age compares the versions that have a key with the one that reads the file.
func (c *checker) age(s *setting, k key) {
	v := c.o.Version
	if c.doc.Kind == Librdkafka {
		if k.mark == "deprecated" {
			c.add(Advice, s, note{check: "deprecated-key", message: "librdkafka marks it as deprecated", source: "librdkafka 2.16, table of properties"})
		}
		return
	}

	switch {
	case v.Known() && v.compare(k.last) > 0 && k.last != newest:
		c.add(Warning, s, note{check: "removed-key", message: fmt.Sprintf("Kafka %s does not know this key: %s was the last that did, as far as examined", v, k.last), fix: "delete the line", source: "ConfigDef of Kafka " + k.last.String() + " and " + after(k.last).String()})
	case v.Known() && v.compare(k.first) < 0 && k.first != oldest && v.compare(before(k.first)) <= 0:
		c.add(Warning, s, note{check: "newer-key", message: fmt.Sprintf("Kafka %s does not know this key yet: %s has no such key, %s does", v, before(k.first), k.first), source: "ConfigDef of these versions"})
	case !v.Known() && k.last != newest:
		c.add(Advice, s, note{check: "removed-key", message: fmt.Sprintf("Kafka %s and newer do not know this key; %s still did", after(k.last), k.last), fix: "delete it before the upgrade; say --kafka-version to check for one version", source: "ConfigDef of these versions"})
	case k.mark == "deprecated":
		c.add(Advice, s, note{check: "deprecated-key", message: fmt.Sprintf("Kafka %s marks it as deprecated", k.last), source: "ConfigDef of Kafka " + k.last.String()})
	}
}

// before is the examined version before v.
func before(v Version) Version {
	if i := slices.Index(examined, v); i > 0 {
		return examined[i-1]
	}
	return oldest
}

// value checks type and bounds the way the software's own parser does.
func (c *checker) value(s *setting, k key) {
	if s.filledLater() {
		return
	}

	value := strings.TrimSpace(s.Value)
	if isInQuotes(value) && !c.doc.yaml && !secret.MatchString(s.name) {
		severity := Error
		if k.kind == "string" && k.bounds == "" {
			severity = Warning // any text is valid, but hardly the one that was meant
		}

		c.add(severity, s, note{
			check:   "bad-value",
			message: "quotes are part of the value here: remove them",
			source:  "java.util.Properties",
		})
		return
	}

	if c.adviseOnFormerValue(s, k, value) {
		return
	}

	switch k.kind {
	case "int", "long", "short", "integer":
		c.wholeNumber(s, k, value)
	case "double", "float":
		if _, err := strconv.ParseFloat(value, 64); err != nil {
			c.bad(s, fmt.Sprintf("%q is not a number", c.shown(s)))
		}
	case "boolean":
		c.boolean(s, value)
	case "string", "list", "enum value":
		c.word(s, k, value)
	case "class":
		c.checkSerializer(s, value)
	}
}

// isInQuotes reports whether a value begins and ends with the same quotation mark.
func isInQuotes(value string) bool {
	if len(value) < 2 {
		return false
	}

	first := value[0]
	return (first == '"' || first == '\'') && value[len(value)-1] == first
}

// stockSerializer is a class of Kafka, Spring or Confluent, whose name tells its direction. A user's own may do both.
var stockSerializer = regexp.MustCompile(`^((?:org\.apache|org\.springframework|io\.confluent)\.kafka\.[\w.]+)(Serializer|Deserializer)$`)

// checkSerializer finds a class for the other direction. It only advises, since code may give the client another.
func (c *checker) checkSerializer(s *setting, class string) {
	m := stockSerializer.FindStringSubmatch(class)
	for _, want := range []string{"Serializer", "Deserializer"} {
		if m != nil && m[2] != want && strings.HasSuffix(s.name, "."+strings.ToLower(want)) {
			c.add(Advice, s, note{
				check: "bad-value", source: "class AbstractConfig",
				message: fmt.Sprintf("this class is a %s, and a client that needs a %s can't start with it", m[2], want),
				fix:     fmt.Sprintf("name a %s here, or give this class to the other key", want),
			})
		}
	}
}

func (c *checker) bad(s *setting, message string) {
	c.add(Error, s, note{check: "bad-value", message: message, source: map[bool]string{true: "librdkafka 2.16 (measured)", false: "Kafka's ConfigDef"}[c.doc.Kind == Librdkafka]})
}

var decimal = regexp.MustCompile(`^[+-]?[0-9]+$`)

func (c *checker) wholeNumber(s *setting, k key, v string) {
	n, ok := s.whole(c.doc.Kind)
	switch {
	case !ok && decimal.MatchString(v):
		c.bad(s, fmt.Sprintf("%s is too large for any setting", c.shown(s)))
		return
	case !ok:
		c.bad(s, fmt.Sprintf("%q is not a whole number%s", c.shown(s), behind(k.name, v)))
		return
	case c.doc.Kind == Librdkafka && (!decimal.MatchString(v) || strconv.FormatInt(n, 10) != strings.TrimPrefix(v, "+")):
		c.add(Error, s, note{check: "bad-value", message: fmt.Sprintf("librdkafka reads %q as %d and says nothing%s", c.shown(s), n, behind(k.name, v)), source: "librdkafka 2.16 (measured): strtol, which stops at the first character that is no digit and takes a leading 0 for octal"})
	}

	low, high := limits(k)
	if n < low || n > high {
		c.bad(s, fmt.Sprintf("%d is outside %s", n, rangeWords(low, high)))
	}
}

// behind explains a value that people write and Kafka does not read.
func behind(name, v string) string {
	switch {
	case strings.Contains(v, "#") || strings.Contains(v, "//"):
		return ": a comment behind a value is part of it; give it a line of its own"
	case strings.HasSuffix(name, ".ms"):
		return ": write milliseconds, without a unit"
	case strings.HasSuffix(name, ".bytes"):
		return ": write bytes, without a unit"
	default:
		return ""
	}
}

// limits are the bounds of a number, by its own range and its type.
func limits(k key) (low, high int64) {
	low = math.MinInt64
	high = math.MaxInt64
	switch k.kind {
	case "int", "integer":
		low = math.MinInt32
		high = math.MaxInt32
	case "short":
		low = math.MinInt16
		high = math.MaxInt16
	}

	from, to, ok := strings.Cut(k.bounds, "..")
	if !ok {
		return low, high
	}

	if n, err := strconv.ParseInt(from, 10, 64); err == nil {
		low = n
	}
	if n, err := strconv.ParseInt(to, 10, 64); err == nil {
		high = n
	}

	return low, high
}

func rangeWords(low, high int64) string {
	if high >= math.MaxInt32 {
		if low > math.MinInt32 {
			return fmt.Sprintf("its bounds: at least %d, and at most %d", low, high)
		}
		return fmt.Sprintf("what fits the setting: at most %d", high)
	}
	return fmt.Sprintf("its bounds: %d to %d", low, high)
}

func (c *checker) boolean(s *setting, v string) {
	words := []string{"true", "false"}
	if c.doc.Kind == Librdkafka {
		words = append(words, "t", "f", "1", "0")
	}
	if !slices.Contains(words, strings.ToLower(v)) {
		c.bad(s, fmt.Sprintf("%q is neither true nor false", c.shown(s)))
	}
}

// word checks values of a closed list, and comments behind a value.
func (c *checker) word(s *setting, k key, v string) {
	if k.role == "consumer" && k.name == "auto.offset.reset" {
		// A validator of its own since 4.0, so not in the table (KIP-1106).
		if k.bounds = "earliest,latest,none"; strings.HasPrefix(v, "by_duration:") && !c.o.Version.Before(4, 0) {
			return
		}
	}

	if k.bounds != "" && !strings.Contains(k.bounds, "..") {
		options := strings.Split(k.bounds, ",")
		items := []string{v}
		if k.kind == "list" || k.name == "topology.optimization" { // a string that holds a list
			items = strings.Split(v, ",")
		}

		for _, item := range items {
			item = strings.TrimSpace(item)
			same := func(o string) bool { return item == o || (c.doc.Kind == Librdkafka && strings.EqualFold(item, o)) }
			if item != "" && !slices.ContainsFunc(options, same) {
				c.bad(s, fmt.Sprintf("%q is not one of %s", item, strings.Join(options, ", ")))
			}
		}

		return
	}

	if strings.Contains(v, " #") && !secret.MatchString(s.name) {
		c.add(Warning, s, note{check: "bad-value", message: "a comment behind a value is part of it", fix: "give the comment a line of its own", source: "java.util.Properties"})
	}
}
