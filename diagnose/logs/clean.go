package logs

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

var ansi = regexp.MustCompile(`\x1b(?:\[[0-9;?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)?|[@-Z\\-_])`)

// cleaned is a line as the patterns see it: no colours, no control characters, valid
// UTF-8, no frame of a terminal table.
func cleaned(line []byte) string {
	s := string(line)
	if strings.IndexByte(s, 0x1b) >= 0 {
		s = ansi.ReplaceAllString(s, "")
	}
	s = strings.Map(plainRune, strings.ToValidUTF8(s, "\uFFFD"))
	return strings.TrimSpace(s)
}

// CleanLine returns the first bytes of a text as one line, without colours and control characters.
func CleanLine(text string, bytes int) string { return cut(cleaned([]byte(text)), bytes) }

// plainRune turns control and invisible characters into blanks or nothing, and
// box-drawing frames into blanks.
func plainRune(r rune) rune {
	switch {
	case r == '\t':
		return ' '
	case r < 0x20, r >= 0x7f && r < 0xa0:
		return -1
	case r >= 0x2500 && r <= 0x259f, r == 0x2028, r == 0x2029:
		return ' '
	case r >= 0x200b && r <= 0x200f, r >= 0x202a && r <= 0x202e, r >= 0x2066 && r <= 0x2069, r == 0xfeff:
		return -1
	default:
		return r
	}
}

// cut bounds a text to n bytes without splitting a character.
func cut(s string, n int) string {
	if len(s) <= n {
		return s
	}

	s = s[:n]
	for len(s) > 0 && !utf8.ValidString(s[max(0, len(s)-utf8.UTFMax):]) {
		s = s[:len(s)-1]
	}

	return s + "…"
}
