package lint

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// setting is an entry with the Kafka key it means.
type setting struct {
	textfile.Property
	// name is the key without prefixes, in Kafka's spelling.
	name string
	// scope is the client that a prefix speaks of: consumer, producer, …; empty
	// for all.
	scope string
	// client is a path such as binder/orders/ in a framework's file. The setting holds
	// for every client whose path begins with it.
	client string
	// rank is the precedence of its prefix.
	rank int
	// profiles are those that it holds in; none for all.
	profiles []string
	// path is the whole key with dots; envPrefix is set where Key is a variable.
	path, envPrefix string
	// foreign says that the key is not Kafka's, unchecked that a reader might think so.
	foreign, unchecked bool
	// mixed says that keys of other software share its prefix, so an unknown one is no fault.
	mixed bool
	// ignored says why the key has no effect where it stands.
	ignored *note
	// assumed says that ignored rests on a guess about the application, so it only advises.
	assumed bool
	// meant is the key that an ignored one should have been, with dots.
	meant string
	// inherited says that it stands in another document of the file, where it is
	// checked.
	inherited bool
}

// prefixes by kind, the longest first (StreamsConfig, WorkerConfig).
var prefixes = map[Kind][][2]string{
	Streams: {
		{"main.consumer.", "consumer"}, {"restore.consumer.", "restore"}, {"global.consumer.", "global"}, {"consumer.", "consumer"},
		{"producer.", "producer"}, {"admin.", "admin"},
	},
	Connect: {{"consumer.override.", "consumer"}, {"producer.override.", "producer"}, {"admin.override.", "admin"}, {"consumer.", "consumer"}, {"producer.", "producer"}, {"admin.", "admin"}},
}

func newSetting(kind Kind, e textfile.Property) *setting {
	s := &setting{Property: e, name: e.Key}
	s.resolve(kind)
	return s
}

// resolve turns name from the file's key into Kafka's.
func (s *setting) resolve(kind Kind) {
	s.path = s.name
	switch kind {
	case Spring:
		s.readSpringKey()
	case Application:
		s.readApplicationKey()
	case Quarkus:
		s.readQuarkusKey()
	case Broker:
		if rest, ok := strings.CutPrefix(s.name, "listener.name."); ok {
			s.listener(rest)
		}
	default:
	}

	s.cutScope(s.reader(kind))
}

// reader is what reads the setting in a file of this kind.
func (s *setting) reader(kind Kind) Kind {
	if strings.HasPrefix(s.client, streamsClient) {
		return Streams
	}
	return kind
}

// cutScope takes consumer. and its like off the name.
func (s *setting) cutScope(kind Kind) {
	for _, p := range prefixes[kind] {
		if rest, ok := strings.CutPrefix(s.name, p[0]); ok && !known(kind.roles()[:1], s.name) {
			s.name = rest
			s.scope = p[1]
			return
		}
	}
}

// assigned is a key that a text says to set.
var assigned = regexp.MustCompile(`[a-z]+(?:\.[a-z]+)+=`)

// respell writes the keys that a fix sets as the file needs them: in a framework's file or a
// container's environment, Kafka's own would do nothing. at is the finding's setting, or nil.
func (c *checker) respell(fix string, at *setting) string {
	return assigned.ReplaceAllStringFunc(fix, func(m string) string {
		name := strings.TrimSuffix(m, "=")
		if x := c.scope.set[name]; x != nil {
			return x.Key + "="
		}

		if !known(c.scope.roles, name) {
			return m
		}

		beside := cmp.Or(at, c.doc.settings[0])
		prefix, plain := strings.CutSuffix(beside.path, beside.name)
		switch {
		case at != nil && plain && (c.doc.Kind != Spring || at.client != ""):
			name = prefix + name
		case c.doc.Kind == Spring && c.scope.kind == Streams:
			name = springPath("streams", name)
		case c.doc.Kind == Spring:
			name = springPath(c.scope.label, name)
		case c.doc.Kind == Quarkus:
			name = "kafka." + name
		}

		return beside.spell(name) + "="
	})
}

// listener drops listener.name.NAME. and a SASL mechanism behind it.
func (s *setting) listener(rest string) {
	_, name, ok := strings.Cut(rest, ".")
	if !ok {
		return
	}

	if known([]string{"broker"}, name) {
		s.name = name
		s.scope = "listener"
		return
	}

	if _, inner, ok := strings.Cut(name, "."); ok && known([]string{"broker"}, inner) {
		s.name = inner
		s.scope = "listener"
	}
}

// placeholder matches values that a deployment fills in later.
var placeholder = regexp.MustCompile(`\$\{|\{\{|\$\(|^\$[A-Za-z_]|^@[\w.]+@$|^%\w+%$|^<.*>$|__[A-Z_]+__|[#%_]\{|<%|\{%|^\{\w+\}$`)

