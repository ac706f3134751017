package lint

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

var (
	springKafkaKey = regexp.MustCompile(`^spring\.(?:kafka|cloud\.stream\.(?:.*\.)?kafka)\.`)
	// namedBinder stands before the whole configuration of one of several binders.
	namedBinder = regexp.MustCompile(`^spring\.cloud\.stream\.binders\.([^.]+)\.environment\.`)
	// bindingGroup shows that a binding consumes, even if it has no Kafka setting.
	bindingGroup   = regexp.MustCompile(`^spring\.cloud\.stream\.bindings\.([^.]+)\.group$`)
	listIndex      = regexp.MustCompile(`\[\d+\]$`)
	bracketsToDots = strings.NewReplacer(".[", ".", "[", ".", "]", "")
)

func compileSpringPrefix(pattern string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)^spring\.` + strings.NewReplacer(" ", `\.`, "NAME", `([^.]+)`, "SIDE", "(consumer|producer)", "-", "[-_.]?").Replace(pattern) + `\.`)
}

// springMaps are the maps of Kafka's own keys in Spring Boot and Spring Cloud Stream.
var springMaps = []keyPrefix{
	{compileSpringPrefix("kafka properties"), "", ""},
	{compileSpringPrefix("kafka (consumer|producer|admin) properties"), "", "$1"},
	{compileSpringPrefix("kafka streams properties"), streamsClient, ""},
	{compileSpringPrefix("cloud stream kafka binder configuration"), "binder/", ""},
	{compileSpringPrefix("cloud stream kafka binder SIDE-properties"), "binder/", "$1"},
	{compileSpringPrefix("cloud stream kafka binder transaction producer configuration"), "binder/transaction/", "producer"},
	{compileSpringPrefix("cloud stream kafka default SIDE configuration"), "binder/", "$1"},
	{compileSpringPrefix("cloud stream kafka bindings NAME SIDE configuration"), "binder/$1/", "$2"},
	{compileSpringPrefix("cloud stream kafka streams binder configuration"), streamsClient, ""},
	{compileSpringPrefix("cloud stream kafka streams binder SIDE-properties"), streamsClient, "$1"},
	{compileSpringPrefix("cloud stream kafka streams binder functions NAME configuration"), streamsClient + "$1/", ""},
	{compileSpringPrefix("cloud stream kafka streams bindings NAME SIDE configuration"), streamsClient + "$1/", ""},
}

// misplacedKey is where Kafka's keys are often put for Spring Cloud Stream, which reads them
// only from the configuration map of a Kafka binder or binding.
var misplacedKey = regexp.MustCompile(`^spring\.cloud\.stream\.(?:kafka\.)?(binder|(?:bindings\.[^.]+|default)\.(?:consumer|producer))\.(?:configuration\.|properties\.)?(\w+\.[\w.]+)$`)

// findStreamPlace returns where a misplaced key belongs, and "" for any other.
func findStreamPlace(key string) string {
	m := misplacedKey.FindStringSubmatch(key)
	if m == nil || !known(Spring.roles(), m[2]) {
		return ""
	}
	return "spring.cloud.stream.kafka." + m[1] + ".configuration." + m[2]
}

// readSpringKey finds out what Spring makes of a key.
func (s *setting) readSpringKey() {
	key := bracketsToDots.Replace(listIndex.ReplaceAllString(s.name, ""))
	binder := ""
	binderPrefix := ""

	if m := namedBinder.FindStringSubmatch(key); m != nil {
		key = key[len(m[0]):]
		binder = "named " + m[1] + "/"
		binderPrefix = m[0]
	}

	name, inMap := s.cutPrefix(springMaps, key)
	switch group := bindingGroup.FindStringSubmatch(key); {
	case inMap:
		s.name = name
	case group != nil:
		s.name = "group.id"
		s.client = "binder/" + group[1] + "/"
		s.scope = "consumer"
	case key == "spring.cloud.stream.kafka.binder.brokers":
		s.name = "bootstrap.servers"
		s.client = "binder/"
	case s.envPrefix == "" && findStreamPlace(key) != "": // in a variable, a dot may stand for a dash
		s.ignore("Spring Cloud Stream ignores Kafka's keys here", binderPrefix+findStreamPlace(key))
	case strings.HasPrefix(key, "spring.kafka."):
		s.readSpringProperty(strings.TrimPrefix(key, "spring.kafka."))
	case strings.Contains(key, ".") && known(Spring.roles(), key):
		s.ignore("it does nothing here: of Kafka's keys Spring reads only those under spring.kafka", springPath(springLabel(key), key))
	default:
		s.leaveToApplication()
	}

	if binder != "" {
		s.client = cmp.Or(s.client, "binder/") + binder
	}
}

// readSpringProperty reads a key below spring.kafka that stands in no map.
func (s *setting) readSpringProperty(path string) {
	label, rest, _ := strings.Cut(path, ".")
	if !slices.Contains(springClients, label) {
		label = ""
		rest = path
	}

	p, found := springProperties()[squash(path)]

	// Only in the name of a variable may a dot stand for a dash.
	if !found || (s.envPrefix == "" && strings.Count(path, ".") != strings.Count(p.path, ".")) {
		if meant := guessSpringKey(label, fitSerializerKey(label, rest, s.Value)); meant != "" {
			s.ignore("Spring has no such key and ignores it", meant)
		} else {
			s.leaveToApplication()
		}

		return
	}

	s.name = p.kafkaKey
	s.scope = label
	s.foreign = p.kafkaKey == "" || s.Value == ""

	if label == "streams" {
		s.client = streamsClient
		s.scope = ""
	}

	if !s.filledLater() {
		s.Value = convertSpringValue(s.name, s.Value)
	}
}

var serializerKey = regexp.MustCompile(`^(key|value)(?:de)?serializer$`)

// fitSerializerKey mends a serializer's key that was written for a deserializer's, or the
// reverse. The name of the class decides, else the client that the key stands under.
func fitSerializerKey(label, key, class string) string {
	m := serializerKey.FindStringSubmatch(squash(key))
	class = strings.ToLower(class[strings.LastIndexByte(class, '.')+1:])
	switch {
	case m == nil:
		return key
	case strings.Contains(class, "deserializer"), label == "consumer" && !strings.Contains(class, "serializer"):
		return m[1] + "-deserializer"
	case strings.Contains(class, "serializer"), label == "producer":
		return m[1] + "-serializer"
	}

	return key
}

// guessSpringKey names the key that an unknown one was meant to be. Applications keep keys of
// their own under spring.kafka too; those resemble nothing.
func guessSpringKey(label, rest string) string {
	roles := Spring.roles()
	if label == "streams" {
		roles = Streams.roles()
	}

	if strings.Contains(rest, ".") && known(roles, rest) {
		return "spring.kafka." + join(label, "properties."+rest)
	}

	for _, unit := range []string{"", "ms", "bytes"} {
		if name := squashedKeys()[squash(rest)+unit]; known(roles, name) {
			owner := springLabel(name)
			if label == "streams" {
				owner = label
			}
			return springPath(cmp.Or(owner, label), name)
		}
	}

	path := squash(label + rest)
	var similar []string
	for other := range springProperties() {
		if max(len(other)-len(path), len(path)-len(other)) <= 2 {
			similar = append(similar, other)
		}
	}

	slices.Sort(similar)
	for _, try := range []string{path, squash(rest), "listener" + squash(rest), say.NearestWord(path, similar)} {
		if p, ok := springProperties()[try]; ok {
			return "spring.kafka." + p.path
		}
	}

	return ""
}

// ignore marks a key that has no effect where it stands.
func (s *setting) ignore(why, meant string) {
	s.meant = meant
	s.ignored = &note{check: "unknown-key", message: why, fix: fmt.Sprintf("%s=…; if code of yours reads it, say --allow '%s'", s.spell(meant), s.Key)}
}

// springPath is where Spring looks for Kafka's key of one client; of all when label is empty.
func springPath(label, name string) string {
	for _, p := range springProperties() {
		// Older releases of Spring Boot lack max-poll-interval; the map works in all.
		if p.kafkaKey == name && p.label == label && label != "" && name != interval {
			return "spring.kafka." + p.path
		}
	}
	return "spring.kafka." + join(label, "properties."+name)
}

// springLabel is the client that a key is of, empty when several have it.
func springLabel(name string) string {
	roles := slices.DeleteFunc(Spring.roles(), func(role string) bool { return !known([]string{role}, name) })
	if len(roles) != 1 {
		return ""
	}
	return roles[0]
}

func isSpringProfile(key string) bool {
	return key == "spring.config.activate.on-profile" || key == "spring.profiles"
}

// splitSpringDocuments tells the documents of a .properties file apart, which #--- separates.
func (d *Doc) splitSpringDocuments(text string) {
	var starts []int
	for i, line := range strings.Split(text, "\n") {
		if line = strings.TrimRight(line, " \t"); line == "#---" || line == "!---" {
			starts = append(starts, i+1)
		}
	}

	profiles := map[string][]string{}
	for _, s := range d.settings {
		n, _ := slices.BinarySearch(starts, s.Line)
		if s.Section = fmt.Sprint(n); isSpringProfile(s.Key) {
			profiles[s.Section] = []string{s.Value}
		}
	}

	for _, s := range d.settings {
		s.profiles = profiles[s.Section]
	}
}

var reference = regexp.MustCompile(`\$\{([^${}:]+)`)

// acceptReferenced withdraws "ignored" from the keys that a ${…} of the file reads.
func (d *Doc) acceptReferenced() {
	read := map[string]bool{}
	for _, s := range d.settings {
		for _, m := range reference.FindAllStringSubmatch(s.Value, -1) {
			read[m[1]] = read[m[1]] || m[1] != s.Key
		}
	}

	for _, s := range d.settings {
		if s.ignored != nil && read[s.Key] {
			s.ignored = nil
			s.foreign = true
			s.unchecked = true
		}
	}
}

// springBlock is spring.kafka.consumer. and its like; "" for a key outside of them.
func springBlock(s *setting) string {
	for _, client := range springClients {
		if block := "spring.kafka." + client + "."; strings.HasPrefix(s.path, block) {
			return block
		}
	}
	return ""
}

// findOwnBlocks finds the blocks with many of Kafka's keys and none of Spring's. Spring's client
// would hardly start from one, so the application is taken to bind it itself (@ConfigurationProperties).
func (d *Doc) findOwnBlocks() map[string]bool {
	const many = 5
	ignored := map[string]int{}
	bound := map[string]bool{"": true}

	for _, s := range d.settings {
		if block := springBlock(s); s.ignored != nil {
			ignored[block]++
		} else if !s.foreign {
			bound[block] = true
		}
	}

	own := map[string]bool{}
	for block, n := range ignored {
		own[block] = n >= many && !bound[block]
	}

	return own
}
