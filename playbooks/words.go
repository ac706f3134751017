package playbooks

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Bounds of texts from outside, in characters. Renderers have their own limits;
// these keep a card readable.
const (
	maxLine    = 300
	maxSummary = 500
	maxName    = 120
	maxOneLine = 600
	maxLink    = 2000
	// maxHeadline bounds a headline that a sentence quotes; [makeTitle] fits that of a title.
	maxHeadline = 120
	maxLabel    = 20
	maxInline   = 60
	// maxCopied is what a phone can show of a command.
	maxCopied = 220
)

// Words says what a safety level means, for people.
func (s Safety) Words() string {
	switch s {
	case Look:
		return "read-only"
	case ChangeClient:
		return "changes the client"
	case ChangeBroker:
		return "changes brokers"
	case Restart:
		return "restarts processes"
	default:
		return string(s)
	}
}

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

// ReadingWords names the section of a blind spot for people.
func ReadingWords(b diagnose.BlindSpot) string {
	return Clean(diagnose.Need(b.Reading).Words(), maxName)
}

// openShown bounds the classes that a blind spot names: without a group's history
// a dozen are open, and the reader is on a phone. The JSON has all.
const openShown = 5

// OpenWords lists the classes that a blind spot leaves open.
func OpenWords(b diagnose.BlindSpot) string {
	more := ""
	open := b.LeavesOpen
	if n := len(open) - openShown; n > 1 {
		open, more = open[:openShown], fmt.Sprintf(" and %d more", n)
	}
	return "leaves open " + classList(open) + more
}

// BlindWords says how its reading ended. One that was read is a blind spot because
// it does not tell.
func BlindWords(b diagnose.BlindSpot) string {
	if b.Status == diagnose.StatusOK {
		return "not clear from what I read"
	}
	return b.Status.Words()
}
