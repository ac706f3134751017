package richtext

import (
	"regexp"
	"strings"
	"unicode"
)

// Bounds of texts from outside, in characters. Renderers have their own limits;
// these keep a card readable.
const (
	MaxLine    = 300
	MaxName    = 120
	MaxOneLine = 600
	MaxLink    = 2000
	// MaxCopied is what a phone can show of a command.
	MaxCopied = 220
)

// Clean makes a text from outside fit for one line: control and direction
// characters become spaces, runs of spaces one, and what is longer than n
// characters is cut with a mark.
func Clean(s string, n int) string {
	if len(s) > 8*n {
		s = s[:8*n] // bounds the work; the cut below is rune-safe
	}

	s = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || (r > unicode.MaxASCII && unicode.In(r, unicode.Cf, unicode.Zl, unicode.Zp)) || r == unicode.ReplacementChar {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(s, " "))

	r := []rune(strings.Join(strings.Fields(s), " "))
	if len(r) > n {
		return halfTime.ReplaceAllString(string(r[:n-1]), "") + "…"
	}

	return string(r)
}

// halfTime is what a cut leaves of a time in a sentence.
var halfTime = regexp.MustCompile(`\d{4}-\d\d(-\d\d(T[\d:]*)?)?$`)
