package lint

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// The images of Apache and Confluent write _ for a dot, __ for _ and ___ for a dash.
var (
	variableToKey = strings.NewReplacer("___", "-", "__", "_", "_", ".")
	keyToVariable = strings.NewReplacer("-", "___", "_", "__", ".", "_")
	// launcherVariable is read by start scripts, not by Kafka.
	launcherVariable = regexp.MustCompile(`_OPTS$|_LOG4J_|^[A-Z]+_(?:JMX_\w+|VERSION|HOME|DEBUG|CLUSTER_ID)$`)
	brokerImage      = regexp.MustCompile(`(?:^|/)(?:kafka|kafka-native|cp-kafka|cp-server|cp-enterprise-kafka|confluent-local)(?:[:@]|$)`)
	// kafkaTag and confluentTag are images whose tag tells Kafka's version.
	kafkaTag     = regexp.MustCompile(`(?:(?:apache|bitnami\w*)/kafka(?:-native)?:|wurstmeister/kafka:[\d.]+-)(\d+\.\d+)`)
	confluentTag = regexp.MustCompile(`confluentinc/(?:cp-[\w-]+|confluent-local):(\d+\.\d+)`)
)

// readContainer reads the environment of a Compose service or a Kubernetes container.
func (o *object) readContainer(container ast.Node, env pair, label string) {
	vars := append(o.flat(env.value, "", 0), o.readList(env.value)...)
	command, _ := o.t.joinScalars(o.t.get(container, "command"))
	entrypoint, _ := o.t.joinScalars(o.t.get(container, "entrypoint"))
	args, _ := o.t.joinScalars(o.t.get(container, "args"))

	switch d := newEnvironment(o.t.text(container, "image"), command, vars); {
	case d == nil:
	case d.Kind == Broker && runsOnlyTools(entrypoint+" "+command+" "+args, vars):
		o.skip(o.name+" "+label, "the container runs a tool, not a broker")
	default:
		d.partial = d.partial || o.hasAny(container, "env_file", "envFrom", "extends")
		o.add(label, d)
		o.containers[o.t.resolve(container)] = d
	}
}

var (
	toolCommand  = regexp.MustCompile(`kafka-(?:topics|configs|acls|console|ready)|sleep\W+infinity|tail\W+f\W+dev/null`)
	startCommand = regexp.MustCompile(`start|/run\b|/launch\b`)
)

// runsOnlyTools tells a broker's image that creates topics or waits for a shell. Its variables are often placeholders.
func runsOnlyTools(command string, vars []textfile.Property) bool {
	listens := slices.ContainsFunc(vars, func(e textfile.Property) bool {
		return strings.HasSuffix(e.Key, "_LISTENERS") && (strings.ContainsAny(e.Value, ":${") || e.Value == "")
	})

	// Confluent's image demands an id even where a command replaces the broker.
	if strings.TrimSpace(command) != "" && slices.ContainsFunc(vars, func(e textfile.Property) bool { return e.Key == "KAFKA_BROKER_ID" && e.Value == "ignored" }) {
		return true
	}

	return !listens && toolCommand.MatchString(command) && !startCommand.MatchString(command)
}

var (
	variableName = regexp.MustCompile(`^(?:export\s+)?([A-Z][A-Z0-9_]*)$`)
	// variableValue leaves out quotes and a comment, as Compose and shells do.
	variableValue = regexp.MustCompile(`^(?:"(.*?)"|'(.*?)'|(.*?))(?:\s+#.*)?$`)
)

// parseEnvFile reads what Compose takes as env_file. It returns nil for any other file, and
// for one without a Kafka setting.
func parseEnvFile(data []byte) *Doc {
	vars, err := textfile.ParsePlainProperties(data)
	if err != nil {
		return nil
	}

	for i, e := range vars {
		name := variableName.FindStringSubmatch(e.Key)
		if name == nil {
			return nil
		}
		vars[i].Key, vars[i].Value = name[1], variableValue.ReplaceAllString(e.Value, "$1$2$3")
	}

	if d := newEnvironment("", "", vars); d != nil && d.Skipped == "" {
		return d
	}

	return nil
}

