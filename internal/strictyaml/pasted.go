package strictyaml

import (
	"regexp"
	"strings"

	"github.com/goccy/go-yaml/token"
)

// gluedKey is a key with a no-break space, which web pages and chats put into what is copied.
var gluedKey = regexp.MustCompile(`^(?:[a-z][\w.-]*:\x{a0}|\x{a0}[\x{a0} ]*[a-z][\w.-]*$)`)

// checkPasted names invisible mistakes. The library reads a glued key as text, and prints a
// tab as it is.
func checkPasted(tokens token.Tokens) *Problem {
	for _, t := range tokens {
		startsLine := t.Prev == nil || (t.Prev.Position.Line < t.Position.Line && t.Prev.Type != token.LiteralType && t.Prev.Type != token.FoldedType)
		switch {
		case t.Type == token.InvalidType && strings.Contains(t.Error, "'\t'"):
			return problemAt(t, "the line is indented with a tab; YAML wants spaces")
		case t.Type == token.InvalidType && t.Position.Column == 1 && strings.Contains(t.Error, "'`'"):
			return problemAt(t, "a line of ``` is left from a chat or Markdown: remove it, and the one at the end")
		case t.Type == token.StringType && startsLine && gluedKey.MatchString(t.Value):
			return problemAt(t, "a no-break space (U+00A0) is next to the key; replace it with a space")
		}
	}

	return nil
}
