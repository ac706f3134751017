package lint

import (
	"errors"
	"fmt"
	"math"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Kind is what reads a file.
type Kind string

// The kinds.
const (
	Java       Kind = "java"
	Spring     Kind = "spring"
	Quarkus    Kind = "quarkus"
	Streams    Kind = "streams"
	Connect    Kind = "connect"
	Librdkafka Kind = "librdkafka"
	Broker     Kind = "broker"
	// Application has Kafka's keys behind a prefix of its own.
	Application Kind = "application"
)

// Kinds lists them.
func Kinds() []Kind {
	return []Kind{Java, Spring, Quarkus, Streams, Connect, Librdkafka, Broker, Application}
}

// Words names a kind for people.
func (k Kind) Words() string {
	return map[Kind]string{
		Java: "Java client", Spring: "Spring", Quarkus: "Quarkus", Streams: "Kafka Streams", Connect: "Connect worker",
		Librdkafka: "librdkafka client", Broker: "broker", Application: "application",
	}[k]
}

// roles are the tables that a kind's keys stand in, the first first.
func (k Kind) roles() []string {
	clients := []string{"consumer", "producer", "admin"}
	switch k {
	case Librdkafka, Broker:
		return []string{string(k)}
	case Streams, Connect:
		return append([]string{string(k)}, clients...)
	default:
		return clients
	}
}

// Doc is a file that was read.
type Doc struct {
	Name string
	Kind Kind
	// Part says where in a YAML file the settings stand; empty for other files.
	Part string
	// Line is where that is.
	Line int
	// Skipped says why a part of a YAML file is not checked.
	Skipped  string
	settings []*setting
	yaml     bool
	// version is what the file itself names, for example Strimzi's spec.kafka.version.
	version Version
	// cluster is what the file tells of a broker's cluster.
	cluster cluster
	// connector tells a connector's settings from a worker's.
	connector bool
	// doubted says that it is skipped although it has keys of Kafka's.
	doubted bool
	// stated says that the user named the kind, so every key is meant for it.
	stated bool
	// partial says that an image or a chart may set what it leaves out.
	partial bool
	// bom and utf16 say how a .properties file was saved.
	bom, utf16 bool
}

// Words names what reads the settings.
func (d *Doc) Words() string {
	if d.connector {
		return "connector"
	}
	return d.Kind.Words()
}

func newDoc(kind Kind, entries []textfile.Property) *Doc {
	if class, ok := findConnectorClass(entries); ok && kind == Connect {
		return newConnector(class, entries)
	}

	d := &Doc{Kind: kind}
	for _, e := range entries {
		d.settings = append(d.settings, newSetting(kind, e))
	}

	d.setAsideTemplate()
	if kind == Quarkus {
		d.skipOtherConnectors()
	}

	d.markWrongSide("")
	d.acceptReferenced()

	return d
}

// checkSize refuses what would take long to check.
func (d *Doc) checkSize() error {
	at := d.settings[0]
	if len(d.settings) > textfile.MaxProperties {
		return &textfile.PropertiesError{Line: at.Line, Column: at.Column, Message: fmt.Sprintf("more than %d keys: this is no configuration file", textfile.MaxProperties)}
	}

	if clients, profiles := d.listClients(); len(clients)*len(profiles) > maxClients {
		return &textfile.PropertiesError{Line: at.Line, Column: at.Column, Message: fmt.Sprintf("more than %d clients, counted once for each profile: split the file", maxClients)}
	}

	return nil
}

// Unchecked lists the keys that stand among Kafka's or speak of Kafka, and that no check
// knows. findings are those of [Check].
func (d *Doc) Unchecked(findings []Finding) []string {
	seen := map[string]bool{}
	for _, f := range findings {
		seen[f.Key] = true
	}

	var keys []string
	for _, s := range d.settings {
		unknown := !s.foreign && !known(d.listRoles(s), s.name)
		if key := richtext.Clean(s.Key, 200); (s.unchecked || unknown) && !s.inherited && !seen[key] {
			keys = append(keys, key)
			seen[key] = true
		}
	}

	return keys
}

// Parse reads a file. An empty kind is told from the keys. The error is a
// *textfile.PropertiesError, [ErrEmpty], or says that the kind cannot be told.
func Parse(name string, data []byte, kind Kind) (*Doc, error) {
	if kind != "" && !slices.Contains(Kinds(), kind) {
		return nil, fmt.Errorf("the kind %q is not known", kind)
	}

	if d := parseEnvFile(data); d != nil {
		d.Name = name
		return d, d.checkSize()
	}

	var err error
	stated := kind != ""
	if !stated {
		if kind, err = tell(data); err != nil {
			return nil, err
		}
	}

	parse := textfile.ParseJavaProperties
	if kind == Librdkafka {
		parse = textfile.ParsePlainProperties
	}

	entries, err := parse(data)
	if err != nil {
		return nil, err
	}

	if len(entries) == 0 {
		return nil, ErrEmpty
	}

	var d *Doc
	if stated {
		d = newDoc(kind, entries)
	} else {
		d = newGuessedDoc(kind, entries, path.Base(name))
	}

	d.Name, d.stated, d.bom, d.utf16 = name, stated, textfile.HasBOM(data), textfile.IsUTF16(data)
	if kind == Spring {
		d.splitSpringDocuments(string(textfile.Decode(data)))
	}

	return d, d.checkSize()
}

// ErrKind says that no key of a file belongs to Kafka.
var ErrKind = errors.New("it has no key of Kafka or librdkafka, so its kind cannot be detected: check the name, or say --kind")

// ErrEmpty says that a file has no setting at all, so that nothing was checked.
var ErrEmpty = errors.New("holds no setting: it is empty, or all of it is comments. Check the name, or the command that writes it")

// tell names the kind by keys that only one of them has.
func tell(data []byte) (Kind, error) {
	// Plain first: its rules are looser where a value holds backslashes.
	entries, err := textfile.ParsePlainProperties(data)
	if java, jerr := textfile.ParseJavaProperties(data); jerr == nil {
		entries = java
		err = nil
	}

	if err != nil {
		return "", err
	}

	return tellEntries(entries)
}

func tellEntries(entries []textfile.Property) (Kind, error) {
	if kind := detectFramework(entries); kind != "" && !hasMostlyPlainKeys(entries) {
		return kind, nil
	}
	if textfile.HasBlocks(entries) {
		return "", errors.New("it has blocks in braces, as JAAS and HOCON files do, which are not read")
	}

	score := map[Kind]int{}
	ofKafka := false
	for _, e := range entries {
		switch {
		case e.Key == "connector.class":
			return Connect, nil
		case strings.Contains(e.Key, "->"):
			return "", errors.New("it looks like MirrorMaker 2's, which is not read")
		}

		for k, n := range votes(e.Key) {
			score[k] += n
		}

		if !ofKafka && knownAnywhere(e.Key) {
			isDotted := strings.Contains(e.Key, ".")
			ofKafka = isDotted || settingWord(e.Key) || e.Key == "listeners"
		}
	}

	if hasKey(entries, "bootstrap.servers", "group.id") && !identifiesBroker(entries) {
		score[Broker] = 0
	}

	sections := slices.ContainsFunc(entries, func(e textfile.Property) bool { return e.Section != "" || strings.HasPrefix(e.Key, "[") })
	for _, e := range entries {
		if !sections && javaOnly.MatchString(e.Key) && known(Java.roles(), e.Key) && !known(Librdkafka.roles(), e.Key) {
			score[Librdkafka] -= 2 * soleVote
		}
	}

	best := Java
	most := 0
	for _, k := range []Kind{Java, Streams, Connect, Librdkafka, Broker} {
		if score[k] > most {
			best = k
			most = score[k]
		}
	}

	if best == Java && hasKey(entries, "application.id") && !hasKey(entries, "group.id") {
		best = Streams // it takes the keys of all clients, which outvote its own
	}

	switch {
	case hasPrefixedKeys(entries):
		return Application, nil
	case most > 0 && ofKafka:
		return best, nil
	case len(entries) == 0:
		return "", ErrEmpty
	default:
		return "", ErrKind
	}
}

// soleVote is the weight of a key that only one kind has.
const soleVote = 10

// javaOnly are keys whose values only a JVM can use, so they outweigh a stray key of librdkafka.
var javaOnly = regexp.MustCompile(`serializer$|\.class(?:es)?$|^sasl\.jaas\.|^ssl\.truststore\.`)

// votes weighs one key: keys that all have count little.
func votes(name string) map[Kind]int {
	out := map[Kind]int{}
	if strings.HasPrefix(name, "[") && strings.HasSuffix(name, "]") {
		return map[Kind]int{Librdkafka: 20} // a section, as the tools around librdkafka have them
	}

	have := map[Kind]bool{
		Java: known([]string{"consumer", "producer", "admin"}, name), Librdkafka: known([]string{"librdkafka"}, name),
		Broker: known([]string{"broker"}, name), Streams: known([]string{"streams"}, name), Connect: known([]string{"connect"}, name),
	}

	sharers := 0
	for _, h := range have {
		if h {
			sharers++
		}
	}

	for k, h := range have {
		if !h {
			continue
		}

		out[k] = 1
		if sharers == 1 && (!isCommonWord(name) || name == "num.partitions") {
			out[k] = soleVote
		}
	}

	// Client keys may stand in all files of Java's; they speak for a client.
	if have[Java] {
		out[Java]++
	}
	if name == "application.id" || name == inventedKey {
		out[map[string]Kind{"application.id": Streams, inventedKey: Broker}[name]] += 20
	}

	return out
}

func known(roles []string, name string) bool {
	_, ok := find(roles, name)
	return ok
}

// SessionBounds are a broker file's limits for session.timeout.ms; ok is false
// for other files.
func (d *Doc) SessionBounds() (b Bounds, ok bool) {
	if d.Kind != Broker {
		return Bounds{}, false
	}

	s := d.base()
	const low, high = "group.min.session.timeout.ms", "group.max.session.timeout.ms"
	b = Bounds{MaxMS: math.MaxInt32, From: d.Name} // a limit that can't be read keeps nobody out

	if !s.unsure(low) {
		b.MinMS = s.number(low, Version{})
	}
	if !s.unsure(high) {
		b.MaxMS = s.number(high, Version{})
	}

	return b, true
}