// newEnvironment returns nil if no variable has to do with Kafka.
func newEnvironment(image, command string, vars []textfile.Property) *Doc {
	kind, prefix := detectContainer(image, vars)
	d := &Doc{Kind: kind, version: parseImageVersion(image), partial: !plainImage.MatchString(image)}
	for _, e := range vars {
		rest, ok := strings.CutPrefix(e.Key, prefix)
		s := &setting{Property: e, name: variableToKey.Replace(strings.ToLower(rest)), envPrefix: prefix, mixed: kind != Spring}
		switch {
		case launcherVariable.MatchString(e.Key):
			continue
		case !ok || kind == "":
			s.leaveToApplication()
			s.unchecked = s.unchecked || endsInKafkaKey(s.name)
		case strings.Contains(image, "strimzi/") && !strings.Contains(command, e.Key):
			s.leaveToApplication() // this image makes no settings of variables
		case kind == Spring:
			s.name = "spring." + s.name
			fallthrough
		default:
			s.resolve(kind)
		}

		d.settings = append(d.settings, s)
	}

	d.markWrongSide("")
	if !slices.ContainsFunc(d.settings, func(s *setting) bool { return !s.foreign }) {
		if !slices.ContainsFunc(d.settings, func(s *setting) bool { return s.unchecked }) {
			return nil
		}
		d.Skipped = "none of its variables is known to become a Kafka setting"
	}

	return d
}

// endsInKafkaKey finds a key behind any prefix. One of two words, such as client.id, may be anybody's.
func endsInKafkaKey(name string) bool {
	const fewestWords, mostWords = 3, 8
	words := strings.Split(name, ".")
	for n := fewestWords; n <= min(mostWords, len(words)); n++ {
		if known(Java.roles(), strings.Join(words[len(words)-n:], ".")) {
			return true
		}
	}

	return false
}

// detectContainer tells what reads the variables, and their prefix. Applications and
// user interfaces have KAFKA_… of their own, so that prefix alone makes no broker.
func detectContainer(image string, vars []textfile.Property) (Kind, string) {
	has := func(prefixes ...string) bool {
		return slices.ContainsFunc(vars, func(e textfile.Property) bool { return hasAnyPrefix(e.Key, prefixes...) })
	}
	votesFor := func(kind Kind, prefix string) bool {
		return slices.ContainsFunc(vars, func(e textfile.Property) bool {
			rest, ok := strings.CutPrefix(e.Key, prefix)
			name := variableToKey.Replace(strings.ToLower(rest))
			return ok && strings.Contains(name, ".") && name != "zookeeper.connect" && votes(name)[kind] >= soleVote
		})
	}

	switch {
	case strings.Contains(image, "zookeeper"):
		return "", ""
	case has("KAFKA_CFG_"):
		return Broker, "KAFKA_CFG_"
	case has("CONNECT_BOOTSTRAP_SERVERS", "CONNECT_CONSUMER_", "CONNECT_PRODUCER_"), votesFor(Connect, "CONNECT_"):
		return Connect, "CONNECT_"
	case has("SPRING_KAFKA_", "SPRING_CLOUD_STREAM_KAFKA_"):
		return Spring, "SPRING_"
	case has("KAFKA_ADVERTISED_", "KAFKA_PROCESS_ROLES", "KAFKA_LISTENERS"), (image == "" || brokerImage.MatchString(image)) && votesFor(Broker, "KAFKA_"):
		return Broker, "KAFKA_"
	default:
		return "", ""
	}
}

// confluentBase is the Kafka in x.0 of Confluent Platform; minor versions move in step.
var confluentBase = map[int]Version{5: {2, 0}, 6: {2, 6}, 7: {3, 0}, 8: {4, 0}}

func parseImageVersion(image string) Version {
	if m := kafkaTag.FindStringSubmatch(image); m != nil {
		v, _ := ParseVersion(m[1])
		return v
	}

	if m := confluentTag.FindStringSubmatch(image); m != nil {
		v, _ := ParseVersion(m[1])
		if base, ok := confluentBase[v.Major]; ok {
			return Version{base.Major, base.Minor + v.Minor}
		}
	}

	return Version{}
}

// readList reads a list of key=value, or of Kubernetes' name and value.
func (o *object) readList(n ast.Node) []textfile.Property {
	var out []textfile.Property
	for _, x := range o.t.items(n) {
		key, value, _ := strings.Cut(o.t.text(x), "=")
		key = cmp.Or(key, o.t.text(x, "name"))
		value = cmp.Or(value, o.t.text(x, "value"))

		if line, col := position(first(o.t, x)); key != "" {
			out = append(out, textfile.Property{Key: strings.TrimSpace(key), Value: strings.TrimSpace(value), Line: line, Column: col, ValueLine: line, ValueColumn: col})
		}
	}

	return out
}

// spell writes a key as a variable where the setting is one.
func (s *setting) spell(key string) string {
	switch s.envPrefix {
	case "":
		return key
	case "SPRING_":
		key = strings.ReplaceAll(strings.TrimPrefix(key, "spring."), "-", ".")
	}
	return s.envPrefix + strings.ToUpper(keyToVariable.Replace(key))
}