// filledLater includes a variable without a value, which comes from the shell or a Secret.
func (s *setting) filledLater() bool {
	return placeholder.MatchString(s.Value) || (s.envPrefix != "" && s.Value == "")
}

// whole reads the value as the kind's software does.
func (s *setting) whole(kind Kind) (int64, bool) {
	v := strings.TrimSpace(s.Value)
	if kind == Librdkafka {
		return strtol(v)
	}
	n, err := strconv.ParseInt(v, 10, 64)
	return n, err == nil
}

var strtolForm = regexp.MustCompile(`^\s*[+-]?(?:0[xX][0-9a-fA-F]+|[0-9]+)`)

// strtol reads what librdkafka reads: the leading digits, octal after a 0
// (measured on 2.16: "45s" is 45, "010000" is 4096).
func strtol(v string) (int64, bool) {
	m := strings.TrimSpace(strtolForm.FindString(v))
	if m == "" {
		return 0, false
	}

	digits := strings.TrimLeft(m, "+-")
	if len(digits) > 1 && digits[0] == '0' && digits[1] != 'x' && digits[1] != 'X' {
		end := strings.IndexAny(digits, "89")
		if end > 0 {
			m = m[:len(m)-len(digits)+end]
		}
	}

	n, err := strconv.ParseInt(strings.TrimPrefix(m, "+"), 0, 64)
	return n, err == nil
}

// scope is one client that the file configures: the settings for all with its
// own over them.
type scope struct {
	kind  Kind
	label string
	roles []string
	set   map[string]*setting
}

// base is what the file says without a prefix.
func (d *Doc) base() scope { return d.scopeOf("", d.Kind.roles()) }

// scopeOf gathers the settings of one client: those for all, and its own over them. In Connect a client
// has only its own.
func (d *Doc) scopeOf(label string, roles []string) scope {
	client := scope{kind: d.Kind, label: label, roles: roles, set: map[string]*setting{}}

	addSettingsOf := func(label string) {
		for _, s := range d.settings {
			if s.scope == label && !s.foreign && s.ignored == nil {
				client.set[s.name] = s
			}
		}
	}

	if d.Kind != Connect || label == "" {
		addSettingsOf("")
	}
	if label != "" {
		addSettingsOf(label)
	}

	return client
}

// scopes lists the clients in a file.
func (d *Doc) scopes() []scope {
	clients := []string{"consumer", "producer", "admin"}
	switch d.Kind {
	case Broker:
		return nil
	case Spring, Quarkus, Application:
		var out []scope
		refs, profiles := d.listClients()
		for _, profile := range profiles {
			for _, ref := range refs {
				out = append(out, d.resolveClient(ref, profile))
			}
		}

		return out
	case Streams:
		return []scope{d.scopeOf("consumer", append([]string{"streams"}, clients...)), d.scopeOf("producer", clients)}
	case Connect:
		return []scope{d.base(), d.scopeOf("consumer", clients), d.scopeOf("producer", clients)}
	default:
		return []scope{d.base()}
	}
}

// number is the value that counts: the file's, or the default. It means nothing where
// [scope.unsure] holds.
func (s scope) number(name string, v Version) int64 {
	if x, ok := s.set[name]; ok && !x.filledLater() {
		if n, ok := x.whole(s.kind); ok {
			return n
		}
	}
	return s.fallback(name, v)
}

// fallback is the default of a key.
func (s scope) fallback(name string, v Version) int64 {
	switch {
	case s.kind == Streams && name == "max.poll.records":
		return 1000 // StreamsConfig.CONSUMER_DEFAULT_OVERRIDES
	case name == "session.timeout.ms" && v.Before(3, 0) && s.roles[0] != "connect" && s.kind != Librdkafka:
		return 10000 // KIP-735
	}

	k, _ := find(s.roles, name)
	n, _ := strconv.ParseInt(k.value, 10, 64)

	return n
}

// text is a value as text, the default where the file is silent.
func (s scope) text(name string) string {
	if x, ok := s.set[name]; ok {
		return strings.TrimSpace(x.Value)
	}
	k, _ := find(s.roles, name)
	return k.value
}

// first returns the first of the keys that the file sets, one of this document
// before one that it inherits: what is wrong with both belongs there.
func (s scope) first(names ...string) *setting {
	var out *setting
	for _, n := range names {
		if x := s.set[n]; x != nil && (out == nil || (out.inherited && !x.inherited)) {
			out = x
		}
	}
	return out
}

// unsure says that the number of one of the keys is filled in later or can't be read, so
// that nothing can be computed from it.
func (s scope) unsure(names ...string) bool {
	for _, n := range names {
		x := s.set[n]
		if x == nil {
			continue
		}

		if _, ok := x.whole(s.kind); !ok || x.filledLater() {
			return true
		}
	}

	return false
}
