package say

import (
	"regexp"
	"strings"
)

// plainWord means the same to a shell with and without quotes around it.
var plainWord = regexp.MustCompile(`^[\w.:/@][\w.:/@-]*$`)

// ShellQuote makes a text from outside one inert word of a POSIX shell. Control
// characters are dropped: a pasted line break would run what stands before it.
func ShellQuote(s string) string {
	s = strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f || r == '\u2028' || r == '\u2029' {
			return -1
		}
		return r
	}, s)

	if plainWord.MatchString(s) {
		return s
	}

	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
