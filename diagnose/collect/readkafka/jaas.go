package readkafka

import (
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"
)

// jaasOptions are the options of a login module that were not taken yet.
type jaasOptions map[string]string

func (o jaasOptions) take(names ...string) (value string) {
	for _, name := range names {
		value = cmp.Or(value, o[name])
		delete(o, name)
	}
	return value
}

// Kafka reads sasl.jaas.config with java.io.StreamTokenizer: either quote, C's comments and escapes.
const jaasSpace = `(?:\s|/\*.*?\*/|//.*)*`

var (
	jaasModule = regexp.MustCompile(`^` + jaasSpace + `([\w.$]+)\s+(?i:required|requisite|sufficient|optional)\b`)
	jaasOption = regexp.MustCompile(`^` + jaasSpace + `([\w.$-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^\s;"']+))`)
	jaasEnd    = regexp.MustCompile(`^` + jaasSpace + `;` + jaasSpace + `$`)
	jaasEscape = regexp.MustCompile(`\\(?:[0-3][0-7]{2}|[0-7]{1,2}|.)`)

	errJAAS = errors.New(`must be one entry of the form MODULE required name="value" …; with its semicolon, and a \ as the very last character of each continued line`)
)

func parseJAAS(text string) (module string, options jaasOptions, err error) {
	if text == "" {
		return "", nil, nil
	}

	m := jaasModule.FindStringSubmatch(text)
	if m == nil {
		return "", nil, errJAAS
	}

	module = m[1]
	options = jaasOptions{}
	for text = text[len(m[0]):]; !jaasEnd.MatchString(text); text = text[len(m[0]):] {
		if m = jaasOption.FindStringSubmatch(text); m == nil {
			return "", nil, errJAAS
		}
		options[m[1]] = jaasEscape.ReplaceAllStringFunc(m[2]+m[3], unescapeJAAS) + m[4]
	}

	return module, options, nil
}

func unescapeJAAS(escape string) string {
	if code, err := strconv.ParseUint(escape[1:], 8, 8); err == nil {
		return string(rune(code))
	}
	if i := strings.Index("abfnrtv", escape[1:]); i >= 0 {
		return "\a\b\f\n\r\t\v"[i : i+1]
	}
	return escape[1:]
}
