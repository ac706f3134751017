package readkafka

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// clientFile is a client.properties. It tracks which keys were taken, so that no security key
// is dropped in silence. Its messages name keys and lines, and quote no value but a path.
type clientFile struct {
	name       string
	librdkafka bool
	entries    map[string]textfile.Property
	taken      map[string]bool
	errs       []error
	warnings   []string
}

var (
	librdkafkaKey = regexp.MustCompile(`(?m)^\s*(sasl\.(username|mechanisms|oauthbearer\.method)|ssl\.(ca|key|certificate)\.(location|pem)|enable\.ssl\.[a-z.]+|metadata\.broker\.list)\s*=`)
	javaKey       = regexp.MustCompile(`(?m)^\s*(sasl\.jaas\.config|ssl\.truststore\.)`)
	securityKey   = regexp.MustCompile(`(?i)^(\W*|[\w.-]+[._])(ssl|sasl|security|https|providers)[._-][\w.-]+"?$`)
	dottedKey     = regexp.MustCompile(`^[a-z]+(\.\w+)+$`)
)

func readClientFile(name string) (*clientFile, error) {
	data, err := textfile.Read(name, textfile.MaxPropertiesBytes)
	if err != nil {
		return nil, err
	}

	f := &clientFile{name: name, librdkafka: librdkafkaKey.Match(data) && !javaKey.Match(data), entries: map[string]textfile.Property{}, taken: map[string]bool{}}
	parse := textfile.ParseJavaProperties
	if f.librdkafka {
		parse = textfile.ParsePlainProperties // a backslash in a password is no escape there
	}

	entries, err := parse(data)
	if err != nil {
		return nil, fmt.Errorf("%s:%w", name, err)
	}

	if textfile.HasBlocks(entries) {
		return nil, fmt.Errorf("%s: is a JAAS or HOCON file: name a client.properties, with security.protocol, sasl.mechanism and the login module as sasl.jaas.config", name)
	}
	if len(entries) > 0 && !slices.ContainsFunc(entries, func(e textfile.Property) bool { return dottedKey.MatchString(e.Key) }) {
		return nil, fmt.Errorf("%s: holds no Kafka client property, such as security.protocol=SASL_SSL", name)
	}

	for _, e := range entries {
		// The key is cut at the character: a value may have been read into it.
		if key := textfile.CutInvisible(e.Key); key != e.Key && securityKey.MatchString(key) {
			f.refuse(textfile.Property{Key: key, Line: e.Line}, e.DescribeInvisible()+": retype the line")
			continue
		}

		e.Value = strings.TrimSpace(e.Value)
		if before, ok := f.entries[e.Key]; ok && before.Section != e.Section && before.Value != e.Value && securityKey.MatchString(e.Key) {
			f.refuse(e, "differs between sections: keep one section")
		}

		f.entries[e.Key] = e
	}

	return f, nil
}

// take returns the first of the keys that has a value, or else an empty entry for the first.
func (f *clientFile) take(keys ...string) textfile.Property {
	for _, key := range keys {
		if e := f.entries[key]; e.Value != "" {
			f.taken[key] = true
			e.Value = f.expandVariables(e)
			return e
		}
	}

	return textfile.Property{Key: keys[0], Line: f.entries[keys[0]].Line}
}

func (f *clientFile) locate(e textfile.Property) string {
	if e.Line == 0 {
		return f.name + ": " + e.Key
	}
	return fmt.Sprintf("%s:%d: %s", f.name, e.Line, e.Key)
}

func (f *clientFile) refuse(e textfile.Property, why string) {
	f.errs = append(f.errs, errors.New(f.locate(e)+": "+why+explainSyntax(e.Value)))
}

// lostBackslash is a Windows path after Java's escapes: C:\certs became C:certs.
var lostBackslash = regexp.MustCompile(`^[A-Za-z]:[^/\\]`)

// explainSyntax says why a value may not be what its author sees, as the end of a message.
func explainSyntax(value string) string {
	switch {
	case strings.IndexAny(value, `"'`) == 0 || strings.Contains(value, " #"):
		return "; quotes and a trailing comment count as part of the value"
	case lostBackslash.MatchString(value):
		return `; a backslash is an escape here: write / or \\`
	default:
		return ""
	}
}

func (f *clientFile) warn(e textfile.Property, why string) {
	f.warnings = append(f.warnings, f.locate(e)+": "+why)
}

// refuseKeys is for keys that change who is trusted or who logs in.
func (f *clientFile) refuseKeys(keys ...string) {
	for _, key := range keys {
		if e := f.take(key); e.Value != "" {
			f.refuse(e, "is not supported: use a copy of the file without it, if you can do without")
		}
	}
}

func (f *clientFile) warnOfUnused() {
	why := "has no effect here"
	if !f.taken["security.protocol"] {
		why = "has no effect, as security.protocol is not set"
	}

	for _, e := range slices.SortedFunc(maps.Values(f.entries), func(a, b textfile.Property) int { return cmp.Compare(a.Line, b.Line) }) {
		if !f.taken[e.Key] && e.Value != "" && securityKey.MatchString(e.Key) {
			f.warn(e, why)
		}
	}
}

// findFile looks in the working directory, as Kafka's tools do, and then beside the file.
func (f *clientFile) findFile(path string) string {
	if _, err := os.Stat(path); err == nil || path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(filepath.Dir(f.name), path)
}

// variable is ${provider:[path:]key} of KIP-421.
var variable = regexp.MustCompile(`\$\{([\w.-]+):(?:([^}]*?):)?([^}]*)\}`)

// expandVariables leaves a variable of an undeclared provider as it is, as Kafka does.
func (f *clientFile) expandVariables(e textfile.Property) string {
	return variable.ReplaceAllStringFunc(e.Value, func(text string) string {
		m := variable.FindStringSubmatch(text)
		class, declared := f.entries["config.providers."+m[1]+".class"]
		if !declared {
			f.warn(e, "its ${…} is taken as text, as config.providers doesn't declare that provider")
			return text
		}

		f.taken[class.Key] = true
		value, err := lookUpVariable(class.Value, f.findFile(m[2]), m[3])
		if err == nil && value == "" {
			err = errors.New("is not set")
		}

		if err != nil {
			f.refuse(e, text+": "+err.Error())
			return text
		}

		return value
	})
}

func lookUpVariable(class, path, key string) (value string, err error) {
	switch strings.TrimPrefix(class, "org.apache.kafka.common.config.provider.") {
	case "EnvVarConfigProvider":
		return os.Getenv(key), nil
	case "DirectoryConfigProvider":
		data, err := textfile.Read(filepath.Join(path, key), textfile.MaxPropertiesBytes)
		return strings.TrimSpace(string(data)), err
	case "FileConfigProvider":
		data, err := textfile.Read(path, textfile.MaxPropertiesBytes)
		if err != nil {
			return "", err
		}

		entries, err := textfile.ParseJavaProperties(data)
		for _, e := range entries {
			if e.Key == key {
				value = strings.TrimSpace(e.Value)
			}
		}

		return value, err
	}

	return "", errors.New("only Kafka's file, directory and environment config.providers are supported")
}
