package playbooks

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxArgument is a little more than the longest topic name.
const maxArgument = 255

var (
	// reparsed finds what makes quotes useless: a second shell, a here-document, a comment, a substitution.
	reparsed = regexp.MustCompile(`(?:^|[\s/;|&(])(?:ssh|eval|watch|su|xargs|(?:ba|z|da)?sh)\s|<<|#|\$[('{]|[$\\]$`)
	// closedQuotes matches shell text that ends outside of quotes.
	closedQuotes = regexp.MustCompile(`(?s)^(?:[^'"\\]|\\.|'[^']*'|"(?:[^"\\]|\\.)*")*$`)
)

// QuoteArgument quotes a name for a command that people copy. ok is false if the name may
// not arrive as it is, and then no command must be shown: chat and Markdown rewrite backticks,
// runs of blanks and invisible characters; a tool takes a leading dash for an option, and
// an empty name for the default entity.
func QuoteArgument(name string) (quoted string, ok bool) {
	if name == "" || name[0] == '-' || len(name) > maxArgument || strings.Contains(name, "  ") || strings.ContainsFunc(name, isFragile) {
		return "", false
	}
	return say.ShellQuote(name), true
}

// isFragile includes the marks of a name that was shortened or quoted for display: … “ ”.
func isFragile(r rune) bool {
	if r <= unicode.MaxASCII {
		return r == '`' || unicode.IsControl(r)
	}
	return !unicode.In(r, unicode.Letter, unicode.Digit) || unicode.Is(unicode.Other_Default_Ignorable_Code_Point, r)
}

// quoteAfter quotes a name that follows the shell text before. An overlay may put a
// placeholder where quotes don't protect it; only a plain word is safe there.
func quoteAfter(before, name string) (string, bool) {
	quoted, ok := QuoteArgument(name)
	return quoted, ok && (quoted == name || (closedQuotes.MatchString(before) && !reparsed.MatchString(before)))
}

// survivesProse reports whether a name may stand in a command inside a sentence. Sentences
// are wrapped and cut, which no quoting survives, and times in them are reworded.
func survivesProse(name string) bool {
	return len(name) <= maxArgument && say.ShellQuote(name) == name && len(say.Moments(name)) == 0
}
